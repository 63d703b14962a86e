/** Finds the workload that has taken the place of a mount's workload. Without a successor, the app was uninstalled. */

import { isKind } from "../../api/kinds/conventions.js";
import { controllerOf } from "../../client/helpers/pod-template.js";
import type { Informers } from "../../client/index.js";
import { isOrdinalInRange, replicasOf, startOrdinal } from "../../controllers/statefulset/identity.js";
import { toAbsolute } from "../containers/server-directory.js";
import { timeOf } from "../objects/fields.js";
import {
  findRemoval,
  type HelmRevision,
  includesObject,
  isSameInstallation,
  releaseNameOf,
} from "../objects/helm-records.js";
import { type CheckSubject, findWorkload, listTopObjects, templateOf, WORKLOADS } from "../objects/workloads.js";
import { type MountRecord, type MountUser, programOf, type VolumeRecord } from "../records/volumes/records.js";

export interface Succession {
  /** Absent if an upgrade has removed the workload, and added nothing like it. */
  readonly workload?: CheckSubject | undefined;
  /** The Helm revision that has removed the old workload. */
  readonly removal?: HelmRevision;
  /** Set if the two workloads only resemble each other, and may be different apps. */
  readonly isUncertain?: boolean;
}

const CONTROLLER_KINDS = ["StatefulSet", "Deployment", "DaemonSet", "ReplicaSet", "ReplicationController"];
/** The labels with which charts and operators name an installation. */
const INSTANCE_LABELS = ["app.kubernetes.io/instance", "release"];
const APP_LABELS = ["app.kubernetes.io/name", "app"];
const COMPONENT_LABELS = ["app.kubernetes.io/component", "component"];

/** Returns no workload that is being deleted. */
export function findLiveWorkload(informers: Informers, kind: string, namespace: string, name: string): CheckSubject[] {
  const workload = findWorkload(informers, { kind, namespace, name });
  return workload && !workload.object.metadata.deletionTimestamp ? [workload] : [];
}

export const listControllers = (informers: Informers, namespace: string): CheckSubject[] =>
  [...WORKLOADS]
    .filter(([kind]) => CONTROLLER_KINDS.includes(kind))
    .flatMap(([kind, resource]) => listTopObjects(informers, kind, resource, namespace));

const containersOf = (workload: CheckSubject) => templateOf(workload)?.spec?.containers ?? [];
const hasContainer = (workload: CheckSubject, old: MountRecord): boolean =>
  containersOf(workload).some(({ name }) => name === old.container);
const hasProgram = (workload: CheckSubject, old: MountRecord): boolean =>
  old.program ? containersOf(workload).map(programOf).includes(old.program) : hasContainer(workload, old);
const hasMountPath = (workload: CheckSubject, old: MountRecord): boolean =>
  containersOf(workload).some(({ volumeMounts }) =>
    volumeMounts?.some(({ mountPath }) => toAbsolute(mountPath) === old.path),
  );

/** Without a record of the upgrade, only labels, owners and names relate a new workload to the old workload. */
function findRenamed(candidates: readonly CheckSubject[], old: MountRecord): Succession | undefined {
  const { ref, createdAt, ownerUid, podLabels } = old.user;
  const ageDifference = ({ object }: CheckSubject): number => timeOf(object.metadata.creationTimestamp) - createdAt;
  const hasLabel = (workload: CheckSubject, key: string): boolean =>
    key in podLabels && templateOf(workload)?.metadata?.labels?.[key] === podLabels[key];

  const twin = candidates.find(
    (other) => ageDifference(other) >= 0 && Object.keys(podLabels).every((key) => hasLabel(other, key)),
  );
  if (twin) return { workload: twin };
  const newer = candidates.filter((other) => ageDifference(other) > 0);
  const isOtherIn = (workload: CheckSubject, keys: readonly string[]): boolean =>
    keys.some((key) => key in podLabels && templateOf(workload)?.metadata?.labels?.[key] && !hasLabel(workload, key));
  const isSameApp = (other: CheckSubject): boolean => APP_LABELS.some((key) => hasLabel(other, key));
  const isSameInstance = (other: CheckSubject): boolean =>
    (ownerUid && controllerOf(other.object)?.uid === ownerUid) || INSTANCE_LABELS.some((key) => hasLabel(other, key));

  // The components of an installation share its labels, and often the path /data, so two further signs must agree.
  const related = newer
    .filter(isSameInstance)
    .find((other) =>
      hasProgram(other, old)
        ? isSameApp(other) || !isOtherIn(other, APP_LABELS)
        : isSameApp(other) && !isOtherIn(other, COMPONENT_LABELS),
    );
  if (related) return { workload: related };
  const hasSimilarName = (other: CheckSubject): boolean =>
    other.ref.name.includes(ref.name) || ref.name.includes(other.ref.name);
  // Many apps share an image and a part of their name.
  const similar = newer
    .filter((other) => hasProgram(other, old))
    .find(
      (other) =>
        isSameInstance(other) ||
        isSameApp(other) ||
        (hasSimilarName(other) && (hasMountPath(other, old) || !isOtherIn(other, APP_LABELS))),
    );
  return similar && { workload: similar, isUncertain: true };
}

/** `controllers` are the namespace's workloads, from `listControllers`. */
export function findSuccessor(
  informers: Informers,
  old: MountRecord,
  controllers: readonly CheckSubject[],
): Succession | undefined {
  const { ref, installation } = old.user;
  const { namespace = "", name } = ref;
  const [same] = findLiveWorkload(informers, ref.kind, namespace, name);
  if (same || ref.kind === "Pod") return same && { workload: same };

  const [namesake] = CONTROLLER_KINDS.flatMap((kind) => findLiveWorkload(informers, kind, namespace, name));
  const selectSimilar = (workloads: readonly CheckSubject[]): CheckSubject[] => [
    ...workloads.filter((other) => hasMountPath(other, old)),
    ...workloads.filter((other) => hasContainer(other, old)),
  ];
  const removal =
    installation && isSameInstallation(informers, installation) && findRemoval(informers, installation, ref);
  if (!removal) return namesake ? { workload: namesake } : findRenamed(selectSimilar(controllers), old);
  const added = controllers.filter(
    (other) => releaseNameOf(other.object) === installation.name && !includesObject(removal.previous, other.ref),
  );
  return { workload: namesake ?? selectSimilar(added).at(0), removal: removal.revision };
}

/** Whether a StatefulSet has given up a replica, as opposed to moving it to another ordinal. */
export function wasScaledDown(
  { replica, uid }: MountUser,
  { ref, object: set }: CheckSubject,
  volumes: ReadonlyMap<string, VolumeRecord>,
): boolean {
  if (!replica || !isKind(set, "StatefulSet", ref.kind) || set.metadata.uid !== uid) return false;
  if (replica.ordinal >= startOrdinal(set))
    return startOrdinal(set) >= replica.firstOrdinal && !isOrdinalInRange(set, replica.ordinal);
  // A higher first ordinal is a scale-down from below if the last replica ran before the change too.
  const last = startOrdinal(set) + replicasOf(set) - 1;
  const wasLastReplica = ({ user }: MountRecord): boolean =>
    user.uid === uid && user.replica?.ordinal === last && user.replica.firstOrdinal <= replica.ordinal;
  return [...volumes.values()].some(({ mounts }) => mounts.some(wasLastReplica));
}
