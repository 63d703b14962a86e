import { describe, expect, it, onTestFinished } from "vitest";
import type { Cluster, ClusterOptions } from "../../cluster/index.js";
import { freshCluster } from "../support/fresh-cluster.js";

const SHOP = "example.com/shop:2";
const sh = (script: string): string[] => ["sh", "-c", script];
const exec = (command: string[]) => ({ exec: { command } });

async function start(options: ClusterOptions = {}): Promise<Cluster> {
  const cluster = await freshCluster({ nodes: 1, clock: "manual", ...options });
  onTestFinished(() => cluster.stop());
  return cluster;
}

const pod = (main: object, spec: object = {}, annotations: Record<string, string> = {}) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "app", annotations },
  spec: { containers: [{ name: "main", ...main }], ...spec },
});

/** The state of the pod's container after a minute. */
async function stateOf(cluster: Cluster): Promise<string> {
  await cluster.time.advance(60_000);
  const [{ state, ready, restartCount }] = (await cluster.get("pod/app")).status?.containerStatuses ?? [];
  if (restartCount > 0) return "Restarted";
  return state?.terminated?.reason ?? state?.waiting?.reason ?? (ready ? "Ready" : "NotReady");
}

async function run(manifest: ReturnType<typeof pod>, options?: ClusterOptions) {
  const cluster = await start(options);
  await cluster.apply(manifest);
  const state = await stateOf(cluster);
  return { cluster, state, skipped: (await cluster.why("pod/app")).skipped?.join("\n") ?? "" };
}

const volumeMounts = [{ name: "work", mountPath: "/data" }];
const afterInit = (init: object) => ({
  initContainers: [{ name: "init", volumeMounts, ...init }],
  volumes: [{ name: "work", emptyDir: {} }],
});

describe("a pod that needs an unsimulated program", () => {
  it.each<[string, object]>([
    ["a probe", { livenessProbe: exec(["openssl"]) }],
    ["a probe's pipeline", { livenessProbe: exec(sh("openssl version | grep 3")) }],
    ["a hook", { lifecycle: { postStart: exec(["openssl"]) } }],
    ["a hook's loop", { lifecycle: { postStart: exec(sh("until openssl version | grep 3; do sleep 1; done")) } }],
    ["its command", { command: sh("cd /; openssl s_server"), livenessProbe: exec(["cat", "/tmp/up"]) }],
    ["a background job", { command: sh("openssl s_server & sleep 999"), livenessProbe: { grpc: { port: 1 } } }],
  ])("stays Ready and reports the skipped program in %s", async (_, main) => {
    const { state, skipped } = await run(pod({ image: "nginx", ...main }));
    expect([state, skipped]).toEqual(["Ready", expect.stringContaining("openssl")]);
  });

  it.each([
    ["stays Ready if it reads a skipped program's output", SHOP, "tool > /data/status", "Ready"],
    ["stays Ready if it reads a file copied from an unknown image", SHOP, "cp /opt/status /data", "Ready"],
    [
      "restarts if a fully simulated init container wrote the wrong content",
      "busybox",
      "touch /data/status",
      "Restarted",
    ],
  ])("%s, also in a fork", async (_title, image, script, expected) => {
    const main = { image: "busybox", command: sh("grep ok /data/status && sleep 9999"), volumeMounts };
    const { state, cluster } = await run(pod(main, afterInit({ image, command: sh(script) })));
    const fork = await cluster.fork();
    onTestFinished(() => fork.stop());
    expect([state, await stateOf(fork)]).toEqual([expected, expected]);
  });

  it.each(["/tmp", "/data"])(
    "keeps its log and what it wrote to %s, and does not run its script again",
    async (folder) => {
      const main = { image: SHOP, command: sh(`echo once | tee -a ${folder}/runs; exec serve`), volumeMounts };
      const { cluster } = await run(pod(main, { volumes: [{ name: "work", emptyDir: {} }] }));
      const { stdout } = await cluster.exec("pod/app", sh(`cat ${folder}/runs; curl -s localhost`));
      expect(stdout).toMatch(/^once\nmockube simulates/);
      expect((await cluster.logs("pod/app")).match(/^(?:once|mockube simulates)/gm)).toHaveLength(2);
      expect(await stateOf(cluster)).toBe("Ready");
    },
  );

  it.each([
    [
      "stays Ready running a binary copied from an unknown image",
      "cp /usr/local/bin/shop /data/run",
      ["/data/run"],
      "Ready",
    ],
    [
      "stays Ready running a file that a skipped program wrote",
      "tool > /data/run; chmod +x /data/run",
      ["/data/run"],
      "Ready",
    ],
    [
      "stays Ready running a skipped program's output through a shell",
      "tool > /data/run; chmod +x /data/run",
      sh("/data/run"),
      "Ready",
    ],
    ["restarts running a file that is really not executable", "touch /data/run", ["/data/run"], "Restarted"],
  ])("%s", async (_title, script, command, expected) => {
    const init = afterInit({ image: SHOP, command: sh(script) });
    expect((await run(pod({ image: "busybox", command, volumeMounts }, init))).state).toBe(expected);
  });

  it("starts in a missing working directory of a read-only root", async () => {
    const securityContext = { readOnlyRootFilesystem: true };
    const { state } = await run(pod({ image: SHOP, command: sh("ls; ./serve"), workingDir: "/app", securityContext }));
    expect(state).toBe("Ready");
  });

  it("runs the user's own program in place of a missing one", async () => {
    const programs = { shop: async () => 3 };
    const manifest = pod({ image: SHOP, command: sh("cd /app && exec ./serve") }, { restartPolicy: "Never" });
    const { cluster, skipped } = await run(manifest, { programs });
    const { status } = await cluster.get("pod/app");
    expect([status?.containerStatuses?.[0].state?.terminated?.exitCode, skipped]).toEqual([3, ""]);
  });
});

