/** Runs one scenario's statements on both servers, and classifies the results. */
import type { SqlCommandClient, StatementOutput } from "./clients.js";
import type { GeneratedStatement } from "./queries.js";
import { TABLE_NAMES } from "./statements.js";

export interface StatementVerdict {
  readonly kind:
    | "same"
    | "both fail"
    | "refused"
    | "documented"
    | "different rows"
    | "only mockube fails"
    | "only the real server fails";
  readonly simulated: StatementOutput;
  readonly real?: StatementOutput;
  /** The servers may now hold different data, so the scenario cannot continue. */
  readonly hasDiverged?: boolean;
}

export class ScenarioComparison {
  /** Tables with a failed, ignored or rolled back insert, whose next generated ID may differ. */
  private readonly tablesWithGaps = new Set<string>();
  private isInTransaction = false;

  constructor(
    private readonly simulated: SqlCommandClient,
    private readonly real: SqlCommandClient,
    private readonly isPostgres: boolean,
  ) {}

  async compare(statement: GeneratedStatement): Promise<StatementVerdict> {
    const { sql } = statement;
    if (/^(?:BEGIN|START|COMMIT|ROLLBACK)/.test(sql)) this.isInTransaction = /^(?:BEGIN|START)/.test(sql);
    const simulated = await this.simulated.run(sql);
    const target = /^INSERT|\bid = DEFAULT/.test(sql) ? /\bt\d/.exec(sql)?.[0] : undefined;
    const isIgnoring = sql.startsWith("INSERT IGNORE");
    if (target && (simulated.error || isIgnoring || this.isInTransaction)) this.tablesWithGaps.add(target);
    if (/not simulated|mockube limits/.test(simulated.error ?? "")) {
      // Any error aborts a PostgreSQL transaction, and even a failed definition commits a MySQL transaction.
      if (this.isPostgres) await this.real.run("SELECT 1 / 0");
      else if (/^(?:CREATE|ALTER|DROP|TRUNCATE)/.test(sql)) await this.real.run("COMMIT");
      return { kind: "refused", simulated };
    }
    // mockube stays in strict mode with IGNORE
    if (isIgnoring && simulated.error) return { kind: "documented", simulated };
    const verdict = this.classify(statement, simulated, await this.real.run(sql));
    if (sql.startsWith("SELECT"))
      return { ...verdict, hasDiverged: this.isInTransaction && verdict.kind.startsWith("only") };
    const difference = await this.compareTables();
    if (target && this.tablesWithGaps.has(target) && (await this.isExplainedByIds(sql, verdict, difference)))
      return { ...verdict, kind: "documented", hasDiverged: true };
    if (verdict.kind.startsWith("only")) return { ...verdict, hasDiverged: true };
    return difference ?? verdict;
  }

  /** Whether a statement generated IDs, and only they differ or made it fail on one server. */
  private async isExplainedByIds(
    sql: string,
    verdict: StatementVerdict,
    difference?: StatementVerdict,
  ): Promise<boolean> {
    const generatesIds = !/INTO \w+ \(id\b/.test(sql) || /\((?:DEFAULT|NULL|0),/.test(sql);
    if (!generatesIds) return false;
    if (verdict.kind.startsWith("only"))
      return /_pkey|PRIMARY|'id'|_id_check/.test(verdict.simulated.error ?? verdict.real?.error ?? "");
    return difference !== undefined && !(await this.compareTables((row) => row.replace(/^-?\d+/, "")));
  }

  private async compareTables(project = (row: string): string => row): Promise<StatementVerdict | undefined> {
    for (const table of TABLE_NAMES) {
      const sql = `SELECT * FROM ${table}`;
      const [simulated, real] = await Promise.all([this.simulated.run(sql), this.real.run(sql)]);
      const contents = ({ lines }: StatementOutput): string => lines.map(project).sort().join("\n");
      if (contents(simulated) !== contents(real)) return { kind: "different rows", simulated, real, hasDiverged: true };
    }
    return undefined;
  }

  private classify(statement: GeneratedStatement, simulated: StatementOutput, real: StatementOutput): StatementVerdict {
    if (simulated.error) return { kind: real.error ? "both fail" : "only mockube fails", simulated, real };
    if (real.error) return { kind: "only the real server fails", simulated, real };
    const isSame = this.normalize(statement, simulated) === this.normalize(statement, real);
    return { kind: isSame ? "same" : "different rows", simulated, real };
  }

  /** Removes what SQL leaves open: the order without ORDER BY, and which of several equal values stands for a group. */
  private normalize({ sql, isOrdered }: GeneratedStatement, { lines }: StatementOutput): string {
    const mergesEqualValues = /DISTINCT|GROUP BY|UNION|\b(?:min|max)\(/.test(sql);
    const rows = mergesEqualValues ? lines.map((line) => this.canonicalRow(line)) : lines;
    return JSON.stringify(isOrdered ? rows : rows.toSorted());
  }

  /** MySQL considers 'a' and 'A' equal, and PostgreSQL 1.0 and 1.00, or CHAR values with different padding. */
  private canonicalRow(line: string): string {
    if (!this.isPostgres) return line.toLowerCase();
    return line.replace(/\.\d+/g, (fraction) => fraction.replace(/\.?0*$/, "")).replace(/ +(?=\t|$)/g, "");
  }
}
