/** The `mockube/node-test` entry point, which gives each test its own cluster. */

import { AsyncResource } from "node:async_hooks";
import { after, afterEach, before, beforeEach } from "node:test";
import { setImmediate } from "node:timers/promises";
import { REPLAY_LINE } from "./failure-report.js";
import { afterTestHooks, isSubtest, type NodeTestContext } from "./node-test-hooks.js";
import { type ClusterPerTest, createClusterPerTest } from "./per-test.js";

function registerAfter(run: (suite: NodeTestContext) => Promise<void>): void {
  after((suite) =>
    run(suite as NodeTestContext).catch((error: Error) => {
      // Print the error too, because node:test shows only a suite's first error. That one may come from a blocking
      // command that mockube terminated.
      console.error(error.message);
      throw error;
    }),
  );
}

/**
 * node:test tells no hook that the `before` hook of a block has failed. So these lines are printed if the file fails
 * without a failed test that explains it.
 */
const hookReplays: string[] = [];
let hasExplainedTest = false;

function printHookReplays(): void {
  if (process.exitCode && !hasExplainedTest) console.error(hookReplays.join("\n"));
}

/**
 * Gives each `node:test` test its own cluster, which its subtests share. Call it at the top of a file or `describe`
 * block. The returned object always refers to the current test's cluster.
 *
 * @example
 * import { test } from "node:test";
 * import { clusterPerTest } from "mockube/node-test";
 *
 * const cluster = clusterPerTest({ from: "manifests" });
 *
 * test("the StatefulSet becomes ready", async () => {
 *   await cluster.wait("statefulset/web", "ready");
 * });
 */
export const clusterPerTest: ClusterPerTest = createClusterPerTest<NodeTestContext>({
  before,
  after: registerAfter,
  afterLast(run) {
    // Hooks run in the order of definition, so add this one when the others have been. The context names the suite.
    const register = AsyncResource.bind(() => registerAfter(run));
    before(() => setImmediate().then(register));
  },
  beforeEach: (run) => beforeEach((test) => run(test as NodeTestContext)),
  afterEach: (run) => afterEach((test) => run(test as NodeTestContext)),
  afterHooks: (run) => afterTestHooks({ beforeEach, afterEach }, run),
  isSubtest,
  hasFailed: (test) => test.passed === false,
  fail(test, error) {
    // A failed test keeps its first error, so add this one as a diagnostic.
    if (test.passed === false) {
      for (const line of error.message.split("\n")) test.diagnostic(line);
    }
    throw error;
  },
  async explainHooks({ name }, reporter) {
    const [line] = REPLAY_LINE.exec(await reporter.describe()) ?? [];
    if (!line) return;
    if (hookReplays.length === 0) process.once("exit", printHookReplays);
    hookReplays.push(
      line.replace("this test", () => `the hooks of ${name === "<root>" ? "this file" : JSON.stringify(name)}`),
    );
  },
  async explain(test, reporter) {
    hasExplainedTest = true;
    const report = await reporter.describe(test.error?.message);
    for (const line of report.split("\n").filter(Boolean)) test.diagnostic(line);
  },
});
