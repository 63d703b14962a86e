/**
 * The `shardSelector` parameter, which selects objects by the hash of their UID or namespace. It is written in CEL, but
 * never evaluated. Sources: apiserver pkg/sharding/parser.go, apimachinery pkg/sharding.
 */
import type { Expr } from "../../../api/cel/ast.js";
import { parse } from "../../../api/cel/parser.js";
import { CelSource } from "../../../api/cel/source.js";
import { quote } from "../../../api/machinery/field.js";
import { fnv64a } from "../../../api/machinery/fnv.js";
import { badRequest } from "../../errors.js";
import type { Selection } from "./selection.js";

/** The hashes from `start` up to, but not including, `end`. Both are hexadecimal, with the prefix 0x. */
interface ShardRange {
  readonly field: string;
  readonly start: string;
  readonly end: string;
}

const UID_FIELD = "object.metadata.uid";
const FIELDS = [UID_FIELD, "object.metadata.namespace"];
const HASH_DIGITS = 16;
const END_OF_HASHES = "0x10000000000000000";

/** The order of cel-go's ExprKind, whose numbers the errors print. */
const EXPR_KINDS = ["error", "call", "comprehension", "ident", "list", "literal", "map", "select", "struct"];
const GO_TYPES = {
  bool: "bool",
  bytes: "[]uint8",
  double: "float64",
  int: "int64",
  null: "structpb.NullValue",
  uint: "uint64",
};

const invalid = (reason: string): Error => badRequest(`invalid shard selector: ${reason}`);
const kindOf = (expr: Expr): string => `expression kind ${EXPR_KINDS.indexOf(expr.kind)}`;

function parseShardSelector(text: string): ShardRange[] {
  if (text === "") throw invalid("empty shard selector is not allowed; omit the parameter for unfiltered lists");
  const source = new CelSource(text);
  const root = parse(source, new Map());
  if (source.hasErrors) throw invalid(`CEL parse error: ${source.firstError}`);

  const ranges = alternativesOf(root).map(readRange);
  const [first, other] = new Set(ranges.map(({ field }) => field));
  if (other) throw invalid(`all shard ranges must use the same field, got ${quote(first)} and ${quote(other)}`);
  return ranges;
}

const alternativesOf = (expr: Expr): Expr[] =>
  expr.kind === "call" && expr.name === "_||_" ? expr.args.flatMap(alternativesOf) : [expr];

function readRange(expr: Expr): ShardRange {
  if (expr.kind !== "call") throw invalid(`unexpected ${kindOf(expr)}; expected shardRange() call or || operator`);
  const { name, args } = expr;
  if (name !== "shardRange") throw invalid(`unsupported function ${quote(name)}; only shardRange() and || are allowed`);
  if (args.length !== 3) throw invalid(`shardRange() requires exactly 3 arguments, got ${args.length}`);
  const range = { field: readField(args[0]), start: readBound("hexStart", args[1]), end: readBound("hexEnd", args[2]) };
  if (BigInt(range.start) < BigInt(range.end)) return range;
  throw invalid(`shard range start ${range.start} must be less than end ${range.end}`);
}

function readField(expr: Expr): string {
  let base = expr;
  let selections = "";
  for (; base.kind === "select"; base = base.operand) selections = `.${base.field}${selections}`;
  if (base.kind !== "ident")
    throw invalid(`shardRange() first argument: expected field path (e.g. object.metadata.uid), got ${kindOf(base)}`);
  const path = base.name + selections;
  if (FIELDS.includes(path)) return path;
  throw invalid(`unsupported field path ${quote(path)}; supported: ${FIELDS.join(", ")}`);
}

function readBound(label: string, expr: Expr): string {
  if (expr.kind !== "literal") throw invalid(`${label} must be a string literal (e.g. '0xff'), got ${kindOf(expr)}`);
  if (expr.type !== "string") throw invalid(`${label} must be a string literal, got ${GO_TYPES[expr.type]}`);
  const text = String(expr.value);
  if (/^0x[0-9a-f]{16}$/.test(text) || text === END_OF_HASHES) return text;
  throw invalid(explainBadBound(label, text));
}

function explainBadBound(label: string, text: string): string {
  const digits = text.slice("0x".length);
  const length = Buffer.byteLength(digits);
  const stray = /[^0-9a-f]/u.exec(digits)?.[0] ?? "";
  if (!text.startsWith("0x")) return `${label} must have '0x' prefix, got ${quote(text)}`;
  if (length === 0) return `${label}: hex value is required after '0x'`;
  if (length > HASH_DIGITS + 1) return `${label}: hex value too long (${length} chars, max 17): ${quote(digits)}`;
  if (stray !== "") return `${label}: invalid hex character ${quote(stray)} in ${quote(text)}`;
  if (length > HASH_DIGITS) return `${label}: 17-digit hex value must be '${END_OF_HASHES}' (2^64), got ${quote(text)}`;
  const padded = `0x${digits.padStart(HASH_DIGITS, "0")}`;
  return `${label} must be a 0x-prefixed 16-digit hex value, got ${quote(text)} (did you mean ${quote(padded)}?)`;
}

/** Restricts a selection to the shards that `shardSelector` names. Throws a 400 if the selector is invalid. */
export function selectShards(selection: Selection, shardSelector: string): Selection {
  if (shardSelector === "") return selection;
  const ranges = parseShardSelector(shardSelector.trim());
  const bounds = ranges.map(({ start, end }) => [BigInt(start), BigInt(end)]);
  const key = ranges[0].field === UID_FIELD ? "uid" : "namespace";
  return {
    ...selection,
    matchesEverything: false,
    shardSelector: ranges.map(({ field, start, end }) => `shardRange(${field}, '${start}', '${end}')`).join(" || "),
    matches(object) {
      const hash = fnv64a(Buffer.from(object.metadata[key] ?? ""));
      return bounds.some(([start, end]) => hash >= start && hash < end) && selection.matches(object);
    },
  };
}
