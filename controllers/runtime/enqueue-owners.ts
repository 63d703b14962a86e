/**
 * Enqueues owners when their dependents change. Source: addPod, updatePod, deletePod and resolveControllerRef of the
 * workload controllers.
 */

import { matchesLabelSelector } from "../../api/kinds/labels.js";
import type { LabelSelector } from "../../api/kinds/schema/api/meta.v1.js";
import { type ApiObject, keyOf } from "../../client/api.js";
import type { Informer, InformerHandler } from "../../client/client.js";
import { controllerOf } from "../../client/helpers/pod-template.js";

/** The controller of `dependent`, if it has this kind and its UID still matches. */
export function resolveControllerRef<T extends ApiObject>(
  owners: Informer<T>,
  kind: string,
  dependent: ApiObject,
): T | undefined {
  const ref = controllerOf(dependent);
  const owner = ref?.kind === kind ? owners.get(dependent.metadata.namespace ?? "", ref.name) : undefined;
  return owner?.metadata.uid === ref?.uid ? owner : undefined;
}

interface EnqueueOwnersOptions<T extends ApiObject> {
  readonly owners: Informer<T>;
  readonly kind: string;
  selectorOf(owner: T): LabelSelector | undefined;
  enqueue(key: string): void;
}

/** Enqueues the owner of a changed dependent. For an orphan, enqueues all owners that could adopt it. */
export function enqueueOwnersHandler<T extends ApiObject>({
  owners,
  kind,
  selectorOf,
  enqueue,
}: EnqueueOwnersOptions<T>): Required<Omit<InformerHandler<ApiObject>, "canWait">> {
  const enqueueController = (dependent: ApiObject): void => {
    const owner = resolveControllerRef(owners, kind, dependent);
    if (owner) enqueue(keyOf(owner));
  };
  const enqueueOwners = (dependent: ApiObject): void => {
    const { namespace, labels = {} } = dependent.metadata;
    if (controllerOf(dependent)) {
      enqueueController(dependent);
      return;
    }

    // The dependent is an orphan, so any owner whose selector matches could adopt it.
    if (Object.keys(labels).length === 0) return;
    for (const owner of owners.list(namespace)) {
      if (matchesLabelSelector(selectorOf(owner), labels)) enqueue(keyOf(owner));
    }
  };
  return {
    add: enqueueOwners,
    update(dependent, old) {
      const newController = controllerOf(dependent);
      const oldController = controllerOf(old);
      if (oldController && oldController.uid !== newController?.uid) enqueueController(old);

      const remainsOrphan = !newController && !oldController;
      if (remainsOrphan && dependent.metadata.labels === old.metadata.labels) return;
      enqueueOwners(dependent);
    },
    delete: enqueueController,
  };
}
