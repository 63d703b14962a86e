import { findProgram } from "../../../runtimes/common/tools.js";
import { describeEntryPoint, executable, INIT_FOLDER } from "./cases.js";

const ROOT = { MONGO_INITDB_ROOT_USERNAME: "root", MONGO_INITDB_ROOT_PASSWORD: "secret" };
const lacksMongosh = !findProgram("mongosh", process.env.PATH ?? "");

describeEntryPoint("mongo", [
  {
    title: "sources every shell script into one shell, with the entry point's variables",
    env: { MONGO_INITDB_ROOT_USERNAME: "root", MONGO_INITDB_ROOT_PASSWORD_FILE: "/config/password" },
    args: ["--config", "/config/mongod.conf", "--quiet", "--port=27017"],
    emptyDirs: ["/store"],
    files: {
      "/config": { password: "secret\n", "mongod.conf": "storage:\r\n  dbPath: /store\r\n" },
      [INIT_FOLDER]: {
        // biome-ignore lint/suspicious/noTemplateCurlyInString: this is the shell's syntax
        "1.sh": executable('#!/bin/bash\ntrue &\nwait\nfile_env TEA sencha; client="${mongo[*]}"'),
        "2.sh":
          'echo "$client: $TEA $MONGO_INITDB_ROOT_PASSWORD $MONGO_INITDB_DATABASE $rootAuthDatabase $dbPath $HOME"',
        "3.json": "ignored",
      },
    },
    log: ["mongosh --host 127.0.0.1 --port 27017 --quiet: sencha secret test admin /store /data/db"],
  },
  {
    title: "runs JavaScript in the chosen database, and then requires the root user's password",
    env: { ...ROOT, MONGO_INITDB_DATABASE: "shop" },
    files: { [INIT_FOLDER]: { "1.js": 'db.teas.insertOne({ name: "sencha" })\r\n', "parts/2.js": "ignored(" } },
    checks: [
      {
        command: `mongosh --quiet --host "$POD_IP" shop --eval 'try { db.teas.findOne() } catch (e) { print(e.codeName) }
          db.getSiblingDB("admin").auth("root", "secret"); print(db.teas.findOne().name)'`,
        stdout: "Unauthorized\nsencha",
      },
    ],
    missingToolError: lacksMongosh ? "this machine has no mongosh for the init scripts" : undefined,
  },
  {
    title: "stops at a script's unset variable",
    files: { [INIT_FOLDER]: { "1.sh": 'echo "$SHOP_PASSWORD"' } },
    exitCode: 1,
    log: ["SHOP_PASSWORD: unbound variable"],
    isNotSimulated: true,
  },
  {
    title: "skips the first start if the journal has a volume, and ignores the address in a file after -f",
    args: ["-f", "/config/mongod.conf"],
    emptyDirs: ["/data/db/journal"],
    files: { "/config": { "mongod.conf": "net:\n  bindIp: 127.0.0.1\n" }, [INIT_FOLDER]: { "1.sh": "exit 9" } },
    log: [/"address":"0\.0\.0\.0/],
  },
  {
    title: "stops at a user without a password",
    env: { MONGO_INITDB_ROOT_USERNAME: "root" },
    exitCode: 1,
    log: ["missing 'MONGO_INITDB_ROOT_USERNAME' or 'MONGO_INITDB_ROOT_PASSWORD'"],
  },
]);

// The simulation has no temporary server unless there are init scripts.
describeEntryPoint(
  "mongo",
  [
    {
      title: "ends with the temporary server's exit code",
      env: ROOT,
      args: ["--replSet", "rs0", "--configsvr"],
      exitCode: 2,
      log: ["Cannot start a configsvr as a standalone server"],
    },
  ],
  { hasSimulation: false },
);
