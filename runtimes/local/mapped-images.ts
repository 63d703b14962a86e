/** A cluster's image mappings, from its options and from `mockube run --image`, and the containers that they serve. */
import type { Container } from "../../api/kinds/schema/api/core.v1.js";
import { PODS, type Pod } from "../../client/api.js";
import type { Informers } from "../../client/index.js";
import { LAUNCHER_PREFIX, type MappingSummary, type RealContainer, type StandIn } from "../../containers/container.js";
import { findImageName } from "../../containers/own/index.js";
import { resolveImage } from "../../kubelet/identity.js";
import type { ImageStore, RealImageRuntime } from "../../kubelet/real-pulls.js";
import { statusesOf } from "../../kubelet/runtime-manager/runtime.js";
import { type RunContainerState, referencedPorts } from "./container.js";
import { LauncherLink } from "./link.js";
import type { ImageMapping } from "./mapping.js";
import type { ToProcess } from "./messages.js";
import { type ClusterPorts, serviceTargetPorts, watchClusterPorts } from "./ports.js";
import { SharedProcess } from "./shared-process.js";
import { checkSharedClaims, sharingWorkload } from "./sharing.js";

/** Keeps a mistyped replica count from exhausting the machine. docs/reference/programs.md states it. */
const MAX_PROCESSES = 50;
/** How long the cluster waits for a launcher, which its user may have suspended with Ctrl-Z. */
const LAUNCHER_TIMEOUT_MS = 10_000;

/** What the cluster knows of a mapping. It only shows the command, which the launcher runs. */
export interface AttachedMapping extends Pick<ImageMapping, "image" | "command" | "network" | "ports"> {
  /** Whether a fork starts processes of its own. */
  readonly isForked: boolean;
}

/** The part of `runtimes/oci` that serves one cluster. */
export interface RealImagePods extends RealImageRuntime {
  readonly store: ImageStore & { readonly isBusy: boolean };
  matches(pod: Pod, image: string): boolean;
  createContainer(pod: Pod, container: Container): RealContainer & { markEnded(): void };
  /** Removes what the containers of each pod have shared. */
  closeAll(): Promise<void>;
}

interface MappedImage extends AttachedMapping {
  readonly link: LauncherLink;
  /** By the container, or by the workload whose replicas share the process. */
  readonly processes: Map<string, SharedProcess>;
  isUsed?: boolean;
}

interface UnreadyWriter {
  readonly pod: string;
  /** From `performance.now()`. */
  readonly startedAt: number;
  readonly isRestart: boolean;
}

const summarize = ({ image, command, network = "host" }: AttachedMapping): MappingSummary => ({
  image,
  command,
  network,
});

/** Resolves to whether `work` has finished in time. */
async function waitForLauncher(work: Promise<void>): Promise<boolean> {
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<boolean>((resolve) => (timer = setTimeout(resolve, LAUNCHER_TIMEOUT_MS, false)));
  return Promise.race([work.then(() => true), timeout]).finally(() => clearTimeout(timer));
}

/** The ports of this machine that a container declares. */
const hostPortsOf = ({ network, ports }: AttachedMapping, container: Container): number[] =>
  network === "pod" ? [] : referencedPorts(container).map((port) => ports?.[port] ?? port);

export class MappedImages {
  private readonly images = new Map<string, MappedImage>();
  /** All real images have one launcher, and count as one more mapping. */
  private real: (MappedImage & { readonly pods: RealImagePods }) | undefined;
  private readonly takenNotices = new Set<string>();
  private clusterPorts: ClusterPorts | undefined;

  constructor(
    private readonly informers: () => Informers,
    private readonly hasModule: (image: string) => boolean,
  ) {}

  /** Whether a mapping has exactly this name. */
  has(name: string): boolean {
    return this.images.has(name);
  }

  list(): MappingSummary[] {
    return [...this.images.values()].map(summarize);
  }

  /** The images of the mappings that have served no container. */
  listUnused(): string[] {
    return [...this.images.values()].flatMap(({ image, isUsed }) => (isUsed ? [] : image));
  }

  /** Serves the containers with an image from now on, until the returned link is closed. */
  attach(mapping: AttachedMapping, send: (message: ToProcess) => void): LauncherLink {
    const link = new LauncherLink({
      send,
      clusterPorts: mapping.network === "pod" ? () => this.watchPorts().list() : undefined,
      onClose: () => this.images.delete(mapping.image),
    });
    this.images.set(mapping.image, { ...mapping, link, processes: new Map() });
    return link;
  }

