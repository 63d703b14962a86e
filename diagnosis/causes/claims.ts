/** Finds the fixes for claims that depend on their volume, or on the workload that uses them. */
import { isKind } from "../../api/kinds/conventions.js";
import {
  keyOf,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  type PersistentVolumeClaim,
  PODS,
  type Pod,
  STORAGE_CLASSES,
} from "../../client/api.js";
import { command, kubectlPatch } from "../../client/component/commands.js";
import type { ControllerDecision } from "../../client/component/journal.js";
import { type Phrase, say } from "../../client/component/phrase.js";
import { isPodActive } from "../../client/helpers/pod-util.js";
import type { Informers } from "../../client/index.js";
import { claimNames, ordinalOf } from "../../controllers/statefulset/identity.js";
import { claimClass, claimKeysOf, PODS_BY_CLAIM } from "../../controllers/volume/api.js";
import { formatList } from "../finding.js";
import { topWorkloadOf } from "../workloads.js";
import { type Advice, objectRef } from "./advice.js";

export function podsUsingClaim(informers: Informers, key: string): readonly Pod[] {
  const pods = informers.informer(PODS);
  pods.addIndex(PODS_BY_CLAIM, claimKeysOf);
  return pods.byIndex(PODS_BY_CLAIM, key);
}

/** Returns the name of the pod's StatefulSet, if that creates all of these claims from its templates. */
function findCreatingSet(informers: Informers, claims: readonly string[], pod: Pod): string | undefined {
  const { ref, object } = topWorkloadOf(informers, pod);
  const created = isKind(object, "StatefulSet", ref.kind) ? claimNames(object, ordinalOf(pod)) : [];
  return claims.every((name) => created.includes(name)) ? ref.name : undefined;
}

/** Says how to give up the volumes of these claims. `pod` is one that uses them. */
export function startWithEmptyVolumes(informers: Informers, claims: readonly string[], pod: Pod | undefined): Phrase {
  if (!pod || !findCreatingSet(informers, claims, pod))
    return say`delete claim ${formatList(claims)} and create it again without volumeName and annotations, which loses its data`;
  const { namespace = "", name } = pod.metadata;
  const objects = [...claims.map((claim) => `pvc/${claim}`), `pod/${name}`];
  return say`start with an empty volume, which loses the data: ${command("kubectl", "delete", ...objects, "-n", namespace)}`;
}

function adviseOnLostClaim(informers: Informers, claim: PersistentVolumeClaim, pod: Pod | undefined): Advice {
  const { namespace, name = "", uid } = claim.metadata;
  const { volumeName } = claim.spec;
  const startEmpty = startWithEmptyVolumes(informers, [name], pod);
  if (!volumeName) return { fix: startEmpty };
  const volume = informers.informer(PERSISTENT_VOLUMES).get("", volumeName);
  if (!volume)
    return {
      cause: say`volume ${volumeName} of claim ${name} does not exist any more`,
      fix: say`${say`create PersistentVolume ${volumeName} again, for the same storage`}. Or ${startEmpty}`,
    };

  const ref = volume.spec.claimRef ?? {};
  const holder = informers.informer(PERSISTENT_VOLUME_CLAIMS).get(ref.namespace ?? "", ref.name ?? "");
  if (holder && holder.metadata.uid === ref.uid)
    return {
      cause: say`the claimRef of volume ${volumeName} names claim ${keyOf(holder)}, not ${name}`,
      fix: startEmpty,
    };
  // Removing the claimRef would work too, but any other pending claim could then take the volume.
  const rebind = kubectlPatch(objectRef("PersistentVolume", volumeName), {
    spec: { claimRef: { namespace, name, uid } },
  });
  return {
    cause: say`the claimRef of volume ${volumeName} has the UID of a deleted claim, not that of claim ${name}`,
    fix: say`point the claimRef at this claim, which keeps the data: ${rebind}`,
  };
}

function adviseOnMissingClass(informers: Informers, claim: PersistentVolumeClaim, pod?: Pod): Advice | undefined {
  const className = claimClass(claim);
  const classes = informers.informer(STORAGE_CLASSES);
  if (!className || classes.get("", className)) return undefined;
  const create = say`create StorageClass ${className}`;
  const names = formatList(classes.list().map(({ metadata }) => metadata.name ?? ""));
  if (!names) return { fix: create };

  const { name = "" } = claim.metadata;
  const set = pod && findCreatingSet(informers, [name], pod);
  // A StatefulSet would create the same claim again, and its claim templates cannot be changed.
  const recreate = set
    ? say`delete statefulset ${set} and its pending claims, and create it again with one of: ${names}`
    : say`delete claim ${name}, and create it again with one of: ${names}`;
  return { fix: say`${create}. Or ${recreate}` };
}

export function adviseOnClaim(
  informers: Informers,
  claim: PersistentVolumeClaim,
  { rule }: ControllerDecision,
): Advice | undefined {
  if (claim.metadata.deletionTimestamp) return undefined;
  const pod = podsUsingClaim(informers, keyOf(claim)).find(isPodActive);
  if (claim.status?.phase === "Lost") return adviseOnLostClaim(informers, claim, pod);
  if (rule === "storageClassName") return adviseOnMissingClass(informers, claim, pod);
  // If a pod already uses the claim, the resize follows once that pod has mounted it.
  if (rule !== "FileSystemResizePending" || pod) return undefined;
  return { fix: say`start a pod that mounts claim ${claim.metadata.name}, for example by scaling its workload up` };
}
