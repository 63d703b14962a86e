/**
 * Decides which cluster the Kubernetes clients of a test process reach.
 *
 * `mockube/register`, the preload, points KUBECONFIG at one fixed address. A forwarder in another thread listens there,
 * and passes each request on to the selected cluster. This file makes that selection from two inputs:
 *
 * - The preload reports when tests and suite hooks begin and end (`noteRunningTest` and `noteSuiteHook`).
 * - A runner's helper, such as `clusterPerTest`, adds a scope for each test or suite that has a cluster.
 *
 * During a test, clients reach that test's cluster. Outside tests, they reach the innermost suite's base cluster, or a
 * default cluster if no suite has one. `testing/redirect/router.ts` describes how the forwarder treats each selection.
 */

import { pointToKubeconfig } from "../../client/kubeconfig/variables.js";
import { realProcess } from "../../host/processes/real-process.js";
import type { ServedEndpoint, StallNotice, TargetSelection } from "../redirect/messages.js";
import { type ForwarderThread, selectInThread } from "../redirect/thread.js";

/** A test or suite that has a cluster. It stays in `Redirect.scopes` until it gives that cluster up. */
export interface RedirectScope {
  readonly level: "test" | "suite";
  /** The cluster's address and credentials. Undefined while the cluster is starting. */
  endpoint?: ServedEndpoint;
}

interface TrackedTest {
  readonly isConcurrent: boolean;
  /** A sentence for error messages, which explains how a test asks for a cluster with this runner. */
  readonly advice: string;
}

/** The state that the preload and the helpers of one test process share. */
export interface Redirect {
  readonly thread: ForwarderThread;
  readonly kubeconfig: string;
  /** The tests and suites that have a cluster now, outermost first. */
  readonly scopes: Set<RedirectScope>;
  /** The running tests, with or without a cluster. */
  readonly tests: Set<TrackedTest>;
  /**
   * The selected cluster's port, or 0. It is in shared memory, so that the watchdog in `blocked-thread.ts` can read it.
   */
  readonly servedPort: Int32Array;
  /**
   * Whether one of the user's suite hooks, such as `beforeAll`, is running. Undefined if the runner does not report
   * every such hook.
   */
  isInSuiteHook?: boolean;
  /** Whether any test has ended yet. Until then, no write can be a leftover from a test. */
  hasEndedTest?: boolean;
  /** Set by `mockube/vitest`. Starts a file's base cluster, and returns the function that stops it. */
  beginVitestFile?(file: unknown): Promise<() => Promise<void>>;
}

const CONCURRENT_TESTS =
  "concurrent tests cannot share the address in KUBECONFIG, so it serves none of them. Create each test's client from its own cluster.kubeconfig, or run these tests in sequence";

export const EARLY_COMMAND_ADVICE =
  "Run the command asynchronously, or use clusterPerTest({ thread: true }) and begin the hook with `await cluster.settle()`.";
const START_NOTICE: StallNotice = {
  afterMs: 10_000,
  text: `mockube: a request has waited 10 seconds for its cluster, which cannot start while execSync, execFileSync or spawnSync blocks a hook. ${EARLY_COMMAND_ADVICE}`,
};

/** The preload and each helper are separate bundles, so they share their state through a global. */
const REDIRECT_KEY = Symbol.for("mockube.redirect");
const globals = globalThis as { [REDIRECT_KEY]?: Redirect };

/** Returns undefined unless `mockube/register` is in use. */
export const currentRedirect = (): Redirect | undefined => globals[REDIRECT_KEY];

export function enableRedirect(thread: ForwarderThread, kubeconfig: string): Redirect {
  const servedPort = new Int32Array(new SharedArrayBuffer(4));
  globals[REDIRECT_KEY] ??= { thread, kubeconfig, scopes: new Set(), tests: new Set(), servedPort };
  return globals[REDIRECT_KEY];
}

function chooseSelection(
  { scopes, tests, isInSuiteHook, hasEndedTest }: Redirect,
  hasScopeEnded: boolean,
): TargetSelection {
  const running = [...tests];
  if (running.some((test) => test.isConcurrent)) return { serve: "nothing", reason: CONCURRENT_TESTS };

  const testScope = [...scopes].findLast(({ level }) => level === "test");
  if (!testScope && running.length > 0)
    return { serve: "nothing", reason: `the running test or hook asked for no cluster. ${running[0].advice}` };

  const scope = testScope ?? [...scopes].at(-1);
  if (!scope) return { serve: "default", delayed: hasScopeEnded };
  // Between tests and outside the user's hooks, a write comes from work that a test has left running. The forwarder
  // refuses such writes, because they would change what later tests see.
  const betweenTests = hasEndedTest && isInSuiteHook === false && !testScope?.endpoint;
  if (!scope.endpoint) return { serve: "later", betweenTests, stallNotice: START_NOTICE };
  return { serve: "cluster", ...scope.endpoint, delayed: hasScopeEnded, betweenTests };
}

/**
 * Tells the forwarder what to serve. Call it after each change to the scopes or the running tests.
 *
 * Pass `hasScopeEnded` when a test or suite has just ended. The forwarder then holds requests briefly, so that
 * background clients usually reach the next test's cluster instead of the base cluster.
 */
export function updateSelection(redirect: Redirect, { hasScopeEnded = false } = {}): Promise<void> {
  // A test may have removed KUBECONFIG, and clients would then read ~/.kube/config.
  for (const { env } of [process, realProcess]) {
    if (!env.KUBECONFIG) pointToKubeconfig(env, redirect.kubeconfig);
  }
  const selection = chooseSelection(redirect, hasScopeEnded);
  Atomics.store(redirect.servedPort, 0, selection.serve === "cluster" ? Number(new URL(selection.url).port) : 0);
  return selectInThread(redirect.thread, selection);
}

/** Notes that a test has begun, and returns the function to call when it has ended. */
export async function noteRunningTest(redirect: Redirect, test: TrackedTest): Promise<() => Promise<void>> {
  redirect.tests.add(test);
  await updateSelection(redirect);
  return async () => {
    redirect.hasEndedTest = true;
    if (redirect.tests.delete(test)) await updateSelection(redirect, { hasScopeEnded: true });
  };
}

const OWN_HOOK_KEY = Symbol.for("mockube.hook");

/** Marks a suite hook as mockube's own. Unlike a user's hook, it does not lift the ban on writes between tests. */
export const markOwnHook = <F extends object>(hook: F): F => Object.assign(hook, { [OWN_HOOK_KEY]: true });

/** Notes that a suite hook begins or has ended. While a user's hook runs, clients may write to the base cluster. */
export async function noteSuiteHook(redirect: Redirect, hook: object, phase: "begin" | "end"): Promise<void> {
  if (OWN_HOOK_KEY in hook) return;
  redirect.isInSuiteHook = phase === "begin";
  // The forwarder keeps holding requests, as it does after a test. Otherwise even a short hook that sends no request
  // would switch informers to the base cluster, and make them list again.
  if (redirect.hasEndedTest && redirect.scopes.size > 0) await updateSelection(redirect, { hasScopeEnded: true });
}
