/**
 * The gate that every fix passes before it is shown. It replaces each step that deletes something with a volume at stake
 * by the name of a recipe. It ignores the reclaim policy, because a fix may be pasted into another cluster.
 */

import type { Pod } from "../../client/api.js";
import { isSameObject } from "../../client/explanations/journal.js";
import {
  advise,
  type Fix,
  type FixEffect,
  type NamedObject,
  type Phrase,
  type PhraseValue,
  say,
} from "../../client/explanations/phrase.js";
import { isPodActive } from "../../client/helpers/pod-util.js";
import type { CheckContext } from "../context.js";
import { nameFrom } from "../findings/cause-id.js";
import { formatList, keyOfObject, nameClaims, namesOf } from "../findings/finding.js";
import { inSteps } from "../findings/fix-steps.js";
import { listRevisionsOf, nameRevision } from "../objects/helm-records.js";
import { claimNamesOf, claimRefOf, listClaims, refOfClaim } from "../objects/volumes.js";
import { findWorkload, podsOf } from "../objects/workloads.js";
import { respectOwners } from "../owners/gate.js";
import { listDoomedVolumes } from "./fate.js";
import { forecastReplacement, forecastTemporaryVolumes } from "./forecast.js";
import { findRollback, listClaimsLostBy } from "./helm.js";
import { followRecipe, protectVolumes, rebindVolume, settleDeletedClaim } from "./recipes.js";
import { storageAbout, storageOf } from "./record.js";
import { listClaimsAtStake, listClaimsEndingWith, listDoomedClaims } from "./stakes.js";

export interface GatedFix {
  readonly fix: Phrase;
  /** The volumes and pods of the claims for which the fix names a recipe, and what new pods would not find. */
  readonly facts: readonly Phrase[];
}

const MAX_DESCRIBED_CLAIMS = 2;

const listEffects = (value: PhraseValue): FixEffect[] =>
  typeof value === "object" ? [...(value.effect ? [value.effect] : []), ...value.values.flatMap(listEffects)] : [];

const listEndedPods = ({ informers }: CheckContext, { deletes = [], deletesPodsOf, rollsOut }: FixEffect): Pod[] =>
  [...deletes, deletesPodsOf ?? [], rollsOut ?? []]
    .flat()
    .flatMap((ref) => findWorkload(informers, ref) ?? [])
    .flatMap((subject) => podsOf(informers, subject));

/** A pod can outlive its claim if someone removes the claim's finalizer. It is then all that keeps the disk attached. */
const listDoomedMounts = ({ informers }: CheckContext, pod: Pod): NamedObject[] =>
  listDoomedVolumes(informers, pod.metadata.namespace ?? "")
    .map(({ spec }) => claimRefOf(spec.claimRef?.namespace, spec.claimRef?.name))
    .filter(({ name }) => [...claimNamesOf(pod).values()].includes(name));

/** Returns the recipe that takes the place of a deletion, if that deletion has a volume at stake. */
function findRecipe(context: CheckContext, effect: FixEffect): Phrase | undefined {
  if (!effect.deletes && !effect.deletesPodsOf) return undefined;
  const released = listEndedPods(context, effect).flatMap((pod) => listDoomedMounts(context, pod));
  if (released.length > 0) return rebindVolume(released, true);
  const claims = listClaimsAtStake(context, effect);
  const deleted = claims.filter(({ metadata }) => metadata.deletionTimestamp);
  if (deleted.length > 0) return settleDeletedClaim(deleted.map(refOfClaim));
  if (claims.length === 0) return undefined;
  const isWorkload = effect.deletes?.some(({ kind }) => kind !== "Pod");
  const purpose = isWorkload ? say`to replace the workload` : say`to replace the pod`;
  return followRecipe(purpose, "immutable-field", claims.map(refOfClaim));
}

/** A step is a marked phrase, or a phrase that has a command from `kubectlDelete` among its values. */
function replaceDeletions(context: CheckContext, phrase: Phrase): Phrase {
  const isCommand = (value: PhraseValue): boolean => typeof value === "object" && value.effect?.isCommand === true;
  const effects = [phrase.effect ?? [], ...phrase.values.filter(isCommand).map(listEffects)].flat();
  const recipe = effects.map((effect) => findRecipe(context, effect)).find(Boolean);
  if (recipe) return recipe;
  const values = phrase.values.map((value) => (typeof value === "object" ? replaceDeletions(context, value) : value));
  return { ...phrase, values };
}

