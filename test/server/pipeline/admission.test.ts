import { describe, expect, it } from "vitest";
import type { Fixture } from "../../support/fixture.js";
import { createPipeline, podSpec, rejectionStatus, type TestPipeline } from "./test-pipeline.js";

const pod = (spec: object = {}) => ({ spec: { ...podSpec, ...spec } });
const service = (spec: object = {}) => ({ spec: { ports: [{ port: 80 }], ...spec } });

describe("pipeline: admission of pods", () => {
  it("mounts the service account token unless the pod or the account opts out", async () => {
    const pipeline = await createPipeline();
    const { spec } = await pipeline.create("pods/a", pod());
    const [volume] = spec.volumes;
    expect(volume.name).toMatch(/^kube-api-access-[a-z0-9]{5}$/);
    expect(volume.projected.sources[0]).toEqual({ serviceAccountToken: { expirationSeconds: 3607, path: "token" } });
    expect(spec.containers[0].volumeMounts).toEqual([
      { name: volume.name, readOnly: true, mountPath: "/var/run/secrets/kubernetes.io/serviceaccount" },
    ]);
    expect([spec.serviceAccountName, spec.serviceAccount]).toEqual(["default", "default"]);
    expect(
      (await pipeline.create("pods/b", pod({ automountServiceAccountToken: false }))).spec.volumes,
    ).toBeUndefined();
    await pipeline.create("serviceaccounts/quiet", {
      automountServiceAccountToken: false,
      imagePullSecrets: [{ name: "pull" }],
    });
    const quiet = (await pipeline.create("pods/c", pod({ serviceAccountName: "quiet" }))).spec;
    expect([quiet.volumes, quiet.imagePullSecrets]).toEqual([undefined, [{ name: "pull" }]]);
    expect((await rejectionStatus(pipeline.create("pods/d", pod({ serviceAccountName: "nobody" })))).message).toBe(
      'pods "d" is forbidden: error looking up service account default/nobody: serviceaccount "nobody" not found',
    );
  });

  it("checks a resize against the node's capacity, features and OS", async () => {
    const pipeline = await createPipeline();
    const features = ["InPlacePodLevelResourcesVerticalScaling"];
    const status = {
      allocatable: { cpu: "4", memory: "8Gi" },
      capacity: { cpu: "4", memory: "8Gi" },
      declaredFeatures: features,
    };
    await pipeline.create("nodes/linux", {});
    await pipeline.patch("nodes/linux/status", { status });
    await pipeline.create("nodes/windows", { metadata: { labels: { "kubernetes.io/os": "windows" } } });
    const resources = (cpu: string, memory = "1Gi") => ({ requests: { cpu, memory } });
    const asking = (cpu: string, memory?: string) => ({
      containers: [{ ...podSpec.containers[0], resources: resources(cpu, memory) }],
    });
    for (const [name, nodeName] of [
      ["a", "linux"],
      ["b", "windows"],
      ["c", "gone"],
      ["free", undefined],
    ])
      await pipeline.create(
        `pods/${name}`,
        pod({ nodeName, ...asking("1"), initContainers: [{ name: "i", image: "nginx", resources: resources("1") }] }),
      );
    const resize = (name: string, spec: object) =>
      pipeline.patch(`pods/${name}/resize`, { spec }, "application/strategic-merge-patch+json");

    expect((await resize("a", asking("4"))).spec.containers[0].resources.requests.cpu).toBe("4");
    expect(await rejectionStatus(resize("a", asking("4500m", "9Gi")))).toMatchObject({
      code: 403,
      message:
        'pods "a" is forbidden: node didn\'t have enough allocatable resources: cpu, requested: 4500, allocatable: 4000; memory, requested: 9663676416, allocatable: 8589934592',
      details: { name: "a", kind: "pods", causes: [{ reason: "NodeCapacity" }] },
    });
    const init = { initContainers: [{ name: "i", image: "nginx", resources: resources("2") }] };
    expect((await rejectionStatus(resize("a", init))).message).toBe(
      'pods "a" is forbidden: pod update requires features InPlacePodVerticalScalingInitContainers which are not available on node "linux"',
    );
    expect(await rejectionStatus(resize("b", asking("2")))).toMatchObject({
      message: 'pods "b" is forbidden: pod resize is only supported on linux nodes, node "windows" is "windows"',
      details: { causes: [{ reason: "UnsupportedPlatform" }] },
    });
    expect((await rejectionStatus(resize("c", asking("2")))).message).toBe(
      'pods "c" is forbidden: node "gone" not found',
    );
    expect((await resize("free", asking("99"))).spec.containers[0].resources.requests.cpu).toBe("99");
  });

  it("adds missing default tolerations", async () => {
    const pipeline = await createPipeline();
    const keys = async (name: string, spec?: object) =>
      (await pipeline.create(`pods/${name}`, pod(spec))).spec.tolerations?.map((t: { key?: string }) => t.key);
    expect(await keys("a")).toEqual(["node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable"]);
    expect(await keys("b", { tolerations: [{ operator: "Exists" }] })).toEqual([undefined]);
    const own = { key: "node.kubernetes.io/unreachable", operator: "Exists", effect: "NoExecute" };
    expect(await keys("c", { tolerations: [own] })).toEqual([
      "node.kubernetes.io/unreachable",
      "node.kubernetes.io/not-ready",
    ]);
  });

  it("copies the zone label to a pod created with a nodeName", async () => {
    const pipeline = await createPipeline();
    await pipeline.create("nodes/n", { metadata: { labels: { "topology.kubernetes.io/zone": "z1", other: "x" } } });
    expect((await pipeline.create("pods/a", pod({ nodeName: "n" }))).metadata.labels).toEqual({
      "topology.kubernetes.io/zone": "z1",
    });
  });

  it("keeps fieldsV1 shared in memory when binding a pod", async () => {
    const pipeline = await createPipeline();
    // the parsed forms are kept for those who watch
    pipeline.store.watch({ prefix: "/registry/pods/", afterRevision: pipeline.store.revision, onEvents() {} });
    await pipeline.create("nodes/n", {});
    for (const name of ["a", "b"]) await pipeline.create(`pods/${name}`, pod());
    const body = { metadata: { name: "a" }, target: { kind: "Node", name: "n" } };
    await pipeline.services.resourceHooks
      .get("/pods")
      ?.connect?.binding?.(body, pipeline.target("pods/a/binding"), pipeline.ctx(), pipeline.services);
    const [bound, other] = ["a", "b"].map((name) => pipeline.get(`pods/${name}`).metadata.managedFields?.[0]?.fieldsV1);
    expect(pipeline.get("pods/a").spec.nodeName).toBe("n");
    expect(bound).toBe(other);
  });

  it("binds a pod only once, adding topology labels and PodScheduled", async () => {
    const pipeline = await createPipeline();
    await pipeline.create("nodes/n", { metadata: { labels: { "topology.kubernetes.io/region": "r1" } } });
    await pipeline.create("pods/a", pod());
    const bind = () =>
      pipeline.services.resourceHooks
        .get("/pods")
        ?.connect?.binding?.(
          { metadata: { name: "a" }, target: { kind: "Node", name: "n" } } as Fixture,
          pipeline.target("pods/a/binding"),
          pipeline.ctx(),
          pipeline.services,
        ) as Promise<unknown>;
    await bind();
    const { spec, metadata, status } = pipeline.get("pods/a");
    expect([spec.nodeName, metadata.labels, status.conditions]).toEqual([
      "n",
      { "topology.kubernetes.io/region": "r1" },
      [{ type: "PodScheduled", status: "True", lastProbeTime: null, lastTransitionTime: "2026-01-02T03:04:05Z" }],
    ]);
    expect(await rejectionStatus(bind())).toMatchObject({
      code: 409,
      message: 'Operation cannot be fulfilled on pods/binding "a": pod a is already assigned to node "n"',
    });
  });
});

