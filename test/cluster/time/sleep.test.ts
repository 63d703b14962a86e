import { describe, expect, it, onTestFinished } from "vitest";
import { startCluster } from "../../../cluster/index.js";
import { simulatedClock } from "../../random/clock.js";

const HOUR = 3_600_000;
const EVENING = Date.parse("2030-01-01T22:30:00Z");

const podSpec = (script: string) => ({
  containers: [{ name: "app", image: "busybox", command: ["sh", "-c", script] }],
});
const cronJob = (name: string, spec = {}) => ({
  apiVersion: "batch/v1",
  kind: "CronJob",
  metadata: { name },
  spec: {
    schedule: "0 * * * *",
    jobTemplate: { spec: { template: { spec: { ...podSpec("date"), restartPolicy: "Never" } } } },
    ...spec,
  },
});

it.each(["infinity", "9000d"])("does not end `sleep %s` within twenty years", async (duration) => {
  const clock = simulatedClock(EVENING);
  const cluster = await startCluster({ clock, nodes: 1 });
  onTestFinished(() => cluster.stop());
  const spec = podSpec(`touch /started; sleep ${duration}`);
  await cluster.apply({ apiVersion: "v1", kind: "Pod", metadata: { name: "box" }, spec });
  await cluster.time.advance(10_000);
  await clock.leap(clock.now() + 20 * 365 * 24 * HOUR, async () => {});
  await cluster.time.advance(5000);
  expect((await cluster.get("pod/box")).status?.containerStatuses).toMatchObject([{ restartCount: 0, ready: true }]);
});

describe.each(["counts", "does not count"])("five seconds after a sleep that monotonic time %s", (kind) => {
  async function afterNight(objects: object[]) {
    const clock = simulatedClock(EVENING);
    const cluster = await startCluster({ clock, nodes: 1 });
    onTestFinished(() => cluster.stop());
    await cluster.apply(objects);
    await cluster.time.advance(10_000);
    if (kind === "counts") await clock.leap(clock.now() + 8 * HOUR, async () => {});
    else clock.shiftDate(8 * HOUR);
    await cluster.time.advance(5000);
    return cluster;
  }

  it("has restarted a container once, and can delete its pod", async () => {
    const spec = podSpec("sleep 3600");
    const cluster = await afterNight([{ apiVersion: "v1", kind: "Pod", metadata: { name: "box" }, spec }]);
    expect((await cluster.get("pod/box")).status?.containerStatuses).toMatchObject([{ restartCount: 1, ready: true }]);
    await cluster.client.resource({ group: "", version: "v1", resource: "pods" }).delete("default", "box");
    await cluster.time.advance(35_000);
    expect(await cluster.list("pods")).toEqual([]);
  });

  it("has started a CronJob's latest missed run, unless its deadline has passed", async () => {
    const cluster = await afterNight([cronJob("hourly"), cronJob("punctual", { startingDeadlineSeconds: 60 })]);
    const jobs = (await cluster.list("jobs")).map(({ metadata }) => metadata.name);
    expect(jobs).toEqual([`hourly-${Date.parse("2030-01-02T06:00:00Z") / 60_000}`]);
  });
});
