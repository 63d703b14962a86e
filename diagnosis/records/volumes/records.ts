/** What the history keeps of a volume. It outlives the pods, the workload, the claim and the volume itself. */

import { isKind } from "../../../api/kinds/conventions.js";
import type { Container } from "../../../api/kinds/schema/api/core.v1.js";
import { baseNameOf, splitReference } from "../../../api/machinery/image-reference.js";
import type { PersistentVolume, Pod } from "../../../client/api.js";
import type { NamedObject } from "../../../client/explanations/phrase.js";
import { controllerOf } from "../../../client/helpers/pod-template.js";
import { isPodActive } from "../../../client/helpers/pod-util.js";
import type { Informers } from "../../../client/index.js";
import { claimNames, ordinalOf, startOrdinal } from "../../../controllers/statefulset/identity.js";
import type { ClaimMount } from "../../containers/claim-mounts.js";
import { type DataCredential, digestOf } from "../../containers/credentials.js";
import { timeOf } from "../../objects/fields.js";
import { type HelmInstallation, installationOf } from "../../objects/helm-records.js";
import { podsUsingClaim } from "../../objects/volumes.js";
import { type CheckSubject, templateOf } from "../../objects/workloads.js";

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
  /** The UID of that pod. Absent in a record from mockube 2.0 or earlier. */
  readonly firstPodUid?: string | undefined;
  /** From `programOf`. Absent in a record from mockube 1.9. */
  readonly program?: string | undefined;
  /** Set if the volume is a folder of whichever node runs the pod. */
  readonly node?: string | undefined;
}

/**
 * - `helm`: an upgrade or rollback has dropped the claim, or has replaced it because it is a hook.
 * - `namespace`: an upgrade or rollback has dropped its namespace.
 * - `owner`: the garbage collector has deleted it with its owner.
 * - `client`: it was deleted together with a change of its workload, as by `kubectl apply --prune`.
 * - `cleanup`: it was deleted well after that change.
 * - `hand`: it was deleted without such a change, which may be a fresh start or an accident.
 * - `scale-down`: `whenScaled: Delete` has asked for it.
 */
export type ClaimDeletion =
  | { readonly by: "helm"; readonly release: string; readonly revision: number; readonly isHook?: boolean }
  | { readonly by: "namespace"; readonly release: string; readonly revision: number }
  | { readonly by: "owner"; readonly kind: string; readonly name: string }
  | { readonly by: "client" | "cleanup" | "hand" | "scale-down" };

export interface VolumeRecord {
  /** The name of the PersistentVolume. */
  readonly name: string;
  /** From `diskIdOf`. Absent in a record from mockube 1.9. */
  readonly disk?: string | undefined;
  /** The PersistentVolume at the moment when it was deleted or recycled, or lost its claimRef. */
  readonly lastState?: PersistentVolume | undefined;
  /** Whether its files were gone at that moment. */
  readonly isErased?: boolean;
  /** Set while its namespace is gone because this release has dropped that namespace. */
  readonly droppedBy?: HelmInstallation | undefined;
  /** The Helm revision in which a pod first ran on the volume. */
  readonly firstRevisionUid: string | undefined;
  /** Each distinct writable mount that a running pod has had. Empty if only the end of the volume was seen. */
  readonly mounts: readonly MountRecord[];
  /** What the first ready pod on the volume had read. */
  readonly credentials?: readonly DataCredential[] | undefined;
  /** What each app without a claim had read when it first ran beside the volume's server. */
  readonly clientKeys?: readonly ClientKey[] | undefined;
  /** Only a record from mockube 1.9 has `erasesVolume`. */
  readonly deletion?: ClaimDeletion & { readonly erasesVolume?: boolean };
}

export interface ClientKey extends DataCredential {
  readonly client: NamedObject;
}

/** A credential that a Helm hook has read, if upgrades do not run that hook again. */
export interface HookRecord extends DataCredential {
  readonly hook: NamedObject;
  readonly installation: HelmInstallation;
}

/** The image without its registry, its folders and its tag, all of which change while the program stays the same. */
export const programOf = ({ image = "" }: Container): string => baseNameOf(splitReference(image));

/** Jobs and other pods that are meant to end leave their volumes as a matter of course. */
export const isLongRunning = ({ spec }: Pod): boolean => (spec.restartPolicy ?? "Always") === "Always";

export const listPodsUsing = (informers: Informers, namespace: string, claim: string): Pod[] =>
  podsUsingClaim(informers, namespace, claim).filter((pod) => isPodActive(pod) && isLongRunning(pod));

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
