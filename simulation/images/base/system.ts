/** The common parts of all systems: folders, accounts, devices and commands. */

import { joinLines } from "../../../api/machinery/lines.js";
import { COMMANDS } from "../../commands/index.js";
import {
  executable,
  type FolderEntry,
  file,
  folder,
  type LayerEntry,
  link,
  mergeFolders,
  nested,
} from "../../files/layer.js";
import type { Program } from "../../kernel/program.js";

/** Lines of `/etc/passwd` and `/etc/group`. */
export interface Accounts {
  readonly users?: readonly string[];
  readonly groups?: readonly string[];
}

interface SystemOptions extends Accounts {
  /** `/etc/os-release`, and other files in `/etc`. */
  readonly etc: Readonly<Record<string, LayerEntry>>;
  /** The system's shells; the first one is root's. */
  readonly shells: readonly string[];
  /** Commands of mockube that the system does not have, separated by spaces. */
  readonly missingCommands: string;
  /** Additional empty folders. */
  readonly folders: readonly string[];
  /** `/bin` is a real folder, not a symlink to `/usr/bin`. */
  readonly hasSeparateBin?: boolean;
}

/** The candidates for `sh`, in order of preference. */
const SHELLS = ["dash", "ash", "bash"];
const emptyFolders = (...names: readonly string[]): Record<string, LayerEntry> =>
  Object.fromEntries(names.map((name) => [name, folder({})]));

/** The text of `/etc/os-release`, with quotes where they are needed. */
export function osReleaseFile(values: Readonly<Record<string, string>>): LayerEntry {
  const quoteIfNeeded = (value: string): string => (/^[\w.]+$/.test(value) ? value : JSON.stringify(value));
  return file(joinLines(Object.entries(values).map(([name, value]) => `${name}=${quoteIfNeeded(value)}`)));
}

/** Merges layers, the lowest first. */
export const mergeLayers = (first: FolderEntry, ...above: readonly FolderEntry[]): FolderEntry =>
  above.reduce(mergeFolders, first);

/** Builds an image layer that contains the programs in `/usr/local/bin` or `/usr/bin`. */
export const createProgramLayer = (programs: Readonly<Record<string, Program>>, where = "local/bin"): FolderEntry =>
  nested(
    `usr/${where}`,
    folder(Object.fromEntries(Object.entries(programs).map(([name, program]) => [name, executable(program)]))),
  );

/** Builds a folder with an executable for each command that the system has. */
function buildBinFolder(shells: readonly string[], missingCommands: string): FolderEntry {
  const missing = new Set([...SHELLS.filter((name) => !shells.includes(name)), ...missingCommands.split(" ")]);
  const sh = COMMANDS[SHELLS.find((name) => shells.includes(name)) ?? "bash"];
  const programs = Object.entries<Program>({ ...COMMANDS, sh }).filter(([name]) => !missing.has(name));
  return folder(Object.fromEntries(programs.map(([name, program]) => [name, executable(program)])));
}

/** Builds the base file system of an image. */
export function createBaseLayer({
  etc,
  users = [],
  groups = [],
  shells,
  missingCommands,
  folders,
  hasSeparateBin = false,
}: SystemOptions): FolderEntry {
  const bin = buildBinFolder(shells, missingCommands);
  const usr = { ...emptyFolders("lib", "sbin", "share"), local: folder(emptyFolders("bin", "lib", "sbin", "share")) };
  const top: Record<string, LayerEntry> = hasSeparateBin
    ? { bin, ...emptyFolders("lib"), usr: folder({ ...usr, bin: folder({ env: link("/bin/env") }) }) }
    : { bin: link("usr/bin"), lib: link("usr/lib"), sbin: link("usr/sbin"), usr: folder({ ...usr, bin }) };
  return folder({
    ...top,
    ...emptyFolders("home", ...folders),
    etc: folder({
      group: file(joinLines(groups)),
      passwd: file(joinLines([`root:x:0:0:root:/root:/bin/${shells[0]}`, ...users])),
      ...etc,
    }),
    root: folder({}, { mode: 0o700 }),
    tmp: folder({}, { mode: 0o1777 }),
    var: folder({
      ...emptyFolders("cache", "lib", "log", "spool"),
      ...(folders.includes("run") ? { run: link("../run") } : {}),
      tmp: folder({}, { mode: 0o1777 }),
    }),
  });
}
