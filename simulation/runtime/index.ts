/** The container runtime for the kubelet: makes containers from images and starts their programs. */

import type { ImageReference } from "../../api/machinery/image-reference.js";
import type { RandomStream } from "../../api/machinery/random-stream.js";
import { resultOrError } from "../../api/machinery/unless-throws.js";
import type {
  ContainerConfig,
  Containers,
  NetworkStack,
  OnDenied,
  UnsavedData,
} from "../../containers/contract/index.js";
import { FileSystemSetUpError } from "../errors.js";
import { type DiskGuards, Disks } from "../files/disks.js";
import { emptyFolder } from "../files/empty-folder.js";
import { changeVolumeGroup, folderVolume, resolveHostPath } from "../files/mounts.js";
import { clusterFileLimits, FileQuota } from "../files/quota.js";
import { resetSharedFile, storeSharedFile } from "../files/shared-file.js";
import { laptopImage } from "../images/catalogue/laptop.js";
import { type Image, resolveCommand } from "../images/image.js";
import { imageOf as ourImageOf } from "../images/index.js";
import { DataSaves } from "../kernel/checkpoint/save-hooks.js";
import { Kernel } from "../kernel/kernel.js";
import { MemoryPool } from "../kernel/memory.js";
import type { VirtualNetworkOptions } from "../kernel/network/routes.js";
import { VirtualNetwork } from "../kernel/network/virtual-network.js";
import type { KernelClock } from "../kernel/options.js";
import { PidNamespaces } from "../kernel/pids.js";
import type { Program } from "../kernel/program.js";
import { type ClusterActivity, NO_ACTIVITY } from "../kernel/scheduling/cluster-activity.js";
import { TimeSlicer } from "../kernel/scheduling/turns.js";
import { ContainerWork } from "../kernel/scheduling/work.js";
import { isInternetHost } from "../kernel/supervision/knowledge.js";
import { createUserImageLookup } from "../modules/index.js";
import { RealTimeMeter } from "../modules/real-time.js";
import type { Programs } from "../modules/types.js";
import type {} from "./contract-types.js";
import { classifyCommand, isNoOp } from "./idle/classify.js";
import { createRootFileSystem, lookUpFolder } from "./root.js";
import { startContainer } from "./start.js";
import { WorkRegistry } from "./work-registry.js";

export interface ContainersOptions extends VirtualNetworkOptions, Omit<DiskGuards, "hasDiskRoom"> {
  /** Whether pods may write this much to the host's disk. Default: until the disk is full. */
  readonly hasDiskRoom?: (path: string, bytes: number, isFinalSave: boolean) => boolean;
  readonly clock: KernelClock;
  /** The stream from which each container's own is derived. Default: unpredictable values. */
  readonly randomStreams?: RandomStream | undefined;
  /** The state folder, which contains the mounted folders. */
  readonly stateFolder: string;
  /** Called if a server that was told to exit cannot save its data, unless the whole cluster is stopping. */
  readonly onUnsavedData?: (unsaved: UnsavedData) => void;
  /** Sends a DNS query on behalf of the client at `from`. */
  ask(message: Uint8Array, from: string, onDenied?: OnDenied, server?: string): ReturnType<NetworkStack["ask"]>;
  /** Creates the DNS server for a pod that runs CoreDNS. */
  readonly serveNames?: NetworkStack["serveNames"];
  readonly omittedDnsService?: NetworkStack["omittedDnsService"];
  /** Where containers report their work. */
  readonly activity?: ClusterActivity;
  readonly workRegistry?: WorkRegistry;
  /** How many bytes the programs of all containers may buffer together; unlimited when absent. */
  readonly memoryLimitBytes?: number;
  /** The user's own programs. */
  readonly programs?: Programs;
  /** If true, a command that mockube cannot simulate fails instead of being skipped. */
  readonly strict?: boolean | undefined;
  readonly listImages?: ContainerConfig["listImages"];
  readonly onAssumption?: ContainerConfig["onAssumption"];
  /** Makes every container a learner's workstation, with these extra commands. */
  readonly laptopCommands?: Readonly<Record<string, Program>>;
}

