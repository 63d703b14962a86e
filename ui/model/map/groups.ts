/**
 * Lays out a map's pods vertically. Each workload is a box (a group), with one section for each owner, such as a
 * ReplicaSet, and one slot for each pod. A folded group shows its pods as symbols or counts instead of named cards.
 * Lengths are in rem.
 */
import type { ClusterSnapshot } from "../../history/history.js";
import { keyOf } from "../../history/summary.js";
import type { Texts } from "../../texts/index.js";
import { describeFault, type FaultModel, findFailingPod } from "../faults.js";
import { addTo } from "../lists.js";
import { type AccessSentence, describePods } from "../network/sentences.js";
import { buildPodNotes, compareWithSelection, type PodNotes } from "../notes.js";
import { MAX_SYMBOLS, ordinalOf, shouldShowPodCounts } from "../pods.js";
import { warningsOf } from "../problems.js";
import { type LabelMatch, shortDnsName } from "../services.js";
import type { ViewModel } from "../view-model.js";
import type { ShownReason } from "../wait-reasons.js";
import type { PodSlot, WorkloadModel } from "../workloads.js";
import { GAP as CARD_GAP, countWrappedLines, LINE_HEIGHT } from "./cards.js";

/** The height of a pod's row. */
export const POD_ROW_HEIGHT = 1.95;
const TITLE_HEIGHT = 2.1;
const LABEL_HEIGHT = 1.35;
/**
 * The layout of the text that explains why a workload is not ready: the characters that fit in a line on a phone, the
 * maximum number of lines, and the padding.
 */
const CAUSE_LAYOUT = { characters: 26, lines: 14, padding: 0.3 };
/** The panels of the pods, and the view of workloads, have all warnings. */
const MAX_WARNINGS = 3;
/** The same for a sentence about NetworkPolicies, whose font is smaller. */
const ACCESS_LAYOUT = { characters: 28, lines: 6, padding: 0.25 };
/** The panels of the workload and its pods have all such sentences. */
const MAX_ACCESS_ROWS = 6;
const SYMBOL_ROW_HEIGHT = 1.6;
const BOTTOM_PADDING = 0.4;
const GAP = 0.8;

/** A longer name is shortened, because room for it would push the other columns off the screen. */
const MAX_FITTED_LENGTH = 48;

/** The number of pod symbols per line. */
const SYMBOLS_PER_ROW = 10;
/** The number of states whose pod counts share a line. */
const COUNTS_PER_ROW = 2;
/** A workload with more pods than this is folded. The threshold depends on the size of the map. */
const FOLD_THRESHOLDS = { small: 8, large: 3, crowded: 1 };
/** A map is "large" with more pods than this, and "crowded" with more workloads than this. */
const LARGE_MAP = 24;

/** How a workload's pods are drawn: as named cards, as symbols, or as counts per state. */
type PodsForm = "names" | "signs" | "counts";

export interface MapSlot {
  readonly slot: PodSlot;
  readonly top: number;
  /** The height of the pod's card. */
  readonly height: number;
  /** Whether the slot stands for a removed StatefulSet pod, which is still drawn because its claims remain. */
  readonly isKeptForClaims: boolean;
  /** The lines below the pod's name. Undefined if the pod is folded. */
  readonly notes: PodNotes | undefined;
}

/** Pods with the same owner, such as one ReplicaSet of a Deployment. */
export interface MapSection {
  readonly key: string;
  /** The vertical position of the section's label, if any. */
  readonly labelTop: number | undefined;
  readonly top: number;
  readonly height: number;
  readonly form: PodsForm;
  readonly slots: readonly MapSlot[];
  /** For folded pods, how the labels of one of them compare with the selected Service's selector. */
  readonly labels: readonly LabelMatch[];
  /** For folded pods, the placeholders of the first one that has any. */
  readonly placeholders?: PodNotes["placeholders"];
}

/** A sentence about what NetworkPolicies leave open, or a last row that counts the sentences for which there is no room. */
interface AccessRow extends Partial<Pick<AccessSentence, "direction">> {
  readonly text: string;
  /** What a click opens: the policy that says so, or a pod whose panel has the rest. */
  readonly objectKey: string;
  readonly lineCount: number;
}

