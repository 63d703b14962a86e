/**
 * Decides whether a container's program must start immediately. A command gets one of three classes. `waits` means that
 * it is idle, and can start when a client first needs it. `none` means that its program is not simulated, so nothing
 * runs. `acts` covers everything else, and starts at once under containers/supervision. The first two classes are only
 * an optimization.
 */
import { posix } from "node:path";
import type { ProgramActivity } from "../container.js";
import type { FolderEntry, LayerEntry } from "../files/layer.js";
import { PACKAGE_FOLDER } from "../kernel/find.js";
import { unsimulatedStub } from "../kernel/unsimulated.js";
import { isBuiltin } from "../shell/language/builtins/index.js";
import { inlineScriptOf } from "../syntax.js";
import type { Image } from "./image.js";
import { analyzeScript } from "./script.js";

const wordSet = (words: string): ReadonlySet<string> => new Set(words.split(" "));
const SHELLS = wordSet("sh ash bash dash");
/** Commands without a visible effect. */
const SILENT_COMMANDS = wordSet("sleep tail true : wait trap set exec export shift break continue");
/** Commands whose only effect is log output. They can be deferred until someone reads the log. */
const LOGGING_COMMANDS = wordSet("echo printf date hostname id env printenv uname");
/** Commands that may precede a script's main command. They neither fail nor take time. */
const PREAMBLE_COMMANDS = wordSet("echo export set trap");
/** Signal handlers without a visible effect. */
const SILENT_TRAP_HANDLER = /^(?:-|:|exit(?: \d+)?)?$/;
/** Flags that make a server print information and exit. */
const INFO_FLAGS = /^(?:-v|-V|-t|-T|-h|-{0,2}version|--help)$/;
/**
 * A sleep of at least this length counts as idle. A shorter sleep must really run, because its container exits soon.
 */
const LONG_SLEEP_SECONDS = 600;
const SECONDS_PER_UNIT: Readonly<Record<string, number>> = { "": 1, s: 1, m: 60, h: 3600, d: 86_400 };

interface ProgramNames {
  /** All known programs, including the commands of uninstalled packages. */
  readonly known: ReadonlySet<string>;
  /** The programs and stubs that are available without installing a package. */
  readonly installed: ReadonlySet<string>;
  /** Stubs that only report that the program is not simulated. */
  readonly stubs: ReadonlySet<string>;
}

const programNamesCache = new WeakMap<FolderEntry, ProgramNames>();

/** Calls `visit` for every entry below a folder, except directories. */
function visitFiles(
  folder: FolderEntry,
  folderPath: string,
  visit: (name: string, entry: LayerEntry, folderPath: string) => void,
): void {
  for (const [name, entry] of Object.entries(folder.entries)) {
    if (entry.kind === "directory") visitFiles(entry, `${folderPath}/${name}`, visit);
    else visit(name, entry, folderPath);
  }
}

/** Collects the names of the programs that mockube provides in an image's files. The result is cached. */
export function listPrograms(layer: FolderEntry): ProgramNames {
  const cached = programNamesCache.get(layer);
  if (cached) return cached;

  const known = new Set<string>();
  const stubs = new Set<string>();
  const installed = new Set<string>();
  const links: [name: string, target: string][] = [];
  visitFiles(layer, "", (name, entry, folderPath) => {
    if (entry.kind === "link") links.push([name, baseName(entry.target)]);
    if (entry.kind !== "file" || !entry.program) return;
    if (entry.program === unsimulatedStub) stubs.add(name);
    else known.add(name);
    if (folderPath !== PACKAGE_FOLDER) installed.add(name);
  });

  // A symbolic link to a simulated program is another name for that program.
  for (const [name, target] of links) {
    if (!known.has(target)) continue;
    known.add(name);
    installed.add(name);
  }
  for (const name of known) stubs.delete(name);

  const names = { known, installed, stubs };
  programNamesCache.set(layer, names);
  return names;
}

const baseName = (path: string): string => path.slice(path.lastIndexOf("/") + 1);

/** Parses an argument of `sleep`, such as `1.5`, `2h` or `infinity`. An invalid argument counts as 0. */
function parseSleepSeconds(word: string): number {
  const [, number, unit = ""] = /^(\d+(?:\.\d+)?)([smhd]?)$/.exec(word) ?? [];
  if (number !== undefined) return Number(number) * SECONDS_PER_UNIT[unit];
  return /^inf(?:inity)?$/.test(word) ? Number.POSITIVE_INFINITY : 0;
}

