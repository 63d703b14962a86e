// Reads the watched history of a scenario's pods.

/** A container whose image cannot be pulled alternates between these reasons. */
export const PULL_FAILURES = ["ErrImagePull", "ImagePullBackOff"];

export const containerStatuses = (status) => [
  ...(status.initContainerStatuses ?? []),
  ...(status.containerStatuses ?? []),
];

/** The last entry of each pod, by name. */
export const latestPods = (history) => new Map(history.map((entry) => [entry.name, entry]));

/** What a step can wait for, such as `phase`, `main.restarts` or `event.Unhealthy`. */
export function facts(entry, events) {
  if (!entry) return {};
  const { phase, conditions = [] } = entry.status;
  const containers = containerStatuses(entry.status);
  const result = {
    phase,
    gone: entry.type === "DELETED",
    ended: ["Succeeded", "Failed"].includes(phase) && !containers.some(({ state }) => state?.running),
  };
  for (const { type, status } of conditions) result[type] = status === "True";
  for (const { reason } of events) result[`event.${reason}`] = true;
  for (const { name, state = {}, ready, started, restartCount } of containers) {
    result[`${name}.state`] = Object.keys(state)[0];
    result[`${name}.reason`] = Object.values(state)[0]?.reason;
    result[`${name}.pullFailed`] = PULL_FAILURES.includes(state.waiting?.reason);
    result[`${name}.ready`] = ready;
    result[`${name}.started`] = started;
    result[`${name}.restarts`] = restartCount;
  }
  return result;
}
