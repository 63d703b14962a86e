/**
 * What clients wait for where the components start later than the API server: in a fork, and in a large cluster that
 * starts again.
 */
import { systemClock } from "../../client/clock/clock.js";
import type { ActivityTracker } from "../../client/component/types.js";

/** How long a client waits at most for a quiet moment, and a connection to a fork's pods for the fork to start. */
const MAX_WAIT_MS = 2000;
/** How often a client looks whether the kubelets of a large cluster have come to its pod. */
const POLL_INTERVAL_MS = 50;

interface DeferredComponents {
  /** Resolves when they have started. Absent: they ran before any client came. */
  ensureStarted?(): Promise<void>;
  /** Only in a large cluster. `acceptingWork` resolves when they take new work, which is sooner. */
  readonly deferredStart?: { acceptingWork(): Promise<void> } | undefined;
}

interface StartupGates {
  /** For a client that asks what controllers know, or that looks into the pod with this uid. */
  waitForComponents(uid?: string): Promise<void>;
  /**
   * For connections to pods. It does not wait until the controllers are idle, because one of them may be waiting for
   * this webhook.
   */
  waitForQuiet(): Promise<void>;
}

const sleep = (ms: number): Promise<void> => new Promise((resolve) => systemClock.setTimeout(resolve, ms));

/** `isKnown`: whether its kubelet has looked at a pod. */
export function createStartupGates(
  { ensureStarted, deferredStart }: DeferredComponents,
  activity: ActivityTracker,
  isKnown: (uid: string) => boolean,
): StartupGates {
  if (!ensureStarted) return { waitForComponents: async () => {}, waitForQuiet: async () => {} };
  let idle: Promise<void> | undefined;
  let isQuiet = false;

  const waitForQuiet = async (): Promise<void> => {
    if (isQuiet) return;
    await Promise.race([deferredStart ? deferredStart.acceptingWork() : ensureStarted(), sleep(MAX_WAIT_MS)]);
    await new Promise<void>((resolve) => activity.defer(resolve, MAX_WAIT_MS));
    isQuiet = true;
  };
  const waitInLargeCluster = async (uid?: string): Promise<void> => {
    if (uid === undefined) return ensureStarted().then(waitForQuiet);
    await deferredStart?.acceptingWork();
    while (activity.busy && !isKnown(uid)) await sleep(POLL_INTERVAL_MS);
  };
  return {
    waitForQuiet,
    waitForComponents: deferredStart
      ? waitInLargeCluster
      : () => (idle ??= ensureStarted().then(() => activity.idle())),
  };
}
