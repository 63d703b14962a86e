import { readFileSync } from "node:fs";
import { expect, it, onTestFinished } from "vitest";
import { type Cluster, startCluster } from "../../../../cluster/index.js";

const MANIFESTS = ["mysql", "client"].map((name) => readFileSync(`examples/mysql/${name}.yaml`, "utf8")).join("---\n");

async function sql(cluster: Cluster, pod: string, text: string): Promise<string> {
  const { stdout, stderr } = await cluster.exec(`pod/${pod}`, [
    "sh",
    "-c",
    'MYSQL_PWD=sunflower mysql -Ne "$0" 2>&1 | cat',
    text,
  ]);
  return (stdout + stderr).trim();
}

it("a fork gets the rows of a replicated MySQL, and then has its own", async () => {
  const origin = await startCluster({ environment: "kind" });
  onTestFinished(() => origin.stop());
  await origin.apply(MANIFESTS);
  await origin.wait("statefulset/mysql", "ready", { timeoutMs: 60_000 });
  await sql(origin, "mysql-0", "CREATE DATABASE d; CREATE TABLE d.t (a TEXT); INSERT INTO d.t VALUES ('shared')");
  const fork = await origin.fork();
  await expect.poll(() => sql(fork, "mysql-0", "SELECT a FROM d.t")).toBe("shared");
  await sql(fork, "mysql-0", "INSERT INTO d.t VALUES ('fork')");
  await expect.poll(() => sql(fork, "mysql-2", "SELECT a FROM d.t")).toBe("shared\nfork");
  await expect.poll(() => sql(origin, "mysql-2", "SELECT a FROM d.t")).toBe("shared");
});

it("replication stops with the primary's node, and resumes when the node is back", async () => {
  const cluster = await startCluster({ environment: "kind", clock: "manual" });
  onTestFinished(() => cluster.stop());
  await cluster.apply(MANIFESTS);
  await cluster.time.advance(120_000);
  await sql(cluster, "mysql-0", "CREATE DATABASE d; CREATE TABLE d.t (a TEXT); INSERT INTO d.t VALUES ('before')");
  await expect.poll(() => sql(cluster, "mysql-1", "SELECT a FROM d.t")).toBe("before");
  const { nodeName } = (await cluster.get("pod/mysql-0")).spec;
  const fault = await cluster.fault({ node: String(nodeName) });
  await cluster.time.advance(120_000);
  expect(await sql(cluster, "mysql-1", "SHOW REPLICA STATUS")).toContain("error connecting to source");
  await fault.end();
  await cluster.time.advance(60_000);
  await sql(cluster, "mysql-0", "INSERT INTO d.t VALUES ('after')");
  await expect.poll(() => sql(cluster, "mysql-1", "SELECT a FROM d.t")).toBe("before\nafter");
});

const server = (name: string, dataSource = "null") => `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: ${name} }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } }, dataSource: ${dataSource} }
---
apiVersion: v1
kind: Pod
metadata: { name: ${name} }
spec:
  volumes: [{ name: data, persistentVolumeClaim: { claimName: ${name} } }]
  containers:
  - name: mysql
    image: mysql:8.4
    env: [{ name: MYSQL_ROOT_PASSWORD, value: sunflower }]
    readinessProbe: { exec: { command: [mysqladmin, ping] } }
    volumeMounts: [{ name: data, mountPath: /var/lib/mysql }]
`;
const SNAPSHOT = `
apiVersion: snapshot.storage.k8s.io/v1
kind: VolumeSnapshotClass
metadata: { name: backup }
driver: pd.csi.storage.gke.io
deletionPolicy: Delete
---
apiVersion: snapshot.storage.k8s.io/v1
kind: VolumeSnapshot
metadata: { name: backup }
spec: { volumeSnapshotClassName: backup, source: { persistentVolumeClaimName: origin } }
`;

it("rows follow a running server's claim into a VolumeSnapshot and a clone", async () => {
  const cluster = await startCluster({ environment: "gke", nodes: 1 });
  onTestFinished(() => cluster.stop());
  await cluster.apply(server("origin"));
  await cluster.wait("pod/origin", "ready");
  await sql(cluster, "origin", "CREATE DATABASE d; CREATE TABLE d.t (a INT); INSERT INTO d.t VALUES (1)");
  await cluster.apply(SNAPSHOT);
  await cluster.wait("volumesnapshot/backup", ({ status }) => status?.readyToUse === true);
  await sql(cluster, "origin", "INSERT INTO d.t VALUES (2)");
  await cluster.apply(server("restored", "{ apiGroup: snapshot.storage.k8s.io, kind: VolumeSnapshot, name: backup }"));
  await cluster.apply(server("clone", "{ kind: PersistentVolumeClaim, name: origin }"));
  for (const name of ["restored", "clone"]) await cluster.wait(`pod/${name}`, "ready");
  await sql(cluster, "origin", "INSERT INTO d.t VALUES (3)");
  const sums = ["restored", "clone", "origin"].map((name) => sql(cluster, name, "SELECT sum(a) FROM d.t"));
  expect(await Promise.all(sums)).toEqual(["1", "3", "6"]);
});
