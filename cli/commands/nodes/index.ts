/** `mockube nodes`: simulated nodes for a remote cluster. */

import path from "node:path";
import { Command, InvalidArgumentError, Option } from "commander";
import type { Taint } from "../../../api/kinds/schema/api/core.v1.js";
import { releaseMemoryWhenIdle } from "../../../cluster/gc-tuning.js";
import type { NodePool } from "../../../cluster/index.js";
import { createPrograms } from "../../../cluster/options/flags/image-modules.js";
import type { FlagValues } from "../../../cluster/options/flags/types.js";
import { IMAGE_MODES, PACES, SHORTEST_STOP_MS } from "../../../cluster/options/index.js";
import { mockubeHome } from "../../../host/named-clusters.js";
import { advisedCommand } from "../../advice/advised-command.js";
import { flagOption } from "../../flags/cluster-flags.js";
import { integerParser } from "../../flags/common.js";
import { createLog, LOG_LEVELS } from "../../output/log.js";
import { dim, print, printStderr } from "../../output/print.js";
import { createSpinner } from "../../output/spinner.js";
import { untilSignal } from "../../process/signals.js";
import { parseTaintFlag } from "./taint.js";
import { confirmRealNodes, connectTo, removeNodes } from "./target.js";

/** Node counts are printed once they have been stable for this long. */
const POLL_INTERVAL_MS = 3000;

interface NodesFlags extends Pick<FlagValues, "program" | "containers" | "clusterDomain"> {
  readonly kubeconfig?: string;
  readonly context?: string;
  readonly count?: number;
  readonly nodePools?: string;
  readonly namePrefix: string;
  readonly taint?: readonly Taint[];
  readonly address?: string;
  readonly storageClass: string;
  readonly state: string;
  readonly pace: (typeof PACES)[number];
  readonly images: (typeof IMAGE_MODES)[number];
  readonly remove?: boolean;
  readonly yes?: boolean;
  readonly logLevel: string;
}

/** Validates the prefix of node names. */
function parsePrefix(text: string): string {
  if (!/^[a-z0-9]([-a-z0-9]{0,50}[a-z0-9])?$/.test(text))
    throw new InvalidArgumentError("must be lower case letters, digits and -, such as test.");
  return text;
}

export const nodesCommand = (): Command =>
  new Command("nodes")
    .addOption(flagOption("program"))
    .description("join simulated nodes to any Kubernetes cluster until Ctrl-C")
    .option("--kubeconfig <file>", "kubeconfig of the cluster (default: kubectl's)")
    .option("--context <name>", "kubeconfig context (default: the current context)")
    .addOption(
      new Option("--count <count>", "number of nodes, spread over three zones (default: 3)").argParser(
        integerParser(50_000),
      ),
    )
    .addOption(new Option("--node-pools <file>", "YAML file with node pools, instead of --count").conflicts("count"))
    .addOption(
      new Option("--name-prefix <prefix>", "prefix of the node names").argParser(parsePrefix).default("mockube"),
    )
    .addOption(
      new Option(
        "--taint <key=value:effect>",
        "taint for the nodes, or '' for none; can be repeated (default: mockube.dev/node=simulated:NoSchedule)",
      ).argParser(parseTaintFlag),
    )
    .option(
      "--address <address>",
      "address at which the API server can reach this machine, for logs and exec (default: auto-detected)",
    )
    .addOption(flagOption("clusterDomain"))
    .option(
      "--storage-class <name>",
      "StorageClass that claims name to get volumes on the nodes, or '' for none",
      "mockube",
    )
    .option(
      "--state <dir>",
      "folder for volumes and logs, shared by all processes on this machine",
      path.join(mockubeHome(), "nodes"),
    )
    .addOption(
      new Option("--pace <name>", "how fast simulated pods start and stop").choices([...PACES]).default("brisk"),
    )
    .addOption(
      new Option(
        "--images <which>",
        "known: pulling a tag of a well-known image that was never published fails. any: every image exists and runs",
      )
        .choices([...IMAGE_MODES])
        .default("known"),
    )
    .addOption(flagOption("containers"))
    .option("--remove", "remove all simulated nodes from the cluster and exit")
    .option("--yes", "do not ask before writing to a cluster that has real nodes")
    .addOption(new Option("--log-level <level>", "log to stderr as JSON lines").choices(LOG_LEVELS).default("warn"))
    .addHelpText(
      "after",
      `
Only pods that tolerate the taint run on these nodes. If you run the command
several times, the processes divide the nodes between them.

Examples:
  $ mockube nodes --count 1000
  $ mockube nodes --context test --node-pools pools.yaml
  $ mockube nodes --remove
`,
    )
    .action(nodes);

async function resolvePools({ count = 3, nodePools, namePrefix }: NodesFlags): Promise<readonly NodePool[]> {
  if (nodePools === undefined) return [{ name: namePrefix, count }];
  const { readNodePools } = await import("../../../cluster/options/node-pools.js");
  return readNodePools(nodePools);
}

/**
 * Prints the node counts when they change, which happens as other processes join and leave. A change is printed once
 * two consecutive polls agree.
 */
function printCountChanges(initialCounts: string, describeCounts: () => string): NodeJS.Timeout {
  let printedCounts = initialCounts;
  let previousCounts = initialCounts;
  return setInterval(() => {
    const currentCounts = describeCounts();
    if (currentCounts === previousCounts && currentCounts !== printedCounts) {
      printedCounts = currentCounts;
      print(currentCounts);
    }
    previousCounts = currentCounts;
  }, POLL_INTERVAL_MS);
}

async function nodes(flags: NodesFlags): Promise<void> {
  const startedAt = performance.now();
  const signalled = untilSignal();
  const pools = await resolvePools(flags);
  const target = await connectTo(flags.kubeconfig, flags.context);
  if (!flags.remove) await confirmRealNodes(target, flags.yes === true);
  await (await import("./former-default.js")).unmarkFormerDefault(target);
  if (flags.remove) return print(`${await removeNodes(target)} simulated nodes removed`);

  const progress = await createSpinner();
  // Import the cluster code lazily, so that it does not slow down `--help`.
  const { joinCluster } = await import("../../../cluster/remote-nodes/index.js");
  const joined = await joinCluster({
    access: target.access,
    pools,
    taints: flags.taint,
    folder: path.join(path.resolve(flags.state), target.id),
    address: flags.address,
    clusterDomain: flags.clusterDomain,
    storageClass: flags.storageClass,
    pace: flags.pace,
    images: flags.images,
    containerMode: flags.containers,
    programs: createPrograms(flags),
    shortestStopMs: SHORTEST_STOP_MS,
    log: await createLog(flags.logLevel),
    onProgress: progress.step,
  }).catch((error: unknown) => {
    progress.fail();
    throw error;
  });

  const line = (name: string, value: string): string => `  ${dim(name.padEnd(12))}${value}`;
  const describeCounts = (): string =>
    `${joined.countNodes().own} of ${joined.countNodes().all} simulated nodes run in this process`;
  const counts = describeCounts();
  progress.done(`${counts} (${((performance.now() - startedAt) / 1000).toFixed(2)} s)`);
  print(line("cluster", target.access.url), line("kubelets", `at ${joined.address}`), line("state", joined.folder));
  releaseMemoryWhenIdle();

  const pollTimer = printCountChanges(counts, describeCounts);
  await signalled;
  clearInterval(pollTimer);
  const remove = advisedCommand("nodes --remove", { kubeconfig: flags.kubeconfig, context: flags.context });
  printStderr("", `Stopping. The Node objects stay: \`${remove}\` removes them`);
  await joined.stop();
}
