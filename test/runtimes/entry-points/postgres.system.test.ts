import { gzipSync } from "node:zlib";
import { describeEntryPoint, executable, INIT_FOLDER } from "./cases.js";

const env = { POSTGRES_PASSWORD: "secret" };
const TABLE = "CREATE TABLE teas (id serial PRIMARY KEY, name text);";
const insert = (name: string): string => `INSERT INTO teas (name) VALUES ('${name}');`;
const listTeas = (options = "-U postgres"): string => `psql ${options} -Atc 'SELECT name FROM teas ORDER BY id'`;
const logIn = (user: string, password: string): string =>
  `PGPASSWORD=${password} psql -h "$POD_IP" -U ${user} -d postgres -Atc 'SELECT 1' 2>&1`;

describeEntryPoint("postgres", [
  {
    title: "reads variables from files, and runs each kind of init file in order",
    env: { POSTGRES_USER_FILE: "/secrets/user", POSTGRES_PASSWORD_FILE: "/secrets/password", POSTGRES_DB: "Tea-Shop" },
    files: {
      "/secrets": { user: "shop\n", password: "secret\n" },
      [INIT_FOLDER]: {
        "1.sql": "\\ir parts/table.sql\r\n",
        "parts/table.sql": `${TABLE}\n\\ir rows.sql`,
        "parts/rows.sql": insert("included"),
        "2.sql.gz": gzipSync(insert("gzip")),
        "3.sh": `echo "${insert("$POSTGRES_PASSWORD")}" | "\${psql[@]}"`,
        "4.sh": executable(`#!/bin/sh\nfalse\npsql -U shop -d "$POSTGRES_DB" -c "${insert("executed")}"`),
        "5.sql.bz2": "ignored",
        "6.SQL": "ignored",
      },
    },
    log: [`sourcing ${INIT_FOLDER}/3.sh`, `running ${INIT_FOLDER}/4.sh`, `ignoring ${INIT_FOLDER}/5.sql.bz2`],
    checks: [
      { command: listTeas("-U shop -d Tea-Shop"), stdout: "included\ngzip\nsecret\nexecuted" },
      { command: logIn("shop", "secret"), stdout: "1" },
      { command: logIn("shop", "wrong"), stdout: /password authentication failed/ },
    ],
  },
  {
    title: "leaves a sourced script's variables, functions and folder to the later files",
    env: { ...env, POSTGRES_INITDB_ARGS: "--auth=md5" },
    files: {
      [INIT_FOLDER]: {
        "1.sh": [
          "set -u; IFS=,; cd /tmp",
          "docker_process_sql -c 'CREATE DATABASE reports' &",
          "wait",
          "POSTGRES_DB=reports; file_env TEA sencha",
          `add() { docker_process_sql -c "${insert("$1")}"; }`,
        ].join("\n"),
        "2.sql": TABLE,
        "3.sh": 'add "$TEA"; add "$PWD"; add "$(basename "$f")"',
      },
    },
    checks: [
      { command: `PGPASSWORD=secret ${listTeas("-U postgres -d reports")}`, stdout: "sencha\n/tmp\n3.sh" },
      { command: logIn("postgres", "secret"), stdout: "1" },
    ],
  },
  {
    title: "lets a script restart the temporary server, and hides its variables from the final one",
    env,
    args: ["-c", "password_encryption=md5", "-c", "archive_mode=on", "-c", "archive_command=test -n 'a b'"],
    files: {
      [INIT_FOLDER]: {
        "1.sh": 'echo "max_connections = 33" >>"$PGDATA/postgresql.conf"; pg_ctl restart --wait',
        "2.sql": `${TABLE} INSERT INTO teas (name) VALUES (current_setting('max_connections')), (current_setting('archive_mode'));`,
        "3.sql": "CREATE USER guest PASSWORD 'open';",
      },
    },
    checks: [
      { command: listTeas(), stdout: "33\noff" },
      { command: logIn("guest", "open"), stdout: "1" },
      { command: `psql -U postgres -c "COPY teas (name) FROM PROGRAM 'env | grep ^POSTGRES; true'"`, stdout: "COPY 0" },
    ],
    isNotSimulated: true,
  },
  {
    title: "sets up a database with docker-ensure-initdb.sh, and offers its functions to a script that sources it",
    env,
    command: ["bash", "/scripts/start.sh"],
    files: {
      [INIT_FOLDER]: { "1.sql": TABLE },
      "/scripts": {
        "always.sql": insert("always"),
        "start.sh": [
          '[ "$(id -u)" != 0 ] || exec gosu postgres bash "$0"',
          "docker-ensure-initdb.sh && docker-ensure-initdb.sh",
          'docker-enforce-initdb.sh || echo "enforced: $?"',
          "set -u; source docker-entrypoint.sh; docker_setup_env",
          "docker_temp_server_start postgres; docker_process_init_files /scripts/always.*; docker_temp_server_stop",
          "_main postgres",
        ].join("\n"),
      },
    },
    log: ["note: database already initialized", "enforced: 1"],
    checks: [{ command: listTeas(), stdout: "always" }],
    isNotSimulated: true,
  },
  {
    title: "gives psql no default user but the account's",
    env: { ...env, POSTGRES_USER: "shop" },
    files: { [INIT_FOLDER]: { "1.sh": "psql -c 'SELECT 1'" } },
    exitCode: 2,
    log: ['role "postgres" does not exist'],
  },
  {
    title: "ends when a sourced script exits",
    env,
    files: { [INIT_FOLDER]: { "1.sh": "exit 0" } },
    exitCode: 0,
  },
  {
    title: "stops without a password",
    exitCode: 1,
    log: ["Error: Database is uninitialized and superuser password is not specified."],
  },
  {
    title: "stops at a password and its file",
    env: { ...env, POSTGRES_PASSWORD_FILE: "/etc/passwd" },
    exitCode: 1,
    log: ["both POSTGRES_PASSWORD and POSTGRES_PASSWORD_FILE are set (but are exclusive)"],
  },
]);
