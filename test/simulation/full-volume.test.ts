/** The messages were recorded from the real programs on a small tmpfs, apart from those of MySQL. */
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import type { Attempt, ContainerConfig } from "../../containers/contract/index.js";
import { execute } from "./containers.js";
import { databases } from "./servers/sql/servers.js";

const NO_SPACE = "No space left on device";
const CAPACITY = 100_000;

/** A volume of a given capacity, and the containers that mount it one after another. */
function volume(path = "/data") {
  const { start, state } = databases();
  const limit = { bytes: CAPACITY };
  const source = { kind: "folder", folder: join(state, "volumes/data"), size: () => limit.bytes } as const;
  let stop = async (): Promise<unknown> => undefined;
  onTestFinished(async () => void (await stop()));
  async function run(image: string, config: Pick<ContainerConfig, "command" | "args"> = {}) {
    await stop();
    const refusals: Attempt[] = [];
    const { container, out, error } = start({
      image: `docker.io/library/${image}`,
      env: { POSTGRES_PASSWORD: "secret", MYSQL_ROOT_PASSWORD: "secret", MYSQL_PWD: "secret", MYSQL_DATABASE: "d" },
      mounts: [{ path, source }],
      onAttempt(report) {
        if (report.kind === "save" || report.kind === "file") refusals.push(report);
      },
      ...config,
    });
    stop = () => {
      container.kill();
      return container.exited;
    };
    await container.whenIdle();
    const sh = async (script: string): Promise<string> => {
      const { out, error } = await execute(container, ["sh", "-c", `exec 2>&1; ${script}`]);
      return (out + error).trim();
    };
    return { container, sh, refusals, log: () => out.text + error.text };
  }
  return { run, limit, fill: `cat /dev/zero > ${path}/.fill 2>/dev/null` };
}

const IDLE = { command: ["sleep", "1d"] };
const SOURCES = "cd /tmp; mkdir dir; seq 50000 > source; cp source dir/f; tar cf a.tar dir; echo a > /data/old";

describe("a write to a volume that is nearly full", () => {
  it("stores what fits", async () => {
    const { sh } = await volume().run("debian:12", IDLE);
    expect(await sh("echo 123 > /data/old; dd if=/dev/zero of=/data/fill bs=64k; wc -c < /data/fill")).toMatch(
      /^dd: error writing '\/data\/fill': No space left on device\n2\+0 records in\n1\+0 records out\n99996 bytes .*\n99996$/,
    );
  });

  it("continues after the stored part once there is room", async () => {
    const { sh } = await volume().run("bash:5", IDLE);
    const script = `head -c ${CAPACITY - 3} /dev/zero > /data/fill; { echo abcdef; rm /data/fill; echo XY; } > /data/a`;
    expect(await sh(`${script} 2>/dev/null; cat /data/a`)).toBe("abcXY");
  });

  it("stores what fits in a tmpfs", async () => {
    const { sh } = await volume().run("busybox:1.36", IDLE);
    expect(
      await sh("echo a > /dev/shm/a; dd if=/dev/zero of=/dev/shm/b bs=5M 2>/dev/null; echo b > /dev/shm/c"),
    ).toContain(NO_SPACE);
  });
});

