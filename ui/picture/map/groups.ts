/** Places the pods of a map, one below the other, in boxes for their workloads. Lengths are in rem. Pure. */
import type { Scene } from "../../film/film.js";
import { keyOf } from "../../film/summary.js";
import type { ShownReason } from "../../film/told.js";
import { type FaultPicture, faultOf } from "../faults.js";
import { numberOf } from "../pods.js";
import type { PolicyPicture } from "../policies.js";
import type { PodSlot, WorkloadPicture } from "../workloads.js";

/** From one pod to the next. */
export const ROW = 1.95;
const TITLE = 2.1;
const LABEL = 1.35;
const REASON = 2.4;
const FAULT = 1.5;
const DOT = 1.6;
const END = 0.4;
const GAP = 0.8;

/** How many signs of pods are in a line. */
export const DOTS_IN_LINE = 10;
/** The most pods of a workload with a sign of their own. */
const MOST_DOTS = 100;
/** A section with more pods is folded: to signs in a large map, and to fewer in a small one. */
const FOLDS_FROM = { small: 8, large: 3 };
const LARGE_MAP = 24;
/** In a map with more pods, folded ones are only counted. */
const HUGE_MAP = 400;

/** How a workload shows its pods: with names, with a sign for each, or only their number in each state. */
export type PodsForm = "names" | "signs" | "counts";

/** Pods with the same owner: of a Deployment, those of one ReplicaSet. */
export interface MapSection {
  readonly key: string;
  /** Where its label is, if it has one. */
  readonly labelTop: number | undefined;
  readonly top: number;
  readonly height: number;
  readonly form: PodsForm;
  readonly slots: readonly { readonly slot: PodSlot; readonly top: number; readonly isKept: boolean }[];
}

export interface MapGroup {
  readonly group: WorkloadPicture;
  readonly policies: readonly PolicyPicture[];
  /** What the workload waits for. */
  readonly reason: ShownReason | undefined;
  /** The broken pod that holds it up. */
  readonly fault: FaultPicture | undefined;
  readonly top: number;
  readonly height: number;
  /** Where the names of the workload and of its policies are. */
  readonly titleMiddle: number;
  readonly reachMiddle: number;
  readonly sections: readonly MapSection[];
  readonly canFold: boolean;
}

export interface GroupsAsked {
  readonly scene: Scene;
  readonly groups: readonly WorkloadPicture[];
  readonly policies: readonly PolicyPicture[];
  readonly waits: ReadonlyMap<string, ShownReason>;
  /** The keys of workloads that the user has folded or unfolded. */
  readonly turned: ReadonlySet<string>;
}

/** The places of pods that a StatefulSet no longer has, but whose claims it keeps. */
function keptSlots({ namespace, name, kept }: WorkloadPicture): PodSlot[] {
  const slots = new Map<string, PodSlot>();
  for (const claim of kept) {
    const pod = `${name}-${numberOf(claim.name)}`;
    const claims = [...(slots.get(pod)?.claims ?? []), { name: claim.name, claim }];
    slots.set(pod, { key: keyOf("Pod", namespace, pod), name: pod, look: "missing", claims });
  }
  return [...slots.values()];
}

const reasonOf = (
  { key, name, slots }: WorkloadPicture,
  waits: ReadonlyMap<string, ShownReason>,
): ShownReason | undefined => (name === "" ? slots.flatMap((slot) => waits.get(slot.key) ?? [])[0] : waits.get(key));

/** The revision of a ReplicaSet, or 0 for other owners. */
function revisionOf(scene: Scene, key: string): number {
  const owner = scene.get(key);
  return owner?.kind === "ReplicaSet" ? (owner.revision ?? 0) : 0;
}

const heightOf = (form: PodsForm, slots: readonly PodSlot[]): number => {
  if (form === "signs") return DOT * Math.ceil(slots.length / DOTS_IN_LINE);
  // a pod with several claims has a row for each of them
  return form === "counts" ? DOT : slots.reduce((sum, { claims }) => sum + ROW * Math.max(1, claims.length), 0);
};

/** The sections of a workload from `from` on, the oldest revision first. */
function sectionsOf(scene: Scene, group: WorkloadPicture, from: number, form: PodsForm): MapSection[] {
  const owners = new Map<string, PodSlot[]>();
  for (const slot of group.slots) {
    const owner = slot.pod?.owner ?? group.key;
    const own = owners.get(owner);
    if (own) own.push(slot);
    else owners.set(owner, [slot]);
  }
  const kept = new Set(keptSlots(group));
  if (kept.size > 0) owners.set(group.key, [...(owners.get(group.key) ?? []), ...kept]);
  let free = from;
  const sorted = [...owners].sort(([a], [b]) => revisionOf(scene, a) - revisionOf(scene, b));
  return sorted.map(([key, slots]): MapSection => {
    // among folded pods, a single ReplicaSet says nothing that its Deployment does not
    const hasLabel = key !== group.key && group.name !== "" && (form === "names" || owners.size > 1);
    const labelTop = hasLabel ? free : undefined;
    const top = free + (hasLabel ? LABEL : 0);
    const height = heightOf(form, slots);
    free = top + height + (form === "names" ? 0 : END);
    let next = top;
    const places = slots.map((slot) => {
      const place = { slot, top: next, isKept: kept.has(slot) };
      if (form === "names") next += heightOf(form, [slot]);
      return place;
    });
    return { key, labelTop, top, height, form, slots: places };
  });
}

const podsIn = (groups: readonly WorkloadPicture[]): number => groups.reduce((sum, { slots }) => sum + slots.length, 0);
export const isLarge = (groups: readonly WorkloadPicture[]): boolean => podsIn(groups) > LARGE_MAP;

export function placeGroups({ scene, groups, policies, waits, turned }: GroupsAsked): readonly MapGroup[] {
  const pods = podsIn(groups);
  const most = pods > LARGE_MAP ? FOLDS_FROM.large : FOLDS_FROM.small;
  let top = 0;
  return groups.map((group): MapGroup => {
    const own = policies.filter((policy) => policy.sources && group.slots.some(({ key }) => policy.pods.has(key)));
    const reason = reasonOf(group, waits);
    const fault = faultOf(group);
    const isHuge = group.slots.length > MOST_DOTS;
    const folds = isHuge || group.slots.length > most !== turned.has(group.key);
    const folded = isHuge || pods > HUGE_MAP ? "counts" : "signs";
    const from = top + TITLE + (own.length > 0 ? LABEL : 0) + (fault?.name ? FAULT : fault || reason ? REASON : 0);
    const sections = sectionsOf(scene, group, from, folds ? folded : "names");
    const last = sections.at(-1);
    const height = (last ? last.top + last.height : from) + END - top;
    const placed = {
      group,
      policies: own,
      reason,
      fault,
      top,
      height,
      titleMiddle: top + TITLE / 2,
      reachMiddle: top + TITLE + LABEL / 2,
      sections,
      canFold: group.slots.length > FOLDS_FROM.large && !isHuge,
    };
    top += height + GAP;
    return placed;
  });
}
