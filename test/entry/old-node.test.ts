import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { buildOnce } from "../support/build.js";

const built = (file: string): string => path.join(buildOnce(), "dist", file);

describe("an older Node", () => {
  it.each(["cluster/index.js", "cluster/index.cjs", "cli/main.js"])(
    "gets a message from %s before the loader runs",
    (file) => {
      const script = `Object.defineProperty(process.versions, "node", { value: "24.12.0" });
      process.on("exit", () => console.log(require.cache[process.argv[2]]?.loaded ? "loaded" : "not loaded"));
      try { require(process.argv[1]); } catch (error) { console.error(error.message); }`;
      const args = ["--eval", script, built(file), built("bundle/load.cjs")];
      expect(spawnSync(process.execPath, args, { encoding: "utf8" })).toMatchObject({
        stdout: "not loaded\n",
        stderr: "mockube requires Node 26 or newer, but this is Node 24.12.0\n",
      });
    },
  );

  // esbuild rewrites newer syntax, but not calls. A guarded command may start any Node.
  it("has every function that the guards' preload calls", () => {
    const newer =
      /\.(groupBy|withResolvers|fromAsync|getOrInsert\w*|toArray|isError|union|intersection|difference|is(Subset|Superset)Of|isDisjointFrom)\b|RegExp\.escape|Promise\.try|\bIterator\./g;
    expect(readFileSync(built("cluster/mockube-guard.cjs"), "utf8").match(newer)).toBeNull();
  });
});
