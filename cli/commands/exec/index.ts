import os from "node:os";
import path from "node:path";
import { isatty } from "node:tty";
import { type AddHelpTextContext, Command } from "commander";
import { spawn } from "cross-spawn";
import { openAuditLog } from "../../../cluster/audit/flags.js";
import { describeAllAssumptions } from "../../../cluster/evidence/assumption-report.js";
import { childProcessEnv } from "../../../cluster/identity/environment.js";
import { createControllerFilter } from "../../../cluster/options/controller-names.js";
import { toClusterOptions } from "../../../cluster/options/flags/cluster-options.js";
import { type DefaultedFlags, FLAG_DEFAULTS } from "../../../cluster/options/flags/definitions.js";
import type { FlagValues } from "../../../cluster/options/flags/types.js";
import { overrideFlags } from "../../../cluster/options/flags/values.js";
import { type ClusterOptions, defaultNodeCount, shortestStopFor } from "../../../cluster/options/index.js";
import { makeFolder } from "../../../cluster/state/make-folder.js";
import { recordMappedImages } from "../../../cluster/state/mapped-images-file.js";
import { toShellExitCode } from "../../../host/processes/exit-code.js";
import { createTemporaryFolder, keepFolder, removeTemporaryFolder } from "../../../host/temporary/index.js";
import { UserError } from "../../../host/user-error.js";
import { findOuterIds, withIds } from "../../../runtimes/common/user-ids.js";
import { withWatchdog } from "../../../runtimes/local/watchdog.js";
import { areGuardsOff } from "../../../testing/guard/own-clusters.js";
import { guardForkingEnvironment, refuseOwnKubeconfig } from "../../../testing/guard/wrapped-command.js";
import type { ClusterPage } from "../../../ui/server/index.js";
import { addClusterFlags, anonymousAccessWarning, commandLineFlags } from "../../flags/cluster-flags.js";
import { withShortHelp } from "../../help/common-flags.js";
import { warn, warnInLines } from "../../output/print.js";
import { forwardSignals } from "../../process/forward-signals.js";
import { needsUserNamespace, readExecConfig, rerunInUserNamespace } from "../../process/real-images.js";
import { exportOnExit } from "../data/export-on-exit.js";
import { watchForMissingDefaultClass } from "../up/default-class-notice.js";

const EXEC_DEFAULTS: DefaultedFlags = { ...FLAG_DEFAULTS, pace: "instant", port: 0, dnsPort: 0 };

const KEPT_PREFIX = "mockube-kept-";

/** PowerShell removes an unquoted `--` when it calls the script that npm installs. */
const SEPARATOR_HINT =
  "Put the command and its options after --: mockube exec -- kubectl get pods -o wide. In PowerShell, write '--' with the quotes";

/**
 * Rewrites the error for an unknown option if `--` is missing. The option was then probably meant for the user's
 * command.
 */
function withSeparatorHint(errorText: string): string {
  const unknownOptionMatch = /unknown option '.*'/.exec(errorText);
  if (!unknownOptionMatch || process.argv.includes("--")) return errorText;
  return `error: ${unknownOptionMatch[0]}. ${SEPARATOR_HINT}\n`;
}

/** Showing the help would exit with 0, which a script would take for the success of its command. */
function refuseHelpWithCommand({ command }: AddHelpTextContext): string {
  if (command.args.some((word) => !word.startsWith("-")))
    command.error(`error: --help and -h cannot be combined with a command. ${SEPARATOR_HINT}`);
  return "";
}

export function execCommand(): Command {
  const command = new Command("exec")
    .description("open a shell, or run one command, on a temporary in-memory cluster")
    .argument("[command...]", "command to run; put it after -- (default: your shell)")
    .option(
      "--keep-on-failure",
      "if the command fails, keep the cluster and those of failed tests, and print how to open them",
    )
    .configureOutput({ outputError: (text, write) => write(withSeparatorHint(text)) });
  addClusterFlags(command, EXEC_DEFAULTS)
    .addHelpText("before", refuseHelpWithCommand)
    .addHelpText(
      "after",
      `
The command runs with KUBECONFIG, MOCKUBE_URL, MOCKUBE_TOKEN and MOCKUBE_DNS
(host:port) set. mockube exits with the command's exit code. In PowerShell,
write '--' with the quotes.

Examples:
  $ mockube exec
  $ mockube exec -- kubectl get nodes
  $ mockube exec -- npm test
`,
    )
    .action(exec);
  return withShortHelp(command);
}

/** A script whose command came from an unset variable must fail, instead of waiting in a shell. */
function requireTerminal(command: Command): void {
  if (!isatty(0) || !isatty(1) || process.argv.includes("--"))
    command.error("error: missing required argument 'command'. To get a shell, run exec in a terminal, without --");
}

/** The startup files of an interactive shell often set KUBECONFIG, or put kubectl's folder before the shims. */
async function guardInteractiveShell(argv: readonly string[], env: NodeJS.ProcessEnv, folder: string) {
  const [shell, ...options] = argv;
  const isInteractive = options.length === 0 ? isatty(0) : options.join(" ") === "-i";
  if (areGuardsOff(env) || !isInteractive || !/(^|\/)(bash|zsh|fish)$/.test(shell)) return { argv, env };
  const { prepareShell } = await import("../../../labs/commands/shell.js");
  const start = await prepareShell(shell, env, undefined, folder, { staysOnCluster: true });
  return { argv: [...start.argv, ...options], env: start.env };
}

