/** Makes the changes of a Vitest `test.beforeAll` hook visible in the cluster of every test in its file or suite. */
import type { Cluster, ThreadCluster } from "mockube";
import { type BaseClusterCache, createBaseClusterCache } from "./base-clusters.js";
import { exposeCluster } from "./expose.js";
import { createFailureReporter, explainFailure } from "./failure-report.js";
import { currentRedirect } from "./redirect.js";

export const THREAD_ADVICE = "Use the threadCluster fixture instead of cluster.";

/** The fixtures that provide a cluster. */
interface FixtureClusters {
  readonly cluster: Cluster;
  readonly threadCluster: ThreadCluster;
}
type FixtureName = keyof FixtureClusters;
type BeforeAllHook = (fixtures: Partial<FixtureClusters>) => unknown;

/** A suite or a file in Vitest. */
export interface Suite {
  readonly suite?: Suite;
  readonly file: Suite;
}

/**
 * A `beforeAll` hook and the clusters it has modified, one per set of options. Each is forked from the previous hook's
 * cluster.
 */
interface HookLayer {
  readonly name: FixtureName;
  readonly clusters: BaseClusterCache<object, Cluster | ThreadCluster>;
}

/** Yields the enclosing suites, from the file inward. */
function* enclosingSuites(inner: Suite): Iterable<Suite> {
  if (inner !== inner.file) yield* enclosingSuites(inner.suite ?? inner.file);
  yield inner;
}

/** Finds the fixture that a hook destructures by parsing its source, as Vitest does. */
export function requestedFixture(hook: (...args: never[]) => unknown): FixtureName | undefined {
  if (hook.length === 0) return undefined;
  // Matches the `({ a, b }` at the start of the parameter list.
  const [, destructuredNames = ""] = /\(\s*\{([^}]*)\}/.exec(String(hook)) ?? [];
  if (/\bthreadCluster\b/.test(destructuredNames)) return "threadCluster";
  return /\bcluster\b/.test(destructuredNames) ? "cluster" : undefined;
}

/**
 * Builds the fixtures argument of a hook. It provides only the fixture `name`, and throws if the hook reads any other
 * fixture.
 */
const hookArgument = (name: FixtureName, cluster: Cluster | ThreadCluster): Partial<FixtureClusters> =>
  new Proxy({ [name]: cluster } as Partial<FixtureClusters>, {
    get(fixtures, requested) {
      if (requested === name) return fixtures[name];
      throw new Error(
        `test.beforeAll: a hook that takes ${name} cannot also take ${String(requested)}: use a separate hook`,
      );
    },
  });

/**
 * Runs a hook. Throws if the hook throws, or if mockube had to terminate a command with which the hook blocked the
 * cluster's thread.
 */
async function runHook(cluster: Cluster | ThreadCluster, hook: () => unknown): Promise<unknown> {
  const reporter = createFailureReporter(cluster, THREAD_ADVICE);
  // The async wrapper turns a synchronous throw into a rejection.
  const [outcome] = await Promise.allSettled([(async () => hook())()]);
  reporter.stop();
  const termination = reporter.takeTermination();
  if (outcome.status === "rejected" && !termination) await explainFailure(outcome.reason, reporter);
  if (outcome.status === "rejected")
    throw termination ? Object.assign(termination, { cause: outcome.reason }) : outcome.reason;
  if (termination) throw termination;
  return outcome.value;
}

/** Forks a cluster, and runs a layer's hook on the fork. If the hook returns a function, it is added to `teardowns`. */
async function forkWithHook(
  parent: Cluster | ThreadCluster,
  hookLayer: HookLayer,
  userHook: BeforeAllHook,
  teardowns: (() => unknown)[],
): Promise<Cluster | ThreadCluster> {
  // The hook may run as part of a test, the first with these options.
  const { cluster: fork, release } = await exposeCluster<Cluster | ThreadCluster>(
    "test",
    () => parent.fork({ isForTest: true }),
    hookLayer,
  );
  try {
    const teardown = await runHook(fork, () => userHook(hookArgument(hookLayer.name, fork)));
    if (typeof teardown === "function") teardowns.push(() => runHook(fork, () => teardown()));
  } finally {
    await release();
  }
  // Wait until the controllers have reacted to the changes.
  await fork.settle();
  return fork;
}

/**
 * With `mockube/register`, serves a layer's cluster to the hooks of its suite that take no fixture. Returns a function
 * that ends this, and throws if mockube had to terminate a command of such a hook.
 */
async function serveToSuite(start: () => Promise<Cluster | ThreadCluster>): Promise<() => Promise<void>> {
  const { cluster, release } = await exposeCluster("suite", start);
  const reporter = createFailureReporter(cluster, THREAD_ADVICE);
  return async () => {
    reporter.stop();
    await release();
    const termination = reporter.takeTermination();
    if (termination) throw termination;
  };
}

/** Tracks the clusters of each `beforeAll` hook. `baseClusters` provides the unmodified base clusters. */
export function createHookLayers(
  baseClusters: { readonly [name in FixtureName]: BaseClusterCache<object, FixtureClusters[name]> },
) {
  const layers = new WeakMap<Suite, HookLayer[]>();
  /** Returns the clusters with all of a suite's hooks applied, or only the hooks that precede `before`. */
  const latestClusters = (
    name: FixtureName,
    suite: Suite,
    before?: HookLayer,
  ): BaseClusterCache<object, Cluster | ThreadCluster> => {
    const allLayers = [...enclosingSuites(suite)].flatMap((enclosing) => layers.get(enclosing) ?? []);
    const earlierLayers = before ? allLayers.slice(0, allLayers.indexOf(before)) : allLayers;
    return earlierLayers.findLast((layer) => layer.name === name)?.clusters ?? baseClusters[name];
  };
  return {
    clusterFor: <N extends FixtureName>(name: N, options: object, suite: Suite): Promise<FixtureClusters[N]> =>
      latestClusters(name, suite).getOrStart(options) as Promise<FixtureClusters[N]>,

    /** Returns the functions that Vitest runs before and after the tests of a suite. */
    hooksFor(name: FixtureName, userHook: BeforeAllHook) {
      const teardowns: (() => unknown)[] = [];
      let layer: HookLayer | undefined;
      let stopServing: (() => Promise<void>) | undefined;
      return {
        /**
         * Registers the hook's layer, and runs the hook on a cluster with these options. `options` is undefined if each
         * test computes its own options. The hook then runs when a test first requests a cluster.
         */
        async before(suite: Suite, options: object | undefined): Promise<void> {
          const hookLayer: HookLayer = {
            name,
            clusters: createBaseClusterCache(async (clusterOptions: object) => {
              const parent = await latestClusters(name, suite, hookLayer).getOrStart(clusterOptions);
              return forkWithHook(parent, hookLayer, userHook, teardowns);
            }),
          };
          layer = hookLayer;
          layers.set(suite, [...(layers.get(suite) ?? []), hookLayer]);
          if (!options) return;
          const start = () => hookLayer.clusters.getOrStart(options);
          if (currentRedirect()) stopServing = await serveToSuite(start);
          else await start();
        },
        async after(): Promise<void> {
          try {
            for (const teardown of teardowns.splice(0)) await teardown();
          } finally {
            await Promise.resolve(stopServing?.()).finally(() => layer?.clusters.stop());
          }
        },
      };
    },
  };
}
