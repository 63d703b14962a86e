import { describe, expect, it } from "vitest";
import { findDriverModel } from "../../../controllers/volume/driver/models.js";
import { claimOf, classOf, EBS, podOf, secretOf, sized, staticPair, usingClaim, VolumeScenario } from "./scenario.js";

const RBD = "rbd.csi.ceph.com";
const ZONE = "topology.kubernetes.io/zone";
const CSI = "csi.storage.k8s.io";
const EXPANDABLE = { allowVolumeExpansion: true };
const secret = (use: string, name: string, namespace = "default"): object => ({
  [`${CSI}/${use}secret-name`]: name,
  [`${CSI}/${use}secret-namespace`]: namespace,
});
const token = (name: string): string => `\${${name}}`;
const allowing = (key: string, ...values: string[]): object => ({
  allowedTopologies: [{ matchLabelExpressions: [{ key, values }] }],
});

describe("a provisioner", () => {
  it.each<[string, string, object, string[]]>([
    ["one allowed zone", EBS, allowing(ZONE, "local-b"), ["local-b"]],
    ["two allowed zones", EBS, allowing(ZONE, "local-a", "local-c"), ["local-a", "local-c"]],
    ["the driver's own label", EBS, allowing("topology.ebs.csi.aws.com/zone", "local-c"), ["local-c"]],
    ["a zone without nodes", "pd.csi.storage.gke.io", allowing("topology.gke.io/zone", "far-a"), ["far-a"]],
    ["in-tree zones", "kubernetes.io/aws-ebs", { parameters: { zones: "local-a, local-b" } }, ["local-a", "local-b"]],
  ])("honours %s with immediate binding", async (_, provisioner, more, zones) => {
    const at = await VolumeScenario.start();
    await at.apply(classOf("s", provisioner, more), ...[0, 1, 2, 3].map((i) => claimOf(`data-${i}`, "s")));
    const used = (await at.cluster.list("pv")).map(
      ({ spec }) => spec.nodeAffinity?.required?.nodeSelectorTerms?.[0].matchExpressions?.[0].values?.[0],
    );
    expect([used.length, [...new Set(used)].sort()]).toEqual([4, zones]);
  });

  it.each<[string, string, object, object, string]>([
    ["an unknown EBS parameter", EBS, { encrypt: "true" }, {}, "Invalid parameter key encrypt for CreateVolume"],
    ["a zone for the EBS CSI driver", EBS, { zone: "local-a" }, {}, "Invalid parameter key zone for CreateVolume"],
    [
      "IOPS that are no number",
      EBS,
      { iops: "3k" },
      {},
      'Could not parse invalid iops: strconv.ParseInt: parsing "3k"',
    ],
    ["a gp2 disk above 16Ti", EBS, { type: "gp2" }, sized("17Ti"), "17408GiB is too large; maximum is 16384GiB."],
    ["a GP2 disk above 16Ti", EBS, { type: "GP2" }, sized("17Ti"), "17408GiB is too large; maximum is 16384GiB."],
    ["a GCE disk above 64Ti", "pd.csi.storage.gke.io", {}, sized("65Ti"), "code = OutOfRange"],
    ["an Azure disk of 32Ti", "disk.csi.azure.com", {}, sized("32Ti"), "code = OutOfRange"],
    ["a misspelt reserved key", RBD, { [`${CSI}/fsType`]: "xfs" }, {}, `unknown parameter key "${CSI}/fsType"`],
    ["two file systems", RBD, { fsType: "xfs", [`${CSI}/fstype`]: "xfs" }, {}, "fstype specified in parameters with"],
    ["a Secret without a namespace", RBD, { [`${CSI}/node-stage-secret-name`]: "s" }, {}, "Both must be specified"],
    ["a claim's name as a namespace", RBD, secret("", "s", token("pvc.name")), {}, 'invalid tokens: ["pvc.name"]'],
    ["an invalid Secret name", RBD, secret("", `_${token("pvc.name")}`), {}, '"_c" which is not a valid secret name'],
    ["local-path with immediate binding", "rancher.io/local-path", {}, {}, "no node was specified"],
    ["a block volume on local-path", "rancher.io/local-path", {}, { volumeMode: "Block" }, "does not support block"],
  ])("refuses %s", async (_, provisioner, parameters, spec, message) => {
    const at = await VolumeScenario.start();
    await at.apply(classOf("s", provisioner, { parameters }), claimOf("c", "s", spec));
    expect(await at.phase("pvc/c")).toBe("Pending");
    expect(await at.messages("pvc/c", "ProvisioningFailed")).toContainEqual(expect.stringContaining(message));
  });

  it("accepts EBS parameters in any case, tags, and the largest gp3 disk", async () => {
    const at = await VolumeScenario.start();
    const parameters = {
      Type: "gp3",
      iopsPerGB: "3",
      kmsKeyId: "k",
      tagSpecification_1: "a=b",
      [`${CSI}/fstype`]: "xfs",
    };
    await at.apply(classOf("s", EBS, { parameters }), claimOf("c", "s", sized("64Ti")));
    expect((await at.volumeOf("c")).spec.csi.fsType).toBe("xfs");
  });

  it("removes a selected node that does not exist, so that the pod is scheduled", async () => {
    const at = await VolumeScenario.start();
    await at.apply(
      claimOf("c", "gp2", {}, { annotations: { "volume.kubernetes.io/selected-node": "old" } }),
      podOf("c"),
    );
    expect(await at.messages("pvc/c", "ProvisioningFailed")).toEqual(['node "old" not found']);
    expect(await at.phase("pod/c")).toBe("Running");
  });
});

