/** The SQL functions that are simulated. */
import { fail } from "./errors.js";
import {
  asCondition,
  asText,
  cast,
  collation,
  constantValue,
  expression,
  type SqlContext,
  type SqlValue,
  unify,
  withScale,
} from "./expressions.js";
import { BIGINT, DATE, DECIMAL, FLOAT, isNumeric, type SqlType, TEXT, TIMESTAMP, typeText } from "./types.js";

const NOW = `convert(now(), ${typeText(TIMESTAMP)})`;

/**
 * Each entry has function names with their arity, the SQLite template, and the result type (by default, the first
 * argument's). `$1` is an argument, and `#1` its text. A `my:` or `pg:` prefix limits a name to one dialect.
 */
const TEMPLATES: readonly (readonly [string, string, SqlType?])[] = [
  ["now/0 current_timestamp/0", NOW, TIMESTAMP],
  ["current_date/0 my:curdate/0", "substr(now(), 1, 10)", DATE],
  ["date/1", "date($1)", DATE],
  ["my:year/1", "CAST(strftime('%Y', $1) AS INT)", BIGINT],
  ["my:month/1", "CAST(strftime('%m', $1) AS INT)", BIGINT],
  ["my:rand/0 pg:random/0", "random()", FLOAT],
  ["my:uuid/0 pg:gen_random_uuid/0", "uuid()", TEXT],
  ["abs/1", "abs($1)"],
  ["floor/1", "floor($1)", DECIMAL],
  ["ceil/1 ceiling/1", "ceil($1)", DECIMAL],
  ["lower/1", "lower(#1)", TEXT],
  ["upper/1", "upper(#1)", TEXT],
  ["trim/1", "trim(#1)", TEXT],
  ["repeat/2", "repeat(#1, $2)", TEXT],
  ["substr/2 substring/2", "slice(#1, $2, 1e9)", TEXT],
  ["substr/3 substring/3", "slice(#1, $2, $3)", TEXT],
  ["char_length/1 pg:length/1", "length(#1)", BIGINT],
  ["my:length/1", "octet_length(#1)", BIGINT],
];

function aggregate(context: SqlContext, name: string): SqlValue {
  const { tokens, scope, isPostgres } = context;
  const usedBefore = scope.used.length;
  const distinct = tokens.take("DISTINCT") ?? "";
  const value = name === "count" && tokens.take("*") ? constantValue(1) : expression(context);
  const { kind, scale } = value.type;
  const call = `${name}(${distinct} ${value.sql}${collation(context, value.type, /^m/.test(name))})`;
  let result: SqlValue = { sql: call, type: name === "count" ? BIGINT : value.type };
  if (name === "sum" || name === "avg") {
    if (isPostgres && !isNumeric(value.type)) fail("other", `function ${name}(${value.type.name}) does not exist`);
    if (kind === "boolean" || kind === "integer")
      result = name === "sum" ? { sql: call, type: BIGINT } : withScale(call, isPostgres ? 16 : 4);
    else if (kind === "decimal") result = withScale(call, name === "sum" ? scale : isPostgres ? 16 : (scale ?? 0) + 4);
    else result = { sql: call, type: FLOAT };
  }
  scope.used.length = usedBefore;
  scope.hasAggregate = true;
  return result;
}

function scalar(context: SqlContext, name: string, args: readonly SqlValue[]): SqlValue {
  const { isPostgres } = context;
  const [first, second] = args;
  const signature = `${name}/${args.length}`;
  const spellings = [signature, `${isPostgres ? "pg" : "my"}:${signature}`];
  const [, template, type = first?.type] =
    TEMPLATES.find(([names]) => names.split(" ").some((spelling) => spellings.includes(spelling))) ?? [];
  if (template)
    return {
      sql: template.replace(/([$#])(\d)/g, (_, mark, n) => (mark === "#" ? asText(args[n - 1]) : args[n - 1].sql)),
      type,
    };
  if (first && /^(?:coalesce|ifnull|nullif|if)$/.test(name)) {
    const condition = name === "if" ? [asCondition(context, first)] : [];
    const { type, sqls } = unify(context, args.slice(condition.length));
    return { sql: `${name}(${[...condition, ...sqls]})`, type };
  }
  if (first && (name === "concat" || name === "concat_ws"))
    return {
      sql: isPostgres || name !== "concat" ? `${name}(${args.map(asText)})` : `(${args.map(asText).join(" || ")})`,
      type: TEXT,
    };
  if (first && name === "round" && /^\d\d?$/.test(second?.sql ?? "0"))
    return first.type.kind === "integer" && !isPostgres
      ? first
      : withScale(cast(context, first, DECIMAL), Number(second?.sql ?? 0));
  const constant = first ? undefined : context.constant(`${name}()`);
  return constant === undefined
    ? fail("notSimulated", `the function ${name}()${first ? " with these arguments" : ""}`)
    : constantValue(constant);
}

export function translateCall(context: SqlContext): SqlValue {
  const { tokens } = context;
  const name = tokens.name().toLowerCase();
  // These functions have a special argument syntax, which the parser does not support.
  if (/^(?:convert|extract|group_concat|position|string_agg)$/.test(name))
    fail("notSimulated", `the function ${name}()`);
  const read = (): SqlValue =>
    /^(?:count|sum|avg|min|max)$/.test(name)
      ? aggregate(context, name)
      : scalar(context, name, tokens.key() === ")" ? [] : tokens.list(() => expression(context)));
  const { sql, type } = tokens.key() === "(" ? tokens.parenthesized(read) : scalar(context, name, []);
  if (tokens.take("OVER", "FILTER (")) fail("notSimulated", "OVER or FILTER after a function");
  return { sql, type, name, isRequired: name === "count" };
}
