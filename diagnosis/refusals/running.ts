/** The refusals of containers that are ready or have completed, which no status shows. */

import type { Job, Pod } from "../../client/api.js";
import { type Phrase, say } from "../../client/explanations/phrase.js";
import { controllerOf } from "../../client/helpers/pod-template.js";
import { isPodActive, isPodReady } from "../../client/helpers/pod-util.js";
import { servicesAt } from "../../kubelet/kube-proxy/index.js";
import type { NetworkFailure, RefusalEntry } from "../../kubelet/pod/refusals.js";
import { containersOf, type InspectedContainer } from "../containers/inspected.js";
import type { CheckContext, CheckRule } from "../context.js";
import { findSockets } from "../evidence/process-sockets.js";
import { isRealContainer } from "../evidence/real-containers.js";
import { causeIdOf, nameOf } from "../findings/cause-id.js";
import { isServiceOutOfReach } from "../network/names.js";
import { latestBy } from "../objects/fields.js";
import { podAt } from "../objects/services.js";
import { type CheckSubject, childrenOf, determinedField, podsOf } from "../objects/workloads.js";
import { describeAttempts, describeRepetitions, isRepeating, MIN_ATTEMPTS } from "../records/attempts.js";
import type { ExplainedRefusal } from "./explained.js";
import { explainRefusal, isUnreachable, refusalsSince } from "./index.js";

/** By this time, Linux has sent the first packet of a connection three times. Source: RFC 6298. */
const RETRANSMITTED_MS = 3000;
/** Limits the cost and the length of the report for each workload. */
const MAX_CONTAINERS = 3;

/** Whether the real network would refuse the connection too, and the address still means something. */
function isCertain(context: CheckContext, { host = "", refusal }: NetworkFailure): boolean {
  // An injected fault is no mistake in the workload, and is listed by itself.
  if (refusal.reason === "fault") return false;
  // Members of a cluster dial the address of a replaced pod for a while: see `keepsFormerAddress`.
  if (refusal.reason === "noRoute") return servicesAt(context.informers, host).length > 0;
  if (refusal.reason !== "closed") return true;
  const { address, port } = refusal.endpoint;
  const server = podAt(context.informers, address);
  return server !== undefined && findSockets(context, server, port) !== undefined;
}

/** Whether a policy keeps dropping the packets of a connection that the program is still waiting for. */
const isStalled = (context: CheckContext, { refusal, handshake, at }: NetworkFailure): boolean =>
  refusal.reason === "policy" && handshake?.isPending === true && context.now() - at >= RETRANSMITTED_MS;

/** How long a client may go on dialing a deleted pod: one that watches endpoints, and one with peers or a DNS cache. */
const CATCH_UP_MS = { quick: 5000, slow: 120_000 };

/** Whether the program still dials the address of a deleted pod, although it has had time to learn the new one. */
function keepsFormerAddress(context: CheckContext, client: Pod, failure: NetworkFailure): boolean {
  const { host = "", name, refusal, at, intervalMs } = failure;
  const former = refusal.reason === "noRoute" && context.formerAddresses.get(host);
  if (!former || podAt(context.informers, host)) return false;
  // A success at the new address does not clear the record, so only the end of the attempts shows it.
  if (context.now() - at > 2 * intervalMs + CATCH_UP_MS.quick) return false;
  const isPeer = former.ownerUid !== undefined && former.ownerUid === controllerOf(client)?.uid;
  const isResolved = name !== undefined && name !== host;
  return at - former.deletedAt >= (isPeer || isResolved ? CATCH_UP_MS.slow : CATCH_UP_MS.quick);
}

function isPersistentInNetwork(context: CheckContext, pod: Pod, failure: NetworkFailure, isLinkDown: boolean): boolean {
  if (isStalled(context, failure)) return true;
  // Programs look up optional names, but a replica needs that of its source, and a Service's name is no guess.
  if (
    failure.port === undefined &&
    !isLinkDown &&
    !isServiceOutOfReach(context, pod, failure.name ?? failure.host ?? "")
  )
    return false;
  return (
    isRepeating(context, failure, MIN_ATTEMPTS) &&
    (isCertain(context, failure) || keepsFormerAddress(context, pod, failure))
  );
}

