/** `redis-cli --cluster create`, `add-node` and `del-node`. Source: clusterManagerCommandCreate and its neighbours. */
import { resolveAddresses } from "../../../shell/system/dns/resolver.js";
import { SLOT_COUNT } from "../cluster/slots.js";
import { parseAddress } from "./address.js";
import { check } from "./check.js";
import { type ClusterManager, hostPortOf, type ManagedNode, ManagerError } from "./nodes.js";

const MIN_MASTERS = 3;

/** Divides the slots evenly between the masters. */
export function shareSlots(masters: number): readonly (readonly [from: number, to: number])[] {
  const slotsPerMaster = SLOT_COUNT / masters;
  let first = 0;
  return Array.from({ length: masters }, (_, i) => {
    const last = i === masters - 1 ? SLOT_COUNT - 1 : Math.round(slotsPerMaster * (i + 1) - 1);
    const range = [first, last] as const;
    first = last + 1;
    return range;
  });
}

/** Orders the nodes so that their hosts alternate. */
function interleaveByHost(nodes: readonly ManagedNode[]): ManagedNode[] {
  const byHost = new Map<string, ManagedNode[]>();
  for (const node of nodes) byHost.set(node.host, [...(byHost.get(node.host) ?? []), node]);

  const interleaved: ManagedNode[] = [];
  for (let round = 0; interleaved.length < nodes.length; round++) {
    for (const hostNodes of byHost.values()) {
      if (round < hostNodes.length) interleaved.push(hostNodes[round]);
    }
  }
  return interleaved;
}

/**
 * Plans the cluster by dividing the slots among the masters, and assigning each remaining node to a master as its
 * replica.
 */
async function allocate(
  manager: ClusterManager,
  masters: readonly ManagedNode[],
  others: readonly ManagedNode[],
  replicasPerMaster: number,
): Promise<void> {
  for (const [i, [from, to]] of shareSlots(masters.length).entries()) {
    await manager.print(`Master[${i}] -> Slots ${from} - ${to}\n`);
    for (let slot = from; slot <= to; slot++) masters[i].slots.add(slot);
  }

  // Rotate the candidates by one, so that the first is assigned last.
  const unassigned = [...others.slice(1), ...others.slice(0, 1)];
  const assignReplica = async (master: ManagedNode): Promise<void> => {
    // Prefer a replica on another host than its master. Otherwise, take the first.
    const otherHostIndex = unassigned.findIndex(({ host }) => host !== master.host);
    const [replica] = unassigned.splice(otherHostIndex < 0 ? 0 : otherHostIndex, 1);
    if (!replica) return;
    replica.masterId = master.id;
    await manager.print(`Adding replica ${hostPortOf(replica)} to ${hostPortOf(master)}\n`);
  };

  for (const master of masters) {
    for (let i = 0; i < replicasPerMaster; i++) await assignReplica(master);
  }
  if (unassigned.length > 0) await manager.print("Adding extra replicas...\n");
  while (unassigned.length > 0) {
    for (const master of masters) await assignReplica(master);
  }
}

const resolveHost = async ({ process }: ClusterManager, host: string): Promise<string> => {
  const [address] = await resolveAddresses(process, host);
  if (address === undefined) throw new ManagerError(`Invalid IP address or hostname specified: ${host}\n`);
  return address;
};

/** Sends the planned slots and roles to the nodes, joins the nodes into a cluster, and reloads their state. */
async function formCluster(manager: ClusterManager): Promise<void> {
  const { nodes } = manager;
  for (const node of manager.masters) await manager.request(node, "CLUSTER", "ADDSLOTS", ...node.slots);
  await manager.log("info", ">>> Nodes configuration updated");

  await manager.log("info", ">>> Assign a different config epoch to each node");
  for (const [i, node] of nodes.entries()) await manager.request(node, "CLUSTER", "SET-CONFIG-EPOCH", i + 1);

  await manager.log("info", ">>> Sending CLUSTER MEET messages to join the cluster");
  const [first, ...rest] = nodes;
  const address = await resolveHost(manager, first.host);
  for (const node of rest) await manager.request(node, "CLUSTER", "MEET", address, first.port);
  await manager.waitForJoin();

  for (const node of nodes) {
    if (node.masterId) await manager.request(node, "CLUSTER", "REPLICATE", node.masterId);
  }
  await manager.load(first.host, first.port);
}

