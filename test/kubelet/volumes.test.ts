import { describe, expect, it } from "vitest";
import type { ResourceRef } from "../../client/client.js";
import type { Fixture } from "../support/fixture.js";
import type { FakeControlPlane } from "./fake-control-plane.js";
import { onePod, PODS, statusOf } from "./one-pod.js";

const ref = (resource: string): ResourceRef => ({ group: "", version: "v1", resource });
const [CLAIMS, VOLUMES, CONFIG_MAPS, SECRETS] = [
  "persistentvolumeclaims",
  "persistentvolumes",
  "configmaps",
  "secrets",
].map(ref);

const mounting = (...names: string[]): object => ({
  name: "c",
  image: "i:1",
  volumeMounts: names.map((name) => ({ name, mountPath: `/${name}` })),
});
const claimed = (name: string): object => ({ name, persistentVolumeClaim: { claimName: `${name}-claim` } });
const run = (spec: object): Promise<FakeControlPlane> => onePod("instant", spec, { uid: "pod" });
/** The pod's warning Events, each with its count. */
const warnings = (cluster: FakeControlPlane): string[] => {
  const all = cluster.events
    .filter((e) => e.about === "Pod/p" && e.type === "Warning")
    .map((e) => `${e.reason}: ${e.message}`);
  return [...new Set(all)].map((text) => `${all.filter((t) => t === text).length} ${text}`);
};
/** A claim `d-claim` that is bound to a volume. */
async function bind(cluster: FakeControlPlane, volume: object = {}, claim: object = {}): Promise<void> {
  await cluster.add(VOLUMES, { metadata: { name: "pv" }, spec: { claimRef: { uid: "claim" }, ...volume } });
  await cluster.add(CLAIMS, {
    metadata: { name: "d-claim", namespace: "default", uid: "claim", ...claim },
    spec: { volumeName: "pv" },
    status: { phase: "Bound" },
  });
  await cluster.settle();
}
const unable = (volumes: string, why: string): string =>
  `FailedMount: Unable to attach or mount volumes: unmounted volumes=[${volumes}], unattached volumes=[], failed to process volumes=[${volumes}]: ${why}`;

describe("kubelet: unusable claims", () => {
  it("emits FailedMount for missing and unbound claims every ten seconds", async () => {
    const cluster = await run({ containers: [mounting("d", "e")], volumes: [claimed("d"), claimed("e")] });
    await cluster.add(CLAIMS, { metadata: { name: "e-claim", namespace: "default" }, status: { phase: "Pending" } });
    expect(warnings(cluster)).toEqual([]);
    await cluster.advance(20_400);
    const absent =
      'error processing PVC default/d-claim: failed to fetch PVC from API server: persistentvolumeclaims "d-claim" not found';
    expect(warnings(cluster)).toEqual([
      `3 ${unable("d e", `${absent}; error processing PVC default/e-claim: PVC is not bound`)}`,
    ]);
    expect([statusOf(cluster).phase, statusOf(cluster).containerStatuses[0].state]).toEqual([
      "Pending",
      { waiting: { reason: "ContainerCreating" } },
    ]);
  });

  it("rejects a Block volume in volumeMounts and a Filesystem volume in volumeDevices", async () => {
    const cluster = await run({ containers: [mounting("d")], volumes: [claimed("d")] });
    await bind(cluster, { volumeMode: "Block" });
    await cluster.advance(300);
    expect(warnings(cluster)).toEqual([
      `1 ${unable("d", "volume d has volumeMode Block, but is specified in volumeMounts")}`,
    ]);
    const other = await run({
      containers: [{ name: "c", image: "i:1", volumeDevices: [{ name: "d", devicePath: "/dev/x" }] }],
      volumes: [claimed("d")],
    });
    await bind(other);
    await other.advance(300);
    expect(warnings(other)).toEqual([
      `1 ${unable("d", "volume d has volumeMode Filesystem, but is specified in volumeDevices")}`,
    ]);
    expect([statusOf(cluster).phase, statusOf(other).phase]).toEqual(["Pending", "Pending"]);
  });

  it("rejects an ephemeral volume's claim that the pod does not own", async () => {
    const cluster = await run({ containers: [mounting("d")], volumes: [{ name: "d", ephemeral: {} }] });
    await bind(cluster, {}, { name: "p-d" });
    await cluster.advance(300);
    expect(warnings(cluster)).toEqual([
      `1 ${unable("d", "PVC default/p-d was not created for pod default/p (pod is not owner)")}`,
    ]);
  });

  it("rejects a PV whose claimRef has another UID", async () => {
    const cluster = await run({ containers: [mounting("d")], volumes: [claimed("d")] });
    await bind(cluster, { claimRef: { uid: "old" } });
    await cluster.advance(300);
    const why = "found PV object pv but its pv.Spec.ClaimRef.UID old does not point to claim.UID claim";
    expect(warnings(cluster)).toEqual([`1 ${unable("d", `error processing PVC default/d-claim: ${why}`)}`]);
  });

  it("starts the pod without warnings once the claim is bound", async () => {
    const cluster = await run({ containers: [mounting("d")], volumes: [claimed("d")] });
    await bind(cluster);
    await cluster.advance(60_000);
    expect([statusOf(cluster).phase, warnings(cluster)]).toEqual(["Running", []]);
  });

  it("ignores a volume that no container mounts", async () => {
    const cluster = await run({ volumes: [claimed("d"), { name: "e", configMap: { name: "absent" } }] });
    await cluster.advance(1_000);
    expect([statusOf(cluster).phase, warnings(cluster)]).toEqual(["Running", []]);
  });
});

