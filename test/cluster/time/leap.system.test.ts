import { describe, expect, it } from "vitest";
import { startCluster } from "../../../cluster/index.js";
import { type ManualTime, nextLeapTarget } from "../../../cluster/time/settle.js";

const MINUTE = 60_000;
const DAY = 24 * 60 * MINUTE;
const CRON_JOBS = { group: "batch", version: "v1", resource: "cronjobs" };
const JOBS = { group: "batch", version: "v1", resource: "jobs" };
const NODES = { group: "", version: "v1", resource: "nodes" };

describe("advancing a manual clock by days", () => {
  it.each([
    ["does not leap right after a change", { changed: -1000, wanted: DAY }, undefined],
    ["leaps to the next awaited timer when idle", { changed: -MINUTE, wanted: DAY }, DAY],
    ["does not leap to a timer that is near", { changed: -MINUTE, wanted: 5000 }, undefined],
    [
      "leaps to two minutes before the target if no timer is awaited",
      { changed: -MINUTE, until: DAY },
      DAY - 2 * MINUTE,
    ],
    ["does not leap if the last change is unknown", { changed: Number.POSITIVE_INFINITY, wanted: DAY }, undefined],
  ])("%s", (_, { changed, wanted, until }: { changed: number; wanted?: number; until?: number }, to) => {
    expect(nextLeapTarget(0, changed, wanted, until)).toBe(to);
  });

  it("runs a daily CronJob on schedule while skipping node heartbeats", async () => {
    await using cluster = await startCluster({ clock: "manual", nodes: 3 });
    const { client } = cluster;
    const time = cluster.time as ManualTime;
    const first = Math.ceil(time.now() / DAY) * DAY;
    await time.advance(first - time.now());
    const template = {
      spec: { restartPolicy: "Never", containers: [{ name: "main", image: "busybox", command: ["true"] }] },
    };
    await client.resource(CRON_JOBS).create("default", {
      metadata: { name: "daily" },
      spec: { schedule: "30 3 * * *", successfulJobsHistoryLimit: 100, jobTemplate: { spec: { template } } },
    });
    const before = (await client.resource(NODES).list("")).resourceVersion;
    await time.advance(30 * DAY);
    const jobs = (await client.resource(JOBS).list("default")).items;
    const times = jobs.map(({ metadata, status }) => [metadata.creationTimestamp, status?.succeeded]).sort();
    const due = Array.from({ length: 30 }, (_, day) => [
      new Date(first + day * DAY + 210 * MINUTE).toISOString().replace(".000", ""),
      1,
    ]);
    expect(times).toEqual(due);
    const nodes = await client.resource(NODES).list("");
    expect(
      nodes.items.map(({ status }) => status.conditions.find(({ type }: { type: string }) => type === "Ready").status),
    ).toEqual(["True", "True", "True"]);
    // a heartbeat per node every ten seconds would make 777,600 writes
    expect(Number(nodes.resourceVersion) - Number(before)).toBeLessThan(3000);
  });
});
