import { execFile } from "node:child_process";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import type { Socket } from "node:net";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import { ROOT, read } from "../../repository/files.js";
import { installedProject, VITEST } from "./project.js";

/** A folder in which Jest and Mocha are installed. They are too large to be dependencies, so only CI sets it. */
const RUNNERS = process.env.MOCKUBE_TEST_RUNNERS;
const APPLICATION = path.join(import.meta.dirname, "application");

const { folder, env } = installedProject();
const home = path.join(folder, "home");
const write = (file: string, text: string): void => writeFileSync(path.join(folder, file), text);

/** Stands in for the user's own cluster. */
let own: Cluster;
let connections = 0;
function countConnection(message: unknown): void {
  if ((message as { socket: Socket }).socket.localPort === own.port) connections++;
}

beforeAll(async () => {
  own = await startCluster();
  subscribe("net.server.socket", countConnection);
  mkdirSync(path.join(home, ".kube"), { recursive: true });
  write("home/.kube/config", own.kubeconfig);
  write("package.json", "{}");
  cpSync(APPLICATION, folder, { recursive: true });
  symlinkSync(path.join(ROOT, "node_modules/@kubernetes"), path.join(folder, "node_modules/@kubernetes"));
});
afterAll(async () => {
  unsubscribe("net.server.socket", countConnection);
  await own.stop();
});

/** Runs Node as a user who has a kubeconfig, and works in a pod of the same cluster. */
function run(...args: string[]): Promise<{ output: string; passed: boolean; connections: number }> {
  connections = 0;
  const inCluster = { KUBERNETES_SERVICE_HOST: "127.0.0.1", KUBERNETES_SERVICE_PORT: String(own.port) };
  const options = {
    cwd: folder,
    timeout: 230_000,
    env: { ...env, ...inCluster, HOME: home, KUBECONFIG: undefined, MOCKUBE_OWN_CLUSTER: undefined },
  };
  return new Promise((resolve) =>
    execFile(process.execPath, args, options, (error, stdout, stderr) =>
      resolve({ output: stdout + stderr, passed: !error, connections }),
    ),
  );
}

async function expectProtected(summary: RegExp, ...args: string[]): Promise<void> {
  const { output, ...result } = await run(...args);
  expect(result, output).toEqual({ passed: true, connections: 0 });
  expect(output).toMatch(summary);
}

const NODE_TEST = ["--test-reporter=tap", "--test"];
const PRELOAD = ["--import", "mockube/register"];
const NODE_IMPORTS = `
import assert from "node:assert/strict";
import { afterEach, describe, test } from "node:test";
import { clusterPerTest } from "mockube/node-test";`;

/** Returns the file of this name from the recipes in the docs. */
const recipe = (name: string): string => read("docs/testing.md").split(`// ${name}\n`)[1].split("```")[0];

const UNSCHEDULABLE_POD =
  '"{ apiVersion: v1, kind: Pod, metadata: { name: far }, spec: { nodeSelector: { a: b }, containers: [{ name: c, image: nginx }] } }"';

/** For Jest and Mocha: a write that is sent while the next base cluster starts, and a nested cleanup after a failure. */
const exactSuite = (helper: string, before: string): string => `
  const assert = require("node:assert/strict"), app = require("./app.cjs");
  const { clusterPerTest } = require("mockube/${helper}");
  let isOver = false, writing;
  const refusals = new Set();
  async function keepWriting() {
    while (!isOver) await app.create("late").catch(({ message }) => refusals.add(message));
  }
  describe("first", () => {
    clusterPerTest();
    it("leaves a writer behind", () => void (writing = keepWriting()));
  });
  describe("second", () => {
    const cluster = clusterPerTest();
    it("stops it", () => { isOver = true; return writing; });
    describe("nested", () => {
      ${before}(() => app.create("hook"));
      afterEach(() => cluster.delete("pod/far"));
      it("fails", async () => {
        assert.equal(await app.secrets(), "hook");
        assert.match([...refusals].join(), /between tests/);
        await cluster.apply(${UNSCHEDULABLE_POD});
        await cluster.settle();
        throw new Error("on purpose");
      });
    });
  });`;

