import { describe, expect, it } from "vitest";
import type { ResourceRef } from "../../client/client.js";
import type { Fixture } from "../support/fixture.js";
import type { FakeControlPlane } from "./fake-control-plane.js";
import { onePod, PODS, restartKubelet, statusOf } from "./one-pod.js";

const NODES: ResourceRef = { group: "", version: "v1", resource: "nodes" };
const CONFIG_MAPS: ResourceRef = { group: "", version: "v1", resource: "configmaps" };
const annotated = (annotations: Record<string, string>): object => ({
  annotations: Object.fromEntries(
    Object.entries(annotations).map(([what, value]) => [`simulate.mockube.dev/${what}`, value]),
  ),
});
const run = (annotations: Record<string, string>, spec: object = {}): Promise<FakeControlPlane> =>
  onePod("instant", spec, annotated(annotations));
const mounting = (...names: string[]): object[] => [
  { name: "c", image: "i:1", volumeMounts: names.map((name) => ({ name, mountPath: `/${name}` })) },
];
type Status = {
  name: string;
  state: Record<string, { reason?: string; message?: string; exitCode?: number }>;
  restartCount: number;
};
const state = ({ state, restartCount }: Status): string => {
  const [[kind, { reason, exitCode }]] = Object.entries(state);
  return [kind, reason, exitCode, restartCount].filter((part) => part !== undefined).join(" ");
};
const mains = (cluster: FakeControlPlane): string[] => statusOf(cluster).containerStatuses.map(state);
const inits = (cluster: FakeControlPlane): string[] => statusOf(cluster).initContainerStatuses.map(state);
const messages = (cluster: FakeControlPlane, ...reasons: string[]): string[] =>
  cluster.events.filter((e) => reasons.includes(e.reason)).map((e) => `${e.reason}: ${e.message}`);
const condition = (cluster: FakeControlPlane, type: string) =>
  statusOf(cluster).conditions.find((c: { type: string }) => c.type === type);

describe("init containers and sidecars", () => {
  const two = {
    initContainers: [
      { name: "a", image: "i:1" },
      { name: "b", image: "i:1" },
    ],
  };
  it("runs init containers in order before the main containers", async () => {
    const cluster = await run({ "exit.a": "0 after 5s" }, two);
    expect([inits(cluster), mains(cluster), condition(cluster, "Initialized").message]).toEqual([
      ["running 0", "waiting PodInitializing 0"],
      ["waiting PodInitializing 0"],
      "containers with incomplete status: [a b]",
    ]);
    await cluster.advance(5_000);
    expect([inits(cluster), mains(cluster), statusOf(cluster).phase]).toEqual([
      ["terminated Completed 0 0", "terminated Completed 0 0"],
      ["running 0"],
      "Running",
    ]);
  });
  it("restarts a failed init container with backoff, and starts nothing after it", async () => {
    const cluster = await run({ "exit.a": "1" }, two);
    expect([inits(cluster), mains(cluster), statusOf(cluster).phase]).toEqual([
      ["waiting CrashLoopBackOff 1", "waiting PodInitializing 0"],
      ["waiting PodInitializing 0"],
      "Pending",
    ]);
    await cluster.advance(10_000);
    expect(inits(cluster)[0]).toBe("waiting CrashLoopBackOff 2");
  });
  it("fails the pod when an init container fails with restartPolicy Never", async () => {
    const cluster = await run({ "exit.a": "1" }, { ...two, restartPolicy: "Never" });
    expect([inits(cluster), statusOf(cluster).phase, condition(cluster, "Ready").reason]).toEqual([
      ["terminated Error 1 0", "waiting PodInitializing 0"],
      "Failed",
      "PodFailed",
    ]);
    expect(mains(cluster)).toEqual(["waiting PodInitializing 0"]);
  });
  it("does not apply a pod-wide exit annotation to init containers", async () => {
    const cluster = await run({ exit: "1 after 1h" }, two);
    expect(mains(cluster)).toEqual(["running 0"]);
  });
  it("restarts a sidecar even with restartPolicy Never", async () => {
    const sidecar = {
      initContainers: [{ name: "side", image: "i:1", restartPolicy: "Always" }],
      restartPolicy: "Never",
    };
    const cluster = await run({ "exit.side": "3 after 20s" }, sidecar);
    await cluster.advance(21_000);
    expect([inits(cluster), mains(cluster)]).toEqual([["running 1"], ["running 0"]]);
  });
  it("waits for a sidecar's startup probe before starting later containers", async () => {
    const startupProbe = { httpGet: { port: 80 }, periodSeconds: 5, failureThreshold: 9 };
    const cluster = await run(
      { "startup.side": "12s" },
      { initContainers: [{ name: "side", image: "i:1", restartPolicy: "Always", startupProbe }] },
    );
    expect([inits(cluster), mains(cluster)]).toEqual([["running 0"], ["waiting PodInitializing 0"]]);
    await cluster.advance(15_000);
    expect(mains(cluster)).toEqual(["running 0"]);
  });
  it("stops sidecars in reverse order after the last main container exits", async () => {
    const initContainers = ["one", "two"].map((name) => ({ name, image: "i:1", restartPolicy: "Always" }));
    const cluster = await run({ exit: "0 after 3s" }, { initContainers, restartPolicy: "Never" });
    await cluster.advance(3_000);
    expect([statusOf(cluster).phase, messages(cluster, "Killing")]).toEqual([
      "Succeeded",
      ["Killing: Stopping container two", "Killing: Stopping container one"],
    ]);
  });
});

