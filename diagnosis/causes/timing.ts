/** States how long a container ran, and how long its probe allows. */
import type { ContainerStateTerminated, Probe } from "../../api/kinds/schema/api/core.v1.js";
import { incidental, type Phrase, say } from "../../client/explanations/phrase.js";
import { parseTime } from "../../client/helpers/time.js";
import { formatTimeSpan } from "../findings/sentence.js";

/** `withCode` is for a cause that does not have the exit code. Only a run of some length tells the reader anything. */
export function describeRunTime(exit: ContainerStateTerminated, withCode = false): Phrase[] {
  const startedAt = parseTime(exit.startedAt);
  const finishedAt = parseTime(exit.finishedAt);
  if (!startedAt || !finishedAt) return [];
  // A status has whole seconds, so the briefest run can span two of them.
  const ms = finishedAt - startedAt;
  if (ms <= 1000) return withCode ? [say`it exited with code ${exit.exitCode}`] : [];
  const time = incidental(formatTimeSpan(ms));
  return [withCode ? say`it ran for ${time}, and exited with code ${exit.exitCode}` : say`it ran for ${time}`];
}

export function describeAllowedTime(probe: Probe): Phrase {
  const { initialDelaySeconds = 0, failureThreshold = 3, periodSeconds = 10, timeoutSeconds = 1 } = probe;
  // An attempt that outlasts the period delays the next one.
  const allowed = formatTimeSpan(failureThreshold * Math.max(periodSeconds, timeoutSeconds) * 1000);
  const settings = Object.entries({ initialDelaySeconds, failureThreshold, periodSeconds, timeoutSeconds })
    .map((setting) => setting.join(" "))
    .join(", ");
  return initialDelaySeconds > 0
    ? say`the probe waits ${formatTimeSpan(initialDelaySeconds * 1000)}, and then allows up to ${allowed} without a success (${settings})`
    : say`the probe allows up to ${allowed} without a success (${settings})`;
}
