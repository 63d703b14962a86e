/**
 * The commands of Redis Cluster. A node's `main` is the ID of its master, so it is set only on replicas. Source:
 * clusterCommand in cluster.c, clusterCommandSpecial in cluster_legacy.c.
 */

import type { RedisNode } from "../cluster/messages.js";
import { describeNode, describeNodes } from "../cluster/nodes-file.js";
import { clusterInfo, clusterShards, clusterSlots } from "../cluster/reports.js";
import { hashSlot, SLOT_COUNT } from "../cluster/slots.js";
import type { ClusterView } from "../cluster/view.js";
import type { CommandGroup, RedisCall } from "../command.js";
import { parseInteger } from "../numbers.js";
import { OK, RedisError, type RedisReply, StatusReply, syntaxError, verbatimReply } from "../protocol.js";
import { newId } from "../stream.js";
import { unknownError, unsimulatedError } from "../unsimulated.js";
import { migrate, restore } from "./migrate.js";

interface ClusterCall extends RedisCall {
  readonly view: ClusterView;
  readonly now: number;
}
type ClusterHandler = (call: ClusterCall, ...words: string[]) => RedisReply;

function parseSlot(text: string): number {
  const slot = /^\d+$/.test(text) ? Number(text) : SLOT_COUNT;
  if (slot >= SLOT_COUNT) throw new RedisError("ERR Invalid or out of range slot");
  return slot;
}

function requireNode(view: ClusterView, id: string, errorMessage = `ERR Unknown node ${id}`): RedisNode {
  const node = view.nodes.get(id);
  if (!node) throw new RedisError(errorMessage);
  return node;
}

const keysInSlot = ({ db }: RedisCall, slot: number): string[] =>
  [...db.entries().keys()].filter((key) => hashSlot(key) === slot);

/** Lists all slots of the ranges, whose first and last slots alternate in `bounds`. */
function expandRanges(bounds: readonly number[]): number[] {
  const slots: number[] = [];
  for (let i = 0; i < bounds.length; i += 2) {
    const from = bounds[i];
    const to = bounds[i + 1];
    if (from > to) throw new RedisError(`ERR start slot number ${from} is greater than end slot number ${to}`);
    for (let slot = from; slot <= to; slot++) slots.push(slot);
  }
  return slots;
}

/** Throws RedisError if a slot is repeated, if a slot to add has an owner, or if a slot to delete has none. */
function validateSlots(view: ClusterView, action: "add" | "del", slots: readonly number[]): void {
  const seen = new Set<number>();
  for (const slot of slots) {
    const hasOwner = view.ownerOf(slot) !== undefined;
    if (action === "add" && hasOwner) throw new RedisError(`ERR Slot ${slot} is already busy`);
    if (action === "del" && !hasOwner) throw new RedisError(`ERR Slot ${slot} is already unassigned`);
    if (seen.has(slot)) throw new RedisError(`ERR Slot ${slot} specified multiple times`);
    seen.add(slot);
  }
}

/**
 * Creates the handler for `CLUSTER ADDSLOTS` or `DELSLOTS`. With `isRange`, the arguments are pairs of first and last
 * slots.
 */
const slotAssignmentCommand =
  (action: "add" | "del", { isRange = false } = {}): ClusterHandler =>
  ({ view }, ...words) => {
    const slotArguments = words.map(parseSlot);
    const name = `${action}slots${isRange ? "range" : ""}`;
    if (words.length === 0 || (isRange && words.length % 2 === 1))
      throw new RedisError(`ERR wrong number of arguments for 'cluster|${name}' command`);

    const slots = isRange ? expandRanges(slotArguments) : slotArguments;
    validateSlots(view, action, slots);
    const ownerId = action === "add" ? view.me.id : undefined;
    for (const slot of slots) view.slots.assign(slot, ownerId);
    return OK;
  };

/** `CLUSTER SETSLOT slot NODE id`: ends a migration by making `node` the slot's owner. */
function transferSlot(call: ClusterCall, slot: number, node: RedisNode): void {
  const { view } = call;
  const { me } = view;
  const isGivingAway = view.ownerOf(slot) === me && node !== me;
  if (isGivingAway && keysInSlot(call, slot).length > 0)
    throw new RedisError(
      `ERR Can't assign hashslot ${slot} to a different node while I still hold keys for this hash slot.`,
    );

  view.migrating.delete(slot);
  view.slots.assign(slot, node.id);
  if (node === me && view.importing.has(slot)) {
    view.importing.delete(slot);
    // After an import, take a new epoch, so that this node's claim to the slot wins.
    view.bumpEpoch();
  }
  // A master that gives away its last slot becomes a replica of the new owner.
  if (isGivingAway && view.slots.rangesFor(me.id).length === 0) view.updateNode(me.id, { main: node.id });
}

