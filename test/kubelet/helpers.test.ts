import { describe, expect, it } from "vitest";
import { podRequirements } from "../../api/kinds/core/pod/requirements.js";
import { DEFAULT_RELEASE } from "../../api/kinds/releases/index.js";
import { canonicalImage } from "../../api/machinery/image-reference.js";
import type { Pod } from "../../client/api.js";
import { createAddressAllocator } from "../../kubelet/network/address-allocator.js";
import { needsStatus, nodeStatus } from "../../kubelet/node/status.js";
import { imageID, pullsAlways } from "../../kubelet/pod/identity.js";
import { newPodRecord, startContainer, stopContainer } from "../../kubelet/pod/records.js";
import { podPhase } from "../../kubelet/status-manager/status.js";
import type { Fixture } from "../support/fixture.js";

const DIGEST = `sha256:${"0123456789abcdef".repeat(4)}`;

describe("kubelet: image names", () => {
  it.each([
    ["nginx", "docker.io/library/nginx:latest"],
    ["nginx:1.27", "docker.io/library/nginx:1.27"],
    ["bitnami/redis", "docker.io/bitnami/redis:latest"],
    ["k8s.gcr.io/nginx-slim:0.8", "k8s.gcr.io/nginx-slim:0.8"],
    ["localhost/a", "localhost/a:latest"],
    ["registry:5000/a/b", "registry:5000/a/b:latest"],
    [`nginx:1.27@${DIGEST}`, `docker.io/library/nginx@${DIGEST}`],
  ])("normalizes %s", (image, full) => {
    expect(canonicalImage(image)).toBe(full);
  });
  it("derives a stable imageID, using the digest if there is one", () => {
    expect(imageID("nginx")).toBe(imageID("docker.io/library/nginx:latest"));
    expect(imageID("nginx")).not.toBe(imageID("nginx:1"));
    expect(imageID(`nginx@${DIGEST}`)).toBe(`docker.io/library/nginx@${DIGEST}`);
  });
  it.each([
    ["always pulls an untagged image", "nginx", undefined, true],
    ["always pulls the latest tag", "nginx:latest", undefined, true],
    ["does not always pull a version tag", "nginx:1", undefined, false],
    ["does not mistake a registry port for a tag", "localhost:5000/a", undefined, true],
    ["does not always pull a digest", `nginx@${DIGEST}`, undefined, false],
    ["honours IfNotPresent for the latest tag", "nginx:latest", "IfNotPresent", false],
  ])("%s", (_title, image, policy, always) => {
    expect(pullsAlways(image, policy)).toBe(always);
  });
});

describe("kubelet: IP allocation", () => {
  it("allocates pod IPs from the node's CIDR, and adds a subnet when it is full", () => {
    const net = createAddressAllocator();
    expect(net.podCIDR("b", "10.244.7.0/24")).toBe("10.244.7.0/24");
    expect(net.allocate("a", "a-1")).toBe("10.244.0.2");
    expect(net.allocate("a", "a-1")).toBe("10.244.0.2");
    expect(net.allocate("b", "b-1")).toBe("10.244.7.2");
    const all = new Set(Array.from({ length: 300 }, (_, i) => net.allocate("a", `a-${i + 1}`)));
    expect(all.size).toBe(300);
    expect(net.allocate("a", "a-300")).toMatch(/^10\.244\.1\./);
  });
  it("reuses a released IP only after wrapping around, and skips adopted IPs", () => {
    const net = createAddressAllocator();
    net.adopt("old", "10.244.0.2");
    expect(net.allocate("a", "x")).toBe("10.244.0.3");
    net.release("x");
    expect(net.allocate("a", "y")).toBe("10.244.0.4");
    net.release("old");
    const taken = Array.from({ length: 252 }, (_, i) => net.allocate("a", `z-${i}`));
    expect(taken).toContain("10.244.0.2");
  });
  it("gives 5,000 nodes unique pod CIDRs outside the Service range", () => {
    const net = createAddressAllocator("10.245.16.0/20");
    const ranges = Array.from({ length: 5000 }, (_, i) => net.podCIDR(`n-${i}`));
    expect(new Set(ranges).size).toBe(5000);
    expect([ranges[0], ranges[255], ranges[256], ranges[4999]]).toEqual([
      "10.244.0.0/24",
      "10.244.255.0/24",
      "10.246.0.0/24",
      "10.8.135.0/24",
    ]);
    expect(net.allocate("n-300", "x")).toBe("10.246.44.2");
    expect(createAddressAllocator("10.245.16.0/20").podCIDR("later", "10.8.135.0/24")).toBe("10.8.135.0/24");
  });
  it("reuses the pod CIDR of a deleted node", () => {
    const net = createAddressAllocator();
    for (const node of ["a", "b", "c"]) net.podCIDR(node);
    net.releaseNode("b");
    expect([net.podCIDR("d"), net.podCIDR("e")]).toEqual(["10.244.1.0/24", "10.244.3.0/24"]);
  });
  it("gives each node a unique, stable IP", () => {
    const net = createAddressAllocator();
    net.adoptNode("b", "172.18.0.2");
    expect([net.nodeIP("a"), net.nodeIP("b"), net.nodeIP("a")]).toEqual(["172.18.0.3", "172.18.0.2", "172.18.0.3"]);
    const many = new Set(Array.from({ length: 1000 }, (_, i) => net.nodeIP(`n-${i}`)));
    expect(many.size).toBe(1000);
  });
});