/** Whether the program is refused again and again, at something that a working one does not expect to fail. */
function isPersistent(context: CheckContext, pod: Pod, refusal: RefusalEntry, isLinkDown: boolean): boolean {
  // The probes of a ready container have passed, whatever they were refused.
  if (refusal.source !== "command") return false;
  switch (refusal.kind) {
    case undefined:
      return isPersistentInNetwork(context, pod, refusal, isLinkDown);
    // A failed save and a broken link are states of the server, which last until a success clears them.
    case "save":
      return true;
    case "replication":
      return refusal.state === "stopped" || refusal.count > 1;
    case "login":
      // A script may try without a password to find out whether the server is up.
      return isRepeating(context, refusal, refusal.hasPassword ? 2 : MIN_ATTEMPTS);
    case "command":
      // A client that has ended up at the right server has only retried, unless it comes back to this one.
      return refusal.acceptedElsewhere !== "afterwards" && isRepeating(context, refusal, MIN_ATTEMPTS);
    // A program may only check once that the server is up.
    case "driver":
      return isRepeating(context, refusal, MIN_ATTEMPTS);
    case "api":
    case "http":
      return refusal.denied !== undefined && isRepeating(context, refusal, 2);
    default:
      return false;
  }
}

/** Unlike a name that does not exist, this is never what a program expects. */
const isDroppedQuery = (entry: RefusalEntry): boolean =>
  !entry.kind && entry.host === undefined && entry.refusal.reason === "policy";

/** Whether an operation of a completed command failed, and no later attempt succeeded. */
function isUnresolved(context: CheckContext, refusal: RefusalEntry): boolean {
  if (refusal.source !== "command") return false;
  if (isDroppedQuery(refusal)) return true;
  // Programs look up optional names.
  if (!refusal.kind) return refusal.port !== undefined && isCertain(context, refusal);
  // Successful file accesses are not recorded, and a command that only waits for a database needs no driver.
  return refusal.kind !== "file" && refusal.kind !== "driver" && !refusal.acceptedElsewhere;
}

interface RecordedRefusal {
  readonly target: InspectedContainer;
  readonly refusal: RefusalEntry;
  /** How `check` reports it, if at all. */
  readonly severity: "warning" | "note" | undefined;
}

/** Scripts look for files all the time, so only a denied access or a lack of room is of interest. */
const isShown = (refusal: RefusalEntry): boolean =>
  refusal.kind === "file"
    ? ["EACCES", "EPERM", "EROFS", "ENOSPC"].includes(refusal.code ?? "")
    : !isUnreachable(refusal);

function recordOfReady(context: CheckContext, target: InspectedContainer): RecordedRefusal[] {
  const { state, ready } = target.status;
  if (!state?.running || !ready || !isPodActive(target.pod)) return [];
  const all = refusalsSince(context, target, state.running.startedAt);
  const isLinkDown = all.some(isUnreachable);
  return all.filter(isShown).map((refusal) => {
    if (isPersistent(context, target.pod, refusal, isLinkDown)) return { target, refusal, severity: "warning" };
    return { target, refusal, severity: isDroppedQuery(refusal) ? "note" : undefined };
  });
}

function recordOfCompleted(context: CheckContext, target: InspectedContainer): RecordedRefusal[] {
  const hasFinished = target.pod.status?.phase === "Succeeded";
  return refusalsSince(context, target, target.status.state?.terminated?.startedAt)
    .filter(isShown)
    .map((refusal) => ({
      target,
      refusal,
      severity: (hasFinished || isDroppedQuery(refusal)) && isUnresolved(context, refusal) ? "note" : undefined,
    }));
}

/** Lists the refusals in the latest run of each container. A CronJob has those of the last Job that has completed. */
function recordsOf(context: CheckContext, subject: CheckSubject): RecordedRefusal[][] {
  const { informers } = context;
  if (subject.ref.kind === "CronJob") {
    const latest = latestBy(childrenOf(informers, subject), ({ object }) => (object as Job).status?.completionTime);
    return latest ? recordsOf(context, latest) : [];
  }
  return podsOf(informers, subject)
    .flatMap(containersOf)
    .map((target) => {
      if (target.status.state?.terminated?.exitCode === 0) return recordOfCompleted(context, target);
      // The readiness rule explains a Job that waits.
      return subject.ref.kind === "Job" ? [] : recordOfReady(context, target);
    });
}

type Entry = RecordedRefusal & ExplainedRefusal & { readonly causeId: string };

