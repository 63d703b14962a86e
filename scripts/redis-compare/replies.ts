/** Removes from replies what Redis leaves open: the order of sets and hashes, random choices, and the current time. */
import type { CommandWords, WireReply } from "./connection.js";
import { FAR_FUTURE_SECONDS } from "./grammar.js";

/** Marks a time in milliseconds that depends on when a command ran. */
const APPROXIMATE = "≈";
/** Marks a string that may be a score. */
const SCORE = "#";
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

const markScores = (reply: WireReply): WireReply =>
  typeof reply === "string" ? reply.replace(/^(?=[$,]-?\d)/, SCORE) : reply.map(markScores);

/** A real server sometimes spells a double with 16 or 17 digits that are not its shortest or closest ones. */
function isSameScore(a: string, b: string): boolean {
  const isLong = (text: string): boolean => /[1-9]\d{14,}[1-9]/.test(text.replace(".", ""));
  return a[1] === b[1] && (isLong(a) || isLong(b)) && Number(a.slice(2)) === Number(b.slice(2));
}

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
  if (name.startsWith("Z")) return markScores(reply);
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
  return a === b || (a[0] === SCORE && b[0] === SCORE && isSameScore(String(a), String(b)));
}

export const isRefusal = (reply: WireReply): boolean => String(reply).includes("not simulated");
