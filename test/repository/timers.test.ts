import { expect, it } from "vitest";
import { projectFiles, read } from "./files.js";

/** Ways to reach a timer or a clock that the build does not bind to the real one (entry/real-time). */
const UNBOUND = /"node:(timers|perf_hooks)"|\} = globalThis\b|globalThis\.(set|clear|Date|performance|queueMicrotask)/;

it("uses timers and clocks in the library only through names that fake timers cannot replace", () => {
  const library =
    /^(api|client|cluster|containers|controllers|diagnosis|dns|host|kubelet|runtimes|server|simulation|storage|testing\/runners)\/.*\.ts$/;
  expect(projectFiles().filter((file) => library.test(file) && UNBOUND.test(read(file)))).toEqual([]);
});
