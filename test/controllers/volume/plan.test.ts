import { describe, expect, it } from "vitest";
import { DEFAULT_RELEASE, getRelease } from "../../../api/kinds/releases/index.js";
import { defaultClass } from "../../../api/kinds/storage/storageclass/default-class.js";
import type { PersistentVolume, PersistentVolumeClaim, Pod } from "../../../client/api.js";
import { nodeSelectorMatches } from "../../../client/helpers/nodes.js";
import { quantityToNumber } from "../../../controllers/volume/amount.js";
import type { StorageClass } from "../../../controllers/volume/api.js";
import {
  type ClaimPlanInput,
  deletionFinalizers,
  isVolumeReleased,
  migrationAnnotations,
  planClaim,
  planVolume,
  waitingKeys,
} from "../../../controllers/volume/binder/plan.js";
import { storageClassesFor } from "../../../controllers/volume/classes.js";
import { findDriverModel } from "../../../controllers/volume/driver/models.js";
import { createSimulatedDrivers } from "../../../controllers/volume/driver/simulated.js";
import { findBestMatch, findMatchingVolume, volumeMismatch } from "../../../controllers/volume/match.js";
import { planClaimProtection, planVolumeProtection } from "../../../controllers/volume/protection/plan.js";
import { createDirectories } from "../../../controllers/volume/provisioner/directory.js";
import { driverForClaim } from "../../../controllers/volume/provisioner/reconcile.js";
import { claim, node, pod, storageClass, volume, withClaim } from "./support.js";

const REF = { namespace: "default", name: "c" };
const claimWith = (
  spec: object = {},
  metadata: object = {},
  status: object = { phase: "Pending" },
): PersistentVolumeClaim => {
  const base = claim("c", "1Gi", spec);
  return {
    ...base,
    metadata: { name: "c", namespace: "default", uid: "u", ...metadata },
    status,
  } as PersistentVolumeClaim;
};
const volumeWith = (
  name: string,
  size = "1Gi",
  spec: object = {},
  metadata: object = {},
  phase = "Available",
): PersistentVolume => {
  const base = volume(name, size, spec);
  return { ...base, metadata: { name, uid: `v-${name}`, ...metadata }, status: { phase } } as PersistentVolume;
};
const classWith = (name: string, extra: object = {}, annotations?: Record<string, string>): StorageClass =>
  storageClass(name, "kubernetes.io/host-path", extra, annotations) as StorageClass;
const COMPLETED = { annotations: { "pv.kubernetes.io/bind-completed": "yes" } };

