/** `sysctl`: reads and writes kernel parameters. */

import { SystemError } from "../../errors.js";
import { isGnu } from "../../files/users.js";
import type { Process, Program } from "../../kernel/program.js";
import { printError } from "../../lib/command-line/complain.js";
import { type CommandOptions, readOptions } from "../../lib/command-line/options.js";
import { readText } from "../../lib/io/streams.js";

const PARAMETERS_FOLDER = "/proc/sys";
const DEFAULT_SETTINGS_FILE = "/etc/sysctl.conf";

/** Returns the file for a parameter, written as `net.ipv4.ip_forward` or `net/ipv4/ip_forward`. */
const pathOf = (name: string): string => `${PARAMETERS_FOLDER}/${name.replaceAll(".", "/")}`;

function listParameters(process: Process, path: string): string[] {
  const { files } = process;
  if (files.kind(path) !== "directory") return [path.slice(PARAMETERS_FOLDER.length + 1).replaceAll("/", ".")];
  return files.names(path).flatMap((name) => listParameters(process, `${path}/${name}`));
}

/** Parses a sysctl.conf file into `name=value` strings. */
const parseSettingsFile = (text: string): string[] =>
  text
    .split("\n")
    .map((line) => line.trim())
    .filter((line) => line !== "" && !/^[#;]/.test(line))
    .map((line) => line.replace(/\s*=\s*/, "="));

/** Returns what to do: each item is a `name` to read or a `name=value` to write. */
function listRequests(process: Process, options: CommandOptions): readonly string[] {
  if (options.has("a")) return listParameters(process, PARAMETERS_FOLDER);
  if (!options.has("p")) return options.operands;
  const paths = options.operands.length > 0 ? options.operands : [DEFAULT_SETTINGS_FILE];
  return paths.flatMap((path) => parseSettingsFile(readText(process, path)));
}

/** Sets a parameter if `value` is given, and prints the parameter. Throws SystemError. */
async function readOrWrite(process: Process, options: CommandOptions, name: string, value?: string): Promise<void> {
  const path = pathOf(name);
  if (process.files.kind(path) !== "file") throw new SystemError("ENOENT");
  if (value !== undefined) {
    process.files.write(path, `${value}\n`);
    if (options.has("q")) return;
  }
  const text = value ?? readText(process, path).replace(/\n$/, "");
  await process.stdout.write(options.has("n") ? `${text}\n` : `${name} = ${text}\n`);
}

function describeFailure(error: SystemError, name: string, value?: string): string {
  if (error.code === "ENOENT") return `error: '${name}' is an unknown key`;
  return `error ${value === undefined ? "reading" : "setting"} key '${name}': ${error.message}`;
}

/** Whether the real command is certainly busybox's, rather than that of the package procps. */
function isBusybox({ files, trace }: Process): boolean {
  const knowledge = trace?.supervisor.options.knowledge;
  return !isGnu(files) && !knowledge?.isUnknownImage && !knowledge?.hasInstalledPackages;
}

export const sysctl: Program = async (process) => {
  // busybox reads no options after the first setting.
  const options = readOptions(process.args, `${isBusybox(process) ? "+" : ""}p,system aneqw`);
  const ignoresUnknownKeys = options.has("e");
  let code = 0;
  for (const request of listRequests(process, options)) {
    const [typedName, value] = request.split(/=(.*)/s, 2);
    const name = typedName.replaceAll("/", ".");
    if (value === undefined && options.has("w")) {
      await printError(process, `error: '${name}' must be of the form name=value`);
      code = 1;
      continue;
    }
    try {
      await readOrWrite(process, options, name, value);
    } catch (error) {
      if (!(error instanceof SystemError)) throw error;
      if (error.code === "ENOENT" && ignoresUnknownKeys) continue;
      await printError(process, describeFailure(error, name, value));
      code = 1;
    }
  }
  return code;
};