describe("container restarts", () => {
  it("resets the backoff after ten minutes of running", async () => {
    const cluster = await run({ exit: "1 after 11m" });
    for (const restarts of [1, 2, 3]) {
      await cluster.advance(660_000);
      expect(mains(cluster)).toEqual([`running ${restarts}`]);
    }
  });
  it("gives restartPolicyRules precedence over the restart policy", async () => {
    const rules = [{ action: "Restart", exitCodes: { operator: "In", values: [42] } }];
    const containers = [{ name: "c", image: "i:1", restartPolicy: "Never", restartPolicyRules: rules }];
    const again = await run({ exit: "42 after 5s" }, { containers, restartPolicy: "Never" });
    await again.advance(6_000);
    expect([statusOf(again).phase, ...mains(again)]).toEqual(["Running", "running 1"]);
    const over = await run({ exit: "43 after 5s" }, { containers, restartPolicy: "Never" });
    await over.advance(6_000);
    expect([statusOf(over).phase, ...mains(over)]).toEqual(["Failed", "terminated Error 43 0"]);
  });
  it("restarts the whole pod for a RestartAllContainers rule", async () => {
    const restartPolicyRules = [{ action: "RestartAllContainers", exitCodes: { operator: "In", values: [42] } }];
    const spec = {
      restartPolicy: "Never",
      initContainers: [{ name: "init", image: "i:1" }],
      containers: [
        { name: "asks", image: "i:1", restartPolicy: "Never", restartPolicyRules },
        { name: "other", image: "i:1" },
      ],
    };
    const cluster = await run({ "exit.asks": "42 after 5s" }, spec);
    const restarting = () => condition(cluster, "AllContainersRestarting");
    expect([mains(cluster), restarting().status]).toEqual([["running 0", "running 0"], "False"]);
    await cluster.advance(5_500);
    expect([mains(cluster), statusOf(cluster).phase]).toEqual([["terminated Error 42 0", "running 0"], "Running"]);
    expect(restarting()).toMatchObject({
      status: "True",
      reason: "RestartAllContainersStarted",
      message: "container exited with restart policy rule",
    });
    await cluster.advance(500);
    expect([inits(cluster), mains(cluster), restarting().status]).toEqual([
      ["terminated Completed 0 1"],
      ["running 1", "running 1"],
      "False",
    ]);
    expect(statusOf(cluster).containerStatuses[1].lastState.terminated).toMatchObject({
      exitCode: 137,
      reason: "RestartingAllContainers",
    });
    expect(messages(cluster, "Killing")).toEqual(["Killing: killing"]);
    // it repeats indefinitely, without backoff
    await cluster.advance(60_000);
    expect(mains(cluster)).toEqual(["running 11", "running 11"]);
  });
  it("keeps restartCount and lastState but resets the backoff after a kubelet restart", async () => {
    const cluster = await run({ exit: "1 after 5s" });
    await cluster.advance(10_000);
    expect(mains(cluster)).toEqual(["waiting CrashLoopBackOff 1"]);
    await restartKubelet(cluster, "instant");
    expect(mains(cluster)).toEqual(["running 2"]);
    expect(statusOf(cluster).containerStatuses[0].lastState.terminated).toMatchObject({ exitCode: 1, reason: "Error" });
  });
});

