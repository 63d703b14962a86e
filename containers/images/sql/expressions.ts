/** Translates expressions for SQLite, and infers their types, which decide how values are compared and printed. */
import { fail, failAt, SqlError } from "./errors.js";
import { translateCall } from "./functions.js";
import { translateQuery } from "./queries.js";
import type { SqlCatalog } from "./store.js";
import { quoteName, quoteText, type SqlTokens } from "./tokens.js";
import {
  BIGINT,
  BOOLEAN,
  convert,
  DECIMAL,
  FLOAT,
  isNumeric,
  readType,
  type SqlScalar,
  type SqlType,
  TEXT,
  typeText,
  UNKNOWN,
} from "./types.js";

export interface SqlValue {
  readonly sql: string;
  readonly type: SqlType;
  /** The name of the column, or the heading that PostgreSQL gives the value. */
  readonly name?: string;
  /** Whether the value cannot be NULL. `mysql` then does not reserve column width for "NULL". */
  readonly isRequired?: boolean;
  readonly literal?: { readonly text: string; readonly at: number };
}

/** A table or subquery in FROM. */
export interface SqlSource {
  readonly alias: string;
  /** The source's name in the translated SQL, if it differs from the alias. */
  readonly sql?: string;
  readonly columns: readonly { readonly name: string; readonly type: SqlType; readonly isRequired?: boolean }[];
  readonly primaryKey?: readonly string[];
  /** A system table, which has more columns on a real server. */
  readonly isPartial?: boolean;
}

/** The names that one query sees. */
export class SqlScope {
  readonly sources: SqlSource[] = [];
  aliases: readonly SqlValue[] = [];
  /** The columns that were used outside of aggregate functions. */
  readonly used: { readonly source: SqlSource; readonly value: SqlValue; readonly at: number }[] = [];
  hasAggregate = false;
  clause = "field list";

  constructor(readonly outer?: SqlScope) {}
}

export interface SqlContext {
  readonly tokens: SqlTokens;
  readonly isPostgres: boolean;
  readonly database: string | undefined;
  readonly catalog: SqlCatalog;
  scope: SqlScope;
  /** A value that is fixed during a statement, such as `@@hostname` or `version()`. */
  constant(name: string): SqlScalar | undefined;
  /** Throws if the user lacks the privilege. */
  authorize(privilege: string, database: string, table?: string): void;
}

const INTEGER: SqlType = { kind: "integer", name: "integer", bits: 32 };

export function constantValue(value: SqlScalar): SqlValue {
  if (value === null) return { sql: "NULL", type: UNKNOWN };
  if (typeof value === "string") return { sql: quoteText(value), type: TEXT };
  return { sql: String(value), type: Number.isInteger(Number(value)) ? BIGINT : DECIMAL };
}

export const columnValue = (source: SqlSource, { name, type, isRequired }: SqlSource["columns"][number]): SqlValue => ({
  sql: `${source.sql ?? quoteName(source.alias)}.${quoteName(name)}`,
  type,
  name,
  isRequired,
});

export const isSameName = ({ isPostgres }: SqlContext, a: string, b = ""): boolean =>
  isPostgres ? a === b : a.toLowerCase() === b.toLowerCase();

export const asText = ({ sql, type }: SqlValue): string =>
  type.kind === "text" || type.kind === "unknown" ? sql : `format_as(${sql}, ${typeText(type)})`;

/**
 * Returns SQL that casts a value to a type. A literal is converted immediately, so that an error can report its
 * position.
 */
export function cast({ isPostgres }: SqlContext, value: SqlValue, type: SqlType): string {
  const { literal, sql, type: from } = value;
  if (from.kind === type.kind || (isNumeric(from) && isNumeric(type)) || sql === "NULL") return sql;
  if (type.kind === "text")
    return isPostgres && from.kind === "boolean"
      ? `CASE ${sql} WHEN 1 THEN 'true' WHEN 0 THEN 'false' END`
      : asText(value);
  if (!isPostgres && (isNumeric(type) || type.kind === "boolean")) return `CAST(${sql} AS NUMERIC)`;
  const plain = { ...type, size: undefined, scale: undefined };
  if (!literal) return `convert(${sql}, ${typeText(plain)})`;
  try {
    return constantValue(convert(literal.text, plain, isPostgres)).sql;
  } catch (error) {
    throw error instanceof SqlError ? Object.assign(error, { at: literal.at }) : error;
  }
}

