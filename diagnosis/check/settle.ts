/** Decides whether more waiting is unlikely to change the result of a check. */

import { isKind } from "../../api/kinds/conventions.js";
import type { ContainerStatus } from "../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../client/api.js";
import { podReadyTime } from "../../client/helpers/pod-util.js";
import { parseTime } from "../../client/helpers/time.js";
import { findChains, findRootCauses } from "../causes/index.js";
import { mayEndInTime } from "../causes/timers.js";
import { activeContainersOf, containersOf } from "../containers/inspected.js";
import type { CheckContext } from "../context.js";
import { keyOfObject } from "../findings/finding.js";
import { type CheckSubject, podsOf } from "../objects/workloads.js";
import { isSilenced, listSubjects } from "../rules/index.js";
import { checkLiveness } from "../rules/liveness.js";
import { isPending, workloadToCheck } from "../rules/readiness.js";
import { isRecovering } from "../rules/restarts.js";

export const isYoung = ({ state }: ContainerStatus, now: number, minUptimeMs: number): boolean =>
  state?.running !== undefined && now - (parseTime(state.running.startedAt) ?? 0) < minUptimeMs;

/** A status has whole seconds, so a change can be this much later than its time says. */
const ROUNDING_MS = 999;

/** When a Job completed, or else when a pod of the workload last became ready, if that was after its containers' start. */
function readySince(context: CheckContext, subject: CheckSubject): number {
  const { ref, object } = subject;
  // Its runs keep coming, so the cluster would never be quiet.
  if (ref.kind === "CronJob") return -Infinity;
  if (isKind(object, "Job", ref.kind)) return parseTime(object.status?.completionTime) ?? -Infinity;
  let latest = -Infinity;
  for (const { pod, status } of activeContainersOf(context, subject)) {
    const readyAt = podReadyTime(pod) ?? -Infinity;
    if (readyAt > (parseTime(status.state?.running?.startedAt) ?? Infinity)) latest = Math.max(latest, readyAt);
  }
  return latest;
}

/** Finds a workload that became ready too recently. A client that has waited for it only begins its work then. */
export function findNewlyReady(
  context: CheckContext,
  subjects: readonly CheckSubject[],
  minUptimeMs: number,
): CheckSubject | undefined {
  const isRunning = (subject: CheckSubject): boolean => activeContainersOf(context, subject).length > 0;
  if (minUptimeMs === 0 || !subjects.some(isRunning)) return undefined;
  return subjects.find((subject) => context.now() - readySince(context, subject) < minUptimeMs + ROUNDING_MS);
}

/** Whether each pod of the workload stays, and has a container whose mapped program cannot run. */
function isHeld(context: CheckContext, subject: CheckSubject): boolean {
  const pods = podsOf(context.informers, subject);
  const staysHeld = (pod: Pod): boolean =>
    !pod.metadata.deletionTimestamp &&
    containersOf(pod).some(({ container }) => context.externalProgramOf(pod.metadata.uid ?? "", container.name)?.hold);
  return pods.length > 0 && pods.every(staysHeld);
}

/**
 * `minUptimeMs` is how long every container must have been running since the last workload became ready: it can be ready
 * for a moment and then crash.
 */
export function isSettled(context: CheckContext, namespace: string | undefined, minUptimeMs: number): boolean {
  const { informers } = context;
  const subjects = listSubjects(informers, namespace);
  for (const subject of subjects) {
    const { ref } = subject;
    const isUnneededClaim =
      ref.kind === "PersistentVolumeClaim" &&
      isSilenced(context, { severity: "error", code: "UnboundClaim", object: ref });
    if (!isUnneededClaim && isPending(context, subject) && !isHeld(context, subject)) return false;
  }

  const now = context.now();
  const containers = subjects.flatMap((subject) => activeContainersOf(context, subject));
  if (containers.some((target) => isYoung(target.status, now, minUptimeMs) || isRecovering(context, target)))
    return false;
  if (findNewlyReady(context, subjects, minUptimeMs)) return false;
  return subjects.every((subject) => checkLiveness(context, subject).length === 0);
}

/** Whether anything that has kept the cluster from settling can end by itself. A client shares the fate of its server. */
export function canWaitingHelp(context: CheckContext, namespace: string | undefined): boolean {
  const pending = listSubjects(context.informers, namespace).filter((subject) => isPending(context, subject));
  const keys = new Set(pending.map(({ ref }) => keyOfObject(ref)));
  const mayProgress = (subject: CheckSubject): boolean => {
    const causes = findRootCauses(context, findChains(context, (workloadToCheck(context, subject) ?? subject).ref));
    return causes.every((cause) => {
      const server = cause.causedBy && keyOfObject(cause.causedBy);
      const hasPendingServer = server && server !== keyOfObject(subject.ref) && keys.has(server);
      return !hasPendingServer && mayEndInTime(context.informers, cause);
    });
  };
  return pending.length === 0 || pending.some(mayProgress);
}
