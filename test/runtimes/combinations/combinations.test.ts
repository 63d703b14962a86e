import { describe, inject } from "vitest";
import { SIMULATED } from "./kinds.js";
import { Machine } from "./machine.js";
import { testSeeds } from "./suite.js";

describe("simulated databases, in any sequence of copies, stops and crashes", () => {
  // In these seeds, a first start meets a fork, SIGHUP and kill -9.
  testSeeds(SIMULATED, [3, 4, 26], async () => new Machine(inject("scratch")));
});
