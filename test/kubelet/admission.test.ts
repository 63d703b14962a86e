import { describe, expect, it } from "vitest";
import type { KubeObject } from "../../api/kinds/object.js";
import type { ResourceRef } from "../../client/client.js";
import type { FakeControlPlane } from "./fake-control-plane.js";
import { onePod, PODS, restartKubelet } from "./one-pod.js";

const NODES: ResourceRef = { group: "", version: "v1", resource: "nodes" };
const asking = (requests: object): object => ({ containers: [{ name: "c", image: "i:1", resources: { requests } }] });
const port = (hostPort: number, more: object = {}): object => ({
  containers: [{ name: "c", image: "i:1", ports: [{ containerPort: 80, hostPort, ...more }] }],
});

/** A second pod, `q`, for the node that has `p`. */
async function second(cluster: FakeControlPlane, spec: object, metadata: object = {}): Promise<KubeObject> {
  await cluster.add(PODS, {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "q", namespace: "default", ...metadata },
    spec: { nodeName: "node-0", containers: [{ name: "c", image: "i:1" }], ...spec },
    status: {
      phase: "Pending",
      qosClass: "Burstable",
      conditions: [
        { type: "PodScheduled", status: "True" },
        { type: "example.com/own", status: "True" },
      ],
    },
  });
  await cluster.settle();
  return cluster.store(PODS).get("default", "q") as KubeObject;
}
const verdict = ({ status }: KubeObject): string =>
  [status.phase, status.reason, status.message].filter(Boolean).join(" | ");
const setNode = async (cluster: FakeControlPlane, change: (node: KubeObject) => KubeObject): Promise<void> => {
  await cluster.ctx.client.resource(NODES).modify("", "node-0", change);
  await cluster.settle();
};
const refused = (reason: string, message: string): string => `Failed | ${reason} | Pod was rejected: ${message}`;
const PORTS = refused(
  "NodePorts",
  "Predicate NodePorts failed: node(s) didn't have free ports for the requested pod ports",
);

