/**
 * Selects what the address of `mockube/register` serves: the cluster of the running test, or else of the innermost
 * suite, or else a default one. The preload reports the running tests, and the helpers their clusters.
 */

import { realProcess } from "../../client/helpers/real-process.js";
import { pointToKubeconfig } from "../../cluster/identity/environment.js";
import type { ServedEndpoint, StallNotice, TargetSelection } from "../redirect/messages.js";
import { type ForwarderThread, selectInThread } from "../redirect/thread.js";

/** The time during which a test or a suite has a cluster. */
export interface RedirectScope {
  readonly level: "test" | "suite";
  /** Undefined while the cluster is starting. */
  endpoint?: ServedEndpoint;
}

interface TrackedTest {
  readonly isConcurrent: boolean;
  /** How a test asks for a cluster with this runner. */
  readonly advice: string;
}

export interface Redirect {
  readonly thread: ForwarderThread;
  readonly kubeconfig: string;
  readonly scopes: Set<RedirectScope>;
  readonly tests: Set<TrackedTest>;
  /** The port of the served cluster, in memory that the watchdog of `blocked-thread.ts` shares. */
  readonly servedPort: Int32Array;
  /** Whether a suite hook of the user is running. Undefined if the runner does not report them all. */
  isInSuiteHook?: boolean;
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
  const betweenTests = hasEndedTest && isInSuiteHook === false && !testScope?.endpoint;
  if (!scope.endpoint) return { serve: "later", betweenTests, stallNotice: START_NOTICE };
  return { serve: "cluster", ...scope.endpoint, delayed: hasScopeEnded, betweenTests };
}

/** Tells the forwarder what to serve, after a change of the scopes or the running tests. */
export function updateSelection(redirect: Redirect, { hasScopeEnded = false } = {}): Promise<void> {
  // A test may have removed the variable, and clients would then read ~/.kube/config.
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

/** Marks a suite hook as mockube's own, during which writes stay refused. */
export const markOwnHook = <F extends object>(hook: F): F => Object.assign(hook, { [OWN_HOOK_KEY]: true });

/** Notes that a suite hook, which may write to the base cluster, begins or has ended. */
export async function noteSuiteHook(redirect: Redirect, hook: object, phase: "begin" | "end"): Promise<void> {
  if (OWN_HOOK_KEY in hook) return;
  redirect.isInSuiteHook = phase === "begin";
  // The selection stays delayed, so that a short hook without requests does not make informers list again.
  if (redirect.hasEndedTest && redirect.scopes.size > 0) await updateSelection(redirect, { hasScopeEnded: true });
}
