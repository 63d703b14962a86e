/** `sysctl`: reads and writes kernel parameters. */
import { SystemError } from "../../errors.js";
import type { Process, Program } from "../../program.js";
import { printError } from "../complain.js";
import { readOptions } from "../options.js";

const FOLDER = "/proc/sys";
const FILE = "/etc/sysctl.conf";

/** Returns the file for a parameter, written as `net.ipv4.ip_forward` or `net/ipv4/ip_forward`. */
const pathOf = (name: string): string => `${FOLDER}/${name.replaceAll(".", "/")}`;

function listParameters({ files }: Process, path: string): string[] {
  if (files.kind(path) !== "directory") return [path.slice(FOLDER.length + 1).replaceAll("/", ".")];
  return files.names(path).flatMap((name) => listParameters({ files } as Process, `${path}/${name}`));
}

/** Parses a sysctl.conf file into `name=value` strings. */
const parseSettingsFile = (text: string): string[] =>
  text
    .split("\n")
    .map((line) => line.trim())
    .filter((line) => line !== "" && !/^[#;]/.test(line))
    .map((line) => line.replace(/\s*=\s*/, "="));

export const sysctl: Program = async (process) => {
  const { files } = process;
  const options = readOptions(process.args, "p,system aneqw");
  let words: readonly string[] = options.rest;
  if (options.has("a")) words = listParameters(process, FOLDER);
  else if (options.has("p"))
    words = (words.length > 0 ? words : [FILE]).flatMap((path) =>
      parseSettingsFile(Buffer.from(files.read(path)).toString()),
    );
  let code = 0;
  for (const word of words) {
    const [typedName, value] = word.split(/=(.*)/s, 2);
    const name = typedName.replaceAll("/", ".");
    try {
      if (files.kind(pathOf(name)) !== "file") throw new SystemError("ENOENT");
      if (value !== undefined) files.write(pathOf(name), `${value}\n`);
      const text =
        value ??
        Buffer.from(files.read(pathOf(name)))
          .toString()
          .replace(/\n$/, "");
      if (value === undefined || !options.has("q"))
        await process.stdout.write(`${options.has("n") ? "" : `${name} = `}${text}\n`);
    } catch (error) {
      if (!(error instanceof SystemError)) throw error;
      const isUnknown = error.code === "ENOENT";
      if (isUnknown && options.has("e")) continue;
      await printError(
        process,
        isUnknown
          ? `error: '${name}' is an unknown key`
          : `error ${value === undefined ? "read" : "sett"}ing key '${name}': ${error.message}`,
      );
      code = 1;
    }
  }
  return code;
};
