/**
 * Implements `redis-cli --cluster check` and `redis-cli --cluster info`. Source: clusterManagerCheckCluster and
 * clusterManagerShowClusterInfo.
 */
import { SLOT_COUNT } from "../cluster/slots.js";
import { type ClusterManager, hostPortOf } from "./nodes.js";

export async function showSummary(manager: ClusterManager): Promise<void> {
  let keys = 0;
  for (const node of manager.masters) {
    const count = Number(await manager.request(node, "DBSIZE"));
    keys += count;
    const summary = `${count} keys | ${node.slots.size} slots | ${manager.countReplicas(node.id)} slaves.`;
    await manager.print(`${hostPortOf(node)} (${node.id.slice(0, 8)}...) -> ${summary}\n`);
  }
  await manager.log("ok", `[OK] ${keys} keys in ${manager.masters.length} masters.`);
  await manager.print(`${(keys / SLOT_COUNT).toFixed(2)} keys per slot on average.\n`);
}

/** `CLUSTER NODES` shows a slot that is being moved as `[SLOT->-ID]` on its source, and `[SLOT-<-ID]` on its target. */
const MOVE_DIRECTIONS = [
  { arrow: "->-", state: "migrating" },
  { arrow: "-<-", state: "importing" },
];

/** Reports the slots that are being moved between nodes. Redis calls them open slots. */
async function reportOpenSlots(manager: ClusterManager): Promise<void> {
  await manager.log("info", ">>> Check for open slots...");
  const openSlots = new Set<string>();
  for (const node of manager.nodes) {
    for (const { arrow, state } of MOVE_DIRECTIONS) {
      const slots = node.slotMigrations
        .filter((move) => move.includes(arrow))
        .map((move) => move.slice(1, move.indexOf(arrow)));
      for (const slot of slots) openSlots.add(slot);
      if (slots.length > 0)
        await manager.reportError(`[WARNING] Node ${hostPortOf(node)} has slots in ${state} state ${slots.join()}.`);
    }
  }
  if (openSlots.size > 0)
    await manager.log("error", `[WARNING] The following slots are open: ${[...openSlots].join()}.`);
}

/** Checks the cluster, and returns false if it has problems. */
export async function check(manager: ClusterManager, isQuiet = false): Promise<boolean> {
  const { nodes } = manager;
  const errorsBefore = manager.errorCount;
  await manager.log("info", `>>> Performing Cluster Check (using node ${hostPortOf(nodes[0])})`);
  if (!isQuiet) await manager.print(nodes.map((node) => manager.describe(node)).join(""));
  if (await manager.isConsistent()) await manager.log("ok", "[OK] All nodes agree about slots configuration.");
  else await manager.reportError("[ERR] Nodes don't agree about configuration!");

  await reportOpenSlots(manager);

  await manager.log("info", ">>> Check slots coverage...");
  const covered = new Set(nodes.flatMap(({ slots }) => [...slots])).size;
  if (covered === SLOT_COUNT) await manager.log("ok", `[OK] All ${SLOT_COUNT} slots covered.`);
  else await manager.reportError(`[ERR] Not all ${SLOT_COUNT} slots are covered by nodes.\n`);
  return manager.errorCount === errorsBefore;
}
