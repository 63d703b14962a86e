const ANNOUNCE_AFTER_MS = 10_000;

export const SLOW_PODMAN_NOTICE =
  "waiting for Podman to respond. Another Podman command, such as a build or a pull, can hold the lock of its store";

/** Gives a notice if `work` is slow. Podman waits for its locks in silence, which looks as if mockube hung. */
export function announceSlowPodman<T>(work: Promise<T>, notify: (notice: string) => void): Promise<T> {
  const timer = setTimeout(notify, ANNOUNCE_AFTER_MS, SLOW_PODMAN_NOTICE);
  return work.finally(() => clearTimeout(timer));
}
