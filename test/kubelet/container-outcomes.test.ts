import { createHash } from "node:crypto";
import { describe, expect, it } from "vitest";
import type { KubeObject } from "../../api/kinds/object.js";
import type { Pace } from "../../kubelet/index.js";
import type { FakeControlPlane } from "./fake-control-plane.js";
import { onePod, PODS, restartKubelet, statusOf } from "./one-pod.js";

const OF_JOB = { ownerReferences: [{ apiVersion: "batch/v1", kind: "Job", name: "j", uid: "u", controller: true }] };
const run = (
  container: object,
  spec: object = {},
  metadata: object = {},
  pace: Pace = "instant",
): Promise<FakeControlPlane> =>
  onePod(pace, { containers: [{ name: "c", image: "i:1", ...container }], ...spec }, metadata);
/** The phase, and the container's state, exit code and restarts. */
const now = (cluster: FakeControlPlane): string => {
  const { phase, containerStatuses } = statusOf(cluster);
  const { state, lastState, restartCount } = containerStatuses[0];
  const { reason, exitCode } = state.terminated ?? state.waiting ?? { reason: "running" };
  return [phase, reason, exitCode ?? lastState.terminated?.exitCode, restartCount]
    .filter((part) => part !== undefined)
    .join(" ");
};
const change = (cluster: FakeControlPlane, expected: (pod: KubeObject) => object): Promise<KubeObject> =>
  cluster.ctx.client
    .resource(PODS)
    .modify("default", "p", (pod) => ({ ...pod, ...expected(pod) }), { subresource: "status" });
const NEVER = { restartPolicy: "Never" };
const last = (cluster: FakeControlPlane) =>
  cluster.writes.filter((x) => x.resource === "pods" && x.subresource === "status").at(-1)?.object?.status;

describe("a nonexistent image", () => {
  const tag = (image: string): string =>
    `rpc error: code = NotFound desc = failed to pull and unpack image "${image}": failed to resolve image: ${image}: not found`;
  it.each([
    ["nginx:1.161", tag("docker.io/library/nginx:1.161")],
    ["gcr.io/google-samples/kubernetes-bootcamp:v10", tag("gcr.io/google-samples/kubernetes-bootcamp:v10")],
    [
      "ngnix",
      'rpc error: code = Unknown desc = failed to pull and unpack image "docker.io/library/ngnix:latest": failed to resolve image: pull access denied, repository does not exist or may require authorization: server message: insufficient_scope: authorization failed',
    ],
  ])("causes ErrImagePull and then ImagePullBackOff for %s", async (image, message) => {
    const cluster = await run({ image }, {}, {}, "brisk");
    await cluster.advance(1_200);
    expect(statusOf(cluster).containerStatuses[0].state).toEqual({ waiting: { reason: "ErrImagePull", message } });
    await cluster.advance(2_000);
    expect(statusOf(cluster).containerStatuses[0].state).toEqual({
      waiting: { reason: "ImagePullBackOff", message: `Back-off pulling image "${image}": ErrImagePull: ${message}` },
    });
    expect(cluster.events.filter((e) => e.type === "Warning").map((e) => e.message)).toEqual([
      `Failed to pull image "${image}": ${message}`,
      "Error: ErrImagePull",
      "Error: ImagePullBackOff",
    ]);
  });
  it("causes ErrImageNeverPull with imagePullPolicy Never", async () => {
    const cluster = await run({ image: "nginx:1.161", imagePullPolicy: "Never" });
    expect(statusOf(cluster).containerStatuses[0].state.waiting).toEqual({
      reason: "ErrImageNeverPull",
      message: 'Container image "nginx:1.161" is not present with pull policy of Never',
    });
  });
});

it("runs anyway on a node with KWOK's annotation", async () => {
  const containers = [{ name: "c", image: "nginx:1.161" }];
  const cluster = await onePod("instant", { containers }, {}, { "kwok.x-k8s.io/node": "fake" });
  expect(statusOf(cluster).phase).toBe("Running");
});

