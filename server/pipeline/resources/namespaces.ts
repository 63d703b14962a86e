import type { Namespace } from "../../../api/kinds/schema/api/core.v1.js";
import { formatTimestamp } from "../../objects/timestamp.js";
import type { ResourceHook } from "../contracts/resource-hooks.js";
import type { DeleteParameters } from "../options/delete-options.js";
import { deletionFinalizers } from "../verbs/delete.js";
import { checkPreconditions } from "./preconditions.js";

/**
 * A namespace is deleted in two steps: the first DELETE marks it as Terminating. It is removed after the namespace
 * controller has deleted its objects and cleared spec.finalizers. Source: pkg/registry/core/namespace/storage.
 */
export const namespaces: ResourceHook<Namespace> = {
  beginDelete(current, options, _ctx, services) {
    checkPreconditions({ group: "", resource: "namespaces" }, current, options);
    if (current.metadata.deletionTimestamp) return isFinalized(current) ? undefined : { objectToStore: current };
    const objectToStore: Namespace = {
      ...current,
      metadata: {
        ...current.metadata,
        deletionTimestamp: formatTimestamp(services.now()),
        finalizers: computeFinalizers(current, options),
      },
      status: { ...current.status, phase: "Terminating" },
    };
    return {
      objectToStore,
      options: { ...options, preconditions: { uid: current.metadata.uid, ...options.preconditions } },
    };
  },
  canDelete: isFinalized,
};

function isFinalized(object: Namespace): boolean {
  return (object.spec?.finalizers?.length ?? 0) === 0;
}

/**
 * Computes the finalizers of a namespace that is being deleted. They are unchanged if the client sets no propagation
 * option. For namespaces, `orphanDependents=false` means foreground deletion.
 */
function computeFinalizers(current: Namespace, options: DeleteParameters): string[] | undefined {
  if (options.orphanDependents !== undefined)
    return deletionFinalizers({}, current.metadata, {
      propagationPolicy: options.orphanDependents ? "Orphan" : "Foreground",
    });
  return deletionFinalizers({}, current.metadata, options);
}
