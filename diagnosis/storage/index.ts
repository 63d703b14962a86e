/** Connects the record of a claim's storage to the chains of reasons. */
import type { ControllerDecision } from "../../client/explanations/journal.js";
import { type NamedObject, say } from "../../client/explanations/phrase.js";
import type { CheckContext } from "../context.js";
import type { Advice } from "../findings/advice.js";
import { findVolume } from "../objects/volumes.js";
import { adviseOnBoundClaim } from "./bound.js";
import { adviseOnUnusedVolume } from "./near-volumes.js";
import { storageAbout } from "./record.js";
import { adviseOnClaim, adviseOnLeftVolume } from "./unbound.js";

/** The name in `by` of the reasons that no controller records. */
export const STORAGE = "storage";

/** Words the reason of a bound claim, or of its volume, that is full, unreachable or shared, or whose partner is being deleted. */
export function explainBoundClaim(context: CheckContext, about: NamedObject): ControllerDecision[] {
  const storage = storageAbout(context, about);
  // The protection controller has a reason for an object whose own deletion has begun.
  const object = about.kind === "PersistentVolume" ? storage?.volume : storage?.claim;
  const advice = storage && !object?.metadata.deletionTimestamp && adviseOnBoundClaim(context, storage);
  if (!advice) return [];
  const { cause, facts, fix } = advice;
  const state = say`is not healthy`;
  return [{ by: STORAGE, about, reconciledObject: about, state, because: cause, cause, facts, fix, isFailure: true }];
}

/**
 * Whether a reason is a cause although something that it waits for has failed. A pod or claim that holds up a deletion
 * also protects the files, and a claim that names a Released volume needs a fix for both.
 */
export function precedesDeeperCauses(context: CheckContext, { about }: ControllerDecision): boolean {
  const condition = storageAbout(context, about)?.condition;
  return condition === "deleting" || condition === "former";
}

export function adviseOnStorage(context: CheckContext, reason: ControllerDecision): Advice | undefined {
  const { kind, name } = reason.about;
  const storage = storageAbout(context, reason.about);
  const isDeleting = storage?.condition === "deleting";
  if (reason.by === STORAGE) return isDeleting ? { isAboutFiles: true } : undefined;
  if (isDeleting) return { isFailure: true, isAboutFiles: true, ...adviseOnBoundClaim(context, storage) };
  if (storage && kind === "PersistentVolumeClaim") return adviseOnClaim(context, storage, reason);
  const volume = findVolume(context.informers, name);
  return volume && (adviseOnLeftVolume(context, volume) ?? adviseOnUnusedVolume(context, name));
}