describe("matching PVs to a PVC", () => {
  it.each<[string, PersistentVolumeClaim, PersistentVolume[], string | undefined]>([
    [
      "picks the smallest PV that is large enough",
      claimWith(),
      [volumeWith("five", "5Gi"), volumeWith("one"), volumeWith("half", "512Mi")],
      "one",
    ],
    [
      "compares sizes numerically across units",
      claimWith({ resources: { requests: { storage: "1500Mi" } } }),
      [volumeWith("a", "1Gi"), volumeWith("b", "2000000k"), volumeWith("c", "1536Mi")],
      "c",
    ],
    ["skips another StorageClass", claimWith(), [volumeWith("a", "1Gi", { storageClassName: "other" })], undefined],
    [
      "matches an empty class with an unset one",
      claimWith({ storageClassName: "" }),
      [volumeWith("a", "1Gi", { storageClassName: undefined })],
      "a",
    ],
    ["skips another volumeMode", claimWith({ volumeMode: "Block" }), [volumeWith("a")], undefined],
    [
      "skips PVs that are not Available",
      claimWith(),
      [volumeWith("a", "1Gi", {}, {}, "Pending"), volumeWith("b", "1Gi", {}, {}, "Released")],
      undefined,
    ],
    [
      "skips terminating PVs",
      claimWith(),
      [volumeWith("a", "1Gi", {}, { deletionTimestamp: "2024-01-01T00:00:00Z" })],
      undefined,
    ],
    [
      "applies matchLabels",
      claimWith({ selector: { matchLabels: { tier: "fast" } } }),
      [volumeWith("a"), volumeWith("b", "9Gi", {}, { labels: { tier: "fast" } })],
      "b",
    ],
    [
      "applies matchExpressions",
      claimWith({ selector: { matchExpressions: [{ key: "tier", operator: "NotIn", values: ["slow"] }] } }),
      [volumeWith("a", "1Gi", {}, { labels: { tier: "slow" } })],
      undefined,
    ],
    [
      "prefers a pre-bound PV in any phase",
      claimWith(),
      [volumeWith("a"), volumeWith("mine", "9Gi", { claimRef: REF }, {}, "Pending")],
      "mine",
    ],
    [
      "skips a PV pre-bound to another claim UID",
      claimWith(),
      [volumeWith("a", "1Gi", { claimRef: { ...REF, uid: "old" } })],
      undefined,
    ],
    ["skips a pre-bound PV that is too small", claimWith(), [volumeWith("a", "1Mi", { claimRef: REF })], undefined],
    [
      "skips a PV without the requested access mode",
      claimWith({ accessModes: ["ReadOnlyMany"] }),
      [volumeWith("a", "1Gi", { accessModes: ["ReadWriteOnce", "ReadWriteMany"] })],
      undefined,
    ],
    [
      "prefers fewer access modes to a smaller size",
      claimWith(),
      [volumeWith("rich", "1Gi", { accessModes: ["ReadWriteOnce", "ReadOnlyMany"] }), volumeWith("plain", "5Gi")],
      "plain",
    ],
    [
      "skips another VolumeAttributesClass",
      claimWith({ volumeAttributesClassName: "gold" }),
      [volumeWith("a")],
      undefined,
    ],
  ])("%s", (_, c, volumes, expected) => expect(findBestMatch(c, volumes, false)?.metadata.name).toBe(expected));

  it("matches only pre-bound PVs with delayed binding, unless the scheduler passes a node", () => {
    const there = volumeWith("there", "1Gi", {
      nodeAffinity: {
        required: {
          nodeSelectorTerms: [
            { matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values: ["n1"] }] },
          ],
        },
      },
    });
    expect(findBestMatch(claimWith(), [volumeWith("a"), there], true)).toBeUndefined();
    expect(findBestMatch(claimWith(), [volumeWith("a", "1Gi", { claimRef: REF })], true)?.metadata.name).toBe("a");
    const on = (name: string) =>
      findMatchingVolume(claimWith(), [there], { node: node(name) as never, delayBinding: true })?.metadata.name;
    expect([on("n1"), on("n2")]).toEqual(["there", undefined]);
    expect(
      findMatchingVolume(claimWith(), [volumeWith("a"), volumeWith("b", "2Gi")], {
        node: node("n1") as never,
        excluded: new Set(["a"]),
      })?.metadata.name,
    ).toBe("b");
  });

  it.each([
    ["In", ["a"], true],
    ["NotIn", ["a"], false],
    ["Exists", undefined, true],
    ["DoesNotExist", undefined, false],
    ["Gt", ["3"], false],
  ])("evaluates the node selector operator %s", (operator, values, expected) =>
    expect(
      nodeSelectorMatches(
        { nodeSelectorTerms: [{}, { matchExpressions: [{ key: "k", operator, values }] }] },
        { name: "n", labels: { k: "a" } },
      ),
    ).toBe(expected),
  );

  it.each<[string, Partial<Record<string, unknown>>, object, string | undefined]>([
    ["accepts a compatible PV in volumeName", {}, {}, undefined],
    ["rejects a named PV that is too small", {}, { capacity: { storage: "1Mi" } }, "requested PV is too small"],
    ["rejects a named PV of another class", { storageClassName: "x" }, {}, "storageClassName does not match"],
    ["rejects a named PV with another volumeMode", { volumeMode: "Block" }, {}, "incompatible volumeMode"],
    ["rejects a named PV without the access mode", { accessModes: ["ReadWriteMany"] }, {}, "incompatible accessMode"],
  ])("%s", (_, c, v, expected) =>
    expect(volumeMismatch(volumeWith("v", "1Gi", v), claimWith(c), DEFAULT_RELEASE.features)).toBe(expected),
  );

  it.each([
    ["1.37", undefined],
    ["1.38", "requested PV is too small"],
  ])("compares a named PV's size beyond int64 in %s", (version, expected) => {
    const huge = claimWith({ resources: { requests: { storage: "10000000000000000001" } } });
    expect(volumeMismatch(volumeWith("v", "10E"), huge, getRelease(version).features)).toBe(expected);
  });

  it.each([
    ["1Gi", 2 ** 30],
    ["1500M", 1.5e9],
    ["100m", 0.1],
    ["1e3", 1000],
    ["2E", 2e18],
    ["", 0],
  ])("parses the quantity '%s' as %d", (text, value) => expect(quantityToNumber(text)).toBe(value));
});

