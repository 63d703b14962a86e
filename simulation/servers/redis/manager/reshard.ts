/**
 * `redis-cli --cluster reshard` and `rebalance`. Source: clusterManagerCommandReshard and
 * clusterManagerCommandRebalance.
 */
import { SLOT_COUNT } from "../cluster/slots.js";
import { parseAddress } from "./address.js";
import { check } from "./check.js";
import { type ClusterManager, hostPortOf, type ManagedNode, ManagerError } from "./nodes.js";

/** How many keys move at a time. */
const KEYS_PER_BATCH = 10;
/** The default imbalance that triggers a rebalance, in percent. */
const DEFAULT_THRESHOLD_PERCENT = 2;

interface SlotMove {
  readonly source: ManagedNode;
  readonly slot: number;
}

/** Chooses the slots to move, in proportion to how many each source has. Source: clusterManagerComputeReshardTable. */
function planMoves(sources: readonly ManagedNode[], count: number): SlotMove[] {
  const total = sources.reduce((sum, { slots }) => sum + slots.size, 0);
  const moves = [...sources]
    .sort((a, b) => b.slots.size - a.slots.size)
    .flatMap((source, i) => {
      const share = (count / total) * source.slots.size;
      const slots = [...source.slots].sort((a, b) => a - b).slice(0, i === 0 ? Math.ceil(share) : Math.floor(share));
      return slots.map((slot) => ({ source, slot }));
    });
  return moves.slice(0, count);
}

async function moveSlot(
  manager: ClusterManager,
  { source, slot }: SlotMove,
  target: ManagedNode,
  { isQuiet = false } = {},
): Promise<void> {
  const setSlot = (node: ManagedNode, ...args: readonly string[]): Promise<unknown> =>
    manager.request(node, "CLUSTER", "SETSLOT", slot, ...args);
  if (!isQuiet) await manager.print(`Moving slot ${slot} from ${hostPortOf(source)} to ${hostPortOf(target)}: `);
  await setSlot(target, "importing", source.id);
  await setSlot(source, "migrating", target.id);

  const authArgs = manager.password === undefined ? [] : ["AUTH", manager.password];
  for (;;) {
    const keys = await manager.request(source, "CLUSTER", "GETKEYSINSLOT", slot, KEYS_PER_BATCH);
    if (!Array.isArray(keys) || keys.length === 0) break;
    // The arguments are the host, the port, an empty key (because KEYS follows), the database and a timeout in
    // milliseconds.
    await manager.request(
      source,
      "MIGRATE",
      target.host,
      target.port,
      "",
      0,
      60_000,
      ...authArgs,
      "KEYS",
      ...keys.map(String),
    );
    if (!isQuiet) await manager.print(".".repeat(keys.length));
  }
  if (!isQuiet) await manager.print("\n");

  // Do not notify the source if this was its last slot. It then becomes a replica, and gets further updates from its
  // master.
  const isLastSlot = source.slots.size === 1;
  const otherMasters = manager.masters.filter((peer) => peer !== source && peer !== target);
  for (const node of [target, source, ...otherMasters]) {
    if (node !== source || !isLastSlot) await setSlot(node, "node", target.id);
  }
  source.slots.delete(slot);
  target.slots.add(slot);
}

async function requireMaster(manager: ClusterManager, id: string): Promise<ManagedNode> {
  const node = manager.masters.find((master) => master.id === id);
  if (node) return node;
  await manager.log("error", `*** The specified node (${id}) is not known or not a master, please retry.`);
  throw new ManagerError("");
}

async function readSourceNodes(manager: ClusterManager, target: ManagedNode): Promise<readonly ManagedNode[]> {
  const given = manager.option("from")?.split(",");
  const found: ManagedNode[] = [];
  if (!given)
    await manager.print(
      "Please enter all the source node IDs.\n  Type 'all' to use all the nodes as source nodes for the hash slots.\n  Type 'done' once you entered all the source nodes IDs.\n",
    );
  for (;;) {
    const id = given ? (given.shift() ?? "done") : await manager.prompt(`Source node #${found.length + 1}: `);
    if (id === "done") return found;
    if (id === "all") return manager.masters.filter((node) => node !== target);
    const node = await requireMaster(manager, id);
    if (node === target) await manager.log("error", "*** It is not possible to use the target node as source node.");
    else found.push(node);
  }
}

