/** Finds the moment at which an object that had worked began to fail. */
import type { ConventionalObject } from "../../api/kinds/conventions.js";
import type { Kind } from "../../api/kinds/kind.js";
import type { Ingress } from "../../api/kinds/schema/api/networking.v1.js";
import type { Job } from "../../client/api.js";
import type { NamedObject } from "../../client/explanations/phrase.js";
import { conditionsOf, timeOf } from "../objects/fields.js";
import { WORKLOADS } from "../objects/workloads.js";
import { hasRules } from "../rules/index.js";
import { type ClusterPast, type Lifeline, spansWhere } from "./past.js";
import { judgePods, listPastChildren, listPastPods, type OperationJudge, type PastPod } from "./pods.js";
import { showsFailure } from "./runs.js";
import { findBackendSpans, findServiceSpans } from "./services.js";
import { intersect, NOW, type RevisionSet, subtract, unite } from "./spans.js";

/** All are revisions. */
export interface Lapse {
  /** When the object first worked, or 0 if that was before the history begins. */
  readonly firstWorked: number;
  /** When it last showed that it works with all earlier changes. */
  readonly recoveredAt: number;
  readonly workedUntil: number;
  /** When the failure began. It has a fraction if that was between two writes. */
  readonly failedAt: number;
}

/** A pod that was replaced before it became ready has not failed, unless it had this long. */
const START_MS = 10_000;
const ROUTE_KINDS: ReadonlySet<string> = new Set(["Ingress", "HTTPRoute"]);

export function toLapse(working: RevisionSet): Lapse | undefined {
  const last = working.at(-1);
  if (!last || last.to === NOW) return undefined;
  return { firstWorked: working[0].from, recoveredAt: last.from, workedUntil: last.to, failedAt: last.to };
}

/** Returns when a pod began to fail for good. */
function findOnset({ context }: ClusterPast, pod: PastPod, after: number): number[] {
  const { versions, failing, working, refusedAt } = pod;
  const last = failing.at(-1);
  if (!last || last.to < after || working.some(({ from }) => from >= last.to)) return [];
  const { objectHistory } = context;
  const hasFailed =
    last.to === NOW ||
    versions.some(({ from, object }) => from >= last.from && from < last.to && showsFailure(object)) ||
    objectHistory.timeOf(last.to) - objectHistory.timeOf(last.from) >= START_MS;
  return hasFailed ? [Math.max(last.from, after, refusedAt)] : [];
}

function findReadySpans({ context }: ClusterPast, kind: Kind, lifeline: Lifeline): RevisionSet {
  const isReady = (object: ConventionalObject): boolean =>
    !object.metadata.deletionTimestamp && !Object(object.spec).unschedulable && context.hadReadyStatus(kind, object);
  return spansWhere(lifeline, isReady);
}

/**
 * A workload works if its status is ready, and all its pods work. A rollout that goes well interrupts that too, so the
 * failure begins with the first pod that has not recovered.
 */
export function findWorkloadLapse(
  past: ClusterPast,
  kind: Kind,
  ref: NamedObject,
  judge?: OperationJudge,
): Lapse | undefined {
  const pods = judgePods(past, listPastPods(past, ref), judge);
  const ready = findReadySpans(past, kind, past.lifeline(kind, ref.namespace, ref.name));
  const served = intersect(ready, unite(pods.flatMap(({ working }) => working)));
  const lapse = toLapse(subtract(served, unite(pods.flatMap(({ failing }) => failing))));
  if (!lapse) return undefined;
  const onsets = pods.flatMap((pod) => findOnset(past, pod, lapse.workedUntil));
  const failedAt = onsets.length > 0 ? onsets.reduce((a, b) => Math.min(a, b)) : lapse.failedAt;
  // An old pod that outlives a failed rollout has not read the changes since its start.
  const lastPodStart = pods.reduce((latest, { working }) => Math.max(latest, working.at(-1)?.from ?? 0), 0);
  return { ...lapse, failedAt, recoveredAt: Math.min(lapse.recoveredAt, lastPodStart) };
}

const isComplete = (job: ConventionalObject): boolean =>
  conditionsOf(job).some(({ type, status }) => type === "Complete" && status === "True");

/** Jobs have worked until the creation of the first one after the last that has completed. */
function findJobLapse(lifelines: readonly Lifeline<Job>[]): Lapse | undefined {
  const runs = [...Map.groupBy(lifelines.flat(), ({ object }) => object.metadata.uid).values()];
  const createdAt = ([{ object }]: Lifeline<Job>): number => timeOf(object.metadata.creationTimestamp);
  const jobs = runs.sort((a, b) => a[0].from - b[0].from || createdAt(a) - createdAt(b));
  const completed = jobs.filter((job) => job.some(({ object }) => isComplete(object)));
  const last = completed.at(-1);
  const failedAt = last && jobs[jobs.indexOf(last) + 1]?.[0].from;
  if (!last || !failedAt) return undefined;
  return { firstWorked: completed[0][0].from, recoveredAt: last[0].from, workedUntil: failedAt, failedAt };
}

const hasAddress = (ingress: object): boolean => Boolean((ingress as Ingress).status?.loadBalancer?.ingress?.length);

/** Returns when an object that has no pods of its own has worked. */
export function findSpans(past: ClusterPast, kind: Kind, ref: NamedObject): RevisionSet {
  const lifeline = past.lifeline(kind, ref.namespace, ref.name);
  if (!hasRules(kind)) return findReadySpans(past, kind, lifeline);
  const ready = ref.kind === "Ingress" ? spansWhere(lifeline, hasAddress) : findReadySpans(past, kind, lifeline);
  if (ROUTE_KINDS.has(ref.kind)) return intersect(ready, findBackendSpans(past, ref.kind, lifeline));
  return ref.kind === "Service" ? intersect(ready, findServiceSpans(past, ref)) : ready;
}

export function findLapse(past: ClusterPast, kind: Kind, ref: NamedObject): Lapse | undefined {
  if (!kind.schema.builtIn || !WORKLOADS.has(ref.kind)) return toLapse(findSpans(past, kind, ref));
  if (ref.kind === "CronJob") return findJobLapse(listPastChildren<Job>(past, ref, "Job"));
  if (ref.kind === "Job") return findJobLapse(past.lifelines<Job>(kind, ref.namespace, ref.name));
  return findWorkloadLapse(past, kind, ref);
}