describe("pod deadlines and eviction", () => {
  it("fails a running pod at activeDeadlineSeconds", async () => {
    const cluster = await run({}, { activeDeadlineSeconds: 30 });
    await cluster.advance(29_000);
    expect(statusOf(cluster).phase).toBe("Running");
    await cluster.advance(1_000);
    expect(statusOf(cluster)).toMatchObject({
      phase: "Failed",
      reason: "DeadlineExceeded",
      message: "Pod was active on the node longer than the specified deadline",
    });
    expect(mains(cluster)).toEqual(["terminated Completed 0 0"]);
    expect(messages(cluster, "DeadlineExceeded", "Killing")).toEqual([
      "DeadlineExceeded: Pod was active on the node longer than the specified deadline",
      "Killing: Stopping container c",
    ]);
    expect(condition(cluster, "Ready")).toMatchObject({ status: "False", reason: "PodFailed" });
  });
  it("fails a Pending pod at activeDeadlineSeconds", async () => {
    const cluster = await run(
      {},
      { activeDeadlineSeconds: 30, containers: [{ name: "c", image: "nginx:no-such-tag" }] },
    );
    await cluster.advance(30_000);
    expect([statusOf(cluster).phase, statusOf(cluster).reason]).toEqual(["Failed", "DeadlineExceeded"]);
  });
  it("evicts a pod under simulated memory pressure", async () => {
    const cluster = await run(
      { evict: "30s" },
      { containers: [{ name: "c", image: "i:1", resources: { requests: { memory: "64Mi" } } }] },
    );
    await cluster.advance(30_000);
    const message =
      "The node was low on resource: memory. Threshold quantity: 100Mi, available: 89364Ki. Container c was using 1048576Ki, request is 64Mi, has larger consumption of memory. ";
    expect(statusOf(cluster)).toMatchObject({ phase: "Failed", reason: "Evicted", message });
    expect(condition(cluster, "DisruptionTarget")).toMatchObject({
      status: "True",
      reason: "TerminationByKubelet",
      message,
    });
    expect(messages(cluster, "Evicted")).toEqual([`Evicted: ${message}`]);
  });
  const memory = (cluster: FakeControlPlane) =>
    cluster
      .store(NODES)
      .get("", "node-0")
      ?.status.conditions.find((c: { type: string }) => c.type === "MemoryPressure");
  it("reports MemoryPressure for five minutes after an eviction", async () => {
    const cluster = await run({ evict: "30s" });
    await cluster.advance(30_000);
    const at = "2025-01-01T00:00:30Z";
    expect(memory(cluster)).toEqual({
      type: "MemoryPressure",
      status: "True",
      lastHeartbeatTime: at,
      lastTransitionTime: at,
      reason: "KubeletHasInsufficientMemory",
      message: "kubelet has insufficient memory available",
    });
    await cluster.advance(299_000);
    expect(memory(cluster).status).toBe("True");
    await cluster.advance(1_000);
    expect(memory(cluster)).toMatchObject({
      status: "False",
      reason: "KubeletHasSufficientMemory",
      lastTransitionTime: "2025-01-01T00:05:30Z",
    });
    const events = cluster.events
      .filter((e) => e.about === "Node/node-0" && /Memory|Eviction/.test(e.reason))
      .map((e) => `${e.type} ${e.reason}: ${e.message}`);
    expect(events).toEqual([
      "Normal NodeHasSufficientMemory: Node node-0 status is now: NodeHasSufficientMemory",
      "Warning EvictionThresholdMet: Attempting to reclaim memory",
      "Normal NodeHasInsufficientMemory: Node node-0 status is now: NodeHasInsufficientMemory",
      "Normal NodeHasSufficientMemory: Node node-0 status is now: NodeHasSufficientMemory",
    ]);
  });
  it("clears MemoryPressure on a kubelet restart", async () => {
    const cluster = await run({ evict: "30s" });
    await cluster.advance(31_000);
    await restartKubelet(cluster, "instant");
    expect(memory(cluster).status).toBe("False");
  });
});

