import { expect, it } from "vitest";
import { expectAnswers, listUnhealthyPods, mysql, type Question, startAt } from "./contents.js";
import { unpackState } from "./samples.js";

const PSQL = "psql -U postgres -qtA -c 'select n from t' -c 'show server_version' | cut -d. -f1";
const REDIS = "redis-cli get n; redis-cli info server | grep redis_version | cut -d. -f1";

const QUESTIONS: readonly Question[] = [
  ["postgres-default", PSQL, "7 15"],
  ["postgres-pgdata", PSQL, "7 13"],
  ["mysql", `${mysql("mysql")} 'select n from d.t; select version()' | cut -d. -f1`, "7 5"],
  ["mariadb", `${mysql("mariadb")} 'select n from d.t; select version()' | cut -d. -f1`, "7 10"],
  ["mongo", "mongo --quiet --eval 'print(db.t.findOne()._id); print(db.version())' | cut -d. -f1", "7 4"],
  ["redis-rdb", REDIS, "7 redis_version:6"],
  ["redis-aof", REDIS, "7 redis_version:6"],
];

it("opens the data that 1.11.0 wrote for images with a tag and a digest, also after the digest is removed", async () => {
  const { state, record } = await unpackState("digests");
  const cluster = await startAt(record, { state });
  await cluster.time.advance(60_000);
  await expectAnswers(cluster, QUESTIONS);
  expect(await listUnhealthyPods(cluster)).toEqual([]);

  const fork = await cluster.fork();
  await expectAnswers(fork, QUESTIONS).finally(() => fork.stop());
  await cluster.stop();

  const restarted = await startAt(record, { state });
  await restarted.time.advance(120_000);
  await expectAnswers(restarted, QUESTIONS);

  for (const [name] of QUESTIONS) {
    const [{ image = "" }] = (await restarted.get(`pod/${name}`)).spec.containers;
    await restarted.patch(`pod/${name}`, { spec: { containers: [{ name: "server", image: image.split("@")[0] }] } });
  }
  await restarted.time.advance(120_000);
  await expectAnswers(restarted, QUESTIONS);
});
