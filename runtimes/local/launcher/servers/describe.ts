/** Describes the process of a mapping without a command: this machine's server, in the surroundings of its official image. */

import { existsSync, readdirSync, realpathSync } from "node:fs";
import path from "node:path";
import { baseNameOf, repositoryOf } from "../../../../api/machinery/image-reference.js";
import { isWithin } from "../../../../api/machinery/paths.js";
import { unlessThrows } from "../../../../api/machinery/unless-throws.js";
import { withoutGuardVariables } from "../../../../client/kubeconfig/guards.js";
import type { ImageRelease } from "../../../../containers/databases/database.js";
import { UserError } from "../../../../host/user-error.js";
import type { GeneratedFile } from "../../../common/description.js";
import { refuseCrlfScript } from "../../../common/files.js";
import { findProgram, TOOL_PATH } from "../../../common/tools.js";
import type { RunImage } from "../../messages.js";
import type { LocalDescription, LocalStart } from "../description.js";
import { hidePaths, listHiddenPaths, replacementOf } from "../machine-databases.js";
import { viewForManifestCommand } from "../machine-view.js";
import { describePodContext, isInVolume, ONE_OWNER_ENV, ownFile, ownFileOnHost } from "../pod-context.js";
import { describePrivateFiles } from "../private-files.js";
import { type InstalledServer, matchesTag, officialTagOf } from "./find.js";
import { imagePathOf, mountNamedPrograms, replaceImagePaths } from "./image-programs.js";
import { buildServerScript } from "./scripts.js";

const ENTRY_POINT = "docker-entrypoint.sh";
const INIT_SCRIPTS = "/docker-entrypoint-initdb.d";
/** A container runtime sets this mask, and the modes of a server's files must not depend on the user's. */
const WITH_RUNTIME_UMASK = 'umask 022 && exec "$@"';
const ROOT = { uid: 0, gid: 0 };
/** A container has only one user ID on the machine, so the script stands in for the programs that need several. */
const USER_PROGRAMS = ["gosu", "su-exec", "su", "chown", "chgrp"];

/** The image has en_US.utf8, which this machine may lack. Debian keeps all generated locales in one archive. */
const hasEnglishLocale = (): boolean =>
  (unlessThrows(() => readdirSync("/usr/lib/locale")) ?? []).includes("en_US.utf8");

/** The folders and files of the image, in addition to its VOLUMEs. The paths in `files` are below those in `paths`. */
function listImageFiles(server: InstalledServer, release: ImageRelease) {
  const files = server.filesOf?.(release) ?? [];
  const filePaths = files.map((file) => file.path);
  // The server's /run is empty anyway.
  const isCovered = (file: string): boolean =>
    isWithin(file, "/run") || filePaths.some((other) => other !== file && isWithin(file, other));
  const ownConfigs = (server.installation.ownConfigs ?? []).map((file) => path.join(server.program, "..", file));
  return {
    files,
    paths: [INIT_SCRIPTS, ...filePaths.filter((file) => !isCovered(file)), ...ownConfigs.filter(existsSync)],
  };
}

/** As in a container, `command` replaces the entry point, and `args` replace only its arguments. */
function chooseCommand(start: LocalStart, server: InstalledServer, ownPrograms: readonly string[], searchPath: string) {
  const { command, args } = start.container;
  // A volume may replace the image's entry point.
  const entryPoint = start.volumes.some((volume) => volume.path === imagePathOf(ENTRY_POINT))
    ? imagePathOf(ENTRY_POINT)
    : ENTRY_POINT;
  const prefix = command.length > 0 ? [] : [entryPoint, ...(args.length > 0 ? [] : [server.programs[0]])];
  const [word, ...rest] = [...prefix, ...command, ...args].map((each) =>
    replaceImagePaths(start, each, (name) => ownPrograms.includes(name)),
  );
  const shown = { start: prefix, containerWords: command.length + args.length };
  const name = path.posix.basename(word);
  const volume = start.volumes.find((each) => word.startsWith(`${each.path}/`) || word === each.path);
  if (volume) refuseCrlfScript(path.join(volume.source, word.slice(volume.path.length)), word);
  else if (!ownPrograms.includes(name) && !findProgram(name, searchPath))
    throw new UserError(`the container runs ${word}, which is neither next to ${server.program} nor on the PATH`);
  return { argv: [volume ? word : name, ...rest], shown };
}

/** Says how this machine's server differs from the container's image. */
function describeDifferences(image: RunImage, { product, release }: InstalledServer) {
  const tag = officialTagOf(image);
  const otherRelease = matchesTag(release, tag) ? undefined : `${product} ${release}`;
  const releaseNote =
    otherRelease && `the tag ${tag} names another release than this machine's ${otherRelease}, which runs in its place`;
  const derivedNote =
    image.derivedFrom &&
    `${product} starts as in its official image, without any files or command that the Dockerfile of ${repositoryOf(image.reference)} adds`;
  return { otherRelease, releaseNote, logNote: [derivedNote, releaseNote].filter(Boolean).join("; ") };
}

