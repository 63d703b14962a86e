import type { NodePool } from "../cluster/index.js";
import type { ClusterFlags } from "./flags.js";

/** Reads the --node-pools file, and returns the flags with the pools and the total node count. */
export async function withPools<T extends ClusterFlags>(
  flags: T,
): Promise<T & { readonly pools?: readonly NodePool[] }> {
  if (flags.nodePools === undefined) return flags;
  const { countNodes, readNodePools } = await import("../cluster/options/node-pools.js");
  const pools = await readNodePools(flags.nodePools);
  return { ...flags, pools, nodes: countNodes(pools) };
}