/** Types earlier in this list are converted to later ones. */
const COERCION_ORDER = ["unknown", "text", "boolean", "integer", "decimal", "float", "time", "date", "timestamp"];
export const familyOf = (type: SqlType): string =>
  isNumeric(type) ? "number" : type.kind.replace("timestamp", "date");

/** Converts values to a common type. Without an operator, they are alternatives, as in CASE. */
export function unify(
  context: SqlContext,
  values: readonly SqlValue[],
  operator?: string,
): { type: SqlType; sqls: string[] } {
  const types = values.map(({ type }) => type);
  const digits = ({ scale, bits }: SqlType): number => scale ?? bits ?? 0;
  let [type] = types.toSorted(
    (a, b) => COERCION_ORDER.indexOf(b.kind) - COERCION_ORDER.indexOf(a.kind) || digits(b) - digits(a),
  );
  const other = values.find((candidate) => familyOf(candidate.type) !== familyOf(type) && candidate.sql !== "NULL");
  if (
    context.isPostgres &&
    types.some((candidate) => candidate.kind !== "unknown" && familyOf(candidate) !== familyOf(type))
  )
    fail(
      "other",
      operator
        ? `operator does not exist: ${types[0].name} ${operator} ${types[1].name}`
        : `types ${types[0].name} and ${types[1].name} cannot be matched`,
    );
  if (!context.isPostgres && !operator && other && COERCION_ORDER.indexOf(other.type.kind) < 2) type = TEXT;
  return { type, sqls: values.map((value) => cast(context, value, type)) };
}

/** MySQL ignores case in all comparisons of text, and PostgreSQL's locale mostly does when it sorts. */
export const collation = ({ isPostgres }: SqlContext, { kind }: SqlType, isOrder = false): string =>
  (kind === "text" || kind === "unknown") && (isOrder || !isPostgres) ? " COLLATE NOCASE" : "";

const condition = (sql: string): SqlValue => ({ sql: `(${sql})`, type: BOOLEAN });

function compare(context: SqlContext, operator: string, left: SqlValue, right: SqlValue): SqlValue {
  const { type, sqls } = unify(context, [left, right], operator);
  return condition(`${sqls[0]}${collation(context, type, /^[<>]=?$/.test(operator))} ${operator} ${sqls[1]}`);
}

function calculate(context: SqlContext, operator: string, left: SqlValue, right: SqlValue): SqlValue {
  const { isPostgres } = context;
  const operands = [left, right].map((value) => {
    if (COERCION_ORDER.indexOf(value.type.kind) > COERCION_ORDER.indexOf("float"))
      fail("notSimulated", "arithmetic with dates and times");
    if (isNumeric(value.type) || isPostgres) return value;
    return { sql: cast(context, value, FLOAT), type: value.type.kind === "boolean" ? INTEGER : FLOAT };
  });
  const { type, sqls } = unify(context, operands, operator);
  const [a, b] = [sqls[0], "/%".includes(operator) ? `divisor(${sqls[1]})` : sqls[1]];
  if (!isNumeric(type) && a !== "NULL") fail("other", `operator does not exist: ${type.name} ${operator} ${type.name}`);
  if (type.kind === "integer" && (operator !== "/" || isPostgres)) {
    const sql = `(${a} ${operator} ${b})`;
    // PostgreSQL reports an overflow of the operands' type
    return isPostgres && type.bits !== 64 ? { sql: `convert(${sql}, ${typeText(type)})`, type } : { sql, type: BIGINT };
  }
  const sql = operator === "%" ? `mod(${a}, ${b})` : `(CAST(${a} AS REAL) ${operator} ${b})`;
  if (type.kind === "float") return { sql, type };
  const [first, second] = operands.map((value) =>
    value.type.kind === "integer" ? 0 : (value.type.scale ?? Number.NaN),
  );
  const quotient = isPostgres ? 16 : first + 4;
  const scale = operator === "/" ? quotient : operator === "*" ? first + second : Math.max(first, second);
  return withScale(sql, scale);
}

/** Decimals are floating-point numbers here, so each result is rounded to the digits that it has on a real server. */
export const withScale = (sql: string, scale = Number.NaN): SqlValue =>
  Number.isNaN(scale) ? { sql, type: DECIMAL } : { sql: `round_to(${sql}, ${scale})`, type: { ...DECIMAL, scale } };

