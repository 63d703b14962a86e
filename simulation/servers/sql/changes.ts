/**
 * Translates INSERT, UPDATE and DELETE to SQLite's SQL while it parses them. The output calls mockube's own SQLite
 * functions, such as `store` and `refuse`, to check values as each row is written. Arrays in templates become
 * comma-separated SQL lists.
 */
import { asText, castForAssignment, withColumnCheck } from "./coercion.js";
import type { SqlContext, SqlValue } from "./context.js";
import { fail, SqlError } from "./errors.js";
import { parseExpression } from "./expressions.js";
import { constantChecks, readAlias, readColumns, readCondition, translateQuery, untypedValues } from "./queries.js";
import {
  findColumn,
  findTable,
  readTableName,
  type SqlColumn,
  type SqlPlan,
  type SqlTable,
  sqliteName,
  tableAsSource,
} from "./tables.js";
import { quoteName, quoteText } from "./tokens.js";
import { FLOAT, type SqlScalar, serializeType } from "./types.js";
import { formatValue } from "./values.js";

interface InsertTarget {
  readonly columns: readonly SqlColumn[];
  /** Whether the statement names the columns. */
  readonly hasColumnList: boolean;
}

/** Makes `table` the statement's target, and lets expressions refer to its columns. */
function addToScope({ scope }: SqlContext, table: SqlTable, alias = table.name): void {
  scope.targetTable = sqliteName(table);
  scope.sources.push({ ...tableAsSource(table), alias, sql: scope.targetTable });
}

/** Returns the SQL for a column that is given no value. A NOT NULL ENUM defaults to its first member. */
function defaultOf({ isPostgres, tokens }: SqlContext, column: SqlColumn): string {
  if (column.default) return column.default.sql;
  if (isPostgres || !column.isRequired || column.isAutoIncrement) return "NULL";
  if (column.type.values) return quoteText(column.type.values[0]);
  // The column has no default. MariaDB fails at once. MySQL fails only if a row is written, so its error is raised by
  // an SQL function.
  return tokens.dialect.product === "MariaDB"
    ? fail("noDefault", column.name)
    : `no_default(${quoteText(column.name)})`;
}

/** Reads an expression. Returns undefined for DEFAULT. */
const readValue = (context: SqlContext): SqlValue | undefined =>
  context.tokens.take("DEFAULT") ? undefined : parseExpression(context);

function valueOrDefault(context: SqlContext, column: SqlColumn, value?: SqlValue): string {
  if (!value) return defaultOf(context, column);
  const sql = castForAssignment(context, value, column);
  // MariaDB may store the current time for NULL in a NOT NULL TIMESTAMP column, which is not simulated.
  const nullMeansCurrentTime =
    context.tokens.dialect.product === "MariaDB" && column.type.name === "timestamp" && column.isRequired;
  return nullMeansCurrentTime ? `coalesce(${sql}, refuse('NULL as the current time'))` : sql;
}

/** Reads the column before the equals sign of an assignment. MySQL also accepts `table.column`. */
function readAssignedColumn(context: SqlContext, table: SqlTable): SqlColumn {
  const { tokens, scope, isPostgres } = context;
  if (!isPostgres && tokens.peekKeyword(1) === ".") {
    const qualifier = tokens.readIdentifier();
    tokens.next();
    if (qualifier !== scope.sources[0].alias) fail("noColumn", `${qualifier}.${tokens.readIdentifier()}`, "field list");
  }
  return findColumn(context, table, tokens.readIdentifier());
}

