import type { Duplex } from "node:stream";
import { folder } from "../files/layer.js";
import type { Process, Program } from "../program.js";
import { alpineSystem } from "./alpine.js";
import { debianSystem } from "./debian.js";
import type { ImageCatalogue } from "./image.js";
import { isOpen, listeningAlone } from "./listener.js";
import {
  FOUND,
  fullVersion,
  initialized,
  NO_PASSWORD,
  type PostgresBuild,
  portTaken,
  started,
  stopped,
  TRUST,
} from "./postgres/texts.js";
import { stop } from "./signals.js";
import { evaluate, optionOf } from "./sql.js";
import { installed, layers } from "./system.js";
import { versionOf } from "./versions.js";
import { finish, makeFolders } from "./write.js";

const RELEASES = [
  "18.1",
  "17.7",
  "16.11",
  "15.15",
  "14.20",
  "13.23",
  "12.22",
  "11.22",
  "10.23",
  "9.6.24",
  "9.5.25",
  "9.4.26",
];
const PORT = 5432;
const SOCKET = "/var/run/postgresql";
const SCRIPTS = "/docker-entrypoint-initdb.d";
/** The server talks to clients, but has no tables. */
const NOTHING = "this PostgreSQL is simulated by mockube: it holds no data";

/** The process number of the server that the entry point starts while it makes the database. */
const TEMPORARY = 48;

const dataOf = ({ env }: Process): string => env.get("PGDATA") ?? "/var/lib/postgresql/data";
const isSet = ({ env }: Process, name: string): boolean => Boolean(env.get(name) || env.get(`${name}_FILE`));

/**
 * Makes the database with a server that no client can reach yet. Scripts are listed, but do not run, as there are no
 * tables.
 */
