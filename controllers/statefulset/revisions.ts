/**
 * Maintains the ControllerRevisions that record a StatefulSet's pod templates. Source: pkg/controller/statefulset
 * getStatefulSetRevisions, getPatch, ApplyRevision.
 */

import type { ControllerRevision, PodTemplateSpec, StatefulSet } from "../../client/api.js";
import { nextRevision, type RevisionHistory, sortRevisions } from "../history/history.js";
import { extractTemplate, serializeRevisionData, serializeTemplatePatch } from "../history/patch.js";
import { restoresTemplate } from "../history/semantic.js";
import type { Revision } from "./identity.js";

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

const summarize = (revision: ControllerRevision, set: StatefulSet): Revision => ({
  name: revision.metadata.name ?? "",
  template: templateOf(revision, set),
});

/** Makes an existing revision the update revision, if one has the StatefulSet's template. */
async function reuseRevision(
  history: RevisionHistory,
  set: StatefulSet,
  sorted: readonly ControllerRevision[],
): Promise<Revision | undefined> {
  const { template } = set.spec;
  const newest = sorted.at(-1);
  const exact = sorted.findLast((revision) => serializeRevisionData(revision) === serializeTemplatePatch(template));
  if (exact) return summarize(exact === newest ? exact : await history.renumber(exact, nextRevision(sorted)), set);
  // An equivalent template must not start a rollout. This comparison is costly, so it comes last.
  return newest && restoresTemplate(newest, template) ? { name: newest.metadata.name ?? "", template } : undefined;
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
  const named = sorted.find(({ metadata }) => metadata.name === set.status?.currentRevision);
  const resultFor = (update: Revision, collisionCount: number): StatefulSetRevisions => ({
    current: named && named.metadata.name !== update.name ? summarize(named, set) : update,
    update,
    collisionCount,
    sorted,
  });

  const collisionCount = set.status?.collisionCount ?? 0;
  const reused = await reuseRevision(history, set, sorted);
  if (reused) return resultFor(reused, collisionCount);
  const { template } = set.spec;
  const stored = await history.ensure({ parent: set, template, number: nextRevision(sorted), collisionCount });
  return resultFor(summarize(stored.revision, set), stored.collisionCount);
}