describe("kubelet: missing volume sources", () => {
  const failed = (why: string): string => `1 FailedMount: MountVolume.SetUp failed for volume "v" : ${why}`;
  const resource = { path: "f", resourceFieldRef: { containerName: "other", resource: "limits.cpu" } };
  it.each([
    [
      "two missing sources together",
      [{ secret: { name: "a" } }, { configMap: { name: "b" } }],
      '[secret "a" not found, configmap "b" not found]',
    ],
    ["repeated missing source once", [{ secret: { name: "a" } }, { secret: { name: "a" } }], 'secret "a" not found'],
    [
      "missing source unless it is optional",
      [{ secret: { name: "a", optional: true } }, { configMap: { name: "b" } }],
      'configmap "b" not found',
    ],
    [
      "missing key and unknown container",
      [{ configMap: { name: "there", items: [{ key: "no", path: "no" }] } }, { downwardAPI: { items: [resource] } }],
      "[configmap references non-existent config key: no, container other not found]",
    ],
  ])("reports a projected volume's %s", async (_, sources, why) => {
    const cluster = await run({
      nodeName: undefined,
      containers: [mounting("v")],
      volumes: [{ name: "v", projected: { sources } }],
    });
    await cluster.add(CONFIG_MAPS, { metadata: { name: "there", namespace: "default" }, data: { yes: "1" } });
    await cluster.ctx.client
      .resource<Fixture>(PODS)
      .modify("default", "p", (pod) => ({ ...pod, spec: { ...pod.spec, nodeName: "node-0" } }));
    await cluster.settle();
    expect(warnings(cluster)).toEqual([failed(why)]);
  });

  it("reports a setup error and a missing claim in separate Events", async () => {
    const cluster = await run({
      containers: [mounting("v", "d")],
      volumes: [{ name: "v", downwardAPI: { items: [resource] } }, claimed("d")],
    });
    await cluster.advance(400);
    const why =
      'error processing PVC default/d-claim: failed to fetch PVC from API server: persistentvolumeclaims "d-claim" not found';
    expect(warnings(cluster)).toEqual([
      failed("container other not found"),
      `1 FailedMount: Unable to attach or mount volumes: unmounted volumes=[d v], unattached volumes=[], failed to process volumes=[d]: ${why}`,
    ]);
  });

  it.each([
    [
      "an undefined subPathExpr variable",
      {
        volumeMounts: [{ name: "v", mountPath: "/v", subPathExpr: "$(WHERE)/$$(X)/$(NAME)" }],
        env: [{ name: "NAME", value: "n" }],
      },
      "missing value for WHERE",
    ],
    [
      "a resourceFieldRef to an unknown container",
      { env: [{ name: "CPUS", valueFrom: { resourceFieldRef: { containerName: "other", resource: "limits.cpu" } } }] },
      "container other not found",
    ],
  ])("reports CreateContainerConfigError for %s", async (_title, container, message) => {
    const cluster = await run({
      containers: [{ name: "c", image: "i:1", ...container }],
      volumes: [{ name: "v", emptyDir: {} }],
    });
    expect(statusOf(cluster).containerStatuses[0].state).toEqual({
      waiting: { reason: "CreateContainerConfigError", message },
    });
  });
});

