/** The revisions of a DaemonSet's template, as ControllerRevisions. Source: pkg/controller/daemon/update.go. */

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
    const revisions = await Promise.all(claimed.map((revision) => this.ensureHashLabel(revision)));
    const { current, duplicates, oldRevisions, number } = classifyRevisions(set, revisions);
    if (!current) return { hash: hashOf(await this.create(set, number)), oldRevisions };

    const hash = hashOf(current);
    if (duplicates.length > 0) await this.labelPods(await claimPods(), hash);
    await this.deleteAll(duplicates);
    await this.raiseNumber(current, number);
    return { hash, oldRevisions };
  }

  private async create(set: DaemonSet, number: Int64): Promise<ControllerRevision> {
    const revision = buildRevision(set, number, this.deps.release);
    const { namespace = "", name = "" } = revision.metadata;
    try {
      return await this.deps.revisions.create(namespace, revision);
    } catch (error) {
      if (!isAlreadyExists(error)) throw error;
      // Either the informer lags, or another template has the same hash, and the retry needs another name.
      const holder = await this.deps.revisions.get(namespace, name);
      if (recordsTemplate(holder, set)) return holder;
      await this.incrementCollisionCount(set);
      throw error;
    }
  }

  private async labelPods(pods: readonly Pod[], hash: string): Promise<void> {
    const patch = { metadata: { labels: { [REVISION_HASH_LABEL]: hash } } };
    const mislabeled = pods.filter((pod) => pod.metadata.labels?.[REVISION_HASH_LABEL] !== hash);
    for (const { metadata } of mislabeled)
      await this.deps.pods.patch(metadata.namespace ?? "", metadata.name ?? "", "application/merge-patch+json", patch);
  }

  private async deleteAll(revisions: readonly ControllerRevision[]): Promise<void> {
    for (const { metadata } of revisions)
      await this.deps.revisions.delete(metadata.namespace ?? "", metadata.name ?? "");
  }

  private async raiseNumber({ metadata, revision }: ControllerRevision, number: Int64): Promise<void> {
    if (revision >= number) return;
    await this.deps.revisions.modify(metadata.namespace ?? "", metadata.name ?? "", (latest) =>
      latest.revision >= number ? undefined : { ...latest, revision: number as number },
    );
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

  /**
   * Deletes the oldest revisions until at most `limit` old ones remain. A revision that a pod still uses is never
   * deleted.
   */
  async cleanUp(old: readonly ControllerRevision[], pods: readonly Pod[], limit: number): Promise<void> {
    const hashesInUse = new Set(pods.map((pod) => pod.metadata.labels?.[REVISION_HASH_LABEL]));
    const unusedRevisions = sortRevisions(old).filter((revision) => !hashesInUse.has(hashOf(revision)));
    await this.deleteAll(unusedRevisions.slice(0, Math.max(0, old.length - limit)));
  }
}

const hashOf = (revision: ControllerRevision): string => revision.metadata.labels?.[REVISION_HASH_LABEL] ?? "";

const recordsTemplate = (revision: ControllerRevision, set: DaemonSet): boolean =>
  serializeRevisionData(revision) === serializeTemplatePatch(set.spec.template);

interface DaemonRevisionRoles {
  /** The newest revision of the DaemonSet's template. */
  readonly current: ControllerRevision | undefined;
  readonly duplicates: readonly ControllerRevision[];
  readonly oldRevisions: readonly ControllerRevision[];
  /** The lowest number that puts the current revision after all old ones. */
  readonly number: Int64;
}

function classifyRevisions(set: DaemonSet, revisions: readonly ControllerRevision[]): DaemonRevisionRoles {
  const matches = sortRevisions(revisions.filter((revision) => recordsTemplate(revision, set)));
  const oldRevisions = revisions.filter((revision) => !recordsTemplate(revision, set));
  return {
    current: matches.at(-1),
    duplicates: matches.slice(0, -1),
    oldRevisions,
    number: nextRevision(sortRevisions(oldRevisions)),
  };
}

function buildRevision(set: DaemonSet, number: Int64, release: Release): ControllerRevision {
  const { name, namespace, annotations } = set.metadata;
  const { template } = set.spec;
  const hash = computeHash(template, set.status?.collisionCount, release);
  return {
    apiVersion: "apps/v1",
    kind: "ControllerRevision",
    metadata: {
      name: `${name}-${hash}`,
      namespace,
      labels: { ...template.metadata?.labels, [REVISION_HASH_LABEL]: hash },
      ...(annotations && { annotations: { ...annotations } }),
      ownerReferences: [controllerRef(set, DAEMON_SET)],
    },
    data: templatePatch(template),
    revision: number as number,
  };
}
