import { X509Certificate } from "node:crypto";
import { describe, expect, it } from "vitest";
import type { Cluster } from "../../../cluster/index.js";
import { MYSQL, pod, sh } from "../copies/carryover/support.js";
import { createStateFolder } from "../faults/machines.js";
import { CORE, libraryTarget } from "../parity/target.js";
import {
  EMPTY_DATABASES,
  expectAnswers,
  expectObjects,
  FILES_AND_KEYS,
  listUnhealthyPods,
  MYSQL_ROWS,
  mysql,
  ROWS,
  startAt,
  VOLUMES,
} from "./contents.js";
import { restoreSample, type SampleRecord, unpackState } from "./samples.js";

const BEFORE_SQL = [...VOLUMES, ...FILES_AND_KEYS, ...EMPTY_DATABASES];
const WITH_SQL = [...VOLUMES, ...FILES_AND_KEYS, ...ROWS];

async function expectCredentials(cluster: Cluster, { ca, users }: SampleRecord): Promise<void> {
  // TLS follows the machine's date, by which the CA's certificate may have been renewed. Its name and key must stay.
  const [recorded, current] = [new X509Certificate(ca), new X509Certificate(cluster.ca)];
  expect(current.checkIssued(recorded) && current.verify(recorded.publicKey)).toBe(true);
  for (const [user, as] of Object.entries(users)) {
    const { code } = await libraryTarget(cluster).request("GET", `${CORE}/configmaps/settings`, { as });
    expect.soft(code, user).toBe(200);
  }
}

async function expectLogOfJob(cluster: Cluster): Promise<void> {
  expect.soft(await cluster.logs("job/once")).toBe("ran once\n");
}

describe("a state folder", () => {
  it.each([
    ["5b54d4a", VOLUMES],
    ["3aa5dea", BEFORE_SQL],
    ["4895254", WITH_SQL],
    ["4cdf17e", WITH_SQL],
    ["1.11.0", WITH_SQL],
  ])("of %s keeps its objects, credentials and data", async (release, questions) => {
    const { state, record } = await unpackState(release);
    const cluster = await startAt(record, { state });
    await cluster.time.advance(60_000);
    await expectObjects(cluster, record.objects);
    await expectCredentials(cluster, record);
    await expectAnswers(cluster, questions);
    if ("/apis/batch/v1/namespaces/default/jobs/once" in record.objects) await expectLogOfJob(cluster);
    expect(await listUnhealthyPods(cluster)).toEqual([]);
  });

  it.each([
    ["statements", "4895254"],
    ["rows", "4cdf17e"],
  ])("gives a new MySQL replica the binary log of %s that %s wrote", async (_, release) => {
    const { state, record } = await unpackState(release);
    const cluster = await startAt(record, { state });
    await cluster.apply(pod("replica", { ...MYSQL, args: ["--server-id=2"] }));
    await cluster.time.advance(60_000);
    const source = "source_host='mysql-0.mysql', source_user='root', source_password='sample', get_source_public_key=1";
    expect(await sh(cluster, "replica", `mysql -e "change replication source to ${source}; start replica"`)).toBe("");
    await cluster.time.advance(10_000);
    const select = `${mysql("mysql", "clerk", "till")} 'select * from shop.items order by id'`;
    expect(await sh(cluster, "replica", select)).toBe(MYSQL_ROWS);
  });
});

it("restores the objects and data in a snapshot of 3aa5dea, which has no containers.bin", async () => {
  // The snapshot is that of the cluster in the release's state folder.
  const { record } = await unpackState("3aa5dea");
  const state = createStateFolder();
  const cluster = await startAt(record, { state, nodes: 1 });
  await restoreSample(cluster, state, "snapshot-3aa5dea.tar.gz");
  await cluster.time.advance(60_000);
  // A restore keeps the endpoints of the running API server.
  const objects = Object.entries(record.objects).filter(([path]) => !/\/endpoint(slice)?s\/kubernetes$/.test(path));
  await expectObjects(cluster, Object.fromEntries(objects));
  await expectAnswers(cluster, BEFORE_SQL);
  await expectLogOfJob(cluster);
  expect(await listUnhealthyPods(cluster)).toEqual([]);
});
