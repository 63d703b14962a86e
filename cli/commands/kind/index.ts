/**
 * The command line of mockube's `kind` command, which the script of `mockube kind-assets` runs. As in kind, standard
 * output has only results, and progress goes to standard error.
 */

import { mkdtemp } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { Command, InvalidArgumentError, Option } from "commander";
import { parseDuration } from "../../../api/kinds/time.js";
import { kindContextName } from "../../../host/named-clusters.js";
import { describeError, UserError } from "../../../host/user-error.js";
import manifest from "../../../package.json" with { type: "json" };
import { print, printFile, printStderr } from "../../output/print.js";
import { printError } from "../../output/print-error.js";
import {
  createKindCluster,
  deleteKindCluster,
  exportKindKubeconfig,
  isKindCluster,
  listKindClusters,
  listKindNodes,
  renderKindKubeconfig,
} from "./clusters.js";
import { readKindConfig } from "./config.js";
import { type ImageDestination, loadDockerImages, loadImageArchive } from "./load.js";
import { exportKindLogs } from "./logs.js";

/** The release of kind whose command line this follows. Scripts compare it with the oldest that they support. */
const KIND_VERSION = "0.32.0";

/** The flags of all commands. Each has only some of them. */
interface KindFlags {
  readonly name?: string;
  readonly kubeconfig?: string;
  readonly config?: string;
  readonly image?: string;
  readonly nodes?: readonly string[];
  readonly all?: boolean;
  readonly allClusters?: boolean;
  readonly internal?: boolean;
}

const nameOption = (): Option =>
  new Option("-n, --name <name>", "name of the cluster (default: kind)").env("KIND_CLUSTER_NAME");
const kubeconfigOption = (): Option =>
  new Option("--kubeconfig <file>", "kubeconfig to change (default: $KUBECONFIG, or ~/.kube/config)");
const internalOption = (): Option => new Option("--internal").hideHelp();

const clusterName = ({ name }: KindFlags): string => name || "kind";

function report(command: Command, ...lines: readonly string[]): void {
  if (!command.optsWithGlobals().quiet) printStderr(...lines);
}

function parseWait(text: string): number {
  try {
    return parseDuration(text);
  } catch (error) {
    throw new InvalidArgumentError(describeError(error));
  }
}

function refuseInternal({ internal }: KindFlags): void {
  if (internal) throw new UserError("kind's --internal is not supported: the cluster is on no Docker network");
}

function addUnsupported(parent: Command, name: string, reason: string): void {
  parent
    .command(name, { hidden: true })
    .allowUnknownOption()
    .allowExcessArguments()
    .action(() => {
      throw new UserError(`\`kind ${name}\` is not supported: ${reason}`);
    });
}

function addCreateCommands(create: Command): void {
  create
    .command("cluster")
    .description("start a cluster in the background, and switch kubectl to it")
    .addOption(nameOption())
    .addOption(kubeconfigOption())
    .option("--config <file>", "kind configuration; - reads standard input")
    .option("--image <image>", "node image, whose tag selects the Kubernetes version")
    .option("--wait <duration>", "has no effect: the command always waits until the cluster is ready", parseWait)
    .option("--retain", "has no effect: a failed start prints its log")
    .action(async (flags: KindFlags, self: Command) => {
      const kindConfig = flags.config ? await readKindConfig(flags.config) : {};
      const name = clusterName({ name: flags.name || kindConfig.name || undefined });
      report(self, `Creating cluster "${name}" on mockube ...`);
      await createKindCluster({ name, image: flags.image, kindConfig }, flags.kubeconfig);
      report(self, `Set kubectl context to "${kindContextName(name)}"`);
    });
}

/** Continues with the other clusters if one cannot be deleted. */
async function deleteClusters(names: readonly string[], flags: KindFlags, self: Command): Promise<void> {
  for (const name of names) {
    try {
      const wasDeleted = await deleteKindCluster(name, flags.kubeconfig);
      report(self, wasDeleted ? `Deleted cluster "${name}"` : `There is no kind cluster "${name}"`);
    } catch (error) {
      printError(error);
      process.exitCode = 1;
    }
  }
}

function addDeleteCommands(remove: Command): void {
  remove
    .command("cluster")
    .description("delete a cluster, if it exists")
    .addOption(nameOption())
    .addOption(kubeconfigOption())
    .action((flags: KindFlags, self: Command) => deleteClusters([clusterName(flags)], flags, self));
  remove
    .command("clusters [name...]")
    .description("delete several clusters")
    .option("-A, --all", "delete every cluster that mockube's kind command has created")
    .addOption(kubeconfigOption())
    .action((names: string[], flags: KindFlags, self: Command) => {
      if (!flags.all && names.length === 0) throw new UserError("no cluster names provided");
      return deleteClusters(flags.all ? listKindClusters() : names, flags, self);
    });
}

