/** A pod with real containers. It keeps its sandbox until it ends. */

import { PODS, type Pod } from "../../client/api.js";
import { isPodReady, isPodTerminal } from "../../client/helpers/pod-util.js";
import { createShutdownStack, type ShutdownStack } from "../../client/helpers/shutdown-stack.js";
import type { OnAttempt } from "../../containers/contract/index.js";
import { UserError } from "../../host/user-error.js";
import { computeLimits } from "../../kubelet/launch-config/limits.js";
import type { RealContainerRequest } from "../../kubelet/pod/real-runtime.js";
import { listProcessIds, type ProcessRoots } from "../common/process-tree.js";
import { readResolvConf } from "../common/resolv-conf.js";
import type { VolumeMount } from "../common/volumes.js";
import type { ContainerCgroup } from "./cgroups/container.js";
import { writeLimits } from "./cgroups/files.js";
import type { RuntimeContext } from "./context.js";
import type { RealNetwork } from "./network/index.js";
import { LookupRecorder } from "./network/lookups.js";
import { isSandboxDead, openSandbox, type PodSandbox } from "./sandbox.js";
import { SandboxSetup } from "./sandbox-setup.js";
import { readPendingSignals } from "./signals.js";
import { StoredSysctls } from "./sysctls.js";

/** The ports are polled at growing intervals, because a server opens them soon after its start. */
const PORT_POLL_MS = { first: 20, last: 1000, factor: 1.3 };

export interface PodMember {
  readonly request: RealContainerRequest;
  /** The processes that mockube has started for the container. All its other processes descend from them. */
  readonly leaders: ReadonlySet<number>;
  /** The PID of the container's running main process, as runc sees it. */
  readonly innerPid: number | undefined;
  readonly cgroup: ContainerCgroup | undefined;
  /** The runc processes that have started their programs, and only relay output and signals. */
  listRuncs(): number[];
}

export class RealPod {
  readonly uid: string;
  readonly members = new Set<PodMember>();
  readonly sysctls: StoredSysctls;
  private opening: Promise<PodSandbox> | undefined;
  private sandbox: PodSandbox | undefined;
  private readonly setups = new WeakMap<PodSandbox, SandboxSetup>();
  private cleanup: ShutdownStack | undefined;
  private portTimer: NodeJS.Timeout | undefined;

  constructor(
    private readonly pod: Pod,
    private readonly address: string,
    private readonly context: RuntimeContext,
    private readonly network: RealNetwork,
  ) {
    this.uid = pod.metadata.uid ?? "";
    this.sysctls = new StoredSysctls(context, pod);
  }

  /** The pod's object, unless it is gone. */
  get current(): Pod | undefined {
    const { namespace = "", name = "" } = this.pod.metadata;
    const current = this.context.informers().informer<Pod>(PODS).get(namespace, name);
    return current?.metadata.uid === this.uid ? current : undefined;
  }

  get hasEnded(): boolean {
    return this.members.size === 0 && (!this.current || isPodTerminal(this.current));
  }

  /** Opens the sandbox for the first container, and again if the sandbox has failed or its holder was killed. */
  openSandbox(mounts: readonly VolumeMount[]): Promise<PodSandbox> {
    if (this.sandbox && isSandboxDead(this.sandbox)) this.opening = undefined;
    this.opening ??= this.open(mounts);
    return this.opening;
  }

  private async open(mounts: readonly VolumeMount[]): Promise<PodSandbox> {
    await this.releaseSandbox();
    this.cleanup = createShutdownStack();
    const { pod, address, onAttempt } = this;
    const { nameServer, ...search } = readResolvConf(mounts);
    const lookups = new LookupRecorder(search, onAttempt);
    const sharesProcesses = this.pod.spec.shareProcessNamespace === true;
    try {
      const settings = { pod, address, nameServer, lookups, onAttempt, sharesProcesses };
      this.sandbox = await openSandbox(this.context, this.network, settings, this.cleanup);
      this.applyLimits(this.current ?? pod);
      const { opening } = this;
      void this.sandbox.ended.then(() => {
        if (this.opening === opening) this.opening = undefined;
      });
      return this.sandbox;
    } catch (error) {
      await this.releaseSandbox();
      this.opening = undefined;
      throw error;
    }
  }

