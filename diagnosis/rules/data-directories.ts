/** Warns about database containers whose pod has a PersistentVolumeClaim, but whose data directory is not on it. */

import { posix } from "node:path";
import { parseDocument } from "yaml";
import { isKind } from "../../api/kinds/conventions.js";
import type { Container, PodSpec } from "../../api/kinds/schema/api/core.v1.js";
import { isWithin } from "../../api/machinery/paths.js";
import { kubectlPatch } from "../../client/component/commands.js";
import { advise, type Fix, say } from "../../client/component/phrase.js";
import { configReferences } from "../../client/helpers/config-references.js";
import type { ConfigLookup } from "../../kubelet/config.js";
import { changePodSpec } from "../causes/spec-change.js";
import type { CheckRule } from "../context.js";
import type { RawFinding } from "../finding.js";
import { currentConfig, environmentOf, readEntries } from "../settings.js";
import { type CheckSubject, podSpecField, templateOf } from "../workloads.js";
import { type DatabaseImage, findDatabaseImage } from "./database-images.js";

const normalize = (path: string): string => posix.resolve("/", path);

/** Whether the container runs the database server rather than a client, such as a backup Job. */
function runsServer(
  { command = [], args = [] }: Container,
  { executablePattern, datalessMode }: DatabaseImage,
): boolean {
  const argv = [...command, ...args];
  if (datalessMode?.test(argv.join(" "))) return false;
  // Assume that the image's default server runs if there are no arguments, or they start with an option or a config
  // file.
  if (argv.length === 0 || argv[0].startsWith("-") || argv[0].endsWith(".conf")) return true;
  // Matches the server's executable, with an optional directory, at the start of a shell command or after `exec` or
  // `entrypoint.sh`.
  const invocation = new RegExp(
    `(^|[;&\\n]|\\bexec |entrypoint\\.sh )[ \\t]*([\\w./-]{0,200}/)?(${executablePattern})(\\s|$)`,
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
function findDataDirectory(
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
  return directory.startsWith("/") && !directory.includes("$") ? normalize(directory) : undefined;
}

/** Chooses the claim's volume that is probably meant for the container's data. */
function findIntendedClaim(
  spec: PodSpec,
  container: Container,
  claimVolumeNames: readonly string[],
): string | undefined {
  const mountsClaim = ({ volumeMounts = [] }: Container, claim: string): boolean =>
    volumeMounts.some(({ name }) => name === claim);
  // Prefer a claim that this container mounts, and otherwise take one that no container mounts.
  return (
    claimVolumeNames.find((name) => mountsClaim(container, name)) ??
    claimVolumeNames.find((name) => !spec.containers.some((other) => mountsClaim(other, name)))
  );
}

export function findInnermostMount(
  container: Container,
  directory: string,
): { name: string; path: string } | undefined {
  return container.volumeMounts
    ?.map(({ name, mountPath }) => ({ name, path: normalize(mountPath) }))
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

const adviseMount = (volume: string, path: string, subPathField: string): Fix =>
  advise`back up any data that you need, because a real node deletes it with the pod; then mount the volume ${volume} at ${path}, with ${subPathField}, or as before if an upgrade changed the mount`;

function findMisplacedData(
  spec: PodSpec,
  container: Container,
  claimVolumeNames: readonly string[],
  find: ConfigLookup,
): Pick<RawFinding, "message" | "facts" | "fix" | "isMismatch"> | undefined {
  const image = findDatabaseImage(container.image ?? "");
  if (!image || !runsServer(container, image)) return undefined;
  const claim = findIntendedClaim(spec, container, claimVolumeNames);
  if (!claim) return undefined;
  const directory = findDataDirectory(spec, container, image, find);
  if (!directory) return undefined;

  const mount = findInnermostMount(container, directory);
  const imageVolume = [image.volume, image.role?.dataDirectory].find((path) => path && isWithin(directory, path));
  const claimMount = container.volumeMounts?.find(({ name }) => name === claim);
  if (!mount || !claimVolumeNames.includes(mount.name))
    return {
      message: say`the data directory ${directory} of container ${container.name} is not on its claim`,
      facts: [
        claimMount
          ? say`volume ${claim} is mounted at ${claimMount.mountPath}`
          : say`no container mounts volume ${claim}`,
      ],
      // Either the mount or the data directory may be the mistake.
      isMismatch: true,
      fix: adviseMount(claim, imageVolume ?? directory, "subPath: data"),
    };

  // The data directory is below the claim's mount, but the image's VOLUME may lie in between. containerd mounts a
  // temporary folder at each VOLUME, unless the pod has a mount at exactly that path.
  if (!imageVolume || isWithin(mount.path, imageVolume)) return undefined;
  // The runtime has created that folder on the claim, and a database refuses a data directory that is not empty.
  const { subPath = "", subPathExpr } =
    container.volumeMounts?.find(({ mountPath }) => normalize(mountPath) === mount.path) ?? {};
  const folder = posix.join(subPathExpr ?? subPath, posix.relative(mount.path, imageVolume));
  return {
    message: say`the image's VOLUME ${imageVolume} covers the claim at ${mount.path}, so a real node loses the data when container ${container.name} restarts`,
    fix: adviseMount(mount.name, imageVolume, `${subPathExpr ? "subPathExpr" : "subPath"}: ${folder}`),
  };
}

/** In a rolling update, the new server would find the data locked by the old one. */
function withoutOverlap({ ref, object }: CheckSubject, change: Fix): Fix {
  if (!isKind(object, "Deployment", ref.kind) || object.spec.strategy?.type === "Recreate") return change;
  const recreate = kubectlPatch(ref, { spec: { strategy: { type: "Recreate", rollingUpdate: null } } });
  return advise`keep two servers from sharing the data: ${recreate}; then ${change}`;
}

export const checkDataDirectories: CheckRule = ({ informers }, subject) => {
  const { ref, object } = subject;
  const spec = templateOf(subject)?.spec;
  if (!spec) return [];

  const templates = isKind(object, "StatefulSet", ref.kind) ? (object.spec.volumeClaimTemplates ?? []) : [];
  const claimVolumeNames = [
    ...templates.map(({ metadata }) => metadata.name ?? ""),
    ...(spec.volumes ?? []).flatMap(({ name, persistentVolumeClaim }) => (persistentVolumeClaim ? [name] : [])),
  ];
  if (claimVolumeNames.length === 0) return [];

  return spec.containers.flatMap((container) => {
    const problem = findMisplacedData(spec, container, claimVolumeNames, currentConfig(informers, ref.namespace));
    const field = podSpecField(ref, `containers[${container.name}].volumeMounts`);
    const fix = problem?.fix && changePodSpec(informers, subject, withoutOverlap(subject, problem.fix));
    return problem ? { severity: "warning", code: "DataNotOnClaim", object: ref, field, ...problem, fix } : [];
  });
};