describe("pod termination", () => {
  const deleted = async (annotations: Record<string, string>, spec: object = {}): Promise<FakeControlPlane> => {
    const cluster = await run(annotations, { terminationGracePeriodSeconds: 30, ...spec });
    await cluster.ctx.client.resource<Fixture>(PODS).delete("default", "p", { gracePeriodSeconds: 30 });
    await cluster.settle();
    return cluster;
  };
  const exitCodes = (cluster: FakeControlPlane): number[] => {
    const last = cluster.writes.filter((x) => x.resource === "pods" && x.subresource === "status").at(-1)?.object
      ?.status.containerStatuses;
    return last.map((c: { state: { terminated?: { exitCode: number } } }) => c.state.terminated?.exitCode);
  };
  it.each([
    ["143", 143],
    ["0", 0],
  ])("reports the exit code %s from the stop annotation", async (stop, code) => {
    const cluster = await deleted({ stop });
    await cluster.advance(2_000);
    expect([cluster.store(PODS).get("default", "p"), exitCodes(cluster)]).toEqual([undefined, [code]]);
  });
  it("stops sidecars after the main containers, in reverse order", async () => {
    const cluster = await deleted(
      {},
      { initContainers: ["s1", "s2"].map((name) => ({ name, image: "i:1", restartPolicy: "Always" })) },
    );
    expect(messages(cluster, "Killing")).toEqual(
      ["c", "s2", "s1"].map((name) => `Killing: Stopping container ${name}`),
    );
  });
  it("kills a container that ignores SIGTERM after the grace period", async () => {
    const cluster = await deleted({ stop: "ignored" });
    await cluster.advance(29_000);
    expect(cluster.store(PODS).get("default", "p")).toBeDefined();
    await cluster.advance(1_000);
    expect([cluster.store(PODS).get("default", "p"), exitCodes(cluster)]).toEqual([undefined, [137]]);
  });
  it.each([
    ["sleep", { sleep: { seconds: 10 } }],
    ["exec", { exec: { command: ["sh", "-c", "sleep 10"] } }],
  ])("waits for a preStop %s hook", async (_title, preStop) => {
    const cluster = await deleted({}, { containers: [{ name: "c", image: "i:1", lifecycle: { preStop } }] });
    await cluster.advance(9_000);
    expect(cluster.store(PODS).get("default", "p")).toBeDefined();
    await cluster.advance(3_000);
    expect(cluster.store(PODS).get("default", "p")).toBeUndefined();
  });
});