describe("kubelet: effective pod requests", () => {
  const pod = (containers: object[], more: object = {}): Fixture => ({
    metadata: {},
    spec: { containers, ...more },
  });
  const asks = (cpu?: string, memory?: string, more: object = {}): object => ({
    ...more,
    resources: { requests: { ...(cpu ? { cpu } : {}), ...(memory ? { memory } : {}) } },
  });
  it.each<[string, Fixture, Record<string, string>]>([
    ["returns nothing without requests", pod([{}]), {}],
    ["formats quantities canonically", pod([asks("0.1", "64Mi")]), { cpu: "100m", memory: "64Mi" }],
    ["sums the containers", pod([asks("100m", "64Mi"), asks("950m", "960Mi")]), { cpu: "1050m", memory: "1Gi" }],
    ["keeps the first quantity's format", pod([asks("1", "1G"), asks("2", "24M")]), { cpu: "3", memory: "1024M" }],
    ["uses an init container's larger request", pod([asks("100m")], { initContainers: [asks("2")] }), { cpu: "2" }],
    [
      "adds sidecars to later init containers",
      pod([asks("100m")], { initContainers: [asks("200m", undefined, { restartPolicy: "Always" }), asks("1")] }),
      { cpu: "1200m" },
    ],
    ["prefers pod-level requests", pod([asks("100m")], { resources: { requests: { cpu: "3" } } }), { cpu: "3" }],
    ["adds the overhead", pod([asks("100m")], { overhead: { cpu: "50m" } }), { cpu: "150m" }],
  ])("%s", (_, p, requests) => {
    expect(podRequirements(p, "requests")).toEqual(requests);
  });
});

describe("the pod phase", () => {
  const phase = (policy: string, exits: (number | "running" | "waiting")[], terminated = false): string => {
    const pod: Pod = {
      metadata: { uid: "u" },
      spec: { restartPolicy: policy, containers: exits.map((_, i) => ({ name: `c${i}`, image: "i" })) },
    };
    const podRecord = newPodRecord(pod, 0);
    exits.forEach((exit, i) => {
      if (exit === "waiting") return;
      startContainer(podRecord, podRecord.containers[i], 0);
      if (exit !== "running") stopContainer(podRecord.containers[i], exit, "t");
    });
    podRecord.terminated = terminated;
    return podPhase(pod, podRecord);
  };
  it.each<[string, string, (number | "running" | "waiting")[], boolean, string]>([
    ["Pending while its only container waits", "Always", ["waiting"], false, "Pending"],
    ["Pending while any container waits", "Always", ["running", "waiting"], false, "Pending"],
    ["Running when all containers run", "Always", ["running", "running"], false, "Running"],
    ["Running when one of two containers has crashed", "Always", ["running", 1], false, "Running"],
    ["Running after exit 0 with Always", "Always", [0], false, "Running"],
    ["Succeeded when all exit with 0 with Never", "Never", [0, 0], false, "Succeeded"],
    ["Failed when one fails with Never", "Never", [0, 1], false, "Failed"],
    ["Running while one container still runs with Never", "Never", [0, "running"], false, "Running"],
    ["Running after a failure with OnFailure", "OnFailure", [1], false, "Running"],
    ["Succeeded after exit 0 with OnFailure", "OnFailure", [0], false, "Succeeded"],
    ["Succeeded when a terminated pod's containers exit with 0", "Always", [0, 0], true, "Succeeded"],
    ["Failed when a terminated pod's container was killed", "Always", [0, 137], true, "Failed"],
    ["still Pending when it is terminated before starting", "Always", ["waiting"], true, "Pending"],
  ])("is %s", (_title, policy, exits, terminated, expected) => {
    expect(phase(policy, exits, terminated)).toBe(expected);
  });
});

describe("kubelet: node status", () => {
  it("keeps client-set resources and custom conditions, and refreshes an earlier release's status", () => {
    const node: Fixture = {
      metadata: { name: "n" },
      status: {
        allocatable: { cpu: "2" },
        conditions: [
          { type: "Mine", status: "True" },
          { type: "Ready", status: "True", lastTransitionTime: "t0" },
        ],
      },
    };
    const status = nodeStatus(node, { ip: "1.2.3.4", now: "t1", seed: "0".repeat(64), release: DEFAULT_RELEASE });
    expect(status).toMatchObject({
      capacity: { cpu: "2" },
      allocatable: { cpu: "2" },
      addresses: [
        { type: "InternalIP", address: "1.2.3.4" },
        { type: "Hostname", address: "n" },
      ],
    });
    expect(status.conditions.map((c: { type: string }) => c.type)).toEqual([
      "Mine",
      "MemoryPressure",
      "DiskPressure",
      "PIDPressure",
      "Ready",
    ]);
    expect(status.conditions.at(-1)).toMatchObject({ lastTransitionTime: "t0", lastHeartbeatTime: "t1" });
    // what an earlier version has reported lacks the features that a resize may need
    const reported = (more: object) => needsStatus({ ...node, status: { ...status, ...more } });
    expect([reported({}), reported({ declaredFeatures: undefined })]).toEqual([false, true]);
    expect(reported({ declaredFeatures: undefined, nodeInfo: { ...status.nodeInfo, osImage: "of a user" } })).toBe(
      false,
    );
    expect(
      ["v1.33.4", "v1.33.0"].map((kubeletVersion) => reported({ nodeInfo: { ...status.nodeInfo, kubeletVersion } })),
    ).toEqual([true, false]);
  });
});
