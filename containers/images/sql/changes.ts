/** Translates INSERT, UPDATE and DELETE. */
import { fail, SqlError } from "./errors.js";
import { expression, type SqlContext } from "./expressions.js";
import { readAlias, readColumns, readCondition } from "./queries.js";
import {
  assignable,
  findColumn,
  findTable,
  readTableName,
  type SqlColumn,
  type SqlPlan,
  type SqlTable,
  sourceOf,
  sqliteName,
  stored,
} from "./tables.js";
import { quoteName } from "./tokens.js";
import { formatValue, type SqlScalar } from "./types.js";

const addToScope = ({ scope }: SqlContext, table: SqlTable, alias = table.name): number =>
  scope.sources.push({ ...sourceOf(table), alias, sql: sqliteName(table) });

function defaultOf({ isPostgres }: SqlContext, column: SqlColumn): string {
  if (!isPostgres && column.isRequired && !column.default && !column.isAutoIncrement) fail("noDefault", column.name);
  return column.default?.sql ?? "NULL";
}

function readValue(context: SqlContext, column: SqlColumn): string {
  return context.tokens.take("DEFAULT") ? defaultOf(context, column) : assignable(context, expression(context), column);
}

/** Returns the SET clause, and the condition under which it changes a row. */
function readAssignments(context: SqlContext, table: SqlTable): readonly [string, string] {
  const { tokens, scope, isPostgres } = context;
  const values = new Map<SqlColumn, string>();
  tokens.list(() => {
    const column = findColumn(context, table, tokens.name());
    tokens.expect("=");
    scope.used.length = 0;
    const sql = readValue(context, column);
    // Reject the use of a column that was assigned earlier in the clause: MySQL would read its new value, and SQLite
    // its old one.
    if (!isPostgres && scope.used.some(({ value }) => [...values.keys()].some(({ name }) => name === value.name)))
      fail("notSimulated", "an assignment that uses an earlier one");
    values.set(column, stored(sql, column));
  });
  const changes = [...values].map(([{ name }, sql]) => `${quoteName(name)} COLLATE BINARY IS NOT ${sql}`);
  for (const column of table.columns)
    if (column.onUpdate && !values.has(column)) values.set(column, stored(column.onUpdate, column));
  return [`SET ${[...values].map(([{ name }, sql]) => `${quoteName(name)} = ${sql}`)}`, changes.join(" OR ")];
}

function withReturning(context: SqlContext, tag: string, table: SqlTable, sql: string): SqlPlan {
  const columns = context.tokens.take("RETURNING") ? readColumns(context) : undefined;
  return {
    tag,
    table,
    columns,
    statements: [columns ? `${sql} RETURNING ${columns.map((column) => column.sql)}` : sql],
  };
}

function readRows(context: SqlContext, columns: readonly SqlColumn[], isListed: boolean): string[] {
  const { tokens, isPostgres } = context;
  let row = 0;
  const tooMany = (): never => fail("valueCount", row, "expressions than target columns");
  return tokens.list(() => {
    let i = 0;
    row++;
    const values = tokens.parenthesized(() =>
      tokens.key() === ")" ? [] : tokens.list(() => readValue(context, columns[i++] ?? tooMany())),
    );
    if (i < columns.length && (isListed || (i > 0 && !isPostgres)))
      fail("valueCount", row, "target columns than expressions");
    return `(${[...values, ...columns.slice(i).map((column) => defaultOf(context, column))]})`;
  });
}

export function translateInsert(context: SqlContext): SqlPlan {
  const { tokens } = context;
  const ignores = !context.isPostgres && tokens.take("IGNORE");
  tokens.expect("INTO");
  const table = findTable(context, readTableName(context), "INSERT");
  const isListed = !tokens.take("( )") && tokens.key() === "(" && tokens.key(1) !== "SELECT";
  const listed = isListed ? tokens.names().map((name) => findColumn(context, table, name)) : table.columns;
  if (new Set(listed).size < listed.length) fail("other", "a column is specified more than once");
  tokens.expect("VALUES", "VALUE");
  const rows = readRows(context, listed, isListed);
  const values = table.columns.map((column) => {
    // SQLite names the columns of VALUES column1, column2 and so on
    const value = listed.includes(column) ? `column${listed.indexOf(column) + 1}` : defaultOf(context, column);
    return column.isAutoIncrement ? `nullif(${stored(value, column)}, 0)` : stored(value, column);
  });
  let sql = `INSERT INTO ${sqliteName(table)} SELECT ${values} FROM (VALUES ${rows}) WHERE TRUE`;
  if (ignores) sql += " ON CONFLICT DO NOTHING";
  else if (tokens.take("ON CONFLICT"))
    sql += ` ON CONFLICT ${tokens.key() === "(" ? `(${tokens.names().map(quoteName)})` : ""} ${tokens.expect("DO NOTHING")}`;
  addToScope(context, table);
  return { ...withReturning(context, "INSERT", table, sql), records: rows.length };
}

export function translateUpdate(context: SqlContext): SqlPlan {
  const table = findTable(context, readTableName(context), "UPDATE");
  addToScope(context, table, readAlias(context));
  context.tokens.expect("SET");
  const [assignments, changes] = readAssignments(context, table);
  const where = readCondition(context, "WHERE") || " WHERE TRUE";
  const sql = `UPDATE ${sqliteName(table)} ${assignments}${where}`;
  if (context.isPostgres) return withReturning(context, "UPDATE", table, sql);
  // MySQL counts the rows that match, and touches only those that change
  const matching = `SELECT count(*) FROM ${sqliteName(table)}${where}`;
  return { tag: "UPDATE", table, statements: [matching, `${sql} AND (${changes})`] };
}

export function translateDelete(context: SqlContext): SqlPlan {
  const table = findTable(context, readTableName(context), "DELETE");
  addToScope(context, table, readAlias(context));
  const sql = `DELETE FROM ${sqliteName(table)}${readCondition(context, "WHERE")}`;
  return withReturning(context, "DELETE", table, sql);
}

/**
 * Converts SQLite's constraint violation to the server's error. `written` supplies the last value written to a column.
 */
export function explainViolation(
  { isPostgres, tokens }: SqlContext,
  { tag, table }: SqlPlan,
  error: SqlError,
  written: (column: string) => SqlScalar,
): SqlError {
  const [, kind, detail = ""] =
    /^(UNIQUE|NOT NULL|CHECK|FOREIGN KEY) constraint failed(?:: (.*))?$/.exec(String(error.values[0])) ?? [];
  if (!table || error.kind !== "other" || !kind) return error;
  const names = detail.split(", ").map((name) => name.slice(`${table.database}.${table.name}.`.length));
  if (kind === "NOT NULL") return new SqlError("isNull", names[0], table.name);
  if (kind === "CHECK") return new SqlError("check", detail, table.name);
  if (kind === "FOREIGN KEY")
    return new SqlError(tag === "DELETE" || table.parents.length === 0 ? "hasChildren" : "noParent", table.name);
  const index = table.indexes.find(({ kind, columns }) => kind !== "INDEX" && `${columns}` === `${names}`);
  const values = table.columns
    .filter(({ name }) => names.includes(name))
    .map(({ name, type }) => formatValue(written(name), type, isPostgres));
  const { product, version } = tokens.dialect;
  const prefix = product === "MySQL" && !version.startsWith("5.") ? `${table.name}.` : "";
  return new SqlError("duplicate", values.join(isPostgres ? ", " : "-"), `${prefix}${index?.name}`, names.join(", "));
}
