import { mkdtempSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { type ClusterApi, connect, requireSuccess } from "../../../client/remote/cluster-api.js";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import { pollUntil } from "../../support/cluster.js";
import { exec } from "../../support/exec.js";
import { buildOnce, type Ended, mockube, run, type Started } from "../mockube.js";

let home: string;
let config: string;
let cluster: Started;
let api: ClusterApi;

beforeAll(async () => {
  buildOnce();
  home = mkdtempSync(path.join(os.tmpdir(), "mockube-nodes-"));
  config = path.join(home, "kubeconfig");
  const flags = [
    "--memory",
    "--port",
    "0",
    "--dns-port",
    "0",
    "--no-page",
    "--nodes",
    "0",
    "--environment",
    "none",
    "--kubeconfig",
    config,
  ];
  // any other API server has no kubelets either
  cluster = mockube(["up", ...flags, "--controllers", "*,-kubelet"], { env: { HOME: home } });
  await cluster.shows(/export KUBECONFIG=/);
  api = await connect(config);
});
afterAll(async () => {
  cluster.kill("SIGKILL");
  await cluster.ended;
  rmSync(home, { recursive: true, force: true });
});

const nodes = (...args: readonly string[]): Promise<Ended> =>
  run(["nodes", "--kubeconfig", config, ...args], { env: { HOME: home } });
const TOKEN = "/var/run/secrets/kubernetes.io/serviceaccount/token";
const POD = "/api/v1/namespaces/default/pods/p";

it("joins nodes that run pods, with logs, exec and volumes through the API server, until Ctrl-C", async () => {
  const joined = mockube(["nodes", "--kubeconfig", config, "--count", "2", "--pace", "instant"], {
    env: { HOME: home },
  });
  try {
    await joined.shows(/^2 of 2 simulated nodes run in this process/m);
    // the node lifecycle controller removes the not-ready taint only after the node has reported
    await expect
      .poll(async () => (await api.request("GET", "/api/v1/nodes")).body.items)
      .toMatchObject([
        {
          metadata: { name: "mockube-0" },
          spec: {
            podCIDR: "10.244.0.0/24",
            taints: [{ key: "mockube.dev/node", value: "simulated", effect: "NoSchedule" }],
          },
        },
        { metadata: { name: "mockube-1" }, spec: { podCIDR: "10.244.1.0/24" } },
      ]);
    const resources = { requests: { storage: "1Gi" } };
    await api.request("POST", "/api/v1/namespaces/default/persistentvolumeclaims", {
      metadata: { name: "data" },
      spec: { accessModes: ["ReadWriteOnce"], resources, storageClassName: "mockube" },
    });
    const container = {
      name: "c",
      image: "busybox",
      command: ["sh", "-c", `cut -c1-2 ${TOKEN}; sleep 1d`],
      volumeMounts: [{ name: "data", mountPath: "/data" }],
    };
    const spec = {
      containers: [container],
      tolerations: [{ key: "mockube.dev/node", operator: "Exists" }],
      volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }],
    };
    expect((await api.request("POST", "/api/v1/namespaces/default/pods", { metadata: { name: "p" }, spec })).code).toBe(
      201,
    );
    await pollUntil(
      async () => (await api.request("GET", POD)).body.status?.phase,
      (phase) => phase === "Running",
    );

    const lines: string[] = [];
    for await (const line of api.streamLines(`${POD}/log`)) lines.push(line);
    expect(lines).toEqual(["ey"]);
    const { url, ca, token } = api.access;
    const target = { url, ca: String(ca), token } as Cluster;
    const shell = exec(target, "p", ["sh", "-c", "read word; echo $word > /data/file; cat /data/file; exit 3"]);
    shell.type("hello\n");
    expect(await shell.ended).toEqual({ text: "hello\n", code: 3 });
    await expect(exec(target, "p", ["nope"]).ended).rejects.toThrow(
      /exec: "nope": executable file not found in \$PATH$/,
    );
    expect((await api.request("GET", "/api/v1/nodes/mockube-0/proxy/stats/summary")).body).toMatchObject({
      node: { nodeName: "mockube-0" },
    });
  } finally {
    joined.kill("SIGINT");
  }
  expect((await joined.ended).code).toBe(0);
  // the Node objects stay, and any process may take them
  const lease = (await api.request("GET", "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/mockube-0"))
    .body;
  expect(lease.spec.holderIdentity).toBeUndefined();
});

