/** The `mockube/vitest` entry point, whose `cluster` fixture gives each test its own cluster. */

import {
  assertValidOptions,
  type Cluster,
  type ClusterOptions,
  startCluster,
  startClusterInThread,
  type ThreadCluster,
} from "mockube";
import { afterAll, test as base, beforeAll, type TestAPI, type TestContext } from "vitest";
import { removeProcessTempFolder } from "../../host/temporary/process-folder.js";
import { printAssumptions } from "./assumptions.js";
import { createBaseClusterCache } from "./base-clusters.js";
import { createHookLayers, requestedFixture, type Suite, THREAD_ADVICE } from "./before-all.js";
import { exposeCluster } from "./expose.js";
import { createFailureReporter, explainFailure } from "./failure-report.js";
import { hideUserKubeconfig } from "./kubeconfig-env.js";
import { currentRedirect } from "./redirect.js";
import { beforeCleanup } from "./vitest-hooks.js";
import { setupTimeoutMs } from "./vitest-timeout.js";
import { requireSupportedVitest } from "./vitest-version.js";

/** The fixtures that `test` from `mockube/vitest` adds. */
interface ClusterFixtures {
  /**
   * The test's own cluster, forked from one that the worker's tests share. It is created only for tests that use it,
   * and is stopped afterwards.
   */
  cluster: Cluster;
  /** Like `cluster`, but in a worker thread, for tests that call kubectl with `execSync`. */
  threadCluster: ThreadCluster;
  /** The options for both fixtures. Set them with `test.extend({ clusterOptions: { from: "manifests" } })`. */
  clusterOptions: ClusterOptions;
}

requireSupportedVitest();

// Hide the user's kubeconfig as soon as this module is imported, because hooks and top-level code run before the first
// test.
hideUserKubeconfig();

/** The base clusters. They live at module level, because Vitest recreates worker fixtures for each `extend`. */
const baseClusters = {
  inTestThread: createBaseClusterCache(startCluster),
  inWorkerThread: createBaseClusterCache(startClusterInThread),
};

/** Tracks the clusters that `beforeAll` hooks have modified, from which the tests of a suite are forked. */
const layers = createHookLayers({ cluster: baseClusters.inTestThread, threadCluster: baseClusters.inWorkerThread });

async function printAllAssumptions(): Promise<void> {
  for (const cache of Object.values(baseClusters)) for (const cluster of await cache.list()) printAssumptions(cluster);
}

const redirect = currentRedirect();
if (redirect) {
  // Vitest's plain `beforeAll` knows no options, so it writes to a base cluster with the default ones.
  redirect.beginVitestFile = async (file) => {
    const { before, after } = layers.hooksFor("cluster", () => {});
    await before(file as Suite, {});
    // A file with Vitest's plain `test` has no `clusterFile` fixture.
    return () => printAllAssumptions().then(after);
  };
}

interface WorkerFixtures extends ClusterFixtures {
  /** Stops the shared clusters with the worker. */
  clusterOrigins: typeof baseClusters;
  /** Reports and cleans up after each file. */
  clusterFile: undefined;
}

/** Fails the test without throwing, because after an exception Vitest would skip the teardown of other fixtures. */
function recordFailure({ result }: TestContext["task"], { name, message, stack }: Error): void {
  if (!result) return;
  result.state = "fail";
  result.errors = [...(result.errors ?? []), { name, message, stack }];
}

/**
 * Implements both cluster fixtures: forks a cluster for the test, adds the failure report if the test fails, and stops
 * the fork.
 */
async function provideCluster<Name extends "cluster" | "threadCluster">(
  name: Name,
  options: object,
  task: TestContext["task"],
  use: (cluster: ClusterFixtures[Name]) => Promise<void>,
) {
  assertValidOptions("clusterOptions", options);
  const fork = async (): Promise<ClusterFixtures[Name]> => {
    const baseCluster = await layers.clusterFor(name, options, (task.suite ?? task.file) as Suite);
    // Wait until the controllers have reacted to what hooks without fixtures wrote.
    if (redirect) await baseCluster.settle();
    return (await baseCluster.fork({ isForTest: true })) as ClusterFixtures[Name];
  };
  const { cluster, release } = await exposeCluster("test", fork, task);
  const reporter = createFailureReporter(cluster, THREAD_ADVICE);
  let isExplained = false;
  const explainIfFailed = async (): Promise<void> => {
    if (isExplained || task.result?.state !== "fail") return;
    isExplained = true;
    await explainFailure(task.result.errors?.at(-1), reporter);
  };
  // The test's own cleanup may delete the evidence.
  if (!task.fails) await beforeCleanup(task, explainIfFailed);

  await use(cluster);

  await release();
  // A command that mockube terminated must fail the test, so turn off `test.fails`, which would invert that result.
  const terminationInFailsTest = task.fails ? reporter.takeTermination() : undefined;
  if (terminationInFailsTest) Reflect.set(task, "fails", false);
  await explainIfFailed();

  reporter.stop();
  await cluster.stop();
  // Release the cluster. Vitest keeps all fixtures until the file ends, and a thousand clusters would take a gigabyte.
  Reflect.deleteProperty(task.context, name);

  const termination = terminationInFailsTest ?? reporter.takeTermination();
  if (termination) recordFailure(task, termination);
}

// biome-ignore lint/suspicious/noExplicitAny: Vitest's own types have a shape for each way to call it
type UntypedVitest = Record<"extend" | "beforeAll", (...args: any[]) => any>;

