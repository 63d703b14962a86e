/**
 * The life of a fork. Its components start in the same way as after a restart (`cluster/assembly/start-components.ts`),
 * but do not repeat the origin's Events (see `isResumed` in the controller context).
 */

import { systemClock } from "../../client/clock/clock.js";
import type { Clock, Timer } from "../../client/component/types.js";
import type { ShutdownStack } from "../../client/helpers/shutdown-stack.js";
import { createClient } from "../../client/index.js";
import type { Checkpoint } from "../../kubelet/restore/checkpoint.js";
import type { InheritedBudgets } from "../../simulation/runtime/work-registry.js";
import { startClusterCompaction } from "../assembly/compaction.js";
import { attachConfiguredMappings } from "../assembly/configured-mappings.js";
import { createControlPlane } from "../assembly/control-plane.js";
import { withdrawStaleReadiness } from "../assembly/stale-readiness.js";
import { startComponentsAndDns } from "../assembly/start-components.js";
import { stopPods } from "../assembly/stop-components.js";
import { createForkAuditLog } from "../audit/log.js";
import { reconcileApiEndpoints } from "../built-in-objects/loops/kubernetes-service.js";
import { adminConnection, type StopOptions } from "../cluster.js";
import type { ForkLease } from "../lifecycle/fork-lease.js";
import { listenControlGrpc } from "../listeners/grpc/listen.js";
import type { ClusterListeners, ControlPlane, PlaneBasis } from "../plane/types.js";
import { isManualClock } from "../time/skipping/clock.js";
import { type ForkPort, listenForFork, openDnsPort } from "./listener.js";

/**
 * An untouched fork starts its components after this delay, so that timers and schedules still fire. Most test forks
 * stop sooner.
 */
const AUTO_START_MS = 1000;

/** What a fork takes from its origin at the moment of the copy. */
export interface ForkCopy extends Omit<PlaneBasis, "start"> {
  readonly clock: Clock;
  readonly inheritedBudgets: InheritedBudgets | undefined;
  /** Whether the origin was busy, so that the fork has work to continue. */
  readonly hasUnfinishedWork: boolean;
  readonly checkpoint: Checkpoint | undefined;
  /** Removes the copied store and files. */
  readonly shutdown: ShutdownStack;
}

/** A fork passes through these states in order, but can skip ahead. Many forks are never started. */
type ForkState =
  /** It has its store, files and control plane. Its ports are being opened. */
  | { readonly name: "copied" }
  /** It answers from stored objects. A write, a wait, the startup gate or `AUTO_START_MS` starts it. */
  | { readonly name: "listening" }
  /** Its components run, or are about to. They wait for the ports. */
  | { readonly name: "started"; readonly whenStarted: Promise<void> }
  /** It refuses calls, and no longer starts. `whenStarted` belongs to a start that had already begun. */
  | { readonly name: "stopping"; readonly whenStarted: Promise<void> | undefined; readonly whenStopped: Promise<void> };

interface ForkPorts extends ForkPort {
  readonly dnsPort: number | undefined;
}

export class RunningFork {
  readonly plane: ControlPlane;
  readonly whenListening: Promise<ForkPorts>;
  private state: ForkState = { name: "copied" };
  /** Empty until the API port is open. */
  private url = "";
  private readonly firstWriteWatcher: { stop(): void };
  private readonly autoStartTimer: Timer | undefined;
  private endpointsUpdate: Promise<void> | "done" | undefined;

  constructor(origin: ControlPlane, copy: ForkCopy, lease: ForkLease | undefined) {
    const { config, storage, seeds, clock, inheritedBudgets, shutdown } = copy;
    const { ensureStarted, updateApiEndpoints, stop } = this;
    const getUrl = (): string => this.url;
    const auditLog = origin.api.auditLog && createForkAuditLog(origin.api.auditLog, () => clock.now(), getUrl);
    this.plane = createControlPlane(
      { config, storage, seeds, start: { kind: "fork", ensureStarted, updateApiEndpoints, inheritedBudgets, lease } },
      { clock, auditLog, shutdown, createControlRoutes: origin.listeners.createControlRoutes },
    );
    if (copy.checkpoint) this.plane.components.pods?.kubelet.restore(copy.checkpoint);
    const images = origin.components.pods?.mappedImages;
    if (images) this.plane.components.pods?.mappedImages.hold([...images.listHolds(), ...images.listForkHolds()]);
    attachConfiguredMappings(this.plane, getUrl);
    const { dependents } = origin.lifecycle;
    dependents.add(stop);
    shutdown.add(() => dependents.delete(stop));

    const { store } = storage;
    this.firstWriteWatcher = store.watch({
      prefix: "",
      afterRevision: store.revision,
      onEvents: () => void ensureStarted(),
    });
    this.whenListening = this.listen(origin.listeners, lease);
    this.autoStartTimer = isManualClock(clock) ? undefined : systemClock.setTimeout(ensureStarted, AUTO_START_MS);
  }