export function describeServer(start: LocalStart, image: RunImage, server: InstalledServer): LocalDescription {
  const { container, folder, volumes } = start;
  const { product, release } = server;
  const tag = officialTagOf(image);
  const bash = findProgram("bash", TOOL_PATH);
  if (!bash) throw new UserError(`the entry point for this machine's ${product} needs bash`);

  // Debian has the server in sbin, and its tools in bin.
  const toolFolders = [path.dirname(server.program), path.join(server.program, "../../bin")];
  const { PATH: usersPath, LD_LIBRARY_PATH } = withoutGuardVariables(process.env);
  const machineEnv = { PATH: [...new Set(toolFolders), usersPath].join(":"), LD_LIBRARY_PATH };
  const workingDir = image.hasWorkingDir ? image.workingDir : (server.workingDir ?? "/");
  const imageFolders = { ...image, workingDir: "/", hasWorkingDir: false, isDataFolder: false, home: undefined };
  const hiddenPaths = [...listHiddenPaths(start), ...server.volumes];
  const view = viewForManifestCommand(start, imageFolders, server.program, { hiddenPaths, env: machineEnv });
  const program = view.paths.reach(server.program);
  const imageRelease = { tag, release, program };
  const imageFiles = listImageFiles(server, imageRelease);
  const ownPaths = new Set([...hiddenPaths, ...imageFiles.paths, ...(existsSync(workingDir) ? [] : [workingDir])]);
  const hidden = hidePaths(
    start,
    [...ownPaths].filter((file) => !isInVolume(start, file)),
    image.isRootReadOnly ? "read" : "write",
  );

  const { otherRelease, releaseNote, logNote } = describeDifferences(image, server);
  const script = buildServerScript(server, realpathSync(bash), {
    program,
    unshare: view.paths.reach(findProgram("unshare", TOOL_PATH) ?? "unshare"),
    node: view.paths.reach(process.execPath),
    folder: ownFile(start, "server"),
    mountPaths: volumes.map((volume) => volume.path),
    variables: Object.keys(container.env),
    note: logNote,
    isTemporaryCopy: image.isResumed && start.settings.isShortLived === true,
  });
  const aliases = [...server.programs, ...(server.toolNames ?? []), ...USER_PROGRAMS];
  const ownFiles: GeneratedFile[] = [
    { path: ownFileOnHost(folder, `bin/${ENTRY_POINT}`), text: script, mode: 0o755 },
    ...aliases.map((name) => ({ path: ownFileOnHost(folder, `bin/${name}`), linkTo: ENTRY_POINT })),
    ...["server", "home"].map((name) => ({ path: ownFileOnHost(folder, name) })),
    ...imageFiles.files.map((file) => ({ ...file, path: replacementOf(start, file.path) })),
  ];
  const { argv, shown } = chooseCommand(start, server, [ENTRY_POINT, ...aliases], machineEnv.PATH);

  const reachedEnv = view.paths.reachInVariables(machineEnv);
  const pod = describePodContext(start, image.namespace, {
    ...reachedEnv,
    PATH: `${ownFile(start, "bin")}:${reachedEnv.PATH}`,
    HOME: ownFile(start, "home"),
    ...ONE_OWNER_ENV,
    LANG: hasEnglishLocale() ? "en_US.utf8" : "C.UTF-8",
    TZ: "UTC",
    ...server.envOf?.(imageRelease),
    ...(image.derivedFrom ? {} : image.dataFolders),
  });
  const account = {
    ...(image.user?.uid ? image.user : { uid: server.user.uid, gid: server.user.uid }),
    name: server.user.name,
  };
  // A mount must not cover the server itself, which a build from source installs at the image's path.
  const mountable = [ENTRY_POINT, ...aliases].filter(
    (name) => !server.programs.includes(name) || !existsSync(imagePathOf(name)),
  );
  const parts = [
    view,
    hidden,
    describePrivateFiles(folder, { ...image, user: account }),
    { files: ownFiles, mounts: mountNamedPrograms(start, mountable) },
    pod,
  ];
  return {
    argv: [realpathSync(bash), "--norc", "-pc", WITH_RUNTIME_UMASK, "bash", ...argv],
    innerArgv: argv,
    shown: { ...shown, otherRelease },
    env: pod.env,
    workingDir,
    stdin: image.hasStdin ? "pipe" : "ignore",
    user: image.user ?? ROOT,
    files: parts.flatMap(({ files }) => files),
    mounts: parts.flatMap(({ mounts }) => mounts),
    machineAccess: view.machineAccess,
    isolatesProcesses: true,
    isManifestCommand: true,
    staysInCluster: true,
    stopSignal: server.stopSignal && (image.derivedFrom || !image.isKnown) ? `SIG${server.stopSignal}` : undefined,
    statusFile: ownFile(start, "server/status"),
    unfinishedSetupFile: ownFileOnHost(folder, "server/unfinished-setup"),
    redisSettingsFile: server.isInMemory ? ownFileOnHost(folder, "server/save-with") : undefined,
    notice: releaseNote && !image.isResumed ? `image ${baseNameOf(image.reference)}: ${releaseNote}` : undefined,
  };
}
