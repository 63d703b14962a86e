import { describe, expect, it } from "vitest";
import { readRecording } from "../../../../scripts/compare/recording.js";
import { isRefused, type RecordedStep } from "../../../../scripts/mongo-compare/session.js";
import { runSimulated } from "../../../../scripts/mongo-compare/simulated.js";
import { cluster, execute } from "../../containers.js";

const IMAGE = "mongo:8.0";

describe("mongo: the recording of scripts/mongo-compare", () => {
  const cases = readRecording<RecordedStep[]>(new URL("recording.jsonl", import.meta.url));
  it.each(cases.map((steps, index) => ({ seed: index + 1, steps })))(
    "gives the real results for seed $seed",
    async ({ steps }) => {
      const results = await runSimulated(
        IMAGE,
        steps.map(({ step }) => step),
      );
      for (const [index, { step, real }] of steps.entries()) {
        const refusal = { output: expect.stringContaining("not simulated"), data: results[index - 1]?.data ?? "" };
        expect(results[index], step).toEqual(real ?? refusal);
      }
    },
  );
});

describe("mongo: input that is invalid or not simulated", () => {
  const FIXTURE = "db.c.insertMany([{ _id: 1, n: 1 }, { _id: 2, n: 2, tags: ['a', 'b'] }])";

  it.each([
    "db.c.updateMany({}, { $set: { 'tags.0': 'z' } })",
    "db.c.updateMany({}, [{ $set: { ok: true } }])",
    "db.c.deleteMany(1)",
    "db.c.deleteMany({ n: () => 1 })",
    "db.c.deleteMany({}, { collation: { locale: 'en' } })",
    "db.c.insertOne({}, {}, {})",
    "db.none.find({ n: { $size: 1 } })",
    "db.c.find({ n: { $in: 1 } }).sort({ n: 0 })",
    "db.createCollection('d', { validator: { n: 1 } })",
    "db.runCommand({ delete: 'c', deletes: [{ q: {}, limit: 1 }, { q: { $where: '1' }, limit: 1 }] })",
    "try { db.c.createIndex({ n: 1 }) } catch (e) {}",
    "if (/a/.test('b')) {\ndb.c.drop()\n}",
    "var n = Math.abs(1)\ndb.c.insertOne({ n })",
    "db.serverStatus().connections",
    "db.hello().topologyVersion",
  ])("refuses %j, and changes nothing", async (step) => {
    const [before, after] = await runSimulated(IMAGE, [FIXTURE, step]);
    expect(isRefused(after), after.output).toBe(true);
    expect(after.data).toBe(before.data);
  });

  it.each([
    ["db.c.updateOne({}, { age: 31 })", "Update document requires atomic operators"],
    ["db.c.deleteMany()", "Missing required argument"],
    ["db.c.deleteMany({ n: undefined })", "deletedCount: 0"],
    ["db.c.updateOne({ _id: 1, n: 5 }, { $set: { a: 1 } }, { upsert: true })", "E11000"],
    ["rs.stepDown()", "No electable secondaries"],
    ["rs.stepDown(5)", "stepdown period must be longer"],
    ["c = rs.conf(); c.members[0].hidden = true; rs.reconfig(c)", "priority must be 0 when hidden=true"],
    ["c = rs.conf(); c.members[0].secondaryDelaySecs = 5; rs.reconfig(c)", "not simulated"],
    ["db.runCommand({ replSetGetStatus: 1 })", "may only be run against the admin database"],
  ])("answers %j with %j in a replica set", async (step, message) => {
    const [before, after] = await runSimulated(IMAGE, [FIXTURE, step], true);
    expect(after).toEqual({ output: expect.stringContaining(message), data: before.data });
  });

  it.each([
    ["{ n: { $in: 1 } }, { $set: { a: 1 } }", "$in needs an array"],
    ["{}, { $inc: { a: 'one' } }", "Cannot increment"],
  ])("creates the collection for an upsert with the invalid arguments %s", async (args, message) => {
    const [result] = await runSimulated(IMAGE, [`db.fresh.updateOne(${args}, { upsert: true })`]);
    expect(result).toEqual({ output: expect.stringContaining(message), data: "fresh" });
  });
});

describe("mongo: the shells", () => {
  it.each([
    ["8.0", "echo 'print(3); 4' >/tmp/init; mongosh test --eval 1 --eval 2 /tmp/init", "2\n3\n"],
    ["8.0", String.raw`printf '\357\273\277// a\r\nprint(1)\r\n// b' >/tmp/a.js; mongosh /tmp/a.js`, "1\n"],
    [
      "8.0",
      String.raw`printf 'for (i = 0; i < 21; i++) db.c.insertOne({ i })\ndb.c.find().sort({ _id: 1 }).map(d => d.i)\nit' | mongosh | tail -2`,
      'Type "it" for more\n[ 20 ]\n',
    ],
    ["8.0", "echo 'function greet() { function inner() {} }' | mongosh", "[Function: greet]\n"],
    ["4.4", "echo 'function greet() {}' | mongo", ""],
    [
      "4.4",
      "mongo --eval 'rs.slaveOk(); db.getMongo().setSlaveOk(); db.c.insert({ n: 7 }); tojson(db.c.find().map(d => d.n)[0])'",
      "7\n",
    ],
  ])("runs in mongo:%s: %s", async (tag, line, out) => {
    const { container } = cluster().start({ image: `docker.io/library/mongo:${tag}` });
    await container.whenIdle();
    expect(await execute(container, ["sh", "-c", line])).toEqual({ code: 0, out, error: "" });
    container.kill();
  });
});