function column(context: SqlContext): SqlValue {
  const { tokens, scope } = context;
  const { at } = tokens.peek();
  const path = [tokens.name()];
  while (tokens.take(".")) path.push(tokens.name());
  const [name, table] = path.toReversed();
  let isPartial = false;
  for (let level: SqlScope | undefined = scope; level; level = level.outer) {
    isPartial ||= level.sources.some((source) => source.isPartial);
    const found = level.sources
      .filter(({ alias }) => alias === (table ?? alias))
      .flatMap((source) =>
        source.columns
          .filter((candidate) => isSameName(context, candidate.name, name))
          .map((candidate) => ({ source, value: columnValue(source, candidate), at })),
      );
    if (found.length > 1) failAt(at, "ambiguous", name, scope.clause);
    level.used.push(...found);
    if (found.length === 1) return found[0].value;
  }
  return (
    scope.aliases.find((candidate) => isSameName(context, name, candidate.name)) ??
    (isPartial
      ? fail("notSimulated", `the system column ${name}`)
      : failAt(at, "noColumn", path.join("."), scope.clause))
  );
}

function caseOf(context: SqlContext): SqlValue {
  const { tokens } = context;
  const subject = tokens.key() === "WHEN" ? undefined : expression(context);
  const [conditions, results]: [string[], SqlValue[]] = [[], []];
  while (tokens.take("WHEN")) {
    const when = expression(context);
    conditions.push(subject ? compare(context, "=", subject, when).sql : asCondition(context, when));
    tokens.expect("THEN");
    results.push(expression(context));
  }
  results.push(tokens.take("ELSE") ? expression(context) : constantValue(null));
  tokens.expect("END");
  const { type, sqls } = unify(context, results);
  const branches = conditions.map((when, i) => `WHEN ${when} THEN ${sqls[i]}`);
  return { sql: `(CASE ${branches.join(" ")} ELSE ${sqls.at(-1)} END)`, type, name: "case" };
}

function explicitCast(context: SqlContext, value: SqlValue): SqlValue {
  const type = readType(context.tokens);
  const spelling = context.tokens.peek(-1).text.toLowerCase();
  const name = value.name ?? spelling.replace(/^int(?:eger)?$/, "int4").replace(")", type.name);
  if (type.kind === "text" && type.size) return { sql: `substr(${asText(value)}, 1, ${type.size})`, type, name };
  return { sql: `convert(${cast(context, value, type)}, ${typeText(type)})`, type, name };
}

const startsQuery = (tokens: SqlTokens): boolean => ["SELECT", "WITH"].includes(tokens.key());
/** Reserved words, which cannot start an expression or be an alias. */
export const RESERVED =
  /^(?:ALL|AND|AS|CROSS|DISTINCT|DIV|EXCEPT|FETCH|FOR|FROM|FULL|GROUP|HAVING|INNER|INTERSECT|INTO|JOIN|LEFT|LIMIT|MOD|NATURAL|OFFSET|ON|OR|ORDER|RETURNING|RIGHT|SELECT|SET|TABLE|UNION|USING|WHERE|WINDOW)$/;
/** Words that start expressions which are not translated. */
const UNSUPPORTED = /^(?:ARRAY|BINARY|DEFAULT|INTERVAL|0[XB]\w+|_\w+\d|CURRENT_TIME|LOCALTIME)$/;

function operand(context: SqlContext): SqlValue {
  const { tokens } = context;
  const { kind, text, at } = tokens.peek();
  if (kind === "string") {
    const literal = { text: tokens.string(), at };
    return { sql: quoteText(literal.text), type: UNKNOWN, literal, isRequired: true };
  }
  if (kind === "number") {
    tokens.next();
    if (/^\d+$/.test(text) && BigInt(text) < 2n ** 63n)
      return { sql: text, type: Number(text) < 2 ** 31 ? INTEGER : BIGINT, isRequired: true };
    return { sql: text, type: /e/i.test(text) ? FLOAT : { ...DECIMAL, scale: text.split(".")[1]?.length ?? 0 } };
  }
  if (tokens.key() === "(")
    return tokens.parenthesized(() => {
      if (!startsQuery(tokens)) return expression(context);
      const { sql, columns } = translateQuery(context);
      const { type, name } = columns[0];
      return { sql: `(WITH one(value) AS (${sql}) SELECT iif(only_row(count(*)), value, NULL) FROM one)`, type, name };
    });
  const word = tokens.take("NULL", "TRUE", "FALSE", "NOT", "-", "+", "CASE", "EXISTS", "CAST (", "@@", "@");
  if (word === "NULL") return constantValue(null);
  if (word === "TRUE" || word === "FALSE") return { sql: word, type: BOOLEAN };
  if (word === "NOT") return condition(`NOT ${asCondition(context, expression(context, 2))}`);
  if (word === "-" || word === "+")
    return calculate(context, word, { sql: "0", type: INTEGER }, expression(context, 6));
  if (word === "CASE") return caseOf(context);
  if (word === "EXISTS")
    return {
      sql: `EXISTS (${tokens.parenthesized(() => translateQuery(context)).sql})`,
      type: BOOLEAN,
      name: "exists",
    };
  if (word === "CAST (") {
    const value = expression(context);
    tokens.expect("AS");
    const result = explicitCast(context, value);
    tokens.expect(")");
    return result;
  }
  if (word) {
    tokens.take("GLOBAL .", "SESSION .");
    const name = word + tokens.name().toLowerCase();
    return constantValue(
      context.constant(name) ?? (word === "@" ? null : fail("notSimulated", `the variable ${name}`)),
    );
  }
  tokens.take("PG_CATALOG .");
  if (UNSUPPORTED.test(tokens.key()) || (kind === "word" && tokens.peek(1).kind === "string")) tokens.unexpected();
  if (kind === "word" && (tokens.key(1) === "(" || /^CURRENT_(?:DATE|TIMESTAMP|USER)$/.test(tokens.key())))
    return translateCall(context);
  return RESERVED.test(tokens.key()) ? tokens.unexpected() : column(context);
}

