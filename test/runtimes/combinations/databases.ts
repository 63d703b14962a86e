/** The simulated databases, and the commands of their clients. Each keeps one list of words. */

interface Database {
  readonly image: string;
  readonly args?: readonly string[];
  readonly variables?: Readonly<Record<string, string>>;
  readonly port: number;
  readonly dataFolder: string;
  readonly hasInitScripts?: boolean;
  readonly isInMemory?: boolean;
  /** The usual probe. An SQL server passes it during its init scripts. */
  readonly ping: string;
  /** Appends `$run`. */
  readonly append: string;
  /** Prints one word on each line. It uses the TCP port, which opens after the init scripts. */
  readonly list: string;
}

export const LAST_SEEDED_WORD = "account";
export const INIT_SCRIPTS = {
  "1.sql": "CREATE TABLE words (id SERIAL PRIMARY KEY, word TEXT);",
  "2.sh": 'echo initialising; sleep "$FIRST_START_SECONDS"',
  "3.sql": `INSERT INTO words (word) VALUES ('${LAST_SEEDED_WORD}');`,
};

const sql = (client: string) => ({
  hasInitScripts: true,
  append: `${client} "INSERT INTO words (word) VALUES ('$run')"`,
  list: `${client} "SELECT word FROM words ORDER BY id"`,
});

const MYSQL = {
  variables: { MYSQL_ALLOW_EMPTY_PASSWORD: "1", MYSQL_DATABASE: "shop" },
  port: 3306,
  dataFolder: "/var/lib/mysql",
};

const REDIS = {
  image: "redis:7",
  port: 6379,
  dataFolder: "/data",
  ping: "redis-cli PING",
  // The expiry is revoked, and its time has usually passed when the next run loads the list.
  append: `printf '%s\\n' MULTI "RPUSH words $run" "PEXPIRE words 500" "PERSIST words" EXEC | redis-cli`,
  list: "redis-cli LRANGE words 0 -1",
};

const BY_NAME = {
  PostgreSQL: {
    image: "postgres:17",
    variables: { POSTGRES_PASSWORD: "secret", PGPASSWORD: "secret" },
    port: 5432,
    dataFolder: "/var/lib/postgresql/data",
    ping: "pg_isready -U postgres",
    ...sql("psql -h 127.0.0.1 -U postgres -tAc"),
  },
  MySQL: { ...MYSQL, image: "mysql:8.4", ping: "mysqladmin ping", ...sql("mysql -h 127.0.0.1 shop -Ne") },
  MariaDB: { ...MYSQL, image: "mariadb:11", ping: "mariadb-admin ping", ...sql("mariadb -h 127.0.0.1 shop -Ne") },
  MongoDB: {
    image: "mongo:7",
    port: 27017,
    dataFolder: "/data/db",
    ping: `mongosh --quiet --eval "db.adminCommand('ping')"`,
    append: `mongosh --quiet --eval "db.words.insertOne({ word: '$run' })"`,
    list: `mongosh --quiet --eval "db.words.find().forEach((each) => print(each.word))"`,
  },
  Redis: { ...REDIS, isInMemory: true },
  "Redis with appendonly": { ...REDIS, args: ["--appendonly", "yes"] },
  // The next run does not have this setting, so it reads what the save rules have written.
  "Redis with CONFIG SET": {
    ...REDIS,
    isInMemory: true,
    append: `redis-cli CONFIG SET appendonly yes; ${REDIS.append}`,
  },
};

export type DatabaseName = keyof typeof BY_NAME;
export const DATABASES: Readonly<Record<DatabaseName, Database>> = BY_NAME;
