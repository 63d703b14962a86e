/** Distinguishes the simulated nodes of `mockube nodes` from other nodes. */

import type { Taint } from "../../api/kinds/schema/api/core.v1.js";
import type { Node } from "../../client/api.js";
import { expandPools, type NodePool } from "../../kubelet/node/pools.js";

/**
 * The key and value of both the label and the default taint of simulated nodes. The taint keeps away pods that do not
 * tolerate it.
 */
const SIMULATED = { key: "mockube.dev/node", value: "simulated" } as const;
const DEFAULT_TAINTS: readonly Taint[] = [{ ...SIMULATED, effect: "NoSchedule" }];

export const isSimulated = ({ metadata }: Pick<Node, "metadata">): boolean =>
  metadata.labels?.[SIMULATED.key] === SIMULATED.value;

/** The annotation with which KWOK, another node simulator, marks its nodes. */
const KWOK = "kwok.x-k8s.io/node";

/** Whether the node may run real workloads. */
export const isReal = (node: Pick<Node, "metadata" | "status">): boolean =>
  !isSimulated(node) && node.metadata.annotations?.[KWOK] === undefined && node.status?.nodeInfo?.osImage !== "mockube";

/** Creates the Node objects of these pools. */
export const buildSimulatedNodes = (pools: readonly NodePool[], taints = DEFAULT_TAINTS): Node[] =>
  expandPools(
    pools.map((pool) => ({
      ...pool,
      labels: { ...pool.labels, [SIMULATED.key]: SIMULATED.value },
      taints: [...taints, ...(pool.taints ?? [])],
    })),
  );
