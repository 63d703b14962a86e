import { createHash } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { pod, start as startCluster } from "../../../diagnosis/support.js";
import { mountFiles, SERVER_ADDRESS, serverOnVolume } from "../restarts.js";

const NOT_SIMULATED = "not simulated by mockube";
const CLIENT = { address: "10.244.1.3", command: ["sleep", "infinity"] };

async function startWith(config: string, files = {}, image = "redis:7.4") {
  const volume = serverOnVolume("/data");
  const mounts = [mountFiles("/conf", { "redis.conf": config, ...files })];
  return { volume, ...(await volume.start(image, { args: ["/conf/redis.conf"], mounts })) };
}
const as = (user: string, password: string): string => `redis-cli --no-auth-warning --user ${user} --pass ${password}`;

describe("Redis's users", () => {
  const hash = createHash("sha256").update("secret").digest("hex");
  const USERS = `user default off\nuser app on >secret ~* &* +@all -flushall\nuser hashed on #${hash} allkeys +get\n`;

  it.each([
    ["its configuration", USERS, {}],
    ["an ACL file", "aclfile /conf/users", { users: USERS }],
  ])("come from %s", async (_, config, files) => {
    const { sh, log } = await startWith(config, files);
    expect(await sh("redis-cli set a 1")).toBe("NOAUTH Authentication required.");
    expect(await sh(`${as("app", "wrong")} set a 1`)).toMatch(/^NOAUTH.*WRONGPASS/s);
    expect(await sh(`${as("default", "any")} set a 1`)).toMatch(/^NOAUTH.*WRONGPASS/s);
    expect(await sh(`${as("app", "secret")} set a 2`)).toBe("OK");
    expect(await sh(`${as("app", "secret")} flushall`)).toBe(
      "NOPERM User app has no permissions to run the 'flushall' command",
    );
    expect(await sh(`${as("hashed", "secret")} del a`)).toMatch(/^NOPERM/);
    expect(await sh(`${as("hashed", "secret")} get a`)).toBe("2");
    expect(log()).not.toContain(NOT_SIMULATED);
  });

  it("override requirepass, until CONFIG SET changes it", async () => {
    const { sh } = await startWith("requirepass old\naclfile /conf/users", { users: "" });
    expect(await sh("redis-cli config set requirepass new")).toBe("OK");
    expect(await sh(`redis-cli ping; ${as("default", "new")} ping`)).toMatch(/^NOAUTH.*PONG$/s);
  });

  it("let a replica log in", async () => {
    const { sh, volume } = await startWith(
      "user default off\nuser copy on >pw +psync +replconf +ping\nuser a on >b ~* +@all",
    );
    await sh(`${as("a", "b")} set a 1`);
    const args = ["--replicaof", SERVER_ADDRESS, "6379", "--masteruser", "copy", "--masterauth", "pw"];
    const replica = await volume.startOther("redis:7.4", { address: "10.244.1.3", args });
    expect(await replica.sh("redis-cli get a")).toBe("1");
  });
});