function explainRecords(context: CheckContext, records: readonly RecordedRefusal[][]): Entry[] {
  const examined = records.filter(({ length }) => length > 0).slice(0, MAX_CONTAINERS);
  return examined.flat().map((recorded) => {
    const explained = explainRefusal(context, recorded.target, recorded.refusal);
    const causeId = causeIdOf([explained.cause, ...explained.facts], recorded.target.pod);
    return { ...recorded, ...explained, causeId };
  });
}

/** A running program gets another chance if the objects have changed, but one that has completed does not. */
const isReported = ({ target, severity, isOver, isUncertain }: Entry): boolean =>
  severity !== undefined && (!target.status.state?.running || (!isOver && !isUncertain));

/** Replicas are often refused the same thing. */
const isFirstWithCause = (entry: Entry, index: number, entries: readonly Entry[]): boolean =>
  entries.findIndex(({ causeId }) => causeId === entry.causeId) === index;

/** The record is kept by address, but the name of a headless Service leads to each of its pods. */
function isOneOfSeveral({ informers }: CheckContext, entry: RefusalEntry): boolean {
  if (entry.kind || !entry.name || entry.name === entry.host) return false;
  const server = podAt(informers, entry.host);
  return server !== undefined && server.spec.hostname !== entry.name.split(".")[0];
}

function describeOutcome(context: CheckContext, { target, refusal }: Entry): Phrase {
  const { pod, container, status } = target;
  if (isOneOfSeveral(context, refusal))
    return say`container ${container.name} of ${nameOf(pod)} may have gone on to another address of that name`;
  if (!status.state?.running)
    return say`container ${container.name} of ${nameOf(pod)} has completed, but no later attempt succeeded`;
  if (isRealContainer(context, target))
    return say`every recent attempt from ${nameOf(pod)} has failed, whether by a container, a probe or kubectl exec`;
  if (refusal.acceptedElsewhere) return say`another server has accepted the same command from ${nameOf(pod)}`;
  return say`container ${container.name} of ${nameOf(pod)} is ready, but every recent attempt has failed`;
}

export const checkRefusals: CheckRule = (context, subject) => {
  const candidates = recordsOf(context, subject).map((record) => record.filter(({ severity }) => severity));
  const reported = explainRecords(context, candidates).filter(isReported).filter(isFirstWithCause);
  return reported.map((entry) => ({
    severity: entry.severity ?? "note",
    code: "Refused",
    field: determinedField(subject.ref, entry.field),
    message: entry.cause,
    facts: [...entry.facts, describeOutcome(context, entry), describeAttempts(context, entry.refusal)],
    causeId: entry.causeId,
    danglingId: entry.danglingId,
    causedBy: entry.causedBy,
    fix: (entry.isBlocking || entry.isFixNeeded) && !entry.isOver ? entry.fix : undefined,
  }));
};

/** A liveness probe that fails has a finding, which states what the probe was refused. */
const isFailingProbe = (
  context: CheckContext,
  { pod, container }: InspectedContainer,
  { source }: RefusalEntry,
): boolean =>
  source === "livenessProbe" &&
  context.evidence(pod.metadata.uid ?? "", container.name)?.probeFailures.some(({ probe }) => probe === source) ===
    true;

/** Describes the refusals that are not reported as findings, each as a line and its facts. */
export function describeRoutineRefusals(context: CheckContext, subject: CheckSubject): Phrase[][] {
  // While a pod is in trouble, what the passing probes of its siblings were refused only distracts.
  const hasUnreadyPod = podsOf(context.informers, subject).some((pod) => isPodActive(pod) && !isPodReady(pod));
  const isRelevant = ({ target, refusal }: RecordedRefusal): boolean =>
    !isFailingProbe(context, target, refusal) &&
    (!hasUnreadyPod || refusal.source === "command" || !isPodReady(target.pod));
  const records = recordsOf(context, subject).map((record) => record.filter(isRelevant));
  const routine = explainRecords(context, records).filter((entry) => !isReported(entry));
  return routine.filter(isFirstWithCause).map(({ target, refusal, cause, facts }) => [
    // A real packet does not tell which process has sent it.
    isRealContainer(context, target)
      ? say`${describeRepetitions(context, refusal)}, in pod ${nameOf(target.pod)}: ${cause}`
      : say`${describeRepetitions(context, refusal)}, in the ${refusal.source} of container ${target.container.name}: ${cause}`,
    ...facts,
  ]);
}
