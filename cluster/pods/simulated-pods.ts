/** The simulated pods: the kubelets, the programs in their containers, and the connections to them. */

import path from "node:path";
import { API_ADDRESS } from "../../api/kinds/networking/networkpolicy/built-in-pods.js";
import type { Container } from "../../api/kinds/schema/api/core.v1.js";
import type { RandomStream } from "../../api/machinery/random-stream.js";
import { NODES, PODS, type Pod } from "../../client/api.js";
import type { Informers } from "../../client/client.js";
import { canAdvance } from "../../client/clock/clock.js";
import type { ActivityTracker, Clock } from "../../client/component/types.js";
import type { DecisionJournal } from "../../client/explanations/journal.js";
import { createLimiter, type Limiter } from "../../client/helpers/limiter.js";
import { isPodReady } from "../../client/helpers/pod-util.js";
import type { Containers, Datagrams, UnsavedData } from "../../containers/contract/index.js";
import type { VolumeScrubber } from "../../controllers/volume/provisioner/directory.js";
import type { VolumeFiles } from "../../diagnosis/context.js";
import type { DnsResponder } from "../../dns/index.js";
import { hasDiskRoom } from "../../host/files/disk-headroom.js";
import type { ProgramOptions } from "../../kubelet/containers/drivers/options.js";
import { API_SERVER, NetworkFaults } from "../../kubelet/faults/network.js";
import { ChangeFolders } from "../../kubelet/folders/change-folders.js";
import { createFolders, type Folders, nodeSysctlsFolder } from "../../kubelet/folders/index.js";
import { emptyDirFolder } from "../../kubelet/folders/paths.js";
import { createKubelet, type Kubelet, type KubeletOptions } from "../../kubelet/index.js";
import type { KubeletEnvironment } from "../../kubelet/launch-config/pod-environment.js";
import { type ContainerLogs, createLogs } from "../../kubelet/logs/index.js";
import type { UsageProvider } from "../../kubelet/metrics/usage.js";
import { resolveImage } from "../../kubelet/pod/identity.js";
import { ProbePauses } from "../../kubelet/prober/pauses.js";
import { createStreamingRuntime } from "../../kubelet/server/streaming.js";
import { TerminationCounts } from "../../kubelet/status-manager/terminations.js";
import { HeldPods } from "../../runtimes/local/held-pods.js";
import { Launchers } from "../../runtimes/local/launchers.js";
import { MappedImages } from "../../runtimes/local/mapped-images.js";
import type { ClusterServices } from "../../runtimes/oci/context.js";
import type { OciRuntime } from "../../runtimes/oci/runtime.js";
import type { StreamingRuntime } from "../../server/transport/streaming-runtime.js";
import type { DiskBudget } from "../../simulation/files/disk-budget.js";
import { type ContainersOptions, createContainers } from "../../simulation/runtime/index.js";
import { type InheritedBudgets, WorkRegistry } from "../../simulation/runtime/work-registry.js";
import { dnsAddress } from "../built-in-objects/bootstrap.js";
import type { Gateways } from "../gateway/index.js";
import type { StartupGate } from "../lifecycle/startup-gate.js";
import type { KubeletServer, KubeletServerOptions } from "../network/kubelet-server.js";
import { createNodeServers, type NodeServers } from "../network/node-servers.js";
import { createPodDnsFactory } from "../network/pod-dns.js";
import { createNetwork, type InProcessListener } from "../network/pod-network.js";
import { DEFAULT_PROGRAM_MEMORY } from "../options/heap-limits.js";
import { markLocalPrograms } from "../state/local-programs-mark.js";
import { refusingHeldPods } from "./held-refusals.js";
import { findKubeletError } from "./kubelet-error.js";
import type { RealImageUsage } from "./real-image-usage.js";
import { withSilentSessions } from "./silent-sessions.js";
import { createVolumeFiles, measureMountedVolume } from "./volume-files.js";
import { createVolumeScrubber } from "./volume-scrubber.js";

