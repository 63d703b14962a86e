/** Computes the lines that connect related objects on a map. Pure. */
import { keyOf } from "../../history/summary.js";
import type { ViewModel } from "../view-model.js";
import { GAP, type MapCard } from "./cards.js";
import { type MapGroup, ROW } from "./groups.js";

/** An anchor for lines: a card, or a section of collapsed pods. */
export interface MapAnchor {
  readonly id: string;
  readonly column: number;
  /** The vertical centre. */
  readonly middle: number;
  /** The keys of the objects that the anchor represents. */
  readonly keys: readonly string[];
}

export interface MapLine {
  readonly from: MapAnchor;
  readonly to: MapAnchor;
  /** Whether the line's pod is not ready or does not exist. */
  readonly isUnready: boolean;
  /** The line represents traffic that a NetworkPolicy allows between two workloads. */
  readonly isPolicy?: true;
}

export type MapAnchors = ReadonlyMap<string, MapAnchor>;

/** Returns the line anchors of pods, by pod key. */
export function podAnchors(groups: readonly MapGroup[], column: number): MapAnchors {
  const anchors = new Map<string, MapAnchor>();
  for (const { sections } of groups)
    for (const { key, top, height, form, slots } of sections) {
      const sectionAnchor: MapAnchor = {
        id: key,
        column,
        middle: top + height / 2,
        keys: slots.map(({ slot }) => slot.key),
      };
      for (const { slot, top: slotTop } of slots)
        anchors.set(
          slot.key,
          form !== "names"
            ? sectionAnchor
            : { id: slot.key, column, middle: slotTop + (ROW - GAP) / 2, keys: [slot.key] },
        );
    }
  return anchors;
}

export function cardAnchors(cards: readonly MapCard[], column: number): MapAnchors {
  const anchors = new Map<string, MapAnchor>();
  for (const { key, top, height, folded } of cards) {
    const anchor: MapAnchor = { id: key, column, middle: top + (height - GAP) / 2, keys: folded ?? [key] };
    for (const member of anchor.keys) anchors.set(member, anchor);
  }
  return anchors;
}

export function linesBetween(
  { ingresses, services, volumes }: ViewModel,
  groups: readonly MapGroup[],
  anchors: MapAnchors,
): readonly MapLine[] {
  // Nested maps, because building a string key for each of thousands of folded pods would be slow.
  const lines = new Map<MapAnchor, Map<MapAnchor, MapLine>>();
  const addLine = (fromKey: string, toKey: string, isUnready = false): void => {
    const from = anchors.get(fromKey);
    const to = anchors.get(toKey);
    if (!from || !to) return;
    const linesByTarget = lines.get(from) ?? new Map<MapAnchor, MapLine>();
    if (linesByTarget.size === 0) lines.set(from, linesByTarget);
    const existing = linesByTarget.get(to);
    // A line to folded pods is solid if any of them is ready.
    if (!existing || (existing.isUnready && !isUnready)) linesByTarget.set(to, { from, to, isUnready });
  };
  for (const { key, routes } of ingresses) for (const { to } of routes) if (to) addLine(key, to);
  for (const { key, endpoints } of services) for (const pod of endpoints) addLine(key, pod.key, !pod.ready);
  for (const { key, claim } of volumes.claims)
    if (claim.volume) addLine(key, keyOf("PersistentVolume", "", claim.volume));
  for (const { group, sections } of groups)
    for (const { slots } of sections)
      for (const { slot } of slots)
        for (const { name } of slot.claims)
          addLine(slot.key, keyOf("PersistentVolumeClaim", group.namespace, name), !slot.pod);
  return [...lines.values()].flatMap((linesByTarget) => [...linesByTarget.values()]);
}

/** Builds lines from each policy's allowed source workloads to the workloads that it selects. */
export function buildPolicyLines(groups: readonly MapGroup[], column: number): readonly MapLine[] {
  const titleAnchors = new Map(
    groups.map(({ group, titleMiddle }) => [
      group.key,
      { id: group.key, column, middle: titleMiddle, keys: [group.key] },
    ]),
  );
  return groups.flatMap(({ group, policies, policyRowMiddle }) => {
    const to: MapAnchor = {
      id: `${group.key} policies`,
      column,
      middle: policyRowMiddle,
      keys: policies.map(({ key }) => key),
    };
    const sources = new Set(policies.flatMap(({ allowed }) => [...allowed]));
    sources.delete(group.key);
    return [...sources].flatMap((source): MapLine[] => {
      const from = titleAnchors.get(source);
      return from ? [{ from, to, isUnready: false, isPolicy: true }] : [];
    });
  });
}

/** How a line is drawn. */
export interface MapStroke {
  readonly id: string;
  readonly path: string;
  readonly line: MapLine;
}

const rounded = (value: number): number => Math.round(value * 100) / 100;

/**
 * Builds the lines' SVG paths, grouped by the gap between columns that they cross. Each gap is 100 SVG units wide, and
 * is stretched on screen so that the lines meet their cards.
 */
export function buildStrokes(lines: readonly MapLine[], columns: number): readonly (readonly MapStroke[])[] {
  const tracks: MapStroke[][] = Array.from({ length: columns }, () => []);
  for (const line of lines) {
    const { from, to } = line;
    const startY = rounded(from.middle);
    const endY = rounded(to.middle);
    // A line within one column loops out to the right and back.
    const path =
      from.column === to.column
        ? `M0 ${startY}C70 ${startY} 70 ${endY} 0 ${endY}`
        : `M0 ${startY}C50 ${startY} 50 ${endY} 100 ${endY}`;
    tracks[from.column]?.push({ id: `${from.id} ${to.id}`, path, line });
  }
  return tracks;
}
