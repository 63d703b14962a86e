/** Generates random changes to a small, crowded cluster, in which many pods stay Pending. */
import type { KubeObject } from "../../../../api/kinds/object.js";
import type { Fixture } from "../../../support/fixture.js";

/** A request, with a path as `TestPipeline` takes it. The body of a deletion holds its options. */
export type Change = readonly [verb: "create" | "patch" | "remove", path: string, body?: Fixture];

interface Draw {
  random(): number;
  list(resource: string): readonly KubeObject[];
}

/** Each run stresses one or two subjects, so that the other rules do not hide a missed wake-up. */
export const SUBJECTS = ["resources", "nodes", "affinity", "spread", "volumes", "limits", "devices"] as const;
export type Subject = (typeof SUBJECTS)[number];

export const DRIVER = "csi.example.com";
const GPU = "example.com/gpu";
const HOST = "kubernetes.io/hostname";
const ZONE = "topology.kubernetes.io/zone";
const REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";
const FEATURE = "RestartAllContainersOnContainerExits";
const NOW = { gracePeriodSeconds: 0 };

export const pathOf = (resource: string, { metadata }: KubeObject): string =>
  `${metadata.namespace ?? ""}:${resource}/${metadata.name}`;

export class Changes {
  private serial = 0;

  constructor(
    private readonly draw: Draw,
    private readonly subjects: readonly Subject[],
  ) {}

  /** The objects that a run starts with. */
  initial(): Change[] {
    return [
      ["create", "priorityclasses/high", { value: 100 }],
      ["create", "priorityclasses/highest", { value: 200 }],
      ...this.addNode("n0"),
      ...this.addNode("n1"),
      ...(this.usesVolumes ? [this.addClass("local"), this.addClass("csi"), this.addDriver()] : []),
      ...(this.usesVolumes ? [this.addClaim("c0"), this.addClaim("c1"), this.addVolume(), this.addVolume()] : []),
      ...(this.has("devices") ? [this.addDeviceClass(), this.addSlice(), this.addResourceClaim()] : []),
    ];
  }

  /** The next changes. The API server may refuse them, for example because a name is taken. */
  next(): Change[] {
    const kinds: (() => Change[])[] = [
      () => [this.addPod()],
      () => [this.addPod()],
      () => this.changePod(),
      () => this.changePod(),
      () => this.changeNode(),
    ];
    if (this.has("affinity")) kinds.push(() => this.pick(this.changeNode(), [this.relabelNamespace()]));
    if (this.has("nodes") || this.has("spread")) kinds.push(() => this.changeNode());
    if (this.usesVolumes) kinds.push(...Array(3).fill(() => this.changeStorage()));
    if (this.has("devices")) kinds.push(...Array(2).fill(() => this.changeDevices()));
    return this.pick(...kinds)();
  }

  private has = (subject: Subject): boolean => this.subjects.includes(subject);
  private get usesVolumes(): boolean {
    return this.has("volumes") || this.has("limits");
  }
  private pick = <T>(...choices: readonly T[]): T => choices[Math.floor(this.draw.random() * choices.length)];
  private maybe = <T>(chance: number, value: T): T | undefined => (this.draw.random() < chance ? value : undefined);
  private onlyFor = <T>(subject: Subject, chance: number, value: T): T | undefined =>
    this.maybe(this.has(subject) ? chance : 0, value);
  private oneOrTwo = <T>(make: (index: number) => T): T[] => this.pick([0], [0, 1]).map(make);
  private nodeName = (): string => this.pick("n0", "n0", "n1", "n1", "n2");
  private zone = (): string => this.pick("z1", "z1", "z2");
  private podLabels = () => ({ app: this.pick("a", "a", "b"), tier: this.pick("1", "2") });
  private selector = () => ({ matchLabels: this.pick<object>({ app: "a" }, { app: "b" }, { tier: "1" }) });

  /** Applies `change` to a random object of a resource, if there is one. */
  private withAny(resource: string, change: (path: string, object: KubeObject) => Change): Change[] {
    const objects = this.draw.list(resource);
    if (objects.length === 0) return [];
    const object = this.pick(...objects);
    return [change(pathOf(resource, object), object)];
  }
  private removeAny = (resource: string): Change[] => this.withAny(resource, (path) => ["remove", path]);

