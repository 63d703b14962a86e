import request from "supertest";
import { describe, expect, it, onTestFinished } from "vitest";
import { type Cluster, type ClusterOptions, startCluster } from "../../../cluster/index.js";
import { createTemporaryFolder, removeTemporaryFolder } from "../../../host/temporary/index.js";
import { pod } from "../../runtimes/fixtures.js";

const POSTGRES = { image: "postgres:17", folder: "/var/lib/postgresql/data", client: "psql -U postgres -tAc" };
const DATABASES = [
  POSTGRES,
  { image: "mysql:8.4", folder: "/var/lib/mysql", client: "mysql -pexample shop -Ne" },
  { image: "mariadb:11", folder: "/var/lib/mysql", client: "mariadb -pexample shop -Ne" },
];
const ENV = { POSTGRES_PASSWORD: "example", MYSQL_ROOT_PASSWORD: "example", MYSQL_DATABASE: "shop" };
/** More than the kubelet awaits before it reports a container as running. */
const WORK = "i=0; while [ $i -lt 40000 ]; do i=$((i+1)); done";
const cutNotice = (verb: string) =>
  `pod default/db was ${verb} before its init scripts had ended, so its volumes may be only partly initialised`;

const claim = (name: string, spec: object = {}) => ({
  apiVersion: "v1",
  kind: "PersistentVolumeClaim",
  metadata: { name },
  spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } }, ...spec },
});

function database(name: string, { image, folder } = POSTGRES) {
  const env = Object.entries(ENV).map(([name, value]) => ({ name, value }));
  const volumeMounts = [
    { name: "data", mountPath: folder, subPath: "db" },
    { name: "seed", mountPath: "/docker-entrypoint-initdb.d" },
  ];
  const volumes = [
    { name: "data", persistentVolumeClaim: { claimName: name } },
    { name: "seed", configMap: { name: "seed" } },
  ];
  return pod(name, { image, env, volumeMounts }, { volumes });
}

async function start(options: ClusterOptions = {}) {
  const notices: string[] = [];
  const cluster = await startCluster({
    environment: "kind",
    nodes: 1,
    onNotice: (text) => notices.push(text),
    ...options,
  });
  onTestFinished(() => cluster.stop());
  return { cluster, notices };
}

/** Starts a database without a probe, which runs `script` between its two rows. */
async function seed(cluster: Cluster, script: string, server = POSTGRES): Promise<void> {
  const data = {
    "1.sql": "CREATE TABLE t (id int); INSERT INTO t VALUES (1);",
    "2.sh": script,
    "3.sql": "INSERT INTO t VALUES (2);",
  };
  await cluster.apply([
    { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "seed" }, data },
    claim("db"),
    database("db", server),
  ]);
  await cluster.wait("pod/db", "ready");
}

async function countRows(cluster: Cluster, { client } = POSTGRES): Promise<number> {
  await cluster.wait("pod/db", "ready");
  return Number((await cluster.exec("pod/db", [...client.split(" "), "SELECT count(*) FROM t"])).stdout);
}

const listWarnings = async (cluster: Cluster) =>
  (await cluster.check()).findings.filter(({ code }) => code === "IncompleteData").map(({ message }) => message);

function createState(): string {
  const state = createTemporaryFolder();
  onTestFinished(() => removeTemporaryFolder(state));
  return state;
}

describe.each(DATABASES)("a fork of $image in its first start", (server) => {
  it("waits for the init scripts", async () => {
    const { cluster, notices } = await start();
    await seed(cluster, "sleep 0.3", server);
    const fork = await cluster.fork();
    expect([await countRows(fork, server), notices, await listWarnings(fork)]).toEqual([2, [], []]);
  });

  it("reports scripts that sleep on a manual clock, and warns until the data is replaced", async () => {
    const { cluster, notices } = await start({ clock: "manual" });
    await seed(cluster, "sleep 20", server);
    const now = cluster.time.now();
    const fork = await cluster.fork();
    expect([await countRows(fork, server), notices, cluster.time.now()]).toEqual([1, [cutNotice("forked")], now]);
    expect(await listWarnings(cluster)).toEqual([]);

    await fork.delete("pod/db");
    await seed(fork, "true", server);
    expect(await listWarnings(fork)).toEqual([expect.stringContaining("pod db may lack data")]);
    expect(JSON.stringify(await fork.why("pod/db"))).toContain("pod db may lack data");

    await fork.delete("pod/db");
    await fork.delete("pvc/db");
    await seed(fork, "true", server);
    expect([await countRows(fork, server), await listWarnings(fork)]).toEqual([2, []]);
  });
});

describe("a simulated first start", () => {
  it("delays a snapshot while it works", async () => {
    const { cluster, notices } = await start();
    await seed(cluster, WORK);
    await cluster.restore(await cluster.snapshot());
    expect([await countRows(cluster), notices]).toEqual([2, []]);
  });

  it("is named in the responses for a fork and a snapshot if it sleeps for too long", async () => {
    const { cluster } = await start();
    await seed(cluster, "sleep 999");
    const post = async (route: string) => (await request(cluster.app).post(`/mockube/${route}`)).body.notices;
    expect(await post("snapshots?name=cut")).toEqual([cutNotice("saved in a snapshot")]);
    expect(await post("forks")).toEqual([cutNotice("forked")]);
  });

  it("is reported when its claim is cloned", async () => {
    const { cluster, notices } = await start({ environment: "gke", clock: "manual" });
    await seed(cluster, "sleep 999");
    await cluster.apply([
      claim("clone", { dataSource: { kind: "PersistentVolumeClaim", name: "db" } }),
      database("clone"),
    ]);
    await cluster.wait("pod/clone", "ready");
    expect(notices).toEqual([cutNotice("copied for a VolumeSnapshot or clone")]);
    expect(await listWarnings(cluster)).toEqual([expect.stringContaining("pod clone may lack data")]);
  });

  it("delays a graceful stop", async () => {
    const state = createState();
    const { cluster, notices } = await start({ state });
    await seed(cluster, "sleep 0.3");
    await cluster.stop({ graceful: true });
    expect(notices.join()).not.toContain("partly");
    expect(await countRows((await start({ state })).cluster)).toBe(2);
  });

  it("is cut by a quick stop, which also ends the wait of a fork", async () => {
    const state = createState();
    const { cluster, notices } = await start({ state });
    await seed(cluster, "while true; do :; done");
    const forking = expect(cluster.fork()).rejects.toThrow("this cluster has stopped");
    await Promise.all([forking, cluster.stop({ graceful: true }), cluster.stop()]);
    expect(notices).toEqual(["waiting for the first start of these pods: default/db", cutNotice("stopped")]);
    expect(await listWarnings((await start({ state })).cluster)).toHaveLength(1);
  });
});