/** Creates the container runtime that all nodes of a cluster share. */
export function createContainers({
  clock,
  hasSimulatedClock,
  randomStreams,
  stateFolder,
  isFolderLost,
  hasDiskRoom,
  onUnsavedData,
  diskBudget,
  flushFile,
  volumeOwners,
  volumeUse,
  ask,
  serveNames,
  omittedDnsService,
  activity = NO_ACTIVITY,
  workRegistry = new WorkRegistry(activity),
  programs,
  laptopCommands,
  listImages,
  onAssumption,
  strict = false,
  memoryLimitBytes = Number.POSITIVE_INFINITY,
  ...network
}: ContainersOptions): Containers {
  const podNetwork = new VirtualNetwork(network);
  const dataSaves = new DataSaves(onUnsavedData);
  const kernelOptions = {
    clock,
    turns: new TimeSlicer(activity),
    memory: new MemoryPool(memoryLimitBytes),
    dataSaves,
    killsSingleProcess: laptopCommands !== undefined,
  };

  const openDisks = (): Disks =>
    new Disks(stateFolder, () => clock.now(), undefined, {
      isFolderLost,
      hasDiskRoom: (path, bytes) => hasDiskRoom?.(path, bytes, dataSaves.isFinal) ?? true,
      diskBudget,
      flushFile,
      volumeOwners,
      hasSimulatedClock,
      volumeUse,
    });
  let disks = openDisks();
  let pidNamespaces = new PidNamespaces(() => clock.now());
  /** Containers resume with their old `runId` after a snapshot is restored, and must not repeat their random values. */
  let resumeCount = 0;
  const quota = new FileQuota(clusterFileLimits(memoryLimitBytes));

  const findUserImage = programs && createUserImageLookup(programs);
  const workstationImage = laptopCommands && laptopImage(laptopCommands);
  const resolveImage = (name: ImageReference): Image => workstationImage ?? findUserImage?.(name) ?? ourImageOf(name);
  const networkStackOf = (address: string, ports?: readonly number[]): NetworkStack =>
    podNetwork.createStack(address, (message, ...rest) => ask(message, address, ...rest), ports);

  return {
    classifyCommand(name, command, args, context = {}) {
      const image = resolveImage(name);
      const activity = classifyCommand(image, resolveCommand(image, command, args), context);
      // Start an unsimulated command immediately if strict mode must report its failure, or if a user's program
      // replaces it.
      return activity === "none" && (strict || image.main) ? "acts" : activity;
    },
    isNoOp: (name, command) => isNoOp(resolveImage(name), command),
    isStrict: strict,
    isOnInternet: isInternetHost,
    hasUserProgram: (name) => findUserImage?.(name) !== undefined,
    hasOwnWireProtocol: (name) => resolveImage(name).hasOwnWireProtocol === true,
    portsOf: (name) => resolveImage(name).idleServer?.ports ?? [],
    lookUpFolder: (image, path) => lookUpFolder(resolveImage(image).layer, path),
    start(config) {
      const random = randomStreams?.derive(`${resumeCount}/${config.runId}`);
      const stack = networkStackOf(config.address, config.ports);
      const networkStack: NetworkStack = {
        ...(config.wrapNetwork?.(stack) ?? stack),
        listen(...args) {
          const close = stack.listen(...args);
          config.onListen?.();
          return close;
        },
        ...(serveNames ? { serveNames } : {}),
        ...(omittedDnsService ? { omittedDnsService } : {}),
      };
      return workRegistry.register(config, (work) => {
        const meter = config.externalProgram || findUserImage?.(config.image) ? new RealTimeMeter(work) : undefined;
        return startContainer(
          { ...config, listImages, onAssumption },
          resolveImage,
          {
            ...kernelOptions,
            work,
            onBusyChange: meter?.setBusy.bind(meter),
            network: networkStack,
            isStrict: strict,
            random,
          },
          { disks, quota },
          pidNamespaces,
        );
      });
    },
    usedBytes: (folder) => disks.usedBytes(folder),
    remeasure(folder) {
      const { disk, path } = disks.locate(folder);
      return disk.remeasure(path);
    },
    emptyFolder: (folder, discard) => emptyFolder(folder, discard, disks),
    ensureVolumeSource: (source) => void folderVolume(source, disks),
    changeVolumeGroup: (source, gid, policy) => changeVolumeGroup(source, gid, policy, disks),
    tryFileSystem(config) {
      const network = podNetwork.createStack("", async () => undefined);
      const kernel = new Kernel({ ...kernelOptions, hostname: "", network, work: new ContainerWork(NO_ACTIVITY) });
      const create = () => void createRootFileSystem(config, resolveImage, kernel, { disks, quota: new FileQuota({}) });
      return resultOrError(FileSystemSetUpError, create);
    },
    resetSharedFile: (source) => resetSharedFile(source, disks),
    storeSharedFile: (source) => storeSharedFile(source, disks),
    hostPath: (folder, path) => disks.hostPath(folder, path),
    readStoredLink: (hostPath) => disks.readStoredLink(hostPath),
    saveData: (options) => (options?.isFinal ? dataSaves.runAsFinal(() => dataSaves.saveAll()) : dataSaves.saveAll()),
    forgetDisks() {
      disks = openDisks();
      diskBudget?.forget();
    },
    forgetProcesses() {
      resumeCount++;
      pidNamespaces = new PidNamespaces(() => clock.now());
    },
    connect: (address, port, from) => podNetwork.connect(address, port, from),
    dial: (...args) => podNetwork.dial(...args),
    networkStackOf,
    resolveMount: (mount) => resolveHostPath(mount, disks),
    findListeners: (address) => podNetwork.findListeners(address),
    relayUdp: (relay) => podNetwork.relayUdp(relay),
    bindUdp: (address, onMessage) => podNetwork.bindUdp(address, onMessage),
  };
}
