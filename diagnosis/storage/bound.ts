/** Explains what is wrong with a claim that is bound. Its controllers wait for nothing, so they record no reason. */

import { keyOf, NODES, type PersistentVolume } from "../../client/api.js";
import { command } from "../../client/component/commands.js";
import type { NamedObject } from "../../client/component/journal.js";
import { advise, deleting, type Fix, type Phrase, rebinding, say } from "../../client/component/phrase.js";
import { hasUserPath } from "../../client/helpers/disk-identity.js";
import { BOUND_BY_CONTROLLER, claimIsForPod, hasAnnotation } from "../../controllers/volume/api.js";
import { nameFrom } from "../cause-id.js";
import type { CheckContext, CheckRule } from "../context.js";
import { erasesWhenReleased } from "../data/identity.js";
import { formatList, inSteps } from "../finding.js";
import { adviseOnFullClaim } from "./full.js";
import { createVolumeLike } from "./new-volumes.js";
import { addNodeAt, describeMissingPlace, type Place, placeOf, requiredLabelsOf } from "./place.js";
import { adviseRebinding, replaceClaim, replaceVolumeObject } from "./rebinding.js";
import { type ClaimStorage, isRetained, storageOf } from "./record.js";

export interface StorageAdvice {
  readonly cause: Phrase;
  readonly facts: readonly Phrase[];
  readonly fix: Fix | undefined;
}

/** Says what the end of the claim does to the files. `when` is the event that ends the claim. */
export function describeFate(volume: PersistentVolume, when: Phrase, claimCount = 1): Phrase {
  const policy = volume.spec.persistentVolumeReclaimPolicy;
  if (isRetained(volume)) return say`that does not erase its files (reclaim policy Retain)`;
  const files = claimCount > 1 ? say`their files` : say`its files`;
  return erasesWhenReleased(volume)
    ? say`${files} will be erased ${when} (reclaim policy ${policy})`
    : say`${files} may be erased ${when} (reclaim policy ${policy})`;
}

/** The gate makes this the protection of the claims' volumes. */
export const askLater = (claims: readonly NamedObject[], { metadata }: PersistentVolume): Fix =>
  deleting(
    claims,
    advise`once the claim is gone, ask how to use the volume: ${command("mockube", "why", `pv/${metadata.name}`)}`,
  );

function adviseOnDeletion(context: CheckContext, storage: ClaimStorage, volume: PersistentVolume): StorageAdvice {
  const { ref, claim, holders } = storage;
  const { name = "" } = volume.metadata;
  if (!claim?.metadata.deletionTimestamp) {
    const fate = describeFate(volume, say`when claim ${ref.name} is deleted`);
    const fix = rebinding(ref, replaceVolumeObject(volume));
    return { cause: say`volume ${name} is being deleted, and ${fate}`, facts: [], fix };
  }
  const pods = formatList(holders.map(({ metadata }) => metadata.name ?? ""));
  const fate = describeFate(volume, pods ? say`when pod ${pods} ends` : say`when that deletion ends`);
  // A claim that belongs to a pod cannot be given to another.
  const isEphemeral = storage.pods.some(
    (pod) =>
      claimIsForPod(pod, claim) && !pod.spec.volumes?.some((own) => own.persistentVolumeClaim?.claimName === ref.name),
  );
  const fix =
    (isEphemeral ? undefined : adviseRebinding(context, volume, ref)) ?? rebinding(ref, askLater([ref], volume));
  return { cause: say`claim ${ref.name} is being deleted, and ${fate}`, facts: [], fix };
}

function adviseOnMissingPlace(
  context: CheckContext,
  volume: PersistentVolume,
  place: Place,
): Omit<StorageAdvice, "cause"> {
  const nodes = context.informers.informer(NODES).list();
  const names = formatList(nodes.map(({ metadata }) => metadata.name ?? ""));
  const add = addNodeAt(place, requiredLabelsOf(volume));
  const isOnNodeDisk = place.kind === "node" && hasUserPath(volume);
  return {
    facts: [
      ...(place.kind === "node" && names ? [say`the nodes are: ${names}`] : []),
      ...(isOnNodeDisk
        ? [say`the volume is a folder on that node's own disk, so a new node has none of its files`]
        : []),
    ],
    fix: add,
  };
}