/** Reads `column = value`, and adds the value's SQL to `values`, which has the earlier assignments of the clause. */
function readAssignment(context: SqlContext, table: SqlTable, values: Map<SqlColumn, string>): void {
  const { tokens, scope, isPostgres } = context;
  const column = readAssignedColumn(context, table);
  const earlierSql = values.get(column);
  if (earlierSql && isPostgres) fail("other", `multiple assignments to same column "${column.name}"`);
  tokens.expect("=");

  // Clear the list, so that it collects only the columns that this assignment reads.
  scope.unaggregatedColumns.length = 0;
  const sql = valueOrDefault(context, column, readValue(context));
  // Reject the use of a column that was assigned earlier in the clause: MySQL would read its new value, and SQLite
  // its old one.
  const isAssigned = (value: SqlValue): boolean => [...values.keys()].some(({ name }) => name === value.name);
  if (!isPostgres && scope.unaggregatedColumns.some(({ value }) => isAssigned(value)))
    fail("notSimulated", "an assignment that uses an earlier one");
  if (column.isAutoIncrement && sql === "NULL") fail("notSimulated", "resetting an AUTO_INCREMENT column");

  // If a column is assigned twice, the last value wins. The earlier value can still cause an error, so iif()
  // evaluates it too. If it is NULL and the column is NOT NULL, NULL is written so that the constraint fails.
  const sqlAfterEarlierNull = column.isRequired ? "NULL" : sql;
  const combinedSql = earlierSql ? `iif(${earlierSql} IS NULL, ${sqlAfterEarlierNull}, ${sql})` : sql;
  values.set(column, withColumnCheck(combinedSql, column));
}

/** The assignments of an UPDATE, in SQLite's SQL. */
interface TranslatedAssignments {
  readonly setClause: string;
  /** A condition that is true if the SET clause would change the row. */
  readonly changesRow: string;
  readonly values: string[];
}

function readAssignments(context: SqlContext, table: SqlTable): TranslatedAssignments {
  const values = new Map<SqlColumn, string>();
  context.tokens.readList(() => readAssignment(context, table, values));
  const changeConditions = [...values].map(([{ name, type }, newValue]) => {
    // Compare floats as text, so that -0 differs from 0.
    const comparable = (sql: string): string => (type.kind === "float" ? asText({ sql, type: FLOAT }) : sql);
    return `${comparable(quoteName(name))} COLLATE BINARY IS NOT ${comparable(newValue)}`;
  });

  for (const column of table.columns) {
    if (column.onUpdate && !values.has(column)) values.set(column, withColumnCheck(column.onUpdate, column));
  }
  const assignments = [...values].map(([{ name }, sql]) => `${quoteName(name)} = ${sql}`);
  return { setClause: `SET ${assignments}`, changesRow: changeConditions.join(" OR "), values: [...values.values()] };
}

/** Whether translated SQL has a subquery on the table. A translated FROM clause has the form `table AS alias`. */
const readsTable = (sql: string, table: SqlTable): boolean => sql.includes(`${sqliteName(table)} AS `);

function autoIncrementOf({ database, name, columns }: SqlTable, rowCount?: number): SqlPlan["autoIncrement"] {
  return columns.some((column) => column.isAutoIncrement) ? { table: `${database}.${name}`, rowCount } : undefined;
}

/**
 * Parses an optional RETURNING clause, and builds the plan for `sql`. `valuesRowCount` is the number of rows after
 * VALUES.
 */
function planWithReturning(
  context: SqlContext,
  commandTag: string,
  table: SqlTable,
  sql: string,
  valuesRowCount?: number,
): SqlPlan {
  const columns = context.tokens.take("RETURNING") ? readColumns(context) : undefined;
  if (columns && context.tokens.dialect.product === "MySQL") fail("syntax", "RETURNING", "MySQL", 1);
  if (columns?.some((column) => readsTable(column.sql, table)))
    fail("notSimulated", "a subquery on the changed table in RETURNING");
  return {
    commandTag,
    table,
    columns,
    valuesRowCount,
    autoIncrement: autoIncrementOf(table, valuesRowCount),
    statements: [columns ? `${sql} RETURNING ${columns.map((column) => column.sql)}` : sql],
  };
}

/** Prepares the values of an inserted row for their columns. An undefined value stands for DEFAULT. */
function completeRow(
  context: SqlContext,
  { columns, hasColumnList }: InsertTarget,
  values: readonly (SqlValue | undefined)[],
  rowNumber: number,
): string[] {
  if (values.length > columns.length) fail("valueCount", rowNumber, "expressions than target columns");
  // Without a column list, PostgreSQL allows trailing values to be omitted, and MySQL allows an empty row.
  const mayBeShort = !hasColumnList && (context.isPostgres || values.length === 0);
  if (values.length < columns.length && !mayBeShort) fail("valueCount", rowNumber, "target columns than expressions");
  return columns.map((column, i) => valueOrDefault(context, column, values[i]));
}

