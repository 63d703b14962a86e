/** Explains the garbage collector's deletions, for the report of a failed test. */
import type { ApiObject, OwnerReference } from "../../api/kinds/object.js";
import type { CollectedObject } from "../../client/explanations/collected-objects.js";

/** The dependents that built-in controllers create, by the type of their owner. */
const BUILT_IN_DEPENDENTS: Readonly<Record<string, readonly string[]>> = {
  "apps/v1/DaemonSet": ["Pod", "ControllerRevision"],
  "apps/v1/Deployment": ["ReplicaSet"],
  "apps/v1/ReplicaSet": ["Pod"],
  "apps/v1/StatefulSet": ["Pod", "ControllerRevision", "PersistentVolumeClaim"],
  "batch/v1/CronJob": ["Job"],
  "batch/v1/Job": ["Pod"],
  "v1/Endpoints": ["EndpointSlice"],
  "v1/Node": ["Lease", "CSINode", "ResourceSlice"],
  "v1/Pod": ["PersistentVolumeClaim", "ResourceClaim", "PodCertificateRequest"],
  "v1/ReplicationController": ["Pod"],
  "v1/Service": ["EndpointSlice"],
};

/** Whether the deletion of a dependent needs no explanation, like that of a deleted Job's pod. */
export const isRoutineDependent = (kind: string, ref: OwnerReference): boolean =>
  BUILT_IN_DEPENDENTS[`${ref.apiVersion}/${ref.kind}`]?.includes(kind) === true;

/**
 * Explains why the owner that `ref` names counts as missing for a dependent in `namespace`. `candidates` are all
 * objects of the owner's kind.
 */
export function explainLostOwner(
  ref: OwnerReference,
  namespace: string,
  candidates: readonly ApiObject[],
): Pick<CollectedObject, "cause" | "hasWrongReference"> {
  const owner = `${ref.kind} ${ref.name}`;
  const wrongReference = (cause: string) => ({ cause, hasWrongReference: true });
  const isInScope = ({ metadata }: ApiObject): boolean => !metadata.namespace || metadata.namespace === namespace;

  const byUid = candidates.find(({ metadata }) => metadata.uid === ref.uid);
  if (byUid && !isInScope(byUid))
    return wrongReference(
      `its owner ${owner} is in namespace ${byUid.metadata.namespace}, and owner references cannot cross namespaces`,
    );
  if (byUid && byUid.metadata.name !== ref.name)
    return wrongReference(`its owner reference names ${owner}, but has the UID of ${ref.kind} ${byUid.metadata.name}`);
  if (byUid) return { cause: `its owner ${owner} was deleted`, hasWrongReference: false };

  const byName = candidates.find((candidate) => candidate.metadata.name === ref.name && isInScope(candidate));
  if (byName)
    return wrongReference(
      `its owner reference has the UID ${ref.uid}, but ${owner} has the UID ${byName.metadata.uid}`,
    );
  return { cause: `its owner ${owner} (${ref.apiVersion}) was deleted or never existed`, hasWrongReference: false };
}
