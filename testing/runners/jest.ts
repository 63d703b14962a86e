/** The `mockube/jest` entry point, which gives each test its own cluster. */
// Jest provides this module itself, even if its globals are off
import { afterAll, afterEach, beforeAll, beforeEach } from "@jest/globals";
import { explainFailure } from "./failure-report.js";
import { currentErrors, registerFirstAfterEach, registerLast } from "./jest-state.js";
import { type ClusterPerTest, createClusterPerTest, FORK_TIMEOUT_MS } from "./per-test.js";
import { markOwnHook } from "./redirect.js";

/** The timeout for starting a cluster, which can exceed the runner's default hook timeout. */
const START_TIMEOUT_MS = 30_000;

/**
 * Gives each Jest test its own cluster. Call it at the top of a file or `describe` block, with `ClusterOptions`, or
 * with `thread: true` for a `ThreadCluster`. The returned object always refers to the current test's cluster. It does
 * not support `test.concurrent`.
 *
 * @example
 * import { clusterPerTest } from "mockube/jest";
 *
 * const cluster = clusterPerTest({ from: "manifests" });
 */
export const clusterPerTest: ClusterPerTest = createClusterPerTest<undefined>({
  before: (run) => beforeAll(markOwnHook(run), START_TIMEOUT_MS),
  after: (run) => afterAll(markOwnHook(run)),
  afterLast: (run) => registerLast(afterAll, markOwnHook(run)),
  // Declare no parameter, because Jest would treat it as a `done` callback and wait for it.
  beforeEach: (run) => beforeEach(() => run(undefined), FORK_TIMEOUT_MS),
  afterEach: (run) => registerFirstAfterEach({ afterEach, beforeAll }, () => run(undefined)),
  afterHooks: (run) => registerLast(afterEach, () => run(undefined)),
  hasFailed: () => currentErrors().length > 0,
  async explain(_, reporter) {
    const error = currentErrors().at(-1);
    if (!Array.isArray(error)) return explainFailure(error, reporter);
    const [thrown, declared] = error;
    if (typeof thrown !== "string") return explainFailure(thrown, reporter);

    // Jest records a timeout as a plain string. Wrap it in an error-like object, because Jest would print a string with
    // its quotes escaped.
    const failure = { message: thrown, stack: declared.stack?.replace(/^.*/, () => thrown) };
    await explainFailure(failure, reporter);
    // If a report was appended, replace the thrown value in Jest's record.
    if (failure.message !== thrown) error[0] = failure;
  },
});