  setupOf(sandbox: PodSandbox): SandboxSetup {
    return this.setups.getOrInsertComputed(
      sandbox,
      () => new SandboxSetup(this.context, this.uid, sandbox.sharedMemory),
    );
  }

  /** The limits in a pod's own `resources` are for all of its containers together. */
  applyLimits(pod: Pod): void {
    const { resources } = pod.spec;
    if (resources && this.sandbox?.cgroup)
      writeLimits(this.sandbox.cgroup, "pod", { ...computeLimits(pod, { name: "" }, undefined), cpuShares: undefined });
  }

  /**
   * Takes the pod off the network for good, so that its kernel cannot deliver a FIN or old data later. The next container
   * gets a new sandbox, as after a reboot.
   */
  async unplug(): Promise<void> {
    if (!this.sandbox) return;
    this.opening = undefined;
    await this.sandbox.network.unplug();
  }

  /**
   * It is not known which container has connected, so each container gets the record, and reports name only the pod.
   */
  private readonly onAttempt: OnAttempt = (attempt) => {
    for (const { request } of this.members) request.config.onAttempt?.(attempt);
  };

  /** An ephemeral container sees the processes of its target. */
  findTargetPid(name: string | undefined): number | undefined {
    if (!name) return undefined;
    const pid = [...this.members].findLast(({ request }) => request.spec.name === name)?.innerPid;
    if (!pid) throw new UserError(`its target ${name} does not run a real image`);
    return pid;
  }

  listRoots(): ProcessRoots[] {
    if (!this.sandbox) return [];
    const init = this.sandbox.pause?.hostPid ?? this.sandbox.holderPid;
    // Spare runc, because it would forward the SIGCONT at the end of a pause, and so wake a frozen program.
    const spared = [...this.members].flatMap((member) => member.listRuncs());
    return [
      { init, spared },
      ...[...this.members].flatMap(({ leaders }) => [...leaders].map((leader) => ({ leader, init }))),
    ];
  }

  /** The signals that somebody else has sent to the pod's holder, as systemd does to all processes when it stops them. */
  listOutsideSignals(): number[] {
    return this.sandbox ? readPendingSignals(this.sandbox.holderPid) : [];
  }

  listProcessIds(): number[] {
    return listProcessIds(this.listRoots());
  }

  /** Polls the ports on which the pod listens. Call this when a container has started. */
  watchPorts(known: readonly number[] = [], delayMs = PORT_POLL_MS.first): void {
    clearTimeout(this.portTimer);
    const timer = setTimeout(async () => {
      const ports = await this.pollPorts(known).catch(({ message }: Error) => {
        this.context.warn(`the ports of pod ${this.pod.metadata.name} cannot be forwarded: ${message}`);
        return known;
      });
      if (this.portTimer === timer) this.watchPorts(ports, Math.min(delayMs * PORT_POLL_MS.factor, PORT_POLL_MS.last));
    }, delayMs);
    this.portTimer = timer.unref();
  }

  private async pollPorts(known: readonly number[]): Promise<readonly number[]> {
    const { sandbox, current } = this;
    const { localPrograms } = this.context;
    await sandbox?.network.syncSiblingPorts();
    // Listing the ports makes the kernel walk all sockets of the machine, and only early probes and local programs need
    // the list.
    if (!sandbox || (current && isPodReady(current) && !localPrograms.hasLaunchers)) return known;
    const ports = await sandbox.network.listeningPorts();
    if (ports.join() === known.join() || this.sandbox !== sandbox) return known;
    localPrograms.setRealPorts(this.uid, ports);
    if (ports.some((port) => !known.includes(port)))
      for (const { request } of this.members) request.config.onListen?.();
    return ports;
  }

  private async releaseSandbox(): Promise<void> {
    const { cleanup } = this;
    clearTimeout(this.portTimer);
    this.portTimer = undefined;
    this.sandbox = undefined;
    this.cleanup = undefined;
    this.context.localPrograms.setRealPorts(this.uid, []);
    await cleanup?.unwind().catch(({ message }: Error) => {
      this.context.warn(`the sandbox of pod ${this.pod.metadata.name} was not removed: ${message}`);
    });
  }

  async close(): Promise<void> {
    // If the sandbox has failed to open, the container that asked for it has already reported that.
    await this.opening?.catch(() => {});
    await this.releaseSandbox();
  }
}
