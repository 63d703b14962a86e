/** Finds the past and present pods of a workload, and when each has worked. */
import type { ApiObject, Pod } from "../../client/api.js";
import type { NamedObject } from "../../client/explanations/phrase.js";
import { controllerOf } from "../../client/helpers/pod-template.js";
import { isPodActive } from "../../client/helpers/pod-util.js";
import type { FailingOperation } from "../records/former-failures.js";
import { type ClusterPast, type Lifeline, spansWhere } from "./past.js";
import { findWorkingSpans } from "./runs.js";
import { NOW, type RevisionSet, subtract } from "./spans.js";

export interface PastPod {
  readonly versions: Lifeline<Pod>;
  readonly latest: Pod;
  readonly working: RevisionSet;
  /** When it was meant to work, but did not. */
  readonly failing: RevisionSet;
  /** When its requests began to fail, or 0. */
  readonly refusedAt: number;
}

/** Says what keeps failing in a pod, if the answer is about the failures of ready pods. */
export type OperationJudge = (pod: Pod) => FailingOperation | undefined;

/** A generated name keeps at most 58 characters of its prefix. Source: SimpleNameGenerator in k8s.io/apiserver. */
const MAX_PREFIX_LENGTH = 58;
const INTERMEDIATE_KINDS: Readonly<Partial<Record<string, string>>> = { CronJob: "Job", Deployment: "ReplicaSet" };

export const isNamedAfter = (owner: string) => (name: string) =>
  name.startsWith(`${owner}-`.slice(0, MAX_PREFIX_LENGTH));

/** Owners are compared by name, so that a workload which was created again includes its predecessor. */
export function listPastChildren<T extends ApiObject>(
  past: ClusterPast,
  owner: NamedObject,
  kind: string,
): Lifeline<T>[] {
  const middle = kind === "Pod" ? INTERMEDIATE_KINDS[owner.kind] : undefined;
  const parents = middle
    ? listPastChildren(past, owner, middle).map(([{ object }]) => object.metadata.name)
    : [owner.name];
  const isChild = ({ object }: { object: T }): boolean => {
    const controller = controllerOf(object);
    return controller?.kind === (middle ?? owner.kind) && parents.includes(controller.name);
  };
  const lifelines = past.lifelines<T>(kind, owner.namespace, isNamedAfter(owner.name));
  return lifelines.map((lifeline) => lifeline.filter(isChild)).filter(({ length }) => length > 0);
}

/** A failure falls between two revisions. */
export const momentOf = ({ context }: ClusterPast, time: number): number =>
  context.objectHistory.revisionBefore(time) + 0.5;

function judgePod(past: ClusterPast, versions: Lifeline<Pod>, judge: OperationJudge | undefined): PastPod {
  const { context } = past;
  const { object: latest } = versions[versions.length - 1];
  const active = spansWhere(versions, isPodActive);
  const end = active.at(-1)?.to ?? NOW;
  const ready = findWorkingSpans(versions, end === NOW ? context.now() : context.objectHistory.timeOf(end));
  const failure = judge?.(latest);
  const refusedAt = failure ? momentOf(past, failure.since) : 0;
  const refused = failure ? [{ from: failure.hasWorked ? refusedAt : 0, to: NOW }] : [];
  const working = subtract(ready, refused);
  return { versions, latest, working, failing: subtract(active, working), refusedAt };
}

/** The pods of a StatefulSet have the names of their predecessors. */
export const judgePods = (past: ClusterPast, lifelines: readonly Lifeline<Pod>[], judge?: OperationJudge): PastPod[] =>
  lifelines
    .flatMap((lifeline) => [...Map.groupBy(lifeline, ({ object }) => object.metadata.uid).values()])
    .map((versions) => judgePod(past, versions, judge));

export const listPastPods = (past: ClusterPast, workload: NamedObject): Lifeline<Pod>[] =>
  workload.kind === "Pod"
    ? past.lifelines<Pod>("Pod", workload.namespace, workload.name)
    : listPastChildren<Pod>(past, workload, "Pod");
