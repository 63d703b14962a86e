/**
 * Decides whether a container's program must start immediately. That is the default. The exceptions are an idle program,
 * whose behaviour is certain, and a program that is certainly not simulated. test/kubelet/deferral.system.test.ts checks that
 * starting them later changes nothing.
 */

import { posix } from "node:path";
import { SIGKILL_EXIT_CODE } from "../../../api/machinery/exit-codes.js";
import type { CommandContext, IdleProgram, ProgramActivity } from "../../../containers/contract/index.js";
import { type IdleServer, type Image, resolveCommand } from "../../images/image.js";
import { baseName, listPrograms } from "../../images/programs.js";
import { unwrapCommand } from "../../kernel/wrappers.js";
import { isBuiltin } from "../../shell/builtins/index.js";
import { type CommandList, inlineScriptOf, parseScript } from "../../shell/syntax/index.js";
import { imageFileKind, lookUpFolder } from "../root.js";
import { mayWrite } from "../write-access.js";
import { analyzeIdleScript, mainCommandOf, type ScriptContext, waitSeconds } from "./idle-script.js";

const SHELLS = new Set(["sh", "ash", "bash", "dash"]);
/** A volume at one of these paths can hide or replace the programs that an idle command runs. */
const PROGRAM_PATHS = ["/bin", "/sbin", "/usr/bin", "/usr/sbin", "/usr/local/bin", "/usr/local/sbin", "/dev/null"];
/** The variables that change which program runs, or what a shell does first. */
const STARTUP_VARIABLES = /^(?:PATH|ENV|BASH_ENV|SHELLOPTS)$/;
const NO_PORTS: readonly number[] = [];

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
  // `mainCommandOf` uses "$" for a word that is known only at run time. `nvidia-smi` is in no image, but is added to
  // containers that have GPUs.
  if (name === "$" || name === "nvidia-smi" || isBuiltin(name) || mountPaths.some(mayProvideProgram)) return false;
  if (image.unsimulatedPrograms?.has(name)) return !image.canRun?.(argv);
  const wrapped = unwrapCommand(argv);
  if (wrapped && (unwrapCommand(wrapped.args) || !isCertainlyUnsimulated(image, wrapped.args, mountPaths)))
    return false;
  const { known, stubs } = listPrograms(image.layer);
  // If the real image's programs are known, only a stub is certain to be skipped. It must be called by its bare name,
  // or by a path in a bin folder under /usr. In other images, every program that mockube lacks is skipped.
  return image.isComplete || image.hasUnsimulated
    ? /^(?:\/usr\/.*bin\/)?[^/]+$/.test(path) && stubs.has(name)
    : !known.has(name);
}

const contains = (outer: string, inner: string): boolean => posix.join(inner, "/").startsWith(posix.join(outer, "/"));
const isCovered = (paths: readonly string[], mountPaths: readonly string[]): boolean =>
  paths.some((path) => mountPaths.some((mountPath) => contains(mountPath, path) || contains(path, mountPath)));

const scriptContextOf = ({ layer, isUnknown }: Image): ScriptContext => ({
  knowsVariables: !isUnknown,
  hasProgram(name) {
    const { known, installed } = listPrograms(layer);
    const program = baseName(name);
    return known.has(program) && installed.has(program) && (name === program || imageFileKind(layer, name) === "file");
  },
});

/** Parses the script of `sh -c`. Other options, such as `-u` or `-l`, can make a simple script fail or do more. */
function scriptOf(argv: readonly string[], context: ScriptContext): CommandList | undefined {
  const [shell = "", ...args] = argv;
  if (!SHELLS.has(baseName(shell)) || !context.hasProgram(shell)) return undefined;
  const script = inlineScriptOf(args);
  const hasPlainOptions = script && args.slice(0, args.indexOf(script.text)).every((arg) => /^-[cex]+$/.test(arg));
  return hasPlainOptions ? parseScript(script.text, baseName(shell) === "bash") : undefined;
}

