/**
 * The API of a fork, or of a cluster that was restarted or restored, is up before its components have resumed their
 * work. Every request that needs more than stored objects passes this gate, so that it is answered as before the copy.
 *
 * - A client's request waits until the components run and are idle, and the simulated servers of a fork or a restore are
 *   back (`kubelet/restore/simulated`). Then the gate is open.
 * - A connection or a command also waits for real processes. A request for objects does so only briefly (`waiting/pod-requests.ts`).
 * - A request for one pod also waits until the kubelet has synced that pod. In a large cluster, that is enough.
 * - The API server's call of a webhook or an aggregated API waits only until the ready pods run again, because a
 *   component may itself be waiting for the call. In a large cluster, it waits until the components accept work.
 */
import { BUDGETS } from "../../api/machinery/budgets.js";
import type { ActivityTracker } from "../../client/component/types.js";
import type { Kubelet } from "../../kubelet/index.js";
import type { RestoreStage } from "../../kubelet/restore/simulated/index.js";
import type { DeferredStart } from "./start-mode.js";

/** Starts a wait at the first call, and shares it with all later ones. */
function shared(wait: () => Promise<void>): () => Promise<void> {
  let waiting: Promise<void> | undefined;
  return () => {
    waiting ??= wait();
    return waiting;
  };
}

/** What the gate uses of each `StartMode`. */
export type GatedStart =
  | { readonly kind: "at-once" }
  | { readonly kind: "fork"; ensureStarted(): Promise<void> }
  | Pick<DeferredStart, "kind" | "ensureStarted" | "whenAcceptingWork">;

interface KubeletProgress extends Pick<Kubelet, "awaitsServers" | "whenServersReach"> {
  hasSyncedPod(uid: string): boolean;
  /** Whether all ready pods run their commands again. */
  hasResumedPods(): boolean;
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
    private readonly start: GatedStart,
    private readonly activity: ActivityTracker,
    private readonly kubelet: KubeletProgress,
  ) {
    this.waits = start.kind === "at-once" ? undefined : this.createWaits(start.ensureStarted);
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

  /** Like `wait`, but also waits for the real processes that served before a fork or a restore. */
  waitForServers(uid?: string): Promise<void> {
    return this.awaitsServers ? this.waitForStage("complete") : this.wait(uid);
  }

  get awaitsServers(): boolean {
    return this.kubelet.awaitsServers("complete");
  }

  /** Whether the stored statuses may differ from what the pods will have when they are back. */
  get hidesPods(): boolean {
    return this.kubelet.awaitsServers("visible");
  }

  /** Waits until clients may see the statuses of pods and their workloads. */
  waitForStatuses(): Promise<void> {
    return this.waitForStage("visible");
  }

  private async waitForStage(stage: RestoreStage): Promise<void> {
    await this.wait();
    await this.kubelet.whenServersReach(stage);
  }

  /** For the API server's calls of webhooks and aggregated APIs. */
  async waitAsApiServer(): Promise<void> {
    await this.waits?.forReadyPods();
  }

  private createWaits(whenStarted: () => Promise<void>): StartupWaits {
    const { activity, kubelet } = this;
    const deferredStart = this.start.kind === "deferred" ? this.start : undefined;
    let isOpen = false;

    const forComponents = shared(async () => {
      await whenStarted();
      await kubelet.whenServersReach("simulated");
      await activity.whenIdleWithin({ ignoresLongWork: true });
      isOpen = true;
    });
    const forPod = async (uid: string): Promise<void> => {
      const opened = forComponents();
      await (deferredStart?.whenAcceptingWork() ?? opened);
      const until = (): boolean => kubelet.hasSyncedPod(uid);
      if (activity.isBusy && !until()) await activity.whenIdleWithin({ maxTasks: BUDGETS.podSync, until });
    };
    const forReadyPods = shared(async () => {
      // The start itself may be waiting for the call, so it gets the limit of any work that is blocked.
      activity.begin();
      const started = deferredStart?.whenAcceptingWork() ?? whenStarted();
      await Promise.race([started, activity.whenIdleWithin()]).finally(() => activity.end());
      await kubelet.whenServersReach("blocked");
      if (!deferredStart) await activity.whenIdleWithin({ until: kubelet.hasResumedPods });
      await activity.whenBlocked("component");
    });
    return { forComponents, forPod, forReadyPods: () => (isOpen ? undefined : forReadyPods()) };
  }
}
