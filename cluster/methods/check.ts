/** Implements `cluster.check` and `mockube check`: waits for rollouts to end, and then asks the diagnosis. */

import { setTimeout as sleep } from "node:timers/promises";
import { NAMESPACES } from "../../client/api.js";
import { OUTSIDE_CLIENT_WAIT_MS, REACTION_POLL_MS } from "../../client/component/outside-clients.js";
import { type CheckReport, checkCluster } from "../../diagnosis/check/index.js";
import { formatReport } from "../../diagnosis/check/report.js";
import { canWaitingHelp, isSettled } from "../../diagnosis/check/settle.js";
import type { CheckContext } from "../../diagnosis/context.js";
import { withNameCache } from "../../diagnosis/objects/similar-names.js";
import { NAMESPACE_RULES, TIMEOUT_RULE } from "../arguments/common-options.js";
import { type OptionRule, validateCallOptions } from "../arguments/rules.js";
import { assertClientWaits } from "../lifecycle/lifecycle.js";
import { assertRunning } from "../lifecycle/stopped.js";
import type { PlaneWith } from "../plane/types.js";
import type { TimeControls } from "../time/settle.js";
import { isSkipping } from "../time/skipping/clock.js";
import { describeTimeoutOption } from "../time/wait-timeout.js";
import type { CallContext } from "./context/call-context.js";
import { MAX_ADVANCE_MS } from "./wait/clock.js";

const POLL_INTERVAL_MS = 200;
const MANUAL_CLOCK_STEP_MS = 1000;

/**
 * Waits for rollouts to end. If the cluster has a manual clock, advances it as `cluster.wait` does, and measures
 * the timeout on that clock. Returns whether the timeout has ended the wait.
 */
async function awaitRollouts(
  plane: PlaneWith<"time" | "evidence" | "lifecycle">,
  { namespace, timeoutMs = 0, minUptimeMs = 0 }: CheckOptions,
  signal: AbortSignal | undefined,
): Promise<boolean> {
  const { clock, activity, outsideClients } = plane.time;
  const manualTime = isSkipping(clock) ? undefined : plane.time.controls;
  const now = (): number => (manualTime ? manualTime.now() : performance.now());
  const deadline = now() + Number(timeoutMs);
  const hurriesUntil = clock.now() + MAX_ADVANCE_MS;
  // A manual clock's deadline never comes while a client holds that clock, so this wait needs a limit in real time.
  const yieldsUntil = performance.now() + Math.max(Number(timeoutMs), OUTSIDE_CLIENT_WAIT_MS.reaction);
  await plane.time.startupGate.wait();
  outsideClients.renewChances();
  for (;;) {
    await activity.whenIdleWithin();
    assertRunning(plane);
    assertClientWaits(signal);
    const isOverdue = performance.now() > yieldsUntil && outsideClients.isProlongedByProgress;
    // A controller may be about to create the workloads.
    if (timeoutMs > 0 && !isOverdue && outsideClients.isReacting() && now() < deadline) {
      await sleep(REACTION_POLL_MS, undefined, { ref: false });
      continue;
    }
    const started = performance.now();
    if (timeoutMs === 0 || isSettled(plane.evidence.checkContext, namespace, Number(minUptimeMs))) return false;
    if (now() >= deadline) return true;
    // Skips slow down in a cluster that nobody uses.
    if (isSkipping(clock) && clock.now() < hurriesUntil) clock.clientTracker.noteRequest();

    // Pause ten times as long as the check took, so that polling a large cluster does not starve the controllers.
    const interval = manualTime ? MANUAL_CLOCK_STEP_MS : Math.max(POLL_INTERVAL_MS, 10 * (performance.now() - started));
    const step = Math.max(0, Math.min(interval, deadline - now()));
    await passTime(manualTime, step, isOverdue);
  }
}

function passTime(manualTime: TimeControls | undefined, ms: number, ignoresClients: boolean): Promise<void> {
  if (!manualTime) return sleep(ms, undefined, { ref: false });
  return ignoresClients ? manualTime.advance(ms) : manualTime.advanceUnlessReacting(ms);
}

/** The options of `cluster.check`. */
export interface CheckOptions {
  /** Checks only this namespace. Default: all. */
  readonly namespace?: string;
  /**
   * How long to wait for rollouts and Jobs. A manual clock is advanced by at most this much. Default: as for
   * `cluster.wait`, or a minute with a manual clock.
   */
  readonly timeoutMs?: number;
  /** Within the timeout, also waits this long after the last workload became ready, as one may crash. Default: 0. */
  readonly minUptimeMs?: number;
}

/** The type of `cluster.check`. */
export type Check = (
  options?: CheckOptions,
) => Promise<CheckReport & { readonly passed: boolean; readonly text: string }>;

/** Waits as `cluster.check` does, and then returns what the diagnosis reads. */
export type Inspect = (options: CheckOptions) => Promise<CheckContext>;

export const createInspectCall =
  (plane: PlaneWith<"time" | "evidence" | "lifecycle">): Inspect =>
  async (options) => {
    await awaitRollouts(plane, options, undefined);
    return plane.evidence.checkContext;
  };

const OPTIONS: Readonly<Record<keyof CheckOptions, OptionRule>> = {
  ...NAMESPACE_RULES,
  timeoutMs: TIMEOUT_RULE,
  minUptimeMs: TIMEOUT_RULE,
};
const MANUAL_CLOCK_TIMEOUT_MS = 60_000;

export const createCheckCall =
  (
    plane: PlaneWith<"api" | "time" | "evidence" | "lifecycle">,
    { checkContext, caller, defaultTimeoutMs, signal }: CallContext,
  ): Check =>
  async (options = {}) => {
    validateCallOptions("check", options, OPTIONS);
    const { namespace } = options;
    // Throw if the namespace does not exist. Otherwise, a misspelt namespace would have no findings, and pass the check.
    if (namespace) await plane.api.client.resource(NAMESPACES).get("", namespace);
    const timeoutMs = options.timeoutMs ?? (checkContext.hasManualClock ? MANUAL_CLOCK_TIMEOUT_MS : defaultTimeoutMs());
    const hasTimedOut = await awaitRollouts(plane, { ...options, timeoutMs }, signal);
    const timeoutHint = `the wait for pending objects timed out; ${describeTimeoutOption(caller, timeoutMs, "--timeout")}`;
    const report = {
      ...(await checkCluster(checkContext, namespace, timeoutMs > 0 ? Number(options.minUptimeMs ?? 0) : 0)),
      ...(hasTimedOut && canWaitingHelp(withNameCache(checkContext), namespace) && { timeoutHint }),
    };
    const passed = report.findings.every(({ severity }) => severity !== "error");
    return { ...report, passed, text: formatReport(report, passed ? "passed" : "failed", false, caller).join("\n") };
  };
