/** GitHub's jobs name the steps that they run, so a new step or shard could be left out unnoticed. */
import { expect, it } from "vitest";
import { parse } from "yaml";
import { projectFiles, read } from "./files.js";

const jobs: { command: string }[] = parse(read(".github/workflows/ci.yml")).jobs.ci.strategy.matrix.include;
const calls = jobs.flatMap(({ command }) => {
  const [, shard, steps] = /^(?:MOCKUBE_TEST_SHARD=(\S+) )?bash \.ci\/run (.+)$/.exec(command) ?? [];
  return steps ? [{ shard, steps }] : [];
});

it("runs each step of .ci/run once on GitHub", () => {
  const steps = /^STEPS="(.+)"$/m.exec(read(".ci/run"))?.[1].split(" ");
  const unsharded = calls.filter(({ shard }) => !shard).flatMap((call) => call.steps.split(" "));
  expect([...unsharded, "system"].sort()).toEqual(steps?.sort());
});

it("runs every shard of the system tests on GitHub", () => {
  const sharded = calls.filter(({ shard }) => shard);
  expect(sharded.length).toBeGreaterThan(1);
  expect(sharded).toEqual(sharded.map((_, i) => ({ shard: `${i + 1}/${sharded.length}`, steps: "system" })));
});

/** Expands each `{a,b}`, as the shell does. */
function expandBraces(word: string): string[] {
  const [braces, choices] = /\{(.*?)\}/.exec(word) ?? [];
  return braces ? choices.split(",").flatMap((choice) => expandBraces(word.replace(braces, choice))) : [word];
}

// Vitest ignores a filter that matches nothing, as long as another one matches.
it.each([".ci/run", ".ci/release", "test/support/sequencer.ts"])("names only tests that exist in %s", (script) => {
  const files = projectFiles();
  const filters = read(script).match(/(?<![\w/])test\/[\w./{},-]+/g) ?? [];
  expect(filters.length).toBeGreaterThan(0);
  expect(filters.flatMap(expandBraces).filter((filter) => !files.some((file) => file.startsWith(filter)))).toEqual([]);
});
