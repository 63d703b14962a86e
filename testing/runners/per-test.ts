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
  "check",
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
    const clusters = new PerTestClusters(hooks);
    hooks.before(() => clusters.startBase(start));
    hooks.beforeEach((test) => clusters.beginTest(test));
    hooks.afterEach((test) => clusters.endTest(test));
    hooks.after(() => clusters.stopBase());
    return createCurrentClusterProxy(clusters);
  }) as ClusterPerTest;

interface RunningTest<T> {
  readonly test: T;
  cluster?: Cluster;
  reporter?: FailureReporter;
  /** Undoes the change of `KUBECONFIG` for this test. */
  popKubeconfig?: () => void;
}

/** Manages the base cluster, and its fork for the running test. */
class PerTestClusters<T> {
  /** Resolves to the base cluster. It is set from `startBase` until `stopBase`. */
  starting: Promise<Cluster> | undefined;
  private baseCluster: Cluster | undefined;
  private popBaseKubeconfig: (() => void) | undefined;
  /**
   * Detects commands that were terminated in the user's hooks, which run against the base cluster. Test runners do not
   * signal when such a hook ends, so mockube's next `afterEach` or `after` hook reports the error.
   */
  private baseReporter: FailureReporter | undefined;
  private running: RunningTest<T> | undefined;
  /** The number of tests that began while another one was running. */
  private overlappingTests = 0;

  constructor(private readonly hooks: RunnerHooks<T>) {}

  get current(): Cluster | undefined {
    return this.running?.cluster ?? this.baseCluster;
  }

  async startBase(start: () => Promise<Cluster>): Promise<void> {
    this.starting = start();
    this.baseCluster = await this.starting;
    this.popBaseKubeconfig = pushKubeconfig(this.baseCluster.kubeconfigFile);
    this.baseReporter = createFailureReporter(this.baseCluster, THREAD_ADVICE);
  }

  async beginTest(test: T): Promise<void> {
    if (this.running) {
      this.overlappingTests++;
      if (this.hooks.isSubtest?.(test, this.running.test)) return;
      throw new Error(CONCURRENT_TESTS_MESSAGE);
    }

    const state: RunningTest<T> = { test };
    this.running = state;
    try {
      const base = await this.starting;
      // Wait until the controllers have reacted to what the user's hooks wrote.
      await base?.settle();
      state.cluster = await base?.fork();
      if (!state.cluster) return;
      state.popKubeconfig = pushKubeconfig(state.cluster.kubeconfigFile);
      state.reporter = createFailureReporter(state.cluster, THREAD_ADVICE);
    } catch (error) {
      this.running = undefined;
      throw error;
    }
  }

  async endTest(test: T): Promise<void> {
    if (this.overlappingTests > 0) {
      // A subtest or a rejected concurrent test has ended. It has no cluster of its own to stop.
      this.overlappingTests--;
      this.failIfError(test, this.running?.reporter?.takeTermination());
      return;
    }

    const { cluster, reporter, popKubeconfig } = this.running ?? {};
    popKubeconfig?.();
    this.running = undefined;
    if (!cluster || !reporter) return;

    await this.hooks.explain(test, reporter);
    reporter.stop();
    await cluster.stop();
    this.failIfError(test, reporter.takeTermination() ?? this.baseReporter?.takeTermination());
  }

  async stopBase(): Promise<void> {
    const lastStart = this.starting;
    this.starting = undefined;
    this.baseCluster = undefined;
    this.popBaseKubeconfig?.();
    const startedCluster = await lastStart?.catch(() => {});
    await startedCluster?.stop();

    this.baseReporter?.stop();
    const termination = this.baseReporter?.takeTermination();
    if (termination) throw termination;
  }

  private failIfError(test: T, error: Error | undefined): void {
    if (!error) return;
    if (!this.hooks.fail) throw error;
    this.hooks.fail(test, error);
  }
}

function createCurrentClusterProxy<T>(clusters: PerTestClusters<T>): Cluster {
  return new Proxy({} as Cluster, {
    get(_, name) {
      const cluster = clusters.current;
      if (cluster) return Reflect.get(cluster, name);

      const pendingStart = clusters.starting;
      if (pendingStart && ASYNC_METHODS.has(name))
        return async (...args: unknown[]) => Reflect.get(await pendingStart, name)(...args);
      // Do not throw for the properties that are read when the proxy is printed or awaited.
      if (typeof name === "symbol" || name === "then" || name === "toJSON") return undefined;
      throw new Error(
        `cluster.${name}: there is no cluster yet. It starts before the first test: use it in tests and hooks`,
      );
    },
    has: (_, name) => name in (clusters.current ?? {}),
    // These traps make `{ ...cluster }` work.
    ownKeys: () => Reflect.ownKeys(clusters.current ?? {}),
    getOwnPropertyDescriptor: (_, name) => Reflect.getOwnPropertyDescriptor(clusters.current ?? {}, name),
  });
}
