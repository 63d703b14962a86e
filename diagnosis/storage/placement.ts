/** Explains a pod that fits no node because of where its volumes are. */

import type { Pod } from "../../client/api.js";
import { advise, joinPhrases, type Phrase, say } from "../../client/explanations/phrase.js";
import type { Refusal, Shortfall } from "../../client/explanations/refusals.js";
import type { StorageClass } from "../../controllers/volume/api.js";
import { findProvisioningClass } from "../../controllers/volume/default-class.js";
import type { CheckContext } from "../context.js";
import { nameOf } from "../findings/cause-id.js";
import { inSteps } from "../findings/fix-steps.js";
import { claimNamesOf } from "../objects/volumes.js";
import { adviseOnBoundClaim, type StorageAdvice } from "./bound.js";
import { describePlace, type Place, placeOf } from "./place.js";
import { startEmpty } from "./recipes.js";
import { type ClaimStorage, storageOf } from "./record.js";

interface PlacedClaim {
  readonly storage: ClaimStorage;
  readonly place: Place;
}

const areApart = ({ place: a }: PlacedClaim, { place: b }: PlacedClaim): boolean =>
  a.kind === b.kind && !a.names.some((name) => b.names.includes(name));

const describeImmediate = ({ metadata }: StorageClass): Phrase =>
  say`class ${metadata.name} has volumeBindingMode: Immediate, so it places a volume before the pod has a node`;

/** Names the claim whose volume is all that keeps the pod off a node, if the closest node lacks something else. */
export function describeTie(
  context: CheckContext,
  pod: Pod,
  closest: Refusal,
  refusals: readonly Refusal[],
): Omit<StorageAdvice, "fix"> | undefined {
  const isOfVolume = ({ rule }: Shortfall): boolean => rule === "volume";
  const name = refusals.find(({ mismatches }) => mismatches.every(isOfVolume))?.mismatches.at(0)?.claim;
  if (!name || closest.mismatches.some(isOfVolume)) return undefined;
  const { volume, storageClass } = storageOf(context, pod.metadata.namespace, name);
  const place = volume && placeOf(volume);
  const isEarly = storageClass?.volumeBindingMode === "Immediate" && findProvisioningClass([storageClass]);
  return (
    place && {
      cause: say`claim ${name} is ${describePlace(place)}`,
      facts: isEarly ? [describeImmediate(storageClass)] : [],
    }
  );
}

/** Only volumes without files are given up. */
function adviseOnScattered(context: CheckContext, pod: Pod, claims: readonly PlacedClaim[]): StorageAdvice {
  const hasFiles = ({ storage: { volume } }: PlacedClaim) =>
    volume !== undefined && context.volumeFiles.hasFiles(volume);
  const kept = claims.find(hasFiles) ?? claims[0];
  const moved = claims.filter((other) => areApart(kept, other));
  const classes = [...new Set(moved.flatMap(({ storage }) => storage.storageClass ?? []))];
  const immediate = classes.filter(({ volumeBindingMode }) => volumeBindingMode !== "WaitForFirstConsumer");
  const isProvisioned = moved.every(
    ({ storage: { storageClass } }) => storageClass && findProvisioningClass([storageClass]),
  );
  const places = joinPhrases(
    claims.map(({ storage, place }) => say`claim ${storage.ref.name} is ${describePlace(place)}`),
  );
  const restart = startEmpty(moved.map(({ storage }) => storage.ref));
  const delay = advise`give the claims a class with volumeBindingMode: WaitForFirstConsumer`;
  const fix = immediate.length > 0 ? inSteps([delay, restart]) : restart;
  return {
    cause: say`no node can mount all claims of ${nameOf(pod)}: ${places}`,
    facts: [
      ...immediate.map(describeImmediate),
      ...(moved.some(hasFiles) ? [say`several of those volumes have files, and a volume cannot move`] : []),
    ],
    fix: isProvisioned && !moved.some(hasFiles) ? fix : undefined,
  };
}

export function adviseOnPlacement(context: CheckContext, pod: Pod): StorageAdvice | undefined {
  const all = [...claimNamesOf(pod).values()].map((name) => storageOf(context, pod.metadata.namespace, name));
  const unreachable = all.find(({ condition }) => condition === "unreachable");
  if (unreachable) return adviseOnBoundClaim(context, unreachable);
  const placed = all.flatMap((storage) => {
    const place = storage.volume && placeOf(storage.volume);
    return place ? { storage, place } : [];
  });
  const isScattered = placed.some((a) => placed.some((b) => areApart(a, b)));
  return isScattered ? adviseOnScattered(context, pod, placed) : undefined;
}