export interface MapGroup {
  readonly workload: WorkloadModel;
  readonly accessRows: readonly AccessRow[];
  /** The height that is reserved for those rows. */
  readonly accessHeight: number;
  /** The reason that the workload is not ready. */
  readonly reason: ShownReason | undefined;
  /** The failing pod that blocks the workload. */
  readonly fault: FaultModel | undefined;
  /** The number of text lines reserved for the failure or wait reason. */
  readonly causeLineCount: number;
  /** What the diagnosis reports besides that, each with the number of lines reserved for it. */
  readonly warnings: readonly { readonly text: string; readonly lineCount: number }[];
  readonly top: number;
  readonly height: number;
  /** The vertical centre of the workload's title. */
  readonly titleMiddle: number;
  /** The vertical centre of the rows about NetworkPolicies. */
  readonly accessMiddle: number;
  readonly sections: readonly MapSection[];
  readonly canFold: boolean;
}

export interface GroupLayoutInput {
  readonly model: ViewModel;
  readonly texts: Texts;
  /** The number of pods and workloads across all namespaces' maps. With higher totals, smaller workloads are folded. */
  readonly size: { readonly pods: number; readonly groups: number };
  readonly waits: ReadonlyMap<string, ShownReason>;
  /** The keys of workloads that the user has folded or unfolded. */
  readonly toggled: ReadonlySet<string>;
}

/**
 * Creates slots for the removed pods of a StatefulSet whose claims remain, so that the claims can be drawn beside them.
 */
function createRemovedPodSlots({ namespace, name, retainedClaims }: WorkloadModel): PodSlot[] {
  const slots = new Map<string, PodSlot>();
  for (const claim of retainedClaims) {
    const pod = `${name}-${ordinalOf(claim.name)}`;
    const claims = [...(slots.get(pod)?.claims ?? []), { name: claim.name, claim }];
    slots.set(pod, { key: keyOf("Pod", namespace, pod), name: pod, look: "missing", claims });
  }
  return [...slots.values()];
}

/** Returns a workload's wait reason. The unnamed group of standalone pods uses the first reason among its pods. */
function reasonOf(
  { key, name, slots }: WorkloadModel,
  waits: ReadonlyMap<string, ShownReason>,
): ShownReason | undefined {
  if (name !== "") return waits.get(key);
  return slots.map((slot) => waits.get(slot.key)).find((reason) => reason !== undefined);
}

/** Returns the revision of a ReplicaSet, or 0 for other owners. */
function revisionOf(snapshot: ClusterSnapshot, key: string): number {
  const owner = snapshot.get(key);
  return owner?.kind === "ReplicaSet" ? (owner.revision ?? 0) : 0;
}

/**
 * Counts the text lines of a pod's card. The status gets a separate line, so that neither status nor name is truncated.
 */
const countCardLines = ({ look }: PodSlot, { placeholders, dnsNames, lacksDnsName, labels }: PodNotes): number =>
  Number(look !== "ready") +
  Number(placeholders !== undefined) +
  dnsNames.length +
  Number(lacksDnsName) +
  labels.length;

/**
 * Compares folded pods' labels with the selected Service's selector. Returns the comparison for the first pod that
 * matches fully, or else for the first pod.
 */
function closestLabels(model: ViewModel, slots: readonly PodSlot[]): readonly LabelMatch[] {
  if (!model.selected) return [];
  const comparisons = slots.map(({ pod }) => compareWithSelection(model, pod)).filter(({ length }) => length > 0);
  return comparisons.find((labels) => labels.every(({ isMatch }) => isMatch)) ?? comparisons[0] ?? [];
}

const countStates = (slots: readonly PodSlot[]): number => new Set(slots.map(({ look }) => look)).size;

