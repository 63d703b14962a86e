import { expect, it } from "vitest";
import { installedProject, like, VITEST } from "./project.js";

const { run, env } = installedProject();
const OPTIONS = '{ clock: "manual", nodes: 1 }';
const PER_TEST = `const cluster = clusterPerTest(${OPTIONS});`;

it.each([
  {
    runner: "Vitest",
    file: "replay.test.mjs",
    args: VITEST,
    setup: `import { test } from "mockube/vitest"; const it = test.extend({ clusterOptions: ${OPTIONS} });`,
    fixtures: "{ cluster }",
  },
  {
    runner: "Jest",
    file: "jest.cjs",
    args: [like("jest.cjs")],
    setup: `const it = require("@jest/globals").test; const { clusterPerTest } = require("mockube/jest"); ${PER_TEST}`,
  },
  {
    runner: "Mocha",
    file: "mocha.mjs",
    args: [like("mocha.mjs")],
    setup: `import { clusterPerTest } from "mockube/mocha"; ${PER_TEST}`,
  },
  {
    runner: "node:test",
    file: "node.mjs",
    args: [],
    setup: `import { it } from "node:test"; import { clusterPerTest } from "mockube/node-test"; ${PER_TEST}`,
  },
])("replays a failed test of $runner alone", ({ file, args, setup, fixtures = "" }) => {
  const play = (names: readonly string[], replay: string): string => {
    Object.assign(env, { MOCKUBE_REPLAY: replay });
    const text = `${setup}
      for (const name of ${JSON.stringify(names)})
        it(name, async (${fixtures}) => {
          const [{ metadata }] = await cluster.apply({ apiVersion: "v1", kind: "Secret", metadata: { name } });
          if (name === "fails") throw new Error(["saw", metadata.uid, metadata.resourceVersion, cluster.clock.now()]);
        });`;
    return run(file, text, ...args);
  };
  const original = play(["passes", "fails"], "");
  const find = (pattern: RegExp): string => pattern.exec(original)?.[1] ?? expect.fail(original);
  expect(play(["fails"], find(/MOCKUBE_REPLAY=(\S+)/))).toContain(find(/(saw,\S+)/));
});

const NODE_TEST = `import { before, describe, it } from "node:test"; import { clusterPerTest } from "mockube/node-test"; ${PER_TEST}`;
const FAIL = 'throw new Error("saw," + (await cluster.get("namespace/default")).metadata.uid)';

it("replays a failed before hook of node:test", () => {
  const text = `${NODE_TEST} describe("shop", () => { before(async () => { ${FAIL} }); it("works", () => {}); });`;
  Object.assign(env, { MOCKUBE_REPLAY: "" });
  const original = run("hook.mjs", text);
  Object.assign(env, { MOCKUBE_REPLAY: /MOCKUBE_REPLAY=(\S+)/.exec(original)?.[1] ?? expect.fail(original) });
  expect(run("hook.mjs", text)).toContain(/saw,[\w-]{36}/.exec(original)?.[0]);
});

it("says that a replay needs the hooks of earlier blocks, and lets a test spy on the cluster", () => {
  const output = run(
    "blocks.mjs",
    `${NODE_TEST}
    let original;
    describe("first", () => {
      before(() => cluster.apply({ apiVersion: "v1", kind: "Secret", metadata: { name: "a" } }));
      it("mocks", async (t) => {
        const { mock } = t.mock.method(cluster, "list");
        console.log("listed " + (await cluster.list("secrets")).length + " in " + mock.callCount() + " call");
      });
      it("spies", () => { original = cluster.get; cluster.get = () => "spied"; console.log("get is " + cluster.get()); });
    });
    it("restores late, and fails", async () => { cluster.get = original; ${FAIL} });`,
  );
  expect(output).toContain("listed 1 in 1 call");
  expect(output).toContain("get is spied");
  expect(output).toMatch(/saw,[\w-]{36}/);
  expect(output).toMatch(/must run the same tests as this run\.\n.*MOCKUBE_REPLAY=/);
});
