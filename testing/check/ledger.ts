/** Accounts for each object that the old revision has installed. Pure. */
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
