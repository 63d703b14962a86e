/** Waits until more waiting is unlikely to change the result of a check. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Pod } from "../../client/api.js";
import { parseTime } from "../../client/helpers/time.js";
import { assertRunning } from "../calls/stopped.js";
import { isSkipping } from "../time/skipping/clock.js";
import type { ControlPlane } from "../types.js";
import { listSubjects } from "./inspect.js";
import { findFailingLivenessProbes } from "./liveness.js";
import { readinessOf } from "./rules/readiness.js";
import { recentlyRestarted } from "./rules/restarts.js";
import { containerStatusesOf, podsOf } from "./workloads.js";

export interface CheckOptions {
  /** Default: all namespaces. */
  readonly namespace?: string | undefined;
  readonly timeoutMs: number;
  /** How long every container must have been running. A container can be ready for a moment and then crash. */
  readonly minUptimeMs: number;
}

const POLL_INTERVAL_MS = 200;
const MANUAL_CLOCK_STEP_MS = 1000;
/**
 * The longest wait for the controllers to finish their queued work. The limit is needed because a busy cluster is never
 * idle.
 */
const MAX_IDLE_WAIT_MS = 1000;

async function isSettled(plane: ControlPlane, { namespace, minUptimeMs }: CheckOptions): Promise<boolean> {
  const { informers, checkContext, clock } = plane;
  const subjects = listSubjects(informers, namespace);
  for (const subject of subjects) {
    const verdict = readinessOf(checkContext, subject);
    const mayStillBecomeReady = verdict !== true && !verdict.isUnreachable;
    if (mayStillBecomeReady) return false;
  }

  const now = clock.now();
  const isYoung = (pod: Pod): boolean =>
    containerStatusesOf(pod).some(
      ({ state }) => state?.running && now - (parseTime(state.running.startedAt) ?? 0) < minUptimeMs,
    );
  const pods = subjects.flatMap((subject) => podsOf(informers, subject));
  if (pods.some((pod) => isYoung(pod) || recentlyRestarted(pod, now).length > 0)) return false;
  return (await findFailingLivenessProbes(checkContext, plane.client, namespace)).length === 0;
}

/**
 * Waits for workloads to settle. If the cluster has a manual clock, advances it as `cluster.wait` does, and measures
 * the timeout on that clock.
 */
export async function settle(plane: ControlPlane, options: CheckOptions): Promise<void> {
  const { clock, controllerContext } = plane;
  const manualTime = isSkipping(clock) ? undefined : plane.manualTime;
  const now = (): number => (manualTime ? manualTime.now() : performance.now());
  const deadline = now() + options.timeoutMs;
  await plane.ensureStarted?.();
  for (;;) {
    await Promise.race([controllerContext.activity.whenIdle(), sleep(MAX_IDLE_WAIT_MS, undefined, { ref: false })]);
    assertRunning(plane);
    const started = performance.now();
    if (now() >= deadline || (await isSettled(plane, options))) return;

    // Pause ten times as long as the check took, so that polling a large cluster does not starve the controllers.
    const interval = manualTime ? MANUAL_CLOCK_STEP_MS : Math.max(POLL_INTERVAL_MS, 10 * (performance.now() - started));
    const step = Math.max(0, Math.min(interval, deadline - now()));
    await (manualTime ? manualTime.advance(step) : sleep(step, undefined, { ref: false }));
  }
}
