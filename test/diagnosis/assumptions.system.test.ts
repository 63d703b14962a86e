import { describe, expect, it, onTestFinished } from "vitest";
import type { Cluster } from "../../cluster/index.js";
import { check, claim, deployment, type Manifest, manifest, pod, service, start } from "./support.js";

const assumptionsOf = async (cluster: Cluster) =>
  (await check(cluster)).findings.filter(({ code }) => code === "Assumed");

const withVolume = (source: object) =>
  deployment({ volumeMounts: [{ name: "v", mountPath: "/v" }] }, { volumes: [{ name: "v", ...source }] }, 2);
const hostPath = (path: string, type?: string) => withVolume({ hostPath: { path, type } });
const nfs = (server: string) => withVolume({ nfs: { server, path: "/" } });
const throughClaim = (source: object): Manifest[] => [
  manifest("v1", "PersistentVolume", "disk", {
    spec: { capacity: { storage: "1Gi" }, accessModes: ["ReadWriteOnce"], ...source },
  }),
  claim({ storageClassName: "" }),
  withVolume({ persistentVolumeClaim: { claimName: "data" } }),
];
const MIRRORED = "registry.example.com/hub/library/nginx:1.27";
const nonRoot = (image: string, more: object = {}) =>
  deployment({ image, securityContext: more }, { securityContext: { runAsNonRoot: true } });
const dropping = (drop: string[], add: string[] = [], image = "nginx:1.27") =>
  deployment({ image, securityContext: { capabilities: { drop, add } } });

describe("what a pass has assumed", () => {
  it.each<[string, Manifest[], string, string]>([
    ["a folder in /home", [hostPath("/home/you/app", "Directory")], "volumes[v]", "/home/you/app"],
    ["a socket of another program", [hostPath("/var/run/agent.sock", "Socket")], "volumes[v]", "/var/run/agent.sock"],
    [
      "a claim's folder",
      throughClaim({ hostPath: { path: "/var/shop", type: "Directory" } }),
      "volumes[v]",
      "/var/shop",
    ],
    ["an NFS server in the cluster's domain", [nfs("a.b.svc.cluster.local.")], "volumes[v]", "a.b.svc.cluster.local"],
    ["an NFS server with a Service's name", [service(), nfs("shop.default")], "volumes[v]", "shop.default"],
    ["a claim's NFS server", throughClaim({ nfs: { server: "a.b.svc", path: "/" } }), "volumes[v]", "a.b.svc"],
    [
      "a small memory limit",
      [deployment({ resources: { limits: { memory: "512Ki" } } })],
      "containers[main].resources.limits.memory",
      "512Ki",
    ],
    ["the user of a mirrored image", [nonRoot(MIRRORED)], "containers[main].image", "runAsNonRoot"],
    [
      "nginx without capabilities",
      [dropping(["ALL"], ["SETUID"])],
      "containers[main].securityContext.capabilities",
      "CHOWN, SETGID",
    ],
  ])("notes %s once", async (_, objects, field, text) => {
    const cluster = await start();
    await cluster.apply(objects);
    expect(await assumptionsOf(cluster)).toMatchObject([
      { severity: "note", field: `spec.template.spec.${field}`, message: expect.stringContaining(text) },
    ]);
  });

  it("assumes nothing about a folder that a provisioner has created", async () => {
    const cluster = await start({ environment: "k3s" });
    await cluster.apply([claim(), withVolume({ persistentVolumeClaim: { claimName: "data" } })]);
    expect(await assumptionsOf(cluster)).toEqual([]);
    expect(await cluster.list("pv")).toMatchObject([{ spec: { local: {} }, status: { phase: "Bound" } }]);
  });

  it.each<[string, Manifest[]]>([
    ["a folder of every node", [hostPath("/var/log/", "Directory")]],
    ["a folder of the kubelet", [hostPath("/var/lib/kubelet/plugins_registry", "Directory")]],
    ["a folder that the node creates", [hostPath("/home/you/app", "DirectoryOrCreate")]],
    ["a path without a type", [hostPath("/var/lib/shop")]],
    ["a folder whose mount fails", [hostPath("/data/app", "Directory")]],
    ["an NFS server outside the cluster", [nfs("files.example.com")]],
    ["a mirrored image with runAsUser", [nonRoot(MIRRORED, { runAsUser: 101 })]],
    ["an image whose user is known", [nonRoot("nginxinc/nginx-unprivileged")]],
    ["an unknown image that is reported as not run", [nonRoot("example.com/shop:1")]],
    ["nginx with the capabilities that it needs", [dropping(["ALL"], ["CHOWN", "SETGID", "SETUID"])]],
    ["unprivileged nginx", [dropping(["ALL"], [], "nginxinc/nginx-unprivileged")]],
    [
      "another command in the nginx image",
      [pod("a", { image: "nginx", command: ["sleep", "999"], securityContext: { capabilities: { drop: ["ALL"] } } })],
    ],
  ])("says nothing about %s", async (_, objects) => {
    const cluster = await start();
    await cluster.apply(objects);
    expect(await assumptionsOf(cluster)).toEqual([]);
  });

  it("keeps its notes in a fork, and after the program has used the folder", async () => {
    const cluster = await start();
    const volumes = [{ name: "v", hostPath: { path: "/home/you/app", type: "Directory" } }];
    const volumeMounts = [{ name: "v", mountPath: "/v" }];
    await cluster.apply(
      pod("a", { image: "busybox", command: ["sh", "-c", "touch /v/a; sleep 999"], volumeMounts }, { volumes }),
    );
    const expected = await assumptionsOf(cluster);
    const fork = await cluster.fork();
    onTestFinished(() => fork.stop());
    expect([expected.length, await assumptionsOf(fork)]).toEqual([1, expected]);
  });
});

it("notes a stop signal that has no effect, or an uncertain one", async () => {
  const cluster = await start({ kubernetesVersion: "1.38" });
  const stoppedBy = (name: string, stopSignal: string) =>
    pod(name, { image: "nginx", lifecycle: { stopSignal } }, { os: { name: "linux" } });
  await cluster.apply([stoppedBy("a", "SIGRTMIN"), stoppedBy("b", "SIGUSR1"), stoppedBy("c", "SIGTERM")]);
  const field = "spec.containers[main].lifecycle.stopSignal";
  expect(await assumptionsOf(cluster)).toMatchObject([
    { field, message: expect.stringContaining("has no effect") },
    { field, message: expect.stringContaining("is stopped with SIGUSR1") },
  ]);
});

it("does not fail an HTTP/2 probe of a user's handler", async () => {
  const programs = { "example.com/shop": { fetch: () => new Response("ok") } };
  const cluster = await start({ kubernetesVersion: "1.38", programs });
  await cluster.apply([pod("a", { readinessProbe: { httpGet: { port: 80, protocol: "HTTP2" } } })]);
  expect((await check(cluster)).findings).toMatchObject([{ code: "NotRun" }]);
});
