/** Decides whether more waiting is unlikely to change the result of a check. */
import type { Pod } from "../client/api.js";
import { parseTime } from "../client/helpers/time.js";
import type { CheckContext } from "./context.js";
import { listSubjects } from "./inspect.js";
import { checkLiveness } from "./rules/liveness.js";
import { readinessOf } from "./rules/readiness.js";
import { recentlyRestarted } from "./rules/restarts.js";
import { containerStatusesOf, podsOf } from "./workloads.js";

/** `minUptimeMs` is how long every container must have been running: it can be ready for a moment and then crash. */
export function isSettled(context: CheckContext, namespace: string | undefined, minUptimeMs: number): boolean {
  const { informers } = context;
  const subjects = listSubjects(informers, namespace);
  for (const subject of subjects) {
    const verdict = readinessOf(context, subject);
    const mayStillBecomeReady = verdict !== true && !verdict.isUnreachable;
    if (mayStillBecomeReady) return false;
  }

  const now = context.now();
  const isYoung = (pod: Pod): boolean =>
    containerStatusesOf(pod).some(
      ({ state }) => state?.running && now - (parseTime(state.running.startedAt) ?? 0) < minUptimeMs,
    );
  const pods = subjects.flatMap((subject) => podsOf(informers, subject));
  if (pods.some((pod) => isYoung(pod) || recentlyRestarted(pod, now).length > 0)) return false;
  return subjects.every((subject) => checkLiveness(context, subject).length === 0);
}
