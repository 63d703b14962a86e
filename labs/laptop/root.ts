/**
 * The file system of a learner's machine outside the home folder. It is on disk, so an answer below /opt or /tmp survives
 * a crash. Only the programs come from the image, read-only, so a learner cannot replace one that a check calls.
 */

import { existsSync } from "node:fs";
import { mkdir, rm, symlink, writeFile } from "node:fs/promises";
import path from "node:path";
import type { ContainerConfig, FolderSource, Mount } from "../../containers/contract/index.js";
import { renameWithRetries } from "../../host/files/rename.js";
import { tryCall } from "../../simulation/errors.js";
import type { ProcessFiles } from "../../simulation/files/files.js";
import type { LayerEntry } from "../../simulation/files/layer.js";
import { laptopImage } from "../../simulation/images/catalogue/laptop.js";
import { PACKAGE_FOLDER } from "../../simulation/kernel/supervision/real-image.js";

export const MAX_ROOT_BYTES = 256 * 1024 * 1024;
/** Maps each mount point to its folder in the image. */
const PROGRAM_FOLDERS = { usr: "usr", bin: "usr/bin", sbin: "usr/sbin", lib: "usr/lib" };
/** /etc and /home are mount points so that they cannot be replaced by files, which would fail the mounts below them. */
const WRITABLE_MOUNTS = ["etc", "home", "usr/local"];
const LOCAL_PROGRAMS = ["apt", "apt-get", "kubectl", "mockube"].map((name): [string, LayerEntry] => [
  `usr/local/bin/${name}`,
  { kind: "link", target: `../../bin/${name}` },
]);
/** On Windows, creating a symbolic link needs a privilege. */
const HOST_HAS_LINKS = process.platform !== "win32";

/** Returns the folder that belongs to a home folder, which is `homes/ID` in the class's folder. */
export const rootFolderOf = (home: string): string => path.join(home, "../../roots", path.basename(home));

async function writeEntry(file: string, entry: LayerEntry): Promise<void> {
  if (entry.kind === "file") await writeFile(file, entry.content);
  if (entry.kind === "link" && HOST_HAS_LINKS) await symlink(entry.target, file);
  if (entry.kind !== "directory") return;
  await mkdir(file);
  for (const [name, child] of Object.entries(entry.entries)) await writeEntry(path.join(file, name), child);
}

const entriesOnDisk = (): [string, LayerEntry][] => [
  ...Object.entries(laptopImage({}).layer.entries).filter(([name]) => !(name in PROGRAM_FOLDERS)),
  ...LOCAL_PROGRAMS,
];

/** Gives the files of a new root the image's modes, such as 1777 for /tmp, which they must not have on the host. */
export function setImageModes(files: ProcessFiles, entries = entriesOnDisk(), parent = ""): void {
  for (const [name, entry] of entries) {
    if ("mode" in entry) files.setMode(`${parent}/${name}`, entry.mode);
    if (entry.kind === "directory") setImageModes(files, Object.entries(entry.entries), `${parent}/${name}`);
  }
}

/** Creates the links that `makeRoot` could not, in the form in which volumes store them. */
export function addMissingLinks(files: ProcessFiles, entries = entriesOnDisk(), parent = ""): void {
  if (HOST_HAS_LINKS) return;
  for (const [name, entry] of entries) {
    if (entry.kind === "link") tryCall(() => files.makeLink(`${parent}/${name}`, entry.target));
    if (entry.kind === "directory") addMissingLinks(files, Object.entries(entry.entries), `${parent}/${name}`);
  }
}

/** Creates the folder with the image's files. Returns false if it exists already. */
export async function makeRoot(folder: string): Promise<boolean> {
  if (existsSync(folder)) return false;
  const staging = `${folder}.new`;
  await rm(staging, { recursive: true, force: true });
  for (const name of ["bin", "lib", "sbin", "share"])
    await mkdir(path.join(staging, "usr/local", name), { recursive: true });
  for (const [name, entry] of entriesOnDisk()) await writeEntry(path.join(staging, name), entry);
  renameWithRetries(staging, folder);
  return true;
}

export function rootFileSystem(folder: string): Pick<ContainerConfig, "rootFolder" | "mounts"> {
  const rootFolder: FolderSource = { kind: "folder", folder, mode: 0o755, size: () => MAX_ROOT_BYTES };
  const image = { kind: "image", image: "laptop" } as const;
  const mounts: Mount[] = [
    ...Object.entries(PROGRAM_FOLDERS).map(([name, subPath]) => ({ path: `/${name}`, source: image, subPath })),
    ...WRITABLE_MOUNTS.map((subPath) => ({ path: `/${subPath}`, source: rootFolder, subPath })),
    // The package manager writes here.
    { path: PACKAGE_FOLDER, source: rootFolder, subPath: PACKAGE_FOLDER.slice(1) },
  ];
  return { rootFolder, mounts };
}
