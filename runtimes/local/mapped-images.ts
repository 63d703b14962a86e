/** A cluster's image mappings, from its options and from `mockube run --image`, and the containers that they serve. */

import { setTimeout as sleep } from "node:timers/promises";
import type { Container } from "../../api/kinds/schema/api/core.v1.js";
import { PODS, type Pod } from "../../client/api.js";
import type { Informers } from "../../client/index.js";
import {
  type ExternalProgram,
  type ImageHold,
  LAUNCHER_PREFIX,
  type MappingSummary,
} from "../../containers/contract/index.js";
import { findBaseImage } from "../../containers/databases/derived-images.js";
import { resolveImage } from "../../kubelet/pod/identity.js";
import { needsItsPorts, type RunContainerState, referencedPorts, type StartedProgram } from "./container.js";
import { holdContainer } from "./held-container.js";
import type { Launchers } from "./launchers.js";
import { LauncherLink } from "./link.js";
import type { LocalProcess } from "./local-process.js";
import { findMapping, type ImageMapping } from "./mapping.js";
import type { ToProcess } from "./messages.js";
import { type ClusterPorts, serviceTargetPorts, watchClusterPorts } from "./ports.js";
import { planServerFolders } from "./server-volumes.js";
import { SharedProcess } from "./shared-process.js";
import { checkSharedClaims, sharingWorkload } from "./sharing.js";

/** Keeps a mistyped replica count from exhausting the machine. docs/local-programs.md#forks-and-stops states this limit. */
const MAX_PROCESSES = 50;
/** The user may have suspended a `mockube run`, which then answers nothing. */
const REFRESH_TIMEOUT_MS = 2000;

/** What the cluster knows about a mapping. The cluster only displays the command, and the launcher runs it. */
export interface AttachedMapping extends MappingSummary, Pick<ImageMapping, "ports" | "env"> {
  /** Where it comes from: the `run` option, or `mockube run --image`. */
  readonly source: "option" | "command";
}

interface MappedImage extends AttachedMapping {
  readonly link: LauncherLink;
  /** The mapping's processes, keyed by their container, or by the workload whose replicas share a process. */
  readonly processes: Map<string, SharedProcess>;
  isUsed?: boolean;
}

const summarize = ({ image, command, network, isServer, server }: AttachedMapping): MappingSummary => ({
  image,
  command,
  network,
  ...(isServer && { isServer }),
  ...(server && { server }),
});

/** The ports of this machine that a container needs for itself. */
const hostPortsOf = ({ network, ports }: AttachedMapping, state: RunContainerState): number[] =>
  network === "host" && needsItsPorts(state)
    ? referencedPorts(state.container).map((port) => ports?.[port] ?? port)
    : [];

/** Returns undefined if a fork starts processes of its own. */
function holdInFork({ image, source, network }: AttachedMapping): ImageHold | undefined {
  if (source === "command") return { image, cause: "forkOfRunCommand" };
  // A fork's process would need the ports of its origin's.
  return network === "host" ? { image, cause: "forkOfHostNetwork" } : undefined;
}

export class MappedImages {
  private readonly images = new Map<string, MappedImage>();
  /** The ports on which real containers listen, by the UID of their pod. */
  private readonly realPorts = new Map<string, readonly number[]>();
  private clusterPorts: ClusterPorts | undefined;
  /** The images whose containers do not start, unless a mapping of the same name serves them. By name. */
  private readonly holds = new Map<string, ImageHold>();

  constructor(
    private readonly informers: () => Informers,
    private readonly allLaunchers: Launchers,
    private readonly podFolder: (uid: string) => string,
  ) {}

  /** Whether a mapping has exactly this name. */
  has(name: string): boolean {
    return this.images.has(name);
  }

  list(): MappingSummary[] {
    return [...this.images.values()].map(summarize);
  }

  hold(holds: readonly ImageHold[]): void {
    for (const hold of holds) this.holds.set(hold.image, hold);
  }

  /** Whether a hold has exactly this name. */
  isHeld(name: string): boolean {
    return this.holds.has(name);
  }