describe("kubelet pod admission", () => {
  it("marks a rejected pod as Failed without container statuses, and emits an Event", async () => {
    const cluster = await onePod("instant", port(8080), {});
    const pod = await second(cluster, port(8080));
    expect(pod.status).toEqual({
      observedGeneration: 1,
      phase: "Failed",
      conditions: [{ type: "example.com/own", status: "True" }],
      message:
        "Pod was rejected: Predicate NodePorts failed: node(s) didn't have free ports for the requested pod ports",
      reason: "NodePorts",
      startTime: "2025-01-01T00:00:00Z",
      qosClass: "Burstable",
    });
    expect(cluster.events.filter((e) => e.about === "Pod/q").map((e) => `${e.type} ${e.reason} ${e.message}`)).toEqual([
      "Warning NodePorts Predicate NodePorts failed: node(s) didn't have free ports for the requested pod ports",
    ]);
  });

  it.each([
    ["admits a different host port", port(8081), "Running"],
    ["admits the same host port with another protocol", port(8080, { protocol: "UDP" }), "Running"],
    ["rejects a hostIP port that conflicts with a wildcard", port(8080, { hostIP: "10.0.0.1" }), PORTS],
    [
      "rejects a sidecar's conflicting host port",
      {
        initContainers: [
          { name: "s", image: "i:1", restartPolicy: "Always", ports: [{ containerPort: 1, hostPort: 8080 }] },
        ],
      },
      PORTS,
    ],
  ])("%s", async (_, spec, expected) => {
    const cluster = await onePod("instant", port(8080), {});
    expect(verdict(await second(cluster, spec))).toBe(expected);
  });

  it.each([
    [
      "rejects a pod with too much CPU",
      asking({ cpu: "31" }),
      refused("OutOfcpu", "Node didn't have enough resource: cpu, requested: 31000, used: 2000, capacity: 32000"),
    ],
    ["admits a pod that exactly fits", asking({ cpu: "30" }), "Running"],
    [
      "reports memory before ephemeral storage",
      asking({ memory: "300Gi", "ephemeral-storage": "2Ti" }),
      refused(
        "OutOfmemory",
        "Node didn't have enough resource: memory, requested: 322122547200, used: 0, capacity: 274877906944",
      ),
    ],
    [
      "rejects a pod with too much ephemeral storage",
      asking({ "ephemeral-storage": "2Ti" }),
      refused(
        "OutOfephemeral-storage",
        "Node didn't have enough resource: ephemeral-storage, requested: 2199023255552, used: 0, capacity: 1099511627776",
      ),
    ],
    [
      "rejects a pod that needs huge pages",
      asking({ "hugepages-2Mi": "2Mi" }),
      refused(
        "OutOfhugepages-2Mi",
        "Node didn't have enough resource: hugepages-2Mi, requested: 2097152, used: 0, capacity: 0",
      ),
    ],
    // the kubelet ignores extended resources that the node does not advertise
    ["admits an unknown extended resource", asking({ "example.com/gpu": "1" }), "Running"],
    [
      "rejects an unmatched nodeSelector",
      { nodeSelector: { disk: "ssd" } },
      refused("NodeAffinity", "Predicate NodeAffinity failed: node(s) didn't match Pod's node affinity/selector"),
    ],
    [
      "admits a safe sysctl",
      { securityContext: { sysctls: [{ name: "net/ipv4/tcp_syncookies", value: "0" }] } },
      "Running",
    ],
    [
      "rejects an unsafe sysctl",
      { securityContext: { sysctls: [{ name: "kernel.msgmax", value: "65536" }] } },
      refused("SysctlForbidden", 'forbidden sysctl: "kernel.msgmax" not allowlisted'),
    ],
    [
      "rejects a Windows pod",
      { os: { name: "windows" } },
      refused("PodOSNotSupported", "Failed to admit pod as the OS field doesn't match node OS"),
    ],
  ])("%s", async (_title, spec, expected) => {
    const cluster = await onePod("instant", asking({ cpu: "2" }), {});
    expect(verdict(await second(cluster, spec))).toBe(expected);
  });

  it("rejects an untolerated NoExecute taint, but ignores NoSchedule", async () => {
    const cluster = await onePod("instant", {}, {});
    const taint = (effect: string) =>
      setNode(cluster, (node) => ({ ...node, spec: { ...node.spec, taints: [{ key: "k", value: "v", effect }] } }));
    await taint("NoSchedule");
    expect(verdict(await second(cluster, {}))).toBe("Running");
    await taint("NoExecute");
    const tolerant = await second(cluster, { tolerations: [{ key: "k", operator: "Exists" }] }, { name: "r" }).then(
      () => cluster.store(PODS).get("default", "r"),
    );
    expect(verdict(tolerant as KubeObject)).toBe("Running");
    await second(cluster, {}, { name: "s" });
    expect(verdict(cluster.store(PODS).get("default", "s") as KubeObject)).toBe(
      refused("TaintToleration", "Predicate TaintToleration failed: node(s) had taints that the pod didn't tolerate"),
    );
  });

  it("rejects a pod above the node's pod limit", async () => {
    const cluster = await onePod("instant", {}, {});
    await setNode(cluster, (node) => ({
      ...node,
      status: { ...node.status, allocatable: { ...node.status.allocatable, pods: "1" } },
    }));
    expect(verdict(await second(cluster, {}))).toBe(
      refused("OutOfpods", "Node didn't have enough resource: pods, requested: 1, used: 1, capacity: 1"),
    );
  });

  it("checks extended resources, unless the pod has a claim for them", async () => {
    const cluster = await onePod("instant", {}, {});
    await setNode(cluster, (node) => ({
      ...node,
      status: { ...node.status, capacity: { ...node.status.capacity, "example.com/gpu": "1" } },
    }));
    const spec = asking({ "example.com/gpu": "2" });
    expect(verdict(await second(cluster, spec))).toBe(
      refused(
        "OutOfexample.com/gpu",
        "Node didn't have enough resource: example.com/gpu, requested: 2, used: 0, capacity: 1",
      ),
    );
    const requestMappings = [{ containerName: "c", resourceName: "example.com/gpu", requestName: "r" }];
    await cluster.add(PODS, {
      metadata: { name: "r", namespace: "default" },
      spec: { nodeName: "node-0", ...spec },
      status: { phase: "Pending", extendedResourceClaimStatus: { requestMappings, resourceClaimName: "c" } },
    });
    await cluster.settle();
    expect(cluster.store(PODS).get("default", "r")?.status.phase).toBe("Running");
  });

  it("tracks host ports across a restart, and frees them when pods finish or are deleted", async () => {
    const cluster = await onePod(
      "instant",
      { ...port(8080), restartPolicy: "Never" },
      { annotations: { "simulate.mockube.dev/exit": "0 after 60s" } },
    );
    await restartKubelet(cluster, "instant");
    expect(verdict(await second(cluster, port(8080)))).toBe(PORTS);
    await cluster.advance(61_000);
    await second(cluster, port(8080), { name: "r" });
    const running = cluster.store(PODS).get("default", "r") as KubeObject;
    expect(verdict(running)).toBe("Running");
    await cluster.ctx.client.resource(PODS).delete("default", "r", { gracePeriodSeconds: 0 });
    await cluster.settle();
    await second(cluster, port(8080), { name: "s" });
    expect(verdict(cluster.store(PODS).get("default", "s") as KubeObject)).toBe("Running");
  });
});
