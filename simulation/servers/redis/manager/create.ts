/** `redis-cli --cluster create`, `add-node` and `del-node`. Source: clusterManagerCommandCreate and its neighbours. */
import { resolveAddresses } from "../../../lib/dns/resolver.js";
import { SLOT_COUNT, type SlotRange } from "../cluster/slots.js";
import { parseAddress } from "./address.js";
import { check } from "./check.js";
import { type ClusterManager, hostPortOf, type ManagedNode, ManagerError } from "./nodes.js";

const MIN_MASTERS = 3;

/** Divides the slots evenly between the masters. */
export function shareSlots(masters: number): readonly (readonly [from: number, to: number])[] {
  const boundary = (i: number): number => Math.round((i * SLOT_COUNT) / masters);
  return Array.from({ length: masters }, (_, i) => [boundary(i), boundary(i + 1) - 1]);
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

interface PlannedReplica {
  readonly node: ManagedNode;
  readonly master: ManagedNode;
}

interface ShardLayout {
  readonly masters: readonly { readonly node: ManagedNode; readonly range: SlotRange }[];
  readonly replicas: readonly PlannedReplica[];
  /** The nodes that are left once each master has the requested number of replicas. */
  readonly extraReplicas: readonly PlannedReplica[];
}

/** Ranks the first node of every host before the second of any, and so on. */
function rankAcrossHosts(nodes: readonly ManagedNode[]): ManagedNode[] {
  const hosts = nodes.map(({ host }) => host);
  return nodes
    .map((node, i) => ({
      node,
      earlierOnHost: hosts.slice(0, i).filter((host) => host === node.host).length,
      hostRank: hosts.indexOf(node.host),
    }))
    .sort((a, b) => a.earlierOnHost - b.earlierOnHost || a.hostRank - b.hostRank)
    .map(({ node }) => node);
}

/** Gives each node a role, with replicas away from their master's host if possible. Undefined if nodes are too few. */
function planLayout(nodes: readonly ManagedNode[], replicasPerMaster: number): ShardLayout | undefined {
  // With -1 replicas this is infinite, so every node is a master, however few there are.
  const possibleShards = Math.floor(nodes.length / (replicasPerMaster + 1));
  if (possibleShards < MIN_MASTERS) return undefined;
  const masterCount = Math.min(nodes.length, possibleShards);

  const ranked = rankAcrossHosts(nodes);
  const others = ranked.slice(masterCount);
  const regularCount = masterCount * replicasPerMaster;
  // The best-ranked of the other nodes is the last choice.
  const free = [...others.slice(1), ...others.slice(0, 1)];
  const places = others.map((_, place): PlannedReplica => {
    const master = ranked[place < regularCount ? Math.floor(place / replicasPerMaster) : place % masterCount];
    const elsewhere = free.findIndex(({ host }) => host !== master.host);
    const [node] = free.splice(Math.max(elsewhere, 0), 1);
    return { node, master };
  });
  return {
    masters: shareSlots(masterCount).map((range, i) => ({ node: ranked[i], range })),
    replicas: places.slice(0, regularCount),
    extraReplicas: places.slice(regularCount),
  };
}

function formatLayout({ masters, replicas, extraReplicas }: ShardLayout): string {
  const formatReplica = ({ node, master }: PlannedReplica): string =>
    `Adding replica ${hostPortOf(node)} to ${hostPortOf(master)}\n`;
  return [
    ...masters.map(({ range: [from, to] }, i) => `Master[${i}] -> Slots ${from} - ${to}\n`),
    ...replicas.map(formatReplica),
    extraReplicas.length > 0 ? "Adding extra replicas...\n" : "",
    ...extraReplicas.map(formatReplica),
  ].join("");
}

/** Returns false if the command failed. It is not a failure if the user declines the proposed configuration. */
export async function create(manager: ClusterManager, endpoints: readonly string[]): Promise<boolean> {
  const nodes: ManagedNode[] = [];
  for (const endpoint of endpoints) {
    const address = parseAddress([endpoint], `Invalid address format: ${endpoint}\n`);
    nodes.push(await manager.connectToEmptyNode(...address));
  }
  manager.nodes = nodes;

  // As with C's `atoi`, only leading digits count, and a word without them is 0.
  const replicas = Number.parseInt(manager.option("replicas") ?? "", 10) || 0;
  const layout = planLayout(nodes, replicas);
  if (!layout) {
    const lines = [
      "*** ERROR: Invalid configuration for cluster creation.",
      `*** Redis Cluster requires at least ${MIN_MASTERS} master nodes.`,
      `*** This is not possible with ${nodes.length} nodes and ${replicas} replicas per node.`,
      `*** At least ${MIN_MASTERS * (replicas + 1)} nodes are required.`,
    ];
    await manager.log("error", lines.join("\n"));
    return false;
  }

  for (const {
    node,
    range: [from, to],
  } of layout.masters) {
    for (let slot = from; slot <= to; slot++) node.slots.add(slot);
  }
  for (const { node, master } of [...layout.replicas, ...layout.extraReplicas]) node.masterId = master.id;
  await manager.log("info", `>>> Performing hash slots allocation on ${nodes.length} nodes...`);
  await manager.print(formatLayout(layout) + nodes.map((node) => manager.describe(node, "", true)).join(""));

  const question = "Can I set the above configuration? (type 'yes' to accept): ";
  if (manager.option("yes") !== undefined || (await manager.prompt(question)) === "yes") {
    await formCluster(manager);
    await check(manager);
  }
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
