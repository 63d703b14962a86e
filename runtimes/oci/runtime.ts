/** The runtime of one cluster's or fork's real containers. */

import type { Container } from "../../api/kinds/schema/api/core.v1.js";
import { PODS, type Pod } from "../../client/api.js";
import { isAddon } from "../../client/helpers/addons.js";
import { UserError } from "../../host/user-error.js";
import type { ComputeUsage } from "../../kubelet/metrics/usage.js";
import type { RealContainer, RealContainerRequest, RealRuntime } from "../../kubelet/pod/real-runtime.js";
import { waitAtMost } from "../../kubelet/pod/real-time.js";
import { isInFolder, pauseTogether } from "../common/copy-pauses.js";
import { matchesImage } from "../common/image-names.js";
import type { KilledContainer, StoppingContainer } from "../common/shutdown.js";
import { OciContainer } from "./container.js";
import type { ClusterServices, ImageMachine, RuntimeContext } from "./context.js";
import { RealNetwork } from "./network/index.js";
import { Pauses } from "./pausing.js";
import { RealPod } from "./pod.js";
import type { PodmanStore } from "./store.js";
import { checkSupport, listIgnoredFields } from "./support.js";
import { StoredSysctls } from "./sysctls.js";

/** Keeps a mistyped replica count from exhausting the machine. docs/local-programs.md#forks-and-stops states this limit. */
const MAX_CONTAINERS = 50;
/** How long a stop waits for killed containers, before it ends their sandboxes. */
const KILL_TIMEOUT_MS = 10_000;

const IGNORED_LIMITS_NOTICE =
  "the memory and CPU limits of real containers are ignored without --enforce-limits (enforceLimits)";

export interface StopSteps {
  /** A quick stop aborts it from the start, and ends the kubelets in the same turn. */
  readonly cutShort: AbortSignal;
  awaitFirstStarts(mustStopNow?: () => boolean): Promise<void>;
  stopKubelets(): Promise<void>;
  /** Stops these containers together with the local programs. */
  stopContainers(running: readonly StoppingContainer[]): Promise<KilledContainer[]>;
}

export class OciRuntime implements RealRuntime {
  readonly store: PodmanStore;
  private readonly context: RuntimeContext;
  private readonly network: RealNetwork;
  private readonly pods = new Map<string | undefined, RealPod>();
  /** The containers that have not exited. */
  private readonly containers = new Map<OciContainer, RealPod>();
  private readonly podPauses = new WeakMap<RealPod, Pauses>();
  /** Whether the latest pause applies to a container. */
  private mustPause: ((container: OciContainer) => boolean) | undefined;
  private readonly cleanups = new Set<Promise<void>>();
  private stopWatching: (() => void) | undefined;
  /** Set during `stopAll`, and resolves once the kubelets have stopped. */
  private handOver: Promise<void> | undefined;

  constructor(machine: ImageMachine, cluster: ClusterServices) {
    // Each pod has its own pauses. This cluster-wide instance suspends nothing, and counts as paused while any pod is
    // paused.
    this.context = { ...machine, ...cluster, pauses: new Pauses(() => []) };
    this.store = machine.store;
    this.network = new RealNetwork(this.context);
  }

  matches(pod: Pod, image: string): boolean {
    return !isAddon(pod) && matchesImage(this.context.names, image);
  }

  checkSupport(pod: Pod, container: Container): string | undefined {
    return checkSupport(this.context.host, pod, container);
  }

  listIgnoredFields(pod: Pod, container: Container): string[] {
    const { cgroup, host } = this.context;
    return listIgnoredFields(pod, container, {
      enforcesLimits: cgroup !== undefined,
      isMachineRoot: host.isMachineRoot,
    });
  }

  sysctlsOf(pod: Pod): StoredSysctls {
    return new StoredSysctls(this.context, pod);
  }

  /** Undefined unless the container is real, and limits are enforced. */
  measureUsage({ metadata }: Pod, name: string): ComputeUsage | undefined {
    const members = [...(this.pods.get(metadata.uid)?.members ?? [])];
    return members.findLast(({ request }) => request.spec.name === name)?.cgroup?.measure();
  }

  get hasProcesses(): boolean {
    return this.containers.size > 0 || this.store.isBusy;
  }

  /** Whether the pod with this UID has a real container that has not exited. */
  serves(uid: string): boolean {
    return Boolean(this.pods.get(uid)?.members.size);
  }

  start(request: RealContainerRequest): RealContainer {
    const onChange = ({ metadata }: Pod): void => this.closeIfEnded(this.pods.get(metadata.uid));
    this.stopWatching ??= this.context
      .informers()
      .informer<Pod>(PODS)
      .handle({ update: (_, old) => onChange(old), delete: onChange });

    const { memoryBytes, cpuQuota } = request.config.limits?.() ?? {};
    if ((memoryBytes || cpuQuota) && !this.context.cgroup) this.context.warn(IGNORED_LIMITS_NOTICE);

    const pod =
      this.pods.get(request.pod.metadata.uid) ??
      new RealPod(request.pod, request.config.address, this.context, this.network);
    const container = new OciContainer(request, pod, { ...this.context, pauses: this.pausesOf(pod) }, (created) =>
      this.admit(created, pod),
    );
    this.pods.set(pod.uid, pod);
    this.containers.set(container, pod);
    pod.members.add(container);
    void container.exited.then(() => {
      this.containers.delete(container);
      pod.members.delete(container);
      this.closeIfEnded(pod);
      // A sandbox that closes removes the files of its containers.
      if (this.pods.get(pod.uid) === pod && !this.handOver) this.cleanUp(container.removeFiles());
    });
    return container;
  }

