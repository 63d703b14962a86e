/** Follows the units that a change has renamed, and the objects that it has moved between units. Pure. */
import path from "node:path";
import { isNamespaceOrCrd } from "../../cluster/manifests/dependencies.js";
import { indexOf } from "./needs.js";
import type { DefinedObject, RenderedRevision, RenderedUnit } from "./types.js";

export interface RenameCandidate {
  readonly path: string;
  /** Set for a chart. */
  readonly chartName: string | undefined;
  /** Undefined if it cannot be rendered. */
  readonly revision: RenderedRevision | undefined;
}

const MIN_LIKENESS = 0.5;
const STORAGE_KINDS = new Set(["PersistentVolumeClaim", "PersistentVolume", "StatefulSet"]);

/** Whether deleting the object can lose anything that installing it again would not restore. */
export const mayHoldData = ({ object }: DefinedObject): boolean =>
  STORAGE_KINDS.has(object.kind) || isNamespaceOrCrd(object);

/** Unrelated applications can share a Namespace. */
function listOwnKeys(revision: RenderedRevision | undefined): Set<string> {
  const entries = revision ? [...indexOf(revision)] : [];
  const own = entries.filter(([, { object }]) => object.kind !== "Namespace");
  return new Set((own.length > 0 ? own : entries).map(([key]) => key));
}

/** The share of the old objects that the new unit has too. A chart is its release, whatever it renders. */
function likenessOf(from: RenameCandidate, to: RenameCandidate): number {
  if (from.chartName !== undefined || to.chartName !== undefined) return Number(from.chartName === to.chartName);
  // Without its objects, only its name can show that it is the same. To take it for another would skip the upgrade.
  if (!from.revision) return path.basename(from.path) === path.basename(to.path) ? MIN_LIKENESS : 0;
  const keys = listOwnKeys(from.revision);
  return keys.size === 0 ? 0 : keys.intersection(listOwnKeys(to.revision)).size / keys.size;
}

/** Overlays can have the same objects, and are then told apart by the ends of their paths. */
function countCommonEnd(from: RenameCandidate, to: RenameCandidate): number {
  const [a, b] = [from, to].map((each) => each.path.split(path.sep).reverse());
  const firstDifference = a.findIndex((name, i) => name !== b[i]);
  return firstDifference < 0 ? a.length : firstDifference;
}

/** Maps each unit that has vanished to the new unit that it has become, if there is one. */
export function pairRenames<From extends RenameCandidate, To extends RenameCandidate>(
  vanished: readonly From[],
  newcomers: readonly To[],
): Map<From, To> {
  const pairs = vanished
    .flatMap((from) => newcomers.map((to) => ({ from, to, likeness: likenessOf(from, to) })))
    .filter(({ likeness }) => likeness >= MIN_LIKENESS)
    .sort((a, b) => b.likeness - a.likeness || countCommonEnd(b.from, b.to) - countCommonEnd(a.from, a.to));
  const renames = new Map<From, To>();
  const taken = new Set<To>();
  for (const { from, to } of pairs) {
    if (renames.has(from) || taken.has(to)) continue;
    renames.set(from, to);
    taken.add(to);
  }
  return renames;
}

/** Lists the keys of the objects that `revision` has, and `other` lacks. */
function subtract(revision: RenderedRevision | undefined, other: RenderedRevision | undefined): string[] {
  const keys = revision ? [...indexOf(revision).keys()] : [];
  const others = other && indexOf(other);
  return keys.filter((key) => !others?.has(key));
}

/** An object has moved if one unit has lost it, and another has gained it. Helm deletes what a chart loses in any case. */
export function withMoves(all: readonly RenderedUnit[]): RenderedUnit[] {
  // A unit that has moved from one checked path to another is not deleted.
  const formerPaths = new Set(all.map(({ formerPath }) => formerPath));
  const units = all.filter((unit) => !(unit.deletedFolders && formerPaths.has(unit.path)));
  const gains = new Map<string, string>();
  for (const { path: gainer, current, old, reason } of units)
    for (const key of reason ? [] : subtract(current, old)) gains.set(key, gainer);

  return units.map((unit) => {
    const movedObjects = new Map<string, string>();
    for (const key of unit.type === "chart" ? [] : subtract(unit.old, unit.current)) {
      const gainer = gains.get(key);
      if (gainer) movedObjects.set(key, gainer);
    }
    return { ...unit, movedObjects };
  });
}
