/**
 * Builds the report that is appended to a failed test's error. Its cluster diagnostics come from `cluster.diagnose`
 * (`cluster/methods/failure-report`), which the clients for other languages also use.
 */
import type { Cluster, ThreadCluster } from "mockube";
import { watchForBlocking } from "./blocked-thread.js";

/** A test's error object, which the runner prints later. */
export interface TestFailure {
  message: string;
  stack?: string;
}

/** Observes one test and its cluster. */
export interface FailureReporter {
  /** Returns likely causes of the failure that `message` does not mention, or "". Never rejects. */
  describe(message?: string): Promise<string>;
  /**
   * mockube terminates a synchronous command that blocks the cluster's thread. Returns an error about that, unless
   * `describe` has already reported it.
   */
  takeTermination(): Error | undefined;
  /** Stops observing. Call it when the test ends. */
  stop(): void;
}

const FAKE_TIMERS_NOTE =
  "This test's timers are fake. The cluster is not affected, but the timers of the code under test fire only when the test advances them.";

export const REPLAY_LINE = /^To replay this test.*/m;

const SAMPLE_INTERVAL_MS = 100;

/**
 * Detects fake timers. Vitest's and Jest's fake `setTimeout` has a `clock` property, and node:test's is a bound
 * function. The global is read with `Reflect.get`, because the build binds the bare name `setTimeout` to the real
 * function.
 */
function hasFakeTimers(): boolean {
  const globalSetTimeout: object & { readonly name?: string } = Reflect.get(globalThis, "setTimeout") ?? {};
  return "clock" in globalSetTimeout || globalSetTimeout.name === "bound #createTimer";
}

/**
 * Creates a test's failure reporter. `threadAdvice` explains how to use a worker thread cluster with this runner.
 * `replayNote` precedes the line that says how to replay the test.
 */
export function createFailureReporter(
  cluster: Cluster | ThreadCluster,
  threadAdvice: string,
  replayNote?: string,
): FailureReporter {
  // Only a cluster in this thread has `client`, and only such a cluster can be blocked by the test.
  const blocking = "client" in cluster ? watchForBlocking(cluster.port, threadAdvice) : undefined;
  // Check for fake timers periodically during the test, because the test's hooks restore the real timers before the
  // report is created.
  let usedFakeTimers = false;
  const sampler = setInterval(() => {
    usedFakeTimers ||= hasFakeTimers();
  }, SAMPLE_INTERVAL_MS).unref();
  return {
    async describe(failure) {
      const blockingNote = await blocking?.describe(failure);
      // Without a message, the cluster would not know that a test has failed.
      const diagnosis = await cluster.diagnose({ failure: failure || "failed" }).catch(() => "");
      const sections = [
        blockingNote,
        replayNote ? diagnosis.replace(REPLAY_LINE, (line) => `${replayNote}\n${line}`) : diagnosis,
        usedFakeTimers && FAKE_TIMERS_NOTE,
      ];
      return sections.filter(Boolean).join("\n\n");
    },
    takeTermination: () => blocking?.takeTermination(),
    stop() {
      clearInterval(sampler);
      blocking?.stop();
    },
  };
}

/** Appends the report to an error. */
export async function explainFailure(failure: TestFailure | undefined, reporter: FailureReporter): Promise<void> {
  // a test may throw any value
  if (typeof failure?.message !== "string") return;
  const { message, stack } = failure;
  const report = await reporter.describe(message);
  // Jest gives the error of a `beforeAll` hook to each of its tests.
  if (!report || message.includes(report)) return;
  const explained = `${message}\n\n${report}`;
  // Runners expect the stack to start with the message. The replacement is a function, so that `$` in it is taken
  // literally.
  const explainedStack = stack?.replace(message, () => explained);
  // Unlike an assignment, `Reflect.set` does not throw on a DOMException, whose message is read-only.
  Reflect.set(failure, "message", explained);
  Reflect.set(failure, "stack", explainedStack);
}
