import type { Command } from "commander";
import { NODES, STORAGE_CLASSES } from "../api/kinds/resources.js";
import type { Cluster, NodePool } from "../cluster/index.js";
import { storageClassesFor } from "../controllers/volume/index.js";
import { POOL } from "../kubelet/node/pools.js";
import type { ClusterFlags } from "./flags.js";

/** Returns warnings for flags that have no effect with --memory. */
export function ignoredInMemory(command: Command): string[] {
  return ["state", "fsync"]
    .filter((flag) => command.getOptionValueSource(flag) === "cli")
    .map((flag) => `--${flag} has no effect with --memory: nothing is kept`);
}

/** Returns warnings for creation-time flags whose values differ from the existing cluster's. */
export async function ignoredByExistingCluster(
  command: Command,
  { client, made }: Cluster,
  flags: ClusterFlags & { readonly pools?: readonly NodePool[] },
): Promise<string[]> {
  const isSetForExisting = (flag: string): boolean => !made && command.getOptionValueSource(flag) === "cli";
  const warnings: string[] = [];
  if (isSetForExisting("nodes")) {
    const { items } = await client.resource(NODES).list("");
    if (items.length !== flags.nodes)
      warnings.push(`--nodes ${flags.nodes} has no effect: the cluster already exists and has ${items.length} nodes`);
  }
  if (isSetForExisting("nodePools")) {
    const { items } = await client.resource(NODES).list("");
    const countNodes = (pool: string): number =>
      items.filter(({ metadata }) => metadata.labels?.[POOL] === pool).length;
    if (flags.pools?.some(({ name, count = 1 }) => countNodes(name) !== count))
      warnings.push(
        `--node-pools ${flags.nodePools} has no effect: the cluster already exists and keeps its nodes. Use \`mockube node add\` to add more`,
      );
  }
  if (isSetForExisting("environment")) {
    const { items } = await client.resource(STORAGE_CLASSES).list("");
    const expected = storageClassesFor(flags.environment);
    const allExist = expected.every((storageClass) =>
      items.some(
        (item) => item.metadata.name === storageClass.metadata.name && item.provisioner === storageClass.provisioner,
      ),
    );
    if (!allExist || (expected.length === 0 && items.length > 0))
      warnings.push(
        `--environment ${flags.environment} has no effect on storage classes: the cluster already exists and keeps its own`,
      );
  }
  if (warnings.length > 0) warnings.push("for a new cluster, use another folder: --state DIR");
  return warnings;
}
