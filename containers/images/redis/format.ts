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

const escapeByte = (char: string): string => ESCAPES[char] ?? `\\x${char.charCodeAt(0).toString(16).padStart(2, "0")}`;

/** Quotes a string, escaping `"`, `\` and every byte that is not printable ASCII. */
const quoted = (text: string): string => `"${text.replace(/[^ !#-[\]-~]/g, escapeByte)}"`;

/** Formats a reply for a terminal. `indent` precedes every line but the first. */
export function formatReply(reply: RedisReply, indent = ""): string {
  if (reply instanceof StatusReply) return `${reply.text}\n`;
  if (reply instanceof RedisError) return `(error) ${reply.message}\n`;
  if (reply === null) return "(nil)\n";
  if (typeof reply === "number") return `(integer) ${reply}\n`;
  if (typeof reply === "string") return `${quoted(reply)}\n`;
  if (reply.length === 0) return "(empty array)\n";

  // An array becomes a numbered list, with right-aligned labels such as ` 9) ` and `10) `.
  const numberWidth = String(reply.length).length;
  const elementIndent = indent + " ".repeat(numberWidth + ") ".length);
  const items = reply.map(
    (element, i) => `${String(i + 1).padStart(numberWidth)}) ${formatReply(element, elementIndent)}`,
  );
  return items.join(indent);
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
