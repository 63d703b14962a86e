/** What the state folders contain, and the checks that a cluster still has all of it. */
import { expect, onTestFinished } from "vitest";
import { type Cluster, type ClusterOptions, manualClock, startCluster } from "../../../cluster/index.js";
import { sh } from "../copies/carryover/support.js";
import { libraryTarget } from "../parity/target.js";
import type { SampleRecord } from "./samples.js";

export type Question = readonly [pod: string, script: string, answer: string];

export const VOLUMES: readonly Question[] = ["web-0", "web-1"].map((pod) => [
  pod,
  "curl -s localhost",
  `page of ${pod}`,
]);

export const FILES_AND_KEYS: readonly Question[] = [
  ["scratch", "cat /scratch/link; stat -c %a /scratch/d/file", "kept 640"],
  ...["redis-aof-0", "redis-rdb-0"].map(
    (pod): Question => [
      pod,
      `for command in dbsize 'get visits' 'lrange queue 0 -1' 'hgetall user' 'smembers tags' 'zscore ranks tea' '-n 1 get other'
       do redis-cli $command; done`,
      "5 41 a b name Ana new 1.5 one",
    ],
  ),
];

const psql = (user: string, password: string, database = "shop"): string =>
  `PGPASSWORD=${password} psql -h $(hostname -i) -U ${user} -qtA ${database} -c`;
export const mysql = (client: string, user = "root", password = "sample"): string =>
  `MYSQL_PWD=${password} ${client} -u${user} --default-character-set=utf8mb4 -Ne`;
/** No release before 2.0.0 stored MongoDB's users, so the root user has to come from the pod's variables. */
const MONGOSH = "mongosh --quiet -u root -p sample --authenticationDatabase admin shop --eval";

export const MYSQL_ROWS = "1 tea 3.75 2020-02-03 2 차 4.25 NULL";

/** The third row was deleted, so only a stored counter gives the next row the ID 4. */
export const ROWS: readonly Question[] = [
  ["postgres-0", `${psql("clerk", "till")} 'select * from items order by id'`, "1|tea|3.75|2020-02-03 2|차|4.25|"],
  ["postgres-0", `${psql("postgres", "sample")} "insert into items (name) values ('new') returning id"`, "4"],
  ...["mysql", "mariadb"].flatMap((client): Question[] => [
    [`${client}-0`, `${mysql(client, "clerk", "till")} 'select * from shop.items order by id'`, MYSQL_ROWS],
    [`${client}-0`, `${mysql(client)} "insert into shop.items (name) values ('new'); select last_insert_id()"`, "4"],
  ]),
  [
    "mongo-0",
    `${MONGOSH} 'db.items.find()'`,
    "[ { _id: 1, name: 'tea', price: 3.75, tags: [ 'hot' ] }, { _id: 2, name: '차', price: 4.25 } ]",
  ],
];

/** The SQL servers of 3aa5dea had no tables, but had initialized their data directories with a password. */
export const EMPTY_DATABASES: readonly Question[] = [
  ["postgres-0", `${psql("postgres", "sample", "postgres")} 'create table t (n int)' -c 'select count(*) from t'`, "0"],
  ...["mysql", "mariadb"].map(
    (client): Question => [`${client}-0`, `${mysql(client)} 'create database shop; select 1'`, "1"],
  ),
  ["mongo-0", `${MONGOSH} 'db.items.countDocuments()'`, "0"],
];

/** Starts a cluster at the time of the sample, so that its certificates and tokens are valid whatever today's date is. */
export async function startAt({ stoppedAt }: SampleRecord, options: ClusterOptions): Promise<Cluster> {
  const notices: string[] = [];
  const onNotice = (notice: string) => void notices.push(notice);
  const cluster = await startCluster({ clock: manualClock(Date.parse(stoppedAt)), onNotice, ...options });
  onTestFinished(async () => {
    await cluster.stop();
    expect(notices).toEqual([]);
  });
  return cluster;
}

export async function expectObjects(cluster: Cluster, objects: SampleRecord["objects"]): Promise<void> {
  const { request } = libraryTarget(cluster);
  for (const [path, recorded] of Object.entries(objects))
    expect.soft((await request("GET", path)).body, path).toMatchObject(recorded);
}

export async function expectAnswers(cluster: Cluster, questions: readonly Question[]): Promise<void> {
  for (const [pod, script, answer] of questions)
    expect.soft(await sh(cluster, pod, script), `${pod}: ${script}`).toBe(answer);
}

/** Lists the pods that have failed, restarted or are not ready. */
export async function listUnhealthyPods(cluster: Cluster): Promise<string[]> {
  const pods = [...(await cluster.list("pods")), ...(await cluster.list("pods", { namespace: "limited" }))];
  return pods
    .filter(({ status }) => status?.phase !== "Succeeded")
    .filter(({ status }) => !status?.containerStatuses?.every(({ ready, restartCount }) => ready && restartCount === 0))
    .map(({ metadata }) => metadata.name);
}
