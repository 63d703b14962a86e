/** Revisions of a controller's template, as ControllerRevisions. Source: pkg/controller/history. */

import type { Selector } from "../../api/kinds/labels.js";
import { compareValues } from "../../api/machinery/compare.js";
import { type Int64, incrementInt64 } from "../../api/machinery/int64.js";
import type { ApiObject, ControllerRevision, Gvk } from "../../client/api.js";
import type { Informer, ResourceClient } from "../../client/client.js";
import { ignoreErrors, isAlreadyExists } from "../../client/errors.js";
import { parseTime } from "../../client/helpers/time.js";
import { addControllerIndex, adoptionPatch, listControlledBy, listOrphans } from "../runtime/adoption.js";
import { candidateRevision, type RevisionRequest } from "./candidates.js";
import { serializeRevisionData } from "./patch.js";

/** Sorts revisions oldest first: by number, then creation time, then name. */
export const sortRevisions = (revisions: readonly ControllerRevision[]): ControllerRevision[] =>
  [...revisions].sort(
    (a, b) =>
      compareValues(a.revision, b.revision) ||
      (parseTime(a.metadata.creationTimestamp) ?? 0) - (parseTime(b.metadata.creationTimestamp) ?? 0) ||
      ((a.metadata.name ?? "") < (b.metadata.name ?? "") ? -1 : 1),
  );

/** Returns the next revision number. */
export const nextRevision = (sorted: readonly ControllerRevision[]): Int64 =>
  incrementInt64(sorted.at(-1)?.revision ?? 0);

/** Reads and writes the revisions of one controller. */
export class RevisionHistory {
  constructor(
    private readonly revisions: ResourceClient<ControllerRevision>,
    private readonly informer: Informer<ControllerRevision>,
    private readonly gvk: Gvk,
  ) {
    addControllerIndex(informer);
  }

  /**
   * Lists the revisions that match `selector` and are either owned by `parent` or have no controller. The result is
   * unsorted.
   */
  list(parent: ApiObject, selector: Selector): ControllerRevision[] {
    const { namespace = "", uid = "" } = parent.metadata;
    return [...listControlledBy(this.informer, uid), ...listOrphans(this.informer, namespace)].filter(
      (revision) => revision.metadata.namespace === namespace && selector.matches(revision.metadata.labels),
    );
  }

  /** Finds or creates a revision of a template. Each name that holds other data adds one to the collision count. */
  async ensure(request: RevisionRequest): Promise<{ revision: ControllerRevision; collisionCount: number }> {
    for (let takenNames = 0; ; takenNames++) {
      const revision = await this.claimName(candidateRevision(request, this.gvk, takenNames));
      if (revision) return { revision, collisionCount: request.collisionCount + takenNames };
    }
  }

  /** Returns the stored revision with the candidate's name, creating it if necessary. Undefined if its data differs. */
  private async claimName(candidate: ControllerRevision): Promise<ControllerRevision | undefined> {
    const { namespace = "", name = "" } = candidate.metadata;
    const created = await this.revisions.create(namespace, candidate).catch(ignoreErrors(isAlreadyExists));
    if (created) return created;
    // The informer may not have seen the holder yet.
    const holder = await this.revisions.get(namespace, name);
    return serializeRevisionData(holder) === serializeRevisionData(candidate) ? holder : undefined;
  }

  /** Gives a revision a new number. */
  async renumber(revision: ControllerRevision, newNumber: Int64): Promise<ControllerRevision> {
    const { namespace = "", name = "" } = revision.metadata;
    return this.revisions.modify(namespace, name, (current) =>
      current.revision === newNumber ? undefined : { ...current, revision: newNumber as number },
    );
  }

  async delete(revision: ControllerRevision): Promise<void> {
    await this.revisions.delete(revision.metadata.namespace ?? "", revision.metadata.name ?? "");
  }

  /** Makes `parent` the controller of a revision that has none. */
  async adopt(parent: ApiObject, orphan: ControllerRevision): Promise<void> {
    const { namespace = "", name = "", uid } = orphan.metadata;
    const patch = adoptionPatch(parent, this.gvk, uid);
    await this.revisions.patch(namespace, name, "application/strategic-merge-patch+json", patch);
  }
}

/** Returns the unused revisions, oldest first, apart from the newest `limit` of them. A negative limit keeps all. */
export function expendableRevisions(
  sorted: readonly ControllerRevision[],
  namesInUse: ReadonlySet<string>,
  limit: number,
): ControllerRevision[] {
  if (limit < 0) return [];
  const unused = sorted.filter(({ metadata }) => !namesInUse.has(metadata.name ?? ""));
  return unused.filter((_, position) => position + limit < unused.length);
}
