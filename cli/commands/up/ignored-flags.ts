import { DEPLOYMENTS, NODES, SERVICE_CIDRS, STORAGE_CLASSES } from "../../../api/kinds/resources.js";
import { isDefaultClass } from "../../../api/kinds/storage/storageclass/default-class.js";
import type { Cluster, NodePool } from "../../../cluster/index.js";
import { platformOf } from "../../../cluster/options/index.js";
import { storageClassesFor } from "../../../controllers/volume/index.js";
import { NODE_POOL_LABEL } from "../../../kubelet/node/pools.js";
import { quoteForHostShell } from "../../../testing/process/shell-quote.js";
import { advisedCommand } from "../../advice/advised-command.js";
import { separateClusterCommand } from "../../advice/separate-cluster.js";
import type { UpFlags, UpPlan } from "../../flags/up-plan.js";

/** Returns warnings for flags that have no effect with --memory. */
export function ignoredInMemory({ specifiedFlags }: UpPlan): string[] {
  return (["state", "fsync"] as const)
    .filter((flag) => specifiedFlags[flag])
    .map((flag) => `--${flag} has no effect with --memory: nothing is kept`);
}

/** Returns a warning if the cluster's images were mapped in a config file that this start lacks. */
export function missingMappings({ flags, record: { mappings } }: UpPlan): string[] {
  if (!mappings || flags.run?.length) return [];
  const config = mappings.file ? `--config ${quoteForHostShell(mappings.file)}` : "its config file (--config)";
  return [
    `this start does not run your programs for image ${mappings.images.join(" or ")}, because the run option is not saved. To run them, stop the cluster with \`${advisedCommand("down", { state: flags.state })}\`, and start it again with ${config}`,
  ];
}

async function nodeCountWarning({ client }: Cluster, flags: UpFlags): Promise<string | undefined> {
  const { items } = await client.resource(NODES).list("");
  if (items.length === flags.nodes) return undefined;
  return `--nodes ${flags.nodes} has no effect: the cluster already exists and has ${items.length} ${items.length === 1 ? "node" : "nodes"}`;
}

async function nodePoolsWarning(
  { client }: Cluster,
  flags: UpFlags,
  pools: readonly NodePool[] = [],
): Promise<string | undefined> {
  const { items } = await client.resource(NODES).list("");
  const countNodes = (pool: string): number =>
    items.filter(({ metadata }) => metadata.labels?.[NODE_POOL_LABEL] === pool).length;
  if (pools.every(({ name, count = 1 }) => countNodes(name) === count)) return undefined;
  const option = typeof flags.nodePools === "string" ? `--node-pools ${flags.nodePools}` : "nodePools";
  return `${option} has no effect: the cluster already exists and keeps its nodes. Use \`${advisedCommand("node add", { state: flags.state })}\` to add more`;
}

async function storageClassesWarning({ client }: Cluster, { flags, record }: UpPlan): Promise<string | undefined> {
  const { items } = await client.resource(STORAGE_CLASSES).list("");
  const expected = storageClassesFor(platformOf(flags.environment));
  // Someone who repeats the environment at each start may have chosen another default class since.
  const isRepeated = record.settings?.options.environment === flags.environment;
  const allExist = expected.every((storageClass) =>
    items.some(
      (item) =>
        item.metadata.name === storageClass.metadata.name &&
        item.provisioner === storageClass.provisioner &&
        (isRepeated || isDefaultClass(item) === isDefaultClass(storageClass)),
    ),
  );
  const matchesEnvironment = expected.length === 0 ? items.length === 0 : allExist;
  if (matchesEnvironment) return undefined;
  return `--environment ${flags.environment} has no effect on storage classes: the cluster already exists and keeps its own`;
}

async function systemPodsWarning({ client }: Cluster, flags: UpFlags): Promise<string | undefined> {
  if (flags.environment !== "kind-full") return undefined;
  const { items } = await client.resource(DEPLOYMENTS).list("kube-system");
  if (items.some(({ metadata }) => metadata.name === "coredns")) return undefined;
  return "--environment kind-full adds no system pods: the cluster already exists";
}

async function serviceRangeWarning({ client }: Cluster, flags: UpFlags): Promise<string | undefined> {
  const { items } = await client.resource(SERVICE_CIDRS).list("");
  if (items.some(({ spec }) => spec.cidrs?.includes(flags.serviceClusterIpRange))) return undefined;
  return "--service-cluster-ip-range has no effect on Services: the cluster already exists and keeps its range";
}

/** Returns a warning if the state folder cannot take the requested environment. */
export function ignoredEnvironment(plan: UpPlan): string[] {
  const { flags, refusedEnvironment: environment } = plan;
  if (environment === undefined) return [];
  return [
    `--environment ${environment} has no effect: the cluster in ${flags.state} has another environment. To start a separate cluster, run: ${separateClusterCommand(plan)}`,
  ];
}

/** Returns warnings for creation-time flags whose values differ from the existing cluster's. */
export async function ignoredByExistingCluster(
  plan: UpPlan,
  cluster: Cluster,
  pools: readonly NodePool[] | undefined,
): Promise<string[]> {
  const { flags, specifiedFlags } = plan;
  const ignored = ignoredEnvironment(plan);
  if (cluster.isNew) return ignored;

  const results: (string | undefined)[] = [];
  if ("nodes" in specifiedFlags) results.push(await nodeCountWarning(cluster, flags));
  if ("nodePools" in specifiedFlags) results.push(await nodePoolsWarning(cluster, flags, pools));
  if ("environment" in specifiedFlags && ignored.length === 0) {
    results.push(await storageClassesWarning(cluster, plan));
    results.push(await systemPodsWarning(cluster, flags));
  }
  if ("serviceClusterIpRange" in specifiedFlags) results.push(await serviceRangeWarning(cluster, flags));
  const warnings = results.filter((warning) => warning !== undefined);
  // The warning about the environment has its own advice.
  if (warnings.length === 0 || ignored.length > 0) return [...warnings, ...ignored];

  const advice = flags.name
    ? `to recreate the cluster, first delete it and its data: ${advisedCommand("down --delete", { state: flags.state })}`
    : `to start a separate cluster, run: ${separateClusterCommand(plan)}`;
  return [...warnings, advice];
}
