/** Adapts the command line of a kubectl that sees the host's files, and not those of the simulated shell. */
import { argsBeforeSeparator, findOperands, isOperand } from "../sandbox/program-input.js";

/** `namesKey` is set if the file's name becomes a key of a ConfigMap or Secret. */
type MapFile = (file: string, namesKey?: boolean) => string;

const FILE_FLAGS = new Set([
  "-k",
  "--cache-dir",
  "--cert",
  "--certificate-authority",
  "--client-certificate",
  "--client-key",
  "--custom",
  "--key",
  "--kubeconfig",
  "--kuberc",
  "--kustomize",
  "--output-directory",
  "--patch-file",
  "--profile-output",
  "--www",
]);
const FILE_LIST_FLAGS = new Set(["-f", "-Rf", "--filename", "--from-env-file"]);
/** Stdin, a URL, or a path as Explorer copies it. kubectl understands these as they are. */
const NOT_IN_SHELL = /^-?$|^\w+:\/\/|^[a-z]:\\/i;
/** Captures a flag, and the separator and value if they are part of the same argument. */
const FLAG = /^(--[\w-]+|-R?\w)(=?)(.*)$/s;

function mapFlagValue(command: string, flag: string, value: string, map: MapFile): string {
  // For `logs`, `-f` means `--follow`.
  if (FILE_LIST_FLAGS.has(flag) && command !== "logs") return value.replace(/[^,]+/g, (file) => map(file));
  if (flag === "--from-file") return value.replace(/([^,=]*=)?([^,]+)/g, (_, key = "", file) => key + map(file, !key));
  if (flag === "-o" || flag === "--output")
    return command === "kustomize" ? map(value) : value.replace(/(?<=^[a-z-]+file=).+/, (file) => map(file));
  return FILE_FLAGS.has(flag) ? map(value) : value;
}

/** Replaces each path of a local file in kubectl's arguments. */
export function mapFileArguments(args: readonly string[], mapFile: MapFile): string[] {
  const map: MapFile = (file, namesKey) => (NOT_IN_SHELL.test(file) ? file : mapFile(file, namesKey));
  const own = argsBeforeSeparator(args);
  const commandIndex = own.findIndex(isOperand);
  const command = own[commandIndex];
  const mapped = own.map((arg, i) => {
    if (isOperand(arg, i, own)) {
      const isFile = i > commandIndex && ["cp", "kustomize"].includes(command) && !arg.includes(":");
      return isFile ? map(arg) : arg;
    }
    const [, flag, separator, value] = FLAG.exec(arg) ?? [];
    if (flag) return flag + separator + mapFlagValue(command, flag, value, map);
    return mapFlagValue(command, own[i - 1], arg, map);
  });
  return [...mapped, ...args.slice(own.length)];
}

/** By default, kubectl.exe gives its editor a file with CRLF, which the simulated shell's programs treat as on Linux. */
export function withUnixLineEndings(args: readonly string[]): readonly string[] {
  const own = argsBeforeSeparator(args);
  const [command, subcommand] = findOperands(args);
  const opensEditor = command === "edit" || subcommand === "edit-last-applied" || own.includes("--edit");
  // It comes first, so that the learner's own flag overrides it.
  return opensEditor ? ["--windows-line-endings=false", ...args] : args;
}
