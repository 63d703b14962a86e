/** Registers simulated nodes with a remote cluster. */

import { forEachConcurrently } from "../../api/machinery/concurrently.js";
import { NODES, type Node } from "../../client/api.js";
import type { Client, Informers } from "../../client/client.js";
import { ignoreErrors, isAlreadyExists } from "../../client/errors.js";
import { createSubnets, type Subnets } from "../../kubelet/network/subnets.js";

/** How long to wait for the controller manager to allocate a new node's pod CIDR. */
const ALLOCATION_TIMEOUT_MS = 2000;
const POLL_INTERVAL_MS = 100;

/**
 * Allocates pod CIDRs to nodes that have none. Deterministic, so that processes started with the same nodes never
 * allocate conflicting CIDRs. Pure.
 */
export function allocateMissingPodCIDRs(
  nodeNames: readonly string[],
  existingNodes: ReadonlyMap<string, Node>,
  subnets: Subnets,
): Map<string, string> {
  const used = new Set(
    [...existingNodes.values()].flatMap(({ spec }) => (spec?.podCIDR ? [subnets.numberOf(spec.podCIDR)] : [])),
  );
  const podCIDRs = new Map<string, string>();
  nodeNames.forEach((name, i) => {
    if (existingNodes.get(name)?.spec?.podCIDR) return;
    // Node i of n tries the subnets i, i + n, i + 2n and so on, so no two nodes can pick the same one.
    let subnetIndex = i;
    while (used.has(subnetIndex)) subnetIndex += nodeNames.length;
    if (subnetIndex < subnets.count) podCIDRs.set(name, `${subnets.prefixOf(subnetIndex)}.0/24`);
  });
  return podCIDRs;
}

interface NodeRegistrationDeps {
  readonly client: Client;
  readonly informers: Informers;
  /** The Service CIDR. */
  readonly serviceCidr: string;
  sleep(ms: number): Promise<void>;
}

const withPodCIDR = ({ spec, ...node }: Node, podCIDR: string | undefined): Node => ({
  ...node,
  spec: podCIDR === undefined ? spec : { ...spec, podCIDR, podCIDRs: [podCIDR] },
});

/** Waits until the controller manager has allocated all pod CIDRs, or stops making progress. */
async function waitForPodCIDRs(countMissing: () => number, pause: NodeRegistrationDeps["sleep"]): Promise<void> {
  let previouslyRemaining = Number.POSITIVE_INFINITY;
  let remaining = countMissing();
  while (remaining > 0 && remaining < previouslyRemaining) {
    await pause(ALLOCATION_TIMEOUT_MS);
    previouslyRemaining = remaining;
    remaining = countMissing();
  }
}

/**
 * Creates the missing nodes, and allocates their pod CIDRs unless the controller manager does. Returns the number of
 * new nodes.
 */
export async function registerNodes(
  nodes: readonly Node[],
  { client, informers, serviceCidr, sleep }: NodeRegistrationDeps,
): Promise<number> {
  const informer = informers.informer<Node>(NODES);
  const resource = client.resource<Node>(NODES);
  const names = nodes.map(({ metadata }) => metadata.name ?? "");
  const planMissingPodCIDRs = (): Map<string, string> => {
    const existingNodes = new Map(informer.list().map((node) => [node.metadata.name ?? "", node]));
    return allocateMissingPodCIDRs(names, existingNodes, createSubnets(serviceCidr));
  };
  const create = async (node: Node): Promise<void> => {
    await resource.create("", node).catch(ignoreErrors(isAlreadyExists));
  };

  const newNodes = nodes.filter(({ metadata }) => !informer.get("", metadata.name ?? ""));
  const [firstNode, ...remainingNodes] = newNodes;
  if (firstNode) {
    await create(firstNode);
    // Wait to see whether the controller manager gives the first node a pod CIDR. If it does not, allocate the CIDRs
    // here.
    const isAllocated = (): boolean => informer.get("", firstNode.metadata.name ?? "")?.spec?.podCIDR !== undefined;
    for (let ms = 0; ms < ALLOCATION_TIMEOUT_MS && !isAllocated(); ms += POLL_INTERVAL_MS)
      await sleep(POLL_INTERVAL_MS);

    const ownAllocations = isAllocated() ? undefined : planMissingPodCIDRs();
    await forEachConcurrently(remainingNodes, (node) =>
      create(withPodCIDR(node, ownAllocations?.get(node.metadata.name ?? ""))),
    );
    if (!ownAllocations) await waitForPodCIDRs(() => planMissingPodCIDRs().size, sleep);
  }

  // Give a pod CIDR to each node that still has none.
  await forEachConcurrently([...planMissingPodCIDRs()], async ([name, podCIDR]) => {
    await resource.modify("", name, (node) => (node.spec?.podCIDR ? undefined : withPodCIDR(node, podCIDR)));
  });
  return newNodes.length;
}
