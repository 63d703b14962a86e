import { describe, expect, it, onTestFinished, vi } from "vitest";
import { type Cluster, manualClock, startCluster } from "../../../cluster/index.js";
import type { ContainerWork } from "../../../simulation/kernel/scheduling/work.js";
import { ENDLESS_STEPS } from "../../../simulation/kernel/scheduling/work-budget.js";
import { WorkRegistry } from "../../../simulation/runtime/work-registry.js";

const NOTE = "stopped waiting for container main";
/** Reading and writing a byte are two steps, which cost little time. */
const burn = (steps: number): string => `head -c ${steps / 2} /dev/zero >/dev/null`;
const ROUND = burn(400_000);
const LOOP = `while true; do ${ROUND}; done`;

const pod = (name: string, script: string) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name },
  spec: { restartPolicy: "Never", containers: [{ name: "main", image: "busybox", command: ["sh", "-c", script] }] },
});
const pods = (prefix: string, scripts: readonly string[]) => scripts.map((script, i) => pod(`${prefix}-${i}`, script));

async function start(): Promise<Cluster> {
  const cluster = await startCluster({ clock: manualClock(1.8e12), nodes: 1 });
  onTestFinished(() => cluster.stop());
  return cluster;
}

/** Returns a function that counts the steps of all containers that start from now on, in budgets of one container. */
function watchWork(): () => number {
  const works: ContainerWork[] = [];
  const { register } = WorkRegistry.prototype;
  const spy = vi.spyOn(WorkRegistry.prototype, "register");
  spy.mockImplementation(function (this: WorkRegistry, config, startContainer) {
    return register.call(this, config, (work) => {
      works.push(work);
      return startContainer(work);
    });
  });
  onTestFinished(() => spy.mockRestore());
  return () => works.reduce((sum, { totalSteps }) => sum + totalSteps, 0) / ENDLESS_STEPS;
}

describe("pods that only spin", () => {
  it("hold up a manual clock for little more work than one of them", async () => {
    const countBudgets = watchWork();
    const cluster = await start();
    const scripts = [
      LOOP,
      "i=0; while true; do i=$((i+1)); done",
      "set -e; while :; do :; done",
      "until false; do echo $RANDOM | md5sum; done >/dev/null",
      "while true; do wget -qO- localhost; done 2>/dev/null",
      "yes >/dev/null",
      "dd if=/dev/zero of=/dev/null",
      "cat /dev/zero >/dev/null & sha1sum /dev/zero",
    ];
    await cluster.apply([...pods("a", scripts), ...pods("b", scripts), pod("once", "sleep 1")]);
    await cluster.time.advance(2000);
    expect(countBudgets()).toBeGreaterThanOrEqual(1);
    expect(countBudgets()).toBeLessThan(1.5);
    expect((await cluster.get("pod/once")).status?.phase).toBe("Succeeded");
    for (const i of scripts.keys()) {
      expect((await cluster.get(`pod/a-${i}`)).status?.containerStatuses).toMatchObject([{ ready: true }]);
      expect((await cluster.why(`pod/a-${i}`)).text).toContain(NOTE);
    }
  });

  it("share that work if they start one after another, and add little to it when they are deleted", async () => {
    const countBudgets = watchWork();
    const cluster = await start();
    const loops = pods(
      "a",
      Array.from({ length: 8 }, (_, i) => `sleep ${i}; ${LOOP}`),
    );
    await cluster.apply(loops);
    await cluster.time.advance(10_000);
    for (const loop of loops) await cluster.delete(loop);
    await cluster.time.advance(40_000);
    expect(await cluster.list("pods")).toEqual([]);
    expect(countBudgets()).toBeLessThan(1.5);
  });
});

describe("long work beside pods that spin", () => {
  /** Several times the work that a spinning container gets once the shared budget is spent. */
  const ROUNDS = 30;
  const step = `${ROUND}; i=$((i+1))`;

  it("ends before the clock moves, even if it looks like an endless loop", async () => {
    const jobs = [
      burn(0.9 * ENDLESS_STEPS),
      `i=0; while [ $i -lt ${ROUNDS} ]; do ${step}; done`,
      `while true; do ${step}; [ $i = ${ROUNDS} ] && break; done`,
      `date() { ${step}; [ $i != ${ROUNDS} ] || exit; }; (while true; do date; done); unset -f date`,
      `(set -e; while true; do ${step}; [ $i != ${ROUNDS} ]; done)`,
      `(while true; do ${step}; : $((1 / (${ROUNDS} - i))); done) 2>/dev/null`,
      `while true; do ${ROUND}; echo; done | head -n ${ROUNDS} >/dev/null`,
      "yes | head -c 5000000 >/dev/null",
      "dd if=/dev/zero of=/dev/null bs=1M count=10 2>/dev/null",
      `${LOOP} & ${burn(10_000_000)}; kill $!`,
    ];
    const cluster = await start();
    await cluster.apply(pods("loop", [LOOP, LOOP]));
    const scripts = jobs.map((job) => `sleep 1; ${job}; date +%s`);
    await cluster.apply(pods("job", scripts));
    await cluster.time.advance(10_000);
    for (const [i, job] of jobs.entries()) {
      expect(await cluster.logs(`pod/job-${i}`), job).toBe("1800000001\n");
      expect((await cluster.why(`pod/job-${i}`)).text, job).not.toContain(NOTE);
    }
  });

  it("is awaited in a loop that sleeps only now and then, and in programs that run out of memory", async () => {
    const cluster = await start();
    await cluster.apply(pod("loop", LOOP));
    await cluster.time.advance(1000);
    const hogs = pods("hog", [`text=x; while true; do ${ROUND}; text=$text$text; done`, "text=$(yes)"]);
    await cluster.apply([...hogs, pod("a", `while true; do ${step}; [ $((i % 30)) = 0 ] && echo $i && sleep 1; done`)]);
    await cluster.time.advance(2000);
    expect(await cluster.logs("pod/a")).toBe("30\n60\n90\n");
    for (const hog of hogs) {
      expect((await cluster.get(`pod/${hog.metadata.name}`)).status?.containerStatuses).toMatchObject([
        { state: { terminated: { reason: "OOMKilled", finishedAt: "2027-01-15T08:00:01Z" } } },
      ]);
    }
  });
});
