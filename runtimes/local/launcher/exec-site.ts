/** Turns a command of `kubectl exec`, a probe or a hook into a command line that runs it in a container's namespaces. */

import { accessSync, constants, existsSync, mkdtempSync, realpathSync, statSync } from "node:fs";
import path from "node:path";
import { unlessThrows } from "../../../api/machinery/unless-throws.js";
import type { ShutdownStack } from "../../../client/helpers/shutdown-stack.js";
import { databaseOfImage } from "../../../containers/databases/index.js";
import { readHead } from "../../../host/files/read-head.js";
import { createFiles } from "../../common/files.js";
import { hasBegunToExit } from "../../common/process-tree.js";
import { findTools } from "../../common/tool-search.js";
import { findProgram, type NamespaceTools, TOOL_PATH } from "../../common/tools.js";
import { entryExists } from "../../common/volumes.js";
import type { CommandRequest } from "../messages.js";
import { describeExecSite } from "./describe-mapping.js";
import type { LocalDescription, LocalStart } from "./description.js";
import EXEC_COMMAND from "./exec-command.sh" with { type: "text" };
import { type CommandFiles, planExec, SHELL } from "./exec-plan.js";
import { type MountNamespaces, openMountNamespaces } from "./mounts.js";
import { isInVolume, ownFileOnHost } from "./pod-context.js";
import { replaceImagePaths } from "./servers/image-programs.js";

const MAX_SCRIPT_BYTES = 20_000;

/** The mount namespace in which a container's commands run, and what they get there. */
interface ExecSite {
  readonly namespaces: MountNamespaces;
  readonly description: LocalDescription;
  /** Looked up for the first command, and not again for each probe. */
  tools?: { readonly found: NamespaceTools<"setpriv"> | string; readonly bash: string | undefined };
}

export interface PreparedCommand {
  readonly argv: readonly string[];
  readonly env: NodeJS.ProcessEnv;
}

/** Gives the commands the private view of the user's files, in the other namespaces of the container. */
async function openExecSite(start: LocalStart, holderPid: number): Promise<ExecSite | undefined> {
  const { container, folder } = start;
  const tools = await findTools(["umount"]);
  if (typeof tools === "string" || !container.image) return undefined;
  const description = describeExecSite(start, container.image);
  createFiles(description.files.filter((file) => !entryExists(file.path)));
  const ownFolder = mkdtempSync(path.join(folder, "exec-"));
  const namespaces = await openMountNamespaces(tools, ownFolder, description, {
    hostname: container.hostname,
    sharesWith: holderPid,
  });
  namespaces.privateWrites.close();
  return { namespaces, description };
}

/**
 * Returns a function that finds the site for a container's commands. It opens one at the first command, unless they can
 * share the view of the container's own process. It returns undefined if the machine cannot enforce the private view.
 */
export function createExecSites(
  start: LocalStart,
  main: ExecSite,
  cleanup: ShutdownStack,
): () => Promise<ExecSite | undefined> {
  if (main.description.isManifestCommand) return async () => main;
  let opening: Promise<ExecSite | undefined> | undefined;
  cleanup.add(async () => (await opening)?.namespaces.close());
  return async () => {
    opening ??= openExecSite(start, main.namespaces.holderPid).then(
      (site) => {
        // A command can kill the holder, which is a process of the container.
        void site?.namespaces.ended.then(() => (opening = undefined));
        return site;
      },
      (error: Error) => {
        if (!hasBegunToExit(main.namespaces.holderPid))
          start.settings.warn(
            `commands in pod ${start.container.pod} are simulated, because they cannot get a private view of your files: ${error.message}`,
          );
        return undefined;
      },
    );
    return opening;
  };
}

function inspectFiles(start: LocalStart, { namespaces, description: { workingDir, env } }: ExecSite): CommandFiles {
  const onHost = (file: string): string => unlessThrows(() => namespaces.onHost(path.resolve(workingDir, file))) ?? "";
  const isProgram = (file: string): boolean =>
    unlessThrows(() => {
      accessSync(onHost(file), constants.X_OK);
      return statSync(onHost(file)).isFile();
    }) === true;
  return {
    findProgram: (word) =>
      (word.includes("/") ? [word] : (env.PATH ?? "").split(":").map((folder) => path.join(folder, word))).find(
        isProgram,
      ),
    // The overlay of the project may not have noticed a new file yet.
    exists: (file) =>
      existsSync(onHost(file)) || (!path.isAbsolute(file) && existsSync(path.join(start.settings.cwd, file))),
    readFromVolume: (file) =>
      isInVolume(start, path.resolve(workingDir, file)) ? readHead(onHost(file), MAX_SCRIPT_BYTES) : undefined,
  };
}

/** A server that the user's own mapping starts does not have its socket where the image's clients look for it. */
const clientDefaults = ({ container: { image }, settings }: LocalStart): NodeJS.ProcessEnv | undefined =>
  image && settings.command && databaseOfImage(image.reference)?.overTcp;

/** Replaces the image's paths of a server's programs in the script of a shell. `planExec` finds the first word by its name. */
function withOwnPrograms(start: LocalStart, request: CommandRequest): CommandRequest {
  if (!SHELL.test(path.posix.basename(request.argv[0] ?? ""))) return request;
  const isOwn = (name: string): boolean => existsSync(ownFileOnHost(start.folder, `bin/${name}`));
  return { ...request, argv: request.argv.map((word) => replaceImagePaths(start, word, isOwn)) };
}

/** If the command must be simulated, this returns the reason. */
export async function prepareCommand(
  start: LocalStart,
  site: ExecSite,
  request: CommandRequest,
): Promise<PreparedCommand | string> {
  const { terminal } = request;
  site.tools ??= { found: await findTools(["setpriv"]), bash: findProgram("bash", TOOL_PATH) };
  const { found: tools, bash } = site.tools;
  const argv = planExec(withOwnPrograms(start, request), inspectFiles(start, site));
  if (typeof tools === "string" || !bash) return "this machine lacks setpriv or bash";
  if (typeof argv === "string") return argv;

  const { enter, becomeUser, layers } = site.namespaces;
  const project = realpathSync(start.settings.cwd);
  const overlays = layers.flatMap(({ source, target }) => (source === project ? target : []));
  return {
    argv: [
      // A frozen nsenter would outlive a killed mockube, and keep the namespaces alive.
      ...[tools.setpriv, "--pdeathsig=KILL"],
      ...(terminal ? ["env", "--ignore-signal=INT,QUIT"] : []),
      ...enter,
      ...[realpathSync(bash), "--norc", "-pc", EXEC_COMMAND, "bash", tools.mount, ...overlays, ""],
      ...becomeUser,
      ...argv,
    ],
    env: {
      ...clientDefaults(start),
      ...site.description.env,
      ...(terminal && { TERM: start.container.env.TERM ?? "xterm" }),
    },
  };
}
