import { mkdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { afterAll, expect, it } from "vitest";
import { startCluster } from "../../cluster/index.js";
import { scratch } from "../storage/helpers.js";

const folders = scratch();
afterAll(() => folders.remove());

it("terminates a lazily started container with StartError if its program cannot start", async () => {
  const state = folders.path("state");
  await using cluster = await startCluster({ state, dnsPort: false, nodes: 1, clock: "manual" });
  const container = { name: "main", image: "nginx:1.27", volumeMounts: [{ name: "data", mountPath: "/data" }] };
  const spec = { restartPolicy: "Never", containers: [container], volumes: [{ name: "data", emptyDir: {} }] };
  await cluster.apply({ apiVersion: "v1", kind: "Pod", metadata: { name: "web" }, spec });
  await cluster.wait("pod/web", "ready");

  rmSync(path.join(state, "pods"), { recursive: true, force: true });
  writeFileSync(path.join(state, "pods"), "");
  await expect(cluster.exec("pod/web", ["true"])).rejects.toThrow();
  await cluster.settle();

  const { status } = await cluster.get("pod/web");
  expect(status?.containerStatuses?.[0]).toMatchObject({
    ready: false,
    state: { terminated: { reason: "StartError", exitCode: 128 } },
  });
});

it("keeps such a container unready when it restarts, and reports the cause until it is gone", async () => {
  await using cluster = await startCluster({ environment: "kind", dnsPort: false, nodes: 1, clock: "manual" });
  const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const container = { name: "main", image: "nginx:1.27", volumeMounts: [{ name: "data", mountPath: "/data" }] };
  const spec = { containers: [container], volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] };
  await cluster.apply([
    { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "data" }, spec: claim },
    { apiVersion: "v1", kind: "Pod", metadata: { name: "web" }, spec },
  ]);
  await cluster.wait("pod/web", "ready");

  const { metadata } = await cluster.get("pvc/data");
  const volume = path.join(cluster.volumesDir, `pvc-${metadata.uid}`);
  const target = folders.path("target");
  for (const folder of [target, cluster.volumesDir]) mkdirSync(folder, { recursive: true });
  rmSync(volume, { recursive: true, force: true });
  symlinkSync(target, volume);
  await expect(cluster.exec("pod/web", ["true"])).rejects.toThrow();
  await cluster.time.advance(20_000);

  const { status } = await cluster.get("pod/web");
  expect(status?.containerStatuses?.[0]).toMatchObject({
    ready: false,
    lastState: { terminated: { reason: "StartError", message: expect.stringContaining("/data: not a directory") } },
  });

  rmSync(volume);
  await cluster.time.advance(60_000);
  expect(await cluster.exec("pod/web", ["echo", "up"])).toMatchObject({ stdout: "up\n" });
});