function readRows(context: SqlContext, target: InsertTarget): string[] {
  const { tokens } = context;
  const readRow = () =>
    !context.isPostgres && tokens.take("( )")
      ? []
      : tokens.parenthesized(() => tokens.readList(() => readValue(context)));
  return tokens.readList(readRow).map((values, i) => `(${completeRow(context, target, values, i + 1)})`);
}

/** Reads the query of INSERT … SELECT, and names its columns as SQLite names those of VALUES. */
function readSelectedRows(context: SqlContext, target: InsertTarget): string {
  const { tokens } = context;
  const query =
    tokens.peekKeyword() === "(" ? tokens.parenthesized(() => translateQuery(context)) : translateQuery(context);
  const values = completeRow(context, target, untypedValues(query), 1).map((sql, i) => `${sql} AS column${i + 1}`);
  return `WITH selected AS MATERIALIZED (${query.sql}) SELECT ${values} FROM selected`;
}

/** Returns the SQL for the value of each column of `table`, in an INSERT that supplies only `targetColumns`. */
function insertedValues(context: SqlContext, table: SqlTable, targetColumns: readonly SqlColumn[]): string[] {
  const keepsZero = /NO_AUTO_VALUE_ON_ZERO/i.test(String(context.lookUpConstant("@@sql_mode")));
  return table.columns.map((column) => {
    // SQLite names the columns of VALUES column1, column2 and so on
    const value = targetColumns.includes(column)
      ? `column${targetColumns.indexOf(column) + 1}`
      : defaultOf(context, column);
    if (!column.isAutoIncrement) return withColumnCheck(value, column);
    // next_id('') generates an ID. NULL asks for one, and so does 0 unless NO_AUTO_VALUE_ON_ZERO is set.
    const explicitId = keepsZero ? withColumnCheck(value, column) : `nullif(${withColumnCheck(value, column)}, 0)`;
    return `convert_or_refuse(next_id(ifnull(${explicitId}, '')), ${serializeType(column.type)})`;
  });
}

function readConflictClause({ tokens }: SqlContext): string {
  if (!tokens.take("ON CONFLICT")) return "";
  const conflictColumns = tokens.peekKeyword() === "(" ? `(${tokens.readIdentifierList().map(quoteName)})` : "";
  return ` ON CONFLICT ${conflictColumns} ${tokens.expect("DO NOTHING")}`;
}

export function translateInsert(context: SqlContext): SqlPlan {
  const { tokens } = context;
  context.scope.isStrict = true;
  const ignoresDuplicates = !context.isPostgres && tokens.take("IGNORE");
  tokens.expect("INTO");
  const table = findTable(context, readTableName(context), "INSERT");
  const hasEmptyColumnList = tokens.take("( )");
  const hasColumnList = !hasEmptyColumnList && tokens.peekKeyword() === "(" && tokens.peekKeyword(1) !== "SELECT";
  const targetColumns = hasColumnList
    ? tokens.readIdentifierList().map((name) => findColumn(context, table, name))
    : table.columns;
  if (new Set(targetColumns).size < targetColumns.length) fail("other", "a column is specified more than once");

  const target: InsertTarget = { columns: targetColumns, hasColumnList };
  const rows = tokens.take("VALUES", "VALUE") ? readRows(context, target) : undefined;
  const source = rows ? `VALUES ${rows}` : readSelectedRows(context, target);
  // In MySQL, a subquery in a later row sees the rows that the statement has already inserted. That is not simulated.
  if (!context.isPostgres && rows?.slice(1).some((row) => readsTable(row, table)))
    fail("notSimulated", "a subquery on the target table after the first row of VALUES");

  const values = insertedValues(context, table, targetColumns);
  const conflictClause = ignoresDuplicates ? " ON CONFLICT DO NOTHING" : readConflictClause(context);
  // Without a WHERE clause, SQLite would parse the ON of ON CONFLICT as a join condition.
  const sql = `INSERT INTO ${sqliteName(table)} SELECT ${values} FROM (${source}) WHERE TRUE${conflictClause}`;
  addToScope(context, table);
  return planWithReturning(context, "INSERT", table, sql, rows?.length);
}

