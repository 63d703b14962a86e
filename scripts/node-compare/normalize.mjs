// Reduces a scenario's raw observations to what must be equal on any cluster, however fast it is.
import { containerStatuses, latestPods, PULL_FAILURES } from "./status.mjs";

/** Events that depend on the node's images, volumes and load, and not on the pod. */
const INCIDENTAL_REASONS = ["Pulling", "Pulled", "FailedScheduling", "SuccessfulAttachVolume"];
const INCIDENTAL_MESSAGES = [
  /^Back-off pulling image|^Error: ImagePullBackOff/,
  /failed to sync \w+ cache/,
  // an exec probe whose container stops meanwhile
  /probe errored.*rpc error/,
];
/** Earlier back-offs last at most ten seconds, which can pass before a slow kubelet looks. */
const RESTARTS_WITH_CERTAIN_BACK_OFF = 3;

function scrub(text, namespace) {
  return text
    .replaceAll(namespace, "NAMESPACE")
    .replace(/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g, "UID")
    .replace(/[0-9a-f]{64}/g, "ID")
    .replace(/\b(?!127\.)\d+\.\d+\.\d+\.\d+\b/g, "IP")
    .replace(/^(Successfully assigned \S+ to) \S+/, "$1 NODE")
    .replace(/^(Failed to pull image "[^"]*"):.*/s, "$1");
}

function describeState(state = {}) {
  const [kind, { reason, exitCode, message } = {}] = Object.entries(state)[0] ?? ["none"];
  if (PULL_FAILURES.includes(reason)) return "waiting for a failed pull";
  return [kind, reason, exitCode, message && JSON.stringify(message)].filter((part) => part !== undefined).join(" ");
}

function* describePod({ type, status }) {
  yield ["phase", [status.phase, status.reason, status.message, type === "DELETED" && "(deleted)"]];
  for (const condition of status.conditions ?? []) {
    yield [`condition ${condition.type}`, [condition.status, condition.reason, condition.message]];
  }
  for (const { name, image, state, lastState, ready, started, restartCount } of containerStatuses(status)) {
    yield [`${name} state`, describeState(state)];
    yield [`${name} lastState`, describeState(lastState)];
    yield [`${name} ready`, String(ready)];
    yield [`${name} started`, String(started)];
    yield [`${name} restartCount`, String(restartCount)];
    yield [`${name} image`, image.replace("docker.io/library/", "")];
  }
}

function describeLog({ code, text }) {
  if (code === 200) return text;
  const message = text.startsWith("{") ? JSON.parse(text).message : text;
  return `${code} ${message.replace(/image can't be pulled|trying and failing to pull image/, "failed pull")}`;
}

function* describeEvents({ steps, observed: { events, history, stepTimes } }) {
  const endsAt = stepTimes[steps.findLastIndex((step) => step.ends)] ?? Number.POSITIVE_INFINITY;
  const restarts = history.flatMap(({ status }) => containerStatuses(status).map(({ restartCount }) => restartCount));
  const backsOff = Math.max(...restarts) >= RESTARTS_WITH_CERTAIN_BACK_OFF;
  for (const { at, kind, name, fieldPath, type, reason, message = "" } of events) {
    if (kind !== "Pod" || INCIDENTAL_REASONS.includes(reason)) continue;
    if (INCIDENTAL_MESSAGES.some((pattern) => pattern.test(message))) continue;
    if (reason === "Unhealthy" && at >= endsAt) continue;
    if (reason === "BackOff" && !backsOff) continue;
    yield { subject: [name, fieldPath].filter(Boolean).join(" "), type, reason, message };
  }
}

/** Returns a map from each thing that was observed to its value. */
export function normalize(record) {
  const { namespace, timedOut, checkpoints, history } = record.observed;
  const result = new Map();
  const set = (key, value) => result.set(key, scrub([value].flat().filter(Boolean).join(" "), namespace));
  if (timedOut !== undefined) set("timed out", `step ${timedOut}: ${JSON.stringify(record.steps[timedOut])}`);
  for (const { label, historyLength, logs } of checkpoints) {
    set(`${label}: reached`, "yes");
    for (const [pod, entry] of latestPods(history.slice(0, historyLength))) {
      for (const [key, value] of describePod(entry)) set(`${label}: ${pod} ${key}`, value);
    }
    for (const log of logs) {
      set(`${label}: ${log.pod} ${log.container} ${log.previous ? "previous log" : "log"}`, describeLog(log));
    }
  }
  for (const { subject, type, reason, message } of describeEvents(record)) {
    set(`event: ${subject} ${type} ${reason} ${JSON.stringify(scrub(message, namespace))}`, "present");
  }
  return result;
}

/** The observations on which two runs of a scenario differ. */
export function differences(left, right) {
  const [a, b] = [normalize(left), normalize(right)];
  // After a timeout, the statuses of a checkpoint that only one run reached add nothing.
  const isInBoth = (key) => {
    const reached = `${key.split(":")[0]}: reached`;
    return a.has(reached) === b.has(reached);
  };
  return [...new Set([...a.keys(), ...b.keys()])]
    .filter((key) => a.get(key) !== b.get(key) && isInBoth(key))
    .map((key) => ({ key, left: a.get(key), right: b.get(key) }));
}

/** Judges each scenario of `real`: `same`, `different`, `unstable` or `missing`. */
export function judge(real, ours, second = []) {
  return real.map((record) => {
    const { id, family } = record;
    const isSameScenario = (other) => other.id === id && JSON.stringify(other.steps) === JSON.stringify(record.steps);
    const [replayed, repeated] = [ours.find(isSameScenario), second.find(isSameScenario)];
    const unstable = repeated ? differences(record, repeated) : [];
    if (unstable.length) return { id, family, verdict: "unstable", differences: unstable };
    if (!replayed) return { id, family, verdict: "missing", differences: [] };
    const found = differences(record, replayed);
    return { id, family, verdict: found.length ? "different" : "same", differences: found };
  });
}
