/** How long the kubelet waits for real processes, in real milliseconds. Their work cannot be counted. */
export const REAL_PROCESS_WAIT_MS = {
  /** A pod's status and the clock wait this long for a probe, a hook or an immediate exit. */
  result: 200,
  /** A probe whose result is unknown gives a local server this long to open its port. */
  port: 5000,
  /** A user's module gets at least this long to serve again in a copy. Vitest gives a test five seconds. */
  module: 2000,
  /** A pause for a copy of volumes waits this long for the last attempts of probes. */
  lastProbes: 5000,
  /** On a busy machine, runc may need this long beyond a probe's timeout to start its command. */
  execStart: 10_000,
  /** The limit for that timeout and `execStart` together. */
  longestExecStart: 120_000,
  /** Connections, exec and attach wait this long for a real process to resume. docs/local-programs.md#forks-and-stops states it. */
  resume: 60_000,
  /** A client that only looks at the pods waits this long for that. It then sees why they are not back. */
  status: 10_000,
  /** A copy or a graceful stop waits this long for a first start. docs/local-programs.md#forks-and-stops states this limit. */
  firstStart: 30_000,
  /** That wait ends once a process without a port has been idle for this long. Entry points often sleep for a second. */
  idle: 1700,
} as const;

/** Resolves when `work` settles, or after `ms` of real time. Never rejects. */
export const waitAtMost = (work: Promise<unknown>, ms: number): Promise<void> =>
  new Promise((resolve) => {
    const timer = setTimeout(resolve, ms);
    const done = (): void => {
      clearTimeout(timer);
      resolve();
    };
    work.then(done, done);
  });