function addGetCommands(get: Command): void {
  get
    .command("clusters")
    .description("list the clusters that mockube's kind command has created")
    .action((_flags: KindFlags, self: Command) => {
      const names = listKindClusters();
      if (names.length === 0) report(self, "No kind clusters found.");
      print(...names);
    });
  get
    .command("nodes")
    .description("list a cluster's nodes")
    .addOption(nameOption())
    .option("-A, --all-clusters", "list the nodes of all clusters")
    .action(async (flags: KindFlags, self: Command) => {
      const name = clusterName(flags);
      const clusters = flags.allClusters ? listKindClusters() : [name].filter(isKindCluster);
      if (clusters.length === 0)
        report(
          self,
          flags.allClusters ? "No kind nodes for any cluster." : `No kind nodes found for cluster "${name}".`,
        );
      for (const cluster of clusters) print(...(await listKindNodes(cluster)));
    });
  get
    .command("kubeconfig")
    .description("print a cluster's kubeconfig")
    .addOption(nameOption())
    .addOption(internalOption())
    .action(async (flags: KindFlags) => {
      refuseInternal(flags);
      printFile(await renderKindKubeconfig(clusterName(flags)));
    });
}

function addExportCommands(parent: Command): void {
  parent
    .command("kubeconfig")
    .description("add a cluster to a kubeconfig, and switch to it")
    .addOption(nameOption())
    .addOption(kubeconfigOption())
    .addOption(internalOption())
    .action(async (flags: KindFlags, self: Command) => {
      refuseInternal(flags);
      const context = await exportKindKubeconfig(clusterName(flags), flags.kubeconfig);
      report(self, `Set kubectl context to "${context}"`);
    });
  parent
    .command("logs [dir]")
    .description("write the pods' logs to a folder (default: a new temporary one)")
    .addOption(nameOption())
    .action(async (dir: string | undefined, flags: KindFlags, self: Command) => {
      const name = clusterName(flags);
      if (!isKindCluster(name)) throw new UserError(`unknown cluster "${name}"`);
      const folder = dir ?? (await mkdtemp(path.join(tmpdir(), "kind-logs-")));
      report(self, `Exporting logs for cluster "${name}" to:`);
      print(folder);
      await exportKindLogs(name, folder, versionLine());
    });
}

function addLoadCommands(load: Command): void {
  const appendNames = (text: string, earlier: string[] = []): string[] => [
    ...earlier,
    ...text.split(",").filter(Boolean),
  ];
  const addCommand = (usage: string): Command =>
    load
      .command(usage)
      .addOption(nameOption())
      .option("--nodes <names>", "comma-separated nodes to load onto (default: all)", appendNames);
  const targetOf = (flags: KindFlags): ImageDestination => ({
    cluster: clusterName(flags),
    nodes: flags.nodes?.length ? flags.nodes : undefined,
  });
  addCommand("docker-image <image...>")
    .description("mark images as present on the nodes")
    .action(async (images: string[], flags: KindFlags, self: Command) => {
      report(self, ...(await loadDockerImages(targetOf(flags), [...new Set(images)])));
    });
  addCommand("image-archive <file...>")
    .description("mark the images of Docker or OCI archives as present on the nodes")
    .action(async (files: string[], flags: KindFlags, self: Command) => {
      for (const file of files) report(self, ...(await loadImageArchive(targetOf(flags), file)));
    });
}

function versionLine(): string {
  const platform = `${process.platform}/${process.arch === "x64" ? "amd64" : process.arch}`;
  // The third word is the version of Go in kind.
  return `kind v${KIND_VERSION} mockube${manifest.version} ${platform}`;
}

function printVersion(_flags: KindFlags, self: Command): void {
  print(self.optsWithGlobals().quiet ? KIND_VERSION : versionLine());
}

export function kindProgram(): Command {
  const kind = new Command("kind")
    .description("mockube's kind command. MOCKUBE_KIND_CONFIG can name a mockube config file for new clusters.")
    .version(`kind version ${KIND_VERSION}`, "--version")
    .option("-q, --quiet", "print no progress")
    .option("-v, --verbosity <level>", "has no effect");
  addCreateCommands(kind.command("create").description("create a cluster"));
  addDeleteCommands(kind.command("delete").description("delete clusters"));
  addGetCommands(kind.command("get").description("print clusters, nodes or a kubeconfig"));
  addExportCommands(kind.command("export").description("export a kubeconfig or logs"));
  addLoadCommands(kind.command("load").description("load images onto nodes"));
  kind.command("version").description("print the versions of kind's command line and of mockube").action(printVersion);
  addUnsupported(kind, "build", "mockube needs no node image");
  addUnsupported(kind, "completion", "mockube's kind command has no shell completion");
  return kind;
}
