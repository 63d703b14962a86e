import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import { ROOT_FORK } from "../../../testing/explore/index.js";
import { NotConnectedError } from "../../../testing/explore/run.js";
import { ExploreSession } from "../../../testing/explore/session.js";
import { type ExploreOptions, type ExploreReport, explore } from "../../../testing/runners/explore.js";
import { mockube, run } from "../../cli/mockube.js";
import { hasTool } from "../../support/tools.js";

const EXAMPLE = path.join(import.meta.dirname, "../../../examples/explore");
const OPERATOR = [process.execPath, path.join(import.meta.dirname, "operator.mjs")];
const ARGS = ["explore", "steps", "--from", "crd.yaml", "--quiet-period", "2s"];
/** A 500 at the creation of the ConfigMap `first`. */
const FIRST_ERROR = "error-301af2cf";

let cluster: Cluster;
let folder: string;
beforeAll(async () => {
  folder = mkdtempSync(path.join(os.tmpdir(), "explore-"));
  // The operators get substitutes for the home folder, which are kept in it.
  vi.stubEnv("HOME", folder);
  cluster = await startCluster({ from: path.join(EXAMPLE, "crd.yaml"), nodes: 1 });
  await cluster.apply(path.join(EXAMPLE, "stubs.yaml"));
  const containers = [{ name: "db", image: "nginx" }];
  await cluster.apply({ apiVersion: "v1", kind: "Pod", metadata: { name: "db" }, spec: { containers } });
  await cluster.wait("pod/db", "ready");
});
afterAll(async () => {
  await cluster.stop();
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true, force: true });
});

const optionsFor = (args: string[], options: Partial<ExploreOptions> = {}): ExploreOptions => ({
  steps: path.join(EXAMPLE, "steps"),
  step: "1",
  command: [...OPERATOR, ...args],
  quietMs: 500,
  parallel: 8,
  ...options,
});

async function whyIncomplete(args: string[], options?: Partial<ExploreOptions>): Promise<string[]> {
  const report = await explore(cluster, optionsFor(args, options));
  expect(report.result).toBe("incomplete");
  return report.unexplored.map(({ reason }) => reason);
}

