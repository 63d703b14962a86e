/**
 * Maintains the ControllerRevisions that record a StatefulSet's pod templates. Source: pkg/controller/statefulset
 * getStatefulSetRevisions, getPatch, ApplyRevision.
 */

import type { ControllerRevision, PodTemplateSpec, StatefulSet } from "../../client/api.js";
import { equalRevisions, newRevision, nextRevision, type RevisionHistory, sortRevisions } from "../history/history.js";
import { extractTemplate, serializeRevisionData, serializeTemplatePatch } from "../history/patch.js";
import { restoresTemplate } from "../history/semantic.js";
import { type Revision, STATEFUL_SET } from "./identity.js";

/** Returns a revision's pod template, falling back to the StatefulSet's template. */
const templateOf = (revision: ControllerRevision, set: StatefulSet): PodTemplateSpec =>
  extractTemplate(revision) ?? set.spec.template;

export interface StatefulSetRevisions {
  /** The revision that the pods had before the current rollout. */
  readonly current: Revision;
  /** The revision that matches the StatefulSet's pod template. */
  readonly update: Revision;
  readonly collisionCount: number;
  /** The revisions before this sync, oldest first. */
  readonly sorted: readonly ControllerRevision[];
}

/**
 * Finds or creates the update revision. Reuses the latest revision if it has the same template, or renumbers an older
 * one that does.
 */
export async function syncRevisions(
  history: RevisionHistory,
  set: StatefulSet,
  revisions: readonly ControllerRevision[],
): Promise<StatefulSetRevisions> {
  const sorted = sortRevisions(revisions);
  let collisionCount = set.status?.collisionCount ?? 0;
  const text = serializeTemplatePatch(set.spec.template);
  const exactMatch = sorted.findLast((revision) => serializeRevisionData(revision) === text);
  const latest = sorted.at(-1);
  // The latest revision may hold the same template in a different serialization.
  const semanticMatch = !exactMatch && latest && restoresTemplate(latest, set.spec.template) ? latest : undefined;

  let update: ControllerRevision;
  if (exactMatch && latest && equalRevisions(latest, exactMatch)) update = latest;
  else if (exactMatch) update = await history.renumber(exactMatch, nextRevision(sorted));
  else if (semanticMatch) update = semanticMatch;
  else {
    const wanted = newRevision(set, STATEFUL_SET, set.spec.template, nextRevision(sorted), collisionCount);
    const created = await history.create(set, wanted, collisionCount);
    update = created.revision;
    collisionCount = created.collisionCount;
  }

  const current = sorted.find((revision) => revision.metadata.name === set.status?.currentRevision) ?? update;
  const toRevision = (revision: ControllerRevision): Revision => ({
    name: revision.metadata.name ?? "",
    template: revision === semanticMatch ? set.spec.template : templateOf(revision, set),
  });
  return { current: toRevision(current), update: toRevision(update), collisionCount, sorted };
}
