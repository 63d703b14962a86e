import { describe, expect, it } from "vitest";
import { claim, node, pod, storageClass, volume, withClaim } from "../volume/support.js";
import { slice } from "./allocator/support.js";
import {
  boundClaim,
  type ClusterState,
  NO_VICTIMS,
  type PlacedPod,
  pinnedToHost,
  plan,
  schedulingMessage,
  UNRESOLVABLE,
} from "./support.js";

const wants = (requests: object) => ({ containers: [{ name: "c", image: "x", resources: { requests } }] });
const affinity = (kind: string, term: object) => ({
  affinity: { [kind]: { requiredDuringSchedulingIgnoredDuringExecution: term } },
});
const near = { labelSelector: { matchLabels: { app: "a" } }, topologyKey: "kubernetes.io/hostname" };

describe("scheduler: Unschedulable messages", () => {
  const first = pod("first", {
    containers: [{ name: "c", image: "x", ports: [{ containerPort: 80, hostPort: 8080 }] }],
  });
  it.each<[string, ReturnType<typeof pod>, ClusterState, string]>([
    ["reports a cluster without nodes", pod("p"), { nodes: [] }, "no nodes available to schedule pods"],
    [
      "reports a request above every node's capacity",
      pod("p", wants({ cpu: "100" })),
      {},
      `0/2 nodes are available: 2 Insufficient cpu. ${UNRESOLVABLE}`,
    ],
    [
      "reports each insufficient resource",
      pod("p", wants({ cpu: "100", memory: "1Ti" })),
      {},
      `0/2 nodes are available: 2 Insufficient cpu, 2 Insufficient memory. ${UNRESOLVABLE}`,
    ],
    [
      "reports a missing extended resource",
      pod("p", wants({ "example.com/gpu": 1 })),
      {},
      `0/2 nodes are available: 2 Insufficient example.com/gpu. ${UNRESOLVABLE}`,
    ],
    [
      "reports full nodes without preemption victims",
      pod("p", wants({ cpu: "3" })),
      {
        placed: [
          [pod("a", wants({ cpu: "2" })), "node-0"],
          [pod("b", wants({ cpu: "2" })), "node-1"],
        ],
      },
      `0/2 nodes are available: 2 Insufficient cpu. ${NO_VICTIMS}`,
    ],
    [
      "reports the pod limit",
      pod("p"),
      { nodes: [node("node-0", { pods: "0" }), node("node-1", { pods: "0" })] },
      `0/2 nodes are available: 2 Too many pods. ${NO_VICTIMS}`,
    ],
    [
      "reports an unmatched nodeSelector",
      pod("p", { nodeSelector: { disk: "ssd" } }),
      {},
      `0/2 nodes are available: 2 node(s) didn't match Pod's node affinity/selector. ${UNRESOLVABLE}`,
    ],
    [
      "reports unmatched node affinity",
      pod(
        "p",
        affinity("nodeAffinity", {
          nodeSelectorTerms: [
            { matchExpressions: [{ key: "kubernetes.io/hostname", operator: "NotIn", values: ["node-0", "node-1"] }] },
          ],
        }),
      ),
      {},
      `0/2 nodes are available: 2 node(s) didn't match Pod's node affinity/selector. ${UNRESOLVABLE}`,
    ],
    [
      "reports cordoned and tainted nodes",
      pod("p"),
      {
        nodes: [
          node("node-0", { spec: { unschedulable: true } }),
          node("node-1", { spec: { taints: [{ key: "k", value: "v", effect: "NoSchedule" }] } }),
        ],
      },
      `0/2 nodes are available: 1 node(s) had untolerated taint(s), 1 node(s) were unschedulable. ${UNRESOLVABLE}`,
    ],
    [
      "reports a port conflict and a selector mismatch on different nodes",
      pod("p", { ...first.spec, nodeSelector: { "kubernetes.io/hostname": "node-0" } }),
      { placed: [[first, "node-0"]] },
      "0/2 nodes are available: 1 node(s) didn't have free ports for the requested pod ports, 1 node(s) didn't match Pod's node affinity/selector. no new claims to deallocate, preemption: 0/2 nodes are available: 1 No preemption victims found for incoming pod, 1 Preemption is not helpful for scheduling.",
    ],
    [
      "reports missing node features",
      pod("p", {
        containers: [
          {
            name: "c",
            restartPolicy: "Never",
            restartPolicyRules: [{ action: "RestartAllContainers", exitCodes: { operator: "In", values: [1] } }],
          },
        ],
      }),
      {},
      `0/2 nodes are available: 2 node(s) didn't match Pod's required features. ${UNRESOLVABLE}`,
    ],
    [
      "reports unmatched pod affinity",
      pod("p", affinity("podAffinity", [near])),
      {},
      `0/2 nodes are available: 2 node(s) didn't match pod affinity rules. ${UNRESOLVABLE}`,
    ],
    [
      "reports the pod's anti-affinity",
      pod("p", affinity("podAntiAffinity", [near])),
      {
        placed: [
          [pod("a", {}, { app: "a" }), "node-0"],
          [pod("b", {}, { app: "a" }), "node-1"],
        ],
      },
      `0/2 nodes are available: 2 node(s) didn't match pod anti-affinity rules. ${NO_VICTIMS}`,
    ],
    [
      "reports the anti-affinity of existing pods",
      pod("p", {}, { app: "a" }),
      {
        placed: [
          [pod("a", affinity("podAntiAffinity", [near])), "node-0"],
          [pod("b", affinity("podAntiAffinity", [near])), "node-1"],
        ],
      },
      `0/2 nodes are available: 2 node(s) didn't satisfy existing pods anti-affinity rules. ${NO_VICTIMS}`,
    ],
    [
      "reports nothing if one node satisfies the topology spread",
      pod(
        "p",
        {
          topologySpreadConstraints: [
            {
              maxSkew: 1,
              topologyKey: "zone",
              whenUnsatisfiable: "DoNotSchedule",
              labelSelector: { matchLabels: { app: "a" } },
            },
          ],
        },
        { app: "a" },
      ),
      {
        nodes: [node("node-0", { labels: { zone: "a" } }), node("node-1")],
        placed: [[pod("x", {}, { app: "a" }), "node-0"]],
      },
      "on node-0",
    ],
    [
      "reports a missing topology label",
      pod("p", {
        topologySpreadConstraints: [
          { maxSkew: 1, topologyKey: "rack", whenUnsatisfiable: "DoNotSchedule", labelSelector: {} },
        ],
      }),
      {},
      `0/2 nodes are available: 2 node(s) didn't match pod topology spread constraints (missing required label). ${UNRESOLVABLE}`,
    ],
    [
      "reports preemptionPolicy Never",
      pod("p", { ...wants({ cpu: "100" }), preemptionPolicy: "Never" }),
      {},
      "0/2 nodes are available: 2 Insufficient cpu. no new claims to deallocate, preemption: not eligible due to preemptionPolicy=Never.",
    ],
    [
      "reports affinity to a nonexistent node name",
      pod(
        "p",
        affinity("nodeAffinity", {
          nodeSelectorTerms: [{ matchFields: [{ key: "metadata.name", operator: "In", values: ["gone"] }] }],
        }),
      ),
      {},
      `0/2 nodes are available: 2 node(s) didn't satisfy plugin(s) [NodeAffinity]. ${UNRESOLVABLE}`,
    ],
    [
      "reports a missing PVC",
      pod("p", withClaim("c")),
      {},
      '0/2 nodes are available: persistentvolumeclaim "c" not found. not found',
    ],
    [
      "reports an unbound immediate PVC",
      pod("p", withClaim("c")),
      { claims: [claim("c")] },
      "0/2 nodes are available: pod has unbound immediate PersistentVolumeClaims. not found",
    ],
    [
      "reports a terminating PVC",
      pod("p", withClaim("c")),
      { claims: [{ ...claim("c"), metadata: { name: "c", deletionTimestamp: "2024-01-01T00:00:00Z" } }] },
      '0/2 nodes are available: persistentvolumeclaim "c" is being deleted. not found',
    ],
    [
      "reports a Lost PVC",
      pod("p", withClaim("c")),
      { claims: [{ ...boundClaim("c", "l"), status: { phase: "Lost" } }] },
      '0/2 nodes are available: persistentvolumeclaim "c" bound to non-existent persistentvolume "l". not found',
    ],
    [
      "reports a PV node affinity conflict",
      pod("p", withClaim("c", { nodeSelector: { "kubernetes.io/hostname": "node-0" } })),
      { claims: [boundClaim("c", "v")], volumes: [volume("v", "1Gi", pinnedToHost("node-1"))] },
      `0/2 nodes are available: 1 node(s) didn't match PersistentVolume's node affinity, 1 node(s) didn't match Pod's node affinity/selector. ${UNRESOLVABLE}`,
    ],
    [
      "reports that no PV is available to bind",
      pod("p", withClaim("c")),
      {
        claims: [claim("c", "1Gi", { storageClassName: "wait" })],
        classes: [storageClass("wait", "kubernetes.io/no-provisioner", { volumeBindingMode: "WaitForFirstConsumer" })],
      },
      `0/2 nodes are available: 2 node(s) didn't find available persistent volumes to bind. ${UNRESOLVABLE}`,
    ],
    [
      "reports a ReadWriteOncePod PVC in use",
      pod("p", withClaim("c")),
      {
        claims: [boundClaim("c", "v", { accessModes: ["ReadWriteOncePod"] })],
        volumes: [volume("v")],
        placed: [[pod("a", withClaim("c")), "node-0"]],
      },
      `0/2 nodes are available: 2 node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access mode already in-use by another pod. ${NO_VICTIMS}`,
    ],
  ])("%s", (_, p, state, expected) => expect(schedulingMessage(p, state)).toBe(expected));
});