/** Whether the command is a long `sleep`, or `tail -f /dev/null`. */
function isLongSleep([name = "", ...args]: readonly string[]): boolean {
  if (baseName(name) === "tail") {
    const hasFollowFlag = args.some((word) => /^-[a-zA-Z0-9]*[fF]/.test(word));
    return hasFollowFlag && args.at(-1) === "/dev/null";
  }
  if (baseName(name) !== "sleep") return false;
  return args.reduce((sum, word) => sum + parseSleepSeconds(word), 0) >= LONG_SLEEP_SECONDS;
}

/**
 * Whether the command's program is certainly not simulated. Returns false if a volume at one of `mountPaths` might
 * provide the program.
 */
function isCertainlyUnsimulated(image: Image, argv: readonly string[], mountPaths: readonly string[]): boolean {
  const [path = ""] = argv;
  const name = baseName(path);
  const mayProvideProgram = (mountPath: string): boolean => {
    if (path.startsWith("/")) return `${path}/`.startsWith(posix.join(mountPath, "/"));
    // PATH and the working directory are not known here, so guess whether they could lead into the mount.
    const isNamedLikeProgram = baseName(mountPath) === name;
    const isBinFolder = /\/s?bin\/?$/.test(mountPath);
    const hasDirectoryPart = name !== path;
    // Mounts under /var/run, such as the service account token, are assumed not to be the target of a relative path.
    return isNamedLikeProgram || isBinFolder || (hasDirectoryPart && !mountPath.startsWith("/var/run/"));
  };
  // `analyzeScript` uses "$" for a word that is known only at run time. `nvidia-smi` is in no image, but is added to
  // containers that have GPUs.
  if (name === "$" || name === "nvidia-smi" || isBuiltin(name) || mountPaths.some(mayProvideProgram)) return false;
  if (image.unsimulatedPrograms?.has(name)) return !image.canRun?.(argv);
  const { known, stubs } = listPrograms(image.layer);
  // If the real image's programs are known, only a stub is certain to be skipped. It must be called by its bare name,
  // or by a path in a bin folder under /usr. In other images, every program that mockube lacks is skipped.
  return image.isComplete || image.hasUnsimulated
    ? /^(?:\/usr\/.*bin\/)?[^/]+$/.test(path) && stubs.has(name)
    : !known.has(name);
}

/** Classifies a `sh -c` script. It is idle if it only sleeps in a loop, or at most logs before a long sleep. */
function classifyScript(image: Image, text: string, isBash: boolean, mountPaths: readonly string[]): ProgramActivity {
  const script = analyzeScript(text, isBash);
  if (!script || script.hasSideEffects) return "acts";
  const { commands, hasLoops, hasBranches } = script;
  if (commands.some(([name, handler = ""]) => name === "trap" && !SILENT_TRAP_HANDLER.test(handler))) return "acts";

  const names = commands.map(([name]) => baseName(name));
  if (hasLoops) return names.every((name) => SILENT_COMMANDS.has(name)) && names.includes("sleep") ? "waits" : "acts";
  const lastCommand = commands.at(-1) ?? [];
  if (isLongSleep(lastCommand))
    return names.every((name) => SILENT_COMMANDS.has(name) || LOGGING_COMMANDS.has(name)) ? "waits" : "acts";

  const alwaysReachesLast =
    names.length > 0 && !hasBranches && names.slice(0, -1).every((name) => PREAMBLE_COMMANDS.has(name));
  return alwaysReachesLast && isCertainlyUnsimulated(image, lastCommand, mountPaths) ? "none" : "acts";
}

/** Decides from a container's full command line when its program must start. */
export function classifyCommand(image: Image, argv: readonly string[], mountPaths: readonly string[]): ProgramActivity {
  const name = baseName(argv[0] ?? "");
  const { known, installed } = listPrograms(image.layer);
  const isServer = (word = ""): boolean => image.servers?.has(baseName(word)) === true;
  // The server may also be the entry point's first argument, as in `docker-entrypoint.sh mongod`.
  const startsServer = isServer(name) || (isServer(argv[1]) && known.has(name) && !SHELLS.has(name));
  if (startsServer) return argv.some((word) => INFO_FLAGS.test(word)) || image.isBusy?.(argv) ? "acts" : "waits";
  if (isLongSleep(argv)) return "waits";
  const script = SHELLS.has(name) && installed.has(name) && inlineScriptOf(argv.slice(1));
  if (script) return classifyScript(image, script.text, name === "bash", mountPaths);
  return isCertainlyUnsimulated(image, argv, mountPaths) ? "none" : "acts";
}
