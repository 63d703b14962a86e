/** GitHub's jobs name the steps that they run, so a new step or shard could be left out unnoticed. */
import { expect, it } from "vitest";
import { parse } from "yaml";
import { read } from "./files.js";

/** The job that runs `npm test` on Node 20 covers this step. */
const COVERED_ELSEWHERE = "storage-20";

const jobs: { command: string }[] = parse(read(".github/workflows/ci.yml")).jobs.ci.strategy.matrix.include;
const calls = jobs.flatMap(({ command }) => {
  const [, shard, steps] = /^(?:MOCKUBE_TEST_SHARD=(\S+) )?bash \.ci\/run (.+)$/.exec(command) ?? [];
  return steps ? [{ shard, steps }] : [];
});

it("runs each step of .ci/run once on GitHub", () => {
  const steps = /^STEPS="(.+)"$/m.exec(read(".ci/run"))?.[1].split(" ");
  const unsharded = calls.filter(({ shard }) => !shard).flatMap((call) => call.steps.split(" "));
  expect([...unsharded, "system", COVERED_ELSEWHERE].sort()).toEqual(steps?.sort());
});

it("runs every shard of the system tests on GitHub", () => {
  const sharded = calls.filter(({ shard }) => shard);
  expect(sharded.length).toBeGreaterThan(1);
  expect(sharded).toEqual(sharded.map((_, i) => ({ shard: `${i + 1}/${sharded.length}`, steps: "system" })));
});
