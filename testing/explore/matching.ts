/** Decides which objects of several runs correspond to each other. Everything here is pure. */
import type { ObjectOutcome, RunOutcome } from "./outcome.js";

/** An owner or a label says more about an object's identity than all of its content. */
const IDENTITY_FIELD = /^metadata\.(ownerReferences|labels)/;
const IDENTITY_WEIGHT = 1000;

function distance(a: ObjectOutcome, b: ObjectOutcome): number {
  let sum = Number(a.fate !== b.fate);
  for (const field of new Set([...a.changes.keys(), ...b.changes.keys()]))
    if (a.changes.get(field)?.to !== b.changes.get(field)?.to) sum += IDENTITY_FIELD.test(field) ? IDENTITY_WEIGHT : 1;
  return sum;
}

/** Puts each object at the index of its counterpart in `reference`, the closest pairs first. Extra objects follow. */
function alignWith(
  reference: readonly ObjectOutcome[],
  objects: readonly ObjectOutcome[],
): (ObjectOutcome | undefined)[] {
  const pairs = reference.flatMap((other, index) =>
    objects.map((object) => ({ index, object, distance: distance(object, other) })),
  );
  const aligned: (ObjectOutcome | undefined)[] = reference.map(() => undefined);
  const unmatched = new Set(objects);
  for (const { index, object } of pairs.sort((a, b) => a.distance - b.distance))
    if (!aligned[index] && unmatched.delete(object)) aligned[index] = object;
  return [...aligned, ...unmatched];
}

/** Returns what each run did to each object that any of them has touched. The first run decides how objects are numbered. */
export function matchObjects(runs: readonly RunOutcome[]): Map<string, ObjectOutcome[]> {
  const matched = new Map<string, ObjectOutcome[]>();
  for (const name of [...new Set(runs.flatMap(({ objects }) => [...objects.keys()]))].sort()) {
    const reference: ObjectOutcome[] = [];
    const aligned = runs.map(({ objects }) => {
      const row = alignWith(reference, objects.get(name) ?? []);
      reference.push(...row.slice(reference.length).flatMap((extra) => extra ?? []));
      return row;
    });
    for (const [i, known] of reference.entries()) {
      const fate = known.existed ? "kept" : "absent";
      const untouched: ObjectOutcome = { ...known, fate, changes: new Map(), unhealthy: new Map() };
      matched.set(
        i === 0 ? name : `${name} #${i + 1}`,
        aligned.map((row) => row[i] ?? untouched),
      );
    }
  }
  return matched;
}