interface SimulatedPodsOptions
  extends Omit<KubeletOptions, "programRuntime">,
    Pick<
      ContainersOptions,
      | "isFolderLost"
      | "flushFile"
      | "volumeOwners"
      | "volumeUse"
      | "programs"
      | "findSubstituteServer"
      | "onUnsavedData"
    > {
  readonly clock: Clock;
  readonly activity: ActivityTracker;
  readonly journal: DecisionJournal;
  /** The state folder, or a temporary folder for a cluster in memory. */
  readonly folder: string;
  readonly createRealRuntime?: ((cluster: ClusterServices) => OciRuntime) | undefined;
  readonly realImageUsage?: RealImageUsage | undefined;
  /** The Service CIDR. */
  readonly serviceCidr: string;
  readonly clusterDomain: string;
  /** The cluster DNS address for pods. Default: the tenth address of the Service CIDR. */
  readonly nameServer?: string;
  /** Whether the options have left out the kube-dns Service or the DNS server. */
  readonly omitsKubeDns?: boolean;
  /** Returns the informers. They are resolved lazily because they are created after the pods. */
  informers(): Informers;
  /** The random source for choosing a Service endpoint. */
  readonly random: () => number;
  /** The stream from which each container's own is derived. Default: unpredictable values. */
  readonly randomStreams?: RandomStream;
  readonly inheritedBudgets?: InheritedBudgets | undefined;
  /** The cluster's DNS; undefined if it is off. */
  dns(): Pick<DnsResponder, "podExchange" | "createPodServer"> | undefined;
  readonly usage: UsageProvider;
  /** Creates the tokens that pods find in their volumes. */
  readonly issueToken: KubeletEnvironment["issueToken"];
  /**
   * Whether the pod's service account tokens are available. If they are not, `wake` is called later. If this callback
   * is omitted, tokens are issued on first read.
   */
  hasTokens?(pod: Pod, wake: () => void): boolean;
  /** See `ClusterOptions.programMemory`. */
  readonly programMemory?: number;
  /** See `ClusterOptions.strict`. */
  readonly strict?: boolean;
  /** See `LauncherSettings.savesExecChanges`. */
  readonly savesExecChanges?: boolean;
  /** See `LauncherSettings.sharedDisk`. */
  readonly diskBudget?: DiskBudget;
  /** Every request to a pod or a kubelet waits here. */
  readonly startupGate: Pick<StartupGate, "wait" | "waitForServers" | "waitAsApiServer">;
  /** Returns the API server's listener for pods, or undefined before it has started. */
  apiListener(): InProcessListener | undefined;
  /** How containers report what is not simulated. */
  readonly assumptions?: Pick<ContainersOptions, "listImages" | "onAssumption">;
  readonly gateways?: Pick<Gateways, "findServer" | "gatewayAt">;
  /** How the kubelets authenticate and authorize clients. */
  readonly access: Omit<KubeletServerOptions, "pods">;
  /**
   * Whether another process now runs this pod (by UID) or node (by name), so that its files must be kept. Default:
   * false.
   */
  isRunByOtherProcess?(ownerKind: "pod" | "node", name: string): boolean;
}

type FindExternalProgram = NonNullable<ProgramOptions["externalProgramFor"]>;
type IsElsewhere = NonNullable<SimulatedPodsOptions["isRunByOtherProcess"]>;