it("provisioning, attaching, mounting and expanding each wait for the Secret named in the StorageClass", async () => {
  const at = await VolumeScenario.start();
  const parameters = {
    ...secret("provisioner-", `${token("pvc.name")}-create`, token("pvc.namespace")),
    ...secret("controller-publish-", "attach"),
    ...secret("node-stage-", token("pvc.annotations['example.com/key']")),
    ...secret("controller-expand-", "expand"),
    ...secret("", "other"),
  };
  const claim = (size: string): object =>
    claimOf("c", "s", sized(size), { annotations: { "example.com/key": "stage" } });
  const provide = async (name: string, object: string, reason: string, message: string): Promise<void> => {
    expect(await at.messages(object, reason)).toContainEqual(expect.stringContaining(message));
    await at.apply(secretOf(name));
    await at.pass(120_000);
  };
  await at.apply(classOf("s", RBD, { parameters, ...EXPANDABLE }), claim("1Gi"), podOf("c"));
  await provide("c-create", "pvc/c", "ProvisioningFailed", "error getting secret c-create in namespace default");
  const { metadata, spec } = await at.volumeOf("c");
  expect(metadata.annotations).toMatchObject({ "volume.kubernetes.io/provisioner-deletion-secret-name": "c-create" });
  expect(spec.csi).toMatchObject({ nodeExpandSecretRef: { name: "other", namespace: "default" } });
  await provide("stage", "pod/c", "FailedMount", "fetching NodeStageSecretRef default/stage failed");
  await provide("other", "pod/c", "FailedMount", "fetching NodePublishSecretRef default/other failed");
  await provide("attach", "pod/c", "FailedAttachVolume", 'failed to load secret "default/attach"');
  await at.cluster.wait("pod/c", "ready");
  await at.apply(claim("2Gi"));
  await provide("expand", "pvc/c", "VolumeResizeFailed", "error getting secret expand in namespace default");
  expect((await at.cluster.get("pvc/c")).status?.capacity).toEqual({ storage: "2Gi" });
});

it("an expansion beyond the limit of the disk's type fails until the request is lowered", async () => {
  const at = await VolumeScenario.start();
  await at.apply(classOf("s", EBS, { parameters: { type: "gp2" }, ...EXPANDABLE }), claimOf("c", "s"), podOf("c"));
  await at.apply(claimOf("c", "s", sized("20Ti")));
  expect((await at.cluster.get("pvc/c")).status?.capacity).toEqual({ storage: "1Gi" });
  expect(await at.messages("pvc/c", "VolumeResizeFailed")).toEqual([expect.stringContaining("maximum is 16384GiB")]);
  await at.apply(claimOf("c", "s", sized("5Gi")));
  const { status } = await at.cluster.get("pvc/c");
  expect([status?.capacity, status?.conditions]).toEqual([{ storage: "5Gi" }, undefined]);
});