const setSlot: ClusterHandler = (call, text, action = "", id = "") => {
  const { view } = call;
  const { me } = view;
  if (me.main) throw new RedisError("ERR Please use SETSLOT only with masters.");
  const slot = parseSlot(text);
  const isOurs = view.ownerOf(slot) === me;
  const lowerAction = action.toLowerCase();
  if (lowerAction === "stable") {
    view.migrating.delete(slot);
    view.importing.delete(slot);
    return OK;
  }

  if (!["migrating", "importing", "node"].includes(lowerAction) || id === "")
    throw new RedisError("ERR Invalid CLUSTER SETSLOT action or number of arguments. Try CLUSTER HELP");
  if (lowerAction === "migrating" && !isOurs) throw new RedisError(`ERR I'm not the owner of hash slot ${slot}`);
  if (lowerAction === "importing" && isOurs) throw new RedisError(`ERR I'm already the owner of hash slot ${slot}`);
  const node = requireNode(view, id, lowerAction === "node" ? undefined : `ERR I don't know about node ${id}`);
  if (node.main) throw new RedisError("ERR Target node is not a master");

  if (lowerAction === "migrating") view.migrating.set(slot, id);
  else if (lowerAction === "importing") view.importing.set(slot, id);
  else transferSlot(call, slot, node);
  return OK;
};

const replicate: ClusterHandler = ({ view, db }, id) => {
  const { me } = view;
  const node = requireNode(view, id);
  if (node === me) throw new RedisError("ERR Can't replicate myself");
  if (node.main) throw new RedisError("ERR I can only replicate a master, not a replica.");
  if (!me.main && (view.slots.rangesFor(me.id).length > 0 || db.entries().size > 0))
    throw new RedisError("ERR To set a master the node must be empty and without assigned slots.");
  view.updateNode(me.id, { main: id });
  return OK;
};

const failover: ClusterHandler = ({ view, now, server }, word = "") => {
  if (!/^(?:force|takeover)?$/i.test(word)) throw syntaxError();
  const { master } = view;
  if (!view.me.main) throw new RedisError("ERR You should send CLUSTER FAILOVER to a replica");
  if (!master) throw new RedisError("ERR I'm a replica but my master is unknown to me");
  if (word === "" && !master.isLinked)
    throw new RedisError("ERR Master is down or failed, please use CLUSTER FAILOVER FORCE");
  if (server.process.machine.isClusterStopping) throw unsimulatedError("a failover while the whole cluster stops");
  if (/^takeover$/i.test(word)) {
    view.bumpEpoch();
    view.promote(view.epoch);
  } else view.forceElection(now);
  return OK;
};

const setEpoch: ClusterHandler = ({ view }, text) => {
  const epoch = parseInteger(text);
  if (epoch < 0) throw new RedisError(`ERR Invalid config epoch specified: ${epoch}`);
  if (view.nodes.size > 1)
    throw new RedisError("ERR The user can assign a config epoch only when the node does not know any other node.");
  if (view.me.epoch !== 0) throw new RedisError("ERR Node config epoch is already non-zero");
  view.updateNode(view.me.id, { epoch });
  view.epoch = Math.max(view.epoch, epoch);
  return OK;
};

const forget: ClusterHandler = ({ view, now, server }, id) => {
  const node = requireNode(view, id);
  if (node === view.me) throw new RedisError("ERR I tried hard but I can't forget myself...");
  if (node === view.master) throw new RedisError("ERR Can't forget my master!");
  view.forget(id, now);
  server.cluster?.disconnect(id);
  return OK;
};

const reset: ClusterHandler = ({ view, db, server }, word = "soft") => {
  if (!/^(?:soft|hard)$/i.test(word)) throw syntaxError();
  if (!view.me.main && db.entries().size > 0)
    throw new RedisError("ERR CLUSTER RESET can't be called with master nodes containing keys");
  const others = view.peers.map(({ id }) => id);
  if (view.me.main) db.clear();
  view.reset(/^hard$/i.test(word) ? newId(server.process.random) : view.me.id);
  for (const id of others) server.cluster?.disconnect(id);
  return OK;
};

/** The default distance between a node's client port and its cluster bus port. */
const BUS_PORT_OFFSET = 10_000;

const meet: ClusterHandler = ({ server }, host, port, busPort = String(Number(port) + BUS_PORT_OFFSET)) => {
  if (!/^\d+$/.test(port)) throw new RedisError(`ERR Invalid base port specified: ${port}`);
  if (!/^\d+$/.test(busPort)) throw new RedisError(`ERR Invalid bus port specified: ${busPort}`);
  const looksLikeIpAddress = /^[\d.]+$|:/.test(host);
  if (!looksLikeIpAddress || Number(busPort) > 65_535)
    throw new RedisError(`ERR Invalid node address specified: ${host}:${port}`);
  server.cluster?.meet(host, Number(busPort));
  return OK;
};

