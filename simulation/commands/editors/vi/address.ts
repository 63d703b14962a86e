/** The line range of a `:` command: `%`, `1,5`, `.,$`, `/web/,+3`, `'<,'>`. */
import { findFrom, regexSearch } from "../find.js";
import { viRegex } from "./search.js";
import { ViError, type ViSession } from "./session.js";

export interface ViAddresses {
  /** Zero-based. Undefined if the command has no range. */
  readonly first: number | undefined;
  readonly last: number | undefined;
  /** The text after the range. */
  readonly rest: string;
}

/** Finds the next line that matches `/pattern/`, or the previous one that matches `?pattern?`. */
function searchForLine(vi: ViSession, base: string): number {
  const isBackward = base.startsWith("?");
  const pattern = base.slice(1).replace(isBackward ? /\?$/ : /\/$/, "");
  const from = { line: vi.cursor.line, column: isBackward ? 0 : vi.line.length };
  const found = findFrom(vi.buffer, regexSearch(viRegex(vi, pattern)), from, isBackward);
  if (!found) throw new ViError(`E486: Pattern not found: ${pattern}`);
  return found.from.line;
}

/** Resolves the part of an address before its offsets. Both `.` and "" mean the cursor's line. */
function resolveBase(vi: ViSession, base: string): number {
  if (/^\d/.test(base)) return Number(base) - 1;
  if (base === "$") return vi.lines.length - 1;
  if (base.startsWith("'")) {
    const mark = vi.marks.get(base[1]);
    if (!mark) throw new ViError("E20: Mark not set");
    return mark.line;
  }
  return /^[/?]/.test(base) ? searchForLine(vi, base) : vi.cursor.line;
}

/** Parses one address: a number, `.`, `$`, a mark, `/pattern/` or `?pattern?`, followed by offsets such as `+3`. */
function addressAt(vi: ViSession, text: string): { readonly line: number; readonly rest: string } | undefined {
  const [base] = /^(?:\d+|[.$]|'.|\/(?:\\.|[^/\\])*\/?|\?(?:\\.|[^?\\])*\??)/.exec(text) ?? [""];
  const [offsets] = /^(?:\s*[-+]\d*)*/.exec(text.slice(base.length)) ?? [""];
  if (base === "" && offsets === "") return undefined;

  let line = resolveBase(vi, base);
  for (const [, sign, number] of offsets.matchAll(/([-+])(\d*)/g))
    line += (sign === "-" ? -1 : 1) * (number === "" ? 1 : Number(number));
  return { line, rest: text.slice(base.length + offsets.length) };
}

/** Parses an optional address, or a pair of them. In a pair, a missing address means the cursor's line. */
function readRange(vi: ViSession, text: string): ViAddresses {
  const start = addressAt(vi, text);
  const rest = (start?.rest ?? text).trimStart();
  if (!/^[,;]/.test(rest)) return { first: start?.line, last: start?.line, rest };

  const afterSeparator = rest.slice(1).trimStart();
  const end = addressAt(vi, afterSeparator);
  return {
    first: start?.line ?? vi.cursor.line,
    last: end?.line ?? vi.cursor.line,
    rest: end?.rest.trimStart() ?? afterSeparator,
  };
}

/** Parses the line range at the start of a command. Throws ViError or RegexError. */
export function readAddresses(vi: ViSession, text: string): ViAddresses {
  const trimmed = text.replace(/^[\s:]+/, "");
  const end = vi.lines.length - 1;
  if (trimmed.startsWith("%")) return { first: 0, last: end, rest: trimmed.slice(1).trimStart() };

  const range = readRange(vi, trimmed);
  const { first, last, rest } = range;
  if (first === undefined || last === undefined) return range;
  // An out-of-range line is an error only if a command follows. On its own, as in `:999`, it jumps to the last line.
  if (rest !== "" && (first < -1 || last > end)) throw new ViError("E16: Invalid range");
  return first > last ? { first: last, last: first, rest } : range;
}
