/** What the history keeps of a volume. It outlives the pods, the workload, the claim and the volume itself. */
import { isKind } from "../../api/kinds/conventions.js";
import type { PersistentVolume } from "../../api/kinds/schema/api/core.v1.js";
import { PERSISTENT_VOLUME_CLAIMS, PERSISTENT_VOLUMES, PODS, type Pod } from "../../client/api.js";
import type { NamedObject } from "../../client/component/journal.js";
import { controllerOf } from "../../client/helpers/pod-template.js";
import { isPodActive } from "../../client/helpers/pod-util.js";
import type { Informers } from "../../client/index.js";
import { claimNames, ordinalOf, startOrdinal } from "../../controllers/statefulset/identity.js";
import { claimKeysOf, PODS_BY_CLAIM } from "../../controllers/volume/api.js";
import { type HelmInstallation, installationOf } from "../helm-records.js";
import { timeOf } from "../signs/sign.js";
import { type CheckSubject, templateOf } from "../workloads.js";
import { type DataCredential, digestOf } from "./credentials.js";
import type { ClaimMount } from "./mounts.js";

/** The workload whose pod had a mount. */
export interface MountUser {
  readonly ref: NamedObject;
  readonly uid: string | undefined;
  readonly createdAt: number;
  /** The UID of the workload's controller, such as a custom resource. */
  readonly ownerUid: string | undefined;
  readonly podLabels: Readonly<Record<string, string>>;
  readonly specDigest: string;
  readonly installation: HelmInstallation | undefined;
  /** Set if the claim is from a StatefulSet's template. */
  readonly replica?: { readonly ordinal: number; readonly firstOrdinal: number };
}

export interface MountRecord extends ClaimMount {
  readonly user: MountUser;
  /** The resourceVersion at which a pod first ran with this mount. It orders the records. */
  readonly since: number;
}

/**
 * - `helm`: an upgrade or rollback has dropped the claim.
 * - `owner`: the garbage collector has deleted it with its owner.
 * - `client`: it was deleted together with a change of its workload, as by `kubectl apply --prune`.
 * - `cleanup`: it was deleted well after that change.
 */
export type ClaimDeletion =
  | { readonly by: "helm"; readonly release: string; readonly revision: number }
  | { readonly by: "owner"; readonly kind: string; readonly name: string }
  | { readonly by: "client" | "cleanup" };

export interface VolumeRecord {
  /** The name of the PersistentVolume. */
  readonly name: string;
  /** The Helm revision in which a pod first ran on the volume. */
  readonly firstRevisionUid: string | undefined;
  /** Each distinct writable mount that a running pod has had. */
  readonly mounts: readonly MountRecord[];
  /** What the first ready pod on the volume had read. */
  readonly credentials?: readonly DataCredential[] | undefined;
  readonly deletion?: ClaimDeletion & { readonly erasesVolume: boolean };
}

/** A credential that a Helm hook has read, if upgrades do not run that hook again. */
export interface HookRecord extends DataCredential {
  readonly hook: NamedObject;
  readonly installation: HelmInstallation;
}

/** Identifies the storage itself, because a claim's name can be reused, and a static volume can be declared again. */
export function storageIdOf({ metadata, spec }: PersistentVolume): string {
  const source = spec?.csi?.volumeHandle ?? spec?.nfs ?? spec?.local?.path ?? spec?.hostPath?.path ?? metadata.uid;
  const node = spec?.csi ? undefined : spec?.nodeAffinity;
  return digestOf(JSON.stringify([source, node]));
}

export function findVolumeOf(informers: Informers, namespace: string, claim: string): PersistentVolume | undefined {
  const name = informers.informer(PERSISTENT_VOLUME_CLAIMS).get(namespace, claim)?.spec.volumeName;
  return name ? informers.informer(PERSISTENT_VOLUMES).get("", name) : undefined;
}

export function findStorageId(informers: Informers, namespace: string, claim: string): string | undefined {
  const volume = findVolumeOf(informers, namespace, claim);
  return volume && storageIdOf(volume);
}

/** Jobs and other pods that are meant to end leave their volumes as a matter of course. */
export const isLongRunning = ({ spec }: Pod): boolean => (spec.restartPolicy ?? "Always") === "Always";

export function listPodsUsing(informers: Informers, namespace: string, claim: string): Pod[] {
  const pods = informers.informer(PODS);
  pods.addIndex(PODS_BY_CLAIM, claimKeysOf);
  return pods.byIndex(PODS_BY_CLAIM, `${namespace}/${claim}`).filter((pod) => isPodActive(pod) && isLongRunning(pod));
}

/** Leaves out what `kubectl scale` and `kubectl rollout restart` change. */
export const specDigestOf = (workload: CheckSubject): string =>
  digestOf(JSON.stringify({ ...workload.object.spec, replicas: undefined, template: templateOf(workload)?.spec }));

export function describeUser(informers: Informers, workload: CheckSubject, pod: Pod, claim: string): MountUser {
  const { ref, object } = workload;
  return {
    ref,
    uid: object.metadata.uid,
    createdAt: timeOf(object.metadata.creationTimestamp),
    ownerUid: controllerOf(object)?.uid,
    podLabels: templateOf(workload)?.metadata?.labels ?? {},
    specDigest: specDigestOf(workload),
    installation: installationOf(informers, object),
    ...(isKind(object, "StatefulSet", ref.kind) &&
      claimNames(object, ordinalOf(pod)).includes(claim) && {
        replica: { ordinal: ordinalOf(pod), firstOrdinal: startOrdinal(object) },
      }),
  };
}