describe("a container outside a Job", () => {
  it.each<[string, object, object, string]>([
    ["fails with its script's exit code", { command: ["sh", "-c", "exit 3"] }, NEVER, "Failed Error 3 0"],
    [
      "completes when the script in args exits with 0",
      { args: ["sh", "-c", "echo hello; exit 0"] },
      NEVER,
      "Succeeded Completed 0 0",
    ],
    [
      "crash-loops when its command exits with restartPolicy Always",
      { command: ["echo"] },
      {},
      "Running CrashLoopBackOff 0 1",
    ],
    ["crash-loops as busybox without stdin", { image: "busybox" }, {}, "Running CrashLoopBackOff 0 1"],
    ["keeps running as busybox with a terminal", { image: "busybox", stdin: true, tty: true }, {}, "Running running 0"],
    [
      "completes as busybox with restartPolicy OnFailure",
      { image: "busybox" },
      { restartPolicy: "OnFailure" },
      "Succeeded Completed 0 0",
    ],
    ["keeps running with tail -F", { image: "busybox", command: ["tail", "-F", "/log"] }, NEVER, "Running running 0"],
    ["crash-loops as mysql without a password", { image: "mysql:8.4" }, {}, "Running CrashLoopBackOff 1 1"],
    ["crash-loops as postgres without a password", { image: "postgres:12" }, {}, "Running CrashLoopBackOff 1 1"],
    [
      "keeps running as mysql with a password",
      { image: "mysql:8.4", env: [{ name: "MYSQL_ROOT_PASSWORD", value: "x" }] },
      {},
      "Running running 0",
    ],
    ["keeps running as nginx with arguments", { image: "nginx", args: ["-g", "daemon off;"] }, {}, "Running running 0"],
    [
      "completes as curl with a URL",
      { image: "curlimages/curl", args: ["http://web"] },
      NEVER,
      "Succeeded Completed 0 0",
    ],
    ["keeps running with an unknown image", { image: "own/app", args: ["serve"] }, {}, "Running running 0"],
  ])("%s", async (_title, container, spec, state) => expect(now(await run(container, spec))).toBe(state));
  it("is restarted when its sleep command ends", async () => {
    const cluster = await run({ command: ["sleep", "5"] });
    expect(now(cluster)).toBe("Running running 0");
    await cluster.advance(5_000);
    expect(now(cluster)).toBe("Running running 0 1");
  });
  it("is restarted independently of a long-running sibling", async () => {
    const containers = [
      { name: "a", image: "i:1", command: ["sleep", "3600"] },
      { name: "b", image: "i:1", command: ["sh", "-c", "sleep 2; exit 1"] },
    ];
    const cluster = await run({}, { containers });
    await cluster.advance(20_000);
    expect(statusOf(cluster).containerStatuses.map((c: { restartCount: number }) => c.restartCount)).toEqual([0, 2]);
  });
  it("fails with StartError for a command named 'notexist'", async () => {
    const cluster = await run({ args: ["notexist"] }, NEVER);
    expect(now(cluster)).toBe("Failed StartError 128 0");
    const { message, startedAt } = statusOf(cluster).containerStatuses[0].state.terminated;
    expect([message, startedAt]).toEqual([
      expect.stringMatching(/: exec: "notexist": executable file not found in \$PATH$/),
      "1970-01-01T00:00:00Z",
    ]);
    expect(cluster.events.filter((e) => e.type === "Warning").map((e) => e.message)).toEqual([`Error: ${message}`]);
    expect(cluster.events.map((e) => e.reason)).not.toContain("Started");
  });
  it("goes from RunContainerError to CrashLoopBackOff if it cannot start", async () => {
    const cluster = await run({ args: ["notexist"] }, {}, {}, "brisk");
    const seen = new Set<string>();
    for (let i = 0; i < 50; i++) {
      await cluster.advance(100);
      seen.add(now(cluster));
    }
    expect([...seen]).toEqual([
      "Pending ContainerCreating 0",
      "Running RunContainerError 128 0",
      "Running RunContainerError 128 1",
      "Running CrashLoopBackOff 128 1",
    ]);
    const { lastState, state } = statusOf(cluster).containerStatuses[0];
    expect([lastState.terminated.reason, state.waiting.message]).toEqual([
      "StartError",
      expect.stringMatching(/^back-off 10s restarting failed container=c /),
    ]);
  });
  it("fails or delays the pod according to its command as an init container", async () => {
    const failed = await run({}, { ...NEVER, initContainers: [{ name: "i", image: "busybox", command: ["false"] }] });
    expect(statusOf(failed).phase).toBe("Failed");
    const slow = await run({}, { initContainers: [{ name: "i", image: "busybox", command: ["sleep", "30"] }] });
    expect(statusOf(slow).phase).toBe("Pending");
    await slow.advance(30_000);
    expect(statusOf(slow).phase).toBe("Running");
    const server = await run({}, { initContainers: [{ name: "i", image: "nginx" }] });
    await server.advance(600_000);
    expect(statusOf(server).phase).toBe("Pending");
  });
});

