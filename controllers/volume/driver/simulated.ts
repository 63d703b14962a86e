/** Turns the driver models of models.ts into working drivers that store each volume in a directory. */
import { existsSync } from "node:fs";
import type { PersistentVolume } from "../../../client/api.js";
import { PROVISIONED_BY } from "../../../client/disks/disk-identity.js";
import { quantityToNumber } from "../amount.js";
import { hasAnnotation } from "../api.js";
import { volumeCapacity } from "../match.js";
import type { VolumeDirectories } from "../provisioner/directory.js";
import type { ContentSource, SnapshotStorage, TakenSnapshot, VolumeDriver, VolumeDriverLookup } from "./driver.js";
import { DriverError } from "./errors.js";
import { type DriverModel, findDriverModel } from "./models.js";

/** Creates the simulated drivers. `localPathRoot` is the node directory in which local-path creates volumes. */
export function createSimulatedDrivers(directories: VolumeDirectories, localPathRoot?: string): VolumeDriverLookup {
  const cache = new Map<string, VolumeDriver>();
  return (name) => {
    const existing = cache.get(name ?? "");
    if (existing) return existing;
    const model = findDriverModel(name);
    if (!model) return undefined;
    const driver = createDriver(model, directories, localPathRoot);
    cache.set(model.name, driver);
    return driver;
  };
}

/** The folder to copy for a clone or a snapshot. */
function folderToCopy({ disks }: VolumeDirectories, volume: PersistentVolume): string {
  const { folder, path } = disks.assign(volume);
  if (path) throw new DriverError("FailedPrecondition", "mockube cannot copy an NFS export that is inside another one");
  disks.assertPresent(folder);
  return folder;
}

/** Creates a volume's directory. If `source` is set, copies that volume's or snapshot's files into it. */
async function populate(
  directories: VolumeDirectories,
  name: string,
  source: ContentSource | undefined,
): Promise<void> {
  const { snapshots } = directories;
  if (!source) await directories.create(name);
  else if ("volume" in source) await snapshots.copy(folderToCopy(directories, source.volume), name);
  else if (snapshots.find(source.snapshot)) await snapshots.restore(source.snapshot, name);
  else throw new DriverError("NotFound", `snapshot ${JSON.stringify(source.snapshot)} does not exist`);
}

/** Creates a driver's snapshot storage, in which a snapshot is ready as soon as it is taken. */
function createSnapshotStorage(
  directories: VolumeDirectories,
  handleOf: NonNullable<DriverModel["snapshotHandle"]>,
): SnapshotStorage {
  const { snapshots } = directories;
  return {
    async take({ name, volume, parameters, now }) {
      const handle = handleOf(name, parameters);
      const existing = snapshots.find(handle);
      if (existing) return existing as TakenSnapshot;
      const taken: TakenSnapshot = { handle, size: Math.ceil(quantityToNumber(volumeCapacity(volume))), created: now };
      await snapshots.take(handle, folderToCopy(directories, volume), taken);
      return taken;
    },
    find: async (handle) => snapshots.find(handle) as TakenSnapshot | undefined,
    delete: async (handle) => snapshots.remove(handle),
  };
}

function createDriver(model: DriverModel, directories: VolumeDirectories, localPathRoot?: string): VolumeDriver {
  const { name, podName, isCsi, isOnOneNode, supportsCloning, requiresAttach, expand, modify, snapshotHandle } = model;
  return {
    name,
    podName,
    isCsi,
    isOnOneNode,
    supportsCloning,
    async provision(request) {
      const provisioned = model.provision(request, localPathRoot);
      await populate(directories, request.name, request.source);
      // A new ext file system has a `lost+found` directory, created by mke2fs. Simulate that, because some databases
      // refuse to initialize in a directory that contains it.
      if (!request.source && provisioned.fsType?.startsWith("ext")) await directories.createLostAndFound(request.name);
      return provisioned;
    },
    async delete(volume) {
      // A driver that does not attach volumes, such as one for NFS, deletes only volumes that it provisioned. It never
      // deletes an existing share.
      if (requiresAttach || hasAnnotation(volume, PROVISIONED_BY)) await directories.removeDisk(volume);
    },
    async discard(volumeName) {
      if (existsSync(directories.path(volumeName))) await directories.remove(volumeName);
    },
    // The volume is a directory, so attaching needs no work and gives the node no parameters.
    ...(requiresAttach && { attach: async () => ({}), detach: async () => {} }),
    ...(expand && { expand: async (request) => expand(request) }),
    ...(modify && { modify: async (volume, parameters) => modify(volume, parameters) }),
    ...(snapshotHandle && { snapshots: createSnapshotStorage(directories, snapshotHandle) }),
  };
}
