/** The hooks with which `mockube/register` learns of every test and suite hook, also in files that import no helper. */
import { createRequire } from "node:module";
import { HELPER_FILE } from "../process/package-files.js";
import { declaredTests, type JestHooks, jestEventHandlers, registerLast } from "./jest-state.js";
import { afterTestHooks, isSubtest, type NodeTestContext } from "./node-test-hooks.js";
import { noteRunningTest, noteSuiteHook, type Redirect } from "./redirect.js";

/** A hook may have to wait until the default cluster has started. */
const HOOK_TIMEOUT_MS = 30_000;

const SUITE_HOOK_TYPES = ["beforeAll", "afterAll"];

const VITEST_ADVICE =
  "Use test from mockube/vitest, and take its cluster fixture: ({ cluster }) => { ... }. For a table, use test.for instead of test.each. A beforeEach hook needs it too: test.beforeEach(({ cluster }) => { ... })";
const adviceFor = (helper: string): string =>
  `Call clusterPerTest() from mockube/${helper} in its block or an enclosing one, above the hooks that use the cluster`;

/** Creates the hooks for a runner that runs one test at a time. */
function sequentialHooks(redirect: Redirect, advice: string) {
  let endTest: (() => Promise<void>) | undefined;
  return {
    async begin(): Promise<void> {
      await endTest?.();
      endTest = await noteRunningTest(redirect, { isConcurrent: false, advice });
    },
    end: async (): Promise<void> => endTest?.(),
  };
}

export function trackVitestTests(redirect: Redirect, { beforeAll, beforeEach }: typeof import("vitest")): void {
  beforeAll(function () {
    // biome-ignore lint/complexity/noArguments: Vitest would treat declared parameters as requests for fixtures
    return redirect.beginVitestFile?.([...arguments].at(-1));
  }, HOOK_TIMEOUT_MS);
  beforeEach(async ({ task, onTestFinished }) => {
    // This runs after the test's hooks and fixtures, even if they fail.
    onTestFinished(await noteRunningTest(redirect, { isConcurrent: Boolean(task.concurrent), advice: VITEST_ADVICE }));
  }, HOOK_TIMEOUT_MS);
}

interface MochaRunnable {
  readonly fn?: object;
  readonly parent: { getHooks(type: string): readonly MochaRunnable[] };
  run(done: (error?: unknown) => void): void;
}

/** Mocha does not wait for the listeners of its hook events, so this wraps the method that runs a hook. */
function trackMochaSuiteHooks(redirect: Redirect, anyHook: MochaRunnable): void {
  const prototype: MochaRunnable = Object.getPrototypeOf(anyHook);
  const { run } = prototype;
  if (!run || redirect.isInSuiteHook !== undefined) return;
  redirect.isInSuiteHook = false;
  prototype.run = function (done) {
    const { fn, parent } = this;
    if (!fn || !SUITE_HOOK_TYPES.some((type) => parent.getHooks(type).includes(this))) return run.call(this, done);
    const end = (error?: unknown): void => void noteSuiteHook(redirect, fn, "end").then(() => done(error), done);
    noteSuiteHook(redirect, fn, "begin").then(() => run.call(this, end), done);
  };
}

export function createMochaHooks(redirect: Redirect): object {
  const { begin, end } = sequentialHooks(redirect, adviceFor("mocha"));
  return {
    beforeEach(this: { timeout(ms: number): void; readonly test: MochaRunnable }) {
      this.timeout(HOOK_TIMEOUT_MS);
      trackMochaSuiteHooks(redirect, this.test);
      return begin();
    },
    afterEach: end,
  };
}

export function trackNodeTests(redirect: Redirect): void {
  const nodeTest: typeof import("node:test") = createRequire(HELPER_FILE)("node:test");
  const running = new Map<NodeTestContext, Promise<() => Promise<void>>>();
  afterTestHooks(nodeTest, async (test) => {
    const noting = running.get(test);
    running.delete(test);
    await (await noting)?.();
  });
  nodeTest.beforeEach(async (context) => {
    const test = context as NodeTestContext;
    // Subtests share their parent's cluster, also if they run at the same time.
    if ([...running.keys()].some((other) => isSubtest(test, other))) return;
    running.set(test, noteRunningTest(redirect, { isConcurrent: running.size > 0, advice: adviceFor("node-test") }));
    await running.get(test);
  });
}

function trackJestSuiteHooks(redirect: Redirect): void {
  const handlers = jestEventHandlers();
  if (!handlers) return;
  redirect.isInSuiteHook = false;
  handlers.push(async ({ name, hook }) => {
    if (hook && SUITE_HOOK_TYPES.includes(hook.type))
      await noteSuiteHook(redirect, hook.fn, name === "hook_start" ? "begin" : "end");
  });
}

function addJestHooks(redirect: Redirect, jest: JestHooks): void {
  trackJestSuiteHooks(redirect);
  const advice = adviceFor("jest");
  const { begin, end } = sequentialHooks(redirect, advice);
  jest.beforeEach(begin, HOOK_TIMEOUT_MS);
  registerLast(jest.afterEach, end);

  // Jest runs no `beforeEach` hooks for concurrent tests, which would then write to their suite's base cluster.
  jest.beforeAll(async () => {
    for (const test of declaredTests().filter(({ concurrent, fn }) => concurrent && fn.length === 0)) {
      const { fn } = test;
      test.fn = async () => {
        const endTest = await noteRunningTest(redirect, { isConcurrent: true, advice });
        try {
          await fn();
        } finally {
          await endTest();
        }
      };
    }
  });
}

export function trackJestTests(redirect: Redirect): void {
  const jest: Partial<JestHooks> = createRequire(HELPER_FILE)("@jest/globals");
  if (jest.beforeEach) {
    addJestHooks(redirect, jest as JestHooks);
    return;
  }
  // `setupFiles` are loaded before the hooks exist, so wait until Jest assigns its globals.
  Object.defineProperty(globalThis, "beforeEach", {
    configurable: true,
    set(value) {
      Object.defineProperty(globalThis, "beforeEach", { value, writable: true, enumerable: true });
      void Promise.resolve().then(() => addJestHooks(redirect, globalThis as unknown as JestHooks));
    },
  });
}
