/** The line range of a `:` command: `%`, `1,5`, `.,$`, `/web/,+3`, `'<,'>`. */
import { findFrom, regexSearch } from "../find.js";
import { viRegex } from "./search.js";
import { ViError, type ViSession } from "./session.js";

export interface ViAddresses {
  /** Zero-based. Undefined if the command has no range. */
  readonly first: number | undefined;
  readonly last: number | undefined;
  readonly rest: string;
}

/** Parses one address: a number, `.`, `$`, a mark, `/pattern/` or `?pattern?`, followed by offsets such as `+3`. */
function addressAt(vi: ViSession, text: string): { readonly line: number; readonly rest: string } | undefined {
  const [base] = /^(?:\d+|[.$]|'.|\/(?:\\.|[^/\\])*\/?|\?(?:\\.|[^?\\])*\??)/.exec(text) ?? [""];
  const [offsets] = /^(?:\s*[-+]\d*)*/.exec(text.slice(base.length)) ?? [""];
  if (base === "" && offsets === "") return undefined;
  let line = vi.cursor.line;
  if (/^\d/.test(base)) line = Number(base) - 1;
  else if (base === "$") line = vi.lines.length - 1;
  else if (base.startsWith("'")) {
    const mark = vi.marks.get(base[1]);
    if (!mark) throw new ViError("E20: Mark not set");
    ({ line } = mark);
  } else if (/^[/?]/.test(base)) {
    const isBackward = base.startsWith("?");
    const pattern = base.slice(1).replace(isBackward ? /\?$/ : /\/$/, "");
    const from = { line, column: isBackward ? 0 : vi.line.length };
    const found = findFrom(vi.buffer, regexSearch(viRegex(vi, pattern)), from, isBackward);
    if (!found) throw new ViError(`E486: Pattern not found: ${pattern}`);
    ({ line } = found.from);
  }
  for (const [, sign, number] of offsets.matchAll(/([-+])(\d*)/g))
    line += (sign === "-" ? -1 : 1) * (number === "" ? 1 : Number(number));
  return { line, rest: text.slice(base.length + offsets.length) };
}

/** Parses the line range at the start of a command. Throws ViError or RegexError. */
export function readAddresses(vi: ViSession, text: string): ViAddresses {
  const trimmed = text.replace(/^[\s:]+/, "");
  const end = vi.lines.length - 1;
  if (trimmed.startsWith("%")) return { first: 0, last: end, rest: trimmed.slice(1).trimStart() };
  const start = addressAt(vi, trimmed);
  const rest = (start?.rest ?? trimmed).trimStart();
  const isPair = /^[,;]/.test(rest);
  const stop = isPair ? addressAt(vi, rest.slice(1).trimStart()) : undefined;
  const first = start?.line ?? (isPair ? vi.cursor.line : undefined);
  const last = isPair ? (stop?.line ?? vi.cursor.line) : first;
  const after = isPair ? (stop?.rest ?? rest.slice(1)).trimStart() : rest;
  if (first === undefined || last === undefined) return { first, last, rest: after };
  // An out-of-range line is an error only if a command follows. On its own, as in `:999`, it jumps to the last line.
  if (after !== "" && (first < -1 || last > end)) throw new ViError("E16: Invalid range");
  if (first > last) return { first: last, last: first, rest: after };
  return { first, last, rest: after };
}
