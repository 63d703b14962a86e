/** Runs before each test file. */
import { afterAll } from "vitest";
import { cpuSeconds } from "./cpu-time.js";
import { stopOrigins } from "./origins.js";

const cpuAtStart = cpuSeconds();

// These hooks run in reverse order, so this one is the last.
// biome-ignore lint/correctness/noEmptyPattern: Vitest requires a pattern as the first parameter
afterAll(({}, file) => {
  file.meta.cpuSeconds = cpuSeconds() - cpuAtStart;
});
afterAll(stopOrigins);
