/** The cluster that a lab asks for. It is the same alone, in a class and under `mockube lab test`. */
import { type ClusterApi, requireSuccess } from "../../client/remote/cluster-api.js";
import { SHORTEST_STOP_MS } from "../../cluster/options/index.js";
import { LAUNCHER_SETTINGS, type LauncherOptions } from "../../cluster/options/launcher-settings.js";
import { buildNode, ZONES } from "../../kubelet/node/pools.js";
import type { Lab } from "../definition/format.js";

export const clusterOptionsOf = (
  { environment = "kind", nodes, gatewayApi, nodeNetwork, nodeMonitorGraceSeconds, controlPlanePods, metrics }: Lab,
  settings?: LauncherOptions[typeof LAUNCHER_SETTINGS],
): LauncherOptions => ({
  [LAUNCHER_SETTINGS]: {
    savesExecChanges: true,
    omitsInterruptedWork: true,
    hasOwnTerminals: true,
    servesIngressOnNodes: nodeNetwork,
    controlPlaneNodes: controlPlanePods ? nodes?.slice(0, 1) : undefined,
    keepsMetrics: metrics,
    ...settings,
  },
  environment,
  gatewayApi,
  ...(nodes && { nodes: 0 }),
  nodeMonitorGracePeriodMs: nodeMonitorGraceSeconds && nodeMonitorGraceSeconds * 1000,
  shortestStopMs: SHORTEST_STOP_MS,
  requests: false,
});

/** Creates the nodes that the lab names, unless an interrupted start has done so, and waits until they are ready. */
export async function createNodes(api: ClusterApi, { nodes = [], nodeCapacity: capacity }: Lab): Promise<void> {
  for (const [i, name] of nodes.entries()) {
    const created = api.request("POST", "/api/v1/nodes", buildNode(name, ZONES[i % ZONES.length], { capacity }));
    if ((await created).code !== 409) await requireSuccess(created);
  }
  for (const name of nodes) {
    // A new node has the taint node.kubernetes.io/not-ready until the node lifecycle controller has seen it ready.
    const waitFor = (state: string) =>
      requireSuccess(
        api.request(
          "POST",
          `/mockube/wait?${new URLSearchParams({ object: `node/${name}`, for: state, within: "60s" })}`,
        ),
      );
    let node = await waitFor("ready");
    while (node.spec?.taints?.length) node = await waitFor(`changed=${node.metadata.resourceVersion}`);
  }
}

/** The options that restrict a learner's cluster. */
export const LEARNER_LIMITS = {
  // A learner administers the cluster, but must not reach this machine's network or files.
  outside: false,
  // These are low because all learners share one heap, and may all make the same mistake at once.
  maxPods: 1000,
  programMemory: 32 * 1024 * 1024,
} as const;
