/**
 * A fork or a restarted large cluster serves requests before its controllers and kubelet have started. These gates
 * delay the requests that depend on those components.
 */
import { systemClock } from "../../client/clock/clock.js";
import type { ActivityTracker } from "../../client/component/types.js";

/**
 * The time limit for each step of `waitForQuiet`: waiting for the components to start, and waiting for the controllers
 * to go quiet.
 */
const MAX_WAIT_MS = 2000;
/** How often to check whether the kubelets have synced the requested pod. */
const POLL_INTERVAL_MS = 50;

interface DeferredComponents {
  /** Resolves when the components have started. Absent if they start with the cluster. */
  ensureStarted?(): Promise<void>;
  /**
   * Set only for a large cluster. `whenAcceptingWork` resolves once components accept new work, before their initial
   * sync ends.
   */
  readonly deferredStart?: { whenAcceptingWork(): Promise<void> } | undefined;
}

interface StartupGates {
  /**
   * Delays a request until the controllers' state is available. Pass a pod's `uid` if the request needs only that pod's
   * containers.
   */
  waitForComponents(uid?: string): Promise<void>;
  /**
   * Delays a connection to a pod during startup, for a limited time. It must not wait until the controllers are idle:
   * the connection may be a webhook call that a controller is itself waiting for.
   */
  waitForQuiet(): Promise<void>;
}

const sleep = (ms: number): Promise<void> => new Promise((resolve) => systemClock.setTimeout(resolve, ms));

/** Creates the gates. `hasSyncedPod` returns whether the kubelet has synced the pod with a UID. */
export function createStartupGates(
  { ensureStarted, deferredStart }: DeferredComponents,
  activity: ActivityTracker,
  hasSyncedPod: (uid: string) => boolean,
): StartupGates {
  if (!ensureStarted) return { waitForComponents: async () => {}, waitForQuiet: async () => {} };
  let idle: Promise<void> | undefined;
  let isQuiet = false;

  const waitForQuiet = async (): Promise<void> => {
    if (isQuiet) return;
    await Promise.race([deferredStart ? deferredStart.whenAcceptingWork() : ensureStarted(), sleep(MAX_WAIT_MS)]);
    await new Promise<void>((resolve) => activity.defer(resolve, MAX_WAIT_MS));
    isQuiet = true;
  };
  const waitForPodSync = async (uid: string): Promise<void> => {
    while (activity.isBusy && !hasSyncedPod(uid)) await sleep(POLL_INTERVAL_MS);
  };
  const waitInLargeCluster = async (uid?: string): Promise<void> => {
    if (uid === undefined) return ensureStarted().then(waitForQuiet);
    await deferredStart?.whenAcceptingWork();
    await waitForPodSync(uid);
  };
  const waitInFork = async (uid?: string): Promise<void> => {
    // The wait is limited, because the controllers are never idle while a client is in a write loop.
    idle ??= ensureStarted().then(() => Promise.race([activity.whenIdle(), sleep(MAX_WAIT_MS)]));
    await idle;
    if (uid !== undefined) await waitForPodSync(uid);
  };
  return { waitForQuiet, waitForComponents: deferredStart ? waitInLargeCluster : waitInFork };
}