describe("pipeline: admission of nodes and volumes", () => {
  it("taints a new node", async () => {
    const pipeline = await createPipeline();
    expect((await pipeline.create("nodes/n", {})).spec.taints).toEqual([
      { key: "node.kubernetes.io/not-ready", effect: "NoSchedule" },
    ]);
  });

  it("adds the protection finalizer and the newest default StorageClass to a PVC", async () => {
    const pipeline = await createPipeline();
    const isDefault = { annotations: { "storageclass.kubernetes.io/is-default-class": "true" } };
    const claim = (name: string, spec: object = {}) =>
      pipeline.create(`persistentvolumeclaims/${name}`, {
        spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } }, ...spec },
      });
    expect((await claim("none")).spec.storageClassName).toBeUndefined();
    await pipeline.create("storageclasses/old", { metadata: isDefault, provisioner: "x.io/p" });
    pipeline.clock.advance(1000);
    await pipeline.create("storageclasses/b-new", { metadata: isDefault, provisioner: "x.io/p" });
    await pipeline.create("storageclasses/a-new", { metadata: isDefault, provisioner: "x.io/p" });
    const some = await claim("some");
    expect([some.spec.storageClassName, some.metadata.finalizers]).toEqual(["a-new", ["kubernetes.io/pvc-protection"]]);
    expect((await claim("empty", { storageClassName: "" })).spec.storageClassName).toBe("");
  });

  it("allows PVC expansion only if the StorageClass does", async () => {
    const pipeline = await createPipeline();
    await pipeline.create("storageclasses/grows", { provisioner: "x.io/p", allowVolumeExpansion: true });
    await pipeline.create("storageclasses/fixed", { provisioner: "x.io/p" });
    const grow = async (name: string, phase: string) => {
      const spec = {
        accessModes: ["ReadWriteOnce"],
        resources: { requests: { storage: "1Gi" } },
        storageClassName: name,
        volumeName: "v",
      };
      await pipeline.create(`persistentvolumeclaims/${name}`, { spec });
      await pipeline.patch(`persistentvolumeclaims/${name}/status`, {
        status: { phase, capacity: { storage: "1Gi" }, accessModes: ["ReadWriteOnce"] },
      });
      return pipeline.patch(`persistentvolumeclaims/${name}`, {
        spec: { resources: { requests: { storage: "2Gi" } } },
      });
    };
    expect((await grow("grows", "Bound")).spec.resources.requests.storage).toBe("2Gi");
    expect(await rejectionStatus(grow("fixed", "Bound"))).toMatchObject({
      code: 403,
      message: expect.stringContaining("the storageclass that provisions the pvc must support resize"),
    });
  });
});

