/**
 * Recognizes idle containers, whose programs need not start until a client interacts with them. A command is classified
 * as `waits` (idle), `none` (skipped, because its program is not simulated) or `acts` (anything else). This is only an
 * optimization: `acts` commands start at once, under containers/supervision.
 */
import { posix } from "node:path";
import type { ProgramActivity } from "../container.js";
import type { FolderEntry, LayerEntry } from "../files/layer.js";
import { PACKAGE_FOLDER } from "../kernel/find.js";
import { unsimulatedStub } from "../kernel/unsimulated.js";
import { isBuiltin } from "../shell/language/builtins/index.js";
import { inlineScriptOf } from "../syntax.js";
import type { Image } from "./image.js";
import { readScript } from "./script.js";

const set = (argv: string): ReadonlySet<string> => new Set(argv.split(" "));
const SHELLS = set("sh ash bash dash");
/** Commands without a visible effect. */
const SILENT_COMMANDS = set("sleep tail true : wait trap set exec export shift break continue");
/** Commands that only write to the log, which can happen later. */
const LOGGING_COMMANDS = set("echo printf date hostname id env printenv uname");
/** Commands that may precede a server in a script, and that neither fail nor take time. */
const PREAMBLE = set("echo export set trap");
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
  readonly installed: ReadonlySet<string>;
  /** Stubs that only report that the program is not simulated. */
  readonly stubs: ReadonlySet<string>;
}

const programNamesCache = new WeakMap<FolderEntry, ProgramNames>();

/** The names of mockube's programs in an image. */
export function listPrograms(layer: FolderEntry): ProgramNames {
  const cached = programNamesCache.get(layer);
  if (cached) return cached;
  const known = new Set<string>();
  const stubs = new Set<string>();
  const installed = new Set<string>();
  const links: [name: string, target: string][] = [];
  const walk = (entries: Readonly<Record<string, LayerEntry>>, path = ""): void => {
    for (const [name, entry] of Object.entries(entries)) {
      if (entry.kind === "directory") walk(entry.entries, `${path}/${name}`);
      else if (entry.kind === "link") links.push([name, baseName(entry.target)]);
      else if (entry.kind === "file" && entry.program) {
        (entry.program === unsimulatedStub ? stubs : known).add(name);
        if (path !== PACKAGE_FOLDER) installed.add(name);
      }
    }
  };
  walk(layer.entries);
  for (const [name, target] of links) if (known.has(target)) for (const names of [known, installed]) names.add(name);
  for (const name of known) stubs.delete(name);
  const names = { known: known, installed, stubs: stubs };
  programNamesCache.set(layer, names);
  return names;
}

const baseName = (path: string): string => path.slice(path.lastIndexOf("/") + 1);

/** Whether the command is a long `sleep`, or `tail -f /dev/null`. */
function isLongSleep([name = "", ...args]: readonly string[]): boolean {
  if (baseName(name) === "tail")
    return args.some((word) => /^-[a-zA-Z0-9]*[fF]/.test(word)) && args.at(-1) === "/dev/null";
  if (baseName(name) !== "sleep") return false;
  const seconds = args.map((word) => {
    const [, number, unit = ""] = /^(\d+(?:\.\d+)?)([smhd]?)$/.exec(word) ?? [];
    if (number !== undefined) return Number(number) * SECONDS_PER_UNIT[unit];
    return /^inf(?:inity)?$/.test(word) ? Number.POSITIVE_INFINITY : 0;
  });
  return seconds.reduce((sum, duration) => sum + duration, 0) >= LONG_SLEEP_SECONDS;
}

/**
 * Whether the command is certain to be skipped. That is uncertain if a volume at one of `mountPaths` may provide the
 * program.
 */
function isSkipped(image: Image, argv: readonly string[], mountPaths: readonly string[]): boolean {
  const [path = ""] = argv;
  const name = baseName(path);
  // An absolute path must be under the mount. Otherwise, assume a match if the mount has the program's name or is a bin
  // folder, or if the path has a slash and the mount is outside /var/run.
  const mayProvideProgram = (mountPath: string): boolean =>
    path.startsWith("/")
      ? `${path}/`.startsWith(posix.join(mountPath, "/"))
      : baseName(mountPath) === name ||
        /\/s?bin\/?$/.test(mountPath) ||
        (name !== path && !mountPath.startsWith("/var/run/"));
  if (name === "$" || name === "nvidia-smi" || isBuiltin(name) || mountPaths.some(mayProvideProgram)) return false;
  if (image.unsimulatedPrograms?.has(name)) return !image.canRun?.(argv);
  const { known, stubs: unsimulated } = listPrograms(image.layer);
  // The pattern accepts a bare name, or a file in a bin folder under /usr.
  return image.isComplete || image.hasUnsimulated
    ? /^(?:\/usr\/.*bin\/)?[^/]+$/.test(path) && unsimulated.has(name)
    : !known.has(name);
}

/** Classifies a `sh -c` script. It is idle if it only sleeps in a loop, or at most logs before a long sleep. */
function classifyScript(image: Image, text: string, isBash: boolean, mountPaths: readonly string[]): ProgramActivity {
  const script = readScript(text, isBash);
  if (!script || script.hasSideEffects) return "acts";
  const { commands, hasLoops, hasBranches } = script;
  if (commands.some(([name, handler = ""]) => name === "trap" && !SILENT_TRAP_HANDLER.test(handler))) return "acts";
  const names = commands.map(([name]) => baseName(name));
  if (hasLoops) return names.every((name) => SILENT_COMMANDS.has(name)) && names.includes("sleep") ? "waits" : "acts";
  const last = commands.at(-1) ?? [];
  if (isLongSleep(last))
    return names.every((name) => SILENT_COMMANDS.has(name) || LOGGING_COMMANDS.has(name)) ? "waits" : "acts";
  const alwaysReachesLast = names.length > 0 && !hasBranches && names.slice(0, -1).every((name) => PREAMBLE.has(name));
  return alwaysReachesLast && isSkipped(image, last, mountPaths) ? "none" : "acts";
}

/** Decides from a container's full command line when its program must start. */
export function classifyCommand(image: Image, argv: readonly string[], mountPaths: readonly string[]): ProgramActivity {
  const name = baseName(argv[0] ?? "");
  const { known, installed } = listPrograms(image.layer);
  const isServer = (word = ""): boolean => image.servers?.has(baseName(word)) === true;
  // the server can be the word after the entry point
  if (isServer(name) || (isServer(argv[1]) && known.has(name) && !SHELLS.has(name)))
    return argv.some((word) => INFO_FLAGS.test(word)) || image.isBusy?.(argv) ? "acts" : "waits";
  if (isLongSleep(argv)) return "waits";
  const script = SHELLS.has(name) && installed.has(name) && inlineScriptOf(argv.slice(1));
  if (script) return classifyScript(image, script.text, name === "bash", mountPaths);
  return isSkipped(image, argv, mountPaths) ? "none" : "acts";
}