export interface SimulatedPods {
  readonly kubelet: Kubelet;
  readonly streamingRuntime: StreamingRuntime;
  /** The same, but partitions treat its connections as the API server's. */
  readonly apiServerRuntime: StreamingRuntime;
  readonly programs: Pick<Containers, "classifyCommand" | "hasUserProgram" | "hasOwnWireProtocol">;
  readonly networkFaults: NetworkFaults;
  /** Connects the API server to webhooks and aggregated APIs. */
  readonly serviceBackends: Pick<StreamingRuntime, "connect" | "explainUnserved">;
  /** Whether the kubelets have resumed all ready pods after a restart or in a fork, and stopped deleted ones. */
  hasResumed(): boolean;
  /** The server of a node's kubelet, for connections from outside of this process. */
  kubeletServer(node: string): KubeletServer;
  /** Opens a UDP port in the cluster's network, for a client outside of it. `address` defaults to the API server's. */
  bindUdp(onMessage: Parameters<Containers["bindUdp"]>[1], address?: string): Datagrams;
  readonly listenOnNodes: NodeServers["listen"];
  /**
   * Registers a callback that can replace the programs of containers that start from now on. Returns a function that
   * unregisters it.
   */
  registerExternalProgram(find: FindExternalProgram): () => void;
  readonly mappedImages: MappedImages;
  readonly heldPods: HeldPods;
  readonly launchers: Launchers;
  readonly workRegistry: WorkRegistry;
  readonly probePauses: ProbePauses;
  /** Lets the copies that pause processes take turns. */
  readonly copyLock: Limiter;
  /** Set only for the `realImages` option. */
  readonly realRuntime: OciRuntime | undefined;
  /** Returns undefined unless the container runs its real image. A mapping or a module takes precedence. */
  realImagesFor(pod: Pod, container: Container): OciRuntime | undefined;
  /** Whether a mapped or real image has a process, which works in real time. */
  hasProcesses(): boolean;
  readonly volumeFiles: VolumeFiles;
  /** Erases the files of a volume that is recycled. */
  readonly scrubVolume: VolumeScrubber;
  readonly diskBudget: DiskBudget | undefined;
  readonly reportedCopyNotices: Set<string>;
  /** Whether a mapped or real image, or a callback that is still registered, serves the pod with this UID. */
  hasExternalProgram(uid: string): boolean;
  /** Clears the cached state of volume, pod and node folders after the folders are replaced. */
  forgetDisks(): void;
  /**
   * Writes the containers' unsaved data and buffered output to the state folder, and returns the failures. Call it
   * before copying the folder.
   */
  readonly flush: Containers["saveData"];
  /** Returns the last lines of a container's log, without starting a deferred program. */
  readonly logTail: ContainerLogs["tail"];
  /** The data that was lost when the kubelets last stopped. */
  lostData(): readonly UnsavedData[];
  stop(): void;
}

const DROPPED_LOG = "mockube drops the output of containers, because its disk is full";

/** The source address of queries from pods, which does not affect the answers. */
const PEER = { address: "127.0.0.1", port: 0 };

/** Wraps `folders` so that those in use by another process are never removed. */
const protectSharedFolders = (folders: Folders, isElsewhere: IsElsewhere): Folders => ({
  ...folders,
  listPodUids: () => folders.listPodUids().filter((uid) => !isElsewhere("pod", uid)),
  remove(ownerKind, name) {
    if (!isElsewhere(ownerKind, name)) folders.remove(ownerKind, name);
  },
});

const protectSharedLogs = (logs: ContainerLogs, isElsewhere: IsElsewhere): ContainerLogs => ({
  ...logs,
  forget(uid) {
    if (!isElsewhere("pod", uid)) logs.forget(uid);
  },
});

/**
 * Creates the check of whether a pod's programs may start. A pod waits for its tokens only if one of its programs does
 * work on startup. Most programs are idle until a client connects.
 */
function createTokenCheck(
  containers: Pick<Containers, "classifyCommand">,
  hasTokens: NonNullable<SimulatedPodsOptions["hasTokens"]>,
): (pod: Pod, wake: () => void) => boolean {
  const runsImmediately = ({ image = "", command, args }: Container): boolean =>
    containers.classifyCommand(resolveImage(image).reference, command, args) === "acts";
  return (pod, wake) => !pod.spec.containers.some(runsImmediately) || hasTokens(pod, wake);
}

