/** The definitions of tables, as the catalog keeps them. In SQLite, a table's name includes its database. */
import { fail, failAt } from "./errors.js";
import { asText, cast, familyOf, isSameName, type SqlContext, type SqlSource, type SqlValue } from "./expressions.js";
import type { SqlQuery } from "./queries.js";
import { quoteName, quoteText } from "./tokens.js";
import { type SqlType, typeText } from "./types.js";

export interface SqlColumn {
  readonly name: string;
  readonly type: SqlType;
  isRequired?: boolean;
  isAutoIncrement?: boolean;
  /** The translated default, and its text as the server shows it. */
  default?: { readonly sql: string; readonly text: string };
  /** The translation of ON UPDATE. */
  onUpdate?: string;
}

export interface SqlIndex {
  readonly name: string;
  readonly kind: "PRIMARY KEY" | "UNIQUE" | "INDEX";
  readonly columns: readonly string[];
}

export interface SqlTableName {
  readonly database: string;
  readonly name: string;
  readonly at?: number;
}

export interface SqlTable extends SqlTableName {
  readonly owner: string;
  readonly columns: SqlColumn[];
  readonly indexes: SqlIndex[];
  /** The catalog keys of the tables that its foreign keys refer to. */
  readonly parents: string[];
}

/** A translated statement. */
export interface SqlPlan {
  /** PostgreSQL's command tag, without the number of rows. */
  readonly tag: string;
  readonly statements: readonly string[];
  readonly columns?: SqlQuery["columns"];
  /** The table that the statement writes to. */
  readonly table?: SqlTable;
  /** The rows that an INSERT lists. */
  readonly records?: number;
  readonly notice?: string;
}

export const tableKey = ({ database, name }: SqlTableName): string => `table:${database}.${name}`;
export const sqliteName = ({ database, name }: SqlTableName): string => quoteName(`${database}.${name}`);

export const sourceOf = ({ name, columns, indexes }: SqlTable): SqlSource => ({
  alias: name,
  columns,
  primaryKey: indexes.find(({ kind }) => kind === "PRIMARY KEY")?.columns,
});

export function readTableName({ tokens, database, isPostgres }: SqlContext): SqlTableName {
  const { at } = tokens.peek();
  const first = tokens.name();
  const [prefix, name] = tokens.take(".") ? [first, tokens.name()] : [undefined, first];
  if (tokens.key() === "(" && tokens.key(-2) === "FROM") fail("notSimulated", `the function ${name}()`);
  if (!isPostgres) return { database: prefix ?? database ?? fail("noneSelected"), name, at };
  if (prefix && prefix !== "public" && prefix !== "pg_catalog") fail("notSimulated", `the schema ${prefix}`);
  return { database: database as string, name, at };
}

export const SYSTEM_DATABASE = /^(?:information_schema|performance_schema|sys|mysql)$/i;

export function findTable(context: SqlContext, name: SqlTableName, privilege: string): SqlTable {
  const table = context.catalog.get<SqlTable>(tableKey(name));
  if (table || !context.isPostgres) context.authorize(privilege, name.database, name.name);
  if (!table && (context.isPostgres ? name.name.startsWith("pg_") : SYSTEM_DATABASE.test(name.database)))
    fail("notSimulated", `the system table ${name.name}`);
  return table ?? failAt(name.at, "noTable", name.database, name.name);
}

export const findColumn = (context: SqlContext, { columns }: SqlTable, name: string): SqlColumn =>
  columns.find((column) => isSameName(context, column.name, name)) ?? fail("noColumn", name, "field list");

/** Prepares a value for a column. PostgreSQL converts only within a family of types, and to text. */
export function assignable(context: SqlContext, value: SqlValue, { name, type }: SqlColumn): string {
  if (type.kind === "text") return asText(value);
  if (context.isPostgres && value.type.kind !== "unknown" && familyOf(value.type) !== familyOf(type))
    fail("other", `column "${name}" is of type ${type.name} but expression is of type ${value.type.name}`);
  return context.isPostgres ? cast(context, value, type) : value.sql;
}

/** Checks and converts a value when it is written. */
export const stored = (sql: string, { name, type }: SqlColumn): string =>
  `store(${sql}, ${typeText(type)}, ${quoteText(name)})`;
