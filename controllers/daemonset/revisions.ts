/**
 * The revisions of a DaemonSet's template, as ControllerRevisions. Source: pkg/controller/daemon/update.go
 * constructHistory, snapshot, cleanupHistory.
 */

import { labelSelectorAsSelector } from "../../api/kinds/labels.js";
import type { Release } from "../../api/kinds/releases/types.js";
import type { Int64 } from "../../api/machinery/int64.js";
import type { ControllerRevision, DaemonSet, Pod } from "../../client/api.js";
import type { Informer, ResourceClient } from "../../client/client.js";
import { isAlreadyExists } from "../../client/errors.js";
import { controllerRef } from "../../client/helpers/pod-template.js";
import { nextRevision, sortRevisions } from "../history/history.js";
import { serializeRevisionData, serializeTemplatePatch, templatePatch } from "../history/patch.js";
import { addControllerIndex, claimObjects, listControlledBy, listOrphans } from "../runtime/adoption.js";
import { computeHash } from "../runtime/hash.js";
import { modifyIfSameUid } from "../runtime/writes.js";
import { DAEMON_SET, REVISION_HASH_LABEL } from "./nodes.js";

interface DaemonSetHistory {
  /** The hash label of the current template. */
  readonly hash: string;
  /** The revisions of earlier templates. */
  readonly oldRevisions: readonly ControllerRevision[];
}

interface DaemonRevisionsDeps {
  readonly release: Release;
  readonly sets: ResourceClient<DaemonSet>;
  readonly revisions: ResourceClient<ControllerRevision>;
  readonly informer: Informer<ControllerRevision>;
  readonly pods: ResourceClient<Pod>;
}

export class DaemonRevisions {
  constructor(private readonly deps: DaemonRevisionsDeps) {
    addControllerIndex(deps.informer);
  }

  /**
   * Finds or creates the revision for the current template, and gives it the highest revision number. `claimPods` is
   * called only if duplicate revisions must be merged.
   */
  async sync(set: DaemonSet, claimPods: () => Promise<Pod[]>): Promise<DaemonSetHistory> {
    const claimed = await this.claimRevisions(set);
    const labelled = await Promise.all(claimed.map((revision) => this.ensureHashLabel(revision)));
    const templateText = serializeTemplatePatch(set.spec.template);
    const oldRevisions = labelled.filter((revision) => serializeRevisionData(revision) !== templateText);
    const matching = sortRevisions(labelled.filter((revision) => serializeRevisionData(revision) === templateText));

    const revisionNumber = nextRevision(sortRevisions(oldRevisions));
    const current = matching.at(-1);
    if (!current) return { hash: hashOf(await this.createRevision(set, revisionNumber)), oldRevisions };

    const duplicates = matching.slice(0, -1);
    if (duplicates.length > 0) await this.mergeDuplicates(current, duplicates, await claimPods());
    if (current.revision < revisionNumber)
      await this.deps.revisions.modify(set.metadata.namespace ?? "", current.metadata.name ?? "", (latest) =>
        latest.revision < revisionNumber ? { ...latest, revision: revisionNumber as number } : undefined,
      );
    return { hash: hashOf(current), oldRevisions };
  }

  /** Returns the DaemonSet's revisions, after adopting matching orphans and releasing those that no longer match. */
  private claimRevisions(set: DaemonSet): Promise<ControllerRevision[]> {
    const { namespace = "", name = "", uid = "" } = set.metadata;
    const { revisions, informer } = this.deps;
    return claimObjects({
      owner: set,
      ownerGvk: DAEMON_SET,
      selector: labelSelectorAsSelector(set.spec.selector),
      candidateKind: "ControllerRevision",
      candidates: [
        ...listControlledBy(informer, uid).filter((revision) => revision.metadata.namespace === namespace),
        ...listOrphans(informer, namespace),
      ],
      resource: revisions,
      getLatestOwner: () => this.deps.sets.get(namespace, name),
    });
  }

