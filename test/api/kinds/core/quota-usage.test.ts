import { describe, expect, it } from "vitest";
import {
  calculateUsage,
  evaluatorOf,
  type QuotaEvaluationContext,
  shouldReplenishQuota,
} from "../../../../api/kinds/core/resourcequota/usage/index.js";
import type { Fixture } from "../../../support/fixture.js";

const NOW = Date.UTC(2026, 0, 2);
const object = (spec: object, rest: object = {}): Fixture =>
  ({ metadata: { name: "o", namespace: "ns", uid: "u", ...rest }, spec }) as Fixture;
const facts = (more: Partial<QuotaEvaluationContext> = {}): QuotaEvaluationContext => ({
  now: NOW,
  deviceClasses: () => [],
  pod: () => undefined,
  resourceClaims: () => [],
  ...more,
});
const of = (id: string) => {
  const [group = "", resource = ""] = id.split("/");
  const found = evaluatorOf(group, resource);
  if (!found) throw new Error(`nothing measures ${id}`);
  return found;
};
const usage = (id: string, o: Fixture, f = facts()) => of(id).usage(o, f);
const container = (requests: object = {}, limits: object = {}, name = "c") => ({
  name,
  image: "i",
  resources: { requests, limits },
});
const pod = (containers: object[], spec: object = {}, status: object = {}, metadata: object = {}): Fixture =>
  ({ ...object({ containers, ...spec }, metadata), status }) as Fixture;

