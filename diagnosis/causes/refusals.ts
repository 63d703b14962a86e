/** Adds a container's refusals to the advice about it. ../network and ../refusals explain each kind. */

import { advise, deleting, type Fix, type Phrase, say } from "../../client/explanations/phrase.js";
import { parseTime } from "../../client/helpers/time.js";
import { isSameTarget } from "../../kubelet/containers/drivers/refusals.js";
import type { RefusalEntry } from "../../kubelet/pod/refusals.js";
import type { InspectedContainer } from "../containers/inspected.js";
import type { CheckContext } from "../context.js";
import { isRealContainer } from "../evidence/real-containers.js";
import type { Advice } from "../findings/advice.js";
import { nameOf } from "../findings/cause-id.js";
import { ifSo } from "../findings/fix-steps.js";
import { adviseOnStuckRevision, changePodSpec } from "../fixes/spec-change.js";
import { helmHooksOf, topWorkloadOf } from "../objects/workloads.js";
import { describeAttempts } from "../records/attempts.js";
import type { ExplainedRefusal } from "../refusals/explained.js";
import { explainRefusal, isUnreachable } from "../refusals/index.js";
import { adviseOnProbeCommand } from "./probe-ports.js";

const MAX_OTHER_REFUSALS = 2;

/** Finds the refusal that the run's program has failed on, or is waiting for. */
function findCause(context: CheckContext, target: InspectedContainer, { run }: Advice): RefusalEntry | undefined {
  const { pod, container, status } = target;
  const { uid = "" } = pod.metadata;
  const evidence = context.evidence(uid, container.name);
  if (!run || !evidence) return undefined;
  if (!run.source.endsWith("Probe")) return evidence.findCause(run);

  // A probe cannot pass while the command waits to start its server. One that has opened a port is past that, unless
  // it waits for something that cannot come before the pod is Ready.
  const isServing = run.containerID === status.containerID && context.findListeners(uid, 0)?.length;
  const awaited = evidence.findCause({ ...run, source: "command" });
  const isBlocked = awaited && (!isServing || explainRefusal(context, target, awaited).isBlocking);
  return isBlocked ? awaited : evidence.findCause(run);
}

/** A local program cannot say what it has failed on, but no retry gets its driver into a simulated database. */
function findRefusedDriver(
  context: CheckContext,
  { pod, container, status }: InspectedContainer,
  { run, isFailure }: Advice,
): RefusalEntry | undefined {
  if (!run || !isFailure) return undefined;
  const exit = [status.state?.terminated, status.lastState?.terminated].find(
    (ended) => ended && ended.containerID === run.containerID,
  );
  const since = parseTime((exit ?? status.state?.running)?.startedAt) ?? 0;
  return context
    .refusals(pod.metadata.uid ?? "", container.name)
    .findLast(({ kind, at }) => kind === "driver" && at >= since);
}

/** Lists the latest refusals besides the cause, since the start of the last run that has ended. */
function findOthers(
  context: CheckContext,
  { pod, container, status }: InspectedContainer,
  { run }: Advice,
  cause: RefusalEntry | undefined,
): RefusalEntry[] {
  const latestExit = status.state?.terminated ?? status.lastState?.terminated;
  const since = parseTime(latestExit?.startedAt) ?? 0;
  const isListed = (refusal: RefusalEntry): boolean => {
    if (refusal.at < since || isUnreachable(refusal)) return false;
    if (refusal.kind === "file" && refusal.isOptional) return false;
    if (cause) return refusal.source === "command" && !isSameTarget(refusal, cause);
    return refusal.source === "command" || refusal.source === run?.source;
  };
  const { uid = "" } = pod.metadata;
  // The successes of the next run clear the record, and its failures are not those of the run that has ended.
  const isSuperseded = status.state?.running && run && run.containerID !== status.containerID;
  const record = isSuperseded ? context.evidence(uid, container.name)?.refusalsAtExit : undefined;
  return (record ?? context.refusals(uid, container.name)).filter(isListed).slice(-MAX_OTHER_REFUSALS);
}

const describeOther = ({ cause }: ExplainedRefusal): Phrase => say`also seen: ${cause}`;
const describeOtherInPod = ({ cause }: ExplainedRefusal): Phrase => say`also seen in its pod: ${cause}`;

function fixFor(context: CheckContext, { pod }: InspectedContainer, refusal: ExplainedRefusal): Fix | undefined {
  if (refusal.isUncertain) return undefined;
  if (pod.status?.phase !== "Failed") return refusal.isOver ? undefined : refusal.fix;
  // A pod that has failed for good does not try again by itself.
  if (!refusal.isOver) return refusal.fix && changePodSpec(context, pod, refusal.fix);
  const { ref, object } = topWorkloadOf(context.informers, pod);
  // Helm creates a hook again for each run, and other workloads replace their pods.
  if (helmHooksOf(object).length > 0 || (ref.kind !== "Job" && ref.kind !== "Pod")) return undefined;
  return deleting([ref], advise`to run it once more, delete ${ref.kind.toLowerCase()} ${ref.name} and recreate it`);
}

/** Makes the refusal that a container's program has failed on the cause, and lists the others without a verdict. */
export function withRefusals<T extends Advice>(context: CheckContext, target: InspectedContainer, advice: T): T {
  const { pod, container } = target;
  const cause = findCause(context, target, advice) ?? findRefusedDriver(context, target, advice);
  const others = findOthers(context, target, advice, cause).map((other) => explainRefusal(context, target, other));
  if ((!cause && others.length === 0) || adviseOnStuckRevision(context.informers, pod)) return advice;

  const { facts = [], run, failedContainer } = advice;
  const symptom = advice.cause ?? say`container ${container.name} of ${nameOf(pod)} is still running`;
  if (!cause) {
    const describe = isRealContainer(context, target) ? describeOtherInPod : describeOther;
    const listed = others.flatMap((other) => [describe(other), ...other.facts]);
    // The program has not said that it waits for its peers, but the wait would be circular.
    const circle = others.find((other) => other.isAboutPeers && other.isBlocking);
    const fix = advice.fix ?? (circle?.fix && ifSo(say`if the program needs that name`, circle.fix));
    return { ...advice, cause: symptom, facts: [...facts, ...listed], fix };
  }

  const explained = explainRefusal(context, target, cause);
  const recovery = explained.isOver ? [say`the cause has gone since`] : [];
  return {
    ...advice,
    cause: explained.cause,
    facts: [...explained.facts, ...recovery, symptom, ...facts, ...others.map(describeOther)],
    field: explained.field,
    deploymentField: explained.deploymentField,
    statefulSetField: explained.statefulSetField,
    attempts: cause.count > 1 ? describeAttempts(context, cause) : undefined,
    isFailure: true,
    isRefusal: true,
    needsTime: recovery.length > 0 && pod.status?.phase !== "Failed",
    causedBy: explained.causedBy,
    // The log is no longer the only evidence.
    failedContainer: failedContainer && { ...failedContainer, isOnlyEvidence: false },
    // A probe that fails while the command waits may have a cause of its own too.
    fix:
      cause.source === run?.source || explained.isBlocking || explained.isAboutRole
        ? (fixFor(context, target, explained) ?? adviseOnProbeCommand(context, target, cause))
        : undefined,
  };
}
