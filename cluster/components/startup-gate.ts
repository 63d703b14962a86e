/**
 * The API of a fork, or of a cluster that was restarted or restored, is up before its components have resumed their
 * work. Every request that needs more than stored objects passes this gate, so that it is answered as before the copy.
 *
 * - A client's request waits until the components run and are idle. Then the gate is open.
 * - A request for one pod also waits until the kubelet has synced that pod. In a large cluster, that is enough.
 * - The API server's call of a webhook or an aggregated API waits only until the ready pods run again, because a
 *   component may itself be waiting for the call. In a large cluster, it waits until the components accept work.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { ActivityTracker } from "../../client/component/types.js";

/** The limit of a wait for the controllers, which are never idle while a client is in a write loop. */
const MAX_WAIT_MS = 2000;
/** The limit of the further wait for a server that is busy starting. A program that only computes is never idle. */
const MAX_SERVER_START_MS = 15_000;
/** How long after the gate has opened a busy kubelet may still be on its way to a pod. */
const MAX_POD_SYNC_MS = 30_000;
/** How long the API server's calls wait for other controllers, whose work may be queued behind the call. */
const CALL_GRACE_MS = 100;
const POLL_INTERVAL_MS = 10;

const withinLimit = (waiting: Promise<void>) => Promise.race([waiting, sleep(MAX_WAIT_MS, undefined, { ref: false })]);

/** Starts a wait at the first call, and shares it with all later ones. */
function shared(wait: () => Promise<void>): () => Promise<void> {
  let waiting: Promise<void> | undefined;
  return () => {
    waiting ??= wait();
    return waiting;
  };
}

interface LateComponents {
  /** Starts the components if necessary, and resolves when they run. */
  ensureStarted?(): Promise<void>;
  /** Only for a large cluster, whose components accept new work long before they have seen all objects. */
  readonly deferredStart?: { whenAcceptingWork(): Promise<void> } | undefined;
}

export interface KubeletProgress {
  hasSyncedPod(uid: string): boolean;
  /** Whether all ready pods run their commands again. */
  hasResumedPods(): boolean;
  hasResumingServer(): boolean;
}

/** The three waits, for one start of the components. */
interface StartupWaits {
  forComponents(): Promise<void>;
  forPod(uid: string): Promise<void>;
  forReadyPods(): Promise<void> | undefined;
}

export class StartupGate {
  /** Undefined in a new cluster, which has nothing to resume. */
  private waits: StartupWaits | undefined;

  constructor(
    private readonly components: LateComponents,
    private readonly activity: ActivityTracker,
    private readonly kubelet: KubeletProgress,
  ) {
    this.waits = components.ensureStarted && this.createWaits(components.ensureStarted);
  }

  /** Closes the gate until the components have caught up. `started` resolves when they run. */
  closeUntil(started: Promise<void>): void {
    this.waits = this.createWaits(() => started);
    void this.wait();
  }

  /** Waits until the components have caught up. Pass a pod's `uid` if the request needs only that pod. */
  async wait(uid?: string): Promise<void> {
    await (uid === undefined ? this.waits?.forComponents() : this.waits?.forPod(uid));
  }

  /** For the API server's calls of webhooks and aggregated APIs. */
  async waitAsApiServer(): Promise<void> {
    await this.waits?.forReadyPods();
  }

  private createWaits(whenStarted: () => Promise<void>): StartupWaits {
    const { activity, kubelet } = this;
    const { deferredStart } = this.components;
    let openedAt = Number.POSITIVE_INFINITY;

    const forComponents = shared(async () => {
      await whenStarted();
      await withinLimit(activity.whenIdle());
      const deadline = performance.now() + MAX_SERVER_START_MS;
      while (kubelet.hasResumingServer() && performance.now() < deadline) await sleep(POLL_INTERVAL_MS);
      openedAt = performance.now();
    });
    const forPod = async (uid: string): Promise<void> => {
      const opened = forComponents();
      await (deferredStart?.whenAcceptingWork() ?? opened);
      await this.whileBusy(() => !kubelet.hasSyncedPod(uid) && performance.now() < openedAt + MAX_POD_SYNC_MS);
    };
    const forReadyPods = shared(async () => {
      await withinLimit(deferredStart?.whenAcceptingWork() ?? whenStarted());
      const deadline = performance.now() + MAX_WAIT_MS;
      if (!deferredStart) await this.whileBusy(() => !kubelet.hasResumedPods() && performance.now() < deadline);
      await new Promise<void>((resolve) => activity.defer(resolve, CALL_GRACE_MS));
    });
    return { forComponents, forPod, forReadyPods: () => (Number.isFinite(openedAt) ? undefined : forReadyPods()) };
  }

  private async whileBusy(isPending: () => boolean): Promise<void> {
    while (this.activity.isBusy && isPending()) await sleep(POLL_INTERVAL_MS);
  }
}
