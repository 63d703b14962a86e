/** `import { clusterPerTest } from "mockube/jest"`: each test gets its own cluster. */
// Jest provides this module itself, even if its globals are off
import { afterAll, afterEach, beforeAll, beforeEach } from "@jest/globals";
import { type ClusterPerTest, createClusterPerTest } from "./per-test.js";

/** The time limit for the start of a cluster, which takes longer than the default limit of a hook. */
const START_MS = 30_000;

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
  before: (run) => beforeAll(run, START_MS),
  after: (run) => afterAll(run),
  // if the function took an argument, Jest would wait until it is called
  beforeEach: (run) => beforeEach(() => run(undefined)),
  afterEach: (run) => afterEach(() => run(undefined)),
});
