/**
 * Random writes, kills, network interruptions and promotions on three servers. MOCKUBE_SEED=7 repeats the steps of a
 * seed, and MOCKUBE_LONG=1 runs 300 seeds.
 */
import { expect, it } from "vitest";
import { longRunCount } from "../../../support/long.js";
import { random } from "../../random.js";
import { REPLICATING_IMAGES, topology } from "./topology.js";

const STEPS = 60;
const SEEDS = process.env.MOCKUBE_SEED
  ? [Number(process.env.MOCKUBE_SEED)]
  : Array.from({ length: longRunCount(300) || 4 }, (_, i) => i + 1);
const SCHEMA = `USE d; CREATE TABLE parent (id INT AUTO_INCREMENT PRIMARY KEY, n INT, token VARCHAR(40) UNIQUE);
  CREATE TABLE child (p INT, n DOUBLE, FOREIGN KEY (p) REFERENCES parent (id) ON DELETE CASCADE ON UPDATE CASCADE);
  CREATE TABLE ledger (id INT AUTO_INCREMENT PRIMARY KEY, step INT)`;
const DUMP = "USE d; SHOW TABLES; SELECT * FROM parent; SELECT * FROM child ORDER BY p, n; SELECT * FROM ledger";

function randomWrite(pick: (below: number) => number, step: number): string {
  const n = pick(3);
  const writes = [
    `INSERT INTO parent (n, token) VALUES (${n}, uuid()), (@@server_id, NULL)`,
    `INSERT IGNORE INTO parent (n, token) VALUES (0, '${n}'), (1, '${pick(9)}')`,
    `INSERT INTO child SELECT id, ${n} FROM parent`,
    `UPDATE parent SET n = n + 1 WHERE id % 3 = ${n}`,
    `UPDATE parent SET id = -id WHERE n = ${n}`,
    `UPDATE child SET n = rand() WHERE n = ${n}`,
    `DELETE FROM parent WHERE id % 5 = ${n}`,
    `DELETE FROM child WHERE n = ${n}`,
    "BEGIN; DELETE FROM parent; ROLLBACK",
    "BEGIN; INSERT INTO parent (n) VALUES (1); INSERT INTO child VALUES (last_insert_id(), 1); COMMIT",
    `ALTER TABLE parent ADD COLUMN c${step} INT DEFAULT ${n}`,
    `CREATE TABLE IF NOT EXISTS extra${n} (a INT); DROP TABLE IF EXISTS extra${pick(3)}`,
  ];
  return writes[pick(writes.length)];
}

it.each(SEEDS)("seed %i ends with identical tables, or a stopped replica that says why", async (seed) => {
  const pick = random(seed);
  const isolated = new Set<string>();
  const { member, follow, settle, clock } = topology(REPLICATING_IMAGES[seed % 2], {
    isAllowedByPolicy: (from: string, to: { address: string }) => from === to.address || !isolated.has(from),
  });
  const servers = [await member(1), await member(2), await member(3)];
  let primary = 0;
  /** The replica that was written to by mistake. */
  let diverged: number | undefined;
  const acknowledged: number[] = [];
  const replicas = () => [0, 1, 2].filter((index) => index !== primary);

  async function write(step: number): Promise<void> {
    const sql = `USE d; ${randomWrite(pick, step)}; INSERT INTO ledger (step) VALUES (${step})`;
    expect(await servers[primary].sql(sql), sql).toBe("");
    acknowledged.push(step);
  }

  async function catchUp(index: number): Promise<string | undefined> {
    isolated.delete(servers[index].address);
    return settle(servers[index], servers[primary]);
  }

  /** Only the promoted replica catches up. The other one may be far behind. */
  async function promote(index: number): Promise<void> {
    expect(await catchUp(index)).toBeUndefined();
    expect(await servers[index].sql("STOP REPLICA; RESET REPLICA ALL")).toBe("");
    primary = index;
    for (const other of replicas()) await follow(servers[other], servers[primary]);
  }

  await servers[primary].sql(SCHEMA);
  for (const index of replicas()) await follow(servers[index], servers[primary]);
  for (let step = 0; step < STEPS; step++) {
    const [action, index] = [pick(100), pick(3)];
    const isHealthyReplica = index !== primary && index !== diverged;
    if (action < 12) {
      await servers[index].stop();
      servers[index] = await member(index + 1);
    } else if (action < 22) isolated.add(servers[index].address);
    else if (action < 32) {
      isolated.delete(servers[index].address);
      await clock.advance(5000);
    } else if (action < 42 && isHealthyReplica) await promote(index);
    else if (action === 42 && isHealthyReplica && diverged === undefined) {
      expect(await catchUp(index)).toBeUndefined();
      await servers[index].sql("INSERT INTO d.ledger (step) VALUES (-1)");
      diverged = index;
    } else await write(step);
  }
  await write(STEPS);

  expect(await servers[primary].sql("SELECT step FROM d.ledger")).toBe(acknowledged.join("\n"));
  for (const index of replicas()) {
    const error = await catchUp(index);
    if (index === diverged) expect(error).toContain("on table d.ledger; Duplicate entry");
    else expect([error, await servers[index].sql(DUMP)]).toEqual([undefined, await servers[primary].sql(DUMP)]);
  }
});
