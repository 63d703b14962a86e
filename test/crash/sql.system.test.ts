import { mkdtempSync, rmSync, watch } from "node:fs";
import os from "node:os";
import path from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { type Cluster, startCluster } from "../../cluster/index.js";
import { buildPackage } from "../support/built.js";
import { bundle, Child } from "./child.js";

const DATABASE = `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: db }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
---
apiVersion: v1
kind: Pod
metadata: { name: db }
spec:
  volumes: [{ name: data, persistentVolumeClaim: { claimName: db } }]
  containers:
  - name: postgres
    image: postgres:17
    env: [{ name: POSTGRES_PASSWORD, value: secret }]
    volumeMounts: [{ name: data, mountPath: /var/lib/postgresql/data }]
`;

async function query(cluster: Cluster, sql: string): Promise<string> {
  const script = 'until pg_isready -q; do sleep 0.1; done; psql -U postgres -tAc "$0"';
  return (await cluster.exec("pod/db", ["sh", "-c", script, sql])).stdout.trim();
}

it("kill -9 during a commit loses no acknowledged row, and leaves no partial statement", async () => {
  const { library } = buildPackage();
  const home = mkdtempSync(path.join(os.tmpdir(), "crash-sql-"));
  onTestFinished(() => rmSync(home, { recursive: true, force: true }));
  const [state, writer] = [path.join(home, "state"), path.join(home, "writer.cjs")];
  await bundle("./sql-writer.ts", writer);
  let cluster = await startCluster({ state, environment: "kind", nodes: 1, dnsPort: false });
  onTestFinished(() => cluster.stop());
  await cluster.apply(DATABASE);
  await cluster.wait("pod/db", "ready");
  await query(cluster, "CREATE TABLE t (batch INT, filler TEXT)");
  const volume = path.join(cluster.volumesDir, String((await cluster.get("pvc/db")).spec.volumeName));
  await cluster.stop();

  const acknowledged: string[] = [];
  for (let round = 1; round <= 5; round++) {
    const child = new Child(writer, [library, state, String(round * 10_000)], { TMPDIR: home });
    await child.waitForLines(round);
    const watcher = watch(volume);
    await new Promise((resolve) => watcher.once("change", resolve));
    watcher.close();
    expect(await child.kill()).toBe("SIGKILL");
    acknowledged.push(...child.lines);
  }

  cluster = await startCluster({ state, dnsPort: false });
  const batches = (await query(cluster, "SELECT batch, count(*) FROM t GROUP BY batch")).split("\n");
  expect(batches).toEqual(expect.arrayContaining(acknowledged.map((batch) => `${batch}|20`)));
  expect(batches.filter((line) => !line.endsWith("|20"))).toEqual([]);
}, 120_000);
