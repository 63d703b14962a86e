/** The official database images with their usual drivers, for the tests of mappings without a command. */

import { type Collection, MongoClient } from "mongodb";
import mysql from "mysql2/promise";
import pg from "pg";
import { createClient } from "redis";
import { databaseOfName } from "../../../containers/databases/index.js";
import { findServer } from "../../../runtimes/local/launcher/servers/find.js";
import { hasNamespaces } from "../../support/tools.js";

/** It needs quoting in a shell, in SQL and in a URL. */
export const PASSWORD = `it's a "$ecret" \\ 비밀`;

const host = "127.0.0.1";

export async function queryPostgres(port: number, sql: string, options: object = {}) {
  const client = new pg.Client({ host, port, user: "shop", password: PASSWORD, database: "shop_db", ...options });
  await client.on("error", () => {}).connect();
  return (await client.query(sql).finally(() => client.end())).rows;
}

export async function queryMysql(port: number, sql: string, options: object = {}) {
  const client = await mysql.createConnection({
    host,
    port,
    user: "shop",
    password: PASSWORD,
    database: "shop_db",
    allowPublicKeyRetrieval: true,
    ...options,
  });
  return (await client.query(sql).finally(() => client.destroy()))[0];
}

export async function callRedis(port: number, command: string[], password: string | undefined = PASSWORD) {
  const client = createClient({ password, socket: { host, port, reconnectStrategy: false } });
  await client.on("error", () => {}).connect();
  return client.sendCommand(command).finally(() => client.destroy());
}

async function withMongo(port: number, password: string, use: (teas: Collection) => Promise<unknown>) {
  const client = new MongoClient(`mongodb://${host}:${port}`, { auth: { username: "shop", password } });
  return use(client.db("shop").collection("teas")).finally(() => client.close());
}

const sqlDriver = (query: (port: number, sql: string, options?: object) => Promise<unknown>) => ({
  async write(port: number, tea: string) {
    await query(port, "CREATE TABLE IF NOT EXISTS teas (name text)");
    await query(port, `INSERT INTO teas VALUES ('${tea}')`);
  },
  read: async (port: number, password = PASSWORD) =>
    ((await query(port, "SELECT name FROM teas", { password })) as { name: string }[]).map(({ name }) => name),
});

const redis = {
  port: 6379,
  dataPath: "/data",
  fields: { args: ["--requirepass", PASSWORD] },
  write: (port: number, tea: string) => callRedis(port, ["RPUSH", "teas", tea]),
  read: (port: number, password = PASSWORD) => callRedis(port, ["LRANGE", "teas", "0", "-1"], password),
};

export const envOf = (values: object) => ({ env: Object.entries(values).map(([name, value]) => ({ name, value })) });

/** The path of a file with the password, if the pod has the Secret's volume. */
const PASSWORD_FILE = "/secrets/password";

const mysqlServer = (prefix: string) => ({
  port: 3306,
  dataPath: "/var/lib/mysql",
  fields: envOf({
    [`${prefix}_ROOT_PASSWORD`]: PASSWORD,
    [`${prefix}_USER`]: "shop",
    [`${prefix}_PASSWORD_FILE`]: PASSWORD_FILE,
    [`${prefix}_DATABASE`]: "shop_db",
  }),
  ...sqlDriver(queryMysql),
});

interface Server {
  readonly port: number;
  readonly dataPath: string;
  readonly fields: { readonly env?: object[]; readonly args?: string[] };
  write(port: number, tea: string): Promise<unknown>;
  read(port: number, password?: string): Promise<unknown>;
}

export const SERVERS: Record<string, Server> = {
  postgres: {
    port: 5432,
    dataPath: "/var/lib/postgresql",
    fields: envOf({ POSTGRES_USER: "shop", POSTGRES_PASSWORD_FILE: PASSWORD_FILE, POSTGRES_DB: "shop_db" }),
    ...sqlDriver(queryPostgres),
  },
  redis,
  "valkey/valkey": redis,
  mysql: mysqlServer("MYSQL"),
  mariadb: mysqlServer("MARIADB"),
  mongo: {
    port: 27017,
    dataPath: "/data/db",
    fields: envOf({ MONGO_INITDB_ROOT_USERNAME: "shop", MONGO_INITDB_ROOT_PASSWORD_FILE: PASSWORD_FILE }),
    write: (port: number, name: string) => withMongo(port, PASSWORD, (teas) => teas.insertOne({ name })),
    read: (port: number, password = PASSWORD) =>
      withMongo(port, password, (teas) =>
        teas
          .find()
          .map(({ name }) => name)
          .toArray(),
      ),
  },
};

/** The release of each image's server on this machine, if it can run here. */
export const RELEASES: Record<string, string | undefined> = Object.fromEntries(
  await Promise.all(
    Object.keys(SERVERS).map(async (image) => {
      const server = hasNamespaces() ? await findServer(databaseOfName(image)!).catch(() => undefined) : undefined;
      return [image, server?.release];
    }),
  ),
);
