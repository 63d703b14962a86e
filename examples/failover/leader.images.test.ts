import { test as base } from "mockube/vitest";
import { expect } from "vitest";
import { etcdctl, read, waitForLeader } from "./etcd.js";

const test = base.extend({
  clusterOptions: { environment: "kind", realImages: ["etcd"], nodeMonitorGracePeriodMs: 2000 },
});

test.beforeAll(async ({ cluster }) => {
  await cluster.apply(`${import.meta.dirname}/etcd.yaml`);
  await cluster.wait("statefulset/etcd", "ready");
});

test("a killed leader restarts with its data", async ({ cluster }) => {
  const { leader } = await waitForLeader(cluster);
  await etcdctl(cluster, leader, "put", "tea", "sencha");

  await cluster.fault({ kill: leader });

  const restarted = { restartCount: 1, ready: true, lastState: { terminated: { exitCode: 137 } } };
  await expect.poll(() => cluster.get(leader)).toMatchObject({ status: { containerStatuses: [restarted] } });
  await expect.poll(() => read(cluster, leader, "tea")).toBe("sencha");
});

test("a partitioned leader accepts no write, and catches up afterwards", async ({ cluster }) => {
  const { leader, followers } = await waitForLeader(cluster);

  const partition = await cluster.fault({ partition: leader, from: followers });
  await expect(etcdctl(cluster, leader, "put", "coffee", "mocha")).rejects.toThrow(/deadline exceeded|timed out/);
  await cluster.wait(leader, "condition=Ready=False");

  const { leader: successor } = await waitForLeader(cluster, followers);
  await etcdctl(cluster, successor, "put", "tea", "matcha");

  await partition.end();
  await expect.poll(() => read(cluster, leader, "tea")).toBe("matcha");
});

test("etcd survives the loss of its leader's node", async ({ cluster }) => {
  const { leader, followers } = await waitForLeader(cluster);
  await etcdctl(cluster, leader, "put", "tea", "sencha");

  const outage = await cluster.fault({ powerOff: leader });
  await cluster.wait(leader, "condition=Ready=False");

  const { leader: successor } = await waitForLeader(cluster, followers);
  expect(await read(cluster, successor, "tea")).toBe("sencha");
  await etcdctl(cluster, successor, "put", "tea", "matcha");

  await outage.end();
  await expect.poll(() => read(cluster, leader, "tea")).toBe("matcha");
});
