/** Lists the processes, mounts and folders that should not exist. Some go a moment after their owner, so callers poll. */
import { existsSync, readdirSync } from "node:fs";
import path from "node:path";
import { WORK_FOLDER_PREFIX } from "../../../runtimes/oci/names.js";
import type { Machine, MachineProcess } from "./machine.js";
import { findServers } from "./processes.js";
import type { Server } from "./servers.js";

export interface Inventory {
  /** Those of the cluster and of its forks. */
  readonly servers: readonly Server[];
  readonly pods: number;
  /** The remaining fields describe only the cluster, whose files are in the state folder. */
  readonly podUids: readonly string[];
  readonly volumes: readonly string[];
  readonly volumeSnapshots: number;
}

const VOLUME_SNAPSHOT_PREFIX = "snapshot_";

const list = (folder: string): string[] =>
  existsSync(folder) ? readdirSync(folder).map((name) => path.join(folder, name)) : [];
const startingWith = (prefix: string, files: readonly string[]): string[] =>
  files.filter((file) => path.basename(file).startsWith(prefix));
const describe = ({ pid, args }: MachineProcess): string =>
  `process ${pid} (${args.join(" ").replace(/\s+/g, " ").slice(0, 80)})`;
const beyond = (count: number, what: string, found: readonly string[]): string[] =>
  found.length > count ? [`${found.length} ${what} instead of ${count}`] : [];

export function leftoversWhileRunning(machine: Machine, inventory: Inventory): string[] {
  const processes = machine.processes();
  const servers = [...findServers(machine)].filter(([run]) => !inventory.servers.some((known) => known.run === run));
  const workFolders = startingWith(WORK_FOLDER_PREFIX, list(machine.state));
  const work = workFolders.flatMap(list);
  const unowned = (folder: string, owners: readonly string[]): string[] =>
    list(path.join(machine.state, folder)).filter((file) => !owners.some((owner) => file.includes(owner)));
  const volumeSnapshots = startingWith(VOLUME_SNAPSHOT_PREFIX, list(path.join(machine.state, "volumes")));
  const sharedMemories = machine.mounts().filter((point) => !point.startsWith(machine.store));
  return [
    ...servers.map(([, server]) => `a server that no pod reports, ${describe(server)}`),
    ...processes.filter(({ parentPid }) => parentPid === 1).map((each) => `the orphaned ${describe(each)}`),
    ...processes.filter(({ isStopped }) => isStopped).map((each) => `the stopped ${describe(each)}`),
    ...beyond(1, "work folders", workFolders),
    ...beyond(inventory.pods, "folders of sandboxes", startingWith("pod-", work)),
    ...beyond(inventory.pods, "mounts of sandboxes", sharedMemories),
    ...unowned("pods", inventory.podUids),
    ...unowned("nodes/.used-volumes", [...inventory.volumes, VOLUME_SNAPSHOT_PREFIX, ".disks"]),
    ...unowned("volumes", [...inventory.volumes, VOLUME_SNAPSHOT_PREFIX, ".disks"]),
    ...beyond(inventory.volumeSnapshots, "folders of VolumeSnapshots", volumeSnapshots),
  ];
}

export const leftoversAfterStop = (machine: Machine, killedPids: readonly number[]): string[] => [
  ...machine.processes().map(describe),
  ...machine.mounts().map((point) => `the mount ${point}`),
  ...startingWith(WORK_FOLDER_PREFIX, list(machine.state)),
  ...list(machine.temporary).filter((file) => !killedPids.some((pid) => file.includes(`/mockube-${pid}-`))),
];
