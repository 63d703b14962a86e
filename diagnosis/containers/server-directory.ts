/** Finds the data directory of a database container, and the mount that holds it. */

import { posix } from "node:path";
import { parseDocument } from "yaml";
import type { Container, PodSpec } from "../../api/kinds/schema/api/core.v1.js";
import { isWithin } from "../../api/machinery/paths.js";
import { configReferences } from "../../client/helpers/config-references.js";
import type { ConfigLookup } from "../../kubelet/pod/start-inputs.js";
import { type DatabaseImage, findDatabaseImage } from "./database-images.js";
import { environmentOf, readEntries } from "./settings.js";

export const toAbsolute = (path: string): string => posix.resolve("/", path);

/** Whether the container runs the database server rather than a client, such as a backup Job. */
export function runsServer({ command = [], args = [] }: Container, { programs, datalessMode }: DatabaseImage): boolean {
  const argv = [...command, ...args];
  if (datalessMode?.test(argv.join(" "))) return false;
  // Assume that the image's default server runs if there are no arguments, or they start with an option or a config
  // file.
  if (argv.length === 0 || argv[0].startsWith("-") || argv[0].endsWith(".conf")) return true;
  // Matches the server's executable, with an optional directory, at the start of a shell command or after `exec` or
  // `entrypoint.sh`.
  const invocation = new RegExp(
    `(^|[;&\\n]|\\bexec |entrypoint\\.sh )[ \\t]*([\\w./-]{0,200}/)?(${programs.join("|")})(\\s|$)`,
  );
  // An argument with whitespace may be a script, so it is also tested by itself.
  return [argv.join(" "), ...argv.filter((word) => /\s/.test(word))].some((line) => invocation.test(line));
}

/** Returns the value of a container's environment variable, or "" if it is set to an unknown value. */
const readVariable = (container: Container, name: string, find: ConfigLookup): string | undefined =>
  environmentOf(container, "", find).get(name)?.text ?? (container.env?.some((v) => v.name === name) ? "" : undefined);

const stripComments = (text: string): string => text.replace(/^[ \t]*#.*/gm, "");

/** Finds the data directory in a command line or a configuration file. Comment lines are ignored. */
function findDirectorySetting(image: DatabaseImage, text = ""): string | undefined {
  // Captures the value after the setting's name, as in `--datadir=/data` or `dir "/data"`.
  const setting = new RegExp(`(?:${image.dataDirSettingPattern})(?:[ =:"']+|(?<=-D))([^\\s"';]+)`, "m");
  const withoutComments = stripComments(text);
  const { dataDirYamlPath: path } = image;
  if (!path || !withoutComments.includes(path[path.length - 1])) return setting.exec(withoutComments)?.[1];
  const document = parseDocument(text);
  const value = document.errors.length === 0 && (document.getIn(path) ?? document.get(path.join(".")));
  // A script or a template may write the file, and the directory is then unknown.
  return typeof value === "string" ? value : "";
}

/** Lists the texts of the configuration files that a server may read. */
function listConfigFiles(spec: PodSpec, commandLine: string, image: DatabaseImage, find: ConfigLookup): string[] {
  // Search all ConfigMap and Secret volumes of the pod, even those that this container does not mount, because an init
  // container often copies the configuration.
  const files = configReferences(spec)
    .flatMap(({ kind, name, volume }) => (volume ? readEntries(find, kind, name) : []))
    .filter(({ text, source }) => !source.key.endsWith(".conf") || !image.datalessMode?.test(text));
  const words = commandLine.split(/[\s/="';]/);
  const named = files.filter(({ source }) => source.key.endsWith(".conf") && words.includes(source.key));
  const readsOthers = named.length === 0 || named.some(({ text }) => /^[ \t]*include/m.test(text));
  return (readsOthers ? files : named).map(({ text }) => text);
}

/** Returns the database's data directory, or undefined if it is computed at run time. */
export function findDataDirectory(
  spec: PodSpec,
  container: Container,
  image: DatabaseImage,
  find: ConfigLookup,
): string | undefined {
  const commandLine = [...(container.command ?? []), ...(container.args ?? [])].join(" ");
  const files = listConfigFiles(spec, commandLine, image, find);
  const inFiles = [...new Set(files.flatMap((text) => findDirectorySetting(image, text) ?? []))];
  // If the files disagree, only the server knows which file counts.
  const configured = findDirectorySetting(image, commandLine) ?? (inFiles.length > 1 ? "" : inFiles.at(0));
  const hasRole = [commandLine, ...files].some((text) => image.role?.pattern.test(stripComments(text)));

  // In order of precedence: the command line, files, the environment, the working directory, the default.
  const directory =
    configured ??
    (image.dataDirEnvVar && readVariable(container, image.dataDirEnvVar, find)) ??
    (image.usesWorkingDir && container.workingDir) ??
    (hasRole ? image.role?.dataDirectory : undefined) ??
    image.dataDirectory;
  return directory.startsWith("/") && !directory.includes("$") ? toAbsolute(directory) : undefined;
}

export function findInnermostMount(
  container: Container,
  directory: string,
): { name: string; path: string } | undefined {
  return container.volumeMounts
    ?.map(({ name, mountPath }) => ({ name, path: toAbsolute(mountPath) }))
    .filter(({ path }) => isWithin(directory, path))
    .sort((a, b) => b.path.length - a.path.length)
    .at(0);
}

/** Returns the data directory of a container that runs a known database server, and the mount that holds it. */
export function findServerDirectory(
  spec: PodSpec,
  container: Container,
  find: ConfigLookup,
): { directory: string; mountPath: string | undefined } | undefined {
  const image = findDatabaseImage(container.image ?? "");
  const directory = image && runsServer(container, image) && findDataDirectory(spec, container, image, find);
  return directory ? { directory, mountPath: findInnermostMount(container, directory)?.path } : undefined;
}
