/** Translates SELECT. */
import { fail, failAt } from "./errors.js";
import {
  asCondition,
  collation,
  columnValue,
  expression,
  isSameName,
  RESERVED,
  type SqlContext,
  SqlScope,
  type SqlSource,
  type SqlValue,
  unify,
} from "./expressions.js";
import { findTable, readTableName, sourceOf, sqliteName } from "./tables.js";
import { isAtLeast, quoteName, quoteText } from "./tokens.js";
import { TEXT } from "./types.js";

export interface SqlQuery {
  readonly sql: string;
  readonly columns: readonly (SqlValue & { readonly name: string })[];
}

/** Commonly queried system tables: the prefix of their catalog entries, and the field behind each column. */
const SYSTEM_TABLES: Readonly<Record<string, readonly [string, Readonly<Record<string, string>>]>> = {
  pg_database: ["database:", { datname: "name" }],
  pg_roles: ["user:", { rolname: "name" }],
  pg_user: ["user:", { usename: "name" }],
  "mysql.user": ["user:", { Host: "host", User: "name" }],
};

const JOINS = ["JOIN", "INNER JOIN", "CROSS JOIN", "LEFT JOIN", "LEFT OUTER JOIN", "RIGHT JOIN", "RIGHT OUTER JOIN"];

export function readAlias({ tokens }: SqlContext): string | undefined {
  if (tokens.take("AS")) return tokens.peek().kind === "string" ? tokens.string() : tokens.name();
  const { kind } = tokens.peek();
  return kind === "name" || (kind === "word" && !RESERVED.test(tokens.key())) ? tokens.name() : undefined;
}

/** Reads a table or a subquery, and returns its SQL, its own name and its columns. */
function readRelation(context: SqlContext): readonly [string, SqlSource] {
  const { tokens, isPostgres } = context;
  if (tokens.key() === "(") {
    const { sql, columns } = tokens.parenthesized(() => translateQuery(context));
    return [`(${sql})`, { alias: "subquery", columns }];
  }
  const name = readTableName(context);
  const system = Object.entries(SYSTEM_TABLES).find(
    ([key]) => key === (isPostgres ? name.name : `${name.database}.${name.name}`),
  );
  if (system) {
    const [prefix, fields] = system[1];
    if (!isPostgres) context.authorize("SELECT", name.database, name.name);
    const columns = Object.entries(fields).map(([column, field]) => `value ->> '${field}' AS ${quoteName(column)}`);
    return [
      `(SELECT ${columns} FROM catalog WHERE key GLOB ${quoteText(`${prefix}*`)})`,
      { alias: name.name, columns: Object.keys(fields).map((field) => ({ name: field, type: TEXT })), isPartial: true },
    ];
  }
  const table = findTable(context, name, "SELECT");
  return [sqliteName(table), sourceOf(table)];
}

function readFrom(context: SqlContext): string {
  const { tokens, scope } = context;
  let sql = "";
  for (let join: string | undefined = "FROM"; join; join = tokens.take(",", ...JOINS)) {
    const [relation, source] = readRelation(context);
    const alias = readAlias(context) ?? source.alias;
    scope.sources.push({ ...source, alias });
    sql += ` ${join} ${relation} AS ${quoteName(alias)}${readCondition(context, "ON")}`;
  }
  if (/^(?:FULL|NATURAL|USING)$/.test(tokens.key())) tokens.unexpected();
  return sql;
}

export function readCondition(context: SqlContext, keyword: string): string {
  if (!context.tokens.take(keyword)) return "";
  context.scope.clause = `${keyword.toLowerCase()} clause`;
  return ` ${keyword} ${asCondition(context, expression(context))}`;
}

/** Reads the list after SELECT or RETURNING. */
export function readColumns(context: SqlContext): SqlQuery["columns"] {
  const { tokens, scope, isPostgres } = context;
  scope.clause = "field list";
  const read = (): SqlQuery["columns"] => {
    const start = tokens.peek();
    const table = tokens.key(1) === "." && tokens.key(2) === "*" ? tokens.name() : undefined;
    if (tokens.take("*", ". *")) {
      const sources = scope.sources.filter(({ alias }) => alias === (table ?? alias));
      const used = sources.flatMap((source) =>
        source.columns.map((column) => ({ source, value: columnValue(source, column), at: start.at })),
      );
      scope.used.push(...used);
      return used.length > 0 ? used.map(({ value }) => value as SqlQuery["columns"][number]) : tokens.unexpected(true);
    }
    const value = expression(context);
    // MySQL's heading is the expression as it was written
    const written =
      value.literal?.text ??
      (value === scope.used.at(-1)?.value ? tokens.peek(-1).text.replaceAll("`", "") : tokens.textSince(start));
    return [{ ...value, name: readAlias(context) ?? (isPostgres ? (value.name ?? "?column?") : written) }];
  };
  return tokens.list(read).flat();
}

