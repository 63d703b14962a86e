import { describe, expect, it } from "vitest";
import type { Mount } from "../../../../containers/contract/index.js";
import { cluster, execute } from "../../containers.js";

const IMAGE = "docker.io/bitnami/redis:7.2.4-debian-12-r16";
const [MAIN, REPLICA] = ["10.244.1.2", "10.244.1.3"];

const files = (path: string, content: Readonly<Record<string, string>>): Mount => ({
  path,
  source: {
    kind: "files",
    files: () => Object.entries(content).map(([name, text]) => ({ path: name, content: text, mode: 0o755 })),
  },
});

/** Charts bypass the image's entry point. Their scripts need bash, and a writable folder for the settings. */
const START = `#!/bin/bash
cd /opt/bitnami/redis || exit
cp mounted-etc/*.conf etc
password=$(< "$REDIS_PASSWORD_FILE")
flags=(--include "$PWD/etc/redis.conf")
for setting in requirepass masterauth; do flags+=("--$setting" "$password"); done
if [[ $REDIS_MASTER_HOST ]]; then flags+=(--replicaof "$REDIS_MASTER_HOST" "$REDIS_PORT"); fi
cd /
exec redis-server --port "$REDIS_PORT" "\${flags[@]}"
`;

describe("bitnami/redis", () => {
  it("starts a primary and a replica with a chart's start script", async () => {
    const { start } = cluster();
    const mounts = [
      files("/opt/bitnami/scripts/start-scripts", { "start.sh": START }),
      files("/opt/bitnami/redis/mounted-etc", { "redis.conf": "appendonly no\nmaxmemory 3mb\n" }),
      files("/secrets", { password: "secret" }),
    ];
    const env = { REDIS_PORT: "6379", REDIS_PASSWORD_FILE: "/secrets/password" };
    const command = ["/bin/bash", "-c", "/opt/bitnami/scripts/start-scripts/start.sh"];
    const main = start({ image: IMAGE, command, env, mounts, address: MAIN });
    await main.container.whenIdle();
    const replica = start({
      image: IMAGE,
      command,
      env: { ...env, REDIS_MASTER_HOST: MAIN },
      mounts,
      address: REPLICA,
    });
    await replica.container.whenIdle();
    const redisCli = async (line: string): Promise<string> =>
      (await execute(replica.container, ["sh", "-c", `REDISCLI_AUTH=secret redis-cli ${line}`])).out;
    expect(await redisCli("CONFIG GET maxmemory")).toBe("maxmemory\n3145728\n");
    expect(await redisCli("INFO replication")).toContain("master_link_status:up");
    for (const { container } of [main, replica]) container.kill();
  });
  it("starts standalone without a password only with ALLOW_EMPTY_PASSWORD", async () => {
    const { start } = cluster();
    const refused = start({ image: IMAGE });
    expect(await refused.container.exited).toBe(1);
    expect(refused.out.text).toContain("ERROR ==> The REDIS_PASSWORD environment variable is empty or not set.");
    const { container, out } = start({ image: IMAGE, env: { ALLOW_EMPTY_PASSWORD: "yes" } });
    await container.whenIdle();
    expect(out.text).toContain("Creating AOF base file");
    expect((await execute(container, ["ls", "/bitnami/redis/data"])).out).toBe("appendonlydir\n");
    container.kill();
  });
});