describe("the pod quota evaluator", () => {
  it.each<[string, Fixture, Record<string, string>]>([
    ["counts a pod without requests", pod([container()]), { pods: "1" }],
    [
      "charges requests under both names, and limits",
      pod([
        container({ cpu: "100m", memory: "1Gi" }, { cpu: "1" }),
        container({ cpu: "0.9", "ephemeral-storage": "1k" }),
      ]),
      {
        pods: "1",
        cpu: "1",
        "requests.cpu": "1",
        "limits.cpu": "1",
        memory: "1Gi",
        "requests.memory": "1Gi",
        "ephemeral-storage": "1k",
        "requests.ephemeral-storage": "1k",
      },
    ],
    [
      "charges huge pages under both names, and extended resources only as requests",
      pod([
        container(
          { "hugepages-2Mi": "4Mi", "example.com/gpu": "2", "deviceclass.resource.kubernetes.io/c": "1" },
          { "example.com/gpu": "2" },
        ),
      ]),
      {
        pods: "1",
        "hugepages-2Mi": "4Mi",
        "requests.hugepages-2Mi": "4Mi",
        "requests.example.com/gpu": "2",
        "requests.deviceclass.resource.kubernetes.io/c": "1",
      },
    ],
    [
      "charges the largest init container plus overhead",
      pod([container({ cpu: "1" })], { initContainers: [container({ cpu: "3" })], overhead: { cpu: "100m" } }),
      { pods: "1", cpu: "3100m", "requests.cpu": "3100m" },
    ],
    [
      "prefers pod-level requests",
      pod([container({ cpu: "1" })], { resources: { requests: { cpu: "2" } } }),
      { pods: "1", cpu: "2", "requests.cpu": "2" },
    ],
    [
      "charges the maximum during a resize",
      pod(
        [container({ cpu: "1" }, { cpu: "1" })],
        {},
        {
          containerStatuses: [
            {
              name: "c",
              resources: { requests: { cpu: "3" }, limits: { cpu: "4" } },
              allocatedResources: { cpu: "2" },
            },
          ],
        },
      ),
      { pods: "1", cpu: "3", "requests.cpu": "3", "limits.cpu": "4" },
    ],
    ["charges only count/pods for a finished pod", pod([container({ cpu: "1" })], {}, { phase: "Succeeded" }), {}],
    [
      "charges a terminating pod within its grace period",
      pod([container()], {}, {}, { deletionTimestamp: new Date(NOW).toISOString(), deletionGracePeriodSeconds: 0 }),
      { pods: "1" },
    ],
    [
      "charges only count/pods after the grace period",
      pod(
        [container()],
        {},
        {},
        { deletionTimestamp: new Date(NOW - 31_000).toISOString(), deletionGracePeriodSeconds: 30 },
      ),
      {},
    ],
  ])("%s", (_, p, expected) => {
    expect(usage("/pods", p)).toEqual({ "count/pods": "1", ...expected });
  });

  it.each<[string, string[], Fixture, string | undefined]>([
    [
      "accepts a pod that sets the constrained requests",
      ["pods", "requests.cpu"],
      pod([container({ cpu: "1" })]),
      undefined,
    ],
    [
      "does not require ephemeral-storage requests",
      ["pods", "requests.ephemeral-storage"],
      pod([container()]),
      undefined,
    ],
    [
      "lists the containers that lack each constrained resource",
      ["requests.cpu", "limits.memory"],
      pod([container({}, {}, "b"), container({ cpu: "1" }, {}, "a")], {
        initContainers: [container({}, { memory: "1" }, "i")],
      }),
      "must specify limits.memory for: a,b; requests.cpu for: b,i",
    ],
    [
      "accepts pod-level resources instead of container requests",
      ["requests.cpu"],
      pod([container()], { resources: { requests: { memory: "1Gi" } } }),
      undefined,
    ],
  ])("%s", (_, required, p, expected) => {
    expect(of("/pods").checkConstraints?.(required, p)).toBe(expected);
  });

  const affinity = (term: object) => ({
    affinity: {
      podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, podAffinityTerm: term }] },
    },
  });
  it.each<[string, string, string, string[] | undefined, Fixture, boolean]>([
    [
      "includes a pod with a deadline in Terminating",
      "Terminating",
      "Exists",
      undefined,
      pod([], { activeDeadlineSeconds: 0 }),
      true,
    ],
    [
      "excludes a pod with a deadline from NotTerminating",
      "NotTerminating",
      "Exists",
      undefined,
      pod([], { activeDeadlineSeconds: 5 }),
      false,
    ],
    ["includes a pod without requests in BestEffort", "BestEffort", "Exists", undefined, pod([container()]), true],
    [
      "uses status.qosClass for BestEffort",
      "BestEffort",
      "Exists",
      undefined,
      pod([container()], {}, { qosClass: "Burstable" }),
      false,
    ],
    [
      "includes a pod with requests in NotBestEffort",
      "NotBestEffort",
      "Exists",
      undefined,
      pod([container({ cpu: "1" })]),
      true,
    ],
    [
      "matches PriorityClass Exists with a class",
      "PriorityClass",
      "Exists",
      undefined,
      pod([], { priorityClassName: "high" }),
      true,
    ],
    ["does not match PriorityClass Exists without a class", "PriorityClass", "Exists", undefined, pod([]), false],
    ["matches PriorityClass In", "PriorityClass", "In", ["low", "high"], pod([], { priorityClassName: "high" }), true],
    ["matches PriorityClass NotIn without a class", "PriorityClass", "NotIn", ["high"], pod([]), true],
    ["matches PriorityClass DoesNotExist", "PriorityClass", "DoesNotExist", undefined, pod([]), true],
    [
      "matches CrossNamespacePodAffinity for namespaces",
      "CrossNamespacePodAffinity",
      "Exists",
      undefined,
      pod([], affinity({ namespaces: ["x"] })),
      true,
    ],
    [
      "matches CrossNamespacePodAffinity for a namespaceSelector",
      "CrossNamespacePodAffinity",
      "Exists",
      undefined,
      pod([], affinity({ namespaceSelector: {} })),
      true,
    ],
    [
      "excludes same-namespace affinity from CrossNamespacePodAffinity",
      "CrossNamespacePodAffinity",
      "Exists",
      undefined,
      pod([], affinity({ topologyKey: "t" })),
      false,
    ],
    ["excludes pods from VolumeAttributesClass", "VolumeAttributesClass", "Exists", undefined, pod([]), false],
  ])("%s", (_title, scopeName, operator, values, p, expected) => {
    expect(of("/pods").matchesScope?.({ scopeName, operator, values }, p)).toBe(expected);
  });
});