describe("a network probe", () => {
  const http = (port: number | string, more: object = {}) => ({ httpGet: { port, path: "/up", ...more } });
  it.each<[string, object, object, boolean]>([
    ["passes on the image's known port", { image: "nginx", readinessProbe: http(80) }, {}, true],
    ["fails on a port that the image does not listen on", { image: "nginx", readinessProbe: http(8080) }, {}, false],
    [
      "fails on a named port that the image does not listen on",
      { image: "nginx", ports: [{ name: "web", containerPort: 8080 }], readinessProbe: { tcpSocket: { port: "web" } } },
      {},
      false,
    ],
    [
      "passes if a mounted config could change the port",
      { image: "nginx", volumeMounts: [{ name: "v", mountPath: "/etc/nginx" }], readinessProbe: http(8080) },
      {},
      true,
    ],
    ["passes with a custom command", { image: "nginx", command: ["./serve"], readinessProbe: http(8080) }, {}, true],
    ["passes for another host", { image: "nginx", readinessProbe: http(8080, { host: "example.com" }) }, {}, true],
    ["passes for an unknown image", { image: "own/app", readinessProbe: http(8080) }, {}, true],
    [
      "passes if a sidecar could be listening",
      { image: "nginx", readinessProbe: http(8080) },
      { initContainers: [{ name: "s", image: "i:1", restartPolicy: "Always" }] },
      true,
    ],
  ])("%s", async (_what, container, spec, isReady) => {
    const cluster = await run(container, { ...spec, volumes: [{ name: "v", emptyDir: {} }] });
    await cluster.advance(30_000);
    expect(statusOf(cluster).containerStatuses[0].ready).toBe(isReady);
  });
  it.each<[string, object, boolean]>([
    [
      "fails over HTTP if the command only sleeps",
      { command: ["sh", "-c", "sleep 1000"], readinessProbe: http(8080) },
      false,
    ],
    [
      "fails over gRPC if the command only sleeps",
      { command: ["sleep", "1000"], readinessProbe: { grpc: { port: 9000 } } },
      false,
    ],
    [
      "passes if the script also starts an unknown program",
      { command: ["sh", "-c", "./serve & sleep 1000"], readinessProbe: http(8080) },
      true,
    ],
  ])("%s", async (_what, container, isReady) => {
    const cluster = await run({ image: "busybox", ...container });
    await cluster.advance(30_000);
    expect(statusOf(cluster).containerStatuses[0].ready).toBe(isReady);
  });
  it("emits Unhealthy and restarts the container when liveness fails", async () => {
    const cluster = await run({ image: "nginx", livenessProbe: { ...http(8080), failureThreshold: 1 } });
    await cluster.advance(15_000);
    expect(now(cluster)).toMatch(/^Running \S+ 0 [1-9]$/);
    const refused =
      'Liveness probe failed: Get "http://10.244.0.2:8080/up": dial tcp 10.244.0.2:8080: connect: connection refused';
    expect(cluster.events.find((e) => e.reason === "Unhealthy")?.message).toBe(refused);
  });
});

