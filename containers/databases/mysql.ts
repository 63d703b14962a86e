/** Sources: the page of the mysql image on Docker Hub, and its Dockerfiles in github.com/docker-library/mysql. */
import { posix } from "node:path";
import { type DatabaseFacts, firstTwoNumbersOf, storedAt } from "./database.js";

export const MAIN_CONFIG = "[mysqld]\n!includedir /etc/mysql/conf.d/\n";

const configFor = (program: string): string => `[client]
socket=/run/mysqld/mysqld.sock
[mysqld]
basedir=${posix.dirname(posix.dirname(program))}
datadir=/var/lib/mysql
socket=/run/mysqld/mysqld.sock
pid-file=/run/mysqld/mysqld.pid
skip-name-resolve
${MAIN_CONFIG}`;

export const MYSQL = {
  product: "MySQL",
  image: "library/mysql",
  programs: ["mysqld"],
  toolPrefixes: ["mysql"],
  user: { name: "mysql", uid: 999 },
  port: 3306,
  volumes: ["/var/lib/mysql"],
  layoutOf: () => ({ ...storedAt("/var/lib/mysql"), dataDirSettingPattern: "datadir" }),
  seriesOf: firstTwoNumbersOf,
  realFiles: ["mysql.ibd", "ib_logfile0"],
  crashLoss:
    "its MEMORY tables will be empty, its MyISAM tables may need repair, and what SET GLOBAL has changed is lost",
  isSql: true,
  fileVariables: /^(?:MYSQL|MARIADB)_(?:DATABASE|USER|PASSWORD|ROOT_PASSWORD|ROOT_HOST)$/,
  overTcp: { MYSQL_HOST: "127.0.0.1" },
  filesOf: ({ program }) => [
    { path: "/run/mysqld" },
    { path: "/etc/mysql" },
    { path: "/etc/mysql/conf.d" },
    { path: "/etc/mysql/my.cnf", text: configFor(program) },
  ],
  installation: {
    packages: { conda: "mysql-server mysql-client" },
    versionArgs: ["--no-defaults", "--version"],
    version: / Ver ([\d.]+)(?!.*MariaDB)/,
    paths: [
      "/etc/mysql",
      "/etc/my.cnf",
      "/etc/my.cnf.d",
      "/var/lib/mysql",
      "/run/mysqld",
      "~/.my.cnf",
      "~/.mylogin.cnf",
    ],
    ownConfigs: ["../etc/my.cnf"],
    variables: /^(?:LIB)?MYSQL/,
    urlScheme: /^mysql$/,
  },
  loadEntryPoint: () => import("./entry-points/mysql.sh", { with: { type: "text" } }),
} satisfies DatabaseFacts;
