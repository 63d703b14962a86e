/** Other platforms' file systems, simulated on this one. */
import { lstatSync, readdirSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import type { HostFileSystem } from "../../simulation/files/host.js";

export interface SimulatedHost extends HostFileSystem {
  /** Names with the same result are one file. */
  fold(name: string): string;
  /** Whether a file can have this name. */
  allows(name: string): boolean;
}

function simulated(
  fold: SimulatedHost["fold"],
  allows: SimulatedHost["allows"],
  { isWindows = false, changesNames = false } = {},
): SimulatedHost {
  return {
    fold,
    allows,
    isWindows,
    nameRules: () => ({ hasAliases: true, changesNames }),
    lstat(path) {
      const folder = dirname(path);
      const names = lstatSync(folder, { throwIfNoEntry: false })?.isDirectory() ? readdirSync(folder) : [];
      const found = names.find((name) => fold(name) === fold(basename(path)));
      return found === undefined ? undefined : lstatSync(join(folder, found));
    },
  };
}

const foldOnMac = (name: string): string => name.normalize("NFD").toLowerCase();

export const HOSTS = {
  NTFS: simulated(
    (name) => name.toUpperCase().replace(/[. ]+$/, ""),
    (name) => !/[<>:"\\|?*\n]|[. ]$|^(nul|con|aux|com1)(\.|$)/i.test(name),
    { isWindows: true },
  ),
  APFS: simulated(foldOnMac, () => true),
  "HFS+": simulated(foldOnMac, (name) => name === name.normalize("NFD"), { changesNames: true }),
};
