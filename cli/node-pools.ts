import type { NodePool } from "../cluster/index.js";
import type { ClusterFlags } from "./flags.js";

/** The flags, with the number of all nodes, and the pools of the file in --node-pools. */
export async function withPools<T extends ClusterFlags>(
  flags: T,
): Promise<T & { readonly pools?: readonly NodePool[] }> {
  if (flags.nodePools === undefined) return flags;
  const { countNodes, readNodePools } = await import("../cluster/options/node-pools.js");
  const pools = await readNodePools(flags.nodePools);
  return { ...flags, pools, nodes: countNodes(pools) };
}