/** Whether a fix could erase a volume without deleting anything itself. */
function needsProtection(context: CheckContext, effects: readonly FixEffect[], namespace: string): boolean {
  const { informers, erasureWarnings = [] } = context;
  // Any fix can unblock a rollout or a Helm upgrade, and so remove what keeps the files.
  if (
    erasureWarnings.some(
      ({ finding, namespaces }) => finding.concerns?.length && (!namespace || namespaces.has(namespace)),
    )
  )
    return true;
  if (listDoomedClaims(informers, namespace).length > 0) return true;
  // mockube has not seen the rest of the manifests, which may drop a claim in any namespace.
  return effects.some((effect) =>
    effect.editsManifests
      ? listClaims(informers).length > 0
      : effect.rollsOut && listEndedPods(context, effect).some((pod) => listClaimsEndingWith(context, pod).length > 0),
  );
}

function describeClaim(context: CheckContext, ref: NamedObject, home: string): Phrase[] {
  const { volume, pods, holders } = storageOf(context, ref.namespace, ref.name);
  const name = nameFrom(home, ref);
  const users = formatList(namesOf([...holders, ...pods.filter(isPodActive)]));
  if (!volume) return users ? [say`claim ${name} is used by pod ${users}`] : [];
  return users
    ? [say`claim ${name} has volume ${volume.metadata.name}, and is used by pod ${users}`]
    : [say`claim ${name} has volume ${volume.metadata.name}`];
}

function describeClaims(
  context: CheckContext,
  fix: Phrase,
  home: string,
  described: NamedObject | undefined,
): Phrase[] {
  const known = described && storageAbout(context, described);
  const named = listEffects(fix)
    .flatMap(({ recipeFor = [] }) => recipeFor)
    .filter((ref) => !known?.volume || !isSameObject(ref, known.ref));
  const claims = [...new Map(named.map((ref) => [keyOfObject(ref), ref])).values()];
  const others = claims.slice(MAX_DESCRIBED_CLAIMS).map((ref) => nameFrom(home, ref));
  return [
    ...claims.slice(0, MAX_DESCRIBED_CLAIMS).flatMap((ref) => describeClaim(context, ref, home)),
    ...(others.length > 0 ? [say`this also concerns ${nameClaims(others)}`] : []),
  ];
}

/** Whoever has installed a workload with Helm is likely to roll back with Helm too. */
function forecastRollback(context: CheckContext, { rollsBack }: FixEffect): Phrase[] {
  const workload = rollsBack && findWorkload(context.informers, rollsBack);
  const rollback = workload && findRollback(listRevisionsOf(context.informers, workload.object));
  const claims = listClaimsLostBy(context, rollback)
    .map(refOfClaim)
    .map((ref) => nameFrom(rollsBack?.namespace, ref));
  if (!rollback || claims.length === 0) return [];
  return [say`the files of ${nameClaims(claims)} may be erased if Helm rolls back to ${nameRevision(rollback.target)}`];
}

/** `about` is the object of the finding or the reason. The caller has `described` the storage of that claim or volume. */
export function passGate(
  context: CheckContext,
  about: NamedObject,
  proposed: Phrase,
  described?: NamedObject,
): GatedFix {
  const namespace = about.kind === "Namespace" ? about.name : (about.namespace ?? "");
  const owned = respectOwners(context, proposed);
  const effects = listEffects(owned.fix);
  const pods = effects.flatMap((effect) => listEndedPods(context, effect));
  // Replicas are alike, so the mounts of one replica are named.
  const losses = pods.map((pod) => forecastReplacement(context, pod)).find((found) => found.length > 0) ?? [];
  // The pods of a rehearsal have no files that anybody needs.
  const [temporary] = context.rehearsal ? [] : forecastTemporaryVolumes(pods);
  const byHelm = effects.flatMap((effect) => forecastRollback(context, effect));

  let fix = replaceDeletions(context, owned.fix) as Fix;
  // Each recipe begins with the protection.
  if (!fix.effect?.recipeFor && (byHelm.length > 0 || needsProtection(context, effects, namespace)))
    fix = inSteps([protectVolumes([]), fix]);
  if (temporary) fix = inSteps([advise`copy any files that you need, because ${temporary}`, fix]);
  const warnings = [...losses, ...byHelm].map((loss) => say`beware: ${loss}`);
  return { fix, facts: [...owned.facts, ...describeClaims(context, fix, namespace, described), ...warnings] };
}
