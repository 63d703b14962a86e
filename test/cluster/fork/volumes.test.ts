import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { type Cluster, startCluster } from "../../../cluster/index.js";

let origin: Cluster;
beforeAll(async () => {
  origin = await startCluster({ nodes: 1, dnsPort: false });
});
afterAll(() => origin.stop());

it.each([{ emptyDir: {} }, { hostPath: { path: "/x", type: "DirectoryOrCreate" } }])(
  "mounts %j in a fork of a cluster that has no files yet",
  async (source) => {
    const fork = await origin.fork();
    onTestFinished(() => fork.stop());
    const containers = [{ name: "web", image: "nginx", volumeMounts: [{ name: "v", mountPath: "/v" }] }];
    await fork.apply({ apiVersion: "v1", kind: "Pod", metadata: { name: "p" }, spec: { containers, volumes: [{ name: "v", ...source }] } });
    await fork.wait("pod/p", "ready");
    expect(await fork.exec("pod/p", ["sh", "-c", "echo hello > /v/file && cat /v/file"])).toMatchObject({ code: 0, stdout: "hello\n" });
    expect(await fork.logs("pod/p")).toContain("nginx");
  },
);
