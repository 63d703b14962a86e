import { rmSync, writeFileSync } from "node:fs";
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
