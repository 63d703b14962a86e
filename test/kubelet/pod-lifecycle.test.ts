/** The order in which the containers of a pod start and stop, and the statuses that they end with. */
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { runContainer, type SimulatedNode, sh, simulatedNode } from "./simulated-node.js";

const SHARED = { volumes: [{ name: "shared", emptyDir: {} }] };
const KEPT = { finalizers: ["example.com/keep"] };
const busybox = (name: string, script: string, more: object = {}) => ({
  name,
  image: "busybox:1.36",
  command: sh(script),
  volumeMounts: [{ name: "shared", mountPath: "/shared" }],
  ...more,
});
const hook = (type: string, script: string) => ({ lifecycle: { [type]: { exec: { command: sh(script) } } } });
const SIDECAR = { restartPolicy: "Always" };
const NEVER_LIVE = { livenessProbe: { periodSeconds: 2, failureThreshold: 1, exec: { command: ["false"] } } };

/** A container's state, reason, exit code and restart count. */
function stateOf(node: SimulatedNode, name = "c"): string {
  const { state, restartCount } = node.status(name);
  const [[kind, { reason, exitCode }]] = Object.entries<{ reason?: string; exitCode?: number }>(state);
  return [kind, reason, exitCode, restartCount].filter((part) => part !== undefined).join(" ");
}
const conditionOf = (node: SimulatedNode, type: string): string => {
  const { status, reason } = node
    .pod()
    .status.conditions.find((condition: { type: string }) => condition.type === type);
  return reason ? `${status} ${reason}` : status;
};

describe("a postStart hook", () => {
  it("holds back the next container, and the pod's status", async () => {
    const node = await simulatedNode({ pace: "brisk" });
    const first = busybox("a", "sleep 999", hook("postStart", "sleep 4; echo up > /shared/flag"));
    await node.create({ ...SHARED, restartPolicy: "Never", containers: [first, busybox("b", "cat /shared/flag")] });
    await node.pass(4);
    expect([stateOf(node, "a"), stateOf(node, "b"), node.pod().status.podIP]).toEqual([
      "waiting ContainerCreating 0",
      "waiting ContainerCreating 0",
      undefined,
    ]);
    await node.pass(1);
    expect([stateOf(node, "a"), await node.log("b")]).toEqual(["running 0", "up\n"]);
  });

  it("lets the next container start before its own is restarted after a failure", async () => {
    const node = await simulatedNode();
    const first = busybox("a", "echo a >> /shared/order; sleep 999", hook("postStart", "exit 1"));
    await node.create({ ...SHARED, containers: [first, busybox("b", "cat /shared/order; sleep 999")] });
    expect([await node.log("b"), stateOf(node, "a")]).toEqual(["a\n", "waiting CrashLoopBackOff 1"]);
    expect(node.events("FailedPostStartHook")).toHaveLength(2);
  });

  it("is reported as PostStartHookError until the container restarts", async () => {
    const node = await runContainer(
      { command: ["sleep", "999"], ...hook("postStart", "echo no; exit 3") },
      {},
      { pace: "brisk" },
    );
    await node.pass(1.3);
    expect(node.status().state.waiting).toEqual({
      reason: "PostStartHookError",
      message: expect.stringMatching(
        /^Exec lifecycle hook \(\[sh -c echo no; exit 3\]\) .* exited with 3: , message: "no\\n"$/,
      ),
    });
  });
});