const facts = (
  over: Partial<ClaimPlanInput> & { all?: PersistentVolume[]; storageClasses?: StorageClass[] } = {},
): ClaimPlanInput => ({
  features: DEFAULT_RELEASE.features,
  volume: (name) => over.all?.find((v) => v.metadata.name === name),
  candidates: () => over.all ?? [],
  storageClass: (name) => over.storageClasses?.find((c) => c.metadata.name === name),
  classes: () => over.storageClasses ?? [],
  waitingPods: () => [],
  ...over,
});
const WAIT = classWith("manual", { volumeBindingMode: "WaitForFirstConsumer" });

describe("binder planning for a PVC", () => {
  it.each<[string, PersistentVolumeClaim, ClaimPlanInput, object]>([
    ["binds a matching PV", claimWith(), facts({ all: [volumeWith("a")] }), { do: "bind" }],
    [
      "provisions when no PV matches",
      claimWith(),
      facts({ storageClasses: [classWith("manual")] }),
      { do: "provision", className: "manual" },
    ],
    [
      "attempts provisioning even if the class is missing",
      claimWith(),
      facts(),
      { do: "provision", storageClass: undefined },
    ],
    [
      "assigns the default class when none is set",
      claimWith({ storageClassName: undefined }),
      facts({ storageClasses: [classWith("d", {}, { "storageclass.kubernetes.io/is-default-class": "true" })] }),
      { do: "assign-class", storageClass: "d" },
    ],
    [
      "does not default an empty storageClassName",
      claimWith({ storageClassName: "" }),
      facts({ storageClasses: [classWith("d", {}, { "storageclass.kubernetes.io/is-default-class": "true" })] }),
      { do: "pending", event: { reason: "FailedBinding" } },
    ],
    [
      "waits for the first consumer",
      claimWith(),
      facts({ storageClasses: [WAIT] }),
      { do: "pending", event: { reason: "WaitForFirstConsumer" } },
    ],
    [
      "waits for its pod to be scheduled",
      claimWith(),
      facts({ storageClasses: [WAIT], waitingPods: () => ["p"] }),
      { do: "pending", event: { reason: "WaitForPodScheduled", message: "waiting for pod p to be scheduled" } },
    ],
    [
      "lists all pods that wait to be scheduled",
      claimWith(),
      facts({ storageClasses: [WAIT], waitingPods: () => ["p", "q"] }),
      { do: "pending", event: { message: "waiting for pods p,q to be scheduled" } },
    ],
    [
      "provisions once a node is selected",
      claimWith({}, { annotations: { "volume.kubernetes.io/selected-node": "n" } }),
      facts({ storageClasses: [WAIT] }),
      { do: "provision" },
    ],
    ["stays Pending while the named PV is missing", claimWith({ volumeName: "x" }), facts(), { do: "pending" }],
    [
      "binds a named PV that is pre-bound to it",
      claimWith({ volumeName: "x" }),
      facts({ all: [volumeWith("x", "1Gi", { claimRef: REF })] }),
      { do: "bind" },
    ],
    [
      "rebinds a PV that lost its claimRef",
      claimWith({ volumeName: "x" }, COMPLETED),
      facts({ all: [volumeWith("x")] }),
      { do: "bind" },
    ],
    [
      "marks the claim Lost when its PV is deleted",
      claimWith({ volumeName: "x" }, COMPLETED),
      facts(),
      { do: "lost", event: { reason: "ClaimLost" } },
    ],
    [
      "marks a bound claim without volumeName Lost",
      claimWith({}, COMPLETED),
      facts(),
      {
        do: "lost",
        event: { message: "Bound claim has lost reference to PersistentVolume. Data on the volume is lost!" },
      },
    ],
    [
      "marks the claim Lost when its PV is bound to another UID",
      claimWith({ volumeName: "x" }, COMPLETED),
      facts({ all: [volumeWith("x", "1Gi", { claimRef: { ...REF, uid: "other" } })] }),
      { do: "lost", event: { reason: "ClaimMisbound" } },
    ],
  ])("%s", (_, c, f, expected) => expect(planClaim(c, f)).toMatchObject(expected));

  it("picks the newest default class, breaking ties by name", () => {
    const mark = { "storageclass.kubernetes.io/is-default-class": "true" };
    const at = (name: string, time: string): StorageClass => ({
      ...classWith(name, {}, mark),
      metadata: { name, annotations: mark, creationTimestamp: time },
    });
    expect(
      defaultClass([
        at("b", "2024-01-01T00:00:00Z"),
        at("a", "2024-01-01T00:00:00Z"),
        at("new", "2025-01-01T00:00:00Z"),
        classWith("x"),
      ])?.metadata.name,
    ).toBe("new");
    expect(defaultClass([at("b", "2024-01-01T00:00:00Z"), at("a", "2024-01-01T00:00:00Z")])?.metadata.name).toBe("a");
    expect(defaultClass([classWith("x")])).toBeUndefined();
  });

  it("indexes unbound claims by class, by volume name, or as needing a default class", () => {
    expect(waitingKeys(claimWith())).toEqual(["class:manual"]);
    expect(waitingKeys(claimWith({ volumeName: "v" }))).toEqual(["volume:v"]);
    expect(waitingKeys(claimWith({ storageClassName: undefined }))).toEqual(["class:", "no-class"]);
    expect(waitingKeys(claimWith({}, COMPLETED))).toEqual([]);
  });
});

