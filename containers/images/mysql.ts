import type { Duplex } from "node:stream";
import { file, folder } from "../files/layer.js";
import type { Process, Program } from "../program.js";
import { debianSystem } from "./debian.js";
import type { Image, ImageCatalogue } from "./image.js";
import { connectToServer, isOpen, listeningAlone } from "./listener.js";
import { printed, refuse, variablesFrom, variablesOf } from "./mysql/talk.js";
import { MARIADB_VOICE, mysqlVoice, type Voice } from "./mysql/texts.js";
import { stop } from "./signals.js";
import { optionOf } from "./sql.js";
import { installed, layers } from "./system.js";
import { versionOf } from "./versions.js";
import { finish } from "./write.js";

const PORT = 3306;
const SOCKET = "/var/run/mysqld/mysqld.sock";

/** MySQL, and its forks. */
interface Brand {
  readonly title: string;
  /** The prefix of its variables, besides `MYSQL_`. */
  readonly prefix: string;
  readonly server: string;
  readonly releases: readonly string[];
  fullVersion(version: string): string;
  voiceOf(version: string): Voice;
}

const MYSQL_BRAND: Brand = {
  title: "MySQL",
  prefix: "MYSQL_",
  server: "mysqld",
  releases: ["9.5.0", "9.4.0", "8.4.7", "8.0.44", "5.7.44", "5.6.51", "5.5.62"],
  fullVersion: (version) => version,
  voiceOf: mysqlVoice,
};

const MARIADB_BRAND: Brand = {
  title: "MariaDB",
  prefix: "MARIADB_",
  server: "mariadbd",
  releases: ["12.1.2", "12.0.2", "11.8.5", "11.4.9", "10.11.15", "10.6.24", "10.5.29", "10.4.34", "10.3.39", "5.5.64"],
  fullVersion: (version) => `${version}-MariaDB`,
  voiceOf: () => MARIADB_VOICE,
};

/** The process number of the server that the entry point starts while it makes the database. */
const TEMPORARY = 82;
const CHOICES = ["ROOT_PASSWORD", "ALLOW_EMPTY_PASSWORD", "RANDOM_ROOT_PASSWORD"];
const EMPTY_OF_MARIADB = "ALLOW_EMPTY_ROOT_PASSWORD";

/** Docker's entry point of the image. Source: github.com/docker-library/mysql and /mariadb. */
const entrypoint =
  (brand: Brand, version: string): Program =>
  async (process) => {
    const [, ...words] = process.args;
    const command = words[0]?.startsWith("-") ? [brand.server, ...words] : words;
    const isServer = command[0] === "mysqld" || command[0] === "mariadbd";
    if (!isServer || command.some((word) => /^(?:-V|--version|--help|-\?)$/.test(word))) return process.become(command);
    const say = (text: string, level = "Note"): Promise<void> =>
      process.stdout.write(
        `${new Date(process.now()).toISOString().slice(0, 19).replace("T", " ")}+00:00 [${level}] [Entrypoint]: ${text}\n`,
      );
    const { files, env } = process;
    const voice = brand.voiceOf(version);
    const opening = `Entrypoint script for ${brand.title} Server ${voice.packageOf(version)} started.`;
    await say(opening);
    if (files.user.uid === 0) {
      await say("Switching to dedicated user 'mysql'");
      await say(opening);
    }
    const data = "/var/lib/mysql";
    if (files.kind(`${data}/mysql`) !== "directory") {
      const names = ["MYSQL_", brand.prefix].flatMap((prefix) =>
        [...CHOICES, EMPTY_OF_MARIADB, "ROOT_PASSWORD_HASH"].map((name) => prefix + name),
      );
      if (!names.some((name) => env.get(name) || env.get(`${name}_FILE`))) {
        const wanted = CHOICES.map(
          (name) =>
            `\n    - ${brand.prefix}${name === "ALLOW_EMPTY_PASSWORD" && brand !== MYSQL_BRAND ? EMPTY_OF_MARIADB : name}`,
        );
        await say("Database is uninitialized and password option is not specified", "ERROR");
        return finish(
          process.stdout,
          `    You need to specify one of the following as an environment variable:${wanted.join("")}\n`,
          1,
        );
      }
      await say("Initializing database files");
      files.makeFolder(`${data}/mysql`, 0o750);
      files.write(`${data}/ibdata1`, "", { mode: 0o640 });
      const run = { version, ms: process.now(), pid: TEMPORARY, port: 0 };
      await process.stderr.write(voice.initialized(run));
      await say("Database files initialized");
      await say("Starting temporary server");
      await process.stderr.write(voice.started(run));
      await say("Temporary server started.");
      const database = env.get(`${brand.prefix}DATABASE`) ?? env.get("MYSQL_DATABASE");
      if (database && files.kind(`${data}/${database}`) === undefined) {
        await say(`Creating database ${database}`);
        files.makeFolder(`${data}/${database}`, 0o750);
      }
      const user = env.get(`${brand.prefix}USER`) ?? env.get("MYSQL_USER");
      if (user) await say(`Creating user ${user}`);
      if (user && database) await say(`Giving user ${user} access to schema ${database}`);
      await process.stdout.write("\n");
      await say("Stopping temporary server");
      await process.stderr.write(voice.stopped(run));
      await say("Temporary server stopped");
      await process.stdout.write("\n");
      await say(`${brand.title} init process done. Ready for start up.`);
      await process.stdout.write("\n");
    }
    return process.become(command);
  };

