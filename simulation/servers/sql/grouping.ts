/** Rejects queries in which SQLite would take a value from an arbitrary row of a group. */

import { isAtLeast } from "../versions.js";
import { columnValue, isConstant } from "./coercion.js";
import type { SqlContext, SqlScope, SqlSource, SqlValue } from "./context.js";
import { fail, failAt } from "./errors.js";
import { quoteName } from "./tokens.js";

/** Returns the translated SQL of a table's columns: those in `names`, or by default all of them. */
const columnsOf = (source: SqlSource, names?: readonly string[]): string[] =>
  source.columns.filter(({ name }) => names?.includes(name) ?? true).map((column) => columnValue(source, column).sql);

/**
 * Records which columns determine others, according to the equalities in a WHERE or ON condition. `preserved` lists the
 * tables whose rows an outer join keeps even if the condition fails, so the condition cannot determine their columns.
 * Source: "Detection of Functional Dependence" in MySQL's manual.
 */
export function addDependencies(scope: SqlScope, condition: SqlValue, preserved: readonly SqlSource[]): void {
  const columnsIn = (sql: string, sources: readonly SqlSource[]): string[] =>
    sources.flatMap((source) => columnsOf(source)).filter((column) => sql.includes(column));
  const preservedColumns = columnsIn(condition.sql, preserved);
  for (const sides of condition.equalities ?? []) {
    // In `a = b`, each side determines the other.
    for (const [dependent, other] of [sides, sides.toReversed()]) {
      scope.dependencies.push({
        determinants: [...columnsIn(other, scope.sources), ...preservedColumns],
        dependents: [dependent],
      });
    }
  }
}

/** The columns that have one value in each group of `keys`. PostgreSQL derives them only from primary keys. */
function determinedColumns({ scope, isPostgres }: SqlContext, keys: readonly SqlValue[]): Set<string> {
  const dependencies = isPostgres ? [] : [...scope.dependencies];
  for (const source of scope.sources) {
    const uniqueKeys = isPostgres ? [source.primaryKey] : (source.uniqueKeys ?? []);
    for (const key of uniqueKeys) {
      if (key) dependencies.push({ determinants: columnsOf(source, key), dependents: columnsOf(source) });
    }
  }

  const determined = new Set(keys.map(({ sql }) => sql));
  // Repeat until no more columns are added.
  let previousSize: number;
  do {
    previousSize = determined.size;
    const satisfied = dependencies.filter(({ determinants }) => determinants.every((sql) => determined.has(sql)));
    for (const column of satisfied.flatMap(({ dependents }) => dependents)) determined.add(column);
  } while (determined.size > previousSize);
  return determined;
}

/**
 * Whether MySQL needs a temporary table to group rows by `keys`. It needs none if the keys are all constant, or if they
 * cover a unique key of the query's only table.
 */
export function needsTemporaryTable(context: SqlContext, keys: readonly SqlValue[]): boolean {
  const [source, ...joined] = context.scope.sources;
  const constants = determinedColumns(context, []);
  if (keys.every((key) => isConstant(key) || constants.has(key.sql))) return false;
  if (joined.length > 0) return true;

  const isGrouped = (column: string): boolean => keys.some(({ sql }) => sql === column);
  const coversUniqueKey = source?.uniqueKeys?.some((names) => columnsOf(source, names).every(isGrouped));
  return !coversUniqueKey;
}

/**
 * Returns the columns by which a real server orders the stored rows. InnoDB uses a unique key if there is no primary
 * key.
 */
export function storageOrder({ isPostgres }: SqlContext, table: SqlSource): string[] {
  const key = table.primaryKey ?? table.uniqueKeys?.[0];
  const names = key && !isPostgres ? key : ["_rowid_"];
  return names.map((name) => `${quoteName(table.alias)}.${quoteName(name)}`);
}

/** Rejects columns that are neither grouped nor aggregated. MariaDB and MySQL 5.6 allow them. */
export function checkGrouping(context: SqlContext): void {
  const { groupKeys, hasAggregate, unaggregatedColumns: columnUses, sources } = context.scope;
  const { product, version } = context.tokens.dialect;
  if (product === "MariaDB" || !isAtLeast(version, "5.7")) return;
  const isGroupedQuery = hasAggregate || groupKeys.length > 0;
  if (!isGroupedQuery) return;

  const determined = determinedColumns(context, groupKeys);
  for (const { source, value, offset } of columnUses) {
    if (determined.has(value.sql) || groupKeys.some((key) => key.sql.includes(value.sql))) continue;
    const name = `${source.alias}.${value.name}`;
    if (product === "MySQL" && sources.some(({ isDerived }) => isDerived))
      fail("notSimulated", `checking only_full_group_by for ${name} with a derived table`);
    failAt(offset, product === "MySQL" && groupKeys.length === 0 ? "unaggregated" : "ungrouped", name);
  }
}

/**
 * Rejects an ORDER BY key of a DISTINCT query if the key is not in the select list. MySQL also accepts an expression
 * that uses only selected columns. `at` is the key's position in the statement.
 */
export function checkDistinctOrder(context: SqlContext, key: SqlValue, columns: readonly SqlValue[], at: number): void {
  const { scope, tokens, isPostgres } = context;
  const isSelected = ({ sql }: SqlValue): boolean => columns.some((column) => column.sql === sql);
  if (!scope.isDistinct || isSelected(key) || tokens.dialect.product === "MariaDB") return;
  if (isPostgres) failAt(at, "unselectedOrder");
  const unselected = scope.unaggregatedColumns.find((use) => use.offset >= at && !isSelected(use.value));
  if (unselected && /ONLY_FULL_GROUP_BY/i.test(String(context.lookUpConstant("@@sql_mode"))))
    fail("unselectedOrder", `${unselected.source.alias}.${unselected.value.name}`);
}