/**
 * Returns the `clusterOptions` fixture from the arguments of `extend("clusterOptions", …, value)`, `extend({
 * clusterOptions: value })` or `extend({ clusterOptions: [value, settings] })`.
 */
function extractClusterOptions([fixtures, ...rest]: readonly unknown[]): unknown {
  if (fixtures === "clusterOptions") return rest.at(-1);
  const fixture: unknown = (fixtures as Partial<ClusterFixtures>).clusterOptions;
  return Array.isArray(fixture) ? fixture[0] : fixture;
}

/** Before Vitest 4.1, a fixture keeps the dependencies that it was defined with, even if `extend` replaces them. */
const BINDS_DEPENDENCIES_EARLY = !("override" in base);

/** Registers a hook whose changes are part of the clusters of the suite's tests. */
function addLayer(name: "cluster" | "threadCluster", hook: () => unknown, options: unknown, timeoutMs?: number): void {
  const { before, after } = layers.hooksFor(name, hook);
  // The suite is the hook's last argument (the second in Vitest 4). Read it from `arguments`, because Vitest would
  // treat declared parameters as requests for fixtures.
  const start = function () {
    // biome-ignore lint/complexity/noArguments: see above
    return before([...arguments].at(-1), typeof options === "object" ? (options as ClusterOptions) : undefined);
  };
  beforeAll(start, timeoutMs ?? setupTimeoutMs());
  afterAll(after);
}

/**
 * Patches `test.beforeAll`, so that a hook can modify the clusters of all following tests: `test.beforeAll(({ cluster
 * }) => cluster.apply("manifests"))`. Also patches `test.extend`, so that derived `test` functions can do the same.
 * `options` holds the cluster options, and `extensions` holds the arguments of each `extend` call so far.
 */
function patchTestApi(test: UntypedVitest, options: unknown, extensions: readonly unknown[][] = []): UntypedVitest {
  const { extend, beforeAll: originalBeforeAll = beforeAll } = test;
  return Object.assign(test, {
    extend(...args: unknown[]) {
      const newOptions = extractClusterOptions(args);
      const allExtensions = [...extensions, args];
      // If dependencies are bound early, redefine the fixtures with the new options, and replay all `extend` calls on
      // them.
      const extended =
        BINDS_DEPENDENCIES_EARLY && typeof newOptions === "object" && newOptions
          ? allExtensions.reduce((parent, extension) => parent.extend(...extension), defineFixtures(newOptions))
          : extend.apply(test, args);
      return patchTestApi(extended, newOptions ?? options, allExtensions);
    },
    beforeAll(hook: (...args: never[]) => unknown, timeoutMs?: number) {
      const name = requestedFixture(hook);
      if (name) return addLayer(name, hook as () => unknown, options, timeoutMs);
      // A hook without the fixture still reaches the suite's cluster through the address.
      if (redirect) addLayer("cluster", () => {}, options);
      return Reflect.apply(originalBeforeAll, test, [hook, timeoutMs]);
    },
  });
}

/** How often `clusterFile` is set up at present, which can be once for each `extend` in the file. */
let fileFixtureCount = 0;

const defineFixtures = (options: ClusterOptions) =>
  base.extend<WorkerFixtures>({
    clusterOptions: options,
    clusterOrigins: [
      // biome-ignore lint/correctness/noEmptyPattern: Vitest reads from the pattern what a fixture needs
      async ({}, use) => {
        await use(baseClusters);
        await Promise.all([baseClusters.inTestThread.stop(), baseClusters.inWorkerThread.stop()]);
        removeProcessTempFolder();
      },
      { scope: "worker" },
    ],
    clusterFile: [
      // biome-ignore lint/correctness/noEmptyPattern: see above
      async ({}, use) => {
        fileFixtureCount++;
        await use(undefined);
        if (--fileFixtureCount > 0) return;
        await printAllAssumptions();
        // Without isolation, a worker would otherwise keep a cluster for every file that has options of its own.
        await Promise.all(Object.values(baseClusters).map((cache) => cache.stopUnused()));
      },
      { scope: "file", auto: true },
    ],
    // Depend on `clusterOrigins`, so that Vitest sets it up and later stops the shared clusters.
    cluster: ({ clusterOptions, clusterOrigins: _, task }, use) => provideCluster("cluster", clusterOptions, task, use),
    threadCluster: ({ clusterOptions, clusterOrigins: _, task }, use) =>
      provideCluster("threadCluster", clusterOptions, task, use),
  }) as unknown as UntypedVitest;

/** Before Vitest 4, `test.beforeAll` exists only because mockube adds it. */
type ClusterTest =
  TestAPI<ClusterFixtures> extends { beforeAll: unknown }
    ? TestAPI<ClusterFixtures>
    : AddedHooks & TestAPI<ClusterFixtures>;

interface AddedHooks {
  beforeAll(hook: (fixtures: Omit<ClusterFixtures, "clusterOptions">) => unknown, timeoutMs?: number): void;
  extend(fixtures: Pick<ClusterFixtures, "clusterOptions">): ClusterTest;
}

/**
 * Vitest's `test`, with fixtures that give each test its own cluster.
 *
 * @example
 * import { expect } from "vitest";
 * import { test } from "mockube/vitest";
 *
 * test("the cluster has three nodes", async ({ cluster }) => {
 *   expect(await cluster.list("nodes")).toHaveLength(3);
 * });
 */
export const test = patchTestApi(defineFixtures({}), {}) as unknown as ClusterTest;

/** An alias of `test`. */
export const it: typeof test = test;
