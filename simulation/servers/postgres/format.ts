/** Formats results and errors as psql prints them. */
import { textWidth } from "../../lib/terminal/width.js";
import type { SqlReply } from "../sql/channel.js";
import type { SqlFailure } from "../sql/errors.js";
import { columnWidths, pad } from "../sql/output.js";

/** The maximum length of the excerpt that libpq shows of a line with an error. */
const EXCERPT_LENGTH = 60;
/** The excerpt extends at least this many characters past the error, if the line is long enough. */
const MIN_LENGTH_AFTER_ERROR = 10;

function center(text: string, width: number): string {
  const freeSpace = Math.max(0, width - textWidth(text));
  return " ".repeat(Math.floor(freeSpace / 2)) + text;
}

function formatFooter({ rows = [], footer }: SqlReply): string[] {
  const rowCount = rows.length === 1 ? "(1 row)" : `(${rows.length} rows)`;
  return (footer ?? [rowCount]).map((line) => `${line}\n`);
}

export function* formatUnaligned(reply: SqlReply, isTuplesOnly: boolean, separator = "|"): Generator<string> {
  const { columns = [], rows = [], title } = reply;
  if (!isTuplesOnly) {
    if (title) yield `${title}\n`;
    yield `${columns.map(({ name }) => name).join(separator)}\n`;
  }
  for (const row of rows) yield `${row.join(separator)}\n`;
  if (!isTuplesOnly) yield* formatFooter(reply);
}

export function* formatAligned(reply: SqlReply, isTuplesOnly: boolean): Generator<string> {
  const { columns = [], rows = [], title } = reply;
  const names = columns.map(({ name }) => name);
  const widths = columnWidths([names, ...rows], "");
  if (!isTuplesOnly) {
    const headings = names.map((name, i) => pad(center(name, widths[i]), widths[i]));
    const divider = widths.map((width) => "-".repeat(width + 2)).join("+");
    if (title) yield `${center(title, divider.length)}\n`;
    yield ` ${headings.join(" | ")} \n${divider}\n`;
  }
  const formatCell = (cell: string | null, i: number): string => {
    const { isNumber } = columns[i];
    const needsPadding = isNumber || i < columns.length - 1;
    return pad(cell ?? "", needsPadding ? widths[i] : 0, isNumber);
  };
  for (const row of rows) yield ` ${row.map(formatCell).join(" | ")}\n`;
  if (!isTuplesOnly) yield* formatFooter(reply);
  yield "\n";
}

/** Formats a status such as `UPDATE 3`. The 0 in `INSERT 0 3` is an obsolete object ID. */
export function formatCommandTag(tag: string, rowCount: number | undefined): string {
  const command = tag === "INSERT" ? "INSERT 0" : tag;
  return rowCount === undefined ? command : `${command} ${rowCount}`;
}

/** Returns an excerpt of the statement, and a line with a caret under the position. */
function formatErrorPosition(sql: string, position: number): string[] {
  const linesBefore = sql.slice(0, position).split("\n");
  const lineIndex = linesBefore.length - 1;
  const line = sql.split("\n")[lineIndex];
  const column = linesBefore[lineIndex].length;
  const end = Math.min(line.length, Math.max(EXCERPT_LENGTH, column + MIN_LENGTH_AFTER_ERROR));
  const start = Math.max(0, end - EXCERPT_LENGTH);
  const prefix = `LINE ${lineIndex + 1}: ${start > 0 ? "..." : ""}`;
  const suffix = end < line.length ? "..." : "";
  const indent = " ".repeat(prefix.length + column - start);
  return [prefix + line.slice(start, end) + suffix, `${indent}^`];
}

export function formatError(sql: string, { message, at }: SqlFailure): string {
  const [summary, ...details] = message.split("\n");
  const position = at === undefined ? [] : formatErrorPosition(sql, at);
  return [`ERROR:  ${summary}`, ...position, ...details].join("\n");
}
