/**
 * Estimates a command's duration and exit code without running it. The estimate decides the exit only of a container
 * that has no simulated program.
 */
import { inlineScriptOf } from "../../simulation/shell/syntax/index.js";
import { predictScript, type ScriptOutcome, SUCCESS_OUTCOME, UNKNOWN_OUTCOME } from "./script-outcome.js";

const SHELLS = new Set(["sh", "bash", "ash", "dash", "zsh"]);
/** Seconds per time unit of `sleep`. */
export const SLEEP_UNIT_SECONDS: Readonly<Record<string, number>> = { "": 1, s: 1, m: 60, h: 3600, d: 86_400 };
const FOREVER: ScriptOutcome = { exitCode: 0, seconds: Number.POSITIVE_INFINITY };
const FAILED: ScriptOutcome = { exitCode: 1, seconds: 0 };

const wordSet = (words: string): ReadonlySet<string> => new Set(words.split(" "));
/** Commands that succeed at once. */
const INSTANT_COMMANDS = wordSet(
  "true : echo printf date pwd ls cat tee printenv id whoami hostname uname mkdir touch cp mv rm ln chmod chown seq head wc sort uniq cut tr sed awk \
basename dirname df du free ps stat md5sum sha256sum base64 find tar gzip gunzip sync export unset cd umask set local readonly nslookup dig host wget curl",
);
/** Servers that run until they are stopped. */
const SERVERS = wordSet("httpd-foreground apache2-foreground redis-server mysqld mongod postgres memcached pause");
/**
 * For each server that daemonizes by default, matches the argument that keeps it in the foreground. Without that
 * argument, the container exits.
 */
const FOREGROUND_ARGUMENTS: Readonly<Record<string, RegExp>> = {
  nginx: /daemon off/,
  httpd: /FOREGROUND|^-f/,
  apache2: /FOREGROUND/,
};
/** Options that make a server print information and exit. */
const INFO_OPTIONS = /^(?:-v|-V|-t|-h|--version|--help)$/;

/** Whether a word is a wrapper that runs the command after it. Nested wrappers are not predicted. */
const isWrapper = (word: string): boolean => word === "env" || word === "exec";

const basename = (path: string): string => path.slice(path.lastIndexOf("/") + 1);

function predictSleep(args: readonly string[]): ScriptOutcome {
  let seconds = 0;
  for (const word of args) {
    if (word === "infinity" || word === "inf") return FOREVER;
    const [, number, unit = ""] = /^(\d+(?:\.\d*)?|\.\d+)([smhd]?)$/.exec(word) ?? [];
    // A plain word is an invalid duration. Anything else, such as a variable, cannot be predicted.
    if (number === undefined) return /^[a-z]+$/i.test(word) ? FAILED : UNKNOWN_OUTCOME;
    seconds += Number(number) * SLEEP_UNIT_SECONDS[unit];
  }
  return args.length > 0 ? { exitCode: 0, seconds } : FAILED;
}

function predictExit([code = "0"]: readonly string[]): ScriptOutcome {
  return /^\d+$/.test(code)
    ? { exitCode: Number(code) & 0xff, seconds: 0, exitsScript: true }
    : { ...UNKNOWN_OUTCOME, exitsScript: true };
}

function predictServer(name: string, args: readonly string[]): ScriptOutcome {
  if (args.some((word) => INFO_OPTIONS.test(word))) return SUCCESS_OUTCOME;
  const staysInForeground = SERVERS.has(name) || args.some((word) => FOREGROUND_ARGUMENTS[name].test(word));
  return staysInForeground ? { ...FOREVER, isServer: true } : UNKNOWN_OUTCOME;
}

function predictWrapper(name: "env" | "exec", args: readonly string[]): ScriptOutcome {
  if (args.some(isWrapper)) return UNKNOWN_OUTCOME;
  if (args.length === 0) return SUCCESS_OUTCOME;
  const outcome = predict(args);
  return name === "exec" ? { ...outcome, exitsScript: true } : outcome;
}

/** Predicts a single command without a shell around it. */
function predict(argv: readonly string[]): ScriptOutcome {
  // Skip leading variable assignments, such as `FOO=bar`.
  const start = argv.findIndex((word) => !/^[A-Za-z_]\w*=/.test(word));
  if (start < 0) return SUCCESS_OUTCOME;
  const [program = "", ...args] = argv.slice(start);
  const name = basename(program);

  if (SHELLS.has(name)) return predictShell(args, name === "bash");
  if (INSTANT_COMMANDS.has(name)) return SUCCESS_OUTCOME;
  if (SERVERS.has(name) || Object.hasOwn(FOREGROUND_ARGUMENTS, name)) return predictServer(name, args);
  switch (name) {
    case "env":
    case "exec":
      return predictWrapper(name, args);
    case "false":
      return FAILED;
    case "exit":
      return predictExit(args);
    case "sleep":
      return predictSleep(args);
    case "tail":
      // With -f, -F or --follow, tail never exits.
      return args.some((word) => /^-[a-zA-Z0-9]*[fF]|^--follow/.test(word)) ? FOREVER : SUCCESS_OUTCOME;
    default:
      return UNKNOWN_OUTCOME;
  }
}

/**
 * Predicts the outcome of a shell from its arguments. The outcome of a script file is unknown, because its content is
 * not available.
 */
function predictShell(args: readonly string[], isBash: boolean): ScriptOutcome {
  const script = inlineScriptOf(args);
  if (!script) return args.some((word) => !word.startsWith("-")) ? UNKNOWN_OUTCOME : SUCCESS_OUTCOME;
  const exitsOnError = script.options.includes("e");
  return predictScript(script.text, isBash, predict, exitsOnError);
}

/** Whether the command is a shell without a script, which only reads its standard input. */
export const isBareShell = ([name = "", ...args]: readonly string[]): boolean =>
  SHELLS.has(basename(name)) && args.every((arg) => /^-[il]+$/.test(arg));

/** Predicts the outcome of a container's command and arguments. */
export function analyzeCommand(argv: readonly string[]): ScriptOutcome {
  const { exitsScript: _, ...ending } = predict(argv);
  return ending;
}

/** Matches commands that only wait or exit, and the shells that may run them, with an optional absolute path. */
const QUIET_COMMAND = /^(?:\/\S*\/)?(?:sleep|tail|true|false|sh|ash|bash|dash)$/;
/** Matches the shell keywords, options and durations that may accompany a QUIET_COMMAND. */
const QUIET_ARGUMENT =
  /^(?:exit|exec|while|until|do|done|wait|:|-c|-f|-F|\/dev\/null|infinity|inf|\d+(?:\.\d+)?[smhd]?)$/;

/** Whether the command has no output and no side effects. Such a command opens no port. */
export function isQuiet(argv: readonly string[]): boolean {
  const tokens = argv.flatMap((word) => word.split(/[\s;&|]+/)).filter((word) => word !== "");
  return (
    QUIET_COMMAND.test(argv[0] ?? "") &&
    tokens.every((word) => QUIET_COMMAND.test(word) || QUIET_ARGUMENT.test(word)) &&
    !predict(argv).unknown
  );
}