  attachRealImages(pods: RealImagePods, send: (message: ToProcess) => void): LauncherLink {
    const link = new LauncherLink({ send, onClose() {} });
    this.real = { image: "*", command: [], network: "pod", isForked: true, link, processes: new Map(), pods };
    return link;
  }

  get hasLaunchers(): boolean {
    return this.launchers.length > 0;
  }

  private get launchers(): MappedImage[] {
    return [...this.images.values(), ...(this.real ? [this.real] : [])];
  }

  /** Returns undefined unless the container runs its real image. A mapping or a module takes precedence. */
  realImagesFor(pod: Pod, { image = "" }: Container): RealImagePods | undefined {
    if (!this.real?.pods.matches(pod, image)) return undefined;
    return this.isMapped(image) || this.hasModule(resolveImage(image).canonicalName) ? undefined : this.real.pods;
  }

  private realStandInFor(pod: Pod, container: Container): StandIn | undefined {
    const mapped = this.real;
    const real = this.realImagesFor(pod, container)?.createContainer(pod, container);
    if (!mapped || !real) return undefined;
    const standIn: StandIn = (config, image) => (process) =>
      this.serve(mapped, { pod, container, config, process, image }).finally(() => real.markEnded());
    return Object.assign(standIn, { isMappedImage: true, real });
  }

  /** The watch ends with the cluster's informers. */
  private watchPorts(): ClusterPorts {
    this.clusterPorts ??= watchClusterPorts(this.informers());
    return this.clusterPorts;
  }

  private find(image: string): MappedImage | undefined {
    if (this.images.size === 0) return undefined;
    const isAttached = (name: string): boolean => this.images.get(name)?.link.isDetaching === false;
    return this.images.get(findImageName(resolveImage(image).canonicalName, isAttached) ?? "");
  }

  readonly isMapped = (image: string): boolean => this.find(image) !== undefined;

  standInFor(pod: Pod, container: Container): StandIn | undefined {
    const mapped = this.find(container.image ?? "");
    if (!mapped) return this.realStandInFor(pod, container);
    const standIn: StandIn = (config, image) => (process) =>
      this.serve(mapped, { pod, container, config, process, image });
    mapped.isUsed = true;
    // On the host's network, only declared ports are watched.
    const isWatched = mapped.network === "pod" || referencedPorts(container).length > 0;
    const mayListen = (): boolean =>
      !isWatched || this.processesOf(pod.metadata.uid).some(({ listeningPorts }) => listeningPorts.length > 0);
    return Object.assign(standIn, { isMappedImage: true, mapping: summarize(mapped), mayListen });
  }

  private async serve(mapped: MappedImage, state: RunContainerState): Promise<number> {
    const { pod, container, config, process } = state;
    const workload = mapped.network === "pod" ? undefined : sharingWorkload(state);
    const key = [pod.metadata.namespace, workload ?? pod.metadata.uid, container.name].join("/");
    const existing = mapped.processes.get(key);
    const error = existing ? checkSharedClaims(state, existing.members) : this.checkNewProcess(mapped, container);
    if (error) {
      config.onLaunched?.(error);
      return 1;
    }

    if (workload && existing?.ownerName) {
      const text = `the replicas of ${workload} share one process, because they use the host's network`;
      process.background(process.stderr.write(`${LAUNCHER_PREFIX}${text}. It runs as pod ${existing.ownerName}\n`));
      mapped.link.send({ type: "notice", text });
    }
    const shared = existing ?? this.createProcess(mapped);
    mapped.processes.set(key, shared);
    try {
      return await shared.serve(state);
    } finally {
      if (shared.members.size === 0 && mapped.processes.get(key) === shared) mapped.processes.delete(key);
    }
  }

  /** Returns an error message if no further process can start. The launcher checks for other programs' ports. */
  private checkNewProcess(mapped: MappedImage, container: Container): string | undefined {
    if (mapped.link.isClosed || mapped.link.isDetaching) return "the command has ended";
    if (this.allProcesses().length >= MAX_PROCESSES)
      return `this cluster already runs ${MAX_PROCESSES} local processes, which is the limit`;
    const wanted = hostPortsOf(mapped, container);
    for (const other of this.images.values()) {
      for (const member of [...other.processes.values()].flatMap(({ members }) => [...members])) {
        const port = hostPortsOf(other, member.container).find((taken) => wanted.includes(taken));
        if (port) return `port ${port} of this machine belongs to pod ${member.config.pod}. Use the pod's network`;
      }
    }
    return undefined;
  }

