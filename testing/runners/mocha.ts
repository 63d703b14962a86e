/** The `mockube/mocha` entry point, which gives each test its own cluster. */

import { explainFailure, type TestFailure } from "./failure-report.js";
import { type ClusterPerTest, createClusterPerTest, FORK_TIMEOUT_MS } from "./per-test.js";
import { markOwnHook } from "./redirect.js";

interface MochaSuite extends Record<"afterEach" | "afterAll", MochaHook> {
  readonly suites: readonly MochaSuite[];
  getHooks(name: "afterEach" | "beforeAll"): { readonly err?: TestFailure }[];
}

interface MochaTest {
  readonly state?: string;
  readonly err?: TestFailure;
  readonly pending?: boolean;
  /** The runner reports the result when `done` is called. */
  run?(done: (error?: TestFailure) => void): void;
  /** The runner passes uncaught errors to this function. */
  callback?(): void;
}

interface MochaContext {
  timeout(ms: number): void;
  /** The running hook. */
  readonly test: { error(error: Error): void; readonly parent?: MochaSuite };
  readonly currentTest?: MochaTest;
}
type MochaHook = (run: (this: MochaContext) => Promise<void>) => void;

/** The timeout for starting a cluster, which can exceed the runner's default hook timeout. */
const START_TIMEOUT_MS = 30_000;

/** Registers a hook under its BDD or TDD name. Mocha provides hooks as globals, so no import is needed. */
function registerHook(names: readonly string[], run: Parameters<MochaHook>[0]): void {
  const register = names
    .map((name) => (globalThis as unknown as Record<string, MochaHook | undefined>)[name])
    .find((candidate) => typeof candidate === "function");
  if (!register) throw new Error(`mockube/mocha is for tests that Mocha runs: there is no ${names[0]}() here`);
  register(markOwnHook(run));
}

/** Mocha runs a block's hooks in the order of definition, so this adds one when all others are defined. */
function registerLast(name: "afterEach" | "afterAll", run: (context: MochaContext) => Promise<void>): void {
  registerHook(["before", "suiteSetup"], async function () {
    function hook(this: MochaContext): Promise<void> {
      return run(this);
    }
    // A runner that only imitates Mocha's globals has no suite object.
    if (this.test?.parent) this.test.parent[name](markOwnHook(hook));
    else registerHook([name === "afterAll" ? "after" : name], hook);
  });
}

/** Adds an `afterEach` hook that runs before all others, which begin with those of the innermost block. */
function registerFirstAfterEach(run: (context: MochaContext) => Promise<void>): void {
  function hook(this: MochaContext): Promise<void> {
    return run(this);
  }
  function addToSuites(suite: MochaSuite): void {
    suite.afterEach(hook);
    const hooks = suite.getHooks("afterEach");
    hooks.unshift(...hooks.splice(-1));
    suite.suites.forEach(addToSuites);
  }
  registerHook(["before", "suiteSetup"], async function () {
    if (this.test?.parent) addToSuites(this.test.parent);
    else registerHook(["afterEach"], hook);
  });
}

/**
 * Holds back a test's failure until `explain` has added to it. Reporters such as tap and mocha-junit-reporter format the
 * error at once, before any `afterEach` hook runs.
 */
function registerBeforeReport(explain: (context: MochaContext) => Promise<void>): void {
  registerHook(["beforeEach", "setup"], async function () {
    const { test: hook, currentTest: test } = this;
    const run = test?.run?.bind(test);
    if (!hook?.parent || !test || !run) return;
    test.run = (done) =>
      run((err) => {
        // Mocha has yet to turn other values into errors, so they are left to `afterEach`.
        if (typeof err?.message !== "string" || test.pending) return done(err);
        // Mocha ignores the uncaught errors of a test that it knows to have failed.
        test.callback = () => {};
        const report = (): void => done(err);
        explain({ test: hook, timeout() {}, currentTest: { state: "failed", err } }).then(report, report);
      });
  });
}

const findHookFailures = (suite: MochaSuite): TestFailure[] => [
  ...suite.getHooks("beforeAll").flatMap(({ err }) => err ?? []),
  ...suite.suites.flatMap(findHookFailures),
];

/**
 * Gives each Mocha test its own cluster. Call it inside a `describe` block, because Mocha applies top-level hooks to
 * all files. The returned object always refers to the current test's cluster.
 *
 * @example
 * import { clusterPerTest } from "mockube/mocha";
 *
 * // Inside describe():
 * const cluster = clusterPerTest({ from: "manifests" });
 */
export const clusterPerTest: ClusterPerTest = createClusterPerTest<MochaContext>({
  before: (run) =>
    registerHook(["before", "suiteSetup"], function () {
      this.timeout(START_TIMEOUT_MS);
      return run();
    }),
  after: (run) =>
    registerHook(["after", "suiteTeardown"], function () {
      return run(this);
    }),
  beforeEach: (run) =>
    registerHook(["beforeEach", "setup"], function () {
      this.timeout(FORK_TIMEOUT_MS);
      return run(this);
    }),
  afterEach(run) {
    registerBeforeReport(run);
    registerFirstAfterEach(run);
  },
  afterLast: (run) => registerLast("afterAll", run),
  afterHooks: (run) => registerLast("afterEach", run),
  hasFailed: ({ currentTest }) => currentTest?.state === "failed",
  explain: ({ currentTest }, reporter) => explainFailure(currentTest?.err, reporter),
  async explainHooks({ test }, reporter) {
    for (const failure of test?.parent ? findHookFailures(test.parent) : []) await explainFailure(failure, reporter);
  },
  // Report the error without throwing, because Mocha skips the remaining tests if a hook throws.
  fail: ({ test: runningHook }, error) => runningHook.error(error),
});