describe("a command that writes to a full volume", () => {
  it.each([
    ["debian:12", "cat source source > /data/a", "cat: write error: …", 1],
    ["debian:12", "head -c 99999 source > /data/a", "head: error writing 'standard output': …", 1],
    ["debian:12", "tail -n 9999 source > /data/a", "tail: error writing 'standard output': …", 1],
    ["debian:12", "cp source /data/a", "cp: error writing '/data/a': …", 1],
    ["debian:12", "mv source /data/a || ! test -f source", "mv: error writing '/data/a': …", 1],
    ["debian:12", "tee /data/a copy < source > /dev/null || ! cmp source copy", "tee: /data/a: …", 1],
    ["debian:12", "tar cf /data/a dir", "tar: /data/a: Cannot write: …\ntar: Error is not recoverable: exiting now", 2],
    [
      "debian:12",
      "tar xf a.tar -C /data",
      "tar: dir/f: Cannot write: …\ntar: Exiting with failure status due to previous errors",
      2,
    ],
    ["debian:12", "sed 1q source > /data/a", "sed: couldn't flush stdout: …", 4],
    ["debian:12", "grep 1 source > /data/a", "grep: write error: …", 2],
    ["debian:12", "sort -o /data/a source", "sort: write failed: /data/a: …", 2],
    ["debian:12", "gzip /data/old || test -f /data/old.gz", "gzip: /data/old.gz: …", 1],
    ["debian:12", "seq 9 > /data/a", "seq: write error: …", 1],
    ["debian:12", "echo x > /data/a", "sh: 1: echo: echo: I/O error", 1],
    ["debian:12", "bash -c 'echo x > /data/a'", "bash: line 1: echo: write error: …", 1],
    ["busybox:1.36", "cat source > /data/a", "cat: write error: …", 1],
    ["busybox:1.36", "head -n1 source > /data/a", "head: standard output: …", 1],
    ["busybox:1.36", "cp source /data/a", "cp: write error: …", 1],
    ["busybox:1.36", "tar xf a.tar -C /data", "tar: write error: …", 1],
    [
      "busybox:1.36",
      "dd if=source of=/data/a bs=1M status=noxfer",
      "dd: error writing '/data/a': …\n0+1 records in\n0+0 records out",
      1,
    ],
    ["busybox:1.36", "echo x > /data/a", "sh: write error: …", 1],
  ])("in %s, reports the write of: %s", async (image, command, message, code) => {
    const { run, fill } = volume();
    const { sh } = await run(image, IDLE);
    expect(await sh(`${SOURCES}; ${fill}; ${command}; echo $?`)).toBe(`${message.replace("…", NO_SPACE)}\n${code}`);
  });

  it("keeps the file that sed -i could not replace", async () => {
    const { run, fill } = volume();
    const { sh } = await run("debian:12", IDLE);
    expect(await sh(`${SOURCES}; ${fill}; sed -i p /data/old; echo $?; ls /data; cat /data/old`)).toMatch(
      /^sed: couldn't flush \/data\/old\w+: No space left on device\n4\nold\na$/,
    );
  });

  it.each([
    "cat /dev/zero > /data/a",
    "cat /dev/zero > /data/a 2>&1",
    "dd if=/dev/zero of=/data/a",
    "cd /data; while :; do echo $(seq 999) >> a; done",
    "fallocate -l 1M /data/a",
  ])("records the file as evidence for: %s", async (script) => {
    const { container, refusals } = await volume().run("debian:12", { command: ["sh", "-ec", script] });
    expect(await container.exited).toBe(1);
    expect(refusals).toMatchObject([{ kind: "file", code: "ENOSPC", target: "/data/a", capacity: CAPACITY }]);
  });

  it.each(["truncate -s 5G /data/a", "truncate -s +5G /data/a", "dd if=/dev/zero of=/data/a bs=1M seek=5000 count=0"])(
    "says that a hole beyond the capacity is not simulated, and does not call the volume full: %s",
    async (script) => {
      const { sh, refusals } = await volume().run("debian:12", IDLE);
      expect(await sh(`${script}; echo $?`)).toMatch(/sparse file is not simulated by mockube.*\n1$/);
      expect(refusals).toEqual([]);
    },
  );
});

describe("tar", () => {
  it.each([
    ["debian:12", "ended"],
    ["busybox:1.36", ""],
  ])("in %s, ends before its input only if it is GNU's", async (image, output) => {
    const { container, sh } = await volume().run(image, IDLE);
    await sh(`${SOURCES}; { (cat a.tar; sleep 99) | { tar tf -; echo ended > end; }; } > /dev/null 2>&1 &`);
    await container.whenIdle();
    expect(await sh("cat /tmp/end 2>/dev/null")).toBe(output);
  });
});