describe("pipeline: Services", () => {
  const small = { clusterIPs: "10.96.0.0/28", nodePorts: [30000, 30003] as const };

  it("allocates each cluster IP once and reuses it after deletion", async () => {
    const pipeline = await createPipeline({ ranges: { ...small, nodePorts: [30000, 30003] } });
    const ips = new Set<string>();
    for (let i = 0; i < 14; i++) ips.add((await pipeline.create(`services/s${i}`, service())).spec.clusterIP);
    expect(ips.size).toBe(14);
    expect(await rejectionStatus(pipeline.create("services/full", service()))).toMatchObject({
      code: 500,
      message: expect.stringContaining("range is full"),
    });
    const freed = pipeline.get("services/s3").spec.clusterIP;
    await pipeline.remove("services/s3");
    expect((await pipeline.create("services/again", service())).spec.clusterIP).toBe(freed);
  });

  it("allocates a requested cluster IP if it is free and in range", async () => {
    const pipeline = await createPipeline();
    const createService = (name: string, clusterIP: string) =>
      pipeline.create(`services/${name}`, service({ clusterIP }));
    expect((await createService("a", "10.96.0.77")).spec.clusterIPs).toEqual(["10.96.0.77"]);
    expect((await rejectionStatus(createService("b", "10.96.0.77"))).message).toBe(
      'Service "b" is invalid: spec.clusterIPs: Invalid value: ["10.96.0.77"]: failed to allocate IP 10.96.0.77: provided IP is already allocated',
    );
    expect((await rejectionStatus(createService("c", "192.168.0.1"))).message).toContain(
      "the provided network does not match the current range",
    );
    expect((await createService("d", "None")).spec.clusterIPs).toEqual(["None"]);
  });

  it("shares one node port between the protocols of a port, and keeps ports over updates", async () => {
    const pipeline = await createPipeline({ ranges: { ...small, nodePorts: [30000, 30003] } });
    const ports = [
      { name: "t", port: 53, protocol: "TCP" },
      { name: "u", port: 53, protocol: "UDP" },
    ];
    const made1 = await pipeline.create("services/dns", service({ type: "NodePort", ports }));
    const [tcp, udp] = made1.spec.ports;
    expect(tcp.nodePort).toBe(udp.nodePort);
    const kept = await pipeline.put("services/dns", { metadata: { name: "dns" }, spec: { type: "NodePort", ports } });
    expect([kept.spec.ports[0].nodePort, kept.spec.clusterIP]).toEqual([tcp.nodePort, made1.spec.clusterIP]);
    const createService = (name: string, nodePort: number) =>
      pipeline.create(`services/${name}`, service({ type: "NodePort", ports: [{ port: 80, nodePort }] }));
    expect((await rejectionStatus(createService("taken", tcp.nodePort))).message).toContain(
      "provided port is already allocated",
    );
    expect((await rejectionStatus(createService("far", 40000))).message).toContain(
      "The range of valid ports is 30000-30003",
    );
  });

  it("allocates a cluster IP when an ExternalName Service becomes ClusterIP", async () => {
    const pipeline: TestPipeline = await createPipeline();
    const external = await pipeline.create("services/a", { spec: { type: "ExternalName", externalName: "x.io" } });
    expect(external.spec.clusterIP).toBeUndefined();
    const inner = await pipeline.put("services/a", {
      metadata: { name: "a" },
      spec: { type: "ClusterIP", ports: [{ port: 80 }] },
    });
    expect(inner.spec.clusterIP).toMatch(/^10\.96\./);
  });
});

