import path from "node:path";
import { describe, expect, it } from "vitest";
import { costRatiosOf, mediansOf, ratiosOf, withRanges } from "../../../scripts/bench/compare/compare.js";
import { medianFigures } from "../../../scripts/bench/compare/control-plane.js";
import { startUpstream } from "../../../scripts/bench/compare/upstream.js";
import { comparisonTable } from "../../../scripts/bench/table.js";
import { ROOT } from "../../repository/files.js";

describe("the benchmark against kube-apiserver and etcd", () => {
  it("computes ratios of rates and durations so that higher is better", () => {
    const ratios = ratiosOf(
      { create: { perSecond: 3000, cpuMs: 0.3 }, list: { ms: 20 }, patch: { perSecond: 1 } },
      { create: { perSecond: 1000, cpuMs: 1.5 }, list: { ms: 100 } },
    );
    expect(ratios.map(({ name, times }) => [name, times])).toEqual([
      ["create pods", 3],
      ["list all pods", 5],
    ]);
    expect(ratios[0]).toMatchObject({ unit: "/s", cpuMs: [0.3, 1.5] });
  });

  it("takes the median of each figure over the rounds", () => {
    const rounds = [3, 1, 2].map((n) => ({ get: { perSecond: n * 100, cpuMs: 4 - n }, list: { ms: n } }));
    expect(mediansOf(rounds)).toEqual({ get: { perSecond: 200, cpuMs: 2 }, list: { ms: 2 } });
  });

  it("compares the medians of costs, and leaves out those that could not be read", () => {
    const run = (ms: number, megabytes: number | null) => [
      { name: "start", unit: "ms" as const, value: ms },
      { name: "memory", unit: "MB" as const, value: megabytes },
    ];
    const mockube = medianFigures([run(900, 100), run(100, 100), run(200, 100)]);
    expect(costRatiosOf(mockube, medianFigures([run(1000, null)]))).toEqual([
      { name: "start", unit: "ms", mockube: 200, upstream: 1000, times: 5 },
    ]);
  });

  it("formats the ratios as a table", () => {
    const text = comparisonTable(
      ratiosOf({ get: { perSecond: 7000.4, cpuMs: 0.1 } }, { get: { perSecond: 2000, cpuMs: 1.5 } }),
    );
    expect(text.split("\n").map((line) => line.replace(/ {2,}/g, " | "))).toEqual([
      " | mockube | real | better | server CPU each | client CPU each | connections",
      "get pods | 7,000 /s | 2,000 /s | 3.5× | 0.100 ms / 1.5 ms",
    ]);
  });

  it("gives the range of the rounds' ratios, unless there was only one round", () => {
    const rounds = [2, 5, 3].map((n) => ratiosOf({ list: { ms: 10 } }, { list: { ms: n * 10 } }));
    expect(comparisonTable(withRanges(rounds[2], rounds))).toContain("3.0× (2.0 to 5.0)");
    expect(withRanges(rounds[0], rounds.slice(0, 1))[0].range).toBeUndefined();
  });

  it("names the missing binary", async () => {
    await expect(startUpstream(path.join(ROOT, "no-such-folder"))).rejects.toThrow(
      /no-such-folder\/etcd is not there: .*README/,
    );
  });
});