  listHolds(): ImageHold[] {
    return [...this.holds.values()];
  }

  /** The holds that a fork has in addition to this cluster's. */
  listForkHolds(): ImageHold[] {
    return this.launchers.flatMap((mapped) => holdInFork(mapped) ?? []);
  }

  get hasHolds(): boolean {
    return this.holds.size > 0;
  }

  get isEmpty(): boolean {
    return this.images.size === 0 && this.holds.size === 0;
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
    this.allLaunchers.add(link, {
      subject: `image ${mapping.image}`,
      isPauseOptional: false,
      hasServers: mapping.isServer,
      canHibernate: mapping.source === "option" && mapping.network === "pod",
    });
    return link;
  }

  /** Whether a mapping runs a server of this machine. */
  get hasServers(): boolean {
    return this.launchers.some(({ isServer }) => isServer);
  }

  get hasLaunchers(): boolean {
    return this.launchers.length > 0;
  }

  private get launchers(): MappedImage[] {
    return [...this.images.values()];
  }

  /** The watch ends with the cluster's informers. */
  private watchPorts(): ClusterPorts {
    this.clusterPorts ??= watchClusterPorts(this.informers());
    return this.clusterPorts;
  }

  /** Holds compete with mappings for an image, so that a less specific mapping never runs in place of a held one. */
  private find(image = ""): MappedImage | ImageHold | undefined {
    if (this.isEmpty) return undefined;
    return findMapping<MappedImage | ImageHold>(resolveImage(image).reference, (name) => {
      const mapped = this.images.get(name);
      return mapped && !mapped.link.isDetaching ? mapped : this.holds.get(name);
    });
  }

  readonly isMapped = (image: string): boolean => this.find(image) !== undefined;

  readonly findHold = ({ image }: Container): ImageHold | undefined => {
    const found = this.find(image);
    return found && "cause" in found ? found : undefined;
  };

  /**
   * Whether a port of the pod is meant for a mapped container: that container names it, or a Service leads to it and no
   * other container names it.
   */
  reservesPort(findPod: () => { namespace: string; name: string } | undefined, port: number): boolean {
    // The search takes as long as the cluster has pods.
    const found = this.isEmpty ? undefined : findPod();
    const pod = found && this.informers().informer<Pod>(PODS).get(found.namespace, found.name);
    if (!pod) return false;
    const isMapped = ({ image = "" }: Container): boolean => this.isMapped(image);
    const sidecars = pod.spec.initContainers?.filter(({ restartPolicy }) => restartPolicy === "Always") ?? [];
    const containers = [...sidecars, ...pod.spec.containers];
    const naming = containers.filter((container) => referencedPorts(container).includes(port));
    if (naming.length > 0) return naming.some(isMapped);
    return containers.some(isMapped) && serviceTargetPorts(this.informers(), pod).includes(port);
  }

  externalProgramFor(pod: Pod, container: Container): ExternalProgram | undefined {
    const mapped = this.find(container.image);
    if (!mapped) return undefined;
    if ("cause" in mapped) return holdContainer(mapped);
    const onStarted = (started: StartedProgram): void => void Object.assign(externalProgram, started);
    const externalProgram: ExternalProgram = (config, image) => (process) => {
      const podFolder = this.podFolder(pod.metadata.uid ?? "");
      const base = mapped.isServer && findBaseImage(config.image, mapped.server);
      const folders = base && planServerFolders(base.database, config, podFolder);
      return this.serve(mapped, { pod, container, config, process, image, base, ...folders, onStarted });
    };
    mapped.isUsed = true;
    // On the host's network, only declared ports are watched.
    const isWatched = mapped.network === "pod" || referencedPorts(container).length > 0;
    const mayListen = (): boolean =>
      !isWatched || this.processesOf(pod.metadata.uid).some(({ listeningPorts }) => listeningPorts.length > 0);
    return Object.assign(externalProgram, {
      isMappedImage: true,
      mapping: summarize(mapped),
      imageEnv: mapped.env,
      mayListen,
    });
  }

