/** What the translation of a statement works with: its context, the scopes of its queries, and translated values. */
import type { SqlTokens } from "./tokens.js";
import type { SqlScalar, SqlType } from "./types.js";

/** Rows that agree in the `determinants` also agree in the `dependents`. Both are columns in translated SQL. */
export interface SqlDependency {
  readonly determinants: readonly string[];
  readonly dependents: readonly string[];
}

/** Looks up entries with keys such as `table:shop.orders`. */
export interface SqlCatalog {
  get<T>(key: string): T | undefined;
  /** The entries whose keys start with a prefix, in the order of their keys. */
  list<T>(prefix: string): T[];
}

/** A translated expression: its SQL for SQLite, and the type that it has on the simulated server. */
export interface SqlValue {
  readonly sql: string;
  readonly type: SqlType;
  /** The name of the column, or the heading that PostgreSQL gives the value. */
  readonly name?: string;
  /** Whether the value cannot be NULL. `mysql` then does not reserve column width for "NULL". */
  readonly isRequired?: boolean;
  /**
   * Set for a CASE expression. Rebuilds its SQL with `translate` applied to each branch. This is needed because MySQL
   * converts the chosen branch directly to the required type, not by way of the CASE's own type.
   */
  readonly mapBranches?: (translate: (branch: SqlValue) => string) => string;
  /** Whether a column of a subquery depends on no table. */
  readonly isConstant?: boolean;
  /** The value as a float, if MySQL computes that separately instead of converting the decimal. */
  readonly floatSql?: string;
  /** Whether the value is a column on which a real server may have an index. */
  readonly mayBeIndexed?: boolean;
  /** The pairs of translated expressions that are equal if this condition is true. */
  readonly equalities?: readonly (readonly [string, string])[];
  /** For a string literal, its text and its offset in the statement. */
  readonly literal?: { readonly text: string; readonly at: number };
}

/** A table or subquery in FROM. */
export interface SqlSource {
  readonly alias: string;
  /** The source's name in the translated SQL, if it differs from the alias. */
  readonly sql?: string;
  readonly columns: readonly (Omit<SqlValue, "sql"> & { readonly name: string })[];
  /** Whether this is a subquery. Its columns are named column1, column2 and so on in SQLite. */
  readonly isDerived?: boolean;
  readonly primaryKey?: readonly string[];
  /** The unique keys whose columns are all NOT NULL. */
  readonly uniqueKeys?: readonly (readonly string[])[];
  /** Whether only some of the columns are simulated, which is the case for system tables. */
  readonly isPartial?: boolean;
}

/** The tables and aliases that one query can refer to, and the facts collected while it is translated. */
export class SqlScope {
  readonly sources: SqlSource[] = [];
  aliases: readonly SqlValue[] = [];
  /** The columns that were used outside of aggregate functions. */
  readonly unaggregatedColumns: { readonly source: SqlSource; readonly value: SqlValue; readonly offset: number }[] =
    [];
  readonly dependencies: SqlDependency[] = [];
  isDistinct = false;
  hasAggregate = false;
  /**
   * Whether the select list has an aggregate whose rounding depends on the GROUP BY keys. If so, the list is translated
   * again once they are known.
   */
  dependsOnGroupKeys = false;
  /** The clause that is being read, as MySQL names it in errors. */
  clause = "field list";

  /** The keys of GROUP BY. */
  groupKeys: readonly SqlValue[] = [];
  /** In statements that write, MySQL turns warnings such as a division by zero into errors. */
  isStrict: boolean;
  /** The SQLite name of the table that an UPDATE or DELETE changes. */
  targetTable: string | undefined;

  constructor(readonly outer?: SqlScope) {
    this.isStrict = outer?.isStrict ?? false;
    this.targetTable = outer?.targetTable;
  }
}

export interface SqlContext {
  readonly tokens: SqlTokens;
  readonly isPostgres: boolean;
  readonly database: string | undefined;
  readonly catalog: SqlCatalog;
  scope: SqlScope;
  /** A value that is fixed during a statement, such as `@@hostname` or `version()`. */
  lookUpConstant(name: string): SqlScalar | undefined;
  /** Throws if the user lacks the privilege. */
  authorize(privilege: string, database: string, table?: string): void;
}

export const isSameName = ({ isPostgres }: SqlContext, a: string, b = ""): boolean =>
  isPostgres ? a === b : a.toLowerCase() === b.toLowerCase();

/** A translated query. In its SQL, the result columns are named column1, column2 and so on. */
export interface SqlQuery {
  readonly sql: string;
  readonly columns: readonly (SqlValue & { readonly name: string })[];
}
