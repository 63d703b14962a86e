/** Describes the process of a container whose image is mapped to a local program. */

import { realpathSync } from "node:fs";
import path from "node:path";
import { isWithin } from "../../../api/machinery/paths.js";
import { withoutGuardVariables } from "../../../client/kubeconfig/guards.js";
import { UserError } from "../../../host/user-error.js";
import { refuseCrlfScript } from "../../common/files.js";
import { findProgram } from "../../common/tools.js";
import { DATA_VARIABLES, type RunImage, type ShownCommand } from "../messages.js";
import { type ArgumentChecks, type CommandPlan, isUsersCommand, maskUsersCommand, planCommand } from "./command.js";
import type { LocalDescription, LocalStart } from "./description.js";
import { MAKE_IT_OWN_COMMAND } from "./discarded-files.js";
import { hidePaths, listHiddenPaths, withoutDatabaseVariables } from "./machine-databases.js";
import {
  imageFolder,
  type MachineView,
  reachUsersCommand,
  viewForManifestCommand,
  viewForUsersCommand,
} from "./machine-view.js";
import { namesProgram } from "./named-program.js";
import { findNamedScript } from "./own-script.js";
import { describePodContext, isInVolume, ONE_OWNER_ENV, rewriteVolumePaths, volumeFile } from "./pod-context.js";
import { describePrivateFiles } from "./private-files.js";

/** The PATH begins with the program's folder, which has tools such as `initdb`. */
const searchPathFor = ({ argv: [program] }: LocalStart): string =>
  [path.dirname(program), withoutGuardVariables(process.env).PATH].join(path.delimiter);

/**
 * The user's command runs in the mapping's `cwd`, unless the working directory is a volume or the image's data folder.
 */
function viewForMappedCommand(start: LocalStart, image: RunImage): MappedView {
  const view = { ...viewForUsersCommand(start, { wantsOwnTmp: true }), env: withoutGuardVariables(process.env) };
  if (!image.isDataFolder && !isInVolume(start, image.workingDir)) return view;
  const workingDir = imageFolder(start, "data", image.workingDir);
  return { ...view, workingDir: workingDir.path, files: [...view.files, ...workingDir.files] };
}

/** `env` has the variables of the user's shell that the command gets. */
type MappedView = MachineView & { readonly env: NodeJS.ProcessEnv; readonly isManifestCommand?: true };

function viewWithoutDatabases(start: LocalStart, image: RunImage, program: string): MappedView {
  const env = withoutDatabaseVariables(withoutGuardVariables(process.env));
  const hiddenPaths = listHiddenPaths(start);
  const view = viewForManifestCommand(start, image, program, { hiddenPaths, env });
  const hidden = hidePaths(start, hiddenPaths, image.isRootReadOnly ? "read" : "write");
  return {
    ...view,
    env,
    isManifestCommand: true,
    files: [...view.files, ...hidden.files],
    // The image's own folders may be at the hidden paths, and must come last.
    mounts: [...hidden.mounts, ...view.mounts.filter(({ path, isUsers }) => !isUsers || !hiddenPaths.includes(path))],
  };
}

interface ChosenCommand {
  readonly argv: string[];
  readonly view: MappedView;
  readonly shown: ShownCommand;
}

/** Runs the mapping's program with the container's arguments, one of which names a script of the project. */
function chooseProjectScript(
  start: LocalStart,
  image: RunImage,
  args: readonly string[],
  { index, file }: { readonly index: number; readonly file?: string },
): ChosenCommand {
  const [program] = start.argv;
  const view = viewWithoutDatabases(start, image, program);
  const locate = (name: string): string =>
    view.worksInProject ? `./${name}` : view.paths.reach(path.join(realpathSync(start.settings.cwd), name));
  const script = file === undefined ? args[index] : locate(file);
  return {
    view,
    argv: [view.paths.reach(program), ...args.with(index, script)],
    shown: { start: [path.basename(program)], containerWords: args.length },
  };
}

function chooseView(start: LocalStart, image: RunImage, plan: CommandPlan, program: string): MappedView {
  const { argv, container, settings } = start;
  const checks: ArgumentChecks = {
    namesProgram: (words) => namesProgram(start, image, words),
    namesOtherScript: (words) => (findNamedScript(start, image, words)?.place ?? "mapping") !== "mapping",
  };
  if (isUsersCommand(plan, argv, container, checks)) return viewForMappedCommand(start, image);
  const view = viewWithoutDatabases(start, image, program);
  // The arguments often start the user's own server, whose edits and files would otherwise be missed without a word.
  const isOnlyForArguments = isUsersCommand(plan, argv, container, { ...checks, namesProgram: () => false });
  if (!isOnlyForArguments || settings.cwdAccess !== undefined) return view;
  const notice = `the arguments of container ${image.container} name a program, so it gets a private view of your files, in which it may miss your edits. To let it change or delete files in ${settings.cwd}, set cwdAccess (--cwd-access) to write. If they start your own server, ${MAKE_IT_OWN_COMMAND}`;
  return { ...view, notice };
}

