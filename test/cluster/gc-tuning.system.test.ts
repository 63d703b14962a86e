import { execFileSync } from "node:child_process";
import { buildSync } from "esbuild";
import { describe, expect, it } from "vitest";
import { createIdleDetector, heapGrowth, type IdleSample, releaseMemory } from "../../cluster/gc-tuning.js";
import { ROOT } from "../repository/files.js";

const MB = 1024 * 1024;
const quiet: IdleSample = { busy: 0.01, total: 90 * MB, live: 50 * MB };
const busy: IdleSample = { ...quiet, busy: 0.4 };
const times = (count: number, look: IdleSample): IdleSample[] => Array.from({ length: count }, () => look);

describe("idle garbage collection", () => {
  it.each<[what: string, looks: readonly IdleSample[], at: readonly number[]]>([
    ["runs once after a quiet period", times(60, quiet), [18]],
    ["does not run under intermittent load", [...times(17, quiet), busy, ...times(17, quiet), busy], []],
    [
      "runs again after the heap has grown",
      [...times(18, quiet), busy, ...times(18, { ...quiet, total: 120 * MB })],
      [18, 37],
    ],
    [
      "runs again after new load if it freed memory before",
      [...times(18, quiet), { ...quiet, total: 52 * MB }, busy, ...times(18, quiet)],
      [18, 38],
    ],
    ["does not run for a small gain", times(40, { ...quiet, live: 80 * MB }), []],
    ["does not run if the pause would be long", times(40, { ...quiet, total: 900 * MB, live: 300 * MB }), []],
  ])("%s", (_what, looks, at) => {
    const decide = createIdleDetector();
    expect(looks.flatMap((look, i) => (decide(look) ? [i + 1] : []))).toEqual(at);
  });

  it("grows a large heap in smaller steps", () => {
    expect([190, 300, 1200, 4000].map((live) => heapGrowth(live * MB, false))).toEqual([0, 100, 25, 15]);
  });

  it("limits the growth of a small heap, except while code is being loaded", () => {
    expect([40, 300].map((live) => heapGrowth(live * MB, false))).toEqual([50, 100]);
    expect([40, 300].map((live) => heapGrowth(live * MB, true))).toEqual([0, 100]);
  });

  // In its own process, because the limit depends on the size of the heap, and cannot be removed again.
  it("lets V8 accept code caches during the start, and while a chunk or a new worker thread loads", () => {
    const entryPoints = [`${ROOT}/cluster/gc-tuning.ts`];
    const { outputFiles } = buildSync({ entryPoints, bundle: true, platform: "node", format: "esm", write: false });
    const input = `${outputFiles[0].text}
      import { once } from "node:events";
      import { cachedDataVersionTag } from "node:v8";
      import { Worker } from "node:worker_threads";
      const defaultTag = cachedDataVersionTag();
      const report = (moment) => console.log(moment, cachedDataVersionTag() === defaultTag ? "accepts" : "rejects");
      let runTimer;
      globalThis.setTimeout = (callback) => {
        runTimer = callback;
        return { unref() {} };
      };

      const markCodeLoaded = limitHeapGrowth();
      report("starting:");
      markCodeLoaded();
      loaderHooks.withDefaultFlags(() => report("new chunk:"));
      report("started:");
      await once(new Worker("", { eval: true }), "exit");
      report("new thread:");
      runTimer();
      report("later:");`;
    expect(execFileSync(process.execPath, ["--input-type=module"], { input, encoding: "utf8" })).toBe(
      "starting: accepts\nnew chunk: accepts\nstarted: rejects\nnew thread: accepts\nlater: rejects\n",
    );
  });

  it("frees unreachable objects and keeps reachable ones", async () => {
    for (let round = 0; round < 3; round++) {
      let heap: object[] = Array.from({ length: 100_000 }, (_, n) => ({ n }));
      const gone = new WeakRef(heap);
      heap = heap.slice(0, 1);
      // a WeakRef keeps its target until the turn ends
      await new Promise((resolve) => setImmediate(resolve));
      await releaseMemory();
      expect(gone.deref() === undefined).toBe(true);
      expect(heap).toHaveLength(1);
    }
  });
});
