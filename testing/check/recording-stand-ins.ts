/** Adapts recorded objects that depend on a driver, a server or nodes which the rehearsal lacks. Pure. */
import { isKind } from "../../api/kinds/conventions.js";
import type { ApiObject } from "../../api/kinds/object.js";
import type { PersistentVolume, PersistentVolumeClaim } from "../../api/kinds/schema/api/core.v1.js";
import type { StorageClass } from "../../api/kinds/schema/api/storage.v1.js";
import { PROVISIONED_BY } from "../../client/disks/disk-identity.js";
import { isCrd } from "../../cluster/manifests/order.js";
import type { ManifestObject } from "../../cluster/manifests/read.js";
import { erasesWhenReleased } from "../../diagnosis/storage/fate.js";

/** Its model has no topology, accepts every access mode and size, and lets volumes grow. */
const DRIVER = "driver.longhorn.io";
const NO_PROVISIONER = "kubernetes.io/no-provisioner";

/** Keeps what decides who gets the volume, and whether it is erased. */
function withStandInDisk(volume: PersistentVolume): PersistentVolume {
  const { apiVersion, kind, metadata, spec } = volume;
  const { name = "", labels } = metadata;
  const { accessModes, capacity, claimRef, storageClassName, volumeMode } = spec;
  const isErased = erasesWhenReleased(volume);
  return {
    apiVersion,
    kind,
    metadata: { name, labels, annotations: isErased ? { [PROVISIONED_BY]: DRIVER } : undefined },
    spec: {
      accessModes,
      capacity,
      claimRef,
      storageClassName,
      volumeMode,
      persistentVolumeReclaimPolicy: isErased ? "Delete" : "Retain",
      csi: { driver: DRIVER, volumeHandle: name },
    },
  };
}

function withStandInDriver(storageClass: StorageClass): StorageClass {
  const { parameters, allowedTopologies, ...rest } = storageClass;
  return { ...rest, provisioner: rest.provisioner === NO_PROVISIONER ? NO_PROVISIONER : DRIVER };
}

function adaptObject(object: ApiObject): ApiObject {
  if (isKind(object, "PersistentVolume")) return withStandInDisk(object);
  if (isKind(object, "StorageClass")) return withStandInDriver(object);
  return isCrd(object) ? Object.assign({ ...object }, { spec: { ...object.spec, conversion: undefined } }) : object;
}

/** This is not for an object that the path defines, whose update would then be judged by the wrong fields. */
export const adaptSurrounding = (item: ManifestObject): ManifestObject => ({ ...item, object: adaptObject(item.object) });

/** Returns a volume for each bound claim that has none among `items`. Its policy is Delete, which is the default of a class. */
export function inventVolumes(items: readonly ManifestObject[]): ManifestObject[] {
  const volumes = items.filter(({ object }) => object.kind === "PersistentVolume");
  const known = new Set(volumes.map(({ object }) => object.metadata.name));
  return items.flatMap(({ object, source }) => {
    if (object.kind !== "PersistentVolumeClaim") return [];
    const { metadata, spec } = object as PersistentVolumeClaim;
    if (!spec?.volumeName || known.has(spec.volumeName)) return [];
    const volume = withStandInDisk({
      apiVersion: "v1",
      kind: "PersistentVolume",
      metadata: { name: spec.volumeName, annotations: { [PROVISIONED_BY]: DRIVER } },
      spec: {
        accessModes: spec.accessModes,
        capacity: spec.resources?.requests,
        claimRef: { namespace: metadata.namespace, name: metadata.name },
        storageClassName: spec.storageClassName,
        volumeMode: spec.volumeMode,
        persistentVolumeReclaimPolicy: "Delete",
      },
    });
    return { object: volume, source, exported: {} };
  });
}
