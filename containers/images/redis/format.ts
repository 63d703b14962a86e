/** Formats replies as redis-cli does. Source: redis-cli.c, cliFormatReplyTTY and cliFormatReplyRaw. */
import { RedisError, type RedisReply, StatusReply } from "./protocol.js";

const ESCAPES: Readonly<Record<string, string>> = {
  "\n": "\\n",
  "\r": "\\r",
  "\t": "\\t",
  "\x07": "\\a",
  "\b": "\\b",
  '"': '\\"',
  "\\": "\\\\",
};

/** Quotes a string, escaping `"`, `\` and every byte that is not printable ASCII. */
const quoted = (text: string): string =>
  `"${text.replace(/[^ !#-[\]-~]/g, (letter) => ESCAPES[letter] ?? `\\x${letter.charCodeAt(0).toString(16).padStart(2, "0")}`)}"`;

/** Formats a reply for a terminal. `indent` precedes every line but the first. */
export function formatReply(reply: RedisReply, indent = ""): string {
  if (reply instanceof StatusReply) return `${reply.text}\n`;
  if (reply instanceof RedisError) return `(error) ${reply.message}\n`;
  if (reply === null) return "(nil)\n";
  if (typeof reply === "number") return `(integer) ${reply}\n`;
  if (typeof reply === "string") return `${quoted(reply)}\n`;
  if (reply.length === 0) return "(empty array)\n";
  const width = String(reply.length).length;
  const inner = indent + " ".repeat(width + 2);
  return reply
    .map((element, i) => `${i > 0 ? indent : ""}${String(i + 1).padStart(width)}) ${formatReply(element, inner)}`)
    .join("");
}

/**
 * Formats a reply in the raw form that scripts get. The result has one character per byte, and only errors end in a
 * newline.
 */
export function formatRawReply(reply: RedisReply): string {
  if (reply instanceof StatusReply) return reply.text;
  if (reply instanceof RedisError) return `${reply.message}\n`;
  if (reply === null) return "";
  return typeof reply === "string" || typeof reply === "number" ? String(reply) : reply.map(formatRawReply).join("\n");
}
