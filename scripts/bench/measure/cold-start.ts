import { spawnSync } from "node:child_process";
import { median } from "../load.js";
import type { Figure, Measurement } from "../types.js";

/** The time that Node takes with these arguments, until it ends. */
function node(...args: readonly string[]): number {
  const from = performance.now();
  const { status, stderr } = spawnSync(process.execPath, args, { encoding: "utf8" });
  if (status !== 0) throw new Error(stderr);
  return performance.now() - from;
}

/**
 * The time from starting the process with an empty state folder to the first 200 on /readyz, and how much of it is not
 * Node's own. Node, mockube and its library are measured alternately, so that other load on the machine affects all.
 */
export const coldStart: Measurement = {
  name: "coldstart",
  async run({ coldStart: once, runs }) {
    if (!once) return [];
    const library = new URL("../cluster/index.js", import.meta.url).href;
    const times: Record<"empty" | "up" | "library", number[]> = { empty: [], up: [], library: [] };
    for (let i = 0; i < runs; i++) {
      times.empty.push(node("-e", "0"));
      times.up.push(await once());
      times.library.push(node("--input-type=module", "-e", `import ${JSON.stringify(library)}`));
    }
    // other programs can only make a run slower, so the fastest runs show the difference best
    const overhead = (name: string, all: readonly number[]): Figure => ({
      name,
      unit: "ms",
      value: Math.min(...all) - Math.min(...times.empty),
      runs: all,
    });
    return [
      { name: "cold start to the first 200 on /readyz", unit: "ms", value: median(times.up), runs: times.up },
      overhead("the fastest of them, after the fastest `node -e 0`", times.up),
      overhead('the same for a program that only imports "mockube"', times.library),
    ];
  },
};