// These tests mostly wait for operators to stay quiet.
describe.concurrent("explore", () => {
  it("finds the example's three bugs", async () => {
    // These bugs need no unready pod, and this is the longest test.
    const args = [...ARGS, "--pace", "instant"];
    const { code, stdout, stderr } = await run([...args, "--json", "--", "node", "buggy.mjs"], { cwd: EXAMPLE });
    const { findings, unexplored }: ExploreReport = JSON.parse(stdout);
    const found = findings.map(
      ({ faults, differences: [first] }) => `${faults[0].type}: ${first.subject} ${first.actual}`,
    );
    expect(new Set(found)).toEqual(
      new Set([
        "lag: Secret default/shop-* #2 created",
        "error: Service default/shop absent",
        "crash: Pod default/shop-0 kept",
      ]),
    );
    // On a busy machine, the short lag sometimes triggers the first bug too.
    const gaps = unexplored.filter(({ fault }) => fault?.description !== "a lag of 100 ms in the watches of secrets");
    expect({ code, gaps }).toEqual({ code: 2, gaps: [] });
    const guide = readFileSync(path.join(EXAMPLE, "../../docs/explore.md"), "utf8");
    expect(stderr).toContain(/```text\n(.*?)```/s.exec(guide)?.[1]);
    expect(stderr).toContain(
      `mockube ${args.join(" ")} --step 2-resize.yaml --fault crash-181043e1 --keep -- node buggy.mjs`,
    );
  });

  it("passes the corrected example, even if it reads ~/.kube/config in its empty home", async () => {
    const HOME = mkdtempSync(path.join(folder, "home"));
    mkdirSync(path.join(HOME, ".kube"));
    const own = await cluster.fork();
    writeFileSync(path.join(HOME, ".kube/config"), own.user({ name: "me" }).kubeconfig);
    own.requests.clear();
    const operator = ["sh", "-c", '[ "$(ls -A ~)" = .kube ] && KUBECONFIG=~/.kube/config exec node fixed.mjs'];
    writeFileSync(path.join(HOME, "notes"), "");
    const env = { HOME, MOCKUBE_OWN_CLUSTER: undefined };
    const { code, stdout } = await run([...ARGS, "--", ...operator], { cwd: EXAMPLE, env });
    expect(own.requests({ user: "me" })).toEqual([]);
    expect(stdout).toContain("Passed: 0 findings and 0 notes from 18 faults");
    expect(code).toBe(0);
  });

  it("reports a fault that never fires", async () => {
    const reasons = await whyIncomplete(["tiring", path.join(folder, "starts")], { fault: FIRST_ERROR });
    expect(reasons).toEqual([
      "the fault never fired in 5 runs, and the last run differs from the clean runs in ConfigMap default/first",
    ]);
  });

  it("keeps the fault and the operator's reaction in a long log", () => {
    const session = new ExploreSession(optionsFor([]), AbortSignal.abort());
    const noise = (count: number): string[] => Array(count).fill("noise");
    session.addUnexplored("1", "", [...noise(5), "[mockube] a 500", "gave up", ...noise(40)].join("\n"));
    expect(session.unexplored[0].log).toEqual(["[mockube] a 500", "gave up", ...noise(2), "…", ...noise(15)]);
  });

  it.skipIf(!hasTool("kubectl"))("finds a bug that an accidental restart has hidden, and keeps a cluster", async () => {
    const options = optionsFor(["stumbling", path.join(folder, "stumbles")], { fault: FIRST_ERROR, keep: true });
    const { findings, kubeconfigFile = "" } = await explore(cluster, options);
    expect(findings).toMatchObject([{ differences: [{ subject: "ConfigMap default/first" }], restartHeals: true }]);
    const get = promisify(execFile)("kubectl", ["--kubeconfig", kubeconfigFile, "get", "configmap/first"]);
    await expect(get).rejects.toThrow("NotFound");
  });

  it("reports work that comes after the quiet period", async () => {
    const signalFile = path.join(folder, "resume");
    const reasons = await whyIncomplete(["pausing", signalFile], {
      fault: FIRST_ERROR,
      onProgress: ({ state }) => state === "faults" && writeFileSync(signalFile, ""),
    });
    expect(reasons).toEqual([expect.stringMatching(/quiet period is too short.*ConfigMap default\/second/)]);
  });

  it.skipIf(!hasTool("kubectl"))("reports a command without a stub, and a step without writes", async () => {
    expect((await cluster.exec("pod/db", ["cachectl"])).stdout).toBe("OK\n");
    expect(await whyIncomplete(["exec"], { fault: "none", quietMs: 2000 })).toEqual([
      "no clean run has a write or watch for the fault none",
      "the command `sh -c dbctl init` cannot be started in its pod, and needs a stub",
      expect.stringContaining("the operator made no write"),
    ]);
  });

  it("names a fixed port as the reason why the operator exits", async () => {
    expect(await whyIncomplete(["port", path.join(folder, "a")])).toEqual([
      expect.stringContaining("its port is in use"),
    ]);
  });

  it("reports a failing script, and the steps after it", async () => {
    const steps = mkdtempSync(path.join(folder, "steps"));
    for (const name of ["9-fail.sh", "10-next.sh"]) writeFileSync(path.join(steps, name), "exit 7");
    expect(await whyIncomplete([], { steps, step: 10 })).toEqual([
      "in a clean run, the step's script ends with code 7",
      "an earlier step has no clean result",
    ]);
  });

  it("reports the time limit", async () => {
    expect(await whyIncomplete([], { timeoutMs: 1 })).toContain("the time limit was reached");
  });

  it("does not blame a step that the end of the exploration interrupts", async () => {
    const end = new AbortController();
    const session = new ExploreSession(optionsFor([]), end.signal);
    const run = await session.startRun(cluster, { watches: [] });
    vi.spyOn(run.fork, "apply").mockImplementation(async () => {
      end.abort("the time limit was reached");
      await session.endAllRuns();
      throw new Error("this cluster has stopped");
    });
    await expect(run.beginStep({ name: "1", file: "1.yaml" })).rejects.toBe("the time limit was reached");
  });

  it.each([
    ["not-repeated", 1],
    ["status-only", 0],
  ] as const)("counts a %s note as %d unexplored faults", (note, count) => {
    const session = new ExploreSession(optionsFor([]), AbortSignal.abort());
    session.addFinding({ id: "lag-1", type: "lag", description: "" }, { step: "1", note, differences: [] }, "");
    expect(session.unexplored).toHaveLength(count);
  });

  it("stops at a run that does not connect", async () => {
    const session = new ExploreSession(optionsFor([], { command: ["sleep", "600"] }), new AbortController().signal);
    const run = await session.startRun(cluster, { watches: [] });
    run.idleMs = 30_000;
    await expect(run.waitForWatch().finally(() => session.endAllRuns())).rejects.toThrow(NotConnectedError);
  });

  it.each([
    [undefined, false],
    ["instant", true],
  ] as const)("with the pace %s, gives a container that has just started the readiness %s", async (pace, ready) => {
    const origin = await startCluster({ pace, clock: "manual", nodes: 1 });
    try {
      const fork = await (await origin.fork(ROOT_FORK)).fork();
      const containers = [
        { name: "a", image: "example.com/a" },
        { name: "b", image: "example.com/b", readinessProbe: { tcpSocket: { port: 80 } } },
      ];
      await fork.apply({ apiVersion: "v1", kind: "Pod", metadata: { name: "new" }, spec: { containers } });
      for (const expected of [{ ready, state: { running: {} } }, { ready: true }]) {
        await fork.time.advance(1000);
        expect((await fork.get("pod/new")).status?.containerStatuses).toMatchObject([expected, expected]);
      }
    } finally {
      await origin.stop();
    }
  });

  it("mentions the prerequisites of an operator that exits before the step", async () => {
    expect(await whyIncomplete([], { command: ["false"], parallel: 1 })).toEqual([
      "in a clean run, the operator exits with code 1 before the step. If it needs a CRD or another object, add that to --from",
      expect.stringContaining("another cluster may have been changed"),
    ]);
  });

  it.each([
    ["2-broken.yaml", "a: [", /2-broken\.yaml/],
    ["2-empty.yaml", "# nothing\n", /2-empty\.yaml has no objects/],
    ["2-windows.sh", "true\r\n", /2-windows\.sh has CRLF line endings/],
  ])("rejects the step %s before any run", async (name, text, message) => {
    const steps = mkdtempSync(path.join(folder, "steps"));
    writeFileSync(path.join(steps, "1-first.sh"), "true");
    writeFileSync(path.join(steps, name), text);
    await expect(explore(cluster, { steps, command: ["false"] })).rejects.toThrow(message);
  });

  it("leaves no process or folder after Ctrl-C", async () => {
    const [TMPDIR, pids] = ["tmp", "pids"].map((name) => mkdtempSync(path.join(folder, name)));
    const operator = ["sh", "-c", ': > "$0/$$"; exec sleep 600', pids];
    const command = mockube([...ARGS, "--parallel", "3", "--", ...operator], { cwd: EXAMPLE, env: { TMPDIR } });
    await expect.poll(() => readdirSync(pids)).toHaveLength(1);
    command.kill("SIGINT");
    expect(await command.ended).toMatchObject({ code: 3, stdout: expect.stringContaining("was interrupted") });
    // No further copy starts before the first has connected.
    expect(readdirSync(pids)).toHaveLength(1);
    expect(readdirSync(TMPDIR)).toEqual([]);
    for (const pid of readdirSync(pids)) expect(() => process.kill(Number(pid), 0)).toThrow("ESRCH");
  });

  it.each([
    [{ step: "3" }, "must name one of: 1-create.yaml, 2-resize.yaml"],
    [{ steps: EXAMPLE }, "crd.yaml would not be explored"],
    [{ ignore: [""] }, "ignore"],
    [{ parallel: 0 }, "parallel"],
    [{ command: ["./missing"] }, "./missing: command not found"],
    [{ keep: true }, "choose a fault"],
  ])("rejects %j", async (options, message) => {
    await expect(explore(cluster, optionsFor([], options))).rejects.toThrow(message);
  });
});
