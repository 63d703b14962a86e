import { describe, expect, it } from "vitest";
import type { Node, Pod } from "../../../client/api.js";
import { limitsOf } from "../../../kubelet/inside/recipe/limits.js";
import { around, podWith, start } from "./around.js";

const NODE: Node = { metadata: { name: "node-1" }, spec: {}, status: { capacity: { memory: "10Gi" } } };
const asking = (requests: object, limits: object = {}): object => ({ resources: { requests, limits } });
const qos = (pod: Pod, qosClass: string): Pod => ({ ...pod, status: { ...pod.status, qosClass } });

describe("what a container may use", () => {
  it.each<[string, object, object, string, object]>([
    ["nothing asked for", {}, {}, "BestEffort", { cpuShares: 2, oomScoreAdj: 1000 }],
    ["requests", asking({ cpu: "250m", memory: "1Gi" }), {}, "Burstable", { cpuShares: 256, oomScoreAdj: 900 }],
    [
      "next to nothing",
      asking({ cpu: "1m", memory: "1Ki" }, { cpu: "1m" }),
      {},
      "Burstable",
      { cpuShares: 2, cpuQuota: 1000, oomScoreAdj: 999 },
    ],
    [
      "limits",
      asking({ cpu: "2", memory: "1Gi" }, { cpu: "2", memory: "1Gi" }),
      {},
      "Guaranteed",
      { cpuShares: 2048, cpuQuota: 200_000, memory: 2 ** 30, oomScoreAdj: -997 },
    ],
    [
      "limits of the whole pod",
      {},
      { resources: { requests: { memory: "5Gi" }, limits: { cpu: "1500m", memory: "5Gi" } } },
      "Burstable",
      { cpuShares: 1536, cpuQuota: 150_000, memory: 5 * 2 ** 30, oomScoreAdj: 500 },
    ],
    ["more than there is", asking({ memory: "20Gi" }), {}, "Burstable", { cpuShares: 2, oomScoreAdj: 3 }],
    [
      "what the node cannot do without",
      {},
      { priorityClassName: "system-node-critical" },
      "BestEffort",
      { cpuShares: 2, oomScoreAdj: -997 },
    ],
  ])("%s", (_what, container, spec, qosClass, limits) => {
    const pod = qos(podWith(container, spec), qosClass);
    expect(limitsOf(pod, pod.spec.containers[0], NODE)).toEqual(limits);
  });
  it("a sidecar is killed no sooner than what it stands beside", () => {
    const sidecar = { name: "s", restartPolicy: "Always" };
    const pod = qos(podWith(asking({ memory: "2Gi" }), { initContainers: [sidecar] }), "Burstable");
    expect(limitsOf(pod, sidecar, NODE).oomScoreAdj).toBe(800);
  });
});

describe("whose processes a container sees", () => {
  const processes = (pod: Pod, more: object = {}) =>
    start(pod, around(pod), { id: "containerd://own", role: "main", ...more })().processes;
  it("its own, its whole pod's, or those of the container that it is to look at", () => {
    expect(processes(podWith({}))).toEqual({ name: "containerd://own", isPod: false });
    expect(processes(podWith({}, { shareProcessNamespace: true }))).toEqual({ name: "uid-0", isPod: true });
    const pod = podWith({ name: "web" });
    const running = {
      ...pod,
      status: { ...pod.status, containerStatuses: [{ name: "web", containerID: "containerd://web" }] },
    } as Pod;
    const spec = { name: "debugger", image: "busybox", targetContainerName: "web" };
    expect(processes(running, { role: "ephemeral", spec })).toEqual({ name: "containerd://web", isPod: false });
  });
});