it("does not write to a cluster with real nodes unless the user agrees, and removes only its own", async () => {
  await api.request("POST", "/api/v1/nodes", { apiVersion: "v1", kind: "Node", metadata: { name: "real" } });
  const refused = await nodes("--count", "5");
  expect(refused).toMatchObject({ code: 1, stdout: "" });
  expect(refused.stderr).toMatch(
    /^mockube: https:\S+ has a node that is not simulated: real\. Add --yes to join simulated nodes to it\n$/,
  );
  expect(await nodes("--remove")).toMatchObject({ code: 0, stdout: "2 simulated nodes removed\n" });
  const { items } = (await api.request("GET", "/api/v1/nodes")).body;
  expect(items.map(({ metadata }: { metadata: { name: string } }) => metadata.name)).toEqual(["real"]);
});

it("reports invalid flags in one line", async () => {
  expect((await nodes("--taint", "a=b")).stderr).toContain(
    "expected key=value:effect, with NoSchedule, PreferNoSchedule, NoExecute for the effect.",
  );
  expect((await nodes("--name-prefix", "A")).stderr).toContain("must be lower case letters, digits and -");
  expect((await nodes("--context", "nope")).stderr).toMatch(/^mockube: .*nope.*\n$/);
  expect((await run(["nodes", "--kubeconfig", "/none"], { env: { HOME: home } })).stderr).toBe(
    "mockube: no kubeconfig at /none: specify one with --kubeconfig\n",
  );
});

describe("the StorageClass", () => {
  const CLASSES = "/apis/storage.k8s.io/v1/storageclasses";
  const DEFAULT = { "storageclass.kubernetes.io/is-default-class": "true" };
  const CLAIMS = "/api/v1/namespaces/default/persistentvolumeclaims";

  async function startTarget() {
    const kubeconfig = path.join(mkdtempSync(path.join(home, "target-")), "kubeconfig");
    const target = await startCluster({ kubeconfig, nodes: 0, environment: "none", controllers: ["*", "-kubelet"] });
    onTestFinished(() => target.stop());
    const { request } = await connect(kubeconfig, true);
    const start = (...args: string[]) =>
      mockube(["nodes", "--kubeconfig", kubeconfig, ...args], { env: { HOME: home } });
    return {
      target,
      send: (...args: Parameters<typeof request>) => requireSuccess(request(...args)),
      remove: () => start("--remove").ended,
      async join(): Promise<Ended> {
        const joined = start("--count", "1", "--address", "127.0.0.1");
        await joined.shows(/^ +state /m).finally(() => joined.kill("SIGINT"));
        return joined.ended;
      },
    };
  }

  /** The class that 1.11.0 creates in a cluster without classes. Its field manager is `mockube`. */
  const formerClass = {
    metadata: { name: "mockube", annotations: DEFAULT },
    provisioner: "nodes.mockube.dev",
    volumeBindingMode: "WaitForFirstConsumer",
  };

  it("does not take over a claim without a class", async () => {
    const { send, join } = await startTarget();
    const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
    await send("POST", CLAIMS, { metadata: { name: "ledger" }, spec });
    await join();
    expect((await send("GET", `${CLASSES}/mockube`)).metadata).not.toHaveProperty("annotations");
    expect((await send("GET", `${CLAIMS}/ledger`)).spec).not.toHaveProperty("storageClassName");
  });

  it.each(["join", "remove"] as const)("loses the default mark of an earlier release (%s)", async (action) => {
    const target = await startTarget();
    await target.send("POST", `${CLASSES}?fieldManager=mockube`, formerClass);
    expect((await target[action]()).stderr).toContain("StorageClass mockube is no longer the default");
    expect((await target.send("GET", `${CLASSES}/mockube`)).metadata).not.toHaveProperty("annotations");
  });

  it("keeps a default mark that the user has set", async () => {
    const { send, join } = await startTarget();
    await join();
    const patch = { metadata: { annotations: DEFAULT } };
    await send("PATCH", `${CLASSES}/mockube?fieldManager=kubectl-annotate`, patch, "application/merge-patch+json");
    expect((await join()).stderr).not.toContain("StorageClass");
    expect((await send("GET", `${CLASSES}/mockube`)).metadata.annotations).toEqual(DEFAULT);
  });

  it("stays the default, with a warning, if it may not be changed", async () => {
    const { target, send, remove } = await startTarget();
    await send("POST", `${CLASSES}?fieldManager=mockube`, formerClass);
    target.fault({ verb: "patch", resource: "storageclasses", error: 403, message: "not yours" });
    expect(await remove()).toMatchObject({ code: 0, stderr: expect.stringMatching(/is still the default.*not yours/) });
  });
});
