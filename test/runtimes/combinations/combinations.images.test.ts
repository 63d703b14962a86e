import { chmodSync } from "node:fs";
import { beforeAll, describe, inject } from "vitest";
import { IsolatedMachine } from "./isolated-machine.js";
import { LOCAL_KINDS, REAL } from "./kinds.js";
import { testSeeds } from "./suite.js";

/** There is no time for a round of each kind. Together, these have every copy, SIGHUP and missing volumes. */
const LOCAL_SEEDS: Readonly<Record<string, readonly number[]>> = {
  mapped: [8],
  "mapped-no-mounts": [2, 4],
  run: [8],
  "run-no-mounts": [1],
};

describe("real servers and local programs, in any sequence of copies, stops and crashes", () => {
  beforeAll(() => chmodSync(inject("build"), 0o755));

  testSeeds(REAL, [1, 2, 3, 4], () => IsolatedMachine.start(process.env.MOCKUBE_UNPRIVILEGED ? "nobody" : "root"));
  for (const kind of LOCAL_KINDS) testSeeds(kind, LOCAL_SEEDS[kind.name], () => IsolatedMachine.start("nobody"));
});