/** As PID 1, a shell or `sleep` ignores the stop signal, unless it has a trap. bash always handles SIGINT. */
function idleSleep({ stopSignal }: Image, seconds: number, hasTrap: boolean): IdleProgram {
  const sleep = { seconds, ports: NO_PORTS };
  return hasTrap || stopSignal === "INT" ? sleep : { ...sleep, stopCode: SIGKILL_EXIT_CODE, ignoresSigterm: true };
}

/** Whether the command line is the image's own, with or without its entry point. */
function isDefaultCommand(image: Image, argv: readonly string[]): boolean {
  const isSame = (other: readonly string[]): boolean =>
    other.length === argv.length && other.every((word, i) => word === argv[i]);
  return isSame(resolveCommand(image)) || (image.command !== undefined && isSame(image.command));
}

function classifyServer(server: IdleServer, image: Image, mountPaths: readonly string[], context: CommandContext) {
  const { ports, stopCode = 0, reads = [], writes = [], variables, content, isWeb } = server;
  const { writeRestriction } = context;
  const otherMounts = mountPaths.filter((path) => !writeRestriction?.writablePaths.includes(path));
  const mayFail =
    isCovered(reads, mountPaths) ||
    writes.some((path) => otherMounts.some((mountPath) => contains(mountPath, path))) ||
    (variables !== undefined && context.variables?.some((name) => variables.test(name))) ||
    (writeRestriction !== undefined && writes.length > 0 && !mayWrite(image, writeRestriction));
  if (mayFail) return "acts";
  const servesRoot = isWeb === true && !(content && isCovered([content], mountPaths));
  return { seconds: Number.POSITIVE_INFINITY, ports, servesRoot, stopCode };
}

function classify(image: Image, argv: readonly string[], context: CommandContext): ProgramActivity {
  const mountPaths = context.volumeMounts?.map(({ mountPath }) => mountPath) ?? [];
  const scriptContext = scriptContextOf(image);
  const script = scriptOf(argv, scriptContext);
  const mainCommand = script ? mainCommandOf(script, scriptContext) : argv;
  if (mainCommand && isCertainlyUnsimulated(image, mainCommand, mountPaths)) return "none";

  // The checks below compare paths as they are written. Tokens are below /var/run/secrets, which no program needs.
  if (mountPaths.some((path) => !path.startsWith("/var/run/secrets/") && lookUpFolder(image.layer, path) === "other"))
    return "acts";
  const programPaths = argv[0]?.startsWith("/") ? [argv[0], ...PROGRAM_PATHS] : PROGRAM_PATHS;
  if (isCovered(programPaths, mountPaths) || context.variables?.some((name) => STARTUP_VARIABLES.test(name)))
    return "acts";
  if (image.idleServer && isDefaultCommand(image, argv))
    return classifyServer(image.idleServer, image, mountPaths, context);
  const { seconds = 0, hasTrap = false } =
    (script ? analyzeIdleScript(script, scriptContext) : { seconds: waitSeconds(argv, scriptContext) }) ?? {};
  return seconds > 0 ? idleSleep(image, seconds, hasTrap) : "acts";
}

/** The last result for each image, which the pods of a workload share. */
const lastResults = new WeakMap<Image, { readonly key: string; readonly activity: ProgramActivity }>();

/** Decides from a container's full command line when its program must start. */
export function classifyCommand(image: Image, argv: readonly string[], context: CommandContext): ProgramActivity {
  const { volumeMounts, variables, writeRestriction } = context;
  const key = JSON.stringify([argv, volumeMounts?.map(({ mountPath }) => mountPath), variables, writeRestriction]);
  const cached = lastResults.get(image);
  if (cached?.key === key) return cached.activity;
  const activity = classify(image, argv, context);
  lastResults.set(image, { key, activity });
  return activity;
}

/** Whether a command succeeds at once and does nothing, as `true` and `sh -c "exit 0"` do. */
export function isNoOp(image: Image, argv: readonly string[]): boolean {
  const [name = "", ...args] = argv;
  const isTrue = baseName(name) === "true" && args.length === 0;
  const isEmptyScript =
    SHELLS.has(baseName(name)) && args.length === 2 && /^-c (?:true|:|exit 0)$/.test(args.join(" "));
  return (isTrue || isEmptyScript) && scriptContextOf(image).hasProgram(name);
}
