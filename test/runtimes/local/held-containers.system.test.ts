import { mkdtempSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import request from "supertest";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import { removeTreeSync } from "../../../host/files/remove-tree.js";
import { run } from "../../cli/mockube.js";
import { freePort } from "../../support/ports.js";
import { hasTool } from "../../support/tools.js";
import { container, DATA_MOUNT, DATA_VOLUME, pod, probed, SERVER, script, start, workload } from "../fixtures.js";

const REASON = "is not started, because image app is mapped on the host's network, where a fork cannot run its program";
const CONFIG_MAP = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "settings" } };

const service = (name: string, targetPort: number, spec: object = {}) => ({
  apiVersion: "v1",
  kind: "Service",
  metadata: { name },
  spec: { selector: { app: "shop" }, ports: [{ port: 443, targetPort }], ...spec },
});

const webhook = (failurePolicy: string) => ({
  apiVersion: "admissionregistration.k8s.io/v1",
  kind: "ValidatingWebhookConfiguration",
  metadata: { name: "shop" },
  webhooks: [
    {
      name: "shop.example.com",
      failurePolicy,
      clientConfig: { service: { namespace: "default", name: "shop" } },
      rules: [{ operations: ["CREATE"], apiGroups: [""], apiVersions: ["v1"], resources: ["configmaps"] }],
      admissionReviewVersions: ["v1"],
      sideEffects: "None",
    },
  ],
});

describe("a fork of a cluster with a mapping on the host's network", () => {
  const notices: string[] = [];
  let origin: Cluster;
  let port: number;
  let shop: { name: string; address: string };

  beforeAll(async () => {
    port = await freePort();
    origin = await startCluster({
      environment: "kind",
      nodes: 1,
      run: [
        { image: "app", command: SERVER, mounts: false },
        { image: "migration", command: ["true"], mounts: false },
      ],
      onNotice: (notice) => notices.push(notice),
    });
    const hook = { exec: script("echo hook >>/data/hooks") };
    const containers = [
      container({ ...probed(port), ...DATA_MOUNT, lifecycle: { postStart: hook, preStop: hook } }),
      { name: "proxy", image: "example.com/unknown", ...DATA_MOUNT },
    ];
    const template = { metadata: { labels: { app: "shop" } }, spec: { containers, ...DATA_VOLUME } };
    await origin.apply([
      workload("Deployment", "shop", {}, { replicas: 1, template }),
      service("shop", port),
      service("unready", port, { publishNotReadyAddresses: true }),
      pod("web", { image: "nginx" }, { initContainers: [{ name: "migrate", image: "migration" }] }),
    ]);
    await origin.wait("deployment/shop", "local-ready");
    await origin.wait("pod/web", "ready");
    const [{ metadata, status }] = await origin.list("pods", { labels: { app: "shop" } });
    shop = { name: metadata.name, address: status?.podIP ?? "" };
  });
  afterAll(() => origin.stop());

  it.each<[string, (fork: Cluster) => Promise<unknown>]>([
    ["a wait for its Deployment", (fork) => fork.wait("deployment/shop", "ready")],
    ["a wait until its pod runs", (fork) => fork.wait(`pod/${shop.name}`, "running")],
    ["a wait with a predicate", (fork) => fork.wait("deployment/shop", ({ status }) => status?.readyReplicas === 1)],
    ["a wait for a new pod", (fork) => fork.apply(pod("new")).then(() => fork.wait("pod/new", "ready"))],
    ["a request to its Service", (fork) => fork.fetch("http://shop:443")],
    ["a request to a Service for unready pods", (fork) => fork.fetch("http://unready:443")],
    ["a request to its pod", (fork) => fork.fetch(`http://${shop.address}:${port}`)],
    ["a command", (fork) => fork.exec("deployment/shop", ["true"])],
    ["a forwarded port", (fork) => fork.portForward("service/shop", 443)],
    ["a write that needs its webhook", (fork) => fork.apply(webhook("Fail")).then(() => fork.apply(CONFIG_MAP))],
  ])("fails %s with the reason", async (_title, touch) => {
    await using fork = await origin.fork();
    await expect(touch(fork)).rejects.toThrow(REASON);
  });

  it("fails a check with the reason, without waiting for its timeout", async () => {
    await using fork = await origin.fork();
    const { passed, text, timeoutHint } = await fork.check({ timeoutMs: 3_600_000 });
    expect({ passed, timeoutHint }).toEqual({ passed: false, timeoutHint: undefined });
    expect(text).toContain(REASON);
  });

  it("fails a wait for a new Job with the reason", async () => {
    await using fork = await origin.fork();
    const template = { spec: { restartPolicy: "Never", containers: [container()] } };
    await fork.apply({ apiVersion: "batch/v1", kind: "Job", metadata: { name: "tidy" }, spec: { template } });
    await expect(fork.wait("job/tidy", "complete")).rejects.toThrow(/is not complete and will not be: container main/);
  });

  it("fails a request through the API server's proxy with the reason", async () => {
    await using fork = await origin.fork();
    for (const target of ["services/shop:443", `pods/${shop.name}:${port}`]) {
      const { status, body } = await request(fork.app).get(`/api/v1/namespaces/default/${target}/proxy/`);
      expect({ status, message: body.message }).toEqual({ status: 503, message: expect.stringContaining(REASON) });
    }
  });

  it("skips its webhook if the policy is Ignore", async () => {
    await using fork = await origin.fork();
    await fork.apply(webhook("Ignore"));
    await fork.apply(CONFIG_MAP);
    expect((await fork.get("configmap/settings")).metadata.name).toBe("settings");
  });

  it("serves a test that does not touch it", async () => {
    await using fork = await origin.fork();
    const { status } = await fork.wait("pod/web", "ready");
    expect((await fork.fetch(`http://${status?.podIP}`)).status).toBe(200);
    await (await fork.fault({ powerOff: "pod/web" })).end();
    expect(notices.filter((notice) => !notice.startsWith("containers will not start in forks"))).toEqual([]);
  });

  it("runs none of its hooks, and copies it again without waiting", async () => {
    await using fork = await origin.fork();
    await using second = await fork.fork();
    const { stdout } = await second.exec(`pod/${shop.name}`, ["cat", "/data/hooks"], { container: "proxy" });
    expect(stdout).toBe("hook\n");
    await expect(second.wait("deployment/shop", "ready")).rejects.toThrow(REASON);
  });

  it.each([
    {
      change: "another image",
      spec: { template: { spec: { containers: [{ name: "main", image: "example.com/other" }] } } },
    },
    { change: "no replicas", spec: { replicas: 0 } },
  ])("awaits a rollout to $change", async ({ spec }) => {
    await using fork = await origin.fork();
    await fork.patch("deployment/shop", { spec });
    const { status } = await fork.wait("deployment/shop", "ready");
    expect(status?.unavailableReplicas).toBeUndefined();
  });
});

