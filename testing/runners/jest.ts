/** `import { clusterPerTest } from "mockube/jest"`: each test gets its own cluster. */
// Jest provides this module itself, even if its globals are off
import { afterAll, afterEach, beforeAll, beforeEach } from "@jest/globals";
import { type ClusterPerTest, createClusterPerTest } from "./per-test.js";

/** The time limit for the start of a cluster, which takes longer than the default limit of a hook. */
const START_MS = 30_000;

/**
 * `const cluster = clusterPerTest({ from: "manifests" })`, at the top of a file or a `describe`: always the cluster of
 * the current test.
 */
export const clusterPerTest: ClusterPerTest = createClusterPerTest<undefined>({
  before: (run) => beforeAll(run, START_MS),
  after: (run) => afterAll(run),
  // if the function took an argument, Jest would wait until it is called
  beforeEach: (run) => beforeEach(() => run(undefined)),
  afterEach: (run) => afterEach(() => run(undefined)),
});
