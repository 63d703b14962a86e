/**
 * `redis-cli --cluster check`, and `info`, which prints only the summary. Source: clusterManagerCheckCluster and
 * clusterManagerShowClusterInfo.
 */
import { SLOTS } from "../cluster/slots.js";
import { type ClusterManager, hostPortOf } from "./nodes.js";

export async function showSummary(manager: ClusterManager): Promise<void> {
  let keys = 0;
  for (const node of manager.masters) {
    const count = Number(await manager.request(node, "DBSIZE"));
    keys += count;
    const summary = `${count} keys | ${node.slots.size} slots | ${manager.replicasOf(node.id)} slaves.`;
    await manager.print(`${hostPortOf(node)} (${node.id.slice(0, 8)}...) -> ${summary}\n`);
  }
  await manager.log("ok", `[OK] ${keys} keys in ${manager.masters.length} masters.`);
  await manager.print(`${(keys / SLOTS).toFixed(2)} keys per slot on average.\n`);
}

/** Checks the cluster, and returns false if it has problems. */
export async function check(manager: ClusterManager, isQuiet = false): Promise<boolean> {
  const { nodes } = manager;
  const before = manager.errors;
  await manager.log("info", `>>> Performing Cluster Check (using node ${hostPortOf(nodes[0])})`);
  if (!isQuiet) await manager.print(nodes.map((node) => manager.describe(node)).join(""));
  if (await manager.isConsistent()) await manager.log("ok", "[OK] All nodes agree about slots configuration.");
  else await manager.report("[ERR] Nodes don't agree about configuration!");
  await manager.log("info", ">>> Check for open slots...");
  // An open slot is one that is being moved. `CLUSTER NODES` shows it as `[SLOT->-ID]` or `[SLOT-<-ID]`.
  const open = new Set<string>();
  for (const node of nodes)
    for (const [sign, state] of [
      ["->-", "migrating"],
      ["-<-", "importing"],
    ]) {
      const slots = node.moves.filter((move) => move.includes(sign)).map((move) => move.slice(1, move.indexOf(sign)));
      for (const slot of slots) open.add(slot);
      if (slots.length > 0)
        await manager.report(`[WARNING] Node ${hostPortOf(node)} has slots in ${state} state ${slots.join()}.`);
    }
  if (open.size > 0) await manager.log("error", `[WARNING] The following slots are open: ${[...open].join()}.`);
  await manager.log("info", ">>> Check slots coverage...");
  const covered = new Set(nodes.flatMap(({ slots }) => [...slots])).size;
  if (covered === SLOTS) await manager.log("ok", `[OK] All ${SLOTS} slots covered.`);
  else await manager.report(`[ERR] Not all ${SLOTS} slots are covered by nodes.\n`);
  return manager.errors === before;
}