  private allocatable = () => ({
    cpu: this.pick("1", "2", "3"),
    pods: this.has("resources") ? this.pick("2", "9") : "9",
    [GPU]: this.pick("0", "0", "1"),
  });

  private addNode(name: string): Change[] {
    const labels = { [HOST]: name, [ZONE]: this.maybe(0.85, this.zone()), disk: this.maybe(0.6, "ssd") };
    return [
      ["create", `nodes/${name}`, { metadata: { labels }, status: { allocatable: this.allocatable() } }],
      ...(this.has("limits") ? this.replaceCsiNode(name) : []),
    ];
  }

  private changeNode(): Change[] {
    const name = this.nodeName();
    const patch = (body: object, subresource = ""): Change[] => [["patch", `nodes/${name}${subresource}`, body]];
    const taints = this.pick(null, null, [{ key: this.pick("t1", "t2"), effect: "NoSchedule" }]);
    return this.pick<Change[]>(
      this.addNode(name),
      this.addNode(this.nodeName()),
      this.addNode(this.nodeName()),
      [["remove", `nodes/${name}`]],
      patch({ metadata: { labels: { [ZONE]: this.maybe(0.85, this.zone()) ?? null } } }),
      patch({ metadata: { labels: { disk: this.pick("ssd", null) } } }),
      patch({ spec: this.pick<object>({ taints }, { unschedulable: this.pick(true, false, false) }) }),
      patch({ status: { allocatable: this.allocatable() } }, "/status"),
      patch({ status: { declaredFeatures: this.pick(null, [FEATURE], [FEATURE]) } }, "/status"),
    );
  }

  private relabelNamespace = (): Change => [
    "patch",
    `namespaces/${this.pick("default", "kube-system")}`,
    { metadata: { labels: { team: this.pick("x", null) } } },
  ];

  private affinityTerms = () => ({
    [REQUIRED]: this.oneOrTwo(() => ({
      topologyKey: this.pick(HOST, ZONE),
      labelSelector: this.selector(),
      namespaceSelector: this.maybe(0.4, { matchLabels: { team: "x" } }),
    })),
  });

  private spreadConstraint = (index: number) => ({
    topologyKey: [ZONE, HOST][index],
    maxSkew: 1,
    whenUnsatisfiable: "DoNotSchedule",
    labelSelector: { matchLabels: { app: "a" } },
    matchLabelKeys: this.maybe(0.2, ["tier"]),
    minDomains: this.maybe(0.4, this.pick(2, 3)),
    nodeTaintsPolicy: this.pick("Honor", "Ignore"),
  });

  private podVolume = (index: number) => ({
    name: `v${index}`,
    ...(this.maybe(0.15, { awsElasticBlockStore: { volumeID: "vol-1" } }) ??
      this.maybe(0.1, { ephemeral: { volumeClaimTemplate: { spec: this.claimSpec() } } }) ?? {
        persistentVolumeClaim: { claimName: this.pick("c0", "c1", "c2") },
      }),
  });

  private requests = () => ({ cpu: this.pick("0", "1", "1", "2") });

