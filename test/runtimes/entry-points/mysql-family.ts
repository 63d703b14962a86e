/** The cases that the entry points of MySQL and MariaDB share. Each start of a server checks several rules. */

import { gzipSync } from "node:zlib";
import { type EntryPointCase, executable, INIT_FOLDER } from "./cases.js";

export const SETTINGS = { MYSQL_ROOT_PASSWORD: "pw", MYSQL_INITDB_SKIP_TZINFO: "1" };

/** `client` is also the name of the image. */
export const queryWith =
  (client: string) =>
  (sql: string, login = "-uroot -ppw"): string[] => [
    client,
    "-hlocalhost",
    ...login.split(" "),
    "--default-character-set=utf8mb4",
    "-Ne",
    sql,
  ];

const insert = (name: string): string => `INSERT INTO teas VALUES ('${name}');`;

export function listSharedCases(client: string, firstStart: Pick<EntryPointCase, "checks" | "args">): EntryPointCase[] {
  const query = queryWith(client);
  return [
    {
      title: "sets up the accounts, runs each kind of init file, and reads the option files",
      env: {
        ...SETTINGS,
        MYSQL_DATABASE: "shop_db",
        MYSQL_USER: "shop",
        MYSQL_PASSWORD_FILE: "/secrets/password",
        // An application shares its variables with the database.
        MYSQL_HOST: "db.invalid",
      },
      args: ["--init-connect=SET NAMES utf8mb4", ...(firstStart.args ?? [])],
      files: {
        "/secrets": { password: "secret\n" },
        "/etc/mysql/conf.d": { "limits.cnf": "[mysqld]\r\nmax_connections=17\r\n" },
        [INIT_FOLDER]: {
          "1.sql": `SET NAMES utf8mb4; CREATE TABLE teas (name varchar(40));\r\n${insert("1 Łódź")}`,
          "2.sql.gz": gzipSync(insert("2 gzip")),
          "3.sh": [
            "mysql_note sourced",
            "for database in audit reports; do :; done",
            `echo "${insert("3 $MYSQL_PASSWORD $DATADIR")}" | "\${mysql[@]}"`,
            `${client} -hlocalhost -uroot -e 'SELECT 1' || docker_process_sql <<<"${insert("4 needs a password")}"`,
            "export SHARED=exported",
          ].join("\n"),
          "4.sh": executable(
            `#!/bin/sh\n${client} -hlocalhost -uroot -p"$MYSQL_ROOT_PASSWORD" "$MYSQL_DATABASE" -e "${insert("5 $SHARED")}"`,
          ),
          "5.sql": insert("6 later"),
          "6.txt": insert("ignored"),
        },
      },
      log: ["[Note] [Entrypoint]: sourced", "init process done. Ready for start up."],
      checks: [
        {
          command: query("SELECT name FROM shop_db.teas ORDER BY name", "-ushop -psecret"),
          stdout: "1 Łódź\n2 gzip\n3 secret /var/lib/mysql/\n4 needs a password\n5 exported\n6 later",
        },
        { command: query("SELECT @@max_connections"), stdout: "17" },
        ...(firstStart.checks ?? []),
      ],
    },
    {
      title: "stops without a password for root",
      env: { MYSQL_ROOT_PASSWORD_HASH: "*0", MARIADB_ALLOW_EMPTY_PASSWORD: "1" },
      exitCode: 1,
      log: ["Database is uninitialized and password option is not specified"],
    },
  ];
}