/** An item of GROUP BY or ORDER BY, which may be the position or name of a result column. */
function readKey(context: SqlContext, columns: SqlQuery["columns"]): SqlValue & { readonly position?: number } {
  const { tokens } = context;
  const start = tokens.position;
  const { kind, text } = tokens.peek();
  const name = kind === "word" || kind === "name" ? tokens.name() : tokens.next().text;
  const index =
    kind === "number" ? Number(text) - 1 : columns.findIndex((column) => isSameName(context, column.name, name));
  if (columns[index] && /^(?:[,)]|[A-Z]*)$/.test(tokens.key())) return { ...columns[index], position: index + 1 };
  tokens.position = start;
  return expression(context);
}

function readOrder(context: SqlContext, columns: SqlQuery["columns"]): string {
  const { tokens, isPostgres } = context;
  if (!tokens.take("ORDER BY")) return "";
  context.scope.clause = "order clause";
  const keys = tokens.list(() => {
    const { sql, type, position } = readKey(context, columns);
    const direction = tokens.take("ASC", "DESC") ?? "ASC";
    const nulls =
      tokens.take("NULLS FIRST", "NULLS LAST") ?? (isPostgres ? `NULLS ${direction === "ASC" ? "LAST" : "FIRST"}` : "");
    // an ENUM sorts by the position of its values
    const key = type.values ? `instr(${quoteText(`,${type.values},`)}, ',' || ${sql} || ',')` : (position ?? sql);
    return `${key}${collation(context, type, true)} ${direction} ${nulls}`;
  });
  return ` ORDER BY ${keys}`;
}

/**
 * Rejects columns that are neither grouped nor aggregated, which SQLite would take from an arbitrary row. MariaDB and
 * MySQL 5.6 allow them too, and are not checked.
 */
function checkGrouping({ scope, tokens: { dialect } }: SqlContext, keys: readonly SqlValue[]): void {
  if (dialect.product === "MariaDB" || !isAtLeast(dialect.version, "5.7") || !(scope.hasAggregate || keys.length > 0))
    return;
  const isGrouped = (sql: string): boolean => keys.some((key) => key.sql.includes(sql));
  for (const { source, value, at } of scope.used)
    if (
      !isGrouped(value.sql) &&
      !source.primaryKey?.every((name) => isGrouped(columnValue(source, { name, type: TEXT }).sql))
    )
      failAt(at, "ungrouped", `${source.alias}.${value.name}`);
}

/** Parses a single SELECT, and leaves its scope in the context for ORDER BY. */
function readSelect(context: SqlContext, outer: SqlScope): SqlQuery & { readonly keys: readonly SqlValue[] } {
  const { tokens } = context;
  const scope = new SqlScope(outer);
  context.scope = scope;
  tokens.expect("SELECT");
  const quantifier = tokens.take("DISTINCT", "ALL") ?? "";
  // Parse FROM first, because it defines the columns that the select list can use.
  const start = tokens.position;
  let depth = 0;
  while (depth > 0 || !/^(?:FROM|UNION|EXCEPT|INTERSECT|\)|)$/.test(tokens.key()))
    depth += Number(tokens.key() === "(") - Number(tokens.next().text === ")");
  const fromStart = tokens.position;
  const from = !tokens.take("FROM DUAL") && tokens.take("FROM") ? readFrom(context) : "";
  const fromEnd = tokens.position;
  tokens.position = start;
  scope.used.length = 0;
  const columns = readColumns(context);
  if (fromEnd > fromStart) tokens.position = tokens.position === fromStart ? fromEnd : tokens.unexpected();
  const usedBefore = scope.used.length;
  const where = readCondition(context, "WHERE");
  scope.clause = "group statement";
  const keys = tokens.take("GROUP BY") ? tokens.list(() => readKey(context, columns)) : [];
  scope.used.length = usedBefore;
  if (!context.isPostgres) scope.aliases = columns;
  const collated = ({ sql, type }: SqlValue): string => sql + collation(context, type);
  const list = columns.map((column) => `${collated(column)} AS ${quoteName(column.name)}`);
  const group = keys.length > 0 ? ` GROUP BY ${keys.map(collated)}` : "";
  const having = readCondition(context, "HAVING");
  return { sql: `SELECT ${quantifier} ${list}${from}${where}${group}${having}`, columns, keys };
}

export function translateQuery(context: SqlContext): SqlQuery {
  const { tokens, scope: outer } = context;
  let select = readSelect(context, outer);
  let { sql, columns } = select;
  while (tokens.key() === "UNION") {
    checkGrouping(context, select.keys);
    const operator = tokens.expect("UNION ALL", "UNION");
    select = readSelect(context, outer);
    const others = select.columns;
    columns = columns.map((column, i) => ({ ...column, type: unify(context, [column, others[i] ?? column]).type }));
    sql += ` ${operator} ${select.sql}`;
  }
  sql += readOrder(context, columns);
  checkGrouping(context, select.keys);
  const [first = -1, second] = tokens.take("LIMIT") ? tokens.list(() => tokens.integer()) : [];
  const offset = tokens.take("OFFSET") ? tokens.integer() : second === undefined ? 0 : first;
  if (first >= 0 || offset > 0) sql += ` LIMIT ${second ?? first} OFFSET ${offset}`;
  if (sql.length > 4e6) fail("limit", "the size of a query");
  context.scope = outer;
  return { sql, columns };
}
