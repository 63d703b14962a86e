/** Finds the last changes before an object that had worked began to fail, among the objects that it depends on. */
import type { Kind } from "../../api/kinds/kind.js";
import { PODS, type Pod } from "../../client/api.js";
import type { NamedObject } from "../../client/explanations/phrase.js";
import { containerStatusesOf, isPodActive, isPodReady } from "../../client/helpers/pod-util.js";
import type { RefusalEntry } from "../../kubelet/pod/refusals.js";
import type { CheckContext } from "../context.js";
import { type DecisionChain, flattenChain } from "../findings/sentence.js";
import { type CheckSubject, podsOf, topOf, topWorkloadOf, WORKLOADS } from "../objects/workloads.js";
import { isRepeating } from "../records/attempts.js";
import { firstFailureOf, listFailedOperations } from "../records/former-failures.js";
import { listClientRefusals } from "../refusals/clients.js";
import { Dependencies } from "./dependencies.js";
import { findHelmCommand } from "./helm.js";
import { findLapse, findSpans, findWorkloadLapse, type Lapse, toLapse } from "./lapses.js";
import { ClusterPast } from "./past.js";
import { momentOf, type OperationJudge } from "./pods.js";
import { NOW, subtract } from "./spans.js";
import type { ChangesBeforeFailure } from "./text.js";
import type { PastChange } from "./types.js";
import { listWrites, toChange } from "./writes.js";

export { describeChanges } from "./text.js";

interface FailingSubject {
  readonly kind: Kind;
  readonly subject: CheckSubject;
  readonly chains: readonly DecisionChain[];
  /** False if the object is ready, and only requests of it or to it fail. */
  readonly isFailing: boolean;
}

/** A lapse, and the object whose dependencies count. */
interface DatedFailure {
  readonly kind: Kind;
  readonly ref: NamedObject;
  readonly lapse: Lapse;
  /** The time at which requests began to fail, if the object is ready. */
  readonly refusedSince?: number;
  /** Set for `kubectl exec`, whose successes are not recorded. Only a change to what policies read suggests any. */
  readonly isUnproven?: boolean;
}

const MAX_CHANGES = 4;
const POLICY_INPUTS: ReadonlySet<string> = new Set(["Namespace", "NetworkPolicy", "Pod"]);

/** A program that still waits for a dropped connection makes no second attempt. */
const isLasting = (context: CheckContext, entry: RefusalEntry): boolean =>
  isRepeating(context, entry, 2) || (!entry.kind && entry.handshake?.isPending === true);

const judgeOperations =
  (context: CheckContext): OperationJudge =>
  (pod) => {
    const { namespace = "", name = "", uid = "" } = pod.metadata;
    const live = context.informers.informer(PODS).get(namespace, name);
    if (live?.metadata.uid !== uid || !isPodActive(live)) return context.formerFailures.get(uid);
    return firstFailureOf(listFailedOperations(context, pod).filter((entry) => isLasting(context, entry)));
  };

/** A pod that has never worked may have replaced one that did, so its workload is examined. */
function dateStatus(past: ClusterPast, { kind, subject }: FailingSubject): DatedFailure | undefined {
  const { ref } = kind.schema.builtIn ? topOf(past.context.informers, subject) : subject;
  const topKind = ref === subject.ref ? kind : past.findKind(ref.kind);
  const lapse = topKind && findLapse(past, topKind, ref);
  return lapse && { kind: topKind, ref, lapse };
}

/** Dates the failing requests of ready pods. */
function dateRequests(past: ClusterPast, pods: readonly Pod[]): DatedFailure | undefined {
  const judge = judgeOperations(past.context);
  const pod = pods.find((each) => isPodReady(each) && judge(each));
  // What the earlier runs of a container have achieved is not known.
  if (!pod || (!judge(pod)?.hasWorked && containerStatusesOf(pod).some(({ restartCount }) => restartCount > 0)))
    return undefined;
  const { ref } = topWorkloadOf(past.context.informers, pod);
  const kind = past.findKind(ref.kind);
  const lapse = kind && findWorkloadLapse(past, kind, ref, judge);
  return lapse && { kind, ref, lapse, refusedSince: judge(pod)?.since };
}

/** Dates the connections that a proxy has failed to make, or that a policy has dropped for `kubectl exec`. */
function dateConnections(past: ClusterPast, { kind, subject, chains }: FailingSubject): DatedFailure | undefined {
  const proxied = past.context.proxyRecord.refusalsOf(subject.object.metadata.uid);
  const times = [
    ...proxied.filter((refusal) => refusal.reason === "connection" && isRepeating(past.context, refusal, 1)),
    ...chains.filter(({ by }) => by === "network"),
  ].flatMap(({ since }) => since ?? []);
  if (times.length === 0) return undefined;
  const refusedSince = Math.min(...times);
  const refused = [{ from: momentOf(past, refusedSince), to: NOW }];
  const lapse = toLapse(subtract(findSpans(past, kind, subject.ref), refused));
  return lapse && { kind, ref: subject.ref, lapse, refusedSince, isUnproven: proxied.length === 0 };
}

function dateFailure(past: ClusterPast, failing: FailingSubject): DatedFailure | undefined {
  const { context } = past;
  const { kind, subject, isFailing } = failing;
  const own = kind.schema.builtIn && WORKLOADS.has(subject.ref.kind) ? podsOf(context.informers, subject) : undefined;
  const clients = (): Pod[] => listClientRefusals(context, subject).map(({ client }) => client.pod);
  const status = isFailing ? dateStatus(past, failing) : undefined;
  return status ?? dateRequests(past, own ?? clients()) ?? dateConnections(past, failing);
}

export function findLastChanges(context: CheckContext, failing: FailingSubject): ChangesBeforeFailure | undefined {
  const { objectHistory } = context;
  const past = new ClusterPast(context);
  const failure = dateFailure(past, failing);
  if (!failure) return undefined;
  const { kind, ref, lapse, refusedSince } = failure;

  const dependencies = new Dependencies(past, lapse.workedUntil);
  dependencies.add(ref, kind);
  dependencies.addEvidence(failing.chains.flatMap(flattenChain));
  const writes = [...dependencies.found]
    .flatMap(([lifeline, ofKind]) => listWrites(ofKind, lifeline))
    .filter(({ revision }) => revision > Math.max(past.floor, lapse.firstWorked))
    .sort((a, b) => b.revision - a.revision);

  const changes: PastChange[] = [];
  for (const write of writes) {
    if (changes.length === MAX_CHANGES || (changes.length > 0 && write.revision < lapse.recoveredAt)) break;
    const isLater = write.revision > lapse.failedAt;
    const mayBeEarlier = !Number.isInteger(lapse.failedAt) && objectHistory.timeOf(write.revision) === refusedSince;
    const change = (!isLater || mayBeEarlier) && toChange(write);
    if (!change) continue;
    // The order of a write and a request at the same instant is not known.
    if (isLater) return undefined;
    const helm = findHelmCommand(past, write, change);
    changes.push({
      ...change,
      time: new Date(objectHistory.timeOf(write.revision)).toISOString(),
      ...(helm && { helm }),
    });
  }
  if (changes.length === 0 || (failure.isUnproven && !POLICY_INPUTS.has(changes[0].object.kind))) return undefined;
  return { changes, isAboutRequests: refusedSince !== undefined };
}