/** Stacks the cards of pods downwards from `top`. Folded pods have no cards, so their slots all stay at `top`. */
function placeSlots(
  model: ViewModel,
  slots: readonly PodSlot[],
  removedPodSlots: ReadonlySet<PodSlot>,
  top: number,
  form: PodsForm,
): Pick<MapSection, "height" | "slots" | "labels" | "placeholders"> {
  const placedSlots: MapSlot[] = [];
  let nextTop = top;
  for (const slot of slots) {
    const notes = form === "names" ? buildPodNotes(model, slot) : undefined;
    const height = POD_ROW_HEIGHT + (notes ? countCardLines(slot, notes) * LINE_HEIGHT : 0);
    placedSlots.push({
      slot,
      top: nextTop,
      height: height - CARD_GAP,
      isKeptForClaims: removedPodSlots.has(slot),
      notes,
    });
    // A pod with several claims has a row for each of them.
    if (notes) nextTop += Math.max(height, POD_ROW_HEIGHT * slot.claims.length);
  }
  if (form === "names") return { height: nextTop - top, slots: placedSlots, labels: [] };

  const labels = closestLabels(model, slots);
  const rows = Math.ceil(form === "signs" ? slots.length / SYMBOLS_PER_ROW : countStates(slots) / COUNTS_PER_ROW);
  const placeholders = slots.map(({ key }) => model.placeholders?.get(key)).find(Boolean);
  const lines = labels.length + Number(placeholders !== undefined);
  return { height: SYMBOL_ROW_HEIGHT * rows + lines * LINE_HEIGHT, slots: placedSlots, labels, placeholders };
}

/** Lays out a workload's sections starting at `sectionsTop`, oldest revision first. */
function layOutSections(model: ViewModel, group: WorkloadModel, sectionsTop: number, form: PodsForm): MapSection[] {
  const { snapshot } = model;
  const slotsByOwner = new Map<string, PodSlot[]>();
  for (const slot of group.slots) addTo(slotsByOwner, slot.pod?.owner ?? group.key, slot);
  const removedPodSlots = new Set(createRemovedPodSlots(group));
  for (const slot of removedPodSlots) addTo(slotsByOwner, group.key, slot);

  let nextTop = sectionsTop;
  const sorted = [...slotsByOwner].sort(([a], [b]) => revisionOf(snapshot, a) - revisionOf(snapshot, b));
  return sorted.map(([key, slots]): MapSection => {
    // When pods are folded, labelling a Deployment's only ReplicaSet adds no information.
    const hasLabel = key !== group.key && group.name !== "" && (form === "names" || slotsByOwner.size > 1);
    const labelTop = hasLabel ? nextTop : undefined;
    const top = nextTop + (hasLabel ? LABEL_HEIGHT : 0);
    const placed = placeSlots(model, slots, removedPodSlots, top, form);
    nextTop = top + placed.height + (form === "names" ? 0 : BOTTOM_PADDING);
    return { key, labelTop, top, form, ...placed };
  });
}

export const countPods = (groups: readonly WorkloadModel[]): number =>
  groups.reduce((sum, { slots }) => sum + slots.length, 0);
export const isLarge = (groups: readonly WorkloadModel[]): boolean => countPods(groups) > LARGE_MAP;

function cardTexts({ slot, notes }: MapSlot): string[] {
  if (!notes) return [];
  return [
    slot.name,
    notes.placeholders ? "placeholder" : "",
    slot.pod?.status ?? "",
    ...notes.dnsNames.map(shortDnsName),
    ...notes.labels.map(({ text }) => text),
  ];
}

/** Returns the length of the longest name, status or label of a pod, which the column must have room for. */
export function longestTextLength(groups: readonly MapGroup[]): number {
  let longest = 0;
  for (const { slots, labels } of groups.flatMap(({ sections }) => sections)) {
    const texts = [...slots.flatMap(cardTexts), ...labels.map(({ text }) => text)];
    for (const { length } of texts) if (length <= MAX_FITTED_LENGTH) longest = Math.max(longest, length);
  }
  return longest;
}

/** Estimates the lines needed to say why a workload is not ready. A known category of failure takes one line. */
function countCauseLines(fault: FaultModel | undefined, reason: ShownReason | undefined): number {
  if (fault?.category) return 1;
  const text = fault ? describeFault(fault, reason?.short) : (reason?.short ?? "");
  return countWrappedLines(text, CAUSE_LAYOUT.characters, CAUSE_LAYOUT.lines);
}

function foldThresholdFor({ groups, pods }: GroupLayoutInput["size"]): number {
  if (groups > LARGE_MAP) return FOLD_THRESHOLDS.crowded;
  return pods > LARGE_MAP ? FOLD_THRESHOLDS.large : FOLD_THRESHOLDS.small;
}

