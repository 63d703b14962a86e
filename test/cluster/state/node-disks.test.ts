import { describe, expect, it, onTestFinished } from "vitest";
import { startCluster } from "../../../cluster/index.js";
import { manifest } from "../../controllers/gateway/objects.js";
import { pod } from "../../runtimes/fixtures.js";

const accessModes = ["ReadWriteOnce"];
const claim = (more?: object) =>
  manifest(
    "PersistentVolumeClaim",
    "data",
    { accessModes, resources: { requests: { storage: "1Gi" } }, ...more },
    "v1",
  );
const mounting = (name: string, source: object) =>
  pod(name, { image: "nginx", volumeMounts: [{ name, mountPath: "/data" }] }, { volumes: [{ name, ...source }] });
const APP = mounting("app", { persistentVolumeClaim: { claimName: "data" } });

async function start() {
  const cluster = await startCluster({ nodes: 1, environment: "kind", clock: "manual" });
  onTestFinished(() => cluster.stop());
  const run = async (name: string, script: string): Promise<string> => {
    await cluster.wait(`pod/${name}`, "ready");
    return (await cluster.exec(`pod/${name}`, ["sh", "-c", script])).stdout.trim();
  };
  return { cluster, run };
}

describe("a node's disk", () => {
  it("keeps a persistent volume while its Node is deleted, also in a snapshot", async () => {
    const { cluster, run } = await start();
    const spec = { accessModes, capacity: { storage: "1Gi" }, hostPath: { path: "/mnt/data" } };
    await cluster.apply([manifest("PersistentVolume", "disk", spec, "v1"), claim({ storageClassName: "" }), APP]);
    await run("app", "echo kept >/data/file");
    const [
      {
        metadata: { name },
      },
    ] = await cluster.list("nodes");
    const register = () => cluster.apply([{ apiVersion: "v1", kind: "Node", metadata: { name } }, APP]);
    const unregister = () => cluster.delete("pod/app").then(() => cluster.delete(`node/${name}`));
    await unregister();
    const snapshot = await cluster.snapshot();
    await register();
    expect(await run("app", "cat /data/file; echo later >/data/file")).toBe("kept");
    await unregister();
    await cluster.restore(snapshot);
    await register();
    expect(await run("app", "cat /data/file")).toBe("kept");
  });

  it("shows a provisioned volume for as long as it exists", async () => {
    const { cluster, run } = await start();
    const read = () => run("backup", "find /data -path '*/pvc-*' -type f | xargs -r cat");
    await cluster.apply(mounting("backup", { hostPath: { path: "/var" } }));
    expect(await read()).toBe("");
    await cluster.apply([claim(), APP]);
    await run("app", "echo sencha >/data/tea");
    expect(await read()).toBe("sencha");
    await cluster.delete("pod/app");
    await cluster.delete("pvc/data");
    await cluster.time.advance(10_000);
    expect(await run("backup", "ls /data/local-path-provisioner")).toBe("");
  });
});
