/**
 * Starts a stopwatch. The returned function estimates the CPU time that this thread has used since, in milliseconds.
 * Wall time is too high on a busy machine, and the process's CPU time includes other threads, so the smaller of the two
 * is used.
 */
export function startCpuStopwatch(): () => number {
  const [start, usage] = [performance.now(), process.cpuUsage()];
  return () => {
    const wallMs = performance.now() - start;
    // For a short interval, the wall time is used without measuring the CPU time.
    if (wallMs < 10) return wallMs;
    const { user, system } = process.cpuUsage(usage);
    return Math.min(wallMs, (user + system) / 1000);
  };
}

/** Returns a test for whether this thread has used more than `limitMs` since. It suits frequent calls. */
export function startCpuLimit(): (limitMs: number) => boolean {
  const [start, elapsedMs] = [performance.now(), startCpuStopwatch()];
  /** The wall time in which the thread did not run. Measuring it takes a system call. */
  let waitedMs = 0;
  return (limitMs) => {
    const wallMs = performance.now() - start;
    if (wallMs - waitedMs > limitMs) waitedMs = wallMs - elapsedMs();
    return wallMs - waitedMs > limitMs;
  };
}
