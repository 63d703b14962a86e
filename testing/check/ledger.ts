/** Accounts for each object that the old revision has installed. Pure. */
import type { NamedObject } from "../../client/explanations/phrase.js";
import { keyOfObject } from "../../diagnosis/findings/finding.js";
import { helmHooksOf } from "../../diagnosis/objects/workloads.js";
import type { Inventory, ObjectFate, StockedObject, UpgradeChange } from "./record.js";
import type { DefinedObject } from "./types.js";

export interface LedgerEntry extends StockedObject {
  readonly fate: ObjectFate;
}

function compare(before: StockedObject, after: StockedObject | undefined): ObjectFate {
  if (!after) return "deleted";
  if (after.uid !== before.uid) return "replaced";
  return after.digest === before.digest ? "kept" : "changed";
}

export const compileLedger = (before: Inventory, after: Inventory): LedgerEntry[] =>
  [...before.objects].map(([key, stocked]) => ({ ...stocked, fate: compare(stocked, after.objects.get(key)) }));

type StockedWorkload = NonNullable<StockedObject["workload"]>;

/** The names of its containers, with their images in any version. */
function programsOf({ images }: StockedWorkload): string {
  const containers = Object.entries(images).map(([name, image]) => `${name} ${image.replace(/(:[^/@]*)?(@.*)?$/, "")}`);
  return containers.sort().join();
}

/** Returns a function that lists the added workloads which run the same programs as one of the old revision. */
export function createHeirFinder(before: Inventory, after: Inventory): (workload: NamedObject) => NamedObject[] {
  const added = [...after.objects].flatMap(([key, { object, workload }]) =>
    workload?.pods.length && !before.objects.has(key) ? { object, programs: programsOf(workload) } : [],
  );
  const byPrograms = Map.groupBy(added, ({ programs }) => programs);
  return (object) => {
    const old = before.objects.get(keyOfObject(object))?.workload;
    return (old && byPrograms.get(programsOf(old))?.map((heir) => heir.object)) ?? [];
  };
}

/** Scaling only adds pods, or only removes some. */
function hasRestarted(before: StockedWorkload, after: StockedWorkload): boolean {
  const [old, current] = [new Set(before.pods), new Set(after.pods)];
  return !old.isSubsetOf(current) && !current.isSubsetOf(old);
}

function compareImages(before: StockedWorkload, after: StockedWorkload): NonNullable<UpgradeChange["images"]> {
  const [from, to] = [before, after].map(({ images }) => new Map(Object.entries(images)));
  const containers = [...new Set([...from.keys(), ...to.keys()])];
  const changed = containers.filter((container) => from.get(container) !== to.get(container));
  return changed.map((container) => ({ container, from: from.get(container), to: to.get(container) }));
}

function describeChange({ object, fate, workload }: LedgerEntry, after: Inventory): UpgradeChange {
  const successor = after.objects.get(keyOfObject(object))?.workload;
  if (!workload || !successor) return { ...object, fate };
  const images = compareImages(workload, successor);
  const isRestarted = fate === "changed" && hasRestarted(workload, successor);
  return { ...object, fate, ...(isRestarted && { isRestarted }), ...(images.length > 0 && { images }) };
}

function isWorthListing({ fate, claim, volume }: LedgerEntry, definition: DefinedObject | undefined): boolean {
  // A volume that the path has not defined has a name from the rehearsal, and its claim stands for it.
  if (volume) return fate !== "kept" && definition !== undefined;
  // Helm replaces its hooks in every upgrade.
  const isHook = !claim && definition !== undefined && helmHooksOf(definition.object).length > 0;
  return fate !== "kept" && !(isHook && fate === "replaced");
}

export function listChanges(
  before: Inventory,
  after: Inventory,
  defined: ReadonlyMap<string, DefinedObject>,
): UpgradeChange[] {
  return compileLedger(before, after)
    .filter((entry) => isWorthListing(entry, defined.get(keyOfObject(entry.object))))
    .map((entry) => describeChange(entry, after));
}