describe("binder planning for a PV", () => {
  const bound = { claimRef: { ...REF, uid: "u" } };
  const provisioned = { annotations: { "pv.kubernetes.io/provisioned-by": "kubernetes.io/host-path" } };
  it.each<[string, PersistentVolume, PersistentVolumeClaim | undefined, object]>([
    ["marks an unclaimed PV Available", volumeWith("v"), undefined, { do: "phase", phase: "Available" }],
    [
      "marks a PV pre-bound by name Available",
      volumeWith("v", "1Gi", { claimRef: REF }),
      claimWith(),
      { do: "phase", phase: "Available" },
    ],
    ["reclaims a PV whose claim is deleted", volumeWith("v", "1Gi", bound), undefined, { do: "reclaim" }],
    [
      "reclaims a PV whose claim was recreated",
      volumeWith("v", "1Gi", bound),
      claimWith({}, { uid: "new" }),
      { do: "reclaim" },
    ],
    ["syncs a claim that has no volumeName yet", volumeWith("v", "1Gi", bound), claimWith(), { do: "sync-claim" }],
    [
      "reports a volumeMode mismatch",
      volumeWith("v", "1Gi", bound),
      claimWith({ volumeMode: "Block" }),
      {
        do: "mismatch",
        claimEvent: {
          message:
            'Cannot bind PersistentVolume "v" to requested PersistentVolumeClaim due to incompatible volumeMode.',
        },
      },
    ],
    [
      "marks the PV Bound when the claim refers back to it",
      volumeWith("v", "1Gi", bound),
      claimWith({ volumeName: "v" }),
      { do: "phase", phase: "Bound" },
    ],
    [
      "unbinds a PV whose claim is bound elsewhere",
      volumeWith("v", "1Gi", bound),
      claimWith({ volumeName: "w" }),
      { do: "unbind" },
    ],
    [
      "reclaims a provisioned PV whose claim is bound elsewhere",
      volumeWith("v", "1Gi", { ...bound, persistentVolumeReclaimPolicy: "Delete" }, provisioned),
      claimWith({ volumeName: "w" }),
      { do: "reclaim" },
    ],
  ])("%s", (_, v, c, expected) => expect(planVolume(v, c)).toMatchObject(expected));

  it("treats a PV as released when its claim is deleted or bound elsewhere", () => {
    expect(
      [
        undefined,
        claimWith({}, { uid: "x" }),
        claimWith({ volumeName: "w" }),
        claimWith({ volumeName: "v" }),
        claimWith(),
      ].map((c) => isVolumeReleased(volumeWith("v", "1Gi", bound), c)),
    ).toEqual([true, true, true, false, false]);
    expect(isVolumeReleased(volumeWith("v", "1Gi", { claimRef: REF }), undefined)).toBe(false);
  });

  it.each<[string, string | undefined, string, string[], string[] | undefined]>([
    [
      "adds the deletion finalizer to an in-tree PV with Delete",
      "kubernetes.io/host-path",
      "Delete",
      [],
      ["kubernetes.io/pv-controller"],
    ],
    [
      "removes the deletion finalizer with Retain",
      "kubernetes.io/host-path",
      "Retain",
      ["kubernetes.io/pv-controller", "x"],
      ["x"],
    ],
    [
      "keeps an existing deletion finalizer",
      "kubernetes.io/host-path",
      "Delete",
      ["kubernetes.io/pv-controller"],
      undefined,
    ],
    [
      "removes the in-tree finalizer from a migrated PV",
      "kubernetes.io/aws-ebs",
      "Delete",
      ["kubernetes.io/pv-controller"],
      [],
    ],
    ["adds no finalizer to a static PV", undefined, "Delete", [], undefined],
    ["adds no finalizer to an externally provisioned PV", "csi.example.com", "Delete", [], undefined],
  ])("%s", (_, by, policy, now, next) => {
    const metadata = { finalizers: now, ...(by && { annotations: { "pv.kubernetes.io/provisioned-by": by } }) };
    expect(deletionFinalizers(volumeWith("v", "1Gi", { persistentVolumeReclaimPolicy: policy }, metadata))).toEqual(
      next,
    );
  });

  it("keeps the migrated-to annotation in line with the provisioner", () => {
    const of = (annotations: Record<string, string>) => migrationAnnotations({ metadata: { annotations } }, "volume");
    expect(of({ "pv.kubernetes.io/provisioned-by": "kubernetes.io/aws-ebs" })).toHaveProperty(
      ["pv.kubernetes.io/migrated-to"],
      "ebs.csi.aws.com",
    );
    expect(
      of({
        "pv.kubernetes.io/provisioned-by": "kubernetes.io/aws-ebs",
        "pv.kubernetes.io/migrated-to": "ebs.csi.aws.com",
      }),
    ).toBeUndefined();
    expect(of({ "pv.kubernetes.io/provisioned-by": "x", "pv.kubernetes.io/migrated-to": "y" })).toEqual({
      "pv.kubernetes.io/provisioned-by": "x",
    });
  });
});