it("holds a mapping in a fork, although a less specific one could run there", async () => {
  const run = [
    { image: "app:debug", command: ["true"], mounts: false },
    { image: "app", command: ["true"], network: "pod" as const },
  ];
  const { cluster } = await start({}, { run });
  await using fork = await cluster.fork();
  await fork.apply(pod("app", { image: "app:debug" }));
  await expect(fork.wait("pod/app", "ready")).rejects.toThrow("image app:debug is mapped on the host's network");
});

it("lets no placeholder of another container answer at the port of a program that does not listen", async () => {
  const { cluster } = await start({ network: "host", mounts: false, command: ["sleep", "999"] });
  const [declared, targeted, other] = [await freePort(), await freePort(), await freePort()];
  const containers = [
    container({ ports: [{ containerPort: declared }] }),
    { name: "proxy", image: "example.com/unknown" },
  ];
  await cluster.apply([pod("shop", {}, { containers }), service("shop", targeted)]);
  const { status } = await cluster.wait("pod/shop", "ready");
  await expect(cluster.fetch(`http://${status?.podIP}:${declared}`)).rejects.toThrow("ECONNREFUSED");
  await expect(cluster.fetch("http://shop:443")).rejects.toThrow("ECONNREFUSED");
  expect((await cluster.fetch(`http://${status?.podIP}:${other}`)).status).toBe(200);
});

describe.skipIf(process.platform !== "linux" || !hasTool("kubectl"))("a machine that refuses namespaces", () => {
  function createMachine() {
    const folder = mkdtempSync(path.join(os.tmpdir(), "refusing-"));
    onTestFinished(() => removeTreeSync(folder));
    const unshare =
      '[ "$1" = --version ] && exec echo util-linux; echo "unshare: failed: Operation not permitted" >&2; exit 1';
    writeFileSync(path.join(folder, "unshare"), `#!/bin/sh\n${unshare}\n`, { mode: 0o755 });
    return { cwd: folder, env: { PATH: `${folder}:${process.env.PATH}` } };
  }

  it("says so at the start, runs nothing on the host's network, and refuses commands", async () => {
    const machine = createMachine();
    const mappings = [{ image: "app", command: ["touch", "ran"] }, { image: "redis" }];
    const items = [pod("app"), pod("cache", { image: "redis:7" }), pod("other", { image: "bitnami/redis" })];
    writeFileSync(`${machine.cwd}/config.json`, JSON.stringify({ nodes: 1, run: mappings }));
    writeFileSync(`${machine.cwd}/pods.json`, JSON.stringify({ apiVersion: "v1", kind: "List", items }));
    const steps = `echo started >&2; kubectl create -f pods.json >/dev/null
      kubectl wait pod/app pod/cache --for=jsonpath={.status.phase}=Running --timeout=60s >/dev/null
      kubectl exec app -- true 2>&1; kubectl logs cache; kubectl logs other | grep -c 'is not started'; ls ran`;
    const { stdout, stderr } = await run(["exec", "--config", "config.json", "--", "sh", "-c", steps], machine);
    const [atStart, later] = stderr.split("started\n");
    expect(atStart.trim().split("\n")).toEqual([
      expect.stringMatching(/cannot give image app the pod's network: .*not permitted.*With network: host/),
      expect.stringMatching(/cannot give image redis the pod's network: .*has no other network/),
    ]);
    expect(stdout.trim().split("\n")).toEqual([
      expect.stringContaining("container main of pod app is not started, because this machine cannot give"),
      expect.stringContaining("this container is not started"),
      "0",
    ]);
    expect(later).toMatch(/ran.*No such file/);
  });

  it("stops mockube run --image before it maps anything", async () => {
    const { code, stderr } = await run(
      ["run", "--kubeconfig", os.devNull, "--image", "app", "--", "true"],
      createMachine(),
    );
    expect({ code, stderr }).toEqual({ code: 1, stderr: expect.stringContaining("(--network host)") });
  });
});