describe("quota evaluators of other kinds", () => {
  const ports = [{ port: 80 }, { port: 81, nodePort: 30000 }];
  it.each<[string, object, string, string]>([
    ["charges a ClusterIP Service no node ports", { ports }, "0", "0"],
    ["charges node ports before they are allocated", { type: "NodePort", ports }, "2", "0"],
    ["charges a LoadBalancer and its node ports", { type: "LoadBalancer", ports }, "2", "1"],
    [
      "charges only explicit node ports without allocateLoadBalancerNodePorts",
      { type: "LoadBalancer", allocateLoadBalancerNodePorts: false, ports },
      "1",
      "1",
    ],
  ])("%s", (_, spec, nodePorts, balancers) => {
    expect(usage("/services", object(spec))).toEqual({
      "count/services": "1",
      services: "1",
      "services.nodeports": nodePorts,
      "services.loadbalancers": balancers,
    });
  });

  it("charges a PVC's count and storage, in total and per StorageClass", () => {
    const claim = object({ storageClassName: "gold", resources: { requests: { storage: "1500m" } } });
    expect(usage("/persistentvolumeclaims", claim)).toEqual({
      "count/persistentvolumeclaims": "1",
      persistentvolumeclaims: "1",
      "requests.storage": "2",
      "gold.storageclass.storage.k8s.io/persistentvolumeclaims": "1",
      "gold.storageclass.storage.k8s.io/requests.storage": "2",
    });
    const growing = {
      ...object({ resources: { requests: { storage: "1Gi" } } }),
      status: { allocatedResources: { storage: "2Gi" } },
    } as Fixture;
    expect(usage("/persistentvolumeclaims", growing)["requests.storage"]).toBe("2Gi");
    const names = [
      "requests.storage",
      "gold.storageclass.storage.k8s.io/requests.storage",
      "gold.storageclass.storage.k8s.io/other",
      "pods",
    ];
    expect(of("/persistentvolumeclaims").matchingResources(names, facts())).toEqual(names.slice(0, 2));
  });

  it.each<[string, string, string[] | undefined, object, object, boolean]>([
    ["matches VolumeAttributesClass Exists", "Exists", undefined, { volumeAttributesClassName: "a" }, {}, true],
    [
      "matches a PVC's current VolumeAttributesClass",
      "In",
      ["b"],
      { volumeAttributesClassName: "a" },
      { currentVolumeAttributesClassName: "b" },
      true,
    ],
    [
      "matches a PVC's target VolumeAttributesClass",
      "In",
      ["t"],
      {},
      { modifyVolumeStatus: { targetVolumeAttributesClassName: "t" } },
      true,
    ],
    ["matches VolumeAttributesClass NotIn without a class", "NotIn", ["b"], {}, {}, true],
    [
      "does not match VolumeAttributesClass DoesNotExist with a class",
      "DoesNotExist",
      undefined,
      { volumeAttributesClassName: "a" },
      {},
      false,
    ],
  ])("%s", (_title, operator, values, spec, status, expected) => {
    expect(
      of("/persistentvolumeclaims").matchesScope?.({ scopeName: "VolumeAttributesClass", operator, values }, {
        ...object(spec),
        status,
      } as Fixture),
    ).toBe(expected);
  });

  const classes = [
    { metadata: { name: "gpu" }, spec: { extendedResourceName: "example.com/gpu" } },
    { metadata: { name: "plain" }, spec: {} },
  ] as Fixture[];
  const devices = "deviceclass.resource.k8s.io/devices";
  const exactly = (deviceClassName: string, more: object = { allocationMode: "ExactCount", count: 2 }) => ({
    exactly: { deviceClassName, ...more },
  });
  it("charges a ResourceClaim's worst-case devices per DeviceClass and extended resource", () => {
    const claim = object({
      devices: {
        requests: [
          exactly("gpu"),
          exactly("plain", { allocationMode: "All" }),
          {
            firstAvailable: [
              exactly("gpu").exactly,
              { ...exactly("gpu").exactly, count: 3 },
              { ...exactly("plain").exactly, count: 1 },
            ],
          },
        ],
      },
    });
    expect(usage("resource.k8s.io/resourceclaims", claim, facts({ deviceClasses: () => classes }))).toEqual({
      "count/resourceclaims.resource.k8s.io": "1",
      [`gpu.${devices}`]: "5",
      [`plain.${devices}`]: "33",
      "requests.deviceclass.resource.kubernetes.io/gpu": "5",
      "requests.example.com/gpu": "5",
      "requests.deviceclass.resource.kubernetes.io/plain": "33",
    });
    const names = [
      `x.${devices}`,
      "requests.deviceclass.resource.kubernetes.io/gpu",
      "requests.example.com/gpu",
      "requests.example.com/other",
      "pods",
    ];
    expect(
      of("resource.k8s.io/resourceclaims").matchingResources(names, facts({ deviceClasses: () => classes })),
    ).toEqual(names.slice(0, 3));
    expect(of("resource.k8s.io/resourceclaims").matchingResources(names, facts())).toEqual(names.slice(0, 1));
  });

  it("does not charge an extended resource to both a pod and its generated claim", () => {
    const owner = pod(
      [container({ "example.com/gpu": "2" })],
      {},
      { extendedResourceClaimStatus: { resourceClaimName: "o" } },
    );
    const claim = object(
      { devices: { requests: [exactly("gpu")] } },
      {
        annotations: { "resource.kubernetes.io/extended-resource-claim": "true" },
        ownerReferences: [{ apiVersion: "v1", kind: "Pod", name: "o", uid: "u", controller: true }],
      },
    );
    const paid = (p: Fixture | undefined) =>
      usage("resource.k8s.io/resourceclaims", claim, facts({ deviceClasses: () => classes, pod: () => p }))[
        "requests.example.com/gpu"
      ];
    expect(paid(owner)).toBeUndefined();
    expect(paid(undefined)).toBe("2");
    expect(paid({ ...owner, metadata: { ...owner.metadata, uid: "another" } })).toBe("2");
    expect(
      paid({ ...owner, status: { extendedResourceClaimStatus: { resourceClaimName: "another" } } } as Fixture),
    ).toBe("2");
  });

  it("counts other objects, including under legacy names, but not Events or reviews", () => {
    expect(usage("apps/deployments", object({}))).toEqual({ "count/deployments.apps": "1" });
    expect(usage("/secrets", object({}))).toEqual({ "count/secrets": "1", secrets: "1" });
    expect([
      evaluatorOf("", "events"),
      evaluatorOf("events.k8s.io", "events"),
      evaluatorOf("authorization.k8s.io", "localsubjectaccessreviews"),
    ]).toEqual([undefined, undefined, undefined]);
  });
});

