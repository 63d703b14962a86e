/** Generates expressions from the grammar. */

import type { SeededChoices } from "../compare/random.js";
import { COUNTS, FAMILIES, FORMS_OF_ALL_FAMILIES, type TypeFamily } from "./grammar.js";

/** A column, or another value that expressions can use, such as an aggregate. */
export interface GeneratedColumn {
  readonly name: string;
  readonly family: TypeFamily;
}

export interface GeneratedTable {
  readonly name: string;
  /** The first column is `id`, which is unique. */
  readonly columns: GeneratedColumn[];
  readonly generatesIds: boolean;
}

const NUMBERS: readonly TypeFamily[] = ["integer", "decimal", "float"];
const COMMON_FAMILIES: readonly TypeFamily[] = [
  ...NUMBERS,
  "integer",
  "decimal",
  "text",
  "text",
  "boolean",
  "date",
  "timestamp",
];
const RARE_FAMILIES: Readonly<Record<string, readonly TypeFamily[]>> = {
  mysql: ["time", "json", "enum"],
  mariadb: ["time", "json", "enum", "uuid"],
  postgres: ["time", "json", "bytea", "uuid"],
};
/** How often an operand has a random type instead of the expected one. */
const MIXED_PERCENT = 10;

export const qualify = (alias: string, columns: readonly GeneratedColumn[]): GeneratedColumn[] =>
  columns.map(({ name, family }) => ({ name: `${alias}.${name}`, family }));

export class ExpressionGenerator {
  readonly tables: GeneratedTable[] = [];
  readonly isPostgres: boolean;

  constructor(
    readonly random: SeededChoices,
    readonly product: string,
  ) {
    this.isPostgres = product === "postgres";
  }

  /** Picks one of the grammar's alternatives for this dialect. */
  choose(alternatives: string): string {
    const otherDialect = this.isPostgres ? "my:" : "pg:";
    const candidates = alternatives.split(/ ;\s+/).filter((text) => !text.startsWith(otherDialect));
    return this.random.pick(candidates).replace(/^(?:my|pg):/, "");
  }

  /** Picks a family, preferring those of the columns. */
  family(columns: readonly GeneratedColumn[] = []): TypeFamily {
    const { random } = this;
    if (columns.length > 0 && random.chance(60)) return random.pick(columns).family;
    return random.pick(random.chance(80) ? COMMON_FAMILIES : RARE_FAMILIES[this.product]);
  }

  literal(family: TypeFamily, edgePercent = 25): string {
    const { random } = this;
    if (random.chance(7)) return "NULL";
    if (family === "decimal" && random.chance(20)) return `${random.integer(-99, 999)}.${random.integer(0, 999)}`;
    return this.choose(random.chance(edgePercent) ? FAMILIES[family].edges : FAMILIES[family].literals);
  }

  expression(expected: TypeFamily, columns: readonly GeneratedColumn[], depth: number): string {
    const { random } = this;
    const family = random.chance(MIXED_PERCENT) ? this.family(columns) : expected;
    if (depth === 0) {
      const candidates = columns.filter((column) => column.family === family);
      return candidates.length > 0 && random.chance(65) ? random.pick(candidates).name : this.literal(family);
    }
    const { forms, types, mysqlCasts } = FAMILIES[family];
    const shared = this.family(columns);
    const form = this.choose(forms && random.chance(75) ? forms : FORMS_OF_ALL_FAMILIES);
    const sql = form.replace(/\{(\w+)\}/g, (_, slot: string) => {
      if (slot === "type") return this.choose(this.isPostgres ? types : mysqlCasts);
      if (slot === "count") return this.choose(COUNTS);
      if (slot === "query") return this.subquery(shared, columns, depth - 1, false);
      if (slot === "scalar") return `(${this.subquery(family, columns, depth - 1, true)})`;
      const operandFamily = { self: family, T: shared, number: random.pick(NUMBERS) }[slot] ?? (slot as TypeFamily);
      return this.expression(operandFamily, columns, random.integer(0, depth - 1));
    });
    // Leaving out parentheses tests the precedence of operators.
    return /^\w+\([^()]*\)$/.test(form) || random.chance(15) ? sql : `(${sql})`;
  }

  aggregate(family: TypeFamily, columns: readonly GeneratedColumn[]): GeneratedColumn {
    const { random } = this;
    if (family === "integer" && random.chance(20)) return { name: "count(*)", family };
    const isSummable = NUMBERS.includes(family) || random.chance(MIXED_PERCENT);
    const name = random.pick(["min", "max", "count", ...(isSummable ? ["sum", "avg", "sum", "avg"] : [])]);
    const argument = random.maybe(15, "DISTINCT ") + this.expression(family, columns, random.integer(0, 1));
    return { name: `${name}(${argument})`, family: name === "count" ? "integer" : family };
  }

  private subquery(family: TypeFamily, outer: readonly GeneratedColumn[], depth: number, isScalar: boolean): string {
    const { random } = this;
    if (this.tables.length === 0) return `SELECT ${this.literal(family)}`;
    const table = random.pick(this.tables);
    const alias = `s${depth}`;
    const columns = qualify(alias, table.columns);
    const condition = this.expression("boolean", [...columns, ...outer], 1);
    const from = `FROM ${table.name} ${alias}${random.maybe(60, ` WHERE ${condition}`)}`;
    if (isScalar && random.chance(50)) return `SELECT ${this.aggregate(family, columns).name} ${from}`;
    const limit = isScalar ? random.maybe(95, ` ORDER BY ${alias}.id LIMIT 1`) : "";
    return `SELECT ${this.expression(family, columns, depth)} ${from}${limit}`;
  }
}