describe("missing images, ConfigMaps and Secrets", () => {
  it.each([
    [
      "InvalidImageName for an upper-case name",
      "Nginx:1",
      undefined,
      "InvalidImageName",
      'Failed to apply default image tag "Nginx:1": couldn\'t parse image name "Nginx:1": invalid reference format: repository name (library/Nginx) must be lowercase',
    ],
    [
      "InvalidImageName for a name with a space",
      "a b",
      undefined,
      "InvalidImageName",
      'Failed to apply default image tag "a b": couldn\'t parse image name "a b": invalid reference format',
    ],
    [
      "ErrImageNeverPull for an absent image",
      "nginx:no-such-tag",
      "Never",
      "ErrImageNeverPull",
      'Container image "nginx:no-such-tag" is not present with pull policy of Never',
    ],
  ])("reports %s", async (_title, image, imagePullPolicy, reason, message) => {
    const cluster = await run(
      {},
      { containers: [{ name: "c", image, ...(imagePullPolicy ? { imagePullPolicy } : {}) }] },
    );
    expect(statusOf(cluster).containerStatuses[0].state).toEqual({ waiting: { reason, message } });
    expect(messages(cluster, "InspectFailed", "ErrImageNeverPull", "Failed")).toEqual([
      `${reason === "InvalidImageName" ? "InspectFailed" : reason}: ${message}`,
      `Failed: Error: ${reason}`,
    ]);
  });
  it.each([
    ["ConfigMap", { envFrom: [{ configMapRef: { name: "m" } }] }, 'configmap "m" not found'],
    ["Secret", { envFrom: [{ secretRef: { name: "m" } }] }, 'secret "m" not found'],
    [
      "ConfigMap key",
      { env: [{ name: "A", valueFrom: { configMapKeyRef: { name: "there", key: "no" } } }] },
      "couldn't find key no in ConfigMap default/there",
    ],
  ])("reports CreateContainerConfigError for a missing %s", async (_title, container, message) => {
    const cluster = await run({}, { containers: [{ name: "c", image: "nginx:no-such-tag" }] });
    await cluster.add(CONFIG_MAPS, {
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { name: "there", namespace: "default" },
      data: { yes: "1" },
    });
    await cluster.add(PODS, {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: "q", namespace: "default", uid: "q" },
      spec: { nodeName: "node-0", containers: [{ name: "c", image: "i:1", ...container }] },
      status: { phase: "Pending", conditions: [] },
    });
    await cluster.settle();
    const status = () => cluster.store(PODS).get("default", "q")?.status;
    expect(status().containerStatuses[0].state).toEqual({ waiting: { reason: "CreateContainerConfigError", message } });
    expect(
      cluster.events.filter((e) => e.about === "Pod/q" && e.type === "Warning").map((e) => `${e.reason}: ${e.message}`),
    ).toEqual([`Failed: Error: ${message}`]);
  });
  it("starts the container once its envFrom ConfigMap is created", async () => {
    const cluster = await run(
      {},
      {
        containers: [
          {
            name: "c",
            image: "i:1",
            envFrom: [{ configMapRef: { name: "m" } }, { secretRef: { name: "s", optional: true } }],
          },
        ],
      },
    );
    expect(mains(cluster)).toEqual(["waiting CreateContainerConfigError 0"]);
    await cluster.add(CONFIG_MAPS, {
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { name: "m", namespace: "default" },
    });
    await cluster.settle();
    expect(mains(cluster)).toEqual(["running 0"]);
  });
  it.each([
    ["ConfigMap", { configMap: { name: "m" } }, 'configmap "m" not found'],
    ["Secret", { secret: { secretName: "m" } }, 'secret "m" not found'],
    ["projected ConfigMap", { projected: { sources: [{ configMap: { name: "m" } }] } }, 'configmap "m" not found'],
  ])("emits FailedMount for a missing %s", async (_title, source, message) => {
    const cluster = await run({}, { containers: mounting("v"), volumes: [{ name: "v", ...source }] });
    await cluster.advance(1_600);
    expect(messages(cluster, "FailedMount")).toEqual(
      Array.from({ length: 3 }, () => `FailedMount: MountVolume.SetUp failed for volume "v" : ${message}`),
    );
    expect([statusOf(cluster).phase, ...mains(cluster)]).toEqual(["Pending", "waiting ContainerCreating 0"]);
  });
  it("starts the container once its volume's ConfigMap is created", async () => {
    const cluster = await run(
      {},
      {
        containers: mounting("v"),
        volumes: [{ name: "v", configMap: { name: "m", items: [{ key: "k", path: "k" }] } }],
      },
    );
    await cluster.add(CONFIG_MAPS, {
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { name: "m", namespace: "default" },
      data: { k: "v" },
    });
    await cluster.settle();
    expect(mains(cluster)).toEqual(["running 0"]);
  });
});

describe("a pod status written by a client", () => {
  it("is kept until the kubelet's own status changes", async () => {
    const cluster = await run({ exit: "1 after 30s" });
    await cluster.ctx.client
      .resource<Fixture>(PODS)
      .modify(
        "default",
        "p",
        (pod) => ({ ...pod, status: { ...pod.status, phase: "Unknown", message: "so says a client" } }),
        { subresource: "status" },
      );
    await cluster.advance(29_000);
    expect(statusOf(cluster)).toMatchObject({ phase: "Unknown", message: "so says a client" });
    await cluster.advance(2_000);
    expect([statusOf(cluster).phase, ...mains(cluster)]).toEqual(["Running", "running 1"]);
  });
});
