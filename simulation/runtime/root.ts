/** Builds a container's file system from its image, a writable layer and its mounts. */

import { type ImageReference, toReference } from "../../api/machinery/image-reference.js";
import type { ContainerConfig, FileSystemConfig } from "../../containers/contract/index.js";
import { createNvidiaSmi } from "../commands/system/nvidia.js";
import { withSetUpError } from "../errors.js";
import { cgroupVolume } from "../files/cgroup.js";
import { devVolume } from "../files/dev.js";
import type { Disks } from "../files/disks.js";
import type { ProcessFiles } from "../files/files.js";
import { executable, type FolderEntry, file, folder, mergeFolders, nested } from "../files/layer.js";
import { memoryVolume } from "../files/memory.js";
import { createMounts, folderVolume, ROOT_USER } from "../files/mounts.js";
import { type ContainerVolume, DISK_DEVICE, type FolderNode } from "../files/node.js";
import { procVolume, sysVolume } from "../files/proc.js";
import type { FileQuota } from "../files/quota.js";
import { FileTree, type TreeMount } from "../files/tree.js";
import { FileTreeView } from "../files/view.js";
import type { Image } from "../images/image.js";
import type { Kernel } from "../kernel/kernel.js";
import { makeFolders } from "../lib/io/write.js";

const WRITABLE_LAYER_BYTES = 256 * 1024 * 1024;
/** The capacity of the termination log, which is more than the kubelet reads. */
const TERMINATION_LOG_BYTES = 64 * 1024;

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
const withGpuTools = ({ gpus }: Partial<ContainerConfig>, layer: FolderEntry): FolderEntry =>
  gpus?.length
    ? mergeFolders(layer, nested("usr/bin", folder({ "nvidia-smi": executable(createNvidiaSmi(gpus)) })))
    : layer;

export interface ContainerStorage {
  readonly disks: Disks;
  /** The shared quota for in-memory files. */
  readonly quota: FileQuota;
}

/** Follows no links, which makes it cheap enough for every mount of every container. */
export function lookUpFolder(layer: FolderEntry, path: string): "folder" | "missing" | "other" {
  let current = layer;
  for (const name of path.split("/").filter(Boolean)) {
    if (!Object.hasOwn(current.entries, name)) return "missing";
    const entry = current.entries[name];
    if (entry.kind !== "directory") return "other";
    current = entry;
  }
  return "folder";
}

/**
 * Builds the container's file system, as the root user sees it. `writableRoot` shows the same files as `root`, but
 * ignores `readOnlyRootFilesystem`. `start` is in the working directory. `ownMounts` are writable, and end with the
 * container. Throws FileSystemSetUpError.
 */
export function createRootFileSystem(
  config: FileSystemConfig & Partial<ContainerConfig>,
  imageOf: (reference: ImageReference) => Image,
  kernel: Kernel,
  { disks, quota }: ContainerStorage,
): Readonly<Record<"root" | "writableRoot" | "start", ProcessFiles>> & {
  readonly ownMounts: readonly TreeMount[];
  readonly rootQuota: FileQuota | undefined;
} {
  const now = (): number => kernel.options.clock.now();
  const image = imageOf(config.image);
  const layerOf = (name: string): FolderEntry => imageOf(toReference(name)).layer;
  const root: ContainerVolume & { readonly quota?: FileQuota } = config.rootFolder
    ? folderVolume(config.rootFolder, disks)
    : memoryVolume({
        layer: withGpuTools(config, image.layer),
        capacityBytes: WRITABLE_LAYER_BYTES,
        quota,
        device: "overlay",
        type: "overlay",
        now,
      });
  kernel.tasks.mountRoot(root.root as FolderNode);

  const { isPrivileged, hasSeccompFilter, noNewPrivileges, limits, startedAt = 0 } = config;
  const security = { isPrivileged, hasSeccompFilter, noNewPrivileges };
  const procContext = {
    ...security,
    machine: kernel,
    now,
    startedAt,
    limits,
    sysctls: new Map(config.sysctls),
    sharedSysctls: config.sharedSysctls,
    mounts: () => tree.listMounts(),
  };
  const dev = { path: "/dev", volume: devVolume(now, kernel.random, quota) };
  const terminationLog = config.terminationMessagePath
    ? [{ path: config.terminationMessagePath, volume: terminationLogVolume(now) }]
    : [];
  const systemMounts = [
    dev,
    { path: "/proc", volume: procVolume(procContext) },
    { path: "/sys", volume: sysVolume(procContext), readOnly: true },
    { path: "/sys/fs/cgroup", volume: cgroupVolume(procContext), readOnly: true },
    ...terminationLog,
  ];

  const mounts = createMounts(config.mounts, {
    root,
    disks,
    now,
    systemMounts,
    layerOf,
    isImageUnknown: image.isUnknown,
    isForeign: config.isForeign,
  });
  const tree: FileTree = new FileTree(root, mounts, config.isRootReadOnly);
  const files = new FileTreeView(tree, ROOT_USER);
  const writableRoot = new FileTreeView(new FileTree(root, mounts), ROOT_USER);

  // runc creates the working directory before it makes the root read-only, and enters it before it changes the user.
  const workingDir = config.workingDir || image.workingDir || "/";
  withSetUpError("mkdir", workingDir, () => makeFolders(writableRoot, workingDir));
  const start = files.fork();
  withSetUpError("chdir", workingDir, () => start.enter(workingDir));
  return { root: files, writableRoot, start, ownMounts: [dev, ...terminationLog], rootQuota: root.quota };
}