describe("an opaque container", () => {
  const OPAQUE = { "simulate.mockube.dev/containers": "opaque" };
  const FAILING = { image: "busybox", command: ["false"] };
  const secret = [{ secretRef: { name: "missing" } }];

  it.each<[string, string, object, object?, object?]>([
    ["a failing command and probe", "Ready", { ...FAILING, livenessProbe: exec(["false"]) }, afterInit(FAILING)],
    ["a database without a password", "Ready", { image: "postgres:17" }],
    ["a Helm hook", "Completed", FAILING, { restartPolicy: "Never" }, { "helm.sh/hook": "test" }],
    ["a missing Secret", "CreateContainerConfigError", { ...FAILING, envFrom: secret }],
    ["a forbidden root user", "CreateContainerConfigError", { ...FAILING, securityContext: { runAsNonRoot: true } }],
    ["an undeclared probe port", "NotReady", { image: SHOP, readinessProbe: { httpGet: { port: "web" } } }],
    ["an exit annotation", "Restarted", { image: "nginx" }, {}, { "simulate.mockube.dev/exit": "1" }],
    ["an exemption", "Restarted", FAILING, {}, { "simulate.mockube.dev/containers.main": "simulated" }],
  ])("with %s is %s", async (_, expected, main, spec = {}, annotations = {}) => {
    expect((await run(pod(main, spec, { ...OPAQUE, ...annotations }))).state).toBe(expected);
  });

  it("is reported, and answers as a placeholder, even in strict mode", async () => {
    const { cluster, skipped } = await run(pod({ image: "nginx" }, {}, OPAQUE), { strict: true });
    expect(skipped).toContain("not really run");
    expect((await cluster.exec("pod/app", ["curl", "-s", "localhost"])).stdout).toContain("mockube simulates");
  });

  it("does not replace the user's own program", async () => {
    const { state } = await run(pod({ image: SHOP }, {}, OPAQUE), { programs: { shop: async () => 3 } });
    expect(state).toBe("Restarted");
  });
});

describe("failures that follow from the spec", () => {
  it.each([
    ["readinessProbe", "NotReady"],
    ["startupProbe", "NotReady"],
    ["livenessProbe", "Ready"],
  ])("reports a %s with an undeclared port name as errored, and leaves the container %s", async (type, expected) => {
    const { state, cluster } = await run(pod({ image: "nginx", [type]: { tcpSocket: { port: "web" } } }));
    expect(state).toBe(expected);
    expect(JSON.stringify(await cluster.list("events"))).toContain("probe errored and resulted in unknown state");
  });

  it("never marks a container ready that ends before its first probe", async () => {
    const cluster = await start();
    const readinessProbe = { initialDelaySeconds: 100, ...exec(["true"]) };
    await cluster.apply(pod({ image: "busybox", command: ["sleep", "90"], readinessProbe }));
    expect(await stateOf(cluster)).toBe("NotReady");
  });

  it("cannot create a mount point in a read-only volume", async () => {
    const mounts = [
      { name: "outer", mountPath: "/top", readOnly: true },
      { name: "inner", mountPath: "/top/inner" },
    ];
    const spec = { restartPolicy: "Never", volumes: mounts.map(({ name }) => ({ name, emptyDir: {} })) };
    expect((await run(pod({ image: SHOP, volumeMounts: mounts }, spec))).state).toBe("StartError");
  });
});

it("keeps the log of an idle container that a resize restarts", async () => {
  const resizePolicy = [{ resourceName: "memory", restartPolicy: "RestartContainer" }];
  const { cluster } = await run(pod({ image: "redis:7", resources: { limits: { memory: "64Mi" } }, resizePolicy }));
  const containers = [{ name: "main", resources: { limits: { memory: "96Mi" } } }];
  await cluster.patch("pod/app", { spec: { containers } }, { type: "strategic", subresource: "resize" });
  expect(await stateOf(cluster)).toBe("Restarted");
  expect(await cluster.logs("pod/app", { previous: true })).toContain("Ready to accept connections");
});
