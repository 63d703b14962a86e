import { describeEntryPoint, INIT_FOLDER } from "./cases.js";
import { listSharedCases, queryWith, SETTINGS } from "./mysql-family.js";

const query = queryWith("mariadb");
const health = (args: string): string => `unset MYSQL_HOST; healthcheck.sh ${args} 2>&1; echo $?`;

/** The hash of `pw`. */
const HASH = "*D821809F681A40A6E379B50D0463EFAE20BDD122";
const REPLICATION = { MARIADB_REPLICATION_USER: "copier", MARIADB_REPLICATION_PASSWORD: "copy" };

const CONFLICTS = [
  ["a password and a hash for root", { MARIADB_ROOT_PASSWORD_HASH: HASH }, "Cannot specify MARIADB_ROOT_PASSWORD_HASH"],
  [
    "a password and a hash for the user",
    { MYSQL_PASSWORD: "pw", MARIADB_PASSWORD_HASH: HASH },
    "Cannot specify MARIADB_PASSWORD_HASH",
  ],
  ["a primary's account without a password", { MARIADB_REPLICATION_USER: "copier" }, "MARIADB_REPLICATION_PASSWORD"],
  ["a replica without a login", { MARIADB_MASTER_HOST: "127.0.0.1" }, "MARIADB_REPLICATION_USER"],
] as const;

describeEntryPoint("mariadb", [
  ...listSharedCases("mariadb", {
    args: ["--log-bin", "--server-id=1"],
    checks: [
      { command: query("SHOW BINLOG EVENTS"), stdout: /CREATE DATABASE.*shop_db/, isNotSimulated: true },
      { command: query("SELECT count(*) FROM mysql.user WHERE user = 'healthcheck'"), stdout: "3" },
      { command: health("--su-mysql --connect --innodb_initialized"), stdout: "0" },
      { command: health("--conect"), stdout: /unknown option or test 'conect'\n1/ },
      { command: health("--galera_online"), stdout: /galera_online failed\n1/, isNotSimulated: true },
    ],
  }),
  {
    title: "prefers MariaDB's variables, takes hashes, and reads mariadb.conf.d before conf.d",
    env: {
      ...REPLICATION,
      MYSQL_INITDB_SKIP_TZINFO: "1",
      MARIADB_ROOT_PASSWORD_HASH_FILE: "/secrets/hash",
      MYSQL_USER: "other",
      MARIADB_USER: "shop",
      MARIADB_USER_HOST: "localhost",
      MARIADB_PASSWORD_HASH: HASH,
    },
    files: {
      "/secrets": { hash: HASH },
      "/etc/mysql/conf.d": { "a.cnf": "[mysqld]\nmax_connections=17\n" },
      "/etc/mysql/mariadb.conf.d": { "z.cnf": "[mariadb]\nmax_connections=18\nserver_id=7\n" },
    },
    checks: [
      { command: query("SELECT @@max_connections, @@server_id", "-ushop -ppw"), stdout: "17\t7" },
      {
        command: query("SELECT user, host FROM mysql.user WHERE user IN ('copier', 'other', 'shop') ORDER BY user"),
        stdout: "copier\t%\nshop\tlocalhost",
      },
    ],
  },
  {
    title: "makes the server a replica, which the health check follows",
    env: {
      ...SETTINGS,
      ...REPLICATION,
      MARIADB_MASTER_HOST: "127.0.0.1",
      MARIADB_MASTER_PORT: "3399",
      MARIADB_HEALTHCHECK_GRANTS: "REPLICA MONITOR",
    },
    args: ["--server-id=2"],
    checks: [
      { command: "mariadb -uroot -ppw -Ee 'SHOW REPLICA STATUS'", stdout: /Master_User: copier\s+Master_Port: 3399/ },
      { command: health("--replication_io --replication_sql --replication"), stdout: "0" },
      { command: health("--replication_seconds_behind_master=5 --replication"), stdout: /replication failed\n1/ },
    ],
    isNotSimulated: true,
  },
  {
    title: "says that it cannot restore a backup from the init folder",
    files: { [INIT_FOLDER]: { "backup.tar.gz": "" } },
    isNotSupported: true,
    isNotSimulated: true,
  },
  ...CONFLICTS.map(([conflict, env, message]) => ({
    title: `refuses ${conflict}`,
    env: { ...SETTINGS, ...env },
    exitCode: 1,
    log: [message],
  })),
]);

/** Writes data as mockube 2.1.0 did: with the server's own defaults, and without accounts for the health check. */
const OLD_VOLUME = `mariadb-install-db --no-defaults --datadir=/var/lib/mysql --auth-root-authentication-method=normal
mariadbd --no-defaults --datadir=/var/lib/mysql --bootstrap <<SQL
CREATE DATABASE old CHARACTER SET latin1;
CREATE TABLE old.teas (name text);
INSERT INTO old.teas VALUES (_latin1 0x7468e9);
FLUSH PRIVILEGES;
SET PASSWORD FOR root@localhost = PASSWORD('pw');
SQL`;
const CHARACTER_SETS = `CREATE DATABASE new;
SELECT schema_name, default_character_set_name FROM information_schema.schemata WHERE schema_name IN ('new', 'old') ORDER BY 1`;

// The image would add the accounts only with MARIADB_AUTO_UPGRADE.
describeEntryPoint(
  "mariadb",
  [
    {
      title: "keeps the text and the character sets of an old volume, and lets it pass the health check",
      command: ["bash", "-ec", `${OLD_VOLUME}\nexec docker-entrypoint.sh mariadbd`],
      container: { securityContext: { runAsUser: 999 } },
      checks: [
        { command: query("SELECT name FROM old.teas"), stdout: "thé" },
        { command: query(CHARACTER_SETS), stdout: "new\tutf8mb4\nold\tlatin1" },
        { command: health("--connect --innodb_initialized"), stdout: "0" },
      ],
    },
  ],
  { hasSimulation: false },
);
