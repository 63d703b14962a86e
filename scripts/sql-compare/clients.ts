/** Drives a real or simulated `mysql` or `psql` through its standard input and output. */
import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { PassThrough, type Readable, type Writable } from "node:stream";
import { cluster } from "../../test/simulation/containers.js";

export interface StatementOutput {
  /** The rows, with tabs between their values, and PostgreSQL's command tag. */
  readonly lines: readonly string[];
  readonly error?: string;
}

const END_MARKER = "7070707070707";
const MERGE_OUTPUTS = ["-c", 'exec "$@" 2>&1', "sh"];
const outputOptions = (isPostgres: boolean): string[] => (isPostgres ? ["-XtA", "-F", "\t"] : ["-BNnf"]);

export class SqlCommandClient {
  private readonly lines: AsyncIterator<string>;

  constructor(
    private readonly input: Writable,
    output: Readable,
    private readonly isPostgres: boolean,
  ) {
    this.lines = createInterface({ input: output })[Symbol.asyncIterator]();
  }

  async run(sql: string): Promise<StatementOutput> {
    this.input.write(`${sql};\n${this.isPostgres ? `\\echo ${END_MARKER}` : `SELECT ${END_MARKER};`}\n`);
    const lines: string[] = [];
    for (;;) {
      const { value: line, done } = await this.lines.next();
      if (done || /^ERROR 20(?:06|13)/.test(line))
        throw new Error(`Lost the connection at ${sql}\n${lines.join("\n")}`);
      if (line === END_MARKER) break;
      if (!/^(?:NOTICE|WARNING):/.test(line)) lines.push(line);
    }
    const errorStart = lines.findIndex((line) => line.startsWith("ERROR"));
    return errorStart < 0 ? { lines } : { lines: [], error: lines.slice(errorStart).join(" ") };
  }

  close(): void {
    this.input.end();
  }
}

export function connectToReal(command: readonly string[], isPostgres: boolean): SqlCommandClient {
  const { stdin, stdout } = spawn("sh", [...MERGE_OUTPUTS, ...command, ...outputOptions(isPostgres)]);
  return new SqlCommandClient(stdin, stdout, isPostgres);
}

export async function startSimulated(image: string, isPostgres: boolean): Promise<SqlCommandClient> {
  const { container } = cluster().start({
    image: `docker.io/library/${image}`,
    env: { MYSQL_ALLOW_EMPTY_PASSWORD: "1", POSTGRES_PASSWORD: "secret" },
  });
  await container.whenIdle();
  const [stdin, stdout] = [new PassThrough(), new PassThrough()];
  const command = isPostgres ? ["psql", "-U", "postgres"] : [image.split(":")[0]];
  container.exec(["sh", ...MERGE_OUTPUTS, ...command, ...outputOptions(isPostgres)], { stdin, stdout });
  return new SqlCommandClient(stdin, stdout, isPostgres);
}
