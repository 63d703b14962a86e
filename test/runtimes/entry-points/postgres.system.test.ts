import { describeEntryPoint, executable, INIT_FOLDER } from "./cases.js";

describeEntryPoint("postgres", [
  {
    title: "runs an executable script",
    env: { POSTGRES_PASSWORD: "a$$b" },
    files: { [INIT_FOLDER]: { "1.sh": executable("#!/bin/sh\necho seeded") } },
    log: ["seeded"],
    checks: [{ command: "echo $POSTGRES_PASSWORD; psql -U postgres -Atc 'SELECT 1'", stdout: "a$$b\n1" }],
  },
  {
    title: "stops without a password",
    exitCode: 1,
    log: ["Error: Database is uninitialized and superuser password is not specified."],
  },
]);