const sql = (client: string) => ({
  setUp: `${client} "CREATE TABLE t (a TEXT)"`,
  write: `${client} "INSERT INTO t VALUES ('$(seq -s. 2000)')"`,
  count: `${client} "SELECT count(*) FROM t"`,
});

const SERVERS = [
  {
    image: "postgres:17",
    path: "/var/lib/postgresql/data",
    ...sql("psql -U postgres -qtAc"),
    refusal: /^ERROR: {2}could not extend file "[^"]+": No space left on device\nHINT: {2}Check free disk space.$/,
    atFirstStart: `initdb: error: could not write file "/var/lib/postgresql/data/PG_VERSION": ${NO_SPACE}`,
    atStart: `FATAL:  could not write lock file "postmaster.pid": ${NO_SPACE}`,
  },
  {
    image: "mysql:8.4",
    path: "/var/lib/mysql",
    ...sql("mysql d -Ne"),
    refusal: /ERROR 1114 \(HY000\) at line 1: The table 't' is full$/,
    atFirstStart: "Could not set the file size of './ibdata1'",
    atStart: "Could not set the file size of './ibtmp1'",
  },
  {
    image: "mariadb:11",
    path: "/var/lib/mysql",
    ...sql("mariadb d -Ne"),
    refusal: /ERROR 1114 \(HY000\) at line 1: The table 't' is full$/,
    atFirstStart: `(Errcode: 28 "${NO_SPACE}")`,
    atStart: `mariadbd: Error writing file './ddl_recovery.log' (Errcode: 28 "${NO_SPACE}")`,
  },
  {
    image: "mongo:7",
    path: "/data/db",
    setUp: ":",
    write: `mongosh --quiet --eval "db.c.insertOne({a: '$(seq -s. 2000)'})" > /dev/null`,
    count: "mongosh --quiet --eval 'db.c.countDocuments()'",
    refusal: /No space left on device/,
    atFirstStart: `/data/db/mongod.lock ${NO_SPACE}`,
    atStart: `/data/db/mongod.lock ${NO_SPACE}`,
  },
];

describe.each(SERVERS)("$image on a full volume", ({ image, path, setUp, write, count, ...messages }) => {
  it("refuses each write that fits only in part, and keeps every other", async () => {
    const { run, limit } = volume(path);
    let server = await run(image);
    await server.sh(setUp);
    let acknowledged = 0;
    let refused = 0;
    for (let free = 0; free < 60_000; free += 2500) {
      limit.bytes = Number(await server.sh(`cat $(find ${path} -type f) | wc -c`)) + free;
      const output = await server.sh(write);
      if (output === "") acknowledged++;
      else refused++;
      if (output !== "") expect(output).toMatch(messages.refusal);
      expect(server.refusals.at(-1)).toMatchObject({ kind: "save", code: output ? "ENOSPC" : undefined });
    }
    expect([acknowledged, refused]).not.toContain(0);
    server = await run(image);
    expect(await server.sh(count)).toBe(`${acknowledged}`);
  });

  it("does not start until there is room", async () => {
    const { run, limit, fill } = volume(path);
    const expectFailure = async (message: string): Promise<void> => {
      const { container, log, refusals } = await run(image);
      expect(log()).toContain(message);
      expect(await container.exited).not.toBe(0);
      expect(refusals.at(-1)).toMatchObject({ kind: "file", code: "ENOSPC", target: expect.stringContaining(path) });
    };
    limit.bytes = 0;
    await expectFailure(messages.atFirstStart);
    limit.bytes = CAPACITY;
    await (await run(image)).sh(`${setUp}; ${write}; ${fill}`);
    await expectFailure(messages.atStart);
    limit.bytes *= 2;
    expect(await (await run(image)).sh(count)).toBe("1");
  });
});