export async function reshard(manager: ClusterManager, args: readonly string[]): Promise<boolean> {
  await manager.load(...parseAddress(args));
  if (!(await check(manager))) throw new ManagerError("*** Please fix your cluster problems before resharding\n");

  let count = Number(manager.option("slots") ?? 0);
  while (!(count > 0 && count <= SLOT_COUNT))
    count = Number.parseInt(await manager.prompt(`How many slots do you want to move (from 1 to ${SLOT_COUNT})? `), 10);
  const target = await requireMaster(
    manager,
    manager.option("to") ?? (await manager.prompt("What is the receiving node ID? ")),
  );
  const sources = await readSourceNodes(manager, target);
  if (sources.length === 0) throw new ManagerError("*** No source nodes given, operation aborted.\n");

  const describeNode = (node: ManagedNode): string => manager.describe(node, "    ");
  await manager.print(
    `\nReady to move ${count} slots.\n  Source nodes:\n${sources.map(describeNode).join("")}  Destination node:\n${describeNode(target)}`,
  );
  const moves = planMoves(sources, count);
  await manager.print(
    `  Resharding plan:\n${moves.map(({ slot, source }) => `    Moving slot ${slot} from ${source.id}\n`).join("")}`,
  );

  if (manager.option("yes") === undefined) {
    const answer = await manager.prompt("Do you want to proceed with the proposed reshard plan (yes/no)? ");
    if (answer !== "yes") return false;
  }
  for (const slotMove of moves) await moveSlot(manager, slotMove, target);
  return true;
}

interface SlotTransfer {
  readonly source: ManagedNode;
  readonly target: ManagedNode;
  readonly slots: number[];
}

/** Pairs each slot beyond a node's fair share with a vacancy on another node. The largest imbalances come first. */
function planTransfers(nodes: readonly ManagedNode[], fairShare: number): SlotTransfer[] {
  const givers = nodes.filter(({ slots }) => slots.size > fairShare);
  const receivers = nodes.filter(({ slots }) => slots.size <= fairShare);
  const surplus = givers
    .toReversed()
    .sort((a, b) => b.slots.size - a.slots.size)
    .flatMap((source) => {
      const ascending = [...source.slots].sort((a, b) => a - b);
      return ascending.slice(0, ascending.length - fairShare).map((slot) => ({ source, slot }));
    });
  const vacancies = receivers
    .map((node, i) => {
      const oddSlots = Math.ceil(((SLOT_COUNT % nodes.length) - i) / receivers.length);
      return new Array<ManagedNode>(fairShare + oddSlots - node.slots.size).fill(node);
    })
    .sort((a, b) => b.length - a.length)
    .flat();

  const transfers: SlotTransfer[] = [];
  for (const [i, target] of vacancies.entries()) {
    const { source, slot } = surplus[i];
    const latest = transfers.at(-1);
    if (latest?.source === source && latest.target === target) latest.slots.push(slot);
    else transfers.push({ source, target, slots: [slot] });
  }
  return transfers;
}

export async function rebalance(manager: ClusterManager, args: readonly string[]): Promise<boolean> {
  await manager.load(...parseAddress(args));
  if (!(await check(manager, true))) {
    await manager.log("error", "*** Please fix your cluster problems before rebalancing");
    return false;
  }

  const includesEmpty = manager.option("use-empty-masters") !== undefined;
  const nodes = manager.masters.filter(({ slots }) => includesEmpty || slots.size > 0);
  const fairShare = Math.floor(SLOT_COUNT / nodes.length);
  const threshold = Number(manager.option("threshold") ?? DEFAULT_THRESHOLD_PERCENT);
  const isOutOfBalance = ({ slots: { size } }: ManagedNode): boolean =>
    size === 0 ? fairShare > 1 : Math.abs(fairShare - size) * 100 > threshold * size;
  if (!nodes.some(isOutOfBalance)) {
    await manager.log(
      "warning",
      `*** No rebalancing needed! All nodes are within the ${threshold.toFixed(2)}% threshold.`,
    );
    return true;
  }

  await manager.log("info", `>>> Rebalancing across ${nodes.length} nodes. Total weight = ${nodes.length}.00`);
  const isSimulated = manager.option("simulate") !== undefined;
  for (const { source, target, slots } of planTransfers(nodes, fairShare)) {
    await manager.print(`Moving ${slots.length} slots from ${hostPortOf(source)} to ${hostPortOf(target)}\n`);
    for (const slot of slots) {
      if (!isSimulated) await moveSlot(manager, { source, slot }, target, { isQuiet: true });
      await manager.print("#");
    }
    await manager.print("\n");
  }
  return true;
}