it("an expansion that the node has started finishes although its pod is deleted", async () => {
  const at = await VolumeScenario.start({ pace: "real" });
  await at.apply(classOf("s", EBS, EXPANDABLE), claimOf("c", "s"), podOf("c"));
  await at.cluster.patch("pvc/c", { spec: sized("2Gi") });
  const status = async () => (await at.cluster.get("pvc/c")).status ?? {};
  for (let i = 0; i < 100 && (await status()).allocatedResourceStatuses?.storage !== "NodeResizeInProgress"; i++)
    await at.cluster.time.advance(100);
  expect((await status()).allocatedResourceStatuses).toEqual({ storage: "NodeResizeInProgress" });
  await at.cluster.client
    .resource({ group: "", version: "v1", resource: "pods" })
    .delete("default", "c", { gracePeriodSeconds: 0 });
  await at.cluster.time.advance(5000);
  const { capacity, allocatedResourceStatuses } = await status();
  expect([capacity, allocatedResourceStatuses]).toEqual([{ storage: "2Gi" }, undefined]);
});

describe("the kubelet", () => {
  const nodeSelectorTerms = [
    { matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values: ["node-0"] }] },
  ];

  it("mounts a local volume only when its folder exists", async () => {
    const at = await VolumeScenario.start();
    const local = { local: { path: "/mnt/ssd" }, nodeAffinity: { required: { nodeSelectorTerms } } };
    await at.apply(...staticPair("a", local), podOf("a"));
    const message = 'MountVolume.NewMounter initialization failed for volume "a" : path "/mnt/ssd" does not exist';
    expect(await at.messages("pod/a", "FailedMount")).toEqual([message]);
    expect(JSON.stringify(await at.cluster.why("pod/a"))).toContain("NewMounter initialization failed");
    await at.apply(podOf("admin", { nodeName: "node-0" }, { hostPath: { path: "/mnt" } }));
    await at.sh("admin", "mkdir /data/ssd; echo prepared > /data/ssd/file");
    await at.cluster.wait("pod/a", "ready");
    expect(await at.sh("a", "cat /data/file")).toBe("prepared");
  });

  it("mounts a ReadWriteOncePod claim for one pod at a time, even if the scheduler is bypassed", async () => {
    const at = await VolumeScenario.start();
    const names = ["a", "b"];
    await at.apply(
      classOf("s", EBS, allowing(ZONE, "local-a")),
      claimOf("c", "s", { accessModes: ["ReadWriteOncePod"] }),
    );
    await at.apply(...names.map((name) => podOf(name, { nodeName: "node-0" }, usingClaim("c"))));
    const phases = await Promise.all(names.map((name) => at.phase(`pod/${name}`)));
    expect([...phases].sort()).toEqual(["Pending", "Running"]);
    const [first, second] = phases[0] === "Running" ? names : names.toReversed();
    expect(await at.messages(`pod/${second}`, "FailedMount")).toEqual([
      expect.stringContaining("volume uses the ReadWriteOncePod access mode and is already in use by another pod"),
    ]);
    const fork = new VolumeScenario(await at.cluster.fork());
    await fork.pass(300_000);
    expect(await fork.phase(`pod/${second}`)).toBe("Pending");
    await fork.remove(`pods/${first}`);
    expect(await fork.phase(`pod/${second}`)).toBe("Running");
  });
});