  /** Adds the hash label to a revision that predates the label, using the revision's name as the hash. */
  private async ensureHashLabel(revision: ControllerRevision): Promise<ControllerRevision> {
    const { namespace = "", name = "", labels } = revision.metadata;
    if (labels?.[REVISION_HASH_LABEL] !== undefined) return revision;
    return this.deps.revisions.modify(namespace, name, (latest) => ({
      ...latest,
      metadata: { ...latest.metadata, labels: { ...latest.metadata.labels, [REVISION_HASH_LABEL]: name } },
    }));
  }

  private async createRevision(set: DaemonSet, revisionNumber: Int64): Promise<ControllerRevision> {
    const { namespace = "", name: setName = "", annotations } = set.metadata;
    const hash = computeHash(set.spec.template, set.status?.collisionCount, this.deps.release);
    const name = `${setName}-${hash}`;
    const labels = {
      ...set.spec.template.metadata?.labels,
      [REVISION_HASH_LABEL]: hash,
    };
    try {
      return await this.deps.revisions.create(namespace, {
        apiVersion: "apps/v1",
        kind: "ControllerRevision",
        metadata: {
          name,
          namespace,
          labels,
          ...(annotations ? { annotations: { ...annotations } } : {}),
          ownerReferences: [controllerRef(set, DAEMON_SET)],
        },
        data: templatePatch(set.spec.template),
        revision: revisionNumber as number,
      });
    } catch (error) {
      if (!isAlreadyExists(error)) throw error;
      const existing = await this.deps.revisions.get(namespace, name);
      if (serializeRevisionData(existing) === serializeTemplatePatch(set.spec.template)) return existing;
      // Hash collision: increment the collision count, so that the retry gets a different name.
      await this.incrementCollisionCount(set);
      throw error;
    }
  }

  /** Does nothing if the count has changed since `set` was read. */
  private incrementCollisionCount(set: DaemonSet): Promise<DaemonSet> {
    const count = set.status?.collisionCount;
    const increment = (latest: DaemonSet): DaemonSet | undefined => {
      if (latest.status?.collisionCount !== count) return undefined;
      return {
        ...latest,
        status: { ...(latest.status as NonNullable<DaemonSet["status"]>), collisionCount: (count ?? 0) + 1 },
      };
    };
    return modifyIfSameUid(this.deps.sets, set, increment, "status");
  }

  /** Deletes duplicate revisions of a template, after relabelling pods with the hash of the revision that is kept. */
  private async mergeDuplicates(
    kept: ControllerRevision,
    duplicates: readonly ControllerRevision[],
    pods: readonly Pod[],
  ): Promise<void> {
    const hash = hashOf(kept);
    for (const { metadata } of pods) {
      if (metadata.labels?.[REVISION_HASH_LABEL] === hash) continue;
      const patch = { metadata: { labels: { [REVISION_HASH_LABEL]: hash } } };
      await this.deps.pods.patch(metadata.namespace ?? "", metadata.name ?? "", "application/merge-patch+json", patch);
    }
    for (const { metadata } of duplicates)
      await this.deps.revisions.delete(metadata.namespace ?? "", metadata.name ?? "");
  }

  /**
   * Deletes the oldest revisions until at most `limit` old ones remain. A revision that a pod still uses is never
   * deleted.
   */
  async cleanUp(old: readonly ControllerRevision[], pods: readonly Pod[], limit: number): Promise<void> {
    const hashesInUse = new Set(pods.map((pod) => pod.metadata.labels?.[REVISION_HASH_LABEL]));
    const unusedRevisions = sortRevisions(old).filter((revision) => !hashesInUse.has(hashOf(revision)));
    for (const { metadata } of unusedRevisions.slice(0, Math.max(0, old.length - limit)))
      await this.deps.revisions.delete(metadata.namespace ?? "", metadata.name ?? "");
  }
}

const hashOf = (revision: ControllerRevision): string => revision.metadata.labels?.[REVISION_HASH_LABEL] ?? "";