  private addPod(): Change {
    const restartsAll = {
      restartPolicy: "Never",
      restartPolicyRules: [{ action: "RestartAllContainers", exitCodes: { operator: "In", values: [1] } }],
    };
    const container = {
      name: "main",
      image: "nginx",
      resources: {
        requests: this.onlyFor("resources", 1, this.requests()),
        limits: this.onlyFor("devices", 0.5, { [GPU]: "1" }),
      },
      ports: this.onlyFor("nodes", 0.4, [{ containerPort: 80, hostPort: 80 }]),
      ...this.onlyFor("nodes", 0.3, restartsAll),
    };
    const byName = { matchFields: [{ key: "metadata.name", operator: "In", values: [this.nodeName()] }] };
    const spec = {
      containers: [container],
      nodeName: this.maybe(0.25, this.nodeName()),
      priorityClassName: this.maybe(0.3, this.pick("high", "highest")),
      nodeSelector: this.maybe(this.has("nodes") || this.has("spread") ? 0.4 : 0.1, { disk: "ssd" }),
      affinity: {
        nodeAffinity: this.onlyFor("nodes", 0.2, { [REQUIRED]: { nodeSelectorTerms: [byName] } }),
        podAffinity: this.onlyFor("affinity", 0.35, this.affinityTerms()),
        podAntiAffinity: this.onlyFor("affinity", 0.5, this.affinityTerms()),
      },
      topologySpreadConstraints: this.onlyFor("spread", 0.8, this.oneOrTwo(this.spreadConstraint)),
      volumes: this.usesVolumes ? this.oneOrTwo(this.podVolume) : undefined,
      resourceClaims: this.onlyFor("devices", 0.5, [{ name: "gpu", resourceClaimName: this.pick("g0", "g1") }]),
    };
    const metadata = { labels: this.podLabels(), finalizers: this.maybe(0.1, ["example.com/hold"]) };
    return ["create", `${this.maybe(0.15, "kube-system") ?? "default"}:pods/p${this.serial++}`, { metadata, spec }];
  }

  private changePod = (): Change[] =>
    this.withAny("pods", (path, { spec }) => {
      const tolerations = [...spec.tolerations, { key: this.pick("t1", "t2"), operator: "Exists" }];
      const [container] = spec.containers;
      const resized = { ...container, resources: { ...container.resources, requests: this.requests() } };
      return this.pick<Change>(
        ["remove", path, NOW],
        ["remove", path, NOW],
        ["remove", path],
        ["patch", path, { metadata: { labels: this.podLabels() } }],
        ["patch", path, { metadata: { labels: this.podLabels(), finalizers: null } }],
        ["patch", path, { spec: { tolerations } }],
        ["patch", `${path}/status`, { status: { phase: "Failed" } }],
        ["patch", `${path}/resize`, { spec: { containers: [resized] } }],
      );
    });

  private addClass = (name: string): Change => [
    "create",
    `storageclasses/${name}`,
    {
      provisioner: name === "csi" ? DRIVER : "kubernetes.io/no-provisioner",
      volumeBindingMode: this.maybe(0.15, "Immediate") ?? "WaitForFirstConsumer",
      allowedTopologies: this.onlyFor("volumes", 0.4, this.topologies()),
    },
  ];
  private topologies = () => [{ matchLabelExpressions: [{ key: ZONE, values: [this.zone()] }] }];

  private driverSpec = () => ({
    storageCapacity: this.onlyFor("volumes", 0.5, true) ?? false,
    preventPodSchedulingIfMissing: this.onlyFor("limits", 0.4, true) ?? false,
  });
  private addDriver = (): Change => ["create", `csidrivers/${DRIVER}`, { spec: this.driverSpec() }];

  private claimSpec = () => ({
    accessModes: [this.pick("ReadWriteOnce", "ReadWriteOncePod")],
    storageClassName: this.pick("csi", "csi", "local"),
    resources: { requests: { storage: this.pick("1Gi", "2Gi") } },
  });
  private addClaim = (name: string): Change => ["create", `persistentvolumeclaims/${name}`, { spec: this.claimSpec() }];

  private addVolume(): Change {
    const name = `pv${this.serial++}`;
    const onNode = { matchExpressions: [{ key: HOST, operator: "In", values: [this.nodeName()] }] };
    const spec = {
      ...(this.maybe(0.7, { csi: { driver: DRIVER, volumeHandle: name } }) ?? { hostPath: { path: "/data" } }),
      accessModes: [this.pick("ReadWriteOnce", "ReadWriteOncePod")],
      storageClassName: this.pick("local", "local", "csi"),
      capacity: { storage: this.pick("1Gi", "2Gi", "2Gi") },
      nodeAffinity: this.onlyFor("volumes", 0.6, { required: { nodeSelectorTerms: [onNode] } }),
      claimRef: this.maybe(0.25, { namespace: "default", name: this.pick("c0", "c1", "c2") }),
    };
    const labels = this.onlyFor("volumes", 0.3, { [ZONE]: this.zone() });
    return ["create", `persistentvolumes/${name}`, { metadata: { labels }, spec }];
  }

