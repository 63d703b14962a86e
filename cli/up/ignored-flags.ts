import { DEPLOYMENTS, NODES, SERVICE_CIDRS, STORAGE_CLASSES } from "../../api/kinds/resources.js";
import type { Cluster, NodePool } from "../../cluster/index.js";
import { platformOf } from "../../cluster/options/index.js";
import { storageClassesFor } from "../../controllers/volume/index.js";
import { POOL } from "../../kubelet/node/pools.js";
import { formatStateFlag } from "../flags.js";
import type { UpPlan } from "./plan.js";

/** Returns warnings for flags that have no effect with --memory. */
export function ignoredInMemory({ specified }: UpPlan): string[] {
  return (["state", "fsync"] as const)
    .filter((flag) => specified[flag])
    .map((flag) => `--${flag} has no effect with --memory: nothing is kept`);
}

/** Returns warnings for creation-time flags whose values differ from the existing cluster's. */
export async function ignoredByExistingCluster(
  { flags, specified }: UpPlan,
  { client, made }: Cluster,
  pools: readonly NodePool[] | undefined,
): Promise<string[]> {
  const isSetForExisting = (flag: string): boolean => !made && flag in specified;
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
    if (pools?.some(({ name, count = 1 }) => countNodes(name) !== count))
      warnings.push(
        `${typeof flags.nodePools === "string" ? `--node-pools ${flags.nodePools}` : "nodePools"} has no effect: the cluster already exists and keeps its nodes. Use \`mockube node add\` to add more`,
      );
  }
  if (isSetForExisting("environment")) {
    const { items } = await client.resource(STORAGE_CLASSES).list("");
    const expected = storageClassesFor(platformOf(flags.environment));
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
  if (isSetForExisting("environment") && flags.environment === "kind-full") {
    const { items } = await client.resource(DEPLOYMENTS).list("kube-system");
    if (!items.some(({ metadata }) => metadata.name === "coredns"))
      warnings.push("--environment kind-full adds no system pods: the cluster already exists");
  }
  if (isSetForExisting("serviceClusterIpRange")) {
    const { items } = await client.resource(SERVICE_CIDRS).list("");
    if (!items.some(({ spec }) => spec.cidrs?.includes(flags.serviceClusterIpRange)))
      warnings.push(
        "--service-cluster-ip-range has no effect on Services: the cluster already exists and keeps its range",
      );
  }
  if (warnings.length > 0)
    warnings.push(
      flags.name
        ? `to recreate the cluster, first run: mockube down --delete ${formatStateFlag(flags.state)}`
        : "for a new cluster, use another folder: --state DIR",
    );
  return warnings;
}
