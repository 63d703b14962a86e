import { describe, expect, it, onTestFinished } from "vitest";
import { type Cluster, startCluster } from "../../../../cluster/index.js";

const ENV = ["MYSQL_ROOT_PASSWORD", "MYSQL_PWD", "POSTGRES_PASSWORD"].map((name) => ({ name, value: "secret" }));

async function startPod(name: string, container: object, spec: object = {}): Promise<Cluster> {
  const cluster = await startCluster({ clock: "manual" });
  onTestFinished(() => cluster.stop());
  const containers = [{ name: "db", env: ENV, ...container }];
  await cluster.apply(
    JSON.stringify({ apiVersion: "v1", kind: "Pod", metadata: { name }, spec: { containers, ...spec } }),
  );
  await cluster.time.advance(120_000);
  return cluster;
}

async function run(cluster: Cluster, pod: string, script: string): Promise<string> {
  return (await cluster.exec(`pod/${pod}`, ["sh", "-c", `(${script}) 2>&1 | cat`])).stdout.trim();
}

describe("a probe that gets the answer not simulated", () => {
  it.each([
    ["mysql:8.4", "--require-secure-transport", "mysql -h 127.0.0.1 -e 'SELECT 1' >/dev/null 2>&1"],
    ["mysql:8.4", "--skip-grant-tables", "mysqladmin --silent status"],
    ["mysql:8.4", "--skip-grant-tables", "mysqladmin --silent ping | grep -q alive"],
    [
      "mariadb:11",
      "--wsrep-on=ON",
      `[ "$(mariadb -Nse "SHOW STATUS LIKE 'wsrep_ready'" 2>/dev/null | cut -f2)" = ON ]`,
    ],
    ["postgres:16", "--shared-preload-libraries=pgaudit", "psql -U postgres -tAc 'SELECT 1' 2>/dev/null | grep -q 1"],
  ])("passes for %s %s: %s", async (image, flag, script) => {
    const probe = { exec: { command: ["sh", "-c", script] }, periodSeconds: 5 };
    const cluster = await startPod("db", { image, args: [flag], livenessProbe: probe, readinessProbe: probe });
    expect((await cluster.get("pod/db")).status?.containerStatuses).toMatchObject([{ ready: true, restartCount: 0 }]);
    expect(await run(cluster, "db", `${script} || echo failed`)).toBe("failed");
  });
});

it("a fork of PostgreSQL keeps the rules that the server had read, and refuses what is not simulated", async () => {
  const origin = await startPod(
    "db",
    {
      image: "postgres:16",
      args: ["--default-transaction-read-only=on"],
      volumeMounts: [{ name: "data", mountPath: "/var/lib/postgresql/data" }],
    },
    { volumes: [{ name: "data", emptyDir: {} }] },
  );
  await run(origin, "db", "echo local all all reject > $PGDATA/pg_hba.conf");
  const fork = await origin.fork();
  expect(await run(fork, "db", "psql -U postgres -c 'CREATE TABLE t ()'")).toContain(
    "default_transaction_read_only is not",
  );
  expect(await run(fork, "db", "kill -HUP 1; psql -U postgres -c 'SELECT 1'")).toContain("rejects connection");
});

describe("check of a MySQL server without a source", () => {
  const skippedClone = { initContainers: [{ name: "clone", image: "example.com/backup:1", command: ["clone-data"] }] };
  const warnings = async (cluster: Cluster) =>
    (await cluster.check()).findings.filter(({ code }) => code === "IncompleteData");

  it.each([
    ["db", "--super-read-only"],
    ["db-1", "--server-id=101"],
  ])("says that %s with %s does not replicate after a skipped step, until it gets one", async (name, flag) => {
    const cluster = await startPod(name, { image: "mysql:8.4", args: [flag] }, skippedClone);
    expect(await warnings(cluster)).toMatchObject([
      {
        message: expect.stringMatching(
          `^the database in pod ${name} does not replicate: it has no source\n.* in clone$`,
        ),
      },
    ]);
    expect(await run(cluster, name, `mysql -e "CHANGE REPLICATION SOURCE TO SOURCE_HOST='db-0'"`)).toBe("");
    expect(await warnings(cluster)).toEqual([]);
  });

  it.each([
    ["a primary", "db-0", "--server-id=100", skippedClone],
    ["a server whose steps have all run", "db-1", "--super-read-only", {}],
  ])("says nothing of %s", async (_title, name, flag, spec) => {
    expect(await warnings(await startPod(name, { image: "mysql:8.4", args: [flag] }, spec))).toEqual([]);
  });
});