describe("DefaultIngressClass admission", () => {
  const at = {
    metadata: { annotations: { "ingressclass.kubernetes.io/is-default-class": "true" } },
    spec: { controller: "a.b/c" },
  };
  const spec = { defaultBackend: { service: { name: "s", port: { number: 80 } } } };

  it("assigns the newest default class to Ingresses without one", async () => {
    const pipeline = await createPipeline();
    expect((await pipeline.create("ingresses/none", { spec })).spec.ingressClassName).toBeUndefined();
    await pipeline.create("ingressclasses/b", at);
    await pipeline.create("ingressclasses/a", at);
    await pipeline.create("ingressclasses/plain", { spec: at.spec });
    expect((await pipeline.create("ingresses/tie", { spec })).spec.ingressClassName).toBe("a");
    pipeline.clock.advance(2000);
    await pipeline.create("ingressclasses/z", at);
    expect((await pipeline.create("ingresses/newest", { spec })).spec.ingressClassName).toBe("z");
    expect(
      (await pipeline
        .create("ingresses/own", { spec: { ...spec, ingressClassName: "" } })
        .catch((e) => e.status.code)) as unknown,
    ).toBe(422);
    const annotated = { metadata: { annotations: { "kubernetes.io/ingress.class": "old" } }, spec };
    expect((await pipeline.create("ingresses/annotated", annotated)).spec.ingressClassName).toBeUndefined();
  });
});