describe("restarting a container", () => {
  it("follows the container's own restartPolicy after a failed liveness probe", async () => {
    const node = await simulatedNode();
    const containers = [
      busybox("c", "sleep 999", { restartPolicy: "Never", ...NEVER_LIVE }),
      busybox("d", "sleep 999"),
    ];
    await node.create({ ...SHARED, containers });
    await node.pass(30);
    expect([stateOf(node), node.events("Killing")]).toEqual([
      "terminated Error 137 0",
      ["Killing: Container c failed liveness probe"],
    ]);
  });

  it("runs preStop, and uses the probe's grace period", async () => {
    const livenessProbe = { ...NEVER_LIVE.livenessProbe, initialDelaySeconds: 5, terminationGracePeriodSeconds: 4 };
    const command = sh("trap 'echo term; sleep 99' TERM; sleep 999 & wait");
    const node = await runContainer({ command, livenessProbe, ...hook("preStop", "echo hook > /proc/1/fd/1") });
    await node.pass(8);
    expect(stateOf(node)).toBe("running 0");
    await node.pass(1);
    expect([stateOf(node), await node.log("c", { previous: true })]).toEqual(["running 1", "hook\nterm\n"]);
  });

  it("shows CrashLoopBackOff at the next sync, such as after a change of the pod's metadata", async () => {
    const node = await runContainer({ command: sh("exit 1") }, {}, { pace: "real" });
    await node.pass(7);
    expect(stateOf(node)).toBe("terminated Error 1 1");
    await node.annotate({ changed: "yes" });
    expect(stateOf(node)).toBe("waiting CrashLoopBackOff 1");
  });

  it("is not held back by a sidecar that cannot start any more", async () => {
    const node = await simulatedNode();
    const containers = [busybox("c", "sleep 20; exit 1")];
    await node.create({ ...SHARED, initContainers: [busybox("s", "sleep 999", SIDECAR)], containers });
    await node.setImage("s", "busybox:0.0.999");
    await node.pass(21);
    expect([stateOf(node, "s"), stateOf(node), node.events("Killing")]).toEqual([
      "waiting ImagePullBackOff 0",
      "running 1",
      ["Killing: Init container s definition changed"],
    ]);
  });

  it("lets an earlier sidecar restart while a later init container runs", async () => {
    const node = await simulatedNode();
    const initContainers = [busybox("s", "sleep 2; exit 1", SIDECAR), busybox("i", "sleep 6")];
    await node.create({ ...SHARED, initContainers, containers: [busybox("c", "sleep 999")] });
    await node.pass(6);
    expect([stateOf(node, "s"), stateOf(node)]).toEqual(["waiting CrashLoopBackOff 1", "running 0"]);
  });
});

