import { constants } from "node:os";
import path from "node:path";
import { Command } from "commander";
import spawn from "cross-spawn";
import { UserError } from "../client/user-error.js";
import { type AuditFlags, openAuditLog } from "../cluster/audit/flags.js";
import { environmentFor } from "../cluster/identity/environment.js";
import { SHORTEST_STOP_MS } from "../cluster/options/index.js";
import { makeFolder } from "../cluster/state/make-folder.js";
import { keepFolder, removeFolder, temporaryFolder } from "../cluster/state/temporary/index.js";
import { quote } from "../testing/process/shell-quote.js";
import { withWatchdog } from "../testing/process/watchdog.js";
import { addAuditFlags } from "./audit.js";
import { addDataFlags, type DataFlags, exportOnExit } from "./data/flags.js";
import { watchForMissingDefaultClass } from "./default-class-notice.js";
import { addClusterFlags, anonymousAccessWarning, type ClusterFlags } from "./flags.js";
import { createPrograms } from "./images.js";
import { withPools } from "./node-pools.js";
import { warn } from "./print.js";

export function execCommand(): Command {
  const command = new Command("exec")
    .description("run one command against a temporary in-memory cluster")
    .argument("<command...>", "command to run; put it after --")
    .option("--keep-on-failure", "if the command fails, keep the cluster and print where it is")
    .configureOutput({
      outputError(text, write) {
        const unknown = /unknown option '.*'/.exec(text);
        // Without `--`, an unknown option was probably meant for the user's command.
        const isOurs = !unknown || process.argv.includes("--");
        write(
          isOurs
            ? text
            : `error: ${unknown[0]}. Put the command and its options after --: mockube exec -- kubectl get pods -o wide\n`,
        );
      },
    });
  addClusterFlags(command, "instant").optionsGroup("Data:");
  return addAuditFlags(addDataFlags(command))
    .addHelpText(
      "after",
      `
The command runs with KUBECONFIG, MOCKUBE_URL, MOCKUBE_TOKEN and MOCKUBE_DNS
(host:port) set. mockube exits with the command's exit code.

Examples:
  $ mockube exec -- kubectl get nodes
  $ mockube exec --environment kind -- npm test
`,
    )
    .action(exec);
}

async function exec(
  argv: string[],
  parsedFlags: ClusterFlags & AuditFlags & DataFlags & { readonly keepOnFailure?: boolean },
): Promise<void> {
  const flags = await withPools(parsedFlags);
  warn(...anonymousAccessWarning(flags));
  if (flags.exportOnExit) await makeFolder(path.resolve(flags.exportOnExit));
  const audit = await openAuditLog(flags, warn);
  const { startCluster } = await import("../cluster/index.js");
  const { keepOnFailure, kubernetesVersion, environment, nodes, pace, images, authorization, clock, from } = flags;
  const folder = temporaryFolder(keepOnFailure ? "mockube-kept-" : undefined);
  const kubeconfig = path.join(folder, "kubeconfig");
  let isKept = false;
  try {
    const state = keepOnFailure ? folder : undefined;
    const cluster = await startCluster({
      state,
      kubeconfig,
      kubernetesVersion,
      featureGates: flags.featureGates,
      environment,
      nodes,
      nodePools: flags.pools,
      pace,
      images,
      strict: flags.strict,
      containers: flags.containers,
      placeholderSecrets: flags.placeholderSecrets,
      programs: createPrograms(flags),
      authorization,
      anonymousAuth: flags.anonymousAuth,
      clock,
      from,
      audit: audit.settings,
      onNotice: warn,
      requests: false,
      shortestStopMs: SHORTEST_STOP_MS,
    });
    try {
      const endWatch = watchForMissingDefaultClass(cluster.informers, "exec", warn);
      process.exitCode = await runInTerminal(argv, environmentFor(cluster, kubeconfig)).finally(endWatch);
      isKept = keepOnFailure === true && process.exitCode !== 0;
      await exportOnExit(cluster, flags);
    } finally {
      await cluster.stop();
      await audit.close();
    }
  } finally {
    if (isKept) keepFolder(folder);
    else await removeFolder(folder);
  }
  if (!isKept) return;
  const openCommand = `mockube up --state ${quote(folder)}${clock === "real" ? "" : ` --clock ${clock}`}`;
  warn(`the command failed. Its cluster is in ${folder}; to open it: ${openCommand}`);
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
    const child = withWatchdog(() => spawn(command, args, { stdio: "inherit", env, cwd }));
    const forward = (signal: NodeJS.Signals): void => void child.kill(signal);
    process.on("SIGINT", forward).on("SIGTERM", forward);
    const done = (): void => void process.off("SIGINT", forward).off("SIGTERM", forward);
    child.on("error", (error: NodeJS.ErrnoException) => {
      done();
      reject(
        new UserError(
          error.code === "ENOENT" ? `${command}: command not found` : `${command}: ${error.message}`,
          error.code === "ENOENT" ? 127 : 126,
        ),
      );
    });
    child.on("exit", (code, signal) => {
      done();
      resolve(code ?? 128 + (signal ? constants.signals[signal] : 0));
    });
  });
}