  private createProcess({ link, network, ports }: MappedImage): SharedProcess {
    // The real containers of a pod have one network namespace, so nothing is forwarded between them.
    const hasOtherNetwork = (other: SharedProcess): boolean =>
      link !== this.real?.link || ![...this.real.processes.values()].includes(other);
    const localPorts = (pod: Pod): number[] =>
      this.processesOf(pod.metadata.uid)
        .filter(hasOtherNetwork)
        .flatMap(({ listeningPorts }) => listeningPorts);
    return new SharedProcess({
      link,
      targetPorts: (pod) => serviceTargetPorts(this.informers(), pod),
      localPorts: network === "pod" ? localPorts : undefined,
      forwardsUndeclared: (port) => network === "pod" || ports?.[port] !== undefined,
      onListening: () => {
        const processes = this.allProcesses();
        this.watchPorts().setListening(processes.flatMap(({ listeningPorts }) => listeningPorts));
        for (const shared of processes) shared.updatePorts();
      },
    });
  }

  private allProcesses(): SharedProcess[] {
    return this.launchers.flatMap(({ processes }) => [...processes.values()]);
  }

  private processesOf(uid: string | undefined): SharedProcess[] {
    return this.allProcesses().filter(({ members }) => [...members].some(({ pod }) => pod.metadata.uid === uid));
  }

  /** Whether a local process serves a running container of the pod with this UID. */
  serves(uid: string): boolean {
    return this.processesOf(uid).length > 0;
  }

  get hasProcesses(): boolean {
    return this.real?.pods.store.isBusy || this.launchers.some(({ link }) => link.processCount > 0);
  }

  /** The running containers of real images that can write to a volume, and are not ready. */
  listUnreadyWriters(): UnreadyWriter[] {
    const writers: UnreadyWriter[] = [];
    for (const { members, createdAt } of this.real?.processes.values() ?? []) {
      for (const { pod, container } of members) {
        const { namespace = "", name = "" } = pod.metadata;
        const current = this.informers().informer<Pod>(PODS).get(namespace, name);
        if (!current || !container.volumeMounts?.some(({ readOnly }) => !readOnly)) continue;
        const status = statusesOf(current).find((candidate) => candidate.name === container.name);
        if (!status?.ready)
          writers.push({ pod: `${namespace}/${name}`, startedAt: createdAt, isRestart: Boolean(status?.restartCount) });
      }
    }
    return writers;
  }

  /** Names the images whose containers are simulated in a fork, and the pods whose copy may be incomplete. */
  forkNotices(): string[] {
    const reason = "which start processes only for entries of the run option with network: pod";
    const simulated = [...this.images.values()].flatMap(({ image, isForked }) =>
      isForked ? [] : `image ${image} is simulated in forks, ${reason}`,
    );
    const unready = this.listUnreadyWriters().map(
      ({ pod }) => `pod ${pod} was forked while it was not ready, so its volumes may be only partly initialised`,
    );
    return [...simulated, ...new Set(unready)];
  }

  /** Like `forkNotices`, but returns each notice only once. */
  takeForkNotices(): string[] {
    const notices = this.forkNotices().filter((notice) => !this.takenNotices.has(notice));
    for (const notice of notices) this.takenNotices.add(notice);
    return notices;
  }

  /** Suspends all processes, and returns the function that continues them. */
  async pause(): Promise<() => void> {
    const pauses = this.launchers.map(({ image, link }) => ({ image, ...link.pause() }));
    const resumeAll = (): void => {
      for (const { resume } of pauses) resume();
    };
    for (const { image, paused } of pauses) {
      if (await waitForLauncher(paused)) continue;
      resumeAll();
      throw new Error(`the processes of image ${image} did not pause within ${LAUNCHER_TIMEOUT_MS / 1000} seconds`);
    }
    return resumeAll;
  }

  /** Waits for the processes to exit, after the kubelets have stopped. */
  async whenExited(): Promise<void> {
    await Promise.all(this.launchers.map(({ link }) => waitForLauncher(link.whenExited())));
    await this.real?.pods.closeAll();
  }
}