export function translateUpdate(context: SqlContext): SqlPlan {
  const table = findTable(context, readTableName(context), "UPDATE");
  addToScope(context, table, readAlias(context));
  context.scope.isStrict = true;
  context.tokens.expect("SET");
  const { setClause, changesRow, values } = readAssignments(context, table);
  const where = readCondition(context, "WHERE") || " WHERE TRUE";

  // With a FROM clause, SQLite computes all new rows first, so subqueries do not see the statement's own changes.
  const from = readsTable(setClause + where, table) ? " FROM (SELECT 1)" : "";
  const sql = `UPDATE ${sqliteName(table)} ${setClause}${from}${where}`;
  if (context.isPostgres) {
    const plan = planWithReturning(context, "UPDATE", table, sql);
    return { ...plan, statements: [...constantChecks(context, values), ...plan.statements] };
  }
  // MySQL reports how many rows match the WHERE clause, but writes only those whose values change.
  const countMatchingRows = `SELECT count(*) FROM ${sqliteName(table)}${where}`;
  return {
    commandTag: "UPDATE",
    table,
    autoIncrement: autoIncrementOf(table),
    statements: [countMatchingRows, `${sql} AND (${changesRow})`],
  };
}

export function translateDelete(context: SqlContext): SqlPlan {
  const table = findTable(context, readTableName(context), "DELETE");
  addToScope(context, table, readAlias(context));
  context.scope.isStrict = context.tokens.dialect.product === "MySQL";
  const sql = `DELETE FROM ${sqliteName(table)}${readCondition(context, "WHERE")}`;
  return planWithReturning(context, "DELETE", table, sql);
}

/**
 * Converts SQLite's constraint violation to the server's error. `lastWrittenValue` returns the value last written to a
 * column.
 */
export function explainViolation(
  { isPostgres, tokens }: SqlContext,
  { commandTag, table }: SqlPlan,
  error: SqlError,
  lastWrittenValue: (column: string) => SqlScalar,
): SqlError {
  if (String(error.values[0]).startsWith("misuse of aggregate") && /\(\s*SELECT/i.test(tokens.text))
    return new SqlError("notSimulated", "an aggregate in this part of a nested query");

  const [, kind, detail = ""] =
    /^(UNIQUE|NOT NULL|CHECK|FOREIGN KEY) constraint failed(?:: (.*))?$/.exec(String(error.values[0])) ?? [];
  if (!table || error.kind !== "other" || !kind) return error;
  // For UNIQUE and NOT NULL, SQLite lists the columns as `database.table.column, …`.
  const names = detail.split(", ").map((name) => name.slice(`${table.database}.${table.name}.`.length));
  if (kind === "NOT NULL") return new SqlError("isNull", names[0], table.name);
  if (kind === "CHECK") return new SqlError("check", detail, table.name);
  // SQLite does not say which side of the foreign key failed, so infer it from the statement and the table.
  if (kind === "FOREIGN KEY")
    return new SqlError(commandTag === "DELETE" || table.parents.length === 0 ? "hasChildren" : "noParent", table.name);

  // The remaining case is UNIQUE. Find the unique index with exactly these columns.
  const index = table.indexes.find(({ kind, columns }) => kind !== "INDEX" && `${columns}` === `${names}`);
  const values = names
    .flatMap((name) => table.columns.filter((column) => column.name === name))
    .map(({ name, type }) => formatValue(lastWrittenValue(name), type, tokens.dialect.product));
  const { product, version } = tokens.dialect;
  const prefix = product === "MySQL" && !version.startsWith("5.") ? `${table.name}.` : "";
  return new SqlError("duplicate", values.join(isPostgres ? ", " : "-"), `${prefix}${index?.name}`, names.join(", "));
}
