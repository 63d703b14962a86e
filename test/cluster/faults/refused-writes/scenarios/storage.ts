import type { Scenario, Step } from "../player.js";
import { create, define, patch, pod, remove } from "../steps.js";

const DRIVER = "ebs.csi.aws.com";
const SNAPSHOTS = "snapshot.storage.k8s.io";
const CLAIM_SPEC = "storageClassName: disk, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}";

const storageClass = (provisioner: string, mode = "Immediate"): Step =>
  create(
    "storage.k8s.io/v1 StorageClass disk",
    `provisioner: ${provisioner}, volumeBindingMode: ${mode}, allowVolumeExpansion: true`,
  );
const claim = (name: string, spec = ""): Step =>
  create(`v1 PersistentVolumeClaim ${name}`, `spec: {${CLAIM_SPEC}, ${spec}}`);
const mount = (source: string): Step =>
  pod("web", {
    spec: `volumes: [{name: data, ${source}}]`,
    container: "volumeMounts: [{name: data, mountPath: /data}]",
  });

export const STORAGE_SCENARIOS: readonly Scenario[] = [
  {
    name: "a CSI volume",
    components: [
      "persistentvolume",
      "attachdetach",
      "kubelet",
      "default-scheduler",
      "volumeattributesclass-protection-controller",
    ],
    options: { environment: "eks" },
    setup: [
      storageClass(DRIVER, "WaitForFirstConsumer"),
      create("storage.k8s.io/v1 VolumeAttributesClass fast", `driverName: ${DRIVER}, parameters: {iops: '4000'}`),
      claim("data"),
    ],
    steps: {
      mount: mount("persistentVolumeClaim: {claimName: data}"),
      expand: patch("pvc/data", "spec: {resources: {requests: {storage: 2Gi}}}"),
      modify: patch("pvc/data", "spec: {volumeAttributesClassName: fast}"),
      unmount: remove("pod/web"),
      delete: remove("pvc/data"),
      "delete the attributes": remove("volumeattributesclass/fast"),
    },
  },
  {
    name: "a volume snapshot",
    components: ["persistentvolume"],
    options: { environment: "eks" },
    setup: [
      define(SNAPSHOTS, "VolumeSnapshotClass", "volumesnapshotclasses", "Cluster"),
      define(SNAPSHOTS, "VolumeSnapshotContent", "volumesnapshotcontents", "Cluster"),
      define(SNAPSHOTS, "VolumeSnapshot", "volumesnapshots", "Namespaced"),
      create(`${SNAPSHOTS}/v1 VolumeSnapshotClass disk`, `driver: ${DRIVER}, deletionPolicy: Delete`),
      storageClass(DRIVER),
      claim("data"),
    ],
    steps: {
      create: create(
        `${SNAPSHOTS}/v1 VolumeSnapshot backup`,
        "spec: {volumeSnapshotClassName: disk, source: {persistentVolumeClaimName: data}}",
      ),
      delete: remove("volumesnapshot/backup"),
    },
  },
  {
    name: "a cloned volume",
    components: ["persistentvolume"],
    options: { environment: "gke" },
    setup: [storageClass("pd.csi.storage.gke.io"), claim("data")],
    steps: { clone: claim("copy", "dataSource: {kind: PersistentVolumeClaim, name: data}") },
  },
  {
    name: "an ephemeral volume of the in-tree provisioner",
    components: ["persistentvolume"],
    setup: [storageClass("kubernetes.io/host-path")],
    steps: { create: mount(`ephemeral: {volumeClaimTemplate: {spec: {${CLAIM_SPEC}}}}`), delete: remove("pod/web") },
  },
  {
    name: "a static volume",
    components: ["persistentvolume", "default-scheduler"],
    setup: [storageClass("kubernetes.io/no-provisioner", "WaitForFirstConsumer"), claim("data")],
    steps: {
      create: create(
        "v1 PersistentVolume disk",
        "spec: {storageClassName: disk, accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}, hostPath: {path: /data}}",
      ),
      bind: mount("persistentVolumeClaim: {claimName: data}"),
    },
  },
];
