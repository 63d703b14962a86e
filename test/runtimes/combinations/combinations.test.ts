import { describe, inject } from "vitest";
import { SIMULATED } from "./kinds.js";
import { Machine } from "./machine.js";
import { testSeeds } from "./suite.js";

describe("simulated databases, in any sequence of copies, stops and crashes", () => {
  testSeeds(SIMULATED, [1, 2, 3, 4], async () => new Machine(inject("scratch")));
});