describe("mockube/register", { timeout: 240_000 }, () => {
  it("keeps node:test away from the user's cluster", async () => {
    const files = ["a.node.cjs", "b.node.cjs"];
    for (const file of files) write(file, 'require("./suite.cjs")("mockube/node-test", require("node:test"));');
    await expectProtected(/# pass 10\n/, ...PRELOAD, "--test-concurrency=2", ...NODE_TEST, ...files);
    const selection = "--test-name-pattern=is refused";
    await expectProtected(/# pass 1\n/, "--require", "mockube/register", selection, ...NODE_TEST, files[0]);
  });

  it("keeps Vitest away from the user's cluster", async () => {
    const suite = readFileSync(path.join(APPLICATION, "vitest-suite.mjs"), "utf8");
    for (const file of ["a.test.mjs", "b.test.mjs"]) write(file, suite);
    write(
      "vitest.config.mjs",
      'export default { test: { include: ["?.test.mjs"], setupFiles: ["mockube/register", "./app.cjs"] } };',
    );
    write(
      "c.test.mjs",
      `// @vitest-${"environment"} happy-dom\nimport { test } from "vitest"; test("renders", () => document.body);`,
    );
    await expectProtected(/13 passed/, ...VITEST, "--maxWorkers=2");
    await expectProtected(/4 passed/, ...VITEST, "--pool=threads", "--no-isolate", "--maxWorkers=1", "-t=refused|shop");
  });

  it.each(["forks", "vmForks"])(
    "keeps a Vitest worker's files apart without isolation, in the pool %s",
    async (pool) => {
      for (const name of ["a", "b"])
        cpSync(path.join(APPLICATION, "shared-worker.mjs"), path.join(folder, `${name}.cluster.test.mjs`));
      const config = recipe("vitest.config.mjs");
      write("fast.config.mjs", config.replace("setupFiles", `pool: "${pool}", testTimeout: 30_000, setupFiles`));
      await expectProtected(/4 passed/, ...VITEST, "--config=fast.config.mjs", "--maxWorkers=1", "--project=cluster");
    },
  );

  it("redirects an in-cluster client in a Vitest project, and reports a failure before its cleanup", async () => {
    write("projects.config.mjs", recipe("vitest.config.mjs").replace('register"', 'register", "./in-cluster.mjs"'));
    write("in-cluster.mjs", recipe("in-cluster.mjs"));
    write("shop.mjs", recipe("shop.mjs").replace("loadFromDefault", "loadFromCluster"));
    write(
      "project.test.mjs",
      `import { addCustomer } from "./shop.mjs";
      import { test } from "mockube/vitest";
      test.afterEach(({ cluster }) => cluster.delete("pod/far"));
      test("fails", async ({ cluster }) => {
        await addCustomer("acme");
        await cluster.apply(${UNSCHEDULABLE_POD});
        await cluster.wait("namespace/acme", "ready");
        await cluster.settle();
        throw new Error("on purpose");
      });`,
    );
    const result = await run(...VITEST, "--config=projects.config.mjs", "project.test.mjs");
    expect(result).toMatchObject({
      connections: 0,
      output: expect.stringMatching(/Error: on purpose.*far fits no node/s),
    });
  });

  if (RUNNERS) {
    const JEST = [path.join(RUNNERS, "node_modules/jest/bin/jest.js"), "--testTimeout=60000", "--transform={}"];
    const MOCHA = [path.join(RUNNERS, "node_modules/mocha/bin/mocha.js"), "--timeout=60000"];

    it("keeps Jest away from the user's cluster", async () => {
      const text = `
        require("./suite.cjs")("mockube/jest", { describe, it, before: beforeAll, after: afterAll, beforeEach, afterEach });
        const app = require("./app.cjs");
        test.concurrent("is concurrent", () => expect(app.create("stray")).rejects.toThrow("concurrent tests"));
        describe("rerun", () => {
          jest.retryTimes(1);
          require("mockube/jest").clusterPerTest();
          let attempts = 0;
          test("starts clean", () => app.create("own").then(() => expect(++attempts).toBe(2)));
        });`;
      for (const file of ["a.jest.cjs", "b.jest.cjs"]) write(file, text);
      const jest = [...JEST, "--testMatch=**/*.jest.cjs"];
      await expectProtected(/14 passed/, ...jest, "--setupFiles=mockube/register", "--maxWorkers=2");
      await expectProtected(/ 2 passed, 14/, ...jest, "--setupFilesAfterEnv=mockube/register", "-i", "-t=refused");
    });

    it.each([
      ["jest", "beforeAll", [...JEST, "--setupFiles=mockube/register", "--testMatch=**/exact.cjs"]],
      ["mocha", "before", [...MOCHA, "--require=./node_modules/mockube/dist/runners/register.js", "exact.cjs"]],
    ])("refuses late writes, and reports a failure before its cleanup, in %s", async (helper, before, args) => {
      write("exact.cjs", exactSuite(helper, before));
      expect((await run(...args)).output).toMatch(/on purpose\s+Not ready.*far fits no node/s);
    });

    it("adds the diagnosis before Mocha's tap reporter prints a failure or a timeout", async () => {
      write(
        "tap.cjs",
        `describe("suite", () => {
          const cluster = require("mockube/mocha").clusterPerTest({ clock: "manual" });
          beforeEach(() => cluster.apply(${UNSCHEDULABLE_POD}).then(() => cluster.settle()));
          it("throws", () => { throw new Error("on purpose"); });
          it("hangs", () => new Promise(() => {})).timeout(1);
          it("skips", async function () { this.skip(); });
          it("passes", () => {});
        });`,
      );
      const { output } = await run(...MOCHA, "--reporter=tap", "tap.cjs");
      const explained = expect.stringMatching(/far fits no node.*To replay this test/s);
      expect(output.split(/^not ok /m).slice(1), output).toEqual([explained, explained]);
      expect(output).toMatch(/skips # SKIP.*# pass 1\n# fail 2/s);
    });

    it("redirects the ESM-only client in Jest", async () => {
      write("shop.mjs", recipe("shop.mjs"));
      write(
        "esm.mjs",
        `import { addCustomer } from "./shop.mjs";
        import { clusterPerTest } from "mockube/jest";
        const cluster = clusterPerTest();
        test("adds", () => addCustomer("acme").then(() => cluster.get("namespace/acme")));`,
      );
      const flags = ["--setupFiles=mockube/register", "--testMatch=**/esm.mjs"];
      await expectProtected(/1 passed/, "--experimental-vm-modules", ...JEST, ...flags);
    });

    it("loads mockube once, gives each Jest file values of its own context, and lets Jest free that", async () => {
      const text = `require("./contexts.cjs");
        const ballast = new Array(5e6).fill(0.5); Object.keepBallast = () => ballast;
        // An ordinary collection may keep a context that nothing refers to.
        afterAll(() => gc({ type: "major", execution: "sync", flavor: "last-resort" }));
        test("has no copy of its own", () => expect(Object.keys(require.cache).join()).not.toContain("mockube.cjs"));`;
      // Jest keeps the context of a failed test, and runs the largest file first.
      write("0.once.cjs", `${text}\ntest("fails", () => require("mockube").startCluster({ nodes: -1 }));`);
      for (let i = 1; i < 4; i++) write(`${i}.once.cjs`, text);
      const flags = [
        "-i",
        "--logHeapUsage",
        "--testMatch=**/*.once.cjs",
        "--setupFiles",
        "mockube/register",
        "mockube/load-once",
      ];
      const { output } = await run("--expose-gc", ...JEST, ...flags);
      expect(output).toContain("1 failed, 28 passed");
      expect(output).toMatch(/> \d \| +test\("fails"/);
      const sizes = [...output.matchAll(/(\d+) MB heap/g)].map(([, size]) => Number(size));
      expect(sizes[3] - sizes[1], output).toBeLessThan(60);
    });

    it("lets Jest free each file's modules", async () => {
      const text = 'const cluster = require("mockube/jest").clusterPerTest(); test("a", () => cluster.list("nodes"));';
      for (let i = 0; i < 6; i++) write(`${i}.heap.cjs`, text);
      const flags = ["-i", "--logHeapUsage", "--setupFiles=mockube/register", "--testMatch=**/*.heap.cjs"];
      const { output } = await run("--expose-gc", ...JEST, ...flags);
      const sizes = [...output.matchAll(/(\d+) MB heap/g)].map(([, size]) => Number(size));
      expect(sizes[5] - sizes[1], output).toBeLessThan(30);
    });

    it("keeps Mocha away from the user's cluster", async () => {
      const files = ["a.mocha.cjs", "b.mocha.cjs"];
      for (const file of files) write(file, 'require("./suite.cjs")("mockube/mocha", globalThis);');
      // Mocha resolves packages from its own folder, which is outside the project.
      const mocha = [...MOCHA, "--require=./node_modules/mockube/dist/runners/register.js", ...files];
      await expectProtected(/10 passing/, ...mocha, "--parallel", "--jobs=2");
      await expectProtected(/2 passing/, ...mocha, "--grep=refused");
    });
  }

  it.skipIf(process.platform !== "linux")("kills a blocking command that catches SIGTERM, and no other", async () => {
    write(
      "blocks.mjs",
      `${NODE_IMPORTS}
      import { spawn, spawnSync } from "node:child_process";
      clusterPerTest();
      test("blocks", () => {
        const operator = spawn(process.execPath, ["app.cjs", "own"], { detached: true });
        const script = 'process.on("SIGTERM", () => {}); require("./app.cjs")';
        spawnSync("sh", ["-c", '"$@"; exit', "sh", process.execPath, "-e", script]);
        return new Promise((resolve) => operator.on("exit", resolve)).then((code) => console.log("operator:", code));
      });`,
    );
    expect((await run(...PRELOAD, "blocks.mjs")).output).toMatch(/operator: 0.*mockube terminated the command/s);
  });

  it.skipIf(process.platform !== "linux").each([
    ["ends a command that blocks the cluster's start", "", /terminated the command.*await cluster.settle/s],
    ["runs that command with the remedy", "await cluster.settle();", /pass 1.*fail 0/s],
  ])("%s in a before hook", async (_, remedy, output) => {
    write(
      "early.mjs",
      `import { execFileSync } from "node:child_process";
      import { before, test } from "node:test";
      import { clusterPerTest } from "mockube/node-test";
      const cluster = clusterPerTest({ thread: true });
      before(async () => { ${remedy} execFileSync(process.execPath, ["app.cjs", "own"]); });
      test("follows", () => {});`,
    );
    expect((await run(...PRELOAD, "early.mjs")).output).toMatch(output);
  });
});

describe("clusterPerTest without mockube/register", () => {
  it("refuses the requests of a client library that was loaded first", async () => {
    write(
      "early.mjs",
      `import { CoreV1Api, KubeConfig } from "@kubernetes/client-node";
      const config = new KubeConfig();
      config.loadFromDefault();
      await import("mockube/node-test");
      await config.makeApiClient(CoreV1Api).createNamespace({ body: { metadata: { name: "early" } } });`,
    );
    expect((await run("early.mjs")).output).toContain(`mockube refused a request to your own cluster, ${own.url}.`);
    await expect(own.get("namespace/early")).rejects.toThrow("not found");
  });

  it("keeps a test's cluster for its hooks, and replaces it even if the test or a hook fails", async () => {
    write(
      "hooks.mjs",
      `${NODE_IMPORTS}
      const cluster = clusterPerTest();
      const show = async (when) => console.log(when, (await cluster.list("secrets")).map((s) => s.metadata.name).join());
      const create = (name) => cluster.apply({ apiVersion: "v1", kind: "Secret", metadata: { name } });
      afterEach(() => show("afterEach"));
      test("a", (t) => { t.after(() => show("t.after")); return create("a"); });
      test("b", (t) => { t.after(() => assert.fail()); return create("b"); });
      test("c", { timeout: 1 }, (t) => { t.after(() => assert.fail()); return new Promise(() => {}); });
      describe("d", () => { afterEach(() => assert.fail()); test("d", () => create("d")); });
      test("e", () => create("e"));`,
    );
    const { output } = await run("--test-reporter=tap", "hooks.mjs");
    const seen = output.match(/^(afterEach|t\.after) .*/gm);
    expect(seen).toEqual(["afterEach a", "t.after a", "afterEach b", "afterEach ", "afterEach e"]);
    expect(output).toContain("# pass 2\n");
  });
});