describe("terminating a pod", () => {
  const logsStop = (name: string, seconds: number, more: object = {}) =>
    busybox(
      name,
      `trap 'sleep ${seconds}; echo ${name} >> /shared/order; cat /shared/order; exit 0' TERM; sleep 999 & wait`,
      {
        ...hook("preStop", `echo hook >> /shared/order`),
        ...more,
      },
    );
  const initContainers = [logsStop("s1", 0, SIDECAR), logsStop("s2", 0.2, SIDECAR)];

  it.each<[string, object, object, string, string | undefined]>([
    ["deletion", {}, {}, "Succeeded", undefined],
    ["its deadline", { activeDeadlineSeconds: 5 }, {}, "Failed", "DeadlineExceeded"],
    ["eviction", {}, { "simulate.mockube.dev/evict": "5s" }, "Failed", "Evicted"],
  ])("runs the hooks and signals sidecars last for %s", async (cause, spec, annotations, phase, reason) => {
    const node = await simulatedNode();
    await node.create(
      { ...SHARED, ...spec, initContainers, containers: [logsStop("c", 0.5)] },
      { ...KEPT, annotations },
    );
    await node.pass(5);
    if (cause === "deletion") await node.delete();
    // the phase changes only when all containers have stopped
    expect([node.pod().status.phase, node.pod().status.reason]).toEqual(["Running", undefined]);
    await node.pass(1);
    expect([node.pod().status.phase, node.pod().status.reason, await node.log("s1")]).toEqual([
      phase,
      reason,
      "hook\nhook\nhook\nc\ns2\ns1\n",
    ]);
  });

  it("runs the hooks and signals sidecars in reverse order when the main container ends", async () => {
    const node = await simulatedNode();
    await node.create({ ...SHARED, restartPolicy: "Never", initContainers, containers: [busybox("c", "sleep 5")] });
    await node.pass(6);
    expect([node.pod().status.phase, await node.log("s1")]).toEqual(["Succeeded", "hook\nhook\ns2\ns1\n"]);
  });

  it("keeps a sidecar running for the grace period of a container that ignores the signal", async () => {
    const node = await simulatedNode({ pace: "real" });
    const sidecar = busybox("s", "trap 'echo term; exit 0' TERM; sleep 999 & wait", SIDECAR);
    await node.create(
      { ...SHARED, initContainers: [sidecar], containers: [busybox("c", "echo > /dev/null; sleep 999; echo")] },
      KEPT,
    );
    await node.pass(10);
    await node.delete(20);
    await node.pass(19);
    expect(await node.log("s")).toBe("");
    await node.pass(3);
    expect([await node.log("s"), stateOf(node)]).toEqual(["term\n", "terminated Error 137 0"]);
  });

  it("runs the hook and sends the signal after a forced deletion, before the next pod of that name starts", async () => {
    const node = await simulatedNode();
    const volumes = [{ name: "shared", hostPath: { path: "/shared", type: "DirectoryOrCreate" } }];
    await node.create({ volumes, containers: [logsStop("c", 1)] });
    await node.delete(0);
    await node.create(
      { volumes, containers: [busybox("c", "echo next >> /shared/order; sleep 999")] },
      { uid: "next" },
    );
    await node.pass(1);
    expect(readFileSync(node.nodeFile("shared/order"), "utf8")).toBe("hook\nc\nnext\n");
  });

  it("signals all containers together when their hooks use up the grace period", async () => {
    const node = await simulatedNode();
    const stuck = hook("preStop", "sleep 999");
    const spec = {
      initContainers: [logsStop("s", 0, { ...SIDECAR, ...stuck })],
      containers: [logsStop("c", 1, stuck)],
    };
    await node.create({ ...SHARED, ...spec }, KEPT);
    await node.delete(5);
    await node.pass(6);
    expect(await node.log()).toBe("s\nc\n");
  });

  it("succeeds even if a sidecar has to be killed, and starts no new image", async () => {
    const node = await simulatedNode();
    await node.create(
      { ...SHARED, initContainers: [logsStop("s", 999, SIDECAR)], containers: [logsStop("c", 1)] },
      KEPT,
    );
    await node.delete(5);
    await node.setImage("c", "busybox:1.37");
    await node.pass(5);
    expect([node.pod().status.phase, stateOf(node, "s"), stateOf(node)]).toEqual([
      "Succeeded",
      "terminated Error 137 0",
      "terminated Completed 0 0",
    ]);
  });

  it("makes the pod unready as soon as its deadline has passed", async () => {
    const node = await runContainer(logsStop("c", 9, { volumeMounts: [] }), { activeDeadlineSeconds: 5 });
    await node.pass(6);
    expect([node.pod().status.phase, conditionOf(node, "Ready")]).toEqual(["Running", "False PodFailed"]);
  });

  it("reports the exit code of a shell's trap", async () => {
    const node = await runContainer({ command: sh("trap 'exit 3' TERM; while true; do sleep 1; done") });
    await node.delete();
    await node.pass(1);
    expect(stateOf(node)).toBe("terminated Error 3 0");
  });

  it("shortens the grace period when the pod is deleted again", async () => {
    const node = await runContainer({ command: sh("trap 'sleep 99' TERM; sleep 999 & wait") });
    await node.delete(60);
    await node.delete(5);
    await node.pass(5);
    expect(stateOf(node)).toBe("terminated Error 137 0");
  });

  it.each<[string, object, string[]]>([
    [
      "a container without its image",
      { containers: [{ name: "c", image: "nginx:0.0.999" }] },
      ["terminated ContainerStatusUnknown 137 0"],
    ],
    [
      "a container in its back-off",
      { containers: [busybox("c", "exit 1")] },
      ["terminated ContainerStatusUnknown 137 1"],
    ],
    [
      "a container behind an init container that succeeds only when it is stopped",
      { initContainers: [busybox("i", "trap 'exit 0' TERM; sleep 999 & wait")], containers: [busybox("c", "true")] },
      ["terminated Completed 0 0", "waiting PodInitializing 0"],
    ],
    [
      "containers behind an init container",
      {
        initContainers: [{ name: "i", image: "nginx:0.0.999" }, busybox("j", "true")],
        containers: [busybox("c", "true")],
      },
      ["terminated ContainerStatusUnknown 137 0", "waiting PodInitializing 0", "waiting PodInitializing 0"],
    ],
  ])("gives upstream's final status to %s", async (_title, spec, states) => {
    const node = await simulatedNode();
    await node.create({ ...SHARED, ...spec, activeDeadlineSeconds: 4 });
    await node.pass(4);
    const { phase, initContainerStatuses = [], containerStatuses } = node.pod().status;
    const names = [...initContainerStatuses, ...containerStatuses].map(({ name }) => name);
    expect([phase, ...names.map((name) => stateOf(node, name))]).toEqual(["Failed", ...states]);
  });

  it("keeps the lastState of a container that waited for its new image", async () => {
    const node = await runContainer({ image: "nginx" });
    await node.setImage("c", "nginx:0.0.999");
    await node.delete();
    expect([stateOf(node), node.status().lastState]).toEqual(["terminated Completed 0 0", node.status().state]);
  });

  it("shows the last exit of a crash-looping container when its pod is deleted", async () => {
    const node = await runContainer({ command: sh("exit 1") });
    await node.delete();
    expect([node.pod().status.phase, stateOf(node), node.status().lastState]).toEqual([
      "Failed",
      "terminated Error 1 1",
      node.status().state,
    ]);
  });
});

