/** Starts one cluster for the tests of a file or a block, and gives each test a copy. */
import {
  type Cluster,
  type ClusterOptions,
  startCluster,
  startClusterInThread,
  type ThreadCluster,
  type ThreadOptions,
} from "mockube";
import { validateOptionsStrictly } from "../../cluster/options/validate.js";
import { createFailureReporter, type FailureReporter } from "./failure-report.js";
import { hideUserKubeconfig, pushKubeconfig } from "./kubeconfig-env.js";

// The user's kubeconfig is never restored, because no hook is guaranteed to run last.
hideUserKubeconfig();

/**
 * The type of `clusterPerTest`. With `thread: true`, the cluster runs in a worker thread, for tests that call kubectl
 * with `execSync`.
 */
export interface ClusterPerTest {
  (options: ThreadOptions & { readonly thread: true }): ThreadCluster;
  (options?: ClusterOptions & { readonly thread?: false }): Cluster;
}

/** The hooks of a test runner. `T` is the runner's test object. */
export interface RunnerHooks<T> {
  before(run: () => Promise<void>): void;
  after(run: () => Promise<void>): void;
  beforeEach(run: (test: T) => Promise<void>): void;
  afterEach(run: (test: T) => Promise<void>): void;
  /** Whether the new test is a subtest of the running one, and shares its cluster. */
  isSubtest?(test: T, running: T): boolean;
  /** Shows the report if the test has failed. */
  explain(test: T, reporter: FailureReporter): Promise<void>;
  /** Fails the test from `afterEach`. Default: the hook throws. */
  fail?(test: T, error: Error): void;
}

const THREAD_ADVICE = "Use clusterPerTest({ thread: true }), which is like threadCluster in Vitest.";

const CONCURRENT_TESTS_MESSAGE =
  "concurrent tests cannot share the cluster from clusterPerTest: start one with startCluster() before them, and have each test call `await cluster.fork()`";

/**
 * The methods that may be called while the cluster is still starting, and that then wait for it. This is needed because
 * node:test calls a file's next hook without waiting for the first one to finish.
 */
const ASYNC_METHODS: ReadonlySet<PropertyKey> = new Set<keyof Cluster>([
  "apply",
  "wait",
  "get",
  "list",
  "patch",
  "scale",
  "delete",
  "diagnose",
  "exec",
  "events",
  "why",
  "settle",
  "fork",
  "snapshot",
  "restore",
]);

/**
 * Returns a proxy for the current test's cluster. Outside of tests it refers to the base cluster, so that every test
 * sees what `before` hooks wrote.
 */
export const createClusterPerTest = <T>(hooks: RunnerHooks<T>): ClusterPerTest =>
  (({ thread = false, ...options }: ClusterOptions & { readonly thread?: boolean } = {}) => {
    validateOptionsStrictly("clusterPerTest", options);
    // The cast is safe, because the `thread: true` overload hides the members that a ThreadCluster lacks.
    const start = thread
      ? () => startClusterInThread(options as ThreadOptions) as Promise<unknown> as Promise<Cluster>
      : () => startCluster(options);
    return createCurrentClusterProxy(hooks, start);
  }) as ClusterPerTest;

interface RunningTest<T> {
  readonly test: T;
  cluster?: Cluster;
  reporter?: FailureReporter;
  /** Undoes the change of `KUBECONFIG` for this test. */
  leave?: () => void;
}

function createCurrentClusterProxy<T>(hooks: RunnerHooks<T>, start: () => Promise<Cluster>): Cluster {
  let starting: Promise<Cluster> | undefined;
  let baseCluster: Cluster | undefined;
  let running: RunningTest<T> | undefined;
  let popBaseKubeconfig: (() => void) | undefined;
  /**
   * Detects commands that were terminated in the user's hooks, which run against the base cluster. Test runners do not
   * signal when such a hook ends, so mockube's next `afterEach` or `after` hook reports the error.
   */
  let baseReporter: FailureReporter | undefined;
  const failIfError = (test: T, error: Error | undefined): void => {
    if (!error) return;
    if (!hooks.fail) throw error;
    hooks.fail(test, error);
  };
  /** The number of tests that began while another one was running. */
  let overlappingTests = 0;
  hooks.before(async () => {
    starting = start();
    baseCluster = await starting;
    popBaseKubeconfig = pushKubeconfig(baseCluster.kubeconfigFile);
    baseReporter = createFailureReporter(baseCluster, THREAD_ADVICE);
  });
  hooks.beforeEach(async (test) => {
    if (running) {
      overlappingTests++;
      if (hooks.isSubtest?.(test, running.test)) return;
      throw new Error(CONCURRENT_TESTS_MESSAGE);
    }
    const state: RunningTest<T> = { test };
    running = state;
    try {
      const base = await starting;
      // waits until controllers have reacted to what hooks wrote
      await base?.settle();
      state.cluster = await base?.fork();
      state.leave = state.cluster && pushKubeconfig(state.cluster.kubeconfigFile);
      state.reporter = state.cluster && createFailureReporter(state.cluster, THREAD_ADVICE);
    } catch (error) {
      running = undefined;
      throw error;
    }
  });
  hooks.afterEach(async (test) => {
    // A subtest or a rejected concurrent test has ended. It has no cluster of its own to stop.
    if (overlappingTests > 0) {
      overlappingTests--;
      return failIfError(test, running?.reporter?.takeTermination());
    }
    const { cluster, reporter } = running ?? {};
    running?.leave?.();
    running = undefined;
    if (!cluster || !reporter) return;
    await hooks.explain(test, reporter);
    reporter.stop();
    await cluster.stop();
    failIfError(test, reporter.takeTermination() ?? baseReporter?.takeTermination());
  });
  hooks.after(async () => {
    const lastStart = starting;
    starting = undefined;
    baseCluster = undefined;
    popBaseKubeconfig?.();
    const startedCluster = await lastStart?.catch(() => {});
    await startedCluster?.stop();
    baseReporter?.stop();
    const termination = baseReporter?.takeTermination();
    if (termination) throw termination;
  });
  const currentCluster = (): Cluster | undefined => running?.cluster ?? baseCluster;
  return new Proxy({} as Cluster, {
    get(_, name) {
      const cluster = currentCluster();
      if (cluster) return Reflect.get(cluster, name);
      const pendingStart = starting;
      if (pendingStart && ASYNC_METHODS.has(name))
        return async (...args: unknown[]) => Reflect.get(await pendingStart, name)(...args);
      // Do not throw for the properties that are read when the proxy is printed or awaited.
      if (typeof name === "symbol" || name === "then" || name === "toJSON") return undefined;
      throw new Error(
        `cluster.${name}: there is no cluster yet. It starts before the first test: use it in tests and hooks`,
      );
    },
    has: (_, name) => name in (currentCluster() ?? {}),
    // These traps make `{ ...cluster }` work.
    ownKeys: () => Reflect.ownKeys(currentCluster() ?? {}),
    getOwnPropertyDescriptor: (_, name) => Reflect.getOwnPropertyDescriptor(currentCluster() ?? {}, name),
  });
}
