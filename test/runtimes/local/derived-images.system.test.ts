import { readFileSync } from "node:fs";
import { describe, expect, it, onTestFinished } from "vitest";
import { saveProgramsConfig } from "../../../cluster/copies/kept/local-programs.js";
import type { Cluster } from "../../../cluster/index.js";
import { scratch } from "../../storage/helpers.js";
import { hasNamespaces } from "../../support/tools.js";
import { pod, probed, start, startPod, workload } from "../fixtures.js";
import { envOf, RELEASES } from "./machine-servers.js";

const run = async (cluster: Cluster, name: string, text: string): Promise<string> => {
  const { stdout, stderr } = await cluster.exec(`pod/${name}`, ["sh", "-c", text]);
  return (stdout + stderr).trim();
};
const probe = (port: number) => ({ readinessProbe: { tcpSocket: { port }, periodSeconds: 1 } });

/** Unpacks a file of another user, as the tar of `kubectl cp` does. */
const UNPACK = "cd /tmp; mkdir in; echo tea >a; tar -cf - --owner=:4321 a | tar -xmf - -C in && cat in/a";

describe.skipIf(!hasNamespaces())("a mapping's env", () => {
  const env = { PORT: "8080", TEA: "sencha", TOKEN: "hunter2" };

  it.for(["pod", "host"] as const)("reaches the process and its commands on the %s's network", async (network) => {
    const command = [
      process.execPath,
      "-e",
      "console.log(process.env.TEA, process.env.TOKEN); setInterval(() => {}, 1e6)",
    ];
    const { cluster } = await start({ command, env, network });
    const readinessProbe = { exec: { command: ["sh", "-c", '[ "$TOKEN" = hunter2 ]'] }, periodSeconds: 1 };
    await startPod(cluster, "app", { ...envOf({ TEA: "assam" }), readinessProbe });
    await expect.poll(() => cluster.logs("pod/app")).toBe("assam hunter2\n");
    expect(await run(cluster, "app", "echo $TEA $TOKEN")).toBe("assam hunter2");
    expect(JSON.stringify(await cluster.why("pod/app"))).not.toContain("hunter2");
  });

  it("leaves the values out of a saved cluster's config file", async () => {
    const folder = scratch();
    onTestFinished(folder.remove);
    const file = await saveProgramsConfig(folder.path(""), [{ image: "redis", env }]);
    expect(JSON.parse(readFileSync(file!, "utf8")).run[0].env).toEqual({ PORT: null, TEA: null, TOKEN: null });
  });

  it("lets a container's root unpack the files of other users", async () => {
    const { cluster } = await start();
    await startPod(cluster, "app", { ...probed(), securityContext: { runAsUser: 0 } });
    expect(await run(cluster, "app", UNPACK)).toBe("tea");
  });
});

describe.skipIf(!RELEASES.postgres)("server: postgres", () => {
  it("runs an image of the user's own version on its claim, and reports a derived image whose data is on none", async () => {
    const env = { POSTGRES_PASSWORD: "tea", POSTGRES_DB: "shop", POSTGRES_INITDB_ARGS: "--no-sync" };
    const { cluster, notices } = await start({}, { run: [{ image: "shop-db", server: "postgres", env }] });
    const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
    await cluster.apply({ apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "data" }, spec });
    const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data" } }];
    const mountAt = (mountPath: string) => ({ volumeMounts: [{ name: "data", mountPath }] });
    const fields = { image: "example.com/shop-db:19.2", ...probe(5432), ...mountAt("/var/lib/postgresql/data") };
    await startPod(cluster, "db", fields, { volumes });
    const query = (sql: string) => run(cluster, "db", `psql -U postgres shop -Atc '${sql}'`);
    expect(await query("SHOW data_directory")).toBe("/var/lib/postgresql/data");
    expect(await query("CREATE EXTENSION oolong")).toMatch(/^ERROR: .*oolong/);
    expect(notices).toEqual([]);

    await cluster.apply(pod("lost", { ...fields, image: "shop-db:0.8.0-pg16", ...mountAt("/data") }, { volumes }));
    await expect
      .poll(async () => JSON.stringify(await cluster.check()))
      .toContain("the data directory /var/lib/postgresql/data of container main is not on its claim");
  });
});

describe.skipIf(!RELEASES.redis)("server: redis", () => {
  it("keeps the keys in a fork, and lets tar unpack the files of other users", async () => {
    const { cluster } = await start({}, { run: [{ image: "shop-cache", server: "redis" }] });
    await startPod(cluster, "cache", { image: "example.com/shop-cache:1", ...probe(6379) });
    expect(await run(cluster, "cache", UNPACK)).toBe("tea");
    await run(cluster, "cache", "redis-cli set tea sencha");
    const fork = await cluster.fork();
    onTestFinished(() => fork.stop());
    await expect.poll(() => run(fork, "cache", "redis-cli get tea")).toBe("sencha");
  });

  it("fails over with three sentinels", async () => {
    const { cluster } = await start({}, { run: [{ image: "redis" }] });
    const server = (...args: string[]) => ({
      image: "redis",
      args: ["--repl-diskless-sync-delay", "0", ...args],
      ...probe(6379),
    });
    const primary = await startPod(cluster, "primary", server());
    const replica = await startPod(cluster, "replica", server("--replicaof", primary, "6379"));
    expect(await run(cluster, "primary", "printf 'set tea sencha\\nwait 1 0\\n' | redis-cli")).toBe("OK\n1");
    const config = `sentinel monitor shop ${primary} 6379 2\nsentinel down-after-milliseconds shop 2000\nsentinel failover-timeout shop 2000`;
    const command = ["sh", "-c", 'echo "$0" >s.conf; exec redis-sentinel s.conf', config];
    await cluster.apply(
      workload(
        "StatefulSet",
        "watch",
        { image: "redis", command, ...probe(26379) },
        { replicas: 3, podManagementPolicy: "Parallel" },
      ),
    );
    await cluster.wait("statefulset/watch", "ready");
    for (const name of ["watch-0", "watch-1", "watch-2"])
      await expect.poll(() => run(cluster, name, "redis-cli -p 26379 info sentinel")).toContain("slaves=1,sentinels=3");

    await cluster.delete("pod/primary");
    const findPrimary = () => run(cluster, "watch-0", "redis-cli -p 26379 sentinel get-master-addr-by-name shop");
    await expect.poll(findPrimary, { timeout: 60_000 }).toBe(`${replica}\n6379`);
    expect(await run(cluster, "replica", "redis-cli set milk oat; redis-cli get tea")).toBe("OK\nsencha");
  });
});