  private csiNodeSpec = (nodeID: string) => ({
    drivers: this.pick(
      [],
      ...[{ count: 1 }, { count: 1 }, { count: 2 }, undefined].map((allocatable) => [
        { name: DRIVER, nodeID, allocatable },
      ]),
    ),
  });
  private replaceCsiNode = (name: string): Change[] => [
    ["remove", `csinodes/${name}`],
    ["create", `csinodes/${name}`, { spec: this.csiNodeSpec(name) }],
  ];

  private changeStorage(): Change[] {
    const nodeName = this.nodeName();
    const capacity = { capacity: this.pick("1Gi", "5Gi") };
    const forVolumes: Change[][] = [
      this.withAny("persistentvolumes", (path) => [
        "patch",
        path,
        { metadata: { labels: { [ZONE]: this.pick(this.zone(), null) } } },
      ]),
      [["patch", "storageclasses/csi", { allowedTopologies: this.pick(this.topologies(), null) }]],
      [
        [
          "create",
          `csistoragecapacities/${nodeName}`,
          { ...capacity, storageClassName: "csi", nodeTopology: { matchLabels: { [HOST]: nodeName } } },
        ],
      ],
      this.withAny("csistoragecapacities", (path) => ["patch", path, capacity]),
    ];
    const forLimits: Change[][] = [
      this.replaceCsiNode(nodeName),
      [["patch", `csinodes/${nodeName}`, { spec: this.csiNodeSpec(nodeName) }]],
      this.removeAny("csinodes"),
      this.withAny("persistentvolumes", (_, { metadata }) => [
        "create",
        `volumeattachments/va${this.serial++}`,
        { spec: { attacher: DRIVER, nodeName, source: { persistentVolumeName: metadata.name } } },
      ]),
      this.removeAny("volumeattachments"),
    ];
    const protectedResource = this.pick("persistentvolumes", "persistentvolumeclaims");
    return this.pick<Change[]>(
      [this.addClaim(this.pick("c0", "c1", "c2"))],
      [this.addClaim(this.pick("c0", "c1", "c2"))],
      [this.addVolume()],
      [this.addVolume()],
      [this.addClass("local"), this.addClass("csi"), this.addDriver()],
      [["patch", `csidrivers/${DRIVER}`, { spec: this.driverSpec() }]],
      this.removeAny(this.pick("storageclasses", "csidrivers")),
      this.removeAny(protectedResource).flatMap((removal) => [
        removal,
        ["patch", removal[1], { metadata: { finalizers: null } }],
      ]),
      ...(this.has("volumes") ? forVolumes : []),
      ...(this.has("limits") ? forLimits : []),
    );
  }

  private deviceClassSpec = () => ({
    extendedResourceName: this.maybe(0.7, GPU) ?? null,
    selectors: this.maybe(0.2, [{ cel: { expression: "false" } }]) ?? null,
  });
  private addDeviceClass = (): Change => [
    "create",
    `deviceclasses/${this.pick("gpu", "gpu", "other")}`,
    { spec: this.deviceClassSpec() },
  ];

  private addSlice(): Change {
    const nodeName = this.nodeName();
    const name = `s${this.serial++}`;
    const pool = { name: nodeName, generation: this.pick(1, 1, 2), resourceSliceCount: this.pick(1, 1, 2) };
    return [
      "create",
      `resourceslices/${name}`,
      { spec: { driver: "gpu.example.com", nodeName, pool, devices: [{ name }] } },
    ];
  }

  private addResourceClaim = (): Change => [
    "create",
    `resourceclaims/${this.pick("g0", "g1")}`,
    { spec: { devices: { requests: [{ name: "gpu", exactly: { deviceClassName: "gpu" } }] } } },
  ];

  private changeDevices = (): Change[] =>
    this.pick<Change[]>(
      [this.addDeviceClass()],
      [this.addSlice()],
      [this.addResourceClaim()],
      this.withAny("deviceclasses", (path) => ["patch", path, { spec: this.deviceClassSpec() }]),
      this.removeAny(this.pick("deviceclasses", "resourceslices", "resourceslices", "resourceclaims")),
    );
}