const behindGate = (
  runtime: StreamingRuntime,
  gate: Pick<StartupGate, "wait" | "waitForServers">,
): StreamingRuntime => ({
  logs: (pod, ...rest) => gate.wait(pod.uid).then(() => runtime.logs(pod, ...rest)),
  exec: (pod, ...rest) => gate.waitForServers(pod.uid).then(() => runtime.exec(pod, ...rest)),
  attach: (pod, ...rest) => gate.waitForServers(pod.uid).then(() => runtime.attach(pod, ...rest)),
  portForward: (pod, ...rest) => gate.waitForServers(pod.uid).then(() => runtime.portForward(pod, ...rest)),
  connect: (...args) => gate.waitForServers().then(() => runtime.connect(...args)),
});

function withNodeFaults(
  runtime: StreamingRuntime,
  faults: NetworkFaults,
  informers: () => Informers,
): StreamingRuntime {
  const nodeOf = ({ namespace, pod }: { readonly namespace: string; readonly pod: string }): string =>
    informers().informer<Pod>(PODS).get(namespace, pod)?.spec.nodeName ?? "";
  return {
    ...withSilentSessions(runtime, faults, nodeOf),
    findKubeletError: (node) => findKubeletError(informers().informer(NODES).get("", node), faults.isCutOff(node)),
  };
}

const connectFromAnywhere =
  (containers: Pick<Containers, "dial">): StreamingRuntime["connect"] =>
  (address, port, from = API_ADDRESS) =>
    containers.dial(address, port, from);

const connectAsApiServer =
  (containers: Pick<Containers, "dial">, whenStarted: () => Promise<void>): StreamingRuntime["connect"] =>
  (address, port) =>
    whenStarted().then(() => containers.dial(address, port, API_ADDRESS, API_SERVER));

/** A client's request through the API server's proxy waits as its other connections do. */
const connectAsProxy = (containers: Pick<Containers, "dial">, gate: Pick<StartupGate, "waitForServers">) =>
  connectAsApiServer(containers, () => gate.waitForServers());

/** The registered callbacks that can replace the programs of containers. */
class ExternalProgramRegistry {
  /** Each callback, with the UIDs of the pods in which it has replaced a program. */
  private readonly finders = new Map<FindExternalProgram, Set<string | undefined>>();

  /** Returns the first replacement. */
  readonly find: FindExternalProgram = (pod, container) => {
    for (const [finder, uids] of this.finders) {
      const externalProgram = finder(pod, container);
      if (!externalProgram) continue;
      uids.add(pod.metadata.uid);
      return externalProgram;
    }
    return undefined;
  };

  has(uid: string): boolean {
    return [...this.finders.values()].some((uids) => uids.has(uid));
  }

  /** Returns a function that unregisters the callback. */
  register(finder: FindExternalProgram): () => void {
    this.finders.set(finder, new Set());
    return () => void this.finders.delete(finder);
  }
}

type DiskOptions = Pick<
  SimulatedPodsOptions,
  "isFolderLost" | "diskBudget" | "flushFile" | "volumeOwners" | "volumeUse"
>;

function diskGuardsOf({ isFolderLost, diskBudget, flushFile, volumeOwners, volumeUse }: DiskOptions) {
  const hasRoom = (path: string, bytes: number, isFinalSave: boolean) => hasDiskRoom(path, bytes, 0, isFinalSave);
  return { isFolderLost, hasDiskRoom: hasRoom, diskBudget, flushFile, volumeOwners, volumeUse };
}

/**
 * Creates the parts and connects them. They depend on each other in cycles, so some callbacks refer to `kubelet` and
 * `nodeServers`, which are created further down.
 */