/** Decides how a workload's pods are drawn, and whether the user can fold and unfold them. */
function chooseForm({ size, toggled }: GroupLayoutInput, group: WorkloadModel): { form: PodsForm; canFold: boolean } {
  const podCount = group.slots.length;
  const foldedForm = shouldShowPodCounts(podCount, size.pods) ? "counts" : "signs";
  // A huge workload is always folded.
  if (podCount > MAX_SYMBOLS.together) return { form: foldedForm, canFold: false };

  const foldThreshold = foldThresholdFor(size);
  const foldsByDefault = podCount > foldThreshold;
  const isFolded = toggled.has(group.key) ? !foldsByDefault : foldsByDefault;
  return { form: isFolded ? foldedForm : "names", canFold: podCount > Math.min(foldThreshold, FOLD_THRESHOLDS.large) };
}

function buildAccessRows({ model, texts }: GroupLayoutInput, { slots }: WorkloadModel): AccessRow[] {
  const pods = slots.flatMap(({ key, pod }) => (pod ? key : []));
  const sentences = describePods(model.network, pods, texts);
  const shownCount = sentences.length > MAX_ACCESS_ROWS ? MAX_ACCESS_ROWS - 1 : MAX_ACCESS_ROWS;
  const rows: Pick<AccessRow, "text" | "objectKey" | "direction">[] = sentences
    .slice(0, shownCount)
    .map(({ text, policy, direction }) => ({ text, direction, objectKey: policy }));
  const omitted = sentences.slice(shownCount);
  if (omitted.length > 0) rows.push({ text: texts.more(omitted.length), objectKey: omitted[0].pods[0] });

  return rows.map((row) => ({
    ...row,
    lineCount: countWrappedLines(row.text, ACCESS_LAYOUT.characters, ACCESS_LAYOUT.lines),
  }));
}

/** Lists the rows below a workload's cause. */
function listRemarks({ model }: GroupLayoutInput, workload: WorkloadModel, reason: ShownReason | undefined): string[] {
  const warnings = warningsOf(model, workload).filter((warning) => warning !== reason?.short);
  return [...(reason?.outlook ?? []).slice(0, MAX_WARNINGS), ...warnings.slice(0, MAX_WARNINGS)];
}

function placeGroup(input: GroupLayoutInput, workload: WorkloadModel, top: number): MapGroup {
  const { model, waits } = input;
  const accessRows = buildAccessRows(input, workload);
  const reason = reasonOf(workload, waits);
  const fault = findFailingPod(workload, model.hidesCauses);
  const causeLineCount = countCauseLines(fault, reason);
  const warnings = listRemarks(input, workload, reason).map((text) => ({
    text,
    lineCount: countWrappedLines(text, CAUSE_LAYOUT.characters, CAUSE_LAYOUT.lines),
  }));
  const { form, canFold } = chooseForm(input, workload);

  const accessHeight = accessRows.reduce((sum, row) => sum + row.lineCount * LINE_HEIGHT + ACCESS_LAYOUT.padding, 0);
  const causeHeight = [causeLineCount, ...warnings.map(({ lineCount }) => lineCount)]
    .filter((lines) => lines > 0)
    .reduce((sum, lines) => sum + lines * LINE_HEIGHT + CAUSE_LAYOUT.padding, 0);
  const shownCountHeight = workload.unfilteredCount === undefined ? 0 : LINE_HEIGHT;
  const sectionsTop = top + TITLE_HEIGHT + accessHeight + causeHeight + shownCountHeight;
  const sections = layOutSections(model, workload, sectionsTop, form);
  const last = sections.at(-1);
  const sectionsBottom = last ? last.top + last.height : sectionsTop;

  return {
    workload,
    accessRows,
    accessHeight,
    reason,
    fault,
    causeLineCount,
    warnings,
    top,
    height: sectionsBottom + BOTTOM_PADDING - top,
    titleMiddle: top + TITLE_HEIGHT / 2,
    accessMiddle: top + TITLE_HEIGHT + accessHeight / 2,
    sections,
    canFold,
  };
}

export function placeGroups(input: GroupLayoutInput): readonly MapGroup[] {
  let top = 0;
  return input.model.groups.map((group) => {
    const placed = placeGroup(input, group, top);
    top += placed.height + GAP;
    return placed;
  });
}