describe("scheduler: node selection", () => {
  it.each<[string, ReturnType<typeof pod>, ClusterState, string]>([
    [
      "accepts a node with a tolerated taint",
      pod("p", { tolerations: [{ operator: "Exists" }] }),
      {
        nodes: [
          node("node-0", {
            spec: { unschedulable: true, taints: [{ key: "node.kubernetes.io/unschedulable", effect: "NoSchedule" }] },
          }),
        ],
      },
      "on node-0",
    ],
    [
      "accepts the first pod that matches its own affinity",
      pod("p", affinity("podAffinity", [near]), { app: "a" }),
      {},
      "on node-0",
    ],
    [
      "picks the node that satisfies pod affinity",
      pod("p", affinity("podAffinity", [near])),
      { placed: [[pod("a", {}, { app: "a" }), "node-1"]] },
      "on node-1",
    ],
    [
      "picks the node that matches the PV's affinity",
      pod("p", withClaim("c")),
      { claims: [boundClaim("c", "v")], volumes: [volume("v", "1Gi", pinnedToHost("node-1"))] },
      "on node-1",
    ],
    ["prefers the less loaded node", pod("p"), { placed: [[pod("a"), "node-0"]] }, "on node-1"],
    [
      "ranks preferred node affinity above load",
      pod("p", {
        affinity: {
          nodeAffinity: {
            preferredDuringSchedulingIgnoredDuringExecution: [
              {
                weight: 1,
                preference: {
                  matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values: ["node-0"] }],
                },
              },
            ],
          },
        },
      }),
      { placed: [[pod("a"), "node-0"]] },
      "on node-0",
    ],
    [
      "avoids a node with a host port conflict",
      pod("p", { containers: [{ name: "c", ports: [{ containerPort: 1, hostPort: 80 }] }] }),
      {
        placed: [
          [
            pod("a", { containers: [{ name: "c", ports: [{ containerPort: 1, hostPort: 80, hostIP: "10.0.0.1" }] }] }),
            "node-0",
          ],
        ],
      },
      "on node-1",
    ],
  ])("%s", (_, p, state, expected) => expect(schedulingMessage(p, state)).toBe(expected));

  it("picks the smallest PV usable on the node for a WaitForFirstConsumer claim", () => {
    const result = plan(pod("p", withClaim("c")), {
      claims: [claim("c", "1Gi", { storageClassName: "wait" })],
      classes: [storageClass("wait", "kubernetes.io/no-provisioner", { volumeBindingMode: "WaitForFirstConsumer" })],
      volumes: [
        {
          ...volume("big", "9Gi", { storageClassName: "wait", ...pinnedToHost("node-1") }),
          status: { phase: "Available" },
        },
        {
          ...volume("fit", "2Gi", { storageClassName: "wait", ...pinnedToHost("node-1") }),
          status: { phase: "Available" },
        },
      ],
    });
    expect(result).toMatchObject({
      node: { name: "node-1" },
      choice: { bindings: [{ volume: { metadata: { name: "fit" } } }], provisions: [] },
    });
  });

  it("spreads a StatefulSet's pods over nodes and zones", () => {
    const zones = ["a", "a", "b"].map((zone, i) =>
      node(`node-${i}`, { labels: { "topology.kubernetes.io/zone": zone } }),
    );
    const owned = (name: string) =>
      ({
        ...pod(name),
        metadata: {
          name,
          ownerReferences: [{ apiVersion: "apps/v1", kind: "StatefulSet", name: "web", uid: "set", controller: true }],
        },
      }) as unknown as ReturnType<typeof pod>;
    const placed: PlacedPod[] = [];
    for (let i = 0; i < 4; i++) {
      const result = plan(owned(`web-${i}`), { nodes: zones, placed });
      if ("message" in result) throw new Error(result.message);
      placed.push([owned(`web-${i}`), result.node.name]);
    }
    const where = placed.map(([, n]) => n);
    expect(new Set(where.slice(0, 3)).size).toBe(3);
    expect(where.filter((n) => n === "node-2").length).toBeGreaterThanOrEqual(1);
  });
});