/** Returns false if the command failed. It is not a failure if the user declines the proposed configuration. */
export async function create(manager: ClusterManager, endpoints: readonly string[]): Promise<boolean> {
  for (const endpoint of endpoints) {
    const [host, port] = parseAddress([endpoint], `Invalid address format: ${endpoint}\n`);
    manager.nodes.push(await manager.connectToEmptyNode(host, port));
  }

  const { nodes } = manager;
  const replicasPerMaster = Number(manager.option("replicas") ?? 0);
  const masterCount = Math.floor(nodes.length / (replicasPerMaster + 1));
  if (masterCount < MIN_MASTERS) {
    const reason = `*** Redis Cluster requires at least 3 master nodes.\n*** This is not possible with ${nodes.length} nodes and ${replicasPerMaster} replicas per node.`;
    await manager.log(
      "error",
      `*** ERROR: Invalid configuration for cluster creation.\n${reason}\n*** At least ${MIN_MASTERS * (replicasPerMaster + 1)} nodes are required.`,
    );
    return false;
  }

  await manager.log("info", `>>> Performing hash slots allocation on ${nodes.length} nodes...`);
  const order = interleaveByHost(nodes);
  await allocate(manager, order.slice(0, masterCount), order.slice(masterCount), replicasPerMaster);
  await manager.print(nodes.map((node) => manager.describe(node, "", true)).join(""));
  if (manager.option("yes") === undefined) {
    const answer = await manager.prompt("Can I set the above configuration? (type 'yes' to accept): ");
    if (answer !== "yes") return true;
  }

  await formCluster(manager);
  await check(manager);
  return true;
}

export async function addNode(manager: ClusterManager, [endpoint, ...existing]: readonly string[]): Promise<boolean> {
  const [host, port] = parseAddress([endpoint]);
  const seedAddress = parseAddress(existing);
  await manager.log("info", `>>> Adding node ${host}:${port} to cluster ${seedAddress.join(":")}`);
  await manager.load(...seedAddress);
  if (!(await check(manager))) return false;

  const isReplica = manager.option("slave") !== undefined;
  const masterId = manager.option("master-id");
  let master: ManagedNode | undefined;
  if (isReplica) master = masterId === undefined ? manager.masterWithFewestReplicas : manager.find(masterId);
  if (isReplica && !master) {
    await manager.log("error", `[ERR] No such master ID ${masterId}`);
    return false;
  }
  if (master && masterId === undefined) await manager.print(`Automatically selected master ${hostPortOf(master)}\n`);

  const [first] = manager.nodes;
  const node = await manager.connectToEmptyNode(host, port);
  manager.nodes.push(node);
  await manager.log("info", `>>> Send CLUSTER MEET to node ${hostPortOf(node)} to make it join the cluster.`);
  await manager.request(node, "CLUSTER", "MEET", await resolveHost(manager, first.host), first.port);
  if (master) {
    await manager.waitForJoin();
    await manager.log("info", `>>> Configure node as replica of ${hostPortOf(master)}.`);
    await manager.request(node, "CLUSTER", "REPLICATE", master.id);
  }
  await manager.log("ok", "[OK] New node added correctly.");
  return true;
}

export async function deleteNode(manager: ClusterManager, [endpoint, id]: readonly string[]): Promise<boolean> {
  const seedAddress = parseAddress([endpoint]);
  await manager.log("info", `>>> Removing node ${id} from cluster ${seedAddress.join(":")}`);
  await manager.load(...seedAddress);

  const node = manager.find(id);
  if (!node || node.slots.size > 0) {
    const reason = node
      ? `Node ${hostPortOf(node)} is not empty! Reshard data away and try again.`
      : `No such node ID ${id}`;
    await manager.log("error", `[ERR] ${reason}`);
    return false;
  }

  await manager.log("info", ">>> Sending CLUSTER FORGET messages to the cluster...");
  manager.nodes = manager.nodes.filter((peer) => peer !== node);
  for (const peer of manager.nodes) {
    if (peer.masterId === id) {
      const master = manager.masterWithFewestReplicas;
      await manager.log("info", `>>> ${hostPortOf(peer)} as replica of ${hostPortOf(master)}`);
      await manager.request(peer, "CLUSTER", "REPLICATE", master.id);
      peer.masterId = master.id;
    }
    await manager.request(peer, "CLUSTER", "FORGET", id);
  }

  await manager.log("info", ">>> Sending CLUSTER RESET SOFT to the deleted node.");
  await manager.request(node, "CLUSTER", "RESET", "SOFT");
  return true;
}