describe("PostgreSQL with too little room for its first statement", () => {
  it("reports that once, and still starts and accepts logins", async () => {
    const { run, limit } = volume("/var/lib/postgresql/data");
    limit.bytes = 9000;
    const create = `psql -U postgres -qtAc "CREATE TABLE t (a INT); INSERT INTO t VALUES (1); SELECT a FROM t"`;
    expect((await (await run("postgres:17")).sh(create)).match(/No space left/g)).toHaveLength(1);
    const { sh } = await run("postgres:17");
    expect(await sh("psql -U postgres -qtAc 'SELECT 1'")).toBe("1");
    limit.bytes = CAPACITY;
    expect(await sh(create)).toBe("1");
  });
});

describe("Redis on a full volume", () => {
  it("logs a snapshot's error as one of writing", async () => {
    const { run, fill } = volume();
    const { sh, log } = await run("redis:8");
    expect(await sh(`${fill}; redis-cli save`)).toBe("ERR");
    expect(log()).toContain(`# Write error while saving DB to the disk(fflush): ${NO_SPACE}`);
  });

  it("stays up until it can save its keys", async () => {
    const { run, fill } = volume();
    const { container, sh, log } = await run("redis:8");
    expect(await sh(`redis-cli set a 1; ${fill}; kill 1; redis-cli shutdown; redis-cli get a`)).toMatch(
      /^OK\nERR Errors trying to SHUTDOWN. Check logs.\n+1$/,
    );
    expect(log()).toContain("# Error trying to save the DB, can't exit.");
    await sh("rm /data/.fill; redis-cli shutdown");
    expect(await container.exited).toBe(0);
    expect(await (await run("redis:8")).sh("redis-cli get a")).toBe("1");
  });

  it.each(["force", "nosave"])("exits at SHUTDOWN %s", async (option) => {
    const { run, fill } = volume();
    const { container, sh } = await run("redis:8");
    await sh(`redis-cli set a 1; ${fill}; redis-cli shutdown ${option}`);
    expect(await container.exited).toBe(0);
  });

  it("cannot create its append-only file", async () => {
    const { run, limit } = volume();
    limit.bytes = 10;
    const { container, log, refusals } = await run("redis:8", { args: ["--appendonly", "yes"] });
    expect(log()).toContain(`# Write error writing append only file on disk: ${NO_SPACE}`);
    expect([await container.exited, refusals.at(-1)]).toMatchObject([1, { code: "ENOSPC" }]);
  });

  it("exits with appendfsync always, and keeps what it has acknowledged", async () => {
    const { run } = volume();
    const config = { args: ["--appendonly", "yes", "--appendfsync", "always"] };
    const { container, sh, log, refusals } = await run("redis:8", config);
    await sh("redis-cli set a 1; redis-cli set b $(seq -s. 30000)");
    expect([await container.exited, refusals.at(-1)]).toMatchObject([1, { kind: "file", code: "ENOSPC" }]);
    expect(log()).toContain("Can't recover from AOF write error when the AOF fsync policy is 'always'");
    expect(await (await run("redis:8", config)).sh("redis-cli mget a b")).toBe("1");
  });
});

describe("nginx on a full volume", () => {
  const withConfig = (fill: string, main: string) => ({
    command: [
      "sh",
      "-c",
      `${fill}; echo '${main} error_log stderr; events {} http { access_log /data/log; server { return 200 ok; } }' > /tmp/c; exec nginx -c /tmp/c -g 'daemon off;'`,
    ],
  });

  it("serves a request that it cannot log", async () => {
    const { run, fill } = volume();
    const { container, sh, log } = await run("nginx:1.27", withConfig(fill, ""));
    expect(await sh("curl -s localhost")).toBe("ok");
    await container.whenIdle();
    expect(log()).toMatch(
      /\[alert\] .* write\(\) to "\/data\/log" failed \(28: No space left on device\) while logging request/,
    );
  });

  it("does not start without its PID file", async () => {
    const { run, fill } = volume();
    const { container, log } = await run("nginx:1.27", withConfig(fill, "pid /data/pid;"));
    expect(log()).toContain(`[crit] pwrite() "/data/pid" failed (28: ${NO_SPACE})`);
    expect(await container.exited).toBe(1);
  });
});
