/**
 * Detects that a test blocks its cluster's thread while a client waits for a response, as `execSync("kubectl …")` does.
 * A test runner cannot time out a blocked test, and kubectl keeps trying for almost a minute. On Linux, a watchdog
 * thread therefore terminates the command (`testing/process/deadlock.ts`).
 */
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { existsSync, readlinkSync } from "node:fs";
import { createRequire } from "node:module";
import type { Socket } from "node:net";
import { setImmediate } from "node:timers/promises";
import { Worker } from "node:worker_threads";
import { type BackgroundCommands, childrenOfThread, type DeadlockWatch } from "../process/deadlock.js";
import { threadScript } from "../process/package-files.js";
import { oncePerProcess } from "../process/per-process.js";
import { currentRedirect } from "./redirect.js";

const HEARTBEAT_MS = 100;
/** The shortest pause that counts as blocking. Shorter pauses may be the cluster's own work. */
const BLOCKED_MS = 1000;
/**
 * Matches the error of a test that failed because of a command. Pauses are reported only for such failures, because a
 * busy machine can also pause a thread.
 */
const COMMAND_FAILURE = /Command failed|spawnSync|TLS handshake timeout/;
/** The diagnostics channel on which Node announces each accepted TCP connection. */
const NEW_CONNECTIONS = "net.server.socket";
/** The diagnostics channel on which Node announces each asynchronous spawn, just before it happens. */
const NEW_CHILD_PROCESSES = "child_process";

/** The watchdog thread that all tests in this thread share, or null if it cannot run. */
let watchdog: Worker | null | undefined;

function startWatchdog(): Worker | null {
  // The script does not exist when mockube runs from source, or from a user's bundle.
  const script = threadScript("deadlock.js");
  if (!existsSync("/proc/thread-self/children") || !existsSync(script)) return null;
  // Disable the watchdog under a debugger, because a thread at a breakpoint looks blocked.
  if (process.features.inspector && createRequire(script)("node:inspector").url()) return null;
  const worker = new Worker(script, { workerData: readlinkSync("/proc/thread-self"), execArgv: [], env: {} });
  // Errors of the watchdog are harmless: a blocked test only takes longer to fail.
  worker.on("error", () => {}).unref();
  return worker;
}

/**
 * Tells the watchdog that none of the current child processes blocks this thread. That must be true, because this
 * function could not run otherwise.
 */
function reportBackgroundCommands({ isSpawning = false } = {}): void {
  watchdog?.postMessage({ pids: childrenOfThread("thread-self"), isSpawning } satisfies BackgroundCommands);
}

function describeForwarder(): DeadlockWatch["forwarder"] {
  const redirect = currentRedirect();
  return redirect && { port: Number(new URL(redirect.thread.endpoint.url).port), servedPort: redirect.servedPort };
}

export interface BlockingWatch {
  /** Explains that the test blocked its cluster, or returns "" if it did not. `failure` is the test's error message. */
  describe(failure?: string): Promise<string>;
  /**
   * Returns an error if mockube has terminated a command since the last call. The caller must fail the test with this
   * error, because the test may have mistaken the termination for an expected failure.
   */
  takeTermination(): Error | undefined;
  stop(): void;
}

/** Detects blocking of the in-thread cluster that listens on `port`. `advice` is the runner-specific fix to suggest. */
export function watchForBlocking(port: number, advice: string): BlockingWatch {
  const createSharedCounter = (): Int32Array => new Int32Array(new SharedArrayBuffer(4));
  // Counters shared with the watchdog: this thread increments `heartbeats` while its event loop runs, and the watchdog
  // sets `terminated` when it kills a command.
  const watch: DeadlockWatch = {
    port,
    heartbeats: createSharedCounter(),
    terminated: createSharedCounter(),
    forwarder: describeForwarder(),
  };
  watchdog = oncePerProcess("watchdog", startWatchdog);
  reportBackgroundCommands();
  watchdog?.postMessage(watch);

  // The new child process does not exist yet when it is announced, so report again in a microtask.
  const onSpawn = (): void => {
    reportBackgroundCommands({ isSpawning: true });
    void Promise.resolve().then(() => reportBackgroundCommands());
  };
  subscribe(NEW_CHILD_PROCESSES, onSpawn);

  let lastHeartbeatAt = performance.now();
  let lastPauseMs = 0;
  let blockedMs = 0;
  const heartbeat = setInterval(() => {
    Atomics.add(watch.heartbeats, 0, 1);
    lastPauseMs = performance.now() - lastHeartbeatAt;
    lastHeartbeatAt += lastPauseMs;
  }, HEARTBEAT_MS).unref();
  // Measure the pause that a new connection may have waited through. If a heartbeat has fired since the pause, its
  // length is `lastPauseMs`. Otherwise its length is the time since the last heartbeat.
  const onConnection = (message: unknown): void => {
    if ((message as { readonly socket: Socket }).socket.localPort !== port) return;
    blockedMs = Math.max(blockedMs, lastPauseMs, performance.now() - lastHeartbeatAt);
  };
  subscribe(NEW_CONNECTIONS, onConnection);

  const explain = (outcome: string): string =>
    `A client waited for the cluster while a test or hook blocked the cluster's thread, so ${outcome}.\nexecSync, execFileSync and spawnSync block the thread. ${advice}`;
  const takeTermination = (): Error | undefined => {
    // Read the counter and reset it.
    const terminatedCount = Atomics.exchange(watch.terminated, 0, 0);
    return terminatedCount > 0 ? new Error(explain("mockube terminated the command")) : undefined;
  };

  return {
    takeTermination,
    async describe(failure = "") {
      // Let the event loop accept any waiting connection, because the test may have failed before that could happen.
      await setImmediate();
      await setImmediate();
      const clientGaveUp = blockedMs >= BLOCKED_MS && COMMAND_FAILURE.test(failure);
      return takeTermination()?.message ?? (clientGaveUp ? explain("it got no response") : "");
    },
    stop() {
      clearInterval(heartbeat);
      unsubscribe(NEW_CHILD_PROCESSES, onSpawn);
      unsubscribe(NEW_CONNECTIONS, onConnection);
      // A negative count tells the watchdog to stop watching.
      Atomics.store(watch.heartbeats, 0, -1);
    },
  };
}