function chooseCommand(start: LocalStart, image: RunImage): ChosenCommand {
  const { container, settings, volumes } = start;
  const [mappedProgram] = start.argv;
  const plan = planCommand(
    mappedProgram,
    settings.args === false ? { ...container, command: [], args: [] } : container,
  );
  const args = plan.args.map((word) => rewriteVolumePaths(start, word, { mayBeScript: true }));
  const viewFor = (program: string): MappedView => chooseView(start, image, plan, program);
  if (plan.source === "mapping") {
    const script = plan.namesProgram ? findNamedScript(start, image, plan.args) : undefined;
    if (script?.place === "project") return chooseProjectScript(start, image, args, script);
    if (script?.place === "outside")
      throw new UserError(
        `the container's script ${plan.args[script.index]} leads outside ${settings.cwd}. Set cwd to a folder that contains it. To run only your own command, set args to false (--no-args)`,
      );
    const view = viewFor(mappedProgram);
    // The user's command already names the mapping's own script.
    const rest = script?.place === "mapping" ? args.slice(script.index + 1) : args;
    const shown = { start: maskUsersCommand(start.argv), containerWords: rest.length };
    return { view, shown, argv: [...reachUsersCommand(start, view), ...rest] };
  }
  const shown = { start: [], containerWords: args.length + 1 };
  if (plan.source === "volume") {
    for (const volume of volumes.filter((candidate) => isWithin(plan.program, candidate.path)))
      refuseCrlfScript(path.join(volume.source, plan.program.slice(volume.path.length)), plan.program);
    return { view: viewFor(mappedProgram), shown, argv: [volumeFile(start, plan.program), ...args] };
  }
  const program = findProgram(plan.program, searchPathFor(start));
  if (!program)
    throw new UserError(
      `the container runs ${plan.program}, which is neither next to ${mappedProgram} nor on the PATH. If your program stands for it, name it ${plan.program}, or pass --no-args (args: false)`,
    );
  const view = viewFor(program);
  return { view, shown, argv: [view.paths.reach(program), ...args] };
}

function describeCommand(start: LocalStart, image: RunImage, { argv, view, shown }: ChosenCommand): LocalDescription {
  const hostEnv = view.paths.reachInVariables({ ...view.env, PATH: searchPathFor(start) });
  // controller-runtime looks for its certificates below the temporary folder, which must be the container's.
  if (start.hasMounts) delete hostEnv.TMPDIR;
  if (view.home !== undefined) {
    hostEnv.HOME = view.home;
    // These variables would lead back to the user's home.
    for (const name of Object.keys(hostEnv)) if (/^XDG_\w+_HOME$/.test(name)) delete hostEnv[name];
  }
  for (const name of DATA_VARIABLES) delete hostEnv[name];
  const dataFolders = Object.entries(image.dataFolders ?? {}).map(([name, file]) => ({
    name,
    ...imageFolder(start, name, file),
  }));
  for (const { name, path: file } of dataFolders) hostEnv[name] = file;

  const pod = describePodContext(start, image.namespace, { ...hostEnv, ...(view.isManifestCommand && ONE_OWNER_ENV) });
  const parts = [view, describePrivateFiles(start.folder, image), ...dataFolders, pod];
  return {
    argv,
    shown: { ...shown, hasPrivateView: view.isManifestCommand && start.hasMounts },
    env: pod.env,
    workingDir: view.workingDir,
    stdin: image.hasStdin ? "pipe" : "ignore",
    user: image.user ?? start.settings.outerIds,
    files: parts.flatMap(({ files }) => files),
    mounts: parts.flatMap(({ mounts }) => mounts),
    machineAccess: view.machineAccess,
    isolatesProcesses: true,
    isManifestCommand: view.isManifestCommand,
    keptFolders: view.keptFolders,
    notice: view.notice,
  };
}

export const describeMapping = (start: LocalStart, image: RunImage): LocalDescription =>
  describeCommand(start, image, chooseCommand(start, image));

/** Describes what `kubectl exec`, probes and hooks get beside the user's own command, whose view they must not share. */
export function describeExecSite(start: LocalStart, image: RunImage): LocalDescription {
  const view = viewWithoutDatabases(start, image, start.argv[0]);
  return describeCommand(start, image, { argv: [], view, shown: { start: [], containerWords: 0 } });
}