describe("a Job's container", () => {
  it.each<[string, object, string]>([
    ["keeps running with the pause image", { image: "registry.k8s.io/pause:3.10" }, "Running running 0"],
    ["keeps running with nginx", { image: "nginx" }, "Running running 0"],
    ["completes with busybox", { image: "busybox" }, "Succeeded Completed 0 0"],
    ["completes with an unknown image", { image: "own/work" }, "Succeeded Completed 0 0"],
    ["completes with an unknown command", { command: ["./work"] }, "Succeeded Completed 0 0"],
  ])("%s", async (_title, container, state) => {
    const cluster = await run(container, NEVER, OF_JOB);
    await cluster.advance(600_000);
    expect(now(cluster)).toBe(state);
  });
});

describe("a Helm hook's container", () => {
  const HOOK = { annotations: { "helm.sh/hook": "test" } };
  it.each<[string, object, object, string]>([
    [
      "completes with an unknown command",
      { command: ["grpc_health_probe", "-addr=web:80"] },
      NEVER,
      "Succeeded Completed 0 0",
    ],
    ["completes with an unknown image", { image: "own/check" }, NEVER, "Succeeded Completed 0 0"],
    ["fails with a failing command", { command: ["false"] }, NEVER, "Failed Error 1 0"],
    ["keeps running with nginx", { image: "nginx" }, NEVER, "Running running 0"],
    ["keeps running with restartPolicy Always", { command: ["./serve"] }, {}, "Running running 0"],
  ])("%s", async (_title, container, spec, state) => {
    const cluster = await run(container, spec, HOOK);
    await cluster.advance(60_000);
    expect(now(cluster)).toBe(state);
  });
});

describe("a deleted pod's container", () => {
  it.each<[string, object, object, number]>([
    ["137 for sleep in a Job", { command: ["sleep", "600"] }, OF_JOB, 137],
    ["137 for a shell loop", { command: ["sh", "-c", "while true; do sleep 1; done"] }, {}, 137],
    ["0 for nginx", { image: "nginx" }, {}, 0],
    ["143 for tomcat", { image: "tomcat" }, {}, 143],
    ["0 for an unknown image", { image: "own/app" }, {}, 0],
  ])("exits with %s", async (_title, container, metadata, code) => {
    const cluster = await run(container, NEVER, metadata);
    await cluster.ctx.client.resource(PODS).delete("default", "p", { gracePeriodSeconds: 30 });
    await cluster.settle();
    expect([last(cluster).phase, last(cluster).containerStatuses[0].state.terminated.exitCode]).toEqual([
      code === 0 ? "Succeeded" : "Failed",
      code,
    ]);
  });
  it("uses the full grace period at the real pace if it ignores SIGTERM", async () => {
    const cluster = await run({ command: ["sleep", "600"] }, {}, {}, "real");
    await cluster.advance(10_000);
    await cluster.ctx.client.resource(PODS).delete("default", "p", { gracePeriodSeconds: 30 });
    await cluster.advance(29_000);
    expect(cluster.store(PODS).get("default", "p")).toBeDefined();
    await cluster.advance(2_000);
    expect(cluster.store(PODS).get("default", "p")).toBeUndefined();
  });
});

describe("a restarted kubelet", () => {
  it("completes a running container at its original time", async () => {
    const cluster = await run({ command: ["sleep", "30"] }, NEVER);
    await cluster.advance(10_000);
    await restartKubelet(cluster, "instant");
    await cluster.advance(19_000);
    expect(now(cluster)).toBe("Running running 0");
    await cluster.advance(1_000);
    expect(now(cluster)).toBe("Succeeded Completed 0 0");
  });
  it("keeps a container running that an earlier release started", async () => {
    const id = `containerd://${createHash("sha256").update("old/c/0").digest("hex")}`;
    const cluster = await run({ image: "busybox", stdin: true }, {}, { uid: "old" });
    await change(cluster, (pod) => ({
      spec: { ...pod.spec, containers: [{ name: "c", image: "busybox", command: ["sleep", "30"] }] },
      status: { ...pod.status, containerStatuses: [{ ...pod.status.containerStatuses[0], containerID: id }] },
    }));
    await restartKubelet(cluster, "instant");
    await cluster.advance(3_600_000);
    expect(now(cluster)).toBe("Running running 0");
  });
});