describe.each([
  [EBS, "topology.ebs.csi.aws.com/zone"],
  ["pd.csi.storage.gke.io", "topology.gke.io/zone"],
  ["disk.csi.azure.com", "topology.disk.csi.azure.com/zone"],
])("the zone label of %s", (driver, key) => {
  const placeOf = async (at: VolumeScenario, pod: string): Promise<unknown[]> => [
    await at.phase(`pod/${pod}`),
    (await at.cluster.get(`pod/${pod}`)).spec?.nodeName,
  ];

  it("selects nodes in the allowedTopologies of a class that waits for the first consumer", async () => {
    const at = await VolumeScenario.start();
    for (const zone of ["local-b", "far-a"]) {
      const more = { volumeBindingMode: "WaitForFirstConsumer", ...allowing(key, zone) };
      await at.apply(classOf(zone, driver, more), claimOf(zone, zone), podOf(zone));
    }
    expect(await placeOf(at, "local-b")).toEqual(["Running", "node-1"]);
    expect(await placeOf(at, "far-a")).toEqual(["Pending", undefined]);
  });

  it("selects nodes in a volume's node affinity, and a node's own value takes precedence", async () => {
    const at = await VolumeScenario.start({ environment: "none" });
    await at.apply({ apiVersion: "v1", kind: "Node", metadata: { name: "node-0", labels: { [key]: "own" } } });
    for (const zone of ["local-a", "local-c", "own"]) {
      const required = { nodeSelectorTerms: [{ matchExpressions: [{ key, operator: "In", values: [zone] }] }] };
      await at.apply(
        ...staticPair(zone, { csi: { driver, volumeHandle: zone }, nodeAffinity: { required } }),
        podOf(zone),
      );
    }
    expect(await placeOf(at, "local-c")).toEqual(["Running", "node-2"]);
    expect(await placeOf(at, "own")).toEqual(["Running", "node-0"]);
    expect(await placeOf(at, "local-a")).toEqual(["Pending", undefined]);
  });
});

describe("a fault injected for a claim", () => {
  it("fails only the attachment of that claim's volume", async () => {
    const at = await VolumeScenario.start();
    const fault = at.cluster.fault({ claim: "a", operation: "attach", message: "the disk is busy" });
    await at.apply(claimOf("a", "gp2"), podOf("a"), claimOf("b", "gp2"), podOf("b"));
    expect(await Promise.all(["pvc/a", "pod/a", "pod/b"].map((object) => at.phase(object)))).toEqual([
      "Bound",
      "Pending",
      "Running",
    ]);
    expect(await at.messages("pod/a", "FailedAttachVolume")).toEqual([
      expect.stringContaining("rpc error: code = Internal desc = the disk is busy"),
    ]);
    await fault.end();
    expect((await at.cluster.wait("pod/a", "ready")).status?.phase).toBe("Running");
  });

  it("is the reason that `why` gives for the pod or the claim", async () => {
    const at = await VolumeScenario.start();
    const why = async (object: string): Promise<string> => JSON.stringify(await at.cluster.why(object));
    const attach = at.cluster.fault({ claim: "c", operation: "attach", message: "the disk is busy" });
    at.cluster.fault({ claim: "c", operation: "resize", message: "the pool is full" });
    await at.apply(classOf("s", EBS, EXPANDABLE), claimOf("c", "s"), podOf("c"));
    expect(await why("pod/c")).toContain("the disk is busy");
    await attach.end();
    await at.cluster.wait("pod/c", "ready");
    expect(await why(`pv/${(await at.volumeOf("c")).metadata.name}`)).not.toContain("the disk is busy");
    await at.apply(claimOf("c", "s", sized("2Gi")));
    expect(await why("pvc/c")).toContain("the pool is full");
  });

  it("fails resizing the configured number of times", async () => {
    const at = await VolumeScenario.start();
    const fault = at.cluster.fault({ claim: "c", operation: "resize", times: 2 });
    await at.apply(classOf("s", EBS, EXPANDABLE), claimOf("c", "s"), podOf("c"));
    await at.apply(claimOf("c", "s", sized("2Gi")));
    await at.cluster.wait("pvc/c", ({ status }) => status?.capacity?.storage === "2Gi");
    expect(fault.hits).toBe(2);
    expect(await at.messages("pvc/c", "VolumeResizeFailed")).toEqual([
      expect.stringContaining("the volume could not be resized"),
    ]);
  });
});

describe("the Ceph RBD driver", () => {
  it.each([RBD, `rook-ceph.${RBD}`])("supports clones and snapshots as %s", (name) => {
    expect(findDriverModel(name)).toMatchObject({ supportsCloning: true, snapshotHandle: expect.any(Function) });
  });
});