const replicas: ClusterHandler = ({ view, now }, id) => {
  if (requireNode(view, id).main) throw new RedisError("ERR The specified node is not a master");
  return [...view.nodes.values()].filter(({ main }) => main === id).map((node) => describeNode(view, node, now));
};

/** Subcommands by their usage string. A word with a question mark is optional. */
const SUBCOMMANDS: Readonly<Record<string, ClusterHandler>> = {
  "ADDSLOTS ...": slotAssignmentCommand("add"),
  "ADDSLOTSRANGE ...": slotAssignmentCommand("add", { isRange: true }),
  BUMPEPOCH: ({ view }) => new StatusReply(`${view.bumpEpoch() ? "BUMPED" : "STILL"} ${view.me.epoch}`),
  "COUNTKEYSINSLOT slot": (call, text) => keysInSlot(call, parseSlot(text)).length,
  "DELSLOTS ...": slotAssignmentCommand("del"),
  "DELSLOTSRANGE ...": slotAssignmentCommand("del", { isRange: true }),
  "FAILOVER option?": failover,
  FLUSHSLOTS: ({ view, db }) => {
    if (db.entries().size > 0) throw new RedisError("ERR DB must be empty to perform CLUSTER FLUSHSLOTS.");
    for (let slotNumber = 0; slotNumber < SLOT_COUNT; slotNumber++)
      if (view.ownerOf(slotNumber) === view.me) view.slots.assign(slotNumber, undefined);
    return OK;
  },
  "FORGET id": forget,
  "GETKEYSINSLOT slot count": (call, text, count) => keysInSlot(call, parseSlot(text)).slice(0, parseInteger(count)),
  INFO: ({ view, server }) => verbatimReply(clusterInfo(view, server.cluster ?? { sent: 0, received: 0 })),
  "KEYSLOT key": (_, key) => hashSlot(key),
  "MEET host port busport?": meet,
  MYID: ({ view }) => view.me.id,
  NODES: ({ view, now }) => verbatimReply(describeNodes(view, now)),
  "REPLICAS id": replicas,
  "REPLICATE id": replicate,
  "RESET option?": reset,
  SAVECONFIG: () => OK,
  "SET-CONFIG-EPOCH epoch": setEpoch,
  "SETSLOT slot action id?": setSlot,
  SHARDS: ({ view }) => clusterShards(view),
  "SLAVES id": replicas,
  SLOTS: ({ view }) => clusterSlots(view),
};
const SUBCOMMANDS_BY_NAME = new Map(
  Object.entries(SUBCOMMANDS).map(([usage, run]) => {
    const [name, ...words] = usage.split(" ");
    const isVariadic = words[0] === "...";
    return [
      name,
      {
        run,
        min: isVariadic ? 0 : words.filter((word) => !word.endsWith("?")).length,
        max: isVariadic ? Number.POSITIVE_INFINITY : words.length,
      },
    ];
  }),
);

function cluster(call: RedisCall, word: string, ...words: string[]): RedisReply {
  const { server } = call;
  if (!server.cluster) throw new RedisError("ERR This instance has cluster support disabled");
  const subcommand = SUBCOMMANDS_BY_NAME.get(word.toUpperCase());
  if (!subcommand) throw unknownError(`CLUSTER ${word}`);
  if (words.length < subcommand.min || words.length > subcommand.max)
    throw new RedisError(`ERR wrong number of arguments for 'cluster|${word.toLowerCase()}' command`);
  const { view } = server.cluster;
  const reply = subcommand.run({ ...call, view, now: server.process.now() }, ...words);
  server.cluster.onChange();
  return reply;
}

const readOnlyCommand =
  (isReading: boolean) =>
  ({ server, session }: RedisCall): RedisReply => {
    if (!server.cluster) throw new RedisError("ERR This instance has cluster support disabled");
    session.allowsReplicaReads = isReading;
    return OK;
  };

export const CLUSTER: CommandGroup = {
  reads: {
    ASKING: ({ server, session }) => {
      if (!server.cluster) throw new RedisError("ERR This instance has cluster support disabled");
      session.isAsking = true;
      return OK;
    },
    "CLUSTER subcommand ...": cluster,
    "MIGRATE host port key db timeout ...": migrate,
    READONLY: readOnlyCommand(true),
    READWRITE: readOnlyCommand(false),
  },
  writes: { "RESTORE key ttl value ...": restore },
};