async function initialize(process: Process, data: string, build: PostgresBuild): Promise<void> {
  const { files, env, stdout, stderr } = process;
  const at = process.now();
  await stdout.write(initialized(data, build));
  await stderr.write(TRUST);
  await stdout.write("waiting for server to start....");
  await stderr.write(started(at, TEMPORARY, build, [`Unix socket "${SOCKET}/.s.PGSQL.${PORT}"`]));
  const database = env.get("POSTGRES_DB") || env.get("POSTGRES_USER") || "postgres";
  await stdout.write(` done\nserver started\n${database === "postgres" ? "" : "CREATE DATABASE\n\n"}\n`);
  const scripts = files.kind(SCRIPTS) === "directory" ? files.names(SCRIPTS).map((name) => `${SCRIPTS}/${name}`) : [];
  const say = (path: string): string =>
    `/usr/local/bin/docker-entrypoint.sh: ${/\.(?:sh|sql(?:\.(?:gz|xz|zst))?)$/.test(path) ? "running" : "ignoring"} ${path}\n`;
  await stdout.write(`${(scripts.length > 0 ? scripts : [`${SCRIPTS}/*`]).map(say).join("\n")}\n`);
  await stdout.write("waiting for server to shut down....");
  await stderr.write(stopped(at, TEMPORARY, true));
  await stdout.write(" done\nserver stopped\n\nPostgreSQL init process complete; ready for start up.\n\n");
}

/** The last releases whose images required no password, from November 2019. */
const LAST_OPEN = ["12.1", "11.6", "10.11", "9.6.16", "9.5.20", "9.4.25"];

function isOld(version: string): boolean {
  const line = (text: string): string => text.slice(0, text.lastIndexOf("."));
  const last = LAST_OPEN.find((one) => line(one) === line(version));
  return last === undefined
    ? Number.parseInt(version, 10) < 10
    : Number(version.slice(line(version).length + 1)) <= Number(last.slice(line(last).length + 1));
}

/** Docker's entry point of the image. Source: github.com/docker-library/postgres. */
const entrypoint =
  (build: PostgresBuild): Program =>
  async (process) => {
    const [, ...words] = process.args;
    const command = words[0]?.startsWith("-") ? ["postgres", ...words] : words;
    if (command[0] !== "postgres" || /^(?:-V|--version|--help)$/.test(command[1] ?? "")) return process.become(command);
    const { files } = process;
    const data = dataOf(process);
    if (files.kind(`${data}/PG_VERSION`) === "file") await process.stdout.write(FOUND);
    else {
      if (
        !isOld(build.version) &&
        !isSet(process, "POSTGRES_PASSWORD") &&
        process.env.get("POSTGRES_HOST_AUTH_METHOD") !== "trust"
      )
        return finish(process.stderr, NO_PASSWORD, 1);
      makeFolders(files, data, 0o700);
      files.write(`${data}/PG_VERSION`, `${build.version.split(".")[0]}\n`, { mode: 0o600 });
      files.write(`${data}/postgresql.conf`, "listen_addresses = '*'\nmax_connections = 100\n", { mode: 0o600 });
      await initialize(process, data, build);
    }
    return process.become(command);
  };

function refuse(connection: Duplex): void {
  connection.on("data", (bytes: Buffer) => {
    // the client asks for TLS first
    if (bytes.length === 8 && bytes.readUInt32BE(4) === 80877103) {
      connection.write("N");
      return;
    }
    const fields = Buffer.from(`SFATAL\0VFATAL\0C0A000\0M${NOTHING}\0\0`);
    const head = Buffer.alloc(5);
    head.write("E");
    head.writeUInt32BE(fields.length + 4, 1);
    connection.end(Buffer.concat([head, fields]));
  });
}

const postgres =
  (build: PostgresBuild): Program =>
  async (process) => {
    if (process.args.some((arg) => arg === "-V" || arg === "--version"))
      return finish(process.stdout, `postgres (PostgreSQL) ${build.version}\n`);
    const port = Number(optionOf(process.args, "p", "port") ?? PORT);
    const isTaken = (): Promise<number> =>
      finish(process.stderr, portTaken(process.now(), process.pid, build, port), 1);
    return listeningAlone(process, port, { accept: refuse, isTaken }, async () => {
      const next = stop(process);
      const places = ['IPv4 address "0.0.0.0"', 'IPv6 address "::"'].map((address) => `${address}, port ${port}`);
      await process.stderr.write(
        started(process.now(), process.pid, build, [...places, `Unix socket "${SOCKET}/.s.PGSQL.${port}"`]),
      );
      const signal = await next();
      return finish(process.stderr, stopped(process.now(), process.pid, signal !== "TERM"));
    });
  };

const place = ({ args, env }: Process): { readonly host: string | undefined; readonly port: number } => ({
  host: optionOf(args, "h", "host") ?? env.get("PGHOST"),
  port: Number(optionOf(args, "p", "port") ?? env.get("PGPORT") ?? PORT),
});

const isready: Program = async (process) => {
  const { host, port } = place(process);
  const isThere = await isOpen(process, port, host?.startsWith("/") ? undefined : host);
  const isQuiet = process.args.some((arg) => arg === "-q" || arg === "--quiet");
  if (!isQuiet)
    await process.stdout.write(`${host ?? SOCKET}:${port} - ${isThere ? "accepting connections" : "no response"}\n`);
  return isThere ? 0 : 2;
};

const psql =
  (build: PostgresBuild): Program =>
  async (process) => {
    if (process.args.some((arg) => arg === "-V" || arg === "--version"))
      return finish(process.stdout, `psql (PostgreSQL) ${build.version}\n`);
    const { host, port } = place(process);
    if (!(await isOpen(process, port, host?.startsWith("/") ? undefined : host))) {
      const where = host ? `at "${host}", port ${port}` : `on socket "${SOCKET}/.s.PGSQL.${port}"`;
      return finish(
        process.stderr,
        `psql: error: connection to server ${where} failed: Connection refused\n\tIs the server running and accepting connections?\n`,
        2,
      );
    }
    const statement = optionOf(process.args, "c", "command") ?? "";
    const result = evaluate(statement, fullVersion(build), process.now(), "?column?");
    if (!result) return finish(process.stderr, `psql: error: ${NOTHING}\n`, 1);
    const { column, value, isNumber } = result;
    if (process.args.some((arg) => /^-[a-zA-Z]*t[a-zA-Z]*$/.test(arg) || arg === "--tuples-only"))
      return finish(
        process.stdout,
        process.args.some((arg) => /^-[a-zA-Z]*A/.test(arg)) ? `${value}\n` : ` ${value}\n\n`,
      );
    const width = Math.max(column.length, value.length);
    const left = Math.floor((width - column.length) / 2);
    const head = ` ${" ".repeat(left)}${column}${" ".repeat(width - column.length - left)} `;
    return finish(
      process.stdout,
      `${head}\n${"-".repeat(width + 2)}\n ${isNumber ? value.padStart(width) : value}\n(1 row)\n\n`,
    );
  };

const USER = { users: ["postgres:x:999:999::/var/lib/postgresql:/bin/bash"], groups: ["postgres:x:999:"] };

export const POSTGRES: ImageCatalogue = {
  "library/postgres": (tag) => {
    const version = versionOf(tag, RELEASES);
    const major = version.split(".")[0];
    const build = { version, isAlpine: tag.includes("alpine") };
    const programs = {
      "docker-entrypoint.sh": entrypoint(build),
      pg_isready: isready,
      postgres: postgres(build),
      psql: psql(build),
    };
    const layer = folder({
      "docker-entrypoint-initdb.d": folder({}),
      var: folder({
        lib: folder({
          postgresql: folder(
            { data: folder({}, { mode: 0o777, uid: 999, gid: 999 }) },
            { mode: 0o777, uid: 999, gid: 999 },
          ),
        }),
      }),
    });
    return {
      entrypoint: ["docker-entrypoint.sh"],
      command: ["postgres"],
      env: {
        PG_MAJOR: major,
        PG_VERSION: version,
        PGDATA: Number(major) < 18 ? "/var/lib/postgresql/data" : `/var/lib/postgresql/${major}/docker`,
      },
      stopSignal: "INT",
      layer: layers(
        tag.includes("alpine") ? alpineSystem("", USER) : debianSystem(tag, USER),
        installed(programs),
        layer,
      ),
    };
  },
};
