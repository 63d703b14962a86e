import { readdir } from "node:fs/promises";
import { describe, expect, it, onTestFinished } from "vitest";
import { type ClusterOptions, manualClock, startCluster } from "../../../cluster/index.js";
import { onSlowMachine } from "../../support/slow-machine.js";

const NOTE = "stopped waiting for container main";
const count = (rounds: number): string => `i=0; while [ $i -lt ${rounds} ]; do i=$((i+1)); done`;
const pod = (name: string, script: string, container = {}) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name, labels: { name } },
  spec: { containers: [{ name: "main", image: "busybox", command: ["sh", "-c", script], ...container }] },
});
const caller = (name: string, other: string) => [
  { apiVersion: "v1", kind: "Service", metadata: { name }, spec: { selector: { name }, ports: [{ port: 80 }] } },
  pod(name, `echo hello >/tmp/index.html; httpd -h /tmp; while true; do wget -qO /dev/null ${other}; done`),
];

async function start(options: ClusterOptions = {}) {
  const cluster = await startCluster({ clock: "manual", nodes: 1, ...options });
  onTestFinished(() => cluster.stop());
  return cluster;
}

describe("an endless program", () => {
  it.each([
    ["a busy loop", pod("a", "while true; do :; done", { livenessProbe: { exec: { command: ["ls"] } } })],
    ["a loop that sleeps for no time", pod("a", "while true; do sleep 0; done")],
    ["yes", pod("a", "yes")],
    ["two pods that call each other", [...caller("a", "b"), ...caller("b", "a")]],
  ])("becomes ready, lets the clock move and gets a note: %s", async (_, manifests) => {
    const cluster = await start();
    await cluster.apply(manifests);
    await cluster.wait("pod/a", "ready");
    await cluster.time.advance(40_000);
    expect((await cluster.get("pod/a")).status?.containerStatuses).toMatchObject([{ ready: true, restartCount: 0 }]);
    expect((await cluster.why("pod/a")).text).toContain(NOTE);
  });

  it("sees the clock move, and so does its log", async () => {
    const cluster = await start({ clock: manualClock(Date.parse("2030-01-01T00:00:00Z")) });
    await cluster.apply(pod("a", "cat /dev/zero >/dev/null & sleep 60; date +%T; wait"));
    await cluster.time.advance(60_000);
    await expect
      .poll(() => cluster.logs("pod/a", { timestamps: true }))
      .toBe("2030-01-01T00:01:00.000000000Z 00:01:00\n");
  });

  it("is named if its Job misses a deadline, although its pod is gone", async () => {
    const cluster = await start();
    const template = { spec: { ...pod("a", "cat /dev/zero >/dev/null").spec, restartPolicy: "Never" } };
    await cluster.apply({
      apiVersion: "batch/v1",
      kind: "Job",
      metadata: { name: "a" },
      spec: { activeDeadlineSeconds: 5, template },
    });
    await cluster.time.advance(60_000);
    expect(await cluster.list("pods")).toEqual([]);
    expect((await cluster.why("job/a")).text).toContain(NOTE);
  });
});

describe("a program that ends its work", () => {
  it("gets a new budget for each round of a loop that sleeps", async () => {
    const cluster = await start();
    await cluster.apply(pod("a", "while true; do sleep 1; head -c 50000000 /dev/zero >/dev/null; echo done; done"));
    await cluster.time.advance(10_000);
    expect(await cluster.logs("pod/a")).toBe("done\n".repeat(10));
    expect((await cluster.why("pod/a")).text).not.toContain(NOTE);
  });

  it("gets the API server's responses before the clock moves", async () => {
    const cluster = await start();
    const token = "$(cat /var/run/secrets/kubernetes.io/serviceaccount/token)";
    const request = `curl -sk -m 1 -o /dev/null -w '%{http_code}\\n' -H "Authorization: Bearer ${token}" https://kubernetes/api`;
    await cluster.apply(pod("a", `while true; do sleep 1; ${request}; done`, { image: "nginx" }));
    await cluster.time.advance(10_000);
    expect(await cluster.logs("pod/a")).toBe("200\n".repeat(10));
  });

  it.each(["manual", "real"] as const)(
    "is never ready if it crashes soon, on a slow machine with a %s clock",
    async (clock) => {
      const cluster = await start({ clock });
      const { status } = await onSlowMachine(async () => {
        await cluster.apply(pod("a", `${count(15_000)}; exit 1`));
        return cluster.wait("pod/a", ({ status }) => status?.containerStatuses?.some(({ containerID }) => containerID));
      });
      expect(status?.containerStatuses).toMatchObject([{ ready: false }]);
    },
  );
});

describe("a seeded run", () => {
  it("repeats if it imports objects at its start, and waits for a file between two calls", async () => {
    const play = async () => {
      const cluster = await start({ seed: 7, clock: manualClock(1.8e12), from: "examples/statefulset/web.yaml" });
      await cluster.scale("statefulset/web", 5);
      await readdir(import.meta.dirname);
      await cluster.apply(pod("a", "sleep 1000"));
      await cluster.settle();
      return cluster.list("pods");
    };
    expect(await onSlowMachine(play)).toEqual(await play());
  });
});