describe("PVC and PV protection", () => {
  const deleted = { deletionTimestamp: "2024-01-01T00:00:00Z", finalizers: ["kubernetes.io/pvc-protection"] };
  const user = (spec: object, metadata: object = {}, status: object = {}) =>
    ({
      ...pod("p", spec),
      metadata: { name: "p", namespace: "default", uid: "p", ...metadata },
      status,
    }) as unknown as Pod;
  const ephemeral = { nodeName: "n", volumes: [{ name: "x", ephemeral: {} }] };
  const owned = {
    ...deleted,
    name: "p-x",
    ownerReferences: [{ apiVersion: "v1", kind: "Pod", name: "p", uid: "p", controller: true }],
  };
  it.each<[string, object, Pod[], string]>([
    ["adds the finalizer to a new PVC", {}, [], "add"],
    ["keeps the finalizer of a live PVC", { finalizers: ["kubernetes.io/pvc-protection"] }, [], "leave"],
    ["releases an unused terminating PVC", deleted, [], "remove"],
    ["releases a PVC used only by an unscheduled pod", deleted, [user(withClaim("c"))], "remove"],
    ["protects a PVC used by a scheduled pod", deleted, [user(withClaim("c", { nodeName: "n" }))], "leave"],
    [
      "protects a PVC used by a finished pod",
      deleted,
      [user(withClaim("c", { nodeName: "n" }), {}, { phase: "Succeeded" })],
      "leave",
    ],
    ["protects the ephemeral PVC of a running pod", owned, [user(ephemeral)], "leave"],
    [
      "releases the ephemeral PVC of a shut-down pod",
      owned,
      [user(ephemeral, { deletionTimestamp: "2024-01-01T00:00:00Z", deletionGracePeriodSeconds: 0 })],
      "remove",
    ],
    [
      "releases a PVC that only has an ephemeral volume's name",
      { ...owned, ownerReferences: [] },
      [user(ephemeral)],
      "remove",
    ],
  ])("%s", (_, metadata, pods, expected) => expect(planClaimProtection(claimWith({}, metadata), pods)).toBe(expected));

  it.each([
    ["Bound", "leave"],
    ["Released", "remove"],
    ["Available", "remove"],
  ])("decides for a terminating %s PV to %s the finalizer", (phase, expected) =>
    expect(
      planVolumeProtection(
        volumeWith(
          "v",
          "1Gi",
          {},
          { deletionTimestamp: "2024-01-01T00:00:00Z", finalizers: ["kubernetes.io/pv-protection"] },
          phase,
        ),
      ),
    ).toBe(expected),
  );
});

