// Defaulting, validation and conversion of Databases. Admission sees only v2, because the API server converts v1
// requests first.
import type { KubernetesObject, V1StorageClass } from "@kubernetes/client-node";

export interface Database extends KubernetesObject {
  spec: { replicas: number; volume: { size: string; storageClassName?: string } };
}

interface DatabaseV1 extends KubernetesObject {
  spec: { replicas: number; storage: string; storageClassName?: string };
}

/**
 * A JSON patch that pins the default StorageClass, because the default may change before the next pod gets its volume.
 */
export function defaults({ spec }: Database, classes: readonly V1StorageClass[]): object[] {
  const defaultClass = classes.find(
    ({ metadata }) => metadata?.annotations?.["storageclass.kubernetes.io/is-default-class"] === "true",
  );
  if (spec.volume.storageClassName !== undefined || !defaultClass) return [];
  return [{ op: "add", path: "/spec/volume/storageClassName", value: defaultClass.metadata?.name }];
}

/** Validates a Database. Returns the reason to reject it, if any, and warnings. */
export function check(
  { metadata, spec }: Database,
  old: Database | null,
  classes: readonly V1StorageClass[],
): { refusal?: string; warnings: string[] } {
  const { storageClassName } = spec.volume;
  if (!storageClassName)
    return { refusal: "spec.volume.storageClassName: the cluster has no default storage class", warnings: [] };
  if (!classes.some((storageClass) => storageClass.metadata?.name === storageClassName))
    return { refusal: `spec.volume.storageClassName: there is no storage class "${storageClassName}"`, warnings: [] };
  const pods = Array.from({ length: old?.spec.replicas ?? 0 }, (_, ordinal) => `${metadata?.name}-${ordinal}`);
  return {
    warnings: pods
      .slice(spec.replicas)
      .map((pod) => `the volume of pod ${pod} stays: persistentvolumeclaim/data-${pod}`),
  };
}

/** v1 has the volume's fields directly in `spec`. */
export function convert(object: Database | DatabaseV1, apiVersion: string): KubernetesObject {
  if (object.apiVersion === apiVersion) return object;
  if ("volume" in object.spec) {
    const { volume, ...spec } = object.spec;
    return {
      ...object,
      apiVersion,
      spec: { ...spec, storage: volume.size, storageClassName: volume.storageClassName },
    } as DatabaseV1;
  }
  const { storage, storageClassName, ...spec } = object.spec;
  return { ...object, apiVersion, spec: { ...spec, volume: { size: storage, storageClassName } } } as Database;
}
