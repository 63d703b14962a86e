import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import path from "node:path";
import { Command, Option } from "commander";
import { kubeconfigFiles, kubectlFiles } from "../../client/kubeconfig/locations.js";
import { renderKubeconfig } from "../../client/kubeconfig/render.js";
import { readUpOptions } from "../../cluster/state/up-options.js";
import { UserError } from "../../host/user-error.js";
import { advisedCommand } from "../advice/advised-command.js";
import { formatStateFlag } from "../flags/common.js";
import { print, printFile, warn } from "../output/print.js";
import { findSurroundingCluster } from "../selection/find.js";
import { addStateFlags } from "../selection/flags.js";
import { withKnownClusters } from "../selection/known-clusters.js";
import { describeForeignServer } from "../selection/ownership.js";

interface KubeconfigFlags {
  readonly state: string;
  readonly internal?: boolean;
  readonly path?: boolean;
  readonly remove?: boolean;
  readonly kubeconfig?: string;
}

export function kubeconfigCommand(): Command {
  return addStateFlags(new Command("kubeconfig"), { selectsByKubeconfig: false })
    .description("print a cluster's kubeconfig, or remove the cluster from yours")
    .addOption(
      new Option("--internal", "use the cluster's first --san as the server's host, for other containers").conflicts([
        "path",
        "remove",
      ]),
    )
    .option("--path", "print the file's path instead of its contents")
    .option(
      "--remove",
      "remove mockube's clusters from your kubeconfig and restore the previous context; with --state, --name or --config, remove only that cluster",
    )
    .option("--kubeconfig <file>", "file for --remove to edit (default: $KUBECONFIG, or ~/.kube/config)")
    .addHelpText(
      "after",
      `
Examples:
  $ export KUBECONFIG="$(mockube kubeconfig --path)"
  $ mockube kubeconfig > ~/.kube/mockube
  $ mockube kubeconfig --remove --kubeconfig ~/.kube/config
`,
    )
    .action((flags: KubeconfigFlags, self: Command) => (flags.remove ? remove(flags, self) : show(flags, self)));
}

async function show({ state, internal, path: pathOnly, kubeconfig }: KubeconfigFlags, command: Command): Promise<void> {
  if (kubeconfig !== undefined) throw new UserError("--kubeconfig requires --remove");
  const file = path.resolve(state, "kubeconfig");
  // Only warn, because a wrapped script may want both clusters, for example to copy objects from one to the other.
  const surrounding = await findSurroundingCluster(command, { state });
  if (surrounding)
    warn(
      `this command reads ${file}, but kubectl uses ${surrounding.name}, whose kubeconfig is in KUBECONFIG. If you mean the cluster in ${path.dirname(file)}, add ${formatStateFlag(path.dirname(file))}`,
    );
  const text = await readFile(file, "utf8").catch((error: NodeJS.ErrnoException) => {
    if (error.code !== "ENOENT" && error.code !== "ENOTDIR") throw error;
    throw new UserError(
      withKnownClusters(
        `no kubeconfig in ${path.dirname(file)}: start a cluster there with \`${advisedCommand("up", { state })}\``,
      ),
    );
  });
  // Only warn: without output, `KUBECONFIG=$(mockube kubeconfig --path)` would select the user's default cluster.
  const foreignServer = await describeForeignServer(path.resolve(state));
  if (foreignServer) warn(foreignServer);
  if (!text.replaceAll("\0", "").includes("current-context"))
    warn(`${file} is incomplete: it has no current-context. The cluster writes it again when it starts`);
  if (pathOnly) print(file);
  else printFile(internal ? await renderInternal(state) : text);
}

async function renderInternal(state: string): Promise<string> {
  const host = readUpOptions(state)?.lastStart.san?.[0];
  if (!host) throw new UserError("--internal requires a cluster that was started with --san NAME");
  const { readAdminConnection } = await import("../../cluster/state/admin-connection.js");
  const { withServerHost } = await import("./up/internal-kubeconfig.js");
  return withServerHost(renderKubeconfig(await readAdminConnection(state)), host);
}

/** Whether this is the kubeconfig in a state folder, which only contains mockube's own context. */
const isStateKubeconfig = (file: string): boolean =>
  path.basename(file) === "kubeconfig" && existsSync(path.join(path.dirname(file), "store.db"));

/** Returns the files in $KUBECONFIG, except those of state folders. If none is left, returns ~/.kube/config. */
function userKubeconfigFiles(): string[] {
  const files = kubeconfigFiles(process.env.KUBECONFIG).filter((file) => !isStateKubeconfig(file));
  return kubectlFiles(files);
}

async function remove({ state, path: pathOnly, kubeconfig }: KubeconfigFlags, command: Command): Promise<void> {
  if (pathOnly) throw new UserError("--path and --remove cannot be used together");
  const onlyState = command.getOptionValueSource("state") === "cli" ? path.resolve(state) : undefined;
  const { cleanKubeconfig } = await import("../../client/kubeconfig/index.js");
  if (kubeconfig !== undefined && isStateKubeconfig(kubeconfig))
    throw new UserError(
      `${kubeconfig} belongs to the cluster itself; to delete both, and the cluster's data, run \`mockube down --delete ${formatStateFlag(path.dirname(kubeconfig))}\``,
    );

  const files = kubeconfig === undefined ? userKubeconfigFiles() : [kubeconfig];
  for (const file of files) {
    const { contexts, current } = await cleanKubeconfig(file, onlyState);
    const currentContext = current ? `the current context is ${current}` : "there is no current context";
    print(
      contexts.length > 0
        ? `removed ${contexts.join(", ")} from ${file}; ${currentContext}`
        : `no mockube cluster in ${file}`,
    );
  }
}
