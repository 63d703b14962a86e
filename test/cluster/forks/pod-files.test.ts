import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { type Cluster, startCluster } from "../../../cluster/index.js";

let origin: Cluster;
beforeAll(async () => {
  origin = await startCluster({ nodes: 1, dnsPort: false });
});
afterAll(() => origin.stop());

it.each([
  ["an emptyDir", { emptyDir: {} }],
  ["a hostPath", { hostPath: { path: "/x", type: "DirectoryOrCreate" } }],
])("mounts %s in a fork of a cluster that has no files yet", async (_name, source) => {
  const fork = await origin.fork();
  onTestFinished(() => fork.stop());
  const containers = [{ name: "web", image: "nginx", volumeMounts: [{ name: "v", mountPath: "/v" }] }];
  await fork.apply({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "p" },
    spec: { containers, volumes: [{ name: "v", ...source }] },
  });
  await fork.wait("pod/p", "ready");
  expect(await fork.exec("pod/p", ["sh", "-c", "echo hello > /v/file && cat /v/file"])).toMatchObject({
    code: 0,
    stdout: "hello\n",
  });
  expect(await fork.logs("pod/p")).toContain("nginx");
});

it("has the log lines that were written just before a fork or a snapshot", async () => {
  const cluster = await origin.fork();
  onTestFinished(() => cluster.stop());
  const containers = [{ name: "main", image: "busybox", command: ["sleep", "infinity"] }];
  await cluster.apply({ apiVersion: "v1", kind: "Pod", metadata: { name: "p" }, spec: { containers } });
  await cluster.wait("pod/p", "ready");
  await cluster.exec("pod/p", ["sh", "-c", "echo one > /proc/1/fd/1"]);
  expect(await (await cluster.fork()).logs("pod/p")).toBe("one\n");
  await cluster.exec("pod/p", ["sh", "-c", "echo two > /proc/1/fd/1"]);
  await cluster.restore(await cluster.snapshot());
  expect(await cluster.logs("pod/p")).toBe("one\ntwo\n");
});
