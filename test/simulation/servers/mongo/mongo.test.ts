import { appendFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { toReference } from "../../../../api/machinery/image-reference.js";
import { cluster, execute, type Started, typed } from "../../containers.js";
import { startTimeOf } from "../../start-time.js";

const state = mkdtempSync(join(tmpdir(), "mongo-"));
afterAll(() => rmSync(state, { recursive: true }));

/** Servers with a volume each. Each has its own address. */
function servers(name: string) {
  const sandbox = cluster(state);
  const start = async (ordinal: number, ...args: readonly string[]): Promise<Started> => {
    const mounts = [
      { path: "/data/db", source: { kind: "folder", folder: join(state, "volumes", `${name}-${ordinal}`) } },
    ] as const;
    const address = `10.244.1.${ordinal + 2}`;
    const started = sandbox.start({
      image: "docker.io/library/mongo:7",
      address,
      hostname: address,
      args: ["mongod", "--bind_ip_all", ...args],
      mounts,
    });
    await started.container.whenIdle();
    return started;
  };
  /** Runs a command while time passes. */
  const run = async ({ container }: Started, command: readonly string[]): Promise<string> => {
    let isOver = false;
    const work = execute(container, command).finally(() => {
      isOver = true;
    });
    while (!isOver) {
      await new Promise((resolve) => setImmediate(resolve));
      if (!isOver) sandbox.clock.advance(10);
    }
    const { out, error } = await work;
    return (out + error).trimEnd();
  };
  const script = (server: Started, text: string): Promise<string> =>
    run(server, ["mongosh", "--quiet", "--eval", text]);
  /** Lets time pass, in steps in which the servers can answer each other. */
  const pass = async (ms: number, all: readonly Started[]): Promise<void> => {
    for (let i = 0; i < ms; i += 100) {
      sandbox.clock.advance(100);
      for (const { container } of all) await container.whenIdle();
    }
  };
  /** Sends invalid bytes and waits for the server to close the connection. */
  const disturb = async (address: string, text: string): Promise<void> => {
    const connection = await sandbox.containers.connect(address, 27_017);
    const closed = new Promise((resolve) => connection.once("close", resolve));
    connection.on("error", () => {}).resume();
    connection.write(text);
    await closed;
  };
  return { start, run, script, pass, disturb };
}

const MEMBERS = [0, 1, 2].map((_id) => `{ _id: ${_id}, host: "10.244.1.${_id + 2}:27017" }`).join();
const STATES = "rs.status().members.map(m => m.stateStr).join(' ')";

describe("mongo: a replica set", () => {
  it.each([0, 1])("keeps member %i when a forced configuration renames it", async (index) => {
    const { start, script, pass, run } = servers(`renamed-${index}`);
    const all = await Promise.all([0, 1, 2].map((i) => start(i, "--replSet", "rs0")));
    for (const member of all) await run(member, ["sh", "-c", `echo 10.244.1.${index + 2} alias >>/etc/hosts`]);
    await script(all[0], `rs.initiate({ _id: "rs0", members: [${MEMBERS}] })`);
    await pass(1000, all);
    await script(all[0], `c = rs.conf(); c.members[${index}].host = "alias"; rs.reconfig(c, { force: true })`);
    await pass(3000, all);
    await script(all[0], "db.cups.insertOne({})");
    for (const member of all)
      expect(await script(member, `${STATES} + " " + db.cups.count()`)).toBe("PRIMARY SECONDARY SECONDARY 1");
  });

  it("elects a primary, replicates its data and fails over", async () => {
    const { start, script, pass, run } = servers("set");
    const all = await Promise.all([0, 1, 2].map((i) => start(i, "--replSet", "rs0")));
    const [first, second, third] = all;
    expect(await script(first, "rs.status()")).toBe(
      "MongoServerError[NotYetInitialized]: no replset config has been received",
    );
    expect(await script(first, "db.users.insertOne({})")).toBe("MongoServerError[NotWritablePrimary]: not primary");
    expect(await script(first, `rs.initiate({ _id: "rs0", members: [${MEMBERS}] }).ok`)).toBe("1");
    await pass(1000, all);
    for (const member of all) expect(await script(member, STATES)).toBe("PRIMARY SECONDARY SECONDARY");
    expect(await script(first, "rs.isMaster().ismaster + ' ' + db.hello().primary")).toBe("true 10.244.1.2:27017");
    await script(first, "db.users.insertMany([{ _id: 1, name: 'Ann' }, { _id: 2, name: 'Bob' }])");
    expect(await script(third, "db.users.find()")).toBe("[ { _id: 1, name: 'Ann' }, { _id: 2, name: 'Bob' } ]");
    expect(await script(third, "db.users.insertOne({})")).toBe("MongoServerError[NotWritablePrimary]: not primary");
    expect(
      await run(third, [
        "mongosh",
        "mongodb://10.244.1.4,10.244.1.3/shop?replicaSet=rs0",
        "--eval",
        "db.hello().me + db",
      ]),
    ).toBe("10.244.1.2:27017shop");

    first.container.kill();
    await pass(7000, [second, third]);
    expect(await script(second, STATES)).toBe("(not reachable/healthy) SECONDARY SECONDARY");
    await pass(4000, [second, third]);
    expect(await script(third, STATES)).toBe("(not reachable/healthy) PRIMARY SECONDARY");
    await script(second, "db.users.deleteOne({ _id: 1 })");
    const back = await start(0, "--replSet", "rs0");
    await pass(1000, [second, third, back]);
    expect(await script(back, STATES)).toBe("SECONDARY PRIMARY SECONDARY");
    expect(await script(back, "db.users.find()")).toBe("[ { _id: 2, name: 'Bob' } ]");

    second.container.signal("TERM");
    await pass(1000, [third, back]);
    expect(await second.container.exited).toBe(0);
    expect(await script(third, STATES)).toBe("PRIMARY (not reachable/healthy) SECONDARY");
    for (const { container } of [third, back]) container.kill();
  });

  it("acknowledges no write without a majority, and says what its replies lack", async () => {
    const { start, script, pass } = servers("majority");
    const [first, second] = await Promise.all([0, 1].map((i) => start(i, "--replSet=rs0")));
    expect(await script(first, "rs.initiate()")).toMatch(/not simulated.*\$clusterTime/);
    expect(await script(first, "rs.add('10.244.1.3'); db.c.insertOne({}).acknowledged")).toBe("true");
    await pass(1000, [first, second]);
    second.container.kill();
    await pass(1000, [first]);
    expect(await script(first, "db.c.insertOne({})")).toContain("only 1 can be reached is not simulated");
    expect(await script(first, "db.c.insertOne({}, { writeConcern: { w: 1 } }); db.c.countDocuments()")).toBe("2");
    first.container.kill();
  });

  it("loses no member when two are added at the same time", async () => {
    const { start, script, run } = servers("race");
    const [first] = await Promise.all([0, 1, 2].map((i) => start(i, "--replSet=rs0")));
    await script(first, "rs.initiate()");
    const addBoth = `for i in 3 4; do mongosh --quiet --eval "rs.add('10.244.1.$i').ok" & done; wait`;
    expect(await run(first, ["sh", "-c", addBoth])).toBe("1\n1");
    expect(await script(first, "rs.conf().members.length")).toBe("3");
  });

  it("adds and removes members", async () => {
    const { start, script, pass } = servers("grown");
    const all = await Promise.all([0, 1, 2].map((i) => start(i, "--replSet=rs0")));
    const [first, second, third] = all;
    expect(await script(first, "rs.initiate()")).toContain("me: '10.244.1.2:27017',\n  ok: 1\n");
    expect(await script(first, "rs.initiate()")).toBe("MongoServerError[AlreadyInitialized]: already initialized");
    await script(first, "for (let i = 0; i < 3; i++) db.numbers.insertOne({ i })");
    expect(await script(first, "rs.add('10.244.1.3:27017').ok")).toBe("1");
    expect(await script(first, "rs.add({ host: '10.244.1.4', priority: 0 }).ok")).toBe("1");
    await pass(1000, all);
    expect(await script(third, "db.numbers.countDocuments()")).toBe("3");
    expect(await script(second, "rs.conf().members.map(m => [m._id, m.host, m.priority].join(' ')).join()")).toBe(
      "0 10.244.1.2:27017 1,1 10.244.1.3:27017 1,2 10.244.1.4:27017 0",
    );
    expect(await script(first, "db.hello().passives")).toBe("[ '10.244.1.4:27017' ]");
    expect(await script(first, "db.c.insertOne({}, { writeConcern: { w: 3 } }).acknowledged")).toBe("true");
    expect(await script(first, "db.c.insertOne({}, { writeConcern: { w: 4 } })")).toContain("not simulated");
    expect(await script(second, "rs.add('10.244.1.9')")).toMatch(
      /^MongoServerError\[NotWritablePrimary\]: New config is rejected/,
    );
    expect(await script(first, "rs.add('10.244.1.3')")).toMatch(
      /^MongoServerError\[InvalidReplicaSetConfig\]: Found two member configurations with same host field/,
    );
    expect(await script(first, "rs.stepDown().ok")).toBe("1");
    await pass(1000, all);
    expect(await script(first, STATES)).toBe("SECONDARY PRIMARY SECONDARY");
    expect(await script(second, "rs.remove('10.244.1.4:27017').ok")).toBe("1");
    await pass(1000, all);
    expect(await script(second, STATES)).toBe("SECONDARY PRIMARY");
    for (const { container } of all) container.kill();
  });

  it("starts members at once, because an option can make the server fail", () => {
    expect(
      startTimeOf(
        cluster().containers.classifyCommand(
          toReference("docker.io/library/mongo:7"),
          ["mongod", "--replSet", "rs0"],
          undefined,
        ),
      ),
    ).toBe("acts");
  });

  it("reads replSetName from a config file", async () => {
    const config = {
      path: "/etc/mongo",
      source: {
        kind: "files",
        files: () => [{ path: "mongod.conf", content: "replication:\n  replSetName: shop\n", mode: 0o644 }],
      },
    } as const;
    const server = cluster().start({
      image: "docker.io/library/mongo:7",
      hostname: "10.244.1.2",
      args: ["--config", "/etc/mongo/mongod.conf"],
      mounts: [config],
    });
    await server.container.whenIdle();
    expect((await execute(server.container, ["mongosh", "--eval", "rs.initiate(); rs.conf()._id"])).out).toBe("shop\n");
    server.container.kill();
    const other = cluster().start({ image: "docker.io/library/mongo:7", args: ["-f", "/nowhere"] });
    expect(await other.container.exited).toBe(2);
    expect(other.error.text).toContain("Error opening config file: No such file or directory\n");
  });

  it("rejects rs.initiate() with invalid or unreachable members", async () => {
    const { start, script } = servers("refused");
    const [first, other] = [await start(0, "--replSet", "rs0"), await start(1, "--replSet", "rs1")];
    const initiate = (set: string, ...hosts: readonly string[]): Promise<string> =>
      script(
        first,
        `rs.initiate({ _id: "${set}", members: [${hosts.map((host, i) => `{ _id: ${i}, host: "${host}" }`).join()}] })`,
      );
    expect(await initiate("rs1", "10.244.1.2")).toBe(
      "MongoServerError[InvalidReplicaSetConfig]: Attempting to initiate a replica set with name rs1, but command line reports rs0; rejecting",
    );
    expect(await initiate("rs0", "10.244.1.2", "10.244.1.9")).toMatch(
      /^MongoServerError\[NodeNotFound\]: replSetInitiate quorum check failed because not all proposed set members responded affirmatively: 10\.244\.1\.9:27017 failed with /,
    );
    expect(await initiate("rs0", "10.244.1.2", "10.244.1.3")).toContain(
      "Our set name of rs0 does not match the remote host's set name of rs1",
    );
    expect(await initiate("rs0", "10.244.1.3")).toContain("for replica set rs0 maps to this node");
    expect(await script(first, "rs.initiate({ _id: 'rs0', members: [{ host: 'a' }] })")).toContain(
      "BSON field 'MemberConfig._id' is missing but a required field",
    );
    for (const { container } of [first, other]) container.kill();
  });
});

const NO_CONSTRUCTOR =
  "MongoshUnimplementedError: the property 'constructor' is not simulated by mockube: run a real server (see --real-images in mockube up --help)";

/** Scripts, and what mongosh prints. */
const CASES: Readonly<Record<string, string>> = {
  "db.users.insertMany([{ _id: 1, name: 'Ann', age: 40 }, { _id: 2, name: \"Bob\", age: 30, tags: ['a', 'b'] }])":
    "{ acknowledged: true, insertedIds: { '0': 1, '1': 2 } }",
  "db.users.find({ age: { $gt: 35 } })": "[ { _id: 1, name: 'Ann', age: 40 } ]",
  "db.users.find({ tags: 'b' }).toArray().length": "1",
  "db.users.find().sort({ age: 1 }).limit(1).forEach(u => print(u.name + ' ' + u.age))": "Bob 30",
  "db.users.updateOne({ _id: 1 }, { $inc: { age: 1 }, $set: { 'home.city': 'Oslo' } }).modifiedCount": "1",
  "db.users.findOne({ 'home.city': 'Oslo' })": "{ _id: 1, name: 'Ann', age: 41, home: { city: 'Oslo' } }",
  "db.users.updateOne({ _id: 9 }, { $set: { a: 1 } }, { upsert: true }).upsertedCount": "1",
  "db.users.findOne({ _id: 10 })": "null",
  "db.users.insertOne({ _id: 1 })":
    "MongoServerError: E11000 duplicate key error collection: test.users index: _id_ dup key: { _id: 1 }",
  "db.users.deleteMany({ _id: { $in: [1, 9] } })": "{ acknowledged: true, deletedCount: 2 }",
  "db.getSiblingDB('shop').orders.drop(); db.getCollectionNames()": "[ 'users' ]",
  "db.users.aggregate([])":
    "MongoshUnimplementedError: test.users.aggregate() is not simulated by mockube: run a real server (see --real-images in mockube up --help)",
  "db.createRole({ role: 'a' })":
    "MongoshUnimplementedError: db.createRole() is not simulated by mockube: run a real server (see --real-images in mockube up --help)",
  "db.getMongo().setSecondaryOk(); db.getMongo().getDB('shop').getName()": "shop",
  "db.runCommand({ renameCollection: 'a' })":
    "MongoServerError[CommandNotFound]: the command 'renameCollection' is not simulated by mockube",
  "db.users.find({ $where: 'x' })": "MongoServerError[BadValue]: the operator $where is not simulated by mockube",
  "try { rs.status().ok } catch (e) { e.codeName }": "NoReplicationEnabled",
  "const all = [3, 4]; let sum = 0; for (const one of all) { sum += one; } sum": "7",
  "[1, 2].map(function (x) { return x > 1 ? 'big' : 'small'; }).join('-')": "small-big",
  "let n = 0; try { try { throw 'x' } finally { n = 1 } } catch (e) { n + e }": "1x",
  "let n = 0; function f() { try { return 1 } finally { n = 2 } }; f() + n": "3",
  "let n = 5; [n++, n--, n].join()": "5,6,5",
  "foo.bar()": "ReferenceError: foo is not defined",
  "db.users.findOne({ _id: 10 }).x": "TypeError: Cannot read properties of null (reading 'x')",
  "db.users.find(": "SyntaxError: Unexpected token: end of the script",
  "class A {}": "SyntaxError: 'class' in scripts is not simulated by mockube",
  "process.exit()": "ReferenceError: process is not simulated by mockube",
  "[].constructor": NO_CONSTRUCTOR,
  "({ a: 1 }).constructor": NO_CONSTRUCTOR,
  "'a'.constructor.constructor('return process')()": NO_CONSTRUCTOR,
  "const f = () => f(); f()": "RangeError: Maximum call stack size exceeded",
  "let s = 'ab'; while (true) { s += s; }": "RangeError: Invalid length",
};

describe("mongosh", () => {
  it("runs common scripts and reports unsimulated features", async () => {
    const { start, script } = servers("alone");
    const server = await start(0);
    const found: Record<string, string> = {};
    for (const text of Object.keys(CASES)) found[text] = await script(server, text);
    expect(found).toEqual(CASES);
    server.container.kill();
    appendFileSync(join(state, "volumes", "alone-0", "changes.json"), '{"id":"cut of');
    const again = await start(0);
    await script(again, "db.users.insertOne({ _id: 3 })");
    await script(again, "db.users.deleteOne({ _id: 3 })");
    expect(await script(again, "db.users.find()")).toBe("[ { _id: 2, name: 'Bob', age: 30, tags: [ 'a', 'b' ] } ]");
    again.container.kill();
  });

  it("runs an interactive session", async () => {
    const { start, script } = servers("typed");
    const server = await start(0, "--replSet", "rs0");
    await script(server, "rs.initiate()");
    expect(
      await typed(
        server.container,
        ["mongosh"],
        ["use shop", "db.items.insertOne({", "_id: 1 })", "", "nonsense", "exit"],
      ),
    ).toBe(
      [
        "rs0 [direct: primary] test> use shop\nswitched to db shop",
        "rs0 [direct: primary] shop> db.items.insertOne({",
        "... _id: 1 })\n{ acknowledged: true, insertedId: 1 }",
        "rs0 [direct: primary] shop> ",
        "rs0 [direct: primary] shop> nonsense\nReferenceError: nonsense is not defined",
        "rs0 [direct: primary] shop> exit\n",
      ].join("\n"),
    );
    server.container.kill();
  });

  it("reads a script from stdin and exits with its code", async () => {
    const { start, run, disturb } = servers("pipe");
    const server = await start(0);
    const lines =
      "use shop\\ndb.items.insertOne({\\n  _id: 1\\n})\\nshow collections\\nfoo\\ndb.items.countDocuments()\\n";
    expect(await run(server, ["sh", "-c", `printf '${lines}' | mongosh 2>&1`])).toBe(
      "switched to db shop\n{ acknowledged: true, insertedId: 1 }\nitems\nReferenceError: foo is not defined\n1",
    );
    const check = "if (db.adminCommand('ping').ok) { quit(3) } else { quit(2) }";
    expect(await run(server, ["sh", "-c", `mongosh --eval "${check}"; echo $?`])).toBe("3");
    expect(await run(server, ["mongosh", "--host", "10.244.1.77", "--eval", "1"])).toMatch(
      /^MongoNetworkError: connect E\w+ 10\.244\.1\.77:27017$/,
    );
    for (const text of ["GET / HTTP/1.1\n", "{}\n", '{"host":"a","to":"b"}\n', "\x10\x01\x00\x00"])
      await disturb("10.244.1.2", text);
    expect(await run(server, ["mongosh", "--eval", "db.hello().ok"])).toBe("1");
    server.container.kill();
  });
});

describe("mongosh: values", () => {
  it("compares NumberLong values numerically", async () => {
    const { start, script } = servers("long");
    const server = await start(0);
    await script(
      server,
      'db.c.insertMany([{ n: NumberLong(9) }, { n: NumberLong(10) }, { n: NumberLong("9007199254740993") }])',
    );
    const count = (filter: string): Promise<string> => script(server, `db.c.countDocuments({ n: ${filter} })`);
    expect(await count("{ $gt: NumberLong(9) }")).toBe("2");
    expect(await count('{ $gt: NumberLong("9007199254740992") }')).toBe("1");
    expect(await count("{ $lt: 9.5 }")).toBe("1");
    expect(await count("10")).toBe("1");
  });
  it("stops every() at the first item that fails", async () => {
    const { start, script } = servers("every");
    expect(await script(await start(0), "[1, 2].every(n => print(n))")).toBe("1\nfalse");
  });
});
