/**
 * Knows which revisions of a workload have had a working pod. No object says so once those pods are gone, and a
 * rollback to any other revision would be a guess.
 */

import { isKind } from "../../api/kinds/conventions.js";
import { semanticEqual } from "../../api/kinds/validation/equality.js";
import { CONTROLLER_REVISIONS, PODS, type Pod, type PodTemplateSpec } from "../../client/api.js";
import type { Controller } from "../../client/controller/types.js";
import { controllerOf } from "../../client/helpers/pod-template.js";
import { containerStatusesOf, isPodReady, podReadyTime } from "../../client/helpers/pod-util.js";
import { CHANGES_ONLY, type Informers } from "../../client/index.js";
import { toRunningController } from "../../client/workqueue/work-queue.js";
import type { CheckContext, ConfigDigest } from "../context.js";
import { type CheckSubject, childrenOf, listOwned, podsOf, templateOf, topOf } from "../objects/workloads.js";
import { findChangedConfig, listConfigAtStart } from "./config-digests.js";

const HASH_LABEL = "controller-revision-hash";
const MAX_REVISIONS = 2000;
/** A container that crashes, or fails its liveness probe, is Ready for a while in each run. */
const STEADY_MS = 120_000;

interface TemplateRevision {
  readonly key: string;
  readonly number: number;
  readonly template: PodTemplateSpec | undefined;
}

/** The pods of a ReplicaSet have no such label, because their owner is their revision. */
const revisionKeyOf = (pod: Pod): string => `${controllerOf(pod)?.uid}/${pod.metadata.labels?.[HASH_LABEL] ?? ""}`;

const isReadyForLong = (pod: Pod, now: number): boolean =>
  isPodReady(pod) && now - (podReadyTime(pod) ?? now) >= STEADY_MS;

const works = (pod: Pod, now: number): boolean =>
  isReadyForLong(pod, now) || (isPodReady(pod) && containerStatusesOf(pod).every(({ restartCount }) => !restartCount));

export const rememberWorkingRevisions = (context: CheckContext): Controller => ({
  name: "working-revisions",
  start() {
    const { informers, workingRevisions, now } = context;
    // Restoring a snapshot may have brought back other revisions.
    workingRevisions.clear();
    const remember = (pod: Pod): void => {
      if (!controllerOf(pod)) return;
      workingRevisions.delete(revisionKeyOf(pod));
      workingRevisions.set(revisionKeyOf(pod), listConfigAtStart(context, pod));
      if (workingRevisions.size > MAX_REVISIONS) workingRevisions.delete(workingRevisions.keys().next().value ?? "");
    };
    const update = (pod: Pod, old: Pod): void => {
      if (old.metadata.deletionTimestamp) return;
      if (pod.metadata.deletionTimestamp ? works(old, now()) : !isPodReady(pod) && isReadyForLong(old, now()))
        remember(old);
    };
    return toRunningController(informers.informer(PODS).handle({ update }, CHANGES_ONLY));
  },
});

function listRevisions(informers: Informers, workload: CheckSubject): TemplateRevision[] {
  const { ref, object } = workload;
  if (ref.kind === "Deployment")
    return childrenOf(informers, workload).map((set) => ({
      key: `${set.object.metadata.uid}/`,
      number: Number(set.object.metadata.annotations?.["deployment.kubernetes.io/revision"]),
      template: templateOf(set),
    }));
  if (ref.kind !== "StatefulSet" && ref.kind !== "DaemonSet") return [];
  return listOwned(informers.informer(CONTROLLER_REVISIONS), object).map(({ metadata, revision, data }) => ({
    // A StatefulSet labels its pods with the whole name of their revision.
    key: `${object.metadata.uid}/${isKind(object, "StatefulSet", ref.kind) ? metadata.name : metadata.labels?.[HASH_LABEL]}`,
    number: Number(revision),
    template: (data as { spec?: { template?: PodTemplateSpec } } | undefined)?.spec?.template,
  }));
}

export interface WorkingRevision {
  readonly number: number;
  readonly template: PodTemplateSpec | undefined;
  /** Whether it has the pod spec and the labels of the latest revision, as after `kubectl rollout restart`. */
  readonly hasSameSpec: boolean;
  /** An object that has changed since the revision's pods read it. The revision may no longer work then. */
  readonly changedConfig: ConfigDigest | undefined;
}

/**
 * Finds the last revision that has worked, if the latest never has. `failing` is a pod or a controller. If it belongs to
 * one revision, that must be the latest.
 */
export function findWorkingRevision(context: CheckContext, failing: CheckSubject): WorkingRevision | undefined {
  const { informers, workingRevisions, now } = context;
  const { ref, object } = failing;
  const workload = topOf(informers, failing);
  const [latest, ...earlier] = listRevisions(informers, workload).sort((a, b) => b.number - a.number);
  if (earlier.length === 0) return undefined;
  if (isKind(object, "Pod", ref.kind) && revisionKeyOf(object) !== latest.key) return undefined;
  if (ref.kind === "ReplicaSet" && `${object.metadata.uid}/` !== latest.key) return undefined;
  const others = podsOf(informers, workload).filter(({ metadata }) => metadata.uid !== object.metadata.uid);
  const live = Map.groupBy(
    others.filter((other) => works(other, now())),
    revisionKeyOf,
  );
  const hasWorked = ({ key }: TemplateRevision): boolean => live.has(key) || workingRevisions.has(key);
  const working = !hasWorked(latest) && earlier.find(hasWorked);
  if (!working) return undefined;
  const [before, after] = [working, latest].map(({ template }) => {
    const { "pod-template-hash": _, ...labels } = template?.metadata?.labels ?? {};
    return { labels, spec: template?.spec };
  });
  const configs = live.get(working.key)?.map((pod) => listConfigAtStart(context, pod));
  const changes = (configs ?? [workingRevisions.get(working.key) ?? []]).map((atStart) =>
    findChangedConfig(context, ref.namespace, atStart),
  );
  // One pod that works with today's objects is proof enough.
  const changedConfig = changes.includes(undefined) ? undefined : changes[0];
  return {
    number: working.number,
    template: working.template,
    hasSameSpec: semanticEqual(before, after),
    changedConfig,
  };
}
