/** Decides whether time can end a wait. Nothing else may advise the user to wait, or to advance the clock. */
import { PODS } from "../../client/api.js";
import { type Phrase, say } from "../../client/explanations/phrase.js";
import { USAGE } from "../../client/explanations/usage.js";
import { containerStatusesOf } from "../../client/helpers/pod-util.js";
import type { Informers } from "../../client/index.js";
import type { RootCause } from "./index.js";

/** How far to advance the clock for a program or a retry whose time is not known. */
const DEFAULT_STEP_MS = 60_000;

/** Only the timers of the cause itself count. Those of the objects that wait for it, such as a schedule, do not end it. */
const isTimed = ({ reason, needsTime, isFailure }: RootCause): boolean =>
  reason.next !== undefined || (!isFailure && Boolean(needsTime ?? reason.needsTime));

/** Says how to advance a manual clock to the next timer, unless a failure without a timer would remain. */
export function describeClockHint(causes: readonly RootCause[], now: number): Phrase | undefined {
  const timed = causes.filter(isTimed);
  if (timed.length === 0 || causes.some((cause) => cause.isFailure && !isTimed(cause))) return undefined;
  const delays = timed.flatMap(({ reason: { next } }) => (next && next.at > now ? [next.at - now] : []));
  if (delays.length === 0 && timed.some(({ isFailure }) => isFailure)) return undefined;
  const seconds = Math.ceil((delays.length > 0 ? Math.min(...delays) : DEFAULT_STEP_MS) / 1000);
  return say`time is paused in this cluster: ${USAGE.advanceClock(seconds)}`;
}

/** Adds a warning to a sentence that says what would end a wait, unless a timer leads to that. */
export const qualifyWait = (cause: RootCause, wait: Phrase): Phrase =>
  isTimed(cause) ? wait : say`${wait}, but mockube knows of nothing that will make this happen`;

/** A container often fails once or twice while its peers start. */
const MAX_EARLY_RESTARTS = 2;

/**
 * Whether a longer wait can end the cause. A retry alone does not, as that of an image that does not exist. But a
 * program that is still running may yet finish, or pass its probe.
 */
export function mayEndInTime(informers: Informers, cause: RootCause): boolean {
  const { reason, isFailure, needsTime, run, fix, failedContainer } = cause;
  if (!isFailure || needsTime || reason.rule === "postStart") return true;
  if (!run) return reason.next !== undefined && reason.by !== "kubelet" && reason.about.kind !== "Job";
  if (fix) return false;
  const pod = informers.informer(PODS).get(reason.about.namespace ?? "", failedContainer?.pod ?? reason.about.name);
  const status =
    pod && containerStatusesOf(pod).find(({ name }) => name === (failedContainer?.container ?? reason.container));
  return pod?.status?.phase !== "Failed" && (status?.restartCount ?? 0) < MAX_EARLY_RESTARTS;
}
