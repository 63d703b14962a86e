import { chmodSync } from "node:fs";
import { beforeAll, describe, inject } from "vitest";
import { IsolatedMachine } from "./isolated-machine.js";
import { LOCAL_KINDS, REAL } from "./kinds.js";
import { testSeeds } from "./suite.js";

describe("real servers and local programs, in any sequence of copies, stops and crashes", () => {
  beforeAll(() => chmodSync(inject("build"), 0o755));

  testSeeds(REAL, [1, 2, 3, 4], () => IsolatedMachine.start(process.env.MOCKUBE_UNPRIVILEGED ? "nobody" : "root"));
  // To save time, the kinds with and without mounts share a round of seeds.
  for (const kind of LOCAL_KINDS)
    testSeeds(kind, kind.hasMounts ? [1, 2] : [3, 4], () => IsolatedMachine.start("nobody"));
});