describe("Redis's settings", () => {
  it("renames and disables commands, but still replays them from the AOF", async () => {
    const { start } = serverOnVolume("/data");
    const args = ["--appendonly yes", '--rename-command FLUSHALL ""', "--rename-command set put"];
    const { sh } = await start("redis:7.4", { args });
    expect(await sh("redis-cli flushall")).toMatch(/^ERR unknown command 'flushall'/);
    expect(await sh("printf 'multi\\nput a 1\\nexec\\n' | redis-cli")).toBe("OK\nQUEUED\nOK");
    expect(await sh("printf 'multi\\nput a 2\\nset a 3\\nexec\\n' | redis-cli")).toContain("EXECABORT");
    expect(await (await start("redis:7.4", { args })).sh("redis-cli get a")).toBe("1");
  });

  it.each([
    ["redis:7.4", "", /^DENIED Redis is running in protected mode/],
    ["redis:7.4", "bind 0.0.0.0", /^DENIED/],
    ["redis:6.2", "bind 0.0.0.0", /^PONG/],
    ["redis:7.4", "requirepass a", /^NOAUTH/],
  ])("applies protected mode in %s with '%s'", async (image, line, reply) => {
    const { volume } = await startWith(`protected-mode yes\n${line}`, {}, image);
    const client = await volume.startOther(image, CLIENT);
    expect(await client.sh(`redis-cli -h ${SERVER_ADDRESS} ping`)).toMatch(reply);
  });

  it("lets a local client turn protected mode off", async () => {
    const { volume, sh } = await startWith("protected-mode yes");
    expect(await sh("redis-cli config set protected-mode no")).toBe("OK");
    expect(await (await volume.startOther("redis:7.4", CLIENT)).sh(`redis-cli -h ${SERVER_ADDRESS} ping`)).toBe("PONG");
  });

  it("accepts writes only with min-replicas-to-write replicas", async () => {
    const { sh, volume } = await startWith("min-replicas-to-write 1");
    expect(await sh("redis-cli set a 1")).toBe("NOREPLICAS Not enough good replicas to write.");
    await volume.startOther("redis:7.4", { address: "10.244.1.3", args: ["--replicaof", SERVER_ADDRESS, "6379"] });
    expect(await sh("redis-cli set a 1")).toBe("OK");
  });

  it("refuses a truncated AOF if told so", async () => {
    const { start, folder } = serverOnVolume("/data");
    writeFileSync(join(folder, "appendonly.aof"), "*1\r\n$3\r\nab");
    const { container, log } = await start("redis:6.2", { args: ["--appendonly yes", "--aof-load-truncated no"] });
    expect(log()).toContain("Unexpected end of file reading the append only file");
    expect(await container.exited).toBe(1);
  });

  it("serves no stale data if told so", async () => {
    const { sh } = await startWith("replicaof 127.0.0.1 1\nreplica-serve-stale-data no");
    expect(await sh("redis-cli get a; redis-cli echo b")).toMatch(/^MASTERDOWN .*\s+b$/);
  });

  it("returns at once with daemonize", async () => {
    const { start } = serverOnVolume("/data");
    expect(await (await start("redis:7.4", { args: ["--daemonize", "yes"] })).container.exited).toBe(0);
    expect(await (await start("redis:7.4", CLIENT)).sh("redis-server --daemonize yes; redis-cli ping")).toMatch(
      /PONG$/,
    );
  });

  it.each([
    ["user default on nopass ~* +@all -@write", "set a 1", "the ACL rule -@write"],
    ["user default on nopass ~app:* +@all", "get a", "limiting a user's keys"],
    ["user default on nopass ~* +@all", "publish a b", "limiting a user's channels"],
    ["user a on (+get ~a)", "ping", "a rule of the user a"],
    ["notify-keyspace-events KEA", "psubscribe '__key*'", "notify-keyspace-events"],
    ["loadmodule /conf/redis.conf", "graph.query a b", "a command of a module"],
    ["tls-replication yes\nreplicaof 127.0.0.1 1", "get a", "tls-replication"],
    ["tls-cluster yes\ncluster-enabled yes", "cluster info", "tls-cluster"],
  ])("refuses what '%s' governs", async (config, command, what) => {
    expect(await (await startWith(config)).sh(`redis-cli ${command}`)).toContain(`${what} is ${NOT_SIMULATED}`);
  });

  it.each([
    ["aclfile /conf/missing", "Error loading ACLs, opening file '/conf/missing': No such file or directory"],
    ["aclfile /conf/redis.conf", "/conf/redis.conf:1 should start with user keyword"],
    ["aclfile /conf/redis.conf\nuser a on", "setting an ACL file path is invalid"],
    ['rename-command nothing ""', "No such command in rename-command"],
    ["rename-command get set", "Target command name already exists"],
    ["loadmodule /conf/a.so", "Can't load module from /conf/a.so: server aborting"],
    ["tls-port 6380", "Failed to configure TLS"],
    ["bind 10.9.9.9", "bind: Cannot assign requested address"],
    ["logfile /var/log/redis/redis.log", "Can't open the log file: No such file or directory"],
    ["appendonly maybe", "argument must be 'yes' or 'no'"],
    ["maxmemory 1Gi", "argument must be a memory value"],
    ["lookahead 16", "Bad directive"],
  ])("does not start with '%s'", async (config, error) => {
    const { container, log } = await startWith(config);
    expect(log()).toContain(error);
    expect(await container.exited).toBe(1);
  });

  it("keeps a pod ready whose probes get 'not simulated', and keeps its users in a fork", async () => {
    const cluster = await startCluster();
    const probe = { exec: { command: ["sh", "-c", '[ "$(redis-cli ping)" = PONG ] || exit 1'] }, periodSeconds: 1 };
    const args = ["--user default on nopass +@read", "--user app on >pw ~* +@all"];
    const containers = [{ name: "db", image: "redis:7.4", args, livenessProbe: probe, readinessProbe: probe }];
    await cluster.apply({ apiVersion: "v1", kind: "Pod", metadata: { name: "db" }, spec: { containers } });
    await cluster.wait("pod/db", "ready");
    await using fork = await cluster.fork();
    const { stdout } = await fork.exec("pod/db", ["sh", "-c", `${as("app", "pw")} ping; redis-cli ping; true`]);
    expect(stdout).toMatch(/^PONG\n.*not simulated/);
  });
});