describe("a missing image pull Secret", () => {
  const text =
    "Unable to retrieve some image pull secrets (absent, gone); attempting to pull the image may not succeed.";
  it("causes a warning at every sync until it exists, but does not block the pod", async () => {
    const cluster = await run({ imagePullSecrets: [{ name: "absent" }, {}, { name: "gone" }] });
    expect([statusOf(cluster).phase, cluster.events.find((e) => e.about === "Pod/p")?.reason]).toEqual([
      "Running",
      "FailedToRetrieveImagePullSecret",
    ]);
    await cluster.advance(121_000);
    expect(warnings(cluster)).toEqual([`3 FailedToRetrieveImagePullSecret: ${text}`]);
    for (const name of ["absent", "gone"]) await cluster.add(SECRETS, { metadata: { name, namespace: "default" } });
    await cluster.advance(600_000);
    expect(warnings(cluster)).toEqual([`3 FailedToRetrieveImagePullSecret: ${text}`]);
  });
});

const drivers: ResourceRef = { group: "storage.k8s.io", version: "v1", resource: "csidrivers" };

describe("kubelet: node-specific volumes", () => {
  const failed = (why: string): string => `1 FailedMount: MountVolume.SetUp failed for volume "v" : ${why}`;
  const verdict = async (...sources: object[]): Promise<string[]> => {
    const volumes = sources.map((source, i) => ({ name: i === 0 ? "v" : `v${i}`, ...source }));
    const cluster = await run({ containers: [mounting(...volumes.map((v) => v.name))], volumes });
    return [statusOf(cluster).phase, ...warnings(cluster)];
  };
  const path = (path: string, type?: string): object => ({ hostPath: { path, type } });

  it("rejects a PV whose node affinity does not match", async () => {
    const cluster = await run({ containers: [mounting("d")], volumes: [claimed("d")] });
    const terms = [
      { matchExpressions: [{ key: "topology.kubernetes.io/zone", operator: "In", values: ["elsewhere"] }] },
    ];
    await bind(cluster, { nodeAffinity: { required: { nodeSelectorTerms: terms } } });
    expect([statusOf(cluster).phase, ...warnings(cluster)]).toEqual([
      "Pending",
      '1 FailedMount: MountVolume.NodeAffinity check failed for volume "pv" : no matching NodeSelectorTerms',
    ]);
  });

  it.each([
    ["/data", "Directory", "hostPath type check failed: /data is not a directory"],
    ["/mnt/x/f", "FileOrCreate", "open /mnt/x/f: no such file or directory"],
    ["/tmp", "File", "hostPath type check failed: /tmp is not a file"],
    ["/var/run/docker.sock", "Socket", "hostPath type check failed: /var/run/docker.sock is not a socket file"],
  ])("rejects the hostPath %s with type %s", async (at, type, why) => {
    expect(await verdict(path(at, type))).toEqual(["Pending", failed(why)]);
  });
  it.each([
    ["/data", undefined],
    ["/data", "DirectoryOrCreate"],
    ["/mnt/", "Directory"],
    ["/mnt/f", "FileOrCreate"],
    ["/var/log/pods", "Directory"],
    ["/run/containerd/containerd.sock", "Socket"],
    ["/dev/kvm", "CharDevice"],
  ])("mounts the hostPath %s with type %s", async (at, type) => {
    expect(await verdict(path(at, type))).toEqual(["Running"]);
  });
  it("keeps a created hostPath for later pods on the node", async () => {
    expect(
      await verdict(
        path("/data/a", "DirectoryOrCreate"),
        path("/data/a/f", "FileOrCreate"),
        path("/data", "Directory"),
      ),
    ).toEqual(["Running"]);
    const cluster = await run({ containers: [mounting("v")], volumes: [{ name: "v", ...path("/data/a") }] });
    await cluster.add(PODS, {
      metadata: { name: "q", namespace: "default" },
      spec: {
        nodeName: "node-0",
        containers: [mounting("v")],
        volumes: [{ name: "v", ...path("/data", "Directory") }],
      },
      status: { phase: "Pending" },
    });
    await cluster.settle();
    expect(cluster.store(PODS).get("default", "q")?.status.phase).toBe("Running");
  });

  it("rejects an inline CSI volume until its driver supports the Ephemeral mode", async () => {
    const csi = { csi: { driver: "secrets-store.csi.k8s.io" } };
    const unknown = "driver name secrets-store.csi.k8s.io not found in the list of registered CSI drivers";
    expect(await verdict(csi)).toEqual([
      "Pending",
      failed(`kubernetes.io/csi: mounter.SetUpAt failed to get CSI client: ${unknown}`),
    ]);
    const cluster = await run({ containers: [mounting("v")], volumes: [{ name: "v", ...csi }] });
    await cluster.add(drivers, {
      metadata: { name: "secrets-store.csi.k8s.io" },
      spec: { volumeLifecycleModes: ["Persistent"] },
    });
    await cluster.advance(500);
    expect(warnings(cluster)[1]).toBe(
      failed(
        'kubernetes.io/csi: mounter.SetupAt failed to check volume lifecycle mode: volume mode "Ephemeral" not supported by driver secrets-store.csi.k8s.io (only supports ["Persistent"])',
      ),
    );
    await cluster.ctx.client
      .resource<Fixture>(drivers)
      .modify("", "secrets-store.csi.k8s.io", (d) => ({ ...d, spec: { volumeLifecycleModes: ["Ephemeral"] } }));
    await cluster.advance(2_000);
    expect(statusOf(cluster).phase).toBe("Running");
  });

  it("emits two SuccessfulMountVolume Events for a block device", async () => {
    const cluster = await run({
      containers: [{ name: "c", image: "i:1", volumeDevices: [{ name: "d", devicePath: "/dev/x" }] }],
      volumes: [claimed("d")],
    });
    await cluster.add(drivers, { metadata: { name: "x" }, spec: { attachRequired: false } });
    await bind(cluster, { volumeMode: "Block", csi: { driver: "x", volumeHandle: "h" } });
    expect(cluster.events.filter((e) => e.reason === "SuccessfulMountVolume").map((e) => e.message)).toEqual([
      'MapVolume.MapPodDevice succeeded for volume "pv" globalMapPath "/var/lib/kubelet/plugins/kubernetes.io/csi/volumeDevices/pv/dev"',
      'MapVolume.MapPodDevice succeeded for volume "pv" volumeMapPath "/var/lib/kubelet/pods/pod/volumeDevices/kubernetes.io~csi"',
    ]);
  });
});

describe("an image volume", () => {
  const mounting = (reference: string): object => ({
    containers: [{ name: "c", image: "i:1", volumeMounts: [{ name: "v", mountPath: "/v" }] }],
    volumes: [
      { name: "v", image: { reference, pullPolicy: "Always" } },
      { name: "unused", image: { reference: "nginx:1.161" } },
    ],
  });
  it("is pulled before the container's image", async () => {
    const cluster = await onePod("instant", mounting("nginx:1.27"), {});
    expect(
      cluster.events
        .filter((e) => e.reason === "Pulling" || e.reason === "Pulled")
        .map((e) => e.message.replace(/ in .*/, "")),
    ).toEqual([
      'Pulling image "nginx:1.27"',
      'Successfully pulled image "nginx:1.27"',
      'Container image "i:1" already present on machine and can be accessed by the pod',
    ]);
  });
  it("causes ImagePullBackOff if its image does not exist", async () => {
    const cluster = await onePod("instant", mounting("nginx:1.161"), {});
    expect(statusOf(cluster).containerStatuses[0].state.waiting).toMatchObject({
      reason: "ImagePullBackOff",
      message: expect.stringMatching(/^Back-off pulling image "nginx:1.161": ErrImagePull: .*not found$/),
    });
  });
});
