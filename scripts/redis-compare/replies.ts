/** Removes from replies what Redis leaves open: the order of sets and hashes, random choices, and the current time. */
import type { CommandWords, WireReply } from "./connection.js";
import { FAR_FUTURE_SECONDS } from "./grammar.js";

/** Marks a time in milliseconds that depends on when a command ran. */
const APPROXIMATE = "≈";
const TOLERANCE_MS = 5000;

function sortItems(reply: WireReply, groupSize = 1): WireReply {
  if (typeof reply === "string") return reply;
  const [prefix, ...items] = reply;
  const groups = Array.from({ length: items.length / groupSize }, (_, i) =>
    items.slice(i * groupSize, (i + 1) * groupSize),
  );
  return [prefix, ...groups.sort().flat()];
}

const hideStrings = (reply: WireReply): WireReply =>
  typeof reply === "string" ? reply.replace(/^\$.*/s, "(string)") : reply.map(hideStrings);

function normalizeTime(name: string, reply: WireReply): WireReply {
  if (!/^:\d+$/.test(String(reply))) return reply;
  const ms = Number(reply.slice(1)) * (name.startsWith("P") ? 1 : 1000);
  return name.endsWith("TIME") && ms >= FAR_FUTURE_SECONDS * 1000 ? reply : APPROXIMATE + ms;
}

export function normalizeReply([name]: CommandWords, reply: WireReply): WireReply {
  if (/^(?:KEYS|HKEYS|HVALS|SMEMBERS|SINTER|SUNION|SDIFF)$/.test(name)) return sortItems(reply);
  if (/^(?:HGETALL|CONFIG)$/.test(name)) return sortItems(reply, 2);
  if (/^(?:RANDOMKEY|SRANDMEMBER|TIME)$/.test(name)) return hideStrings(reply);
  if (/^P?(?:TTL|EXPIRETIME)$/.test(name)) return normalizeTime(name, reply);
  if (typeof reply === "string") return reply;
  if (name.endsWith("SCAN")) return reply.with(2, sortItems(reply[2], name === "HSCAN" ? 2 : 1));
  if (name === "HELLO")
    return reply.map((item, i) => (/^\$(?:id|version|modules)$/.test(String(reply[i - 1])) ? "" : item));
  return reply;
}

export function isSameReply(a: WireReply, b: WireReply): boolean {
  if (Array.isArray(a) && Array.isArray(b))
    return a.length === b.length && a.every((item, i) => isSameReply(item, b[i]));
  if (a[0] === APPROXIMATE && b[0] === APPROXIMATE)
    return Math.abs(Number(a.slice(1)) - Number(b.slice(1))) < TOLERANCE_MS;
  return a === b;
}

export const isRefusal = (reply: WireReply): boolean => String(reply).includes("not simulated");
