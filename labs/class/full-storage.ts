/** Tells a learner what fills their disk budget or their terminal's folders, which `df` in a pod does not show. */

import path from "node:path";
import { PERSISTENT_VOLUMES, type PersistentVolume, PODS } from "../../client/api.js";
import { createDiskFolders } from "../../client/disks/disk-folders.js";
import type { Cluster } from "../../cluster/index.js";
import { VOLUME_FOLDERS } from "../../cluster/state/pod-data.js";
import { readableEntries } from "../../host/files/readable-entries.js";
import { ENTRY_COST } from "../../simulation/files/disk-budget.js";
import type { FullStorage } from "../../ui/protocol/lab.js";
import { type BoardTexts, textsFor } from "../../ui/texts/class.js";
import type { LimitedFolder } from "../laptop/quota.js";
import { type FolderUsage, measureFolder } from "./storage-usage.js";

const MIB = 1024 ** 2;
/** A program removes the file that it could not finish, so writes fail before the limit is reached. */
const FULL_SHARE = 0.8;
const MAX_PLACES = 3;
/** A measurement blocks the whole class, so each is followed by a pause that is this many times as long. */
const PAUSE_FACTOR = 100;

/** A folder two levels below the cluster's, such as `volumes/pvc-1`. */
interface MeasuredDisk extends FolderUsage {
  readonly group: string;
  readonly name: string;
}

interface StorageParts extends Pick<Cluster, "informers"> {
  /** The cluster's state folder. */
  readonly folder: string;
  readonly budgetBytes: number;
  readonly terminalFolders: readonly LimitedFolder[];
}

export interface StorageWatch {
  /** Measures the learner's folders, unless that has just been done. */
  refresh(): void;
  /** Makes the next `refresh` measure. */
  forget(): void;
  /** Describes what was full at the last measurement. */
  describe(language: string): FullStorage[];
}

const toMebibytes = (bytes: number): number => Math.round(bytes / MIB);

/** Names the object that a disk belongs to, and the largest path as its pods see it. */
function locate(
  { folder, informers }: StorageParts,
  { group, name, largest }: MeasuredDisk,
  texts: BoardTexts["storage"],
) {
  if (group === "nodes") return { owner: `node/${name}`, file: `/${largest.join("/")}` };
  if (group === "pods") {
    const pods = informers.informer(PODS).list();
    const { metadata } = pods.find((pod) => pod.metadata.uid === name) ?? {};
    return { owner: metadata ? `pod/${metadata.name} -n ${metadata.namespace}` : texts.deletedPod };
  }
  if (name.startsWith("snapshot_")) return { owner: "VolumeSnapshot" };
  const disks = createDiskFolders(path.join(folder, group));
  const volumes = informers.informer<PersistentVolume>(PERSISTENT_VOLUMES).list();
  const volume = volumes.find((candidate) => disks.find(candidate)?.folder === name);
  if (!volume) return { owner: texts.deletedVolume };
  const claim = volume.status?.phase === "Bound" ? volume.spec.claimRef : undefined;
  return {
    owner: claim ? `pvc/${claim.name} -n ${claim.namespace}` : `pv/${volume.metadata.name}`,
    file: largest.join("/"),
  };
}

function describeBudget(
  parts: StorageParts,
  disks: readonly MeasuredDisk[],
  texts: BoardTexts["storage"],
): FullStorage[] {
  const used = disks.reduce((sum, { bytes }) => sum + bytes, 0);
  if (used < FULL_SHARE * parts.budgetBytes) return [];
  const places = disks
    .filter(({ bytes }) => bytes >= MIB)
    .toSorted((a, b) => b.bytes - a.bytes)
    .slice(0, MAX_PLACES)
    .map((disk) => {
      const { owner, file } = locate(parts, disk, texts);
      return texts.place(owner, toMebibytes(disk.bytes), disk.files, file);
    });
  const summary = texts.budget(toMebibytes(used), toMebibytes(parts.budgetBytes));
  return [{ summary, places, advice: texts.freeBudget, adviceForTeacher: texts.budgetForTeacher }];
}

function describeTerminalFolder(
  limited: LimitedFolder,
  usage: FolderUsage,
  texts: BoardTexts["storage"],
): FullStorage[] {
  const { bytes, files, largest } = usage;
  if (bytes < FULL_SHARE * limited.maxBytes) return [];
  const summary = texts.terminal(toMebibytes(bytes), toMebibytes(limited.maxBytes));
  const place = texts.place(limited.path, toMebibytes(bytes), files, largest.join("/"));
  return [{ summary, places: [place], advice: texts.freeTerminal, adviceForTeacher: texts.terminalForTeacher }];
}

export function watchStorage(parts: StorageParts): StorageWatch {
  const { folder, terminalFolders } = parts;
  let disks: MeasuredDisk[] = [];
  let terminalUsages: FolderUsage[] = [];
  let notBefore = 0;
  return {
    refresh() {
      const start = performance.now();
      if (start < notBefore) return;
      disks = VOLUME_FOLDERS.flatMap((group) =>
        readableEntries(path.join(folder, group)).map((name) => ({
          group,
          name,
          ...measureFolder(path.join(folder, group, name), ENTRY_COST),
        })),
      );
      terminalUsages = terminalFolders.map(({ source }) => measureFolder(source));
      notBefore = start + PAUSE_FACTOR * (performance.now() - start);
    },
    forget() {
      notBefore = 0;
    },
    describe(language) {
      const texts = textsFor(language).storage;
      return [
        ...describeBudget(parts, disks, texts),
        ...terminalUsages.flatMap((usage, i) => describeTerminalFolder(terminalFolders[i], usage, texts)),
      ];
    },
  };
}
