/** Adapts recorded objects that depend on a driver, a server or nodes which the rehearsal lacks. Pure. */
import { isKind } from "../../../api/kinds/conventions.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import type { PersistentVolume, PersistentVolumeClaim, Service } from "../../../api/kinds/schema/api/core.v1.js";
import type { StorageClass } from "../../../api/kinds/schema/api/storage.v1.js";
import { PROVISIONED_BY } from "../../../client/disks/disk-identity.js";
import { translateToCsi } from "../../../client/helpers/attachable-volumes.js";
import { isBuiltInKind, isCrd } from "../../../cluster/manifests/order.js";
import type { ManifestObject } from "../../../cluster/manifests/read.js";
import { findDriverModel } from "../../../controllers/volume/driver/models.js";
import { subjectOf, templateOf, WORKLOADS } from "../../../diagnosis/objects/workloads.js";
import { erasesWhenReleased } from "../../../diagnosis/storage/fate.js";

/** The models of both have no topology, accept every access mode and size, and let volumes grow. */
const DISK_DRIVER = "driver.longhorn.io";
const SHARED_DRIVER = "efs.csi.aws.com";
const NO_PROVISIONER = "kubernetes.io/no-provisioner";

/** Without this object, a volume of the driver would have to be attached to one node. */
export const SHARED_DRIVER_OBJECT: ManifestObject = {
  object: Object.assign(
    { apiVersion: "storage.k8s.io/v1", kind: "CSIDriver", metadata: { name: SHARED_DRIVER } },
    { spec: { attachRequired: false } },
  ),
  source: "",
  exported: {},
  isOptional: true,
};

/** A rollout waits for ever for a disk that is attached to another node. That is only assumed of a driver that is known for it. */
function chooseDriver(recorded: string | undefined): string {
  const model = findDriverModel(recorded);
  return model?.requiresAttach && !model.isOnOneNode ? DISK_DRIVER : SHARED_DRIVER;
}

/** Keeps what decides who gets the volume, and whether it is erased. */
function withStandInDisk(volume: PersistentVolume): PersistentVolume {
  const { apiVersion, kind, metadata, spec } = volume;
  const { name = "", labels } = metadata;
  const { accessModes, capacity, claimRef, storageClassName, volumeMode, volumeAttributesClassName } = spec;
  const driver = chooseDriver(translateToCsi(volume)?.driver);
  const isErased = erasesWhenReleased(volume);
  return {
    apiVersion,
    kind,
    metadata: { name, labels, annotations: isErased ? { [PROVISIONED_BY]: driver } : undefined },
    spec: {
      accessModes,
      capacity,
      claimRef,
      storageClassName,
      volumeMode,
      volumeAttributesClassName,
      persistentVolumeReclaimPolicy: isErased ? "Delete" : "Retain",
      csi: { driver, volumeHandle: name },
    },
  };
}

/** Returns a volume that the driver of `SHARED_DRIVER_OBJECT` seems to have created, and erases if its policy says so. */
export const asProvisioned = (volume: PersistentVolume): PersistentVolume =>
  withStandInDisk({ ...volume, metadata: { ...volume.metadata, annotations: { [PROVISIONED_BY]: SHARED_DRIVER } } });

function withStandInDriver(storageClass: StorageClass): StorageClass {
  const { parameters, allowedTopologies, ...rest } = storageClass;
  return {
    ...rest,
    provisioner: rest.provisioner === NO_PROVISIONER ? NO_PROVISIONER : chooseDriver(rest.provisioner),
  };
}

function adaptObject(object: ApiObject): ApiObject {
  if (isBuiltInKind(object, /^PersistentVolume$/)) return withStandInDisk(object as PersistentVolume);
  if (isBuiltInKind(object, /^StorageClass$/)) return withStandInDriver(object as StorageClass);
  return isCrd(object) ? Object.assign({ ...object }, { spec: { ...object.spec, conversion: undefined } }) : object;
}

/** This is not for an object that the path defines, whose update would then be judged by the wrong fields. */
export const adaptSurrounding = (item: ManifestObject): ManifestObject => ({
  ...item,
  object: adaptObject(item.object),
});

/** Returns a volume for each bound claim that has none among `items`. Its policy is Delete, which is the default of a class. */
export function inventVolumes(items: readonly ManifestObject[]): ManifestObject[] {
  const volumes = items.filter(({ object }) => object.kind === "PersistentVolume");
  const known = new Set(volumes.map(({ object }) => object.metadata.name));
  return items.flatMap(({ object, source }) => {
    if (object.kind !== "PersistentVolumeClaim") return [];
    const { metadata, spec } = object as PersistentVolumeClaim;
    if (!spec?.volumeName || known.has(spec.volumeName)) return [];
    const volume = asProvisioned({
      apiVersion: "v1",
      kind: "PersistentVolume",
      metadata: { name: spec.volumeName },
      spec: {
        accessModes: spec.accessModes,
        capacity: spec.resources?.requests,
        claimRef: { namespace: metadata.namespace, name: metadata.name },
        storageClassName: spec.storageClassName,
        volumeMode: spec.volumeMode,
        volumeAttributesClassName: spec.volumeAttributesClassName,
        persistentVolumeReclaimPolicy: "Delete",
      },
    });
    return { object: volume, source, exported: {} };
  });
}

function selectsWorkload({ metadata, spec }: Service, { object }: ManifestObject): boolean {
  if (!WORKLOADS.has(object.kind ?? "") || object.metadata.namespace !== metadata.namespace) return false;
  const labels = templateOf(subjectOf(object.kind ?? "", object))?.metadata?.labels ?? {};
  return Object.entries(spec.selector ?? {}).every(([key, value]) => labels[key] === value);
}

/** Returns a placeholder for each Service of a workload that is not loaded, so that the path's clients can connect. */
export function inventBackends(
  surroundings: readonly ManifestObject[],
  own: readonly ManifestObject[],
): ManifestObject[] {
  return surroundings.flatMap(({ object, source }, i) => {
    if (!isKind(object, "Service") || !object.spec?.selector) return [];
    if (own.some((item) => selectsWorkload(object, item))) return [];
    const targets = (object.spec.ports ?? []).map(({ port, targetPort = port, protocol }) =>
      typeof targetPort === "string"
        ? { name: targetPort, containerPort: port, protocol }
        : { containerPort: targetPort, protocol },
    );
    const ports = [
      ...Map.groupBy(targets, ({ name, containerPort, protocol }) => name ?? `${containerPort}/${protocol}`).values(),
    ];
    const pod = {
      apiVersion: "v1",
      kind: "Pod",
      metadata: {
        name: `stand-in-${i}`,
        namespace: object.metadata.namespace,
        labels: object.spec.selector,
        annotations: { "simulate.mockube.dev/containers": "opaque" },
      },
      spec: { containers: [{ name: "stand-in", image: "stand-in", ports: ports.map(([first]) => first) }] },
    };
    return { object: pod, source, exported: {}, isOptional: true };
  });
}
