/** Accounts for each object that the old revision has installed. Pure. */
import type { Inventory, ObjectFate, PathReport, StockedObject } from "./types.js";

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

export const listChanges = (ledger: readonly LedgerEntry[]): PathReport["changes"] =>
  ledger.filter(({ fate }) => fate !== "kept").map(({ object, fate }) => ({ ...object, fate }));
