import { describe, expect, it, onTestFinished } from "vitest";
import { type Cluster, manualClock, startCluster } from "../../cluster/index.js";
import { seededRandom } from "../../cluster/randomness/random.js";
import { longRunCount } from "../support/long.js";

const HOUR = 3_600_000;
const FIRST_SEED = Number(process.env.MOCKUBE_SEED ?? 1);
const SEED_COUNT = longRunCount(200) || (process.env.MOCKUBE_SEED ? 1 : 2);

const shellPod = (name: string, script: string, container = {}) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name, labels: { app: name } },
  spec: { containers: [{ name: "app", image: "busybox", command: ["sh", "-c", script], ...container }] },
});
const WEB = [
  shellPod("web", "", { image: "nginx", command: undefined }),
  {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name: "web" },
    spec: { selector: { app: "web" }, ports: [{ port: 80 }] },
  },
];

async function start(objects: object[]): Promise<Cluster> {
  const cluster = await startCluster({ clock: manualClock(Date.UTC(2030, 0, 1)), nodes: 1, seed: 1 });
  onTestFinished(() => cluster.stop());
  for (const batch of [WEB, objects]) {
    await cluster.apply(batch);
    await cluster.settle();
  }
  return cluster;
}

function randomPods(between: (min: number, max: number) => number) {
  const sleep = (): string => `sleep ${between(30, 900)}`;
  const livenessProbe = { exec: { command: ["cat", "/tmp/ok"] }, periodSeconds: between(5, 90) };
  return [
    shellPod("loop", `while true; do date; ${sleep()}; done`),
    shellPod("two-loops", `while ${sleep()}; do date; done & while ${sleep()}; do date; done`),
    shellPod("client", `while ${sleep()}; do wget -qO /dev/null http://web && date; done`),
    shellPod("restarting", `date; ${sleep()}`),
    // The half second keeps the removal from coinciding with a probe.
    shellPod("unhealthy", `date | tee /tmp/ok; ${sleep()}.5; rm /tmp/ok; sleep 9000`, { livenessProbe }),
  ];
}

describe("advancing a manual clock", { timeout: 300_000 }, () => {
  const seeds = Array.from({ length: SEED_COUNT }, (_, i) => FIRST_SEED + i);
  it.each(seeds)("does the same work in one long step as in many short ones, with seed %i", async (seed) => {
    const random = seededRandom(seed);
    const between = (min: number, max: number): number => min + Math.floor(random() * (max - min + 1));
    const pods = randomPods(between);
    const outcomeOf = async (steps: number[]) => {
      const cluster = await start(pods);
      for (const ms of steps) await cluster.time.advance(ms);
      const outcomes = pods.map(async ({ metadata: { name } }) => {
        const [{ restartCount, state }] = (await cluster.get(`pod/${name}`)).status?.containerStatuses ?? [];
        const log = await cluster.logs(`pod/${name}`);
        return { name, restartCount, startedAt: state?.running?.startedAt, log };
      });
      return Promise.all(outcomes);
    };
    const steps = Array.from({ length: 60 }, () => between(1, 120_000));
    expect(await outcomeOf([steps.reduce((sum, ms) => sum + ms)])).toEqual(await outcomeOf(steps));
  });

  it("runs every round of a loop, but does not wait for it to settle", async () => {
    const cluster = await start([shellPod("ticker", "while sleep 60; do date; done")]);
    await cluster.time.advance(HOUR);
    expect((await cluster.logs("pod/ticker")).trim().split("\n")).toHaveLength(60);
    expect(await cluster.time.settle()).toEqual({ movedMs: 0, pending: false });
    expect((await cluster.check()).findings).toEqual([]);
  });

  it("skips rounds beyond its limit, and notes that", async () => {
    const cluster = await start([shellPod("ticker", "while sleep 1; do i=1; done")]);
    await cluster.time.advance(1000 * HOUR);
    const note = { severity: "note", message: expect.stringContaining("may have been skipped") };
    expect((await cluster.check()).findings).toMatchObject([note]);
    expect(JSON.stringify(await cluster.why("pod/ticker"))).toContain("may have been skipped");
  });
});