  private async serve(mapped: MappedImage, state: RunContainerState): Promise<number> {
    const { pod, container, config, process } = state;
    const workload = mapped.network === "pod" ? undefined : sharingWorkload(state);
    const key = [pod.metadata.namespace, workload ?? pod.metadata.uid, container.name].join("/");
    const existing = mapped.processes.get(key);
    const error = existing ? checkSharedClaims(state, existing.members) : this.checkNewProcess(mapped, state);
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
  private checkNewProcess(mapped: MappedImage, state: RunContainerState): string | undefined {
    if (mapped.link.isClosed || mapped.link.isDetaching) return "the command has ended";
    if (this.allProcesses().length >= MAX_PROCESSES)
      return `this cluster already runs ${MAX_PROCESSES} local processes, which is the limit`;
    const wanted = hostPortsOf(mapped, state);
    for (const other of this.images.values()) {
      for (const member of [...other.processes.values()].flatMap(({ members }) => [...members])) {
        const port = hostPortsOf(other, member).find((taken) => wanted.includes(taken));
        if (port) return `port ${port} of this machine belongs to pod ${member.config.pod}. Use the pod's network`;
      }
    }
    return undefined;
  }

  private createProcess({ link, network, ports }: MappedImage): SharedProcess {
    const localPorts = ({ metadata: { uid = "" } }: Pod): number[] => [
      ...this.listeningPortsOf(uid),
      ...(this.realPorts.get(uid) ?? []),
    ];
    return new SharedProcess({
      link,
      targetPorts: (pod) => serviceTargetPorts(this.informers(), pod),
      localPorts: network === "pod" ? localPorts : undefined,
      hasOneContainer: network === "pod",
      forwardsUndeclared: (port) => network === "pod" || ports?.[port] !== undefined,
      onListening: () => this.updatePorts(),
    });
  }

  private updatePorts(): void {
    const processes = this.allProcesses();
    const ports = [...processes.map(({ listeningPorts }) => listeningPorts), ...this.realPorts.values()];
    this.watchPorts().setListening(ports.flat());
    for (const shared of processes) shared.updatePorts();
  }

  /** The ports on which the local processes of the pod with this UID listen. */
  listeningPortsOf(uid: string): number[] {
    return this.processesOf(uid).flatMap(({ listeningPorts }) => listeningPorts);
  }

  /** The same, if they have the pod's network. On the host's network, only declared ports are watched. */
  findAllPorts(uid: string): number[] | undefined {
    const processes = this.processesOf(uid);
    const inPodNetworks = this.processesInPodNetworks();
    const areAllSeen = processes.length > 0 && processes.every((shared) => inPodNetworks.includes(shared));
    return areAllSeen ? this.listeningPortsOf(uid) : undefined;
  }

  /** Has the launchers report the ports now, as they do before a sample. */
  async refreshPorts(): Promise<void> {
    const samples = this.processesInPodNetworks().map((shared) => shared.sample());
    if (samples.length === 0) return;
    await Promise.race([Promise.all(samples), sleep(REFRESH_TIMEOUT_MS, undefined, { ref: false })]);
  }

  private processesInPodNetworks(): SharedProcess[] {
    return this.launchers
      .filter(({ network }) => network === "pod")
      .flatMap(({ processes }) => [...processes.values()]);
  }

  /** Lets local processes reach the real containers of a pod at these ports. */
  setRealPorts(uid: string, ports: readonly number[]): void {
    if (ports.length > 0) this.realPorts.set(uid, ports);
    else if (!this.realPorts.delete(uid)) return;
    this.updatePorts();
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

  /** The processes that a fork or a restore starts again. */
  listCopiedProcesses(): LocalProcess[] {
    const copied = this.launchers.filter(({ source }) => source === "option");
    return copied.flatMap(({ processes }) => [...processes.values()].flatMap(({ active }) => active ?? []));
  }

  get hasProcesses(): boolean {
    return this.launchers.some(({ link }) => link.processCount > 0);
  }
}
