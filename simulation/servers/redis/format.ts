/** Formats replies as redis-cli does. Source: redis-cli.c, cliFormatReplyTTY and cliFormatReplyRaw. */
import { AggregateReply, NULL_ARRAY, RedisError, type RedisReply, StatusReply, TextReply } from "./protocol.js";

const ESCAPES: Readonly<Record<string, string>> = {
  "\n": "\\n",
  "\r": "\\r",
  "\t": "\\t",
  "\x07": "\\a",
  "\b": "\\b",
  '"': '\\"',
  "\\": "\\\\",
};

const escapeByte = (char: string): string => ESCAPES[char] ?? `\\x${char.charCodeAt(0).toString(16).padStart(2, "0")}`;

/** Quotes a string, escaping `"`, `\` and every byte that is not printable ASCII. */
const quoted = (text: string): string => `"${text.replace(/[^ !#-[\]-~]/g, escapeByte)}"`;

/** Formats a reply for a terminal. `indent` precedes every line but the first. */
export function formatReply(reply: RedisReply, indent = ""): string {
  if (reply instanceof StatusReply) return `${reply.text}\n`;
  if (reply instanceof RedisError) return `(error) ${reply.message}\n`;
  if (reply === null || reply === NULL_ARRAY) return "(nil)\n";
  if (typeof reply === "number" || typeof reply === "bigint") return `(integer) ${reply}\n`;
  if (typeof reply === "string") return `${quoted(reply)}\n`;
  if (reply instanceof TextReply) return `${reply.type === "double" ? "(double) " : ""}${reply.text}\n`;
  return reply instanceof AggregateReply
    ? formatList(reply.type, reply.items, indent)
    : formatList("array", reply, indent);
}

const LABEL_SUFFIXES = { array: ")", push: ")", set: "~", map: "#" };

const pairUp = (items: readonly RedisReply[]): RedisReply[][] =>
  Array.from({ length: items.length / 2 }, (_, i) => items.slice(2 * i, 2 * i + 2));

/** Formats a numbered list, with right-aligned labels such as ` 9) ` and `10) `. */
function formatList(type: keyof typeof LABEL_SUFFIXES, items: readonly RedisReply[], indent: string): string {
  if (items.length === 0) return `(empty ${type === "map" ? "hash" : type})\n`;
  const rows: RedisReply[][] = type === "map" ? pairUp(items) : items.map((item) => [item]);
  const numberWidth = String(rows.length).length;
  const elementIndent = indent + " ".repeat(numberWidth + ") ".length);
  const lines = rows.map((row, i) => {
    const cells = row.map((item) => formatReply(item, elementIndent).slice(0, -1));
    return `${String(i + 1).padStart(numberWidth)}${LABEL_SUFFIXES[type]} ${cells.join(" => ")}\n`;
  });
  return lines.join(indent);
}

/**
 * Formats a reply in the raw form that scripts get. The result has one character per byte, and only errors end in a
 * newline.
 */
export function formatRawReply(reply: RedisReply): string {
  if (reply instanceof StatusReply || reply instanceof TextReply) return reply.text;
  if (reply instanceof AggregateReply) {
    const { type, items } = reply;
    return formatRawReply(type === "map" ? pairUp(items).map((pair) => pair.map(formatRawReply).join(" ")) : items);
  }
  if (reply instanceof RedisError) return `${reply.message}\n`;
  if (reply === null || reply === NULL_ARRAY) return "";
  return typeof reply === "object" ? reply.map(formatRawReply).join("\n") : String(reply);
}