  /** Starts the components if necessary, and resolves when they run. */
  readonly ensureStarted = (): Promise<void> => {
    if (this.state.name === "started") return this.state.whenStarted;
    if (this.state.name === "stopping") return this.state.whenStarted ?? Promise.resolve();
    this.cancelAutoStart();
    this.state = { name: "started", whenStarted: this.startComponents() };
    return this.state.whenStarted;
  };

  /** A later call has the same result, but cuts a graceful stop short unless it is graceful too. */
  readonly stop = (options: StopOptions = {}): Promise<void> => {
    const forksStopped = this.plane.lifecycle.beginStop();
    // The shutdown stack reports a failure.
    const podsStopped = stopPods(this.plane, { graceful: options?.graceful }).catch(() => {});
    if (this.state.name !== "stopping") {
      const whenStarted = this.state.name === "started" ? this.state.whenStarted : undefined;
      const whenStopped = this.shutDown(Promise.all([forksStopped, podsStopped]), whenStarted);
      this.state = { name: "stopping", whenStarted, whenStopped };
    }
    return this.state.whenStopped;
  };

  /** Opens ports of its own for the API, the control API, Ingresses and DNS, as far as the origin has them. */
  private async listen({ ingress }: ClusterListeners, lease: ForkLease | undefined): Promise<ForkPorts> {
    const { plane } = this;
    const { config, listeners } = plane;
    const { shutdown } = plane.lifecycle;
    const listener = await listenForFork(plane, lease, shutdown);
    await withdrawStaleReadiness(plane);
    this.url = adminConnection(config, listener.port).server;
    if (config.options.control) await listenControlGrpc(plane, 0, () => true, shutdown);
    if (ingress && config.options.publishIngress) {
      const { openIngress } = await import("../ingress/index.js");
      listeners.ingress = await openIngress(plane, { port: 0, tlsPort: ingress.tlsPort && 0 }, shutdown);
    }
    const dnsPort = await openDnsPort(plane, shutdown);
    if (this.state.name === "copied") this.state = { name: "listening" };
    return { ...listener, dnsPort };
  }

  /** A failure is recorded in `lifecycle.haltError`, and not thrown. */
  private async startComponents(): Promise<void> {
    const { plane } = this;
    const { config, api, listeners, lifecycle } = plane;
    const { activity } = plane.time;
    // Mark the fork as busy, so that callers who wait for it to be idle also wait for the components to start.
    activity.begin();
    try {
      await this.whenListening;
      startClusterCompaction(plane);
      await Promise.all([api.server.start({ bootstrap: false }), this.updateApiEndpoints()]);
      // Unless DNS is turned off, port 0 lets the system choose a free port.
      await startComponentsAndDns(plane, config.options.dnsPort === false ? false : 0, lifecycle.shutdown);
      if (listeners.ingress || config.environment === "local") {
        const { startIngressStatus } = await activity.awaitHost(import("../ingress/index.js"));
        startIngressStatus(plane, lifecycle.shutdown);
      }
    } catch (error) {
      lifecycle.haltError = error as Error;
      config.log.error({ error: String(error) }, "part of a fork failed to start");
    } finally {
      activity.end();
    }
  }

  /** Few forks need their own endpoints before their components start, so the update waits for its first use. */
  private readonly updateApiEndpoints = (): Promise<void> | undefined => {
    this.endpointsUpdate ??= this.writeApiEndpoints();
    return this.endpointsUpdate === "done" ? undefined : this.endpointsUpdate;
  };

  private async writeApiEndpoints(): Promise<void> {
    const { port } = await this.whenListening;
    const { services } = this.plane.api.server;
    const client = createClient(services, "system:apiserver", "kube-apiserver", { isBootstrap: true });
    await reconcileApiEndpoints(client, { apiPort: port });
    this.endpointsUpdate = "done";
  }

  private cancelAutoStart(): void {
    this.firstWriteWatcher.stop();
    systemClock.clearTimeout(this.autoStartTimer);
  }

  /** Lets the ports and the components finish starting, so that the shutdown stack has their steps. */
  private async shutDown(
    whenPodsAndForksStopped: Promise<unknown>,
    whenStarted: Promise<void> | undefined,
  ): Promise<void> {
    this.cancelAutoStart();
    await whenPodsAndForksStopped;
    await this.whenListening.catch(() => {});
    await whenStarted;
    await this.plane.lifecycle.shutdown.unwind();
  }
}