export function createSimulatedPods({
  clock,
  activity,
  journal,
  folder,
  serviceCidr,
  clusterDomain,
  nameServer = dnsAddress(serviceCidr),
  informers,
  random,
  dns,
  issueToken,
  hasTokens,
  startupGate,
  apiListener,
  gateways,
  access,
  programs,
  programMemory = DEFAULT_PROGRAM_MEMORY,
  strict,
  usage,
  isRunByOtherProcess = () => false,
  ...options
}: SimulatedPodsOptions): SimulatedPods {
  const networkFaults = new NetworkFaults(API_ADDRESS);
  const network = createNetwork({
    faults: networkFaults,
    informers,
    journal,
    random,
    now: () => clock.now(),
    apiListener,
    podAtAddress: (address) => kubelet.containerAccess.podAt(address),
    dnsAddress: nameServer,
    clusterDomain,
    queryDns: async (message) => dns()?.podExchange(Buffer.from(message), "tcp", PEER),
  });
  const workRegistry = new WorkRegistry(activity, options.inheritedBudgets);
  const containers = createContainers({
    workRegistry,
    clock,
    hasSimulatedClock: canAdvance(clock),
    randomStreams: options.randomStreams,
    stateFolder: folder,
    wake: (address) => kubelet.containerAccess.wakeAddress(address),
    isCertainlyClosed: (address, port) =>
      kubelet.containerAccess.isPortKnown(address, port) || gateways?.gatewayAt(address) !== undefined,
    isReservedPort: (address, port) => mappedImages.reservesPort(() => kubelet.containerAccess.podAt(address), port),
    ...network.runtimeHooks,
    findBuiltInTcpServer: (address, port, from) =>
      network.runtimeHooks.findBuiltInTcpServer(address, port, from) ??
      nodeServers.findHandler(address, port) ??
      gateways?.findServer(address, port),
    findSubstituteServer: options.findSubstituteServer,
    ...options.assumptions,
    serveNames: createPodDnsFactory(dns),
    omittedDnsService: options.omitsKubeDns ? `kube-dns.kube-system.svc.${clusterDomain}` : undefined,
    ...diskGuardsOf(options),
    onUnsavedData: options.onUnsavedData,
    activity,
    programs,
    memoryLimitBytes: programMemory,
    strict,
  });
  const logs = protectSharedLogs(
    createLogs({ folder: path.join(folder, "logs"), now: () => clock.now(), isFolderLost: options.isFolderLost }),
    isRunByOtherProcess,
  );

  const kubeletEnvironment = {
    isPrepared: hasTokens && createTokenCheck(containers, hasTokens),
    renewsTokens: hasTokens !== undefined,
    folders: protectSharedFolders(createFolders(folder, containers), isRunByOtherProcess),
    dns: { address: nameServer, domain: clusterDomain },
    issueToken,
  };
  const terminations = new TerminationCounts();
  const registered = new ExternalProgramRegistry();
  const launchers = new Launchers(() => options.isFolderLost?.() || markLocalPrograms(folder));
  const podFolder = (uid: string): string => kubeletEnvironment.folders.path("pod", uid);
  const mappedImages = new MappedImages(informers, launchers, podFolder);
  const heldPods = new HeldPods(mappedImages, informers, (uid) => registered.has(uid));
  const probePauses = new ProbePauses();
  const realRuntime = options.createRealRuntime?.({
    clock,
    informers,
    containers,
    routing: network.routing,
    isReal: (pod, container) => realImagesFor(pod, container) !== undefined,
    localPrograms: mappedImages,
    podFolder,
    nodeFolder: (name) => nodeSysctlsFolder(folder, name),
  });
  const realImagesFor: SimulatedPods["realImagesFor"] = (pod, container) => {
    const { image = "" } = container;
    options.realImageUsage?.record(pod, image);
    if (!realRuntime?.matches(pod, image) || mappedImages.isMapped(image)) return undefined;
    const isReplaced = containers.hasUserProgram(resolveImage(image).reference) || registered.find(pod, container);
    return isReplaced ? undefined : realRuntime;
  };
  let lostData: readonly UnsavedData[] = [];
  const kubelet: Kubelet = createKubelet({
    ...options,
    serviceCidr,
    networkFaults,
    terminations,
    checkpointsContainers: !options.savesExecChanges,
    programRuntime: {
      containers,
      logs,
      environment: kubeletEnvironment,
      externalProgramFor: (pod, container) =>
        registered.find(pod, container) ?? mappedImages.externalProgramFor(pod, container),
      isMappedImage: mappedImages.isMapped,
      realRuntime,
      probePauses,
      realImagesFor,
      onStopped: (unsaved) => (lostData = unsaved),
      changeFolders: options.savesExecChanges ? new ChangeFolders(kubeletEnvironment.folders) : undefined,
    },
  });

  const serving = createStreamingRuntime({
    containerAccess: kubelet.containerAccess,
    logs,
    containers,
    pod: (namespace, name) => informers().informer<Pod>(PODS).get(namespace, name),
    now: () => clock.now(),
  });
  const gated = behindGate({ ...serving, connect: connectFromAnywhere(containers) }, startupGate);
  const streamingRuntime = withNodeFaults(refusingHeldPods(gated, heldPods, informers), networkFaults, informers);

  const { folders } = kubeletEnvironment;
  const nodeServers = createNodeServers(
    informers,
    { ...access, pods: streamingRuntime },
    {
      clock,
      usage,
      terminations,
      dns: kubeletEnvironment.dns,
      log: serving.logs,
      logFile: logs.readRaw,
      diskUsage: {
        emptyDir: (pod, name) => containers.usedBytes(emptyDirFolder(kubeletEnvironment, pod, name)),
        writableLayer: kubelet.containerAccess.writtenBytes,
        log: logs.size,
      },
      volumeUsedBytes: measureMountedVolume(folders, containers),
    },
  );

  const hasProcesses = (): boolean => mappedImages.hasProcesses || realRuntime?.hasProcesses === true;
  return {
    kubelet,
    streamingRuntime,
    programs: containers,
    networkFaults,
    apiServerRuntime: { ...streamingRuntime, connect: connectAsProxy(containers, startupGate) },
    serviceBackends: {
      connect: connectAsApiServer(containers, () => startupGate.waitAsApiServer()),
      explainUnserved: streamingRuntime.explainUnserved,
    },
    workRegistry,
    hasResumed: () =>
      informers()
        .informer<Pod>(PODS)
        .list()
        .filter(isPodReady)
        .every(({ metadata }) => !metadata.deletionTimestamp && kubelet.containerAccess.hasResumed(metadata.uid ?? "")),
    kubeletServer: nodeServers.forNode,
    bindUdp: (onMessage, address = API_ADDRESS) => containers.bindUdp(address, onMessage),
    listenOnNodes: nodeServers.listen,
    registerExternalProgram: (find) => registered.register(find),
    hasExternalProgram: (uid) => registered.has(uid) || mappedImages.serves(uid) || realRuntime?.serves(uid) === true,
    mappedImages,
    heldPods,
    launchers,
    probePauses,
    copyLock: createLimiter(),
    realRuntime,
    realImagesFor,
    hasProcesses,
    volumeFiles: createVolumeFiles({ stateFolder: folder, folders, containers, informers, hasProcesses }),
    scrubVolume: createVolumeScrubber({ stateFolder: folder, folders, containers, informers }),
    reportedCopyNotices: new Set(),
    diskBudget: options.diskBudget,
    forgetDisks: () => containers.forgetDisks(),
    flush(saveOptions) {
      const unsaved = containers.saveData(saveOptions);
      logs.flush();
      return unsaved;
    },
    logTail: (...args) => logs.tail(...args) || (hasDiskRoom(folder, 1) ? "" : DROPPED_LOG),
    lostData: () => lostData,
    stop() {
      network.stop();
      logs.stop();
    },
  };
}
