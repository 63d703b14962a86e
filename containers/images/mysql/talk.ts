/** How mockube's server and client of MySQL talk: they exchange the server's variables, and no data. */
import type { Duplex } from "node:stream";
import type { Process } from "../../program.js";
import { evaluate, type SqlCell } from "../sql.js";

type MysqlVariables = Readonly<Record<string, string>>;

const TOO_MANY_CONNECTIONS = 1040;
const HEAD = 4;

const packet = (body: Uint8Array, number: number): Uint8Array =>
  Buffer.concat([Buffer.of(body.length & 0xff, (body.length >> 8) & 0xff, body.length >> 16, number), body]);

/** Variables from the settings of the folder, such as `server-id=102`. */
export function variablesOf({ files, machine }: Process): MysqlVariables {
  const folder = "/etc/mysql/conf.d";
  const texts =
    files.kind(folder) === "directory"
      ? files.names(folder).map((name) => Buffer.from(files.read(`${folder}/${name}`)).toString())
      : [];
  const [, id = "1"] = /^\s*server[-_]id\s*=\s*(\d+)/m.exec(texts.join("\n")) ?? [];
  return { hostname: machine.hostname, server_id: id };
}

/**
 * Sends an error packet instead of a greeting, and clients print its text. mockube's client reads on. Source: MySQL's
 * client/server protocol.
 */
export function refuse(title: string, connection: Duplex, variables: MysqlVariables): void {
  const text = Buffer.from(`this ${title} is simulated by mockube: it holds no data`);
  const error = Buffer.concat([Buffer.of(0xff, TOO_MANY_CONNECTIONS & 0xff, TOO_MANY_CONNECTIONS >> 8), text]);
  connection.end(Buffer.concat([packet(error, 0), packet(Buffer.from(JSON.stringify(variables)), 1)]));
}

/** How long a client waits, as a real server may wait for it. In milliseconds. */
const PATIENCE = 1000;

async function read(connection: Duplex): Promise<MysqlVariables> {
  const chunks: Uint8Array[] = [];
  try {
    for await (const chunk of connection) chunks.push(chunk as Uint8Array);
    const all = Buffer.concat(chunks);
    return JSON.parse(all.subarray(2 * HEAD + all.readUIntLE(0, 3)).toString()) as MysqlVariables;
  } catch {
    return {};
  }
}

/** The variables of the server; none when it is not mockube's. */
export async function variablesFrom(process: Process, connection: Duplex): Promise<MysqlVariables> {
  const variables = await Promise.race([process.until(read(connection)), process.sleep(PATIENCE).then(() => ({}))]);
  connection.destroy();
  return variables;
}

/** The row for a `SELECT` of known values, as `mysql` prints it. Undefined: it asks for data. */
export function printed(
  statement: string,
  version: string,
  now: number,
  variables: MysqlVariables,
  isTable: boolean,
): string | undefined {
  const [, list = ""] = /^\s*select\s+(.+?)\s*;?\s*$/is.exec(statement) ?? [];
  const results = list.split(/,(?![^']*'(?:[^']*'[^']*')*[^']*$)/).map((one): SqlCell | undefined => {
    const what = one.trim();
    const [, name = ""] = /^@@(?:global\.)?(\w+)$/i.exec(what) ?? [];
    if (Object.hasOwn(variables, name)) return { column: what, value: variables[name], isNumber: name === "server_id" };
    return evaluate(`select ${what}`, version, now);
  });
  const known = results.filter((result) => result !== undefined);
  if (known.length < results.length) return undefined;
  if (!isTable)
    return `${known.map(({ column }) => column).join("\t")}\n${known.map(({ value }) => value).join("\t")}\n`;
  const widths = known.map(({ column, value }) => Math.max(column.length, value.length));
  const line = `+${widths.map((width) => "-".repeat(width + 2)).join("+")}+\n`;
  const cells = (texts: readonly string[]): string => `|${texts.join("|")}|\n`;
  const head = cells(known.map(({ column }, i) => ` ${column.padEnd(widths[i])} `));
  const row = cells(
    known.map(({ value, isNumber }, i) => ` ${isNumber ? value.padStart(widths[i]) : value.padEnd(widths[i])} `),
  );
  return line + head + line + row + line;
}
