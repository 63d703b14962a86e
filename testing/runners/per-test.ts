/** Starts one cluster for the tests of a file or a block, and gives each test a copy. */
import {
  assertValidOptions,
  type Cluster,
  type ClusterOptions,
  startCluster,
  startClusterInThread,
  type ThreadCluster,
  type ThreadOptions,
} from "mockube";
import { NO_PORT } from "../process/deadlock.js";
import { printAssumptions } from "./assumptions.js";
import { type BlockingWatch, watchForBlocking } from "./blocked-thread.js";
import { type ExposedCluster, exposeCluster } from "./expose.js";
import { createFailureReporter, type FailureReporter } from "./failure-report.js";
import { hideUserKubeconfig } from "./kubeconfig-env.js";
import { currentRedirect, EARLY_COMMAND_ADVICE } from "./redirect.js";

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
  after(run: (suite?: T) => Promise<void>): void;
  /** Like `after`, but it also follows the `after` hooks that the user registers later. */
  afterLast(run: () => Promise<void>): void;
  beforeEach(run: (test: T) => Promise<void>): void;
  /** Registers a function that runs after each test, before the user's hooks if possible. It may run repeatedly. */
  afterEach(run: (test: T) => Promise<void>): void;
  /** Registers a function that runs after each test, and after the hooks that the user registers later. */
  afterHooks(run: (test: T) => Promise<void>): void;
  /** Whether the new test is a subtest of the running one, and shares its cluster. */
  isSubtest?(test: T, running: T): boolean;
  hasFailed(test: T): boolean;
  /** Shows the report of a failed test. */
  explain(test: T, reporter: FailureReporter): Promise<void>;
  /** For a runner that skips `afterEach` when a `before` hook fails. It is called from `after`. */
  explainHooks?(suite: T, reporter: FailureReporter): Promise<void>;
  /** Fails the test from `afterEach`. Default: the hook throws. */
  fail?(test: T, error: Error): void;
}

const THREAD_ADVICE = "Use clusterPerTest({ thread: true }), which is like threadCluster in Vitest.";

const SHARED_HOOKS_NOTE =
  "Hooks have used the cluster before this test. If any of them belongs to another block, a replay must run the same tests as this run.";

/** A test's fork may wait for real servers to start and to stop. Those waits have their own limits, which are shorter. */
export const FORK_TIMEOUT_MS = 240_000;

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
    assertValidOptions("clusterPerTest", options);
    // The cast is safe, because the `thread: true` overload hides the members that a ThreadCluster lacks.
    const start = thread
      ? () => startClusterInThread(options as ThreadOptions) as Promise<unknown> as Promise<Cluster>
      : () => startCluster(options);
    const clusters = new PerTestClusters(hooks);
    hooks.before(() => clusters.startBase(start));
    // The report comes before the user's hooks, which may delete the evidence.
    hooks.afterEach((test) => clusters.explainIfFailed(test));
    hooks.afterHooks((test) => clusters.endTest(test));
    hooks.beforeEach((test) => clusters.beginTest(test));
    if (hooks.explainHooks) hooks.after((suite) => clusters.explainHooks(suite));
    if (currentRedirect()) stopAfterUserHooks(hooks, () => clusters.stopBase());
    else hooks.after(() => clusters.stopBase());
    return createCurrentClusterProxy(clusters);
  }) as ClusterPerTest;

/** How long the base cluster outlasts its last test at most. */
const MAX_CLEANUP_MS = 30_000;

/** Keeps the base cluster for the user's `after` hooks, whose requests would otherwise reach another cluster. */
function stopAfterUserHooks<T>(hooks: RunnerHooks<T>, stop: () => Promise<void>): void {
  let timer: NodeJS.Timeout | undefined;
  // If one of them throws, Mocha and node:test skip the rest, and the cluster would keep the process alive.
  hooks.after(async () => {
    timer = setTimeout(() => stop().catch(console.error), MAX_CLEANUP_MS).unref();
  });
  hooks.afterLast(() => {
    clearTimeout(timer);
    return stop();
  });
}

interface RunningTest<T> {
  readonly test: T;
  fork?: ExposedCluster<Cluster>;
  reporter?: FailureReporter;
  isExplained?: boolean;
}

/** Manages the base cluster, and its fork for the running test. */
class PerTestClusters<T> {
  /** Resolves to the base cluster. It is set from `startBase` until `stopBase`. */
  starting: Promise<Cluster> | undefined;
  private base: ExposedCluster<Cluster> | undefined;
  /**
   * Detects commands that were terminated in the user's hooks, which run against the base cluster. Test runners do not
   * signal when such a hook ends, so mockube's next `afterEach` or `after` hook reports the error.
   */
  private baseReporter: FailureReporter | undefined;
  /** Does the same while the base cluster is starting. */
  private startWatch: BlockingWatch | undefined;
  /** Whether the user's hooks have used the base cluster. */
  private isBaseUsed = false;
  private hasRunTest = false;
  private running: RunningTest<T> | undefined;
  /** The tests that began while another one was running: subtests, and rejected concurrent tests. */
  private readonly overlappingTests = new Set<T>();

