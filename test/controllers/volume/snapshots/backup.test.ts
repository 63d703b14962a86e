import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { PERSISTENT_VOLUME_CLAIMS, STATEFUL_SETS } from "../../../../client/api.js";
import { type Cluster, startCluster } from "../../../../cluster/index.js";

const claimSpec = {
  accessModes: ["ReadWriteOnce"],
  storageClassName: "standard-rwo",
  resources: { requests: { storage: "2Gi" } },
};
const labels = { app: "db" };
const database = {
  apiVersion: "apps/v1",
  kind: "StatefulSet",
  metadata: { name: "db" },
  spec: {
    serviceName: "db",
    replicas: 1,
    selector: { matchLabels: labels },
    template: {
      metadata: { labels },
      spec: {
        containers: [
          {
            name: "redis",
            image: "redis:7",
            args: ["--appendonly", "yes"],
            volumeMounts: [{ name: "data", mountPath: "/data" }],
          },
        ],
      },
    },
    volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claimSpec }],
  },
};
const backup = { apiVersion: "snapshot.storage.k8s.io/v1", kind: "VolumeSnapshot" };

describe("a database on a StatefulSet", () => {
  let cluster: Cluster;
  beforeAll(async () => {
    cluster = await startCluster({ environment: "gke", pace: "instant", nodes: 1, dnsPort: false, clock: "manual" });
  });
  afterAll(() => cluster.stop());
  const redis = async (...command: string[]): Promise<string> =>
    (await cluster.exec("pod/db-0", ["redis-cli", ...command])).stdout.trim();

  it("is restored from a VolumeSnapshot with the data of that moment", async () => {
    await cluster.apply([
      {
        apiVersion: "snapshot.storage.k8s.io/v1",
        kind: "VolumeSnapshotClass",
        metadata: { name: "pd" },
        driver: "pd.csi.storage.gke.io",
        deletionPolicy: "Delete",
      },
      database,
    ]);
    await cluster.wait("pod/db-0", "ready");
    expect(await redis("SET", "order", "precious")).toBe("OK");

    const source = { persistentVolumeClaimName: "data-db-0" };
    await cluster.apply([{ ...backup, metadata: { name: "monday" }, spec: { volumeSnapshotClassName: "pd", source } }]);
    const taken = await cluster.wait("volumesnapshot/monday", ({ status }) => status?.readyToUse);
    expect(taken.status).toMatchObject({ restoreSize: "2Gi" });

    await redis("SET", "order", "spoilt");
    await cluster.client.resource(STATEFUL_SETS).delete("default", "db");
    await cluster.client.resource(PERSISTENT_VOLUME_CLAIMS).delete("default", "data-db-0");
    await cluster.wait("pvc/data-db-0", "deleted");

    const dataSource = { apiGroup: "snapshot.storage.k8s.io", kind: "VolumeSnapshot", name: "monday" };
    await cluster.apply([
      {
        apiVersion: "v1",
        kind: "PersistentVolumeClaim",
        metadata: { name: "data-db-0" },
        spec: { ...claimSpec, dataSource },
      },
      database,
    ]);
    await cluster.wait("pod/db-0", "ready");
    expect(await redis("GET", "order")).toBe("precious");
  });
});
