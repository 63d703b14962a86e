import type { ImageReference } from "../../api/machinery/image-reference.js";
import type { NetworkAddress } from "./attempts.js";
import type { CommandContext, ProgramActivity } from "./classification.js";
import type { ContainerConfig, FileSystemConfig } from "./config.js";
import type { Errno } from "./errno.js";
import type { Connected, RelayedUdp, UdpRelay } from "./network.js";
import type { Datagrams, NetworkStack } from "./network-stack.js";
import type { RunningContainer } from "./running.js";
import type { FileSource, FolderSource, GroupChangePolicy, Mount, SetUpError } from "./volume-sources.js";

/** What is known of images and commands without running them. */
interface ImageKnowledge {
  /** Decides when the program of a container with this image and command must start. */
  classifyCommand(
    image: ImageReference,
    command: readonly string[] | undefined,
    args: readonly string[] | undefined,
    context?: CommandContext,
  ): ProgramActivity;
  /** Whether a command is certain to succeed in this image without doing anything. */
  isNoOp(image: ImageReference, command: readonly string[]): boolean;
  /** Whether a failure counts even if it may be due to something that is not simulated. */
  readonly isStrict: boolean;
  /** Whether a host name is on the public internet, so that the result of a request to it is unknown. */
  isOnInternet(host: string): boolean;
  /** Whether the user has registered a program for the image. */
  hasUserProgram(image: ImageReference): boolean;
  /** See `Image.hasOwnWireProtocol`. */
  hasOwnWireProtocol(image: ImageReference): boolean;
  /** The ports that an image's simulated servers listen on. */
  portsOf(image: ImageReference): readonly number[];
  /** What the image has at a path. `other` is a file or a link, at the path or on the way to it. */
  lookUpFolder(image: ImageReference, path: string): "folder" | "missing" | "other";
}

/** The volumes' files on the host. */
interface VolumeOperations {
  /** The bytes used by a volume's folder on the host. */
  usedBytes(folder: string): number;
  /**
   * Updates and returns `usedBytes`, after a real program has written to the folder. Undefined if the folder has too
   * many files to be measured. Throws SystemError.
   */
  remeasure(folder: string): number | undefined;
  /**
   * Removes everything in a volume's folder, without following the links in it. The folder keeps its owner, mode and
   * mounts. `discard` must remove a subfolder of the host, and may move it to `trash` first. Throws SystemError.
   */
  emptyFolder(folder: string, discard: (hostPath: string, trash: string) => void): void;
  /** Creates a volume's folder or file if it is missing, as mounting it would. Throws SystemError. */
  ensureVolumeSource(source: FolderSource): void;
  /**
   * Applies an fsGroup to a volume, which replaces the source's own `group`. Returns the group of the volume's root
   * afterwards. Throws SystemError.
   */
  changeVolumeGroup(source: FolderSource, gid: number, policy: GroupChangePolicy): number;
  /**
   * Sets up a container's file system as `start` does, and discards it. The subPath folders and mount points that this
   * creates in volumes remain.
   */
  tryFileSystem(config: FileSystemConfig): SetUpError | undefined;
  /** Returns where the mount of a folder is on the host, after its links and its subPath. Throws SystemError. */
  resolveMount(mount: Mount): string | undefined;
  /** Discards the changes to a shared file. */
  resetSharedFile(source: FileSource): void;
  /** Makes sure that a shared file is at its `sharedPath`, for a real container to mount. Throws SystemError. */
  storeSharedFile(source: FileSource): void;
  /**
   * Maps a path within a volume's folder to a host path, escaping names that the host cannot store. Creates nothing,
   * and does not follow links.
   */
  hostPath(folder: string, path: string): string;
  /** Returns the target of a symbolic link that a volume stores as an empty file, as it does on Windows. */
  readStoredLink(hostPath: string): string | undefined;
  /**
   * Clears cached information about volume folders. Call this after the folders have been replaced on the host, while
   * no container is running.
   */
  forgetDisks(): void;
}

/** The pods' network, for clients outside containers. */
interface NetworkOperations {
  /**
   * Connects to a pod's port from the address `from`, or by default from within the pod. Throws SystemError
   * ECONNREFUSED or EHOSTUNREACH.
   */
  connect(address: string, port: number, from?: string): Promise<Connected>;
  /**
   * Connects from the address `from` to a pod or Service. Throws SystemError ECONNREFUSED or EHOSTUNREACH, or ETIMEDOUT
   * immediately if the packets would be dropped. `party` is the client as partitions see it, if that is not `from`.
   */
  dial(address: string, port: number, from: string, party?: string): Promise<Connected>;
  /** The network as the pod at an address sees it. */
  networkStackOf(address: string): NetworkStack;
  /** Lists the TCP sockets of a pod's started programs. Undefined if it may accept connections on other ports too. */
  findListeners(address: string): readonly NetworkAddress[] | undefined;
  /** Binds an ephemeral UDP port at an address that belongs to no container. */
  bindUdp(address: string, onMessage: (message: Uint8Array, from: NetworkAddress) => void): Datagrams;
  /** Exchanges datagrams with real pods. */
  relayUdp(relay: UdpRelay): RelayedUdp;
}

/** A pod whose program could not write the data that it holds in memory to its volume. */
export interface UnsavedData {
  /** As `namespace/name`. */
  readonly pod: string;
  readonly error: Error & { readonly code: Errno };
}

/** The runtime of all containers of a cluster. */
export interface Containers extends ImageKnowledge, VolumeOperations, NetworkOperations {
  /**
   * Starts a container. Throws a `SetUpError`, or SystemError if its program cannot start.
   */
  start(config: ContainerConfig): RunningContainer;
  /**
   * Lets programs save the data that they hold in memory, and returns the failures. Call it before stopping or copying
   * the cluster. Before a stop, pass `isFinal`, so that they may use part of the host disk's headroom.
   */
  saveData(options?: { readonly isFinal: boolean }): readonly UnsavedData[];
  /**
   * Discards the shared PID namespaces, so that restarted containers get new ones. Call it only after all processes
   * have exited.
   */
  forgetProcesses(): void;
}