describe("simulated storage drivers", () => {
  const zoned = node("n1", { labels: { "topology.kubernetes.io/zone": "z1", "topology.gke.io/zone": "z1" } });
  const request = (provisioner: string, size = "1500M") => ({
    claim: claimWith(
      { resources: { requests: { storage: size } } },
      { annotations: { "volume.kubernetes.io/selected-node": "n1" } },
    ),
    storageClass: storageClass("s", provisioner) as StorageClass,
    name: "pvc-u",
    node: zoned as never,
  });
  it("provisions with each driver's volume source, size rounding and topology", () => {
    expect(findDriverModel("ebs.csi.aws.com")?.provision(request("ebs.csi.aws.com"))).toMatchObject({
      capacity: "2Gi",
      source: { csi: { driver: "ebs.csi.aws.com", fsType: "ext4" } },
      topology: [{ key: "topology.kubernetes.io/zone", operator: "In", values: ["z1"] }],
    });
    expect(findDriverModel("pd.csi.storage.gke.io")?.provision(request("pd.csi.storage.gke.io"))).toMatchObject({
      source: { csi: { volumeHandle: "projects/mockube/zones/z1/disks/pvc-u" } },
      topology: [{ key: "topology.gke.io/zone" }],
    });
    expect(findDriverModel("rancher.io/local-path")?.provision(request("rancher.io/local-path"))).toMatchObject({
      capacity: "1500M",
      source: { hostPath: { path: "/opt/local-path-provisioner/pvc-u_default_c", type: "DirectoryOrCreate" } },
      topology: [{ key: "kubernetes.io/hostname", values: ["n1"] }],
    });
    expect(findDriverModel("k8s.io/minikube-hostpath")?.provision(request("k8s.io/minikube-hostpath")).source).toEqual({
      hostPath: { path: "/tmp/hostpath-provisioner/default/c", type: "" },
    });
    expect(findDriverModel("csi.example.com")).toBeUndefined();
  });

  it.each([
    ["rancher.io/local-path", "NodePath only supports ReadWriteOnce and ReadWriteOncePod (1.22+) access modes"],
    [
      "rbd.csi.ceph.com",
      "rpc error: code = InvalidArgument desc = multi node access modes are only supported on rbd `block` type volumes",
    ],
    [
      "pd.csi.storage.gke.io",
      "rpc error: code = InvalidArgument desc = VolumeCapabilities is invalid: specified multi writer with mount access type",
    ],
  ])("rejects a ReadWriteMany filesystem on %s", (name, message) => {
    const model = findDriverModel(name);
    const { claim, ...others } = request(name);
    const shared = { ...claim, spec: { ...claim.spec, accessModes: ["ReadWriteMany"] } };
    expect(() => model?.provision({ ...others, claim: shared })).toThrow(message);
  });

  const drivers = createSimulatedDrivers(createDirectories("/nowhere"));
  it("provisions only annotated unbound claims, and with WaitForFirstConsumer only after node selection", () => {
    const asked = { "volume.kubernetes.io/storage-provisioner": "ebs.csi.aws.com" };
    const wait = storageClass("s", "ebs.csi.aws.com", { volumeBindingMode: "WaitForFirstConsumer" }) as StorageClass;
    expect(driverForClaim(drivers, claimWith(), classWith("s"))).toBeUndefined();
    expect(driverForClaim(drivers, claimWith({}, { annotations: asked }), classWith("s"))?.name).toBe(
      "ebs.csi.aws.com",
    );
    expect(driverForClaim(drivers, claimWith({}, { annotations: asked }), wait)).toBeUndefined();
    expect(
      driverForClaim(
        drivers,
        claimWith({}, { annotations: { ...asked, "volume.kubernetes.io/selected-node": "n" } }),
        wait,
      )?.name,
    ).toBe("ebs.csi.aws.com");
    expect(
      driverForClaim(drivers, claimWith({ volumeName: "v" }, { annotations: asked }), classWith("s")),
    ).toBeUndefined();
  });

  it.each([
    ["eks", undefined],
    ["gke", "standard-rwo"],
    ["aks", "default"],
    ["kind", "standard"],
    ["minikube", "standard"],
    ["k3s", "local-path"],
    ["none", undefined],
  ] as const)("has a driver for every class of %s, whose default class is %s", (environment, expected) => {
    const classes = storageClassesFor(environment);
    expect(defaultClass(classes)?.metadata.name).toBe(expected);
    const migrated: Record<string, string> = {
      "kubernetes.io/aws-ebs": "ebs.csi.aws.com",
      "kubernetes.io/gce-pd": "pd.csi.storage.gke.io",
    };
    for (const c of classes)
      expect(findDriverModel(migrated[c.provisioner] ?? c.provisioner), c.provisioner).toBeDefined();
  });

  it("defines the gp2 class as EKS does", () => {
    const [gp2] = storageClassesFor("eks");
    expect(gp2).toMatchObject({
      provisioner: "kubernetes.io/aws-ebs",
      parameters: { fsType: "ext4", type: "gp2" },
      reclaimPolicy: "Delete",
      volumeBindingMode: "WaitForFirstConsumer",
    });
    expect(gp2.metadata.annotations).toEqual({
      "kubectl.kubernetes.io/last-applied-configuration":
        '{"apiVersion":"storage.k8s.io/v1","kind":"StorageClass","metadata":{"annotations":{},"name":"gp2"},"parameters":{"fsType":"ext4","type":"gp2"},"provisioner":"kubernetes.io/aws-ebs","volumeBindingMode":"WaitForFirstConsumer"}\n',
    });
  });
});
