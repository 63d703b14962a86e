/** Explains a pending claim by the volumes that nearly match it, and an unused volume by such claims. */

import { isDefaultClass } from "../../api/kinds/storage/storageclass/default-class.js";
import { keyOf, type PersistentVolume, type PersistentVolumeClaim } from "../../client/api.js";
import type { ControllerDecision } from "../../client/explanations/journal.js";
import { type Phrase, say } from "../../client/explanations/phrase.js";
import type { Refusal, Shortfall } from "../../client/explanations/refusals.js";
import { claimClass, NO_PROVISIONER, volumeClass } from "../../controllers/volume/api.js";
import { findMismatches } from "../../controllers/volume/match.js";
import type { CheckContext } from "../context.js";
import type { Advice } from "../findings/advice.js";
import { nameOf } from "../findings/cause-id.js";
import { findClass, findVolume, listClaims } from "../objects/volumes.js";
import { placeOf, reachVolume } from "./place.js";
import type { ClaimStorage } from "./record.js";

function describeMismatch({ rule, needed, found }: Shortfall): Phrase {
  if (rule === "nodeAffinity") return say`needs ${needed}, which no node has (${found})`;
  if (rule === "claimRef") return say`has a claimRef to ${found}`;
  const field = { selector: "labels", "resources.requests.storage": "capacity" }[rule] ?? rule;
  return say`has ${field} ${found}, not ${needed}`;
}

const describeVolume = ({ name, mismatches }: Refusal): Phrase =>
  say`volume ${name} ${mismatches.map(describeMismatch).reduce((a, b) => say`${a}, and ${b}`)}`;

/** The binder passes over even a reserved volume that is too small, or has other modes. */
export function describeMisfit(claim: PersistentVolumeClaim | undefined, volume: PersistentVolume): Phrase[] {
  const mismatches = (claim ? findMismatches(claim, volume) : []).filter(
    ({ rule }) => !["claimRef", "storageClassName", "selector"].includes(rule),
  );
  return mismatches.length > 0 ? [describeVolume({ name: volume.metadata.name ?? "", mismatches })] : [];
}

/**
 * Gives no field, and drops the fix of `reason`, because either the claim or the volume may be wrong. It never names a
 * volume that has the files of another claim.
 */
export function adviseOnNearVolumes(
  { informers, journal, volumeFiles }: CheckContext,
  claim: PersistentVolumeClaim,
  reason: ControllerDecision,
): Advice | undefined {
  // These claims wait for something other than a volume.
  if (reason.rule === "spec.nodeName" || reason.rule === "selected-node") return undefined;
  const { volumeName } = claim.spec;
  const storageClass = findClass(informers, claimClass(claim));
  const isStatic = !storageClass || storageClass.provisioner === NO_PROVISIONER || !!volumeName;
  // If the class provisions volumes, an existing one matters only if nothing but its class keeps it from matching.
  const isNear = ({ mismatches }: Refusal): boolean =>
    isStatic || mismatches.every(({ rule }) => rule === "storageClassName");
  const hasForeignFiles = ({ name, mismatches }: Refusal): boolean => {
    const volume = findVolume(informers, name);
    if (!volume || volumeName) return false;
    const isForOthers = mismatches.some(({ rule }) => rule === "claimRef" || rule === "storageClassName");
    return isForOthers && volumeFiles.hasFiles(volume);
  };
  const near = (journal.refusals.volumes?.(claim) ?? []).filter(
    (refusal) => isNear(refusal) && !hasForeignFiles(refusal),
  );
  if (near.length === 0) return undefined;

  const [{ mismatches }] = near;
  const isOtherClass = mismatches[0].rule === "storageClassName";
  const [closest, ...facts] = near.map(describeVolume);
  if (isOtherClass && storageClass && isDefaultClass(storageClass))
    facts.push(say`a claim without storageClassName gets the default class, ${claimClass(claim)}`);
  const cause = say`no volume matches claim ${nameOf(claim)}: ${closest}`;
  const volume = findVolume(informers, near[0].name);
  const place = volume && mismatches.every(({ rule }) => rule === "nodeAffinity") && placeOf(volume);
  return { cause, facts, fix: place ? reachVolume({ volumeFiles }, volume, place) : undefined };
}

/** A volume without a class is usually meant for a claim without a class, but that claim gets the default class. */
export function adviseOnPassedVolume(
  { informers, journal, volumeFiles }: CheckContext,
  { claim, storageClass, pods }: ClaimStorage,
): Advice | undefined {
  if (!claim || pods.length > 0 || !storageClass || !isDefaultClass(storageClass)) return undefined;
  const volume = (journal.refusals.volumes?.(claim) ?? [])
    .filter(({ mismatches }) => mismatches.every(({ rule }) => rule === "storageClassName"))
    .flatMap(({ name }) => findVolume(informers, name) ?? [])
    .find((near) => volumeClass(near) === "" && !volumeFiles.hasFiles(near));
  if (!volume) return undefined;
  return {
    cause: say`claim ${nameOf(claim)} waits for a pod, and then gets a new volume instead of volume ${volume.metadata.name}, because only the claim has class ${claimClass(claim)}`,
    facts: [say`a claim without storageClassName gets the default class, ${claimClass(claim)}`],
  };
}

const MAX_CLAIMS = 3;

/** Finds the claims that have looked for a volume while this one existed, and that only their class kept from it. */
export function adviseOnUnusedVolume({ informers }: CheckContext, name: string): Advice | undefined {
  const volume = findVolume(informers, name);
  if (volume?.status?.phase !== "Available" || volume.spec.claimRef) return undefined;
  const hasLooked = ({ spec: { volumeName } }: PersistentVolumeClaim): boolean => {
    if (!volumeName || volumeName === name) return true;
    const { annotations = {}, creationTimestamp } = findVolume(informers, volumeName)?.metadata ?? {};
    return (
      "pv.kubernetes.io/provisioned-by" in annotations &&
      (creationTimestamp ?? "") >= (volume.metadata.creationTimestamp ?? "")
    );
  };
  const near = listClaims(informers)
    .filter(hasLooked)
    .map((claim) => ({ claim, mismatches: findMismatches(claim, volume) }))
    .filter(({ mismatches }) => mismatches.length === 1 && mismatches[0].rule === "storageClassName");
  const facts = near.slice(0, MAX_CLAIMS).flatMap(({ claim, mismatches: [{ needed, found }] }) => {
    const mismatch = say`claim ${keyOf(claim)} would fit, but its storageClassName is ${needed}, and the volume's is ${found}`;
    const storageClass = findClass(informers, needed);
    if (!storageClass || !isDefaultClass(storageClass)) return mismatch;
    return [mismatch, say`a claim without storageClassName gets the default class, ${needed}`];
  });
  return { facts };
}