describe("the variables of bitnami/redis", () => {
  const OPEN = { ALLOW_EMPTY_PASSWORD: "true" };
  const mounts = [mountFiles("/conf", { password: "secret\n", users: "user default off" })];
  const mounted = (name: string) => [mountFiles("/opt/bitnami/redis/mounted-etc", { [name]: "requirepass other" })];

  it.each([
    [{ env: { REDIS_PASSWORD_FILE: "/conf/password" }, mounts }, `${as("default", "secret")} ping`, /^PONG/],
    [{ env: { ...OPEN, REDIS_DISABLE_COMMANDS: "FLUSHDB,FLUSHALL" } }, "redis-cli flushall", /^ERR unknown command/],
    [{ env: { ...OPEN, REDIS_ACLFILE: "/conf/users" }, mounts }, "redis-cli ping", /^NOAUTH/],
    [{ env: { ...OPEN, REDIS_EXTRA_FLAGS: "--requirepass a" } }, "redis-cli ping", /^NOAUTH/],
    [{ env: { ...OPEN, REDIS_ALLOW_REMOTE_CONNECTIONS: "no" } }, `redis-cli -h ${SERVER_ADDRESS} ping`, /refused/],
    [{ env: OPEN, mounts: mounted("overrides.conf") }, "redis-cli ping", /^NOAUTH/],
    [{ env: { REDIS_PASSWORD: "unused" }, mounts: mounted("redis.conf") }, `${as("default", "other")} ping`, /^PONG/],
  ])("take effect: %j", async (config, command, reply) => {
    const { sh } = await serverOnVolume("/data").start("bitnami/redis:7.4", config);
    expect(await sh(command)).toMatch(reply);
  });

  it("make a placeholder of a replica that would ask Sentinel for its master", async () => {
    const cluster = await startCluster();
    const variables = { ...OPEN, REDIS_REPLICATION_MODE: "replica", REDIS_SENTINEL_HOST: "sentinel" };
    const env = Object.entries(variables).map(([name, value]) => ({ name, value }));
    await cluster.apply(pod("db", { image: "bitnami/redis:7.4", env, readinessProbe: { tcpSocket: { port: 6379 } } }));
    await cluster.wait("pod/db", "ready");
    expect(await cluster.logs("pod/db")).toContain(`REDIS_SENTINEL_HOST is ${NOT_SIMULATED}`);
  });

  it("close the plain port for TLS", async () => {
    const files = Object.fromEntries(["CERT", "KEY", "CA"].map((name) => [`REDIS_TLS_${name}_FILE`, "/conf/users"]));
    const env = { ...OPEN, ...files, REDIS_TLS_ENABLED: "yes" };
    const { sh } = await serverOnVolume("/data").start("bitnami/redis:7.4", { env, mounts });
    expect(await sh("redis-cli ping")).toContain(NOT_SIMULATED);
  });
});
