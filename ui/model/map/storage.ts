/** Aligns each claim with its pod's row, and each volume with its claim's row. Pure. */
import { keyOf } from "../../history/summary.js";
import type { ViewModel } from "../view-model.js";
import { GAP, type MapCard } from "./cards.js";
import { type MapGroup, type MapSection, POD_ROW_HEIGHT } from "./groups.js";

/** A storage card without its height, which is always one row. */
type RowCard = Omit<MapCard, "height">;
const withHeight = (card: RowCard): MapCard => ({ ...card, height: POD_ROW_HEIGHT });

/** Above this count, cards for unused storage are collapsed into one card. */
const MAX_UNUSED_CARDS = 12;

/**
 * Stacks one card per key downwards from `top`, or makes a single folded card with `foldedKey` if there are too many.
 */
function stackCards(foldedKey: string, keys: readonly string[], top: number): readonly RowCard[] {
  return keys.length > MAX_UNUSED_CARDS
    ? [{ key: foldedKey, top, folded: keys }]
    : keys.map((key, i) => ({ key, top: top + i * POD_ROW_HEIGHT }));
}

/** Places the claims of a section's pods, except those already in `placed`, and adds their keys to `placed`. */
function placeSectionClaims(section: MapSection, namespace: string, placed: Set<string>): RowCard[] {
  const cards: RowCard[] = [];
  for (const { slot, top } of section.slots) {
    for (const [i, { name }] of slot.claims.entries()) {
      const key = keyOf("PersistentVolumeClaim", namespace, name);
      if (placed.has(key)) continue;
      placed.add(key);
      cards.push({ key, top: top + i * POD_ROW_HEIGHT });
    }
  }
  if (section.form === "names" || cards.length === 0) return cards;

  // The section does not list its pods by name, so their claims are folded into one card.
  const centeredTop = section.top + (section.height - POD_ROW_HEIGHT + GAP) / 2;
  return [{ key: `${section.key} claims`, top: centeredTop, folded: cards.map(({ key }) => key) }];
}

/** Places the claims that pods refer to, including missing claims. A shared claim goes beside its first pod. */
function placeClaimsBesidePods(groups: readonly MapGroup[]): {
  readonly cards: readonly RowCard[];
  readonly placed: ReadonlySet<string>;
} {
  const placed = new Set<string>();
  const cards = groups.flatMap(({ workload, sections }) =>
    sections.flatMap((section) => placeSectionClaims(section, workload.namespace, placed)),
  );
  return { cards, placed };
}

/** Lays out claims and volumes. Unused storage starts at the vertical position `unusedTop`. */
export function placeStorage(
  { volumes: { claims, unbound } }: ViewModel,
  groups: readonly MapGroup[],
  unusedTop: number,
): { readonly claims: readonly MapCard[]; readonly volumes: readonly MapCard[] } {
  const { cards, placed } = placeClaimsBesidePods(groups);
  const unused = claims.filter(({ key }) => !placed.has(key)).map(({ key }) => key);
  const claimCards = [...cards, ...stackCards("claims", unused, unusedTop)];

  const volumeKeyByClaim = new Map(
    claims.map(({ key, claim }) => [key, claim.volume && keyOf("PersistentVolume", "", claim.volume)]),
  );
  const boundVolumeCards = claimCards.flatMap(({ key, top, folded }): RowCard[] => {
    const volumes = (folded ?? [key]).flatMap((claim) => volumeKeyByClaim.get(claim) || []);
    if (folded) return volumes.length > 0 ? [{ key: `${key} volumes`, top, folded: volumes }] : [];
    return volumes.map((volume) => ({ key: volume, top }));
  });

  const unboundTop = unusedTop + Math.min(unused.length, MAX_UNUSED_CARDS) * POD_ROW_HEIGHT;
  const unboundKeys = unbound.map(({ key }) => key);
  const volumeCards = [...boundVolumeCards, ...stackCards("volumes", unboundKeys, unboundTop)];
  return { claims: claimCards.map(withHeight), volumes: volumeCards.map(withHeight) };
}