  constructor(private readonly hooks: RunnerHooks<T>) {}

  get current(): Cluster | undefined {
    return (this.running?.fork ?? this.base)?.cluster;
  }

  noteUse(): void {
    if (!this.running) this.isBaseUsed = true;
  }

  async startBase(start: () => Promise<Cluster>): Promise<void> {
    // node:test runs the user's `before` hooks without waiting for this one.
    this.startWatch = currentRedirect() && watchForBlocking(NO_PORT, EARLY_COMMAND_ADVICE);
    this.starting = exposeCluster("suite", start).then((base) => {
      this.base = base;
      this.baseReporter = createFailureReporter(base.cluster, THREAD_ADVICE);
      return base.cluster;
    });
    await this.starting.finally(() => this.startWatch?.stop());
  }

  async beginTest(test: T): Promise<void> {
    if (this.running) {
      this.overlappingTests.add(test);
      if (this.hooks.isSubtest?.(test, this.running.test)) return;
      throw new Error(CONCURRENT_TESTS_MESSAGE);
    }
    const { starting } = this;
    if (!starting) return;

    const state: RunningTest<T> = { test };
    this.running = state;
    const replayNote = this.isBaseUsed && this.hasRunTest ? SHARED_HOOKS_NOTE : undefined;
    this.hasRunTest = true;
    try {
      state.fork = await exposeCluster("test", async () => {
        const base = await starting;
        // Wait until the controllers have reacted to what the user's hooks wrote.
        await base.settle();
        return base.fork({ isForTest: true });
      });
      // The runner may have given up on this hook meanwhile.
      if (this.running === state) state.reporter = createFailureReporter(state.fork.cluster, THREAD_ADVICE, replayNote);
      else await state.fork.release();
    } catch (error) {
      if (this.running === state) this.running = undefined;
      throw error;
    }
  }

  async explainIfFailed(test: T, state = this.running): Promise<void> {
    // After a failed `before` hook, a test gets no fork.
    if (!state && this.baseReporter && this.hooks.hasFailed(test)) await this.hooks.explain(test, this.baseReporter);
    if (!state?.reporter || state.isExplained || this.overlappingTests.has(test) || !this.hooks.hasFailed(test)) return;
    state.isExplained = true;
    await this.hooks.explain(test, state.reporter);
  }

  async explainHooks(suite: T | undefined): Promise<void> {
    // Only a manual clock has a replay, and other clusters should not pay for a report that nobody may need.
    const cluster = this.base?.cluster;
    if (!suite || !cluster?.time || !this.isBaseUsed) return;
    // `baseReporter` would count a terminated command as reported, although this report may never be shown.
    const reporter = createFailureReporter(cluster, THREAD_ADVICE);
    await this.hooks.explainHooks?.(suite, reporter).finally(() => reporter.stop());
  }

  async endTest(test: T): Promise<void> {
    const state = this.running;
    if (this.overlappingTests.delete(test)) {
      // It has no cluster of its own to stop.
      this.failIfError(test, state?.reporter?.takeTermination());
      return;
    }

    this.running = undefined;
    const { fork, reporter } = state ?? {};
    if (!fork || !reporter) return;

    await fork.release();
    await this.explainIfFailed(test, state);
    reporter.stop();
    await fork.cluster.stop();
    this.failIfError(test, reporter.takeTermination() ?? this.takeHookTermination());
  }

  async stopBase(): Promise<void> {
    // A test is still running if one of its hooks has thrown, and the runner has skipped the others.
    const { starting, running } = this;
    this.starting = undefined;
    this.running = undefined;
    running?.reporter?.stop();
    await running?.fork?.release();

    const cluster = await starting?.catch(() => {});
    await this.base?.release();
    this.base = undefined;
    if (cluster) printAssumptions(cluster);
    await cluster?.stop();

    this.baseReporter?.stop();
    const termination = this.takeHookTermination();
    if (termination) throw termination;
  }

  private takeHookTermination(): Error | undefined {
    return this.startWatch?.takeTermination() ?? this.baseReporter?.takeTermination();
  }

  private failIfError(test: T, error: Error | undefined): void {
    if (!error) return;
    if (!this.hooks.fail) throw error;
    this.hooks.fail(test, error);
  }
}

function createCurrentClusterProxy<T>(clusters: PerTestClusters<T>): Cluster {
  /** The cluster of each method that a spy has replaced. A runner may restore it when another test has begun. */
  const owners = new WeakMap<object, Cluster>();
  return new Proxy({} as Cluster, {
    // An assignment comes here too.
    defineProperty(_, name, descriptor) {
      const cluster = owners.get(descriptor.value) ?? clusters.current;
      if (!cluster) return true;
      const replaced: unknown = Reflect.getOwnPropertyDescriptor(cluster, name)?.value;
      if (typeof replaced === "function") owners.set(replaced, cluster);
      return Reflect.defineProperty(cluster, name, descriptor);
    },
    get(_, name) {
      clusters.noteUse();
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