describe("namespace quota usage", () => {
  it("sums the known resources of objects in the quota's scopes", () => {
    const pods = [
      pod([container({ cpu: "1" })], { priorityClassName: "high" }),
      pod([container({ cpu: "500m" })], { priorityClassName: "high" }),
      pod([container({ cpu: "4" })]),
    ];
    const measured = [
      { evaluator: of("/pods"), objects: () => pods },
      { evaluator: of("/secrets"), objects: () => [object({})] },
    ];
    const hard = { pods: "9", "requests.cpu": "9", "example.com/unknown": "1" };
    expect(calculateUsage({ hard }, measured, facts())).toEqual({ pods: "3", "requests.cpu": "5500m" });
    const scopeSelector = { matchExpressions: [{ scopeName: "PriorityClass", operator: "In", values: ["high"] }] };
    expect(calculateUsage({ hard, scopeSelector }, measured, facts())).toEqual({ pods: "2", "requests.cpu": "1500m" });
    // kinds without scopes are in no scope
    expect(calculateUsage({ hard: { secrets: "1" }, scopes: ["Terminating"] }, measured, facts())).toEqual({
      secrets: "0",
    });
  });

  it.each<[string, string, Fixture, Fixture, boolean]>([
    [
      "is recalculated when a pod finishes",
      "/pods",
      pod([], {}, { phase: "Failed" }),
      pod([], {}, { phase: "Running" }),
      true,
    ],
    [
      "is not recalculated when a pod starts",
      "/pods",
      pod([], {}, { phase: "Running" }),
      pod([], {}, { phase: "Pending" }),
      false,
    ],
    ["is recalculated when a pod gets a deadline", "/pods", pod([], { activeDeadlineSeconds: 5 }), pod([]), true],
    [
      "is recalculated when a pod is resized",
      "/pods",
      pod([], {}, { containerStatuses: [{ name: "c", resources: { requests: { cpu: "1" } } }] }),
      pod([], {}, { containerStatuses: [{ name: "c", resources: { requests: { cpu: "2" } } }] }),
      true,
    ],
    [
      "is recalculated when a NodePort Service becomes ClusterIP",
      "/services",
      object({ type: "ClusterIP" }),
      object({ type: "NodePort" }),
      true,
    ],
    [
      "is not recalculated when a ClusterIP Service becomes ExternalName",
      "/services",
      object({ type: "ExternalName" }),
      object({ type: "ClusterIP" }),
      false,
    ],
    [
      "is recalculated when a PVC's attributes class changes",
      "/persistentvolumeclaims",
      object({ volumeAttributesClassName: "a" }),
      object({}),
      true,
    ],
    [
      "is not recalculated when a PVC's labels change",
      "/persistentvolumeclaims",
      object({}, { labels: { a: "b" } }),
      object({}),
      false,
    ],
    ["is not recalculated when a Secret changes", "/secrets", object({ a: 1 }), object({}), false],
  ])("%s", (_, id, is, was, expected) => {
    const [group = "", resource = ""] = id.split("/");
    expect(shouldReplenishQuota(group, resource, is, was, NOW)).toBe(expected);
  });
});