describe("scheduler: pods that claim devices", () => {
  const user = pod("p", {
    containers: [{ name: "c", image: "x" }],
    resourceClaims: [{ name: "gpu", resourceClaimName: "c" }],
  });
  const devices = (status: object, requests: object[] = [{ name: "r", exactly: { deviceClassName: "gpu" } }]) => [
    { metadata: { name: "c", namespace: "default" }, spec: { devices: { requests } }, status },
  ];
  const on = (name: string) => ({
    allocation: {
      nodeSelector: {
        nodeSelectorTerms: [{ matchFields: [{ key: "metadata.name", operator: "In", values: [name] }] }],
      },
    },
  });
  const HELPLESS = "preemption: 0/2 nodes are available: 2 Preemption is not helpful for scheduling.";
  const either = [
    {
      name: "f",
      firstAvailable: [
        { name: "a", deviceClassName: "gpu" },
        { name: "b", deviceClassName: "fpga" },
      ],
    },
  ];
  it.each<[string, ClusterState, string]>([
    [
      "reports a claim that cannot be allocated",
      { devices: devices({}), deviceClasses: ["gpu"] },
      `0/2 nodes are available: 2 cannot allocate all claims. still not schedulable, ${HELPLESS}`,
    ],
    [
      "reports a missing DeviceClass",
      { devices: devices({}) },
      `0/2 nodes are available: request r: device class gpu does not exist. ${UNRESOLVABLE}`,
    ],
    [
      "reports a subrequest's missing DeviceClass",
      { devices: devices({}, either), deviceClasses: ["gpu"] },
      `0/2 nodes are available: request f/b: device class fpga does not exist. ${UNRESOLVABLE}`,
    ],
    [
      "picks the node with the device",
      { devices: devices({}), deviceClasses: ["gpu"], slices: [slice("s", ["a"])] },
      "on node-1",
    ],
    ["accepts any node for an allocation without a nodeSelector", { devices: devices({ allocation: {} }) }, "on node-"],
    ["picks the node of an existing allocation", { devices: devices(on("node-1")) }, "on node-1"],
    [
      "reports a reserved claim that is available on no node",
      { devices: devices({ ...on("node-9"), reservedFor: [{ resource: "pods", name: "other", uid: "other" }] }) },
      `0/2 nodes are available: 2 resourceclaim not available on the node. still not schedulable, ${HELPLESS}`,
    ],
    [
      "deallocates an unreserved claim that is available on no node",
      { devices: devices(on("node-9")) },
      `0/2 nodes are available: 2 resourceclaim not available on the node. deallocation of ResourceClaim completed, ${HELPLESS}`,
    ],
  ])("%s", (_, state, expected) => {
    expect(schedulingMessage(user, state).slice(0, expected.length)).toBe(expected);
  });
});