async function exec(
  argv: string[],
  { keepOnFailure, config }: { readonly keepOnFailure?: boolean; readonly config?: string },
  command: Command,
): Promise<void> {
  const opensShell = argv.length === 0;
  if (opensShell) requireTerminal(command);
  refuseOwnKubeconfig(argv);
  const fromFile = config === undefined ? undefined : await readExecConfig(config);
  const specified = overrideFlags(fromFile ?? {}, commandLineFlags(command));
  const flags = { ...EXEC_DEFAULTS, nodes: defaultNodeCount(specified.environment), ...specified };
  if (needsUserNamespace(flags)) return rerunInUserNamespace(flags, fromFile);
  const options = await toClusterOptions(flags, warn);
  warn(...anonymousAccessWarning(flags));
  if (flags.exportOnExit) await makeFolder(path.resolve(flags.exportOnExit));
  const audit = await openAuditLog(flags, warn);

  const { startCluster } = await import("../../../cluster/index.js");
  if (keepOnFailure) {
    // The tests' forks run in this process. Clusters that tests start themselves inherit the variable.
    process.env.MOCKUBE_KEEP_ON_FAILURE = "1";
    await (await import("../../../cluster/copies/kept/old-copies.js")).removeOldCopies(os.tmpdir(), KEPT_PREFIX);
  }
  const folder = createTemporaryFolder(keepOnFailure ? KEPT_PREFIX : undefined);
  const kubeconfig = path.join(folder, "kubeconfig");
  let isKept = false;
  let page: ClusterPage | undefined;
  try {
    const state = keepOnFailure ? folder : undefined;
    const cluster = await startCluster({
      ...options,
      state,
      kubeconfig,
      audit: audit.settings,
      onNotice: warn,
      ...(opensShell && { page: () => page?.url }),
      requests: false,
      shortestStopMs: shortestStopFor(options),
    });
    try {
      const runsComponent = createControllerFilter(options.controllers ?? true);
      const bindsClaims = runsComponent("persistentvolume");
      const stopWatching = bindsClaims ? watchForMissingDefaultClass(cluster, "exec", warn) : undefined;
      // pytest's header names the copy of mockube whose cluster the tests fork.
      const copy = { MOCKUBE_EXEC_PATH: process.argv[1], MOCKUBE_EXEC_VERSION: command.parent?.version() };
      if (opensShell) page = await (await import("../../../ui/server/index.js")).serveClusterPage(cluster, { port: 0 });
      const { env, release } = await guardForkingEnvironment(
        { ...childProcessEnv(cluster, kubeconfig), ...copy },
        { command: argv },
      );
      const start = page
        ? await (await import("./shell.js")).prepareClusterShell(page.url, env, path.join(folder, "shell"))
        : await guardInteractiveShell(argv, env, path.join(folder, "shell"));
      process.exitCode = await runInTerminal(withIds(start.argv, findOuterIds(flags)), start.env)
        .finally(release)
        .finally(stopWatching);
      isKept = keepOnFailure === true && process.exitCode !== 0;
      await exportOnExit(cluster, flags);
    } finally {
      page?.close();
      await cluster.stop({ graceful: isKept, discardsData: !isKept });
      warnInLines(describeAllAssumptions(cluster));
      await audit.close();
    }
  } finally {
    if (isKept) keepFolder(folder);
    else await removeTemporaryFolder(folder);
  }

  if (isKept) await reportKeptCluster(folder, specified, options);
}

async function reportKeptCluster(folder: string, specified: FlagValues, options: ClusterOptions): Promise<void> {
  const { keptClusterCommand } = await import("../../advice/separate-cluster.js");
  const { FREE_PORTS } = await import("../../flags/up-plan.js");
  const { saveProgramsConfig } = await import("../../../cluster/copies/kept/local-programs.js");
  recordMappedImages(folder, options.run?.map(({ image }) => image) ?? []);
  const programs = await saveProgramsConfig(folder, options.run, { state: ".", ...FREE_PORTS });
  const purpose = programs ? "open it and start its local programs again" : "open it";
  warn(
    `the command failed. Its cluster is in ${folder}; to ${purpose}: ${keptClusterCommand(folder, specified, programs)}`,
  );
}

/**
 * Runs the command with this process's stdin, stdout and stderr. Signals are passed to it, and its exit code is
 * returned.
 */
export function runInTerminal(
  [command = "", ...args]: readonly string[],
  env: NodeJS.ProcessEnv,
  cwd?: string,
): Promise<number> {
  return new Promise((resolve, reject) => {
    const child = withWatchdog((mark) => spawn(command, args, { stdio: "inherit", env: { ...env, ...mark }, cwd }));
    const stopForwarding = forwardSignals(child);
    child.on("error", (error: NodeJS.ErrnoException) => {
      stopForwarding();
      // The exit codes are the shell's for "not found" and "cannot execute".
      if (error.code === "ENOENT") reject(new UserError(`${command}: command not found`, 127));
      else reject(new UserError(`${command}: ${error.message}`, 126));
    });
    child.on("exit", (code, signal) => {
      stopForwarding();
      // As in a shell, death by a signal is reported as 128 plus the signal number.
      resolve(toShellExitCode(code, signal));
    });
  });
}