function predicate(context: SqlContext, operator: string, left: SqlValue): string {
  const { tokens, isPostgres } = context;
  if (operator === "NOT") return `NOT ${predicate(context, tokens.expect("IN", "LIKE", "ILIKE", "BETWEEN"), left)}`;
  if (operator === "IS")
    return `${left.sql} IS ${tokens.expect("NULL", "NOT NULL", "TRUE", "NOT TRUE", "FALSE", "NOT FALSE")}`;
  if (operator === "IN")
    return tokens.parenthesized(() => {
      const query = startsQuery(tokens) && translateQuery(context);
      const values = query ? query.columns : tokens.list(() => expression(context));
      const { type, sqls } = unify(context, [left, ...values], "=");
      return `${sqls[0]}${collation(context, type)} IN (${query ? query.sql : sqls.slice(1)})`;
    });
  const right = expression(context, 3);
  if (operator.endsWith("LIKE")) {
    const fold = isPostgres && operator === "LIKE" ? "" : "lower";
    return `is_like(${fold}(${asText(left)}), ${fold}(${asText(right)}))`;
  }
  tokens.expect("AND");
  const { type, sqls } = unify(context, [left, right, expression(context, 3)], ">=");
  return `${sqls[0]}${collation(context, type, true)} BETWEEN ${sqls[1]} AND ${sqls[2]}`;
}

/** The infix operators, from the lowest precedence to the highest. */
const LEVELS = ["", "OR", "AND", "= <> != < <= > >= IS IN NOT LIKE ILIKE BETWEEN", "||", "+ -", "* / %", "::"];
const PRECEDENCE = new Map(
  LEVELS.flatMap((line, level) => line.split(" ").map((operator) => [operator, level] as const)),
);
/** Some translations duplicate an operand, so nesting could make them grow exponentially. */
const MAX_TRANSLATION = 4 * 1024 * 1024;

/** Parses an expression whose operators have a higher precedence than `minPrecedence`. */
export function expression(context: SqlContext, minPrecedence = 0): SqlValue {
  const { tokens, isPostgres } = context;
  for (let left = operand(context); ; ) {
    if (left.sql.length > MAX_TRANSLATION) fail("limit", "the size of an expression");
    const operator = tokens.key() === "||" && !isPostgres ? "OR" : tokens.key();
    const level = PRECEDENCE.get(operator) ?? 0;
    if (level <= minPrecedence) return left;
    tokens.next();
    if (operator === "::") left = explicitCast(context, left);
    else if (level === 3 && /\w/.test(operator)) left = condition(predicate(context, operator, left));
    else {
      const right = expression(context, level);
      if (level < 3) left = condition(`${asCondition(context, left)} ${operator} ${asCondition(context, right)}`);
      else if (level === 3) left = compare(context, operator, left, right);
      else if (level === 4)
        left = { sql: `(${cast(context, left, TEXT)} || ${cast(context, right, TEXT)})`, type: TEXT };
      else left = calculate(context, operator, left, right);
    }
  }
}

export function asCondition(context: SqlContext, value: SqlValue): string {
  if (context.isPostgres && value.type.kind !== "boolean" && value.type.kind !== "unknown")
    fail("other", `argument of a condition must be type boolean, not type ${value.type.name}`);
  return cast(context, value, BOOLEAN);
}
