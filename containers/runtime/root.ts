/** Builds a container's file system from its image, a writable layer and its mounts. */
import type { ContainerConfig, Mount, MountFailure } from "../container.js";
import { MountError } from "../errors.js";
import { cgroupVolume } from "../files/cgroup.js";
import { devVolume } from "../files/dev.js";
import type { Disks } from "../files/disks.js";
import type { ProcessFiles } from "../files/files.js";
import { executable, type FolderEntry, file, folder, mergeFolders, nested } from "../files/layer.js";
import { memoryVolume } from "../files/memory.js";
import { createMounts } from "../files/mounts.js";
import { type ContainerVolume, DISK_DEVICE, type FolderNode } from "../files/node.js";
import { procVolume, sysVolume } from "../files/proc.js";
import type { FileQuota } from "../files/quota.js";
import { FileTree } from "../files/tree.js";
import { FileTreeView } from "../files/view.js";
import type { Kernel } from "../kernel/kernel.js";
import { createNvidiaSmi } from "../shell/system/nvidia.js";

const WRITABLE_LAYER_BYTES = 256 * 1024 * 1024;
/** The capacity of the termination log, which is more than the kubelet reads. */
const TERMINATION_LOG_BYTES = 64 * 1024;
const ROOT_USER = { uid: 0, gid: 0, groups: [] };

/** The type of the file at a path in the image, ignoring mounts. */
export const imageFileKind = (layer: FolderEntry, path: string): ReturnType<ProcessFiles["kind"]> =>
  new FileTreeView(new FileTree(memoryVolume({ layer, capacityBytes: 0, now: () => 0 })), ROOT_USER).kind(path);

/** Creates a volume that holds only the file for the container's termination message. */
function terminationLogVolume(now: () => number): ContainerVolume {
  const { root, ...volume } = memoryVolume({
    layer: folder({ file: file("", { mode: 0o666 }) }),
    capacityBytes: TERMINATION_LOG_BYTES,
    ...DISK_DEVICE,
    now,
  });
  return { ...volume, root: root.child("file") as ContainerVolume["root"] };
}

/** Adds `nvidia-smi` to the image of a container that has GPUs. */
const withGpuTools = ({ gpus }: ContainerConfig, layer: FolderEntry): FolderEntry =>
  gpus?.length
    ? mergeFolders(layer, nested("usr/bin", folder({ "nvidia-smi": executable(createNvidiaSmi(gpus)) })))
    : layer;

export interface ContainerStorage {
  readonly disks: Disks;
  /** The shared quota for in-memory files. */
  readonly quota: FileQuota;
}

/** Mounts volumes on a temporary copy of an image, for the entries that this creates in them. */
export function createMountPoints(
  image: string,
  mounts: readonly Mount[],
  layerOf: (image: string) => FolderEntry,
  disks: Disks,
): MountFailure | undefined {
  const { now } = disks;
  const root = memoryVolume({ layer: layerOf(image), capacityBytes: WRITABLE_LAYER_BYTES, now });
  try {
    createMounts(mounts, { root, disks, now, layerOf });
    return undefined;
  } catch (error) {
    if (error instanceof MountError) return error;
    throw error;
  }
}

/**
 * Builds the container's file system, as the root user sees it. `writableRoot` shows the same files as `root`, but
 * ignores `readOnlyRootFilesystem`. Throws if a volume cannot be mounted.
 */
export function createRootFileSystem(
  config: ContainerConfig,
  layerOf: (image: string) => FolderEntry,
  kernel: Kernel,
  { disks, quota }: ContainerStorage,
): { readonly root: ProcessFiles; readonly writableRoot: ProcessFiles } {
  const now = (): number => kernel.now();
  const root = memoryVolume({
    layer: withGpuTools(config, layerOf(config.image)),
    capacityBytes: WRITABLE_LAYER_BYTES,
    quota,
    device: "overlay",
    type: "overlay",
    now,
  });
  kernel.root = root.root as FolderNode;

  const { isPrivileged, hasSeccompFilter, noNewPrivileges, limits, startedAt } = config;
  const security = { isPrivileged, hasSeccompFilter, noNewPrivileges };
  const procContext = {
    ...security,
    machine: kernel,
    now,
    startedAt,
    limits,
    sysctls: new Map(config.sysctls),
    mounts: () => tree.listMounts(),
  };
  const systemMounts = [
    { path: "/dev", volume: devVolume(now, quota) },
    { path: "/proc", volume: procVolume(procContext) },
    { path: "/sys", volume: sysVolume(procContext), readOnly: true },
    { path: "/sys/fs/cgroup", volume: cgroupVolume(procContext), readOnly: true },
    ...(config.terminationMessagePath
      ? [{ path: config.terminationMessagePath, volume: terminationLogVolume(now) }]
      : []),
  ];

  const mounts = createMounts(config.mounts, { root, disks, now, systemMounts, layerOf });
  const tree: FileTree = new FileTree(root, mounts, config.isRootReadOnly);
  return {
    root: new FileTreeView(tree, ROOT_USER),
    writableRoot: new FileTreeView(new FileTree(root, mounts), ROOT_USER),
  };
}