  private async admit(container: OciContainer, pod: RealPod): Promise<void> {
    const { request, storedVolumes } = container;
    // Check again, because a resumed container skips the kubelet's check.
    const unsupported = this.checkSupport(request.pod, request.spec);
    if (unsupported) throw new UserError(unsupported);
    const killed = [...this.containers.keys()].filter(({ isKilled }) => isKilled);
    if (this.containers.size - killed.length >= MAX_CONTAINERS)
      throw new UserError(`this cluster already runs ${MAX_CONTAINERS} real containers, which is the limit`);
    // A process that is being killed may still hold ports and files that the new one needs.
    const predecessors = killed.filter(
      (other) => pod.members.has(other) || other.storedVolumes.some((folder) => storedVolumes.includes(folder)),
    );
    await Promise.all(predecessors.map(({ exited }) => exited));
    // While a stop waits for one server's first start, no other server may start, because the stop would interrupt it.
    await this.handOver;
    // The pause has begun before this container existed, so it may not cover the container's pod.
    if (this.mustPause?.(container)) await this.context.pauses.whenUnpaused(() => {});
  }

  private closeIfEnded(pod: RealPod | undefined): void {
    if (pod?.hasEnded && this.pods.get(pod.uid) === pod) this.closePod(pod);
  }

  private closePod(pod: RealPod): void {
    this.pods.delete(pod.uid);
    this.cleanUp(pod.close());
  }

  private cleanUp(work: Promise<void>): void {
    const cleanup = work
      .catch(({ message }: Error) => this.context.warn(`the files of a real container were not removed: ${message}`))
      .finally(() => this.cleanups.delete(cleanup));
    this.cleanups.add(cleanup);
  }

  private pausesOf(pod: RealPod): Pauses {
    return this.podPauses.getOrInsertComputed(pod, () => new Pauses(() => pod.listRoots()));
  }

  /**
   * Suspends the pods that use the volume in the folder `volume`, or all pods if none is given. Their containers cannot
   * start meanwhile. Returns the function that continues the pods, which must be called before the next pause.
   */
  async pause(volume?: string): Promise<() => void> {
    const mustPause = ({ storedVolumes }: OciContainer): boolean =>
      volume === undefined || storedVolumes.some((folder) => isInFolder(folder, volume));
    const pods = new Set([...this.containers].flatMap(([container, pod]) => (mustPause(container) ? pod : [])));
    this.mustPause = mustPause;
    const all = [this.context.pauses, ...[...pods].map((pod) => this.pausesOf(pod))];
    return pauseTogether(all.map((pauses) => pauses.begin()));
  }

  /** Resolves once the kernel drops exactly the packets that the cluster's faults should drop. */
  applyNetworkFaults(): Promise<void> {
    return this.network.update();
  }

  /** The pods for which a graceful stop would wait, as `namespace/name`. */
  listRunningPods(): string[] {
    const running = [...this.containers.keys()].filter(({ isRunning }) => isRunning);
    return [...new Set(running.map(({ podName }) => podName))].sort();
  }

  /** Stops the kubelets and their containers, and removes the sandboxes. New containers can start afterwards. */
  async stopAll(steps: StopSteps): Promise<KilledContainer[]> {
    const handOver = Promise.withResolvers<void>();
    this.handOver = handOver.promise;
    // After a signal to all processes, the kubelets must stop at once, or they would record the exits that it causes.
    const isSignalled = (): boolean => [...this.pods.values()].some((pod) => pod.listOutsideSignals().length > 0);
    if (!steps.cutShort.aborted) await steps.awaitFirstStarts(isSignalled);

    // The containers must end even if a kubelet has failed, so the kubelet's error is thrown last.
    const kubelets = steps.stopKubelets();
    await kubelets.catch(() => {});
    const all = [...this.containers.keys()];
    for (const container of all) if (!container.isRunning) container.kill();
    handOver.resolve();
    // A frozen server must be able to run its hook and save its data.
    await Promise.all(all.filter(({ isRunning }) => isRunning).map((container) => container.setFrozen(false)));
    const killed = await this.context.pauses.whenUnpaused(() =>
      steps.stopContainers(all.filter(({ isRunning }) => isRunning)),
    );
    await waitAtMost(Promise.all(all.map(({ exited }) => exited)), KILL_TIMEOUT_MS);
    this.handOver = undefined;

    this.stopWatching?.();
    this.stopWatching = undefined;
    for (const pod of this.pods.values()) this.closePod(pod);
    await Promise.all(this.cleanups);
    await this.network.close();
    await kubelets;
    return killed;
  }
}