function describeSource({ spec }: PersistentVolume): string {
  if (spec.csi) return `volumeHandle ${spec.csi.volumeHandle}`;
  return `path ${(spec.hostPath ?? spec.local ?? spec.nfs)?.path ?? ""}`;
}

const MAX_SEPARATED = 4;

function separate(context: CheckContext, storage: ClaimStorage): Fix[] {
  const { ref, claim, volume } = storage;
  if (!claim || !volume) return [];
  const isChosenByName = !hasAnnotation(claim, BOUND_BY_CONTROLLER);
  const create = !isChosenByName && volume.spec.hostPath && createVolumeLike(context, volume, claim);
  if (create) return [create, ...replaceClaim(context, storage)];
  return [
    deleting(
      [ref],
      advise`delete claim ${ref.name} with its pods and its volume ${volume.metadata.name}, and create them again with a source of their own, which starts empty`,
    ),
  ];
}

function adviseOnSharing(context: CheckContext, storage: ClaimStorage, volume: PersistentVolume): StorageAdvice {
  const { ref, accidentalSharers } = storage;
  // The order is fixed, so that all claims have the same finding, which a report prints once.
  const all = [storage, ...accidentalSharers].sort((a, b) =>
    keyOf({ metadata: a.ref }) < keyOf({ metadata: b.ref }) ? -1 : 1,
  );
  const volumes = all.flatMap((each) => each.volume ?? []);
  const names = (list: readonly PersistentVolume[]): string =>
    formatList(list.map(({ metadata }) => metadata.name ?? ""));
  const claims = formatList(all.map((each) => nameFrom(ref.namespace, each.ref)));
  return {
    cause: say`volumes ${names(volumes)} are one folder, because they have the same ${describeSource(volume)}`,
    facts: [say`claims ${claims} therefore see each other's files`],
    fix: inSteps(all.slice(1, MAX_SEPARATED + 1).flatMap((other) => separate(context, other))),
  };
}

/** Returns undefined unless the claim is bound, and something is wrong with it. */
export function adviseOnBoundClaim(context: CheckContext, storage: ClaimStorage): StorageAdvice | undefined {
  const { ref, volume } = storage;
  if (!volume) return undefined;
  const { condition } = storage;
  if (condition === "deleting") return adviseOnDeletion(context, storage, volume);
  if (condition === "full") return adviseOnFullClaim(context, storage);
  if (condition === "shared") return adviseOnSharing(context, storage, volume);
  const place = condition === "unreachable" && placeOf(volume);
  if (!place) return undefined;
  return {
    cause: say`claim ${ref.name} cannot be mounted: its volume ${volume.metadata.name} is ${describeMissingPlace(place)}`,
    ...adviseOnMissingPlace(context, volume, place),
  };
}

const CLASSIFICATIONS = {
  full: { code: "FullClaim", severity: "warning" },
  shared: { code: "SharedVolume", severity: "warning" },
  unreachable: { code: "UnreachableVolume", severity: "note" },
} as const;

/** A deletion is a sign of trouble, and a pod that needs an unreachable volume has an error of its own. */
export const checkBoundClaim: CheckRule = (context, { ref }) => {
  const storage = storageOf(context, ref.namespace, ref.name);
  const { condition } = storage;
  if (condition !== "full" && condition !== "shared" && (condition !== "unreachable" || storage.pods.length > 0))
    return [];
  const advice = adviseOnBoundClaim(context, storage);
  if (!advice) return [];
  const { cause: message, facts, fix } = advice;
  return [{ ...CLASSIFICATIONS[condition], object: ref, field: "", message, facts, fix, repeatsReasons: true }];
};
