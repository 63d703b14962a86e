import { describeEntryPoint } from "./cases.js";
import { listSharedCases, queryWith, SETTINGS } from "./mysql-family.js";

const query = queryWith("mysql");

/** These halve the time of a start. */
const SMALL_SERVER = ["--performance-schema=OFF", "--innodb-redo-log-capacity=8M", "--innodb-doublewrite=OFF"];

describeEntryPoint("mysql", [
  ...listSharedCases("mysql", {
    args: SMALL_SERVER,
    checks: [
      {
        command: query("SHOW BINLOG EVENTS"),
        stdout: /CREATE DATABASE.*shop_db/,
        isNotSimulated: true,
      },
      // This is MySQL's documented default, which the image's build keeps.
      { command: query("SELECT @@collation_server"), stdout: "utf8mb4_0900_ai_ci", isNotSimulated: true },
      { command: query("SELECT @@secure_file_priv"), stdout: "/var/lib/mysql-files/", isNotSimulated: true },
    ],
  }),
  {
    title: "keeps its data folder and its socket if the container replaces /etc/mysql",
    env: { ...SETTINGS, MYSQL_ROOT_HOST: "localhost" },
    args: SMALL_SERVER,
    files: { "/etc/mysql": { "my.cnf": "[mysqld]\nmax_connections=19\n", "conf.d/README": "" } },
    checks: [
      { command: query("SELECT @@max_connections"), stdout: "19" },
      { command: query("SELECT host FROM mysql.user WHERE user = 'root'"), stdout: "localhost" },
      {
        command: "ls -d /var/lib/mysql/mysql /run/mysqld/*.sock",
        stdout: "/run/mysqld/mysqld.sock\n/var/lib/mysql/mysql",
      },
    ],
  },
  {
    title: "stops if a mount hides conf.d",
    env: SETTINGS,
    files: { "/etc/mysql": { "my.cnf": "[mysqld]\n" } },
    exitCode: 1,
    log: ["Can't read dir of '/etc/mysql/conf.d/'"],
    isNotSimulated: true,
  },
  {
    title: "reads conf.d in addition to a replaced /etc/mysql/my.cnf",
    env: SETTINGS,
    files: { "/etc/mysql": { "my.cnf": "[mysqld]\n", "conf.d/limits.cnf": "[mysqld]\nmax_connections=19\n" } },
    checks: [{ command: query("SELECT @@max_connections"), stdout: "19" }],
    isNotSupported: true,
  },
  {
    title: "refuses root as the regular user",
    env: { ...SETTINGS, MYSQL_USER: "root" },
    exitCode: 1,
    log: ['MYSQL_USER="root"'],
  },
  {
    title: "stops if root's password ends in a newline",
    env: { ...SETTINGS, MYSQL_ROOT_PASSWORD: "pw\n" },
    exitCode: 1,
  },
]);
