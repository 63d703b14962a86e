/** Aligns each claim with its pod's row, and each volume with its claim's row. Pure. */
import { keyOf } from "../../history/summary.js";
import type { ViewModel } from "../view-model.js";
import { GAP, type MapCard } from "./cards.js";
import { type MapGroup, ROW } from "./groups.js";

/** A storage card without its height, which is always one row. */
type RowCard = Omit<MapCard, "height">;
const withHeight = (card: RowCard): MapCard => ({ ...card, height: ROW });

interface StorageCards {
  readonly claims: readonly MapCard[];
  readonly volumes: readonly MapCard[];
}

/** Above this count, cards for unused storage are collapsed into one card. */
const MAX_UNUSED_CARDS = 12;

/**
 * Stacks one card per key downwards from `top`, or makes a single folded card with `foldedKey` if there are too many.
 */
function stackCards(foldedKey: string, keys: readonly string[], top: number): readonly RowCard[] {
  return keys.length > MAX_UNUSED_CARDS
    ? [{ key: foldedKey, top, folded: keys }]
    : keys.map((key, i) => ({ key, top: top + i * ROW }));
}

/** Places the claims that pods refer to, including missing claims. A shared claim goes beside its first pod. */
function placeClaimsBesidePods(groups: readonly MapGroup[]): {
  readonly cards: readonly RowCard[];
  readonly placed: ReadonlySet<string>;
} {
  const cards: RowCard[] = [];
  const placed = new Set<string>();
  for (const { group, sections } of groups)
    for (const { key: section, top: sectionTop, height, form, slots } of sections) {
      const folded: string[] = [];
      for (const { slot, top } of slots)
        for (const [i, { name }] of slot.claims.entries()) {
          const key = keyOf("PersistentVolumeClaim", group.namespace, name);
          if (placed.has(key)) continue;
          placed.add(key);
          if (form === "names") cards.push({ key, top: top + i * ROW });
          else folded.push(key);
        }
      if (folded.length > 0)
        cards.push({ key: `${section} claims`, top: sectionTop + (height - ROW + GAP) / 2, folded });
    }
  return { cards, placed };
}

/** Lays out claims and volumes. Unused storage starts at the vertical position `unusedTop`. */
export function placeStorage(
  { volumes: { claims, unbound } }: ViewModel,
  groups: readonly MapGroup[],
  unusedTop: number,
): StorageCards {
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
  const unboundTop = unusedTop + Math.min(unused.length, MAX_UNUSED_CARDS) * ROW;
  return {
    claims: claimCards.map(withHeight),
    volumes: [
      ...boundVolumeCards,
      ...stackCards(
        "volumes",
        unbound.map(({ key }) => key),
        unboundTop,
      ),
    ].map(withHeight),
  };
}