const server =
  (brand: Brand, version: string): Program =>
  async (process) => {
    if (process.args.some((arg) => arg === "-V" || arg === "--version"))
      return finish(
        process.stdout,
        `/usr/sbin/${brand.server}  Ver ${brand.fullVersion(version)} for Linux on x86_64\n`,
      );
    const port = Number(optionOf(process.args, "P", "port") ?? PORT);
    const voice = brand.voiceOf(version);
    const run = () => ({ version, pid: process.pid, port, ms: process.now() });
    const accept = (connection: Duplex): void => refuse(brand.title, connection, variablesOf(process));
    return listeningAlone(
      process,
      port,
      { accept, isTaken: () => finish(process.stderr, voice.portTaken(run()), 1) },
      async () => {
        const stopped = stop(process);
        await process.stderr.write(voice.started(run()));
        await stopped();
        return finish(process.stderr, voice.stopped(run()));
      },
    );
  };

const place = ({ args }: Process): { readonly host: string; readonly port: number } => ({
  host: optionOf(args, "h", "host") ?? "localhost",
  port: Number(optionOf(args, "P", "port") ?? PORT),
});

const failure = ({ host, port }: { readonly host: string; readonly port: number }): string =>
  host === "localhost"
    ? `Can't connect to local MySQL server through socket '${SOCKET}' (2)`
    : `Can't connect to MySQL server on '${host}:${port}' (111)`;

/** `mysqladmin ping` */
const admin: Program = async (process) => {
  const name = process.args[0].slice(process.args[0].lastIndexOf("/") + 1);
  const where = place(process);
  if (!(await isOpen(process, where.port, where.host))) {
    await process.stderr.write(
      `${name}: connect to server at '${where.host}' failed\nerror: '${failure(where)}'\nCheck that mysqld is running and that the socket: '${SOCKET}' exists!\n`,
    );
    return 1;
  }
  const isStatus = process.args.includes("status");
  const isKnown = isStatus || process.args.includes("ping");
  const servers = process.machine.processes().filter(({ args }) => /(?:mysqld|mariadbd)$/.test(args[0]));
  const uptime = Math.floor(
    (process.now() - Math.min(process.now(), ...servers.map(({ startedAt }) => startedAt))) / 1000,
  );
  const status = `Uptime: ${uptime}  Threads: 2  Questions: 2  Slow queries: 0  Opens: 119  Flush tables: 3  Open tables: 38  Queries per second avg: 0.0`;
  if (isKnown) await process.stdout.write(`${isStatus ? status : "mysqld is alive"}\n`);
  else await process.stderr.write(`${name}: simulated by mockube, which knows ping and status only\n`);
  return isKnown ? 0 : 1;
};

const client =
  (brand: Brand, version: string): Program =>
  async (process) => {
    if (process.args.some((arg) => arg === "-V" || arg === "--version"))
      return finish(process.stdout, `mysql  Ver ${brand.fullVersion(version)} for Linux on x86_64\n`);
    const where = place(process);
    const code = where.host === "localhost" ? "2002" : "2003";
    const connection = await connectToServer(process, where.port, where.host);
    if (!connection) return finish(process.stderr, `ERROR ${code} (HY000): ${failure(where)}\n`, 1);
    const variables = await variablesFrom(process, connection);
    const isTable = process.descriptors.get(1)?.terminal !== undefined || process.args.includes("-t");
    const result = printed(
      optionOf(process.args, "e", "execute") ?? "",
      brand.fullVersion(version),
      process.now(),
      variables,
      isTable,
    );
    if (result) await process.stdout.write(result);
    else
      await process.stderr.write(`ERROR 1040 (08004): this ${brand.title} is simulated by mockube: it holds no data\n`);
    return result ? 0 : 1;
  };

/** For other images that ask a server of MySQL. */
export const mysqlClient: Program = client(MYSQL_BRAND, MYSQL_BRAND.releases[0]);

/** The image's own health check, for probes of MariaDB. */
const healthcheck: Program = async (process) => ((await isOpen(process, PORT)) ? 0 : 1);

function image(brand: Brand, tag: string): Image {
  const version = versionOf(tag, brand.releases);
  const programs: Record<string, Program> = {
    mysql: client(brand, version),
    mysqladmin: admin,
    mysqld: server(brand, version),
  };
  if (brand === MARIADB_BRAND) {
    const { mysql, mysqladmin, mysqld } = programs;
    Object.assign(programs, { mariadb: mysql, "mariadb-admin": mysqladmin, mariadbd: mysqld });
  }
  const layer = folder({
    "docker-entrypoint-initdb.d": folder({}),
    etc: folder({
      mysql: folder({ "conf.d": folder({}), "my.cnf": file("[mysqld]\n!includedir /etc/mysql/conf.d/\n") }),
    }),
    var: folder({ lib: folder({ mysql: folder({}, { mode: 0o1777, uid: 999, gid: 999 }) }) }),
  });
  const system = debianSystem("", { users: ["mysql:x:999:999::/home/mysql:/bin/bash"], groups: ["mysql:x:999:"] }, [
    "curl",
  ]);
  const env = { [`${brand.prefix === "MYSQL_" ? "MYSQL" : "MARIADB"}_VERSION`]: version };
  const scripts = {
    "docker-entrypoint.sh": entrypoint(brand, version),
    ...(brand === MARIADB_BRAND ? { "healthcheck.sh": healthcheck } : {}),
  };
  return {
    entrypoint: ["docker-entrypoint.sh"],
    command: [brand.server],
    env,
    layer: layers(system, installed(programs, "bin"), installed(scripts), layer),
  };
}

export const MYSQL: ImageCatalogue = {
  "library/mysql": (tag) => image(MYSQL_BRAND, tag),
  "library/mariadb": (tag) => image(MARIADB_BRAND, tag),
};