describe("a pod's sandbox", () => {
  it("is not created with runAsGroup but no runAsUser", async () => {
    const node = await runContainer(
      { image: "nginx", securityContext: { runAsUser: 0 } },
      { securityContext: { runAsGroup: 3000 } },
    );
    expect([stateOf(node), node.events("FailedCreatePodSandBox")]).toEqual([
      "waiting ContainerCreating 0",
      [expect.stringContaining('user group "3000" is specified without user')],
    ]);
    await node.delete();
    expect([node.pod().status.phase, conditionOf(node, "Ready")]).toEqual(["Failed", "False ContainersNotReady"]);
  });
});

describe("a pod after mockube restarts", () => {
  const slowNginx = { image: "nginx", command: sh("sleep 20; exec nginx -g 'daemon off;'") };
  const restarted = async (container: object, spec: object = {}): Promise<SimulatedNode> => {
    const node = await runContainer(container, spec);
    await node.pass(100);
    expect(conditionOf(node, "Ready")).toBe("True");
    await node.restart();
    return node;
  };

  it("is unready until its slow server passes the readiness probe again", async () => {
    const node = await restarted({ ...slowNginx, readinessProbe: { tcpSocket: { port: 80 } } });
    await node.pass(19);
    expect(conditionOf(node, "Ready")).toBe("False ContainersNotReady");
    await node.pass(1);
    expect([conditionOf(node, "Ready"), stateOf(node)]).toEqual(["True", "running 0"]);
  });

  it.each<[string, object]>([
    ["no readiness probe", slowNginx],
    ["a prompt server", { image: "nginx", readinessProbe: { httpGet: { port: 80, path: "/index.html" } } }],
    [
      "a liveness probe with an initial delay",
      { ...slowNginx, livenessProbe: { tcpSocket: { port: 80 }, initialDelaySeconds: 25, failureThreshold: 1 } },
    ],
    [
      "a startup probe",
      {
        ...slowNginx,
        startupProbe: { tcpSocket: { port: 80 } },
        livenessProbe: { tcpSocket: { port: 80 }, failureThreshold: 1 },
      },
    ],
    [
      "a postStart hook that its probe needs",
      {
        command: ["sleep", "999"],
        ...hook("postStart", "touch /tmp/up"),
        readinessProbe: { exec: { command: ["cat", "/tmp/up"] } },
      },
    ],
  ])("keeps its status with %s", async (_title, container) => {
    const node = await runContainer(container);
    await node.pass(100);
    const before = node.statuses().length;
    await node.restart();
    await node.pass(100);
    expect([conditionOf(node, "Ready"), node.statuses().length]).toEqual(["True", before]);
  });

  it("keeps running if its repeated postStart hook fails", async () => {
    const node = await restarted(busybox("c", "sleep 999", hook("postStart", "mkdir /shared/once")), SHARED);
    expect([stateOf(node), node.events("FailedPostStartHook", "Killing")]).toEqual([
      "running 0",
      ["FailedPostStartHook: PostStartHook failed"],
    ]);
  });

  it("runs a container again only after its sidecar has started", async () => {
    const sidecar = { name: "s", ...slowNginx, ...SIDECAR, startupProbe: { tcpSocket: { port: 80 } } };
    const node = await restarted(
      { command: sh("wget -qO /dev/null 127.0.0.1 && sleep 999") },
      { initContainers: [sidecar] },
    );
    await node.pass(60);
    expect([stateOf(node), await node.exec("c", "pidof sleep")]).toEqual(["running 0", 0]);
  });

  it("does not start an idle program", async () => {
    const node = await restarted({ image: "nginx", readinessProbe: { httpGet: { port: 80 } } });
    await node.pass(100);
    expect(node.startCount()).toBe(0);
  });

  it("does not start a container again whose sleep ended in the meantime", async () => {
    const node = await runContainer({ command: ["sleep", "30"] }, { restartPolicy: "Never" });
    await node.pass(10);
    await node.restart();
    await node.pass(20);
    expect([node.pod().status.phase, stateOf(node)]).toEqual(["Succeeded", "terminated Completed 0 0"]);
  });
});
