/** MOCKUBE_SEED=7 chooses other faults for etcd. MOCKUBE_LONG=1 runs 30 of them instead of 5. */
import { test as base } from "mockube/vitest";
import { expect } from "vitest";
import { MEMBERS } from "../etcd.js";
import { findLostWrites, RECOVERY } from "./check.js";
import { seededSteps } from "./faults.js";
import { etcdMember, redisMember } from "./members.js";

const SEED = Number(process.env.MOCKUBE_SEED ?? 1);
const FAULT_COUNT = process.env.MOCKUBE_LONG ? 30 : 5;
const timeout = FAULT_COUNT * RECOVERY.timeout;

const test = base.extend({ clusterOptions: { environment: "kind", realImages: ["etcd", "redis"] } });

test(`etcd loses no acknowledged write in ${FAULT_COUNT} faults of seed ${SEED}`, { timeout }, async ({ cluster }) => {
  await cluster.apply(`${import.meta.dirname}/../etcd.yaml`);
  await cluster.wait("statefulset/etcd", "ready", { timeoutMs: RECOVERY.timeout });
  const members = await Promise.all(MEMBERS.map((pod) => etcdMember(cluster, pod)));

  const { lost } = await findLostWrites(cluster, members, seededSteps(SEED, FAULT_COUNT));
  expect(lost).toEqual([]);
});

test("Redis with Sentinel loses the writes of a partitioned primary", { timeout }, async ({ cluster }) => {
  await cluster.apply(`${import.meta.dirname}/sentinel.yaml`);
  await cluster.wait("statefulset/redis", "ready", { timeoutMs: RECOVERY.timeout });
  const members = await Promise.all([0, 1, 2].map((ordinal) => redisMember(cluster, `pod/redis-${ordinal}`)));

  const replica = await findLostWrites(cluster, members, [{ fault: "partition from peers", target: "follower" }]);
  expect(replica.lost).toEqual([]);

  const primary = await findLostWrites(cluster, members, [{ fault: "partition from peers", target: "leader" }]);
  expect(new Set(primary.lost.map(({ pod }) => pod))).toEqual(new Set(["pod/redis-0"]));
});
