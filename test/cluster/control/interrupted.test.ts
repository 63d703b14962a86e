import { mkdtempSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { LATEST_TIME, manualClock } from "../../../client/clock/clock.js";
import { type Cluster, type ClusterOptions, startCluster } from "../../../cluster/index.js";
import { LAUNCHER_SETTINGS, type LauncherOptions } from "../../../cluster/options/launcher-settings.js";
import { clockFile } from "../../../cluster/state/clock-file.js";
import { skippingClock } from "../../../cluster/time/skipping/clock.js";
import type { ControlEndpoints } from "../../../server/http/control.js";
import { ControlClient } from "../../support/control.js";
import { HttpClient } from "../../support/http.js";

/** The schedule keeps the clock from jumping, so an advance by years does not end by itself. */
const OBJECTS = `
{ apiVersion: batch/v1, kind: CronJob, metadata: { name: tick }, spec: { schedule: "* * * * *", jobTemplate: { spec: { template: { spec: {
  restartPolicy: Never, containers: [{ name: c, image: busybox, command: ["true"] }] } } } } } }
---
{ apiVersion: v1, kind: Pod, metadata: { name: crash }, spec: { containers: [{ name: c, image: busybox, command: ["false"] }] } }
---
{ apiVersion: v1, kind: Pod, metadata: { name: web }, spec: { containers: [{ name: c, image: nginx }] } }
---
{ apiVersion: v1, kind: ConfigMap, metadata: { name: held, finalizers: [example.com/hold] } }`;
const CENTURY = "876000h";

/** Starts a cluster, and counts the control requests that it is working on. */
async function start(options: ClusterOptions = {}) {
  const requests = { running: 0 };
  const count =
    ({ handle }: ControlEndpoints[string]): typeof handle =>
    async (...args) => {
      requests.running++;
      try {
        return await handle(...args);
      } finally {
        requests.running--;
      }
    };
  const wrapControlRoutes = (routes: ControlEndpoints): ControlEndpoints =>
    Object.fromEntries(Object.entries(routes).map(([key, route]) => [key, { ...route, handle: count(route) }]));
  const launched: LauncherOptions = {
    nodes: 1,
    clock: "manual",
    ...options,
    [LAUNCHER_SETTINGS]: { wrapControlRoutes },
  };
  const cluster = await startCluster(launched);
  onTestFinished(() => cluster.stop());
  await cluster.apply(OBJECTS);
  await cluster.wait("pod/web", "ready");
  return { cluster, requests };
}

function stateFolder(): string {
  const state = mkdtempSync(path.join(os.tmpdir(), "interrupted-"));
  onTestFinished(() => rmSync(state, { recursive: true, force: true }));
  return state;
}

async function untilClockMoves({ time }: Cluster): Promise<void> {
  const from = time.now();
  await expect.poll(() => time.now()).toBeGreaterThan(from);
}

describe("a control request whose client leaves", () => {
  it("ends, whatever it waits for", async () => {
    const { cluster, requests } = await start();
    const { id } = cluster.fault({ verb: "delete", resource: "secrets", delayMs: 1 });
    for (const route of [
      `clock/advance?by=${CENTURY}`,
      `clock/settle?within=${CENTURY}`,
      "wait?object=pod/absent&for=ready&within=500h",
      "wait/all?kind=pods&for=ready&count=99&within=500h",
      "objects/delete?object=configmap/held&within=500h",
      "check?within=500h&minUptime=500h",
      "exec?object=pod/web&command=sleep&command=1000000",
      `faults/wait?id=${id}&within=500h`,
    ]) {
      const api = new HttpClient(cluster.url, cluster);
      const response = api.request("POST", `/mockube/${route}`).catch(() => "left");
      await expect.poll(() => requests.running, { message: route }).toBe(1);
      api.close();
      expect(await response, route).toBe("left");
      await expect.poll(() => requests.running, { message: route }).toBe(0);
    }
    const before = cluster.time.now();
    await cluster.time.advance(1000);
    expect(cluster.time.now()).toBe(before + 1000);
  });

  it("ends at the deadline of a gRPC call, and saves the time that it has reached", async () => {
    const state = stateFolder();
    const { cluster, requests } = await start({ state, control: { port: 0 } });
    const control = new ControlClient(`127.0.0.1:${cluster.controlPort}`, cluster.ca, cluster.token);
    onTestFinished(() => control.close());
    await control.call("GetClock");
    const call = control.call("AdvanceClock", { by: "3000000000s" }, Date.now() + 500);
    await expect(call).rejects.toThrow("DEADLINE_EXCEEDED");
    await expect.poll(() => requests.running).toBe(0);
    expect(await clockFile(state).read()).toBe(cluster.time.now());
  });
});

it("ends an advance when its cluster stops, and saves the time that it has reached", async () => {
  const state = stateFolder();
  const clock = manualClock(Date.now());
  const { cluster } = await start({ state, clock });
  const advance = cluster.time.advance(3e12).catch((error: Error) => error.message);
  await untilClockMoves(cluster);
  await cluster.stop();
  expect(await advance).toBe("this cluster has stopped");
  expect(await clockFile(state).read()).toBe(clock.now());
});

describe("the end of the year 9999", () => {
  it.each(["manual", "skipping"] as const)("limits the advance of a %s clock", async (clock) => {
    const cluster = await startCluster({ nodes: 1, clock });
    onTestFinished(() => cluster.stop());
    const api = new HttpClient(cluster.url, cluster);
    onTestFinished(() => api.close());
    const message = "the clock cannot advance past the year 9999";
    expect((await api.request("POST", "/mockube/clock/advance?by=70000000h")).body).toMatchObject({
      code: 400,
      message,
    });
    await expect(cluster.time.advance(LATEST_TIME)).rejects.toThrow(message);
    expect(cluster.time.now()).toBeLessThan(Date.now() + 3_600_000);
  });

  it("is the last time that a clock shows or skips to", () => {
    const clock = skippingClock(LATEST_TIME - 1000);
    onTestFinished(clock.stop);
    clock.setTimeout(() => {}, 5000);
    expect(clock.wanted()).toBeUndefined();
    const manual = manualClock(LATEST_TIME - 1);
    manual.advance(1);
    expect(new Date(manual.now()).toISOString()).toBe("9999-12-31T23:59:59.999Z");
    expect(() => manual.advance(1)).toThrow(RangeError);
  });
});
