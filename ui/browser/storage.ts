/**
 * Saves the user's preferences in browser storage. If storage is blocked, they last only until the page is reloaded.
 */
import { unlessThrows } from "../../api/machinery/unless-throws.js";

type StorageArea = "localStorage" | "sessionStorage";

/** Loads a saved preference. Callers must validate it, because another release may have written it. */
export function loadPreference(area: StorageArea, name: string): unknown {
  return unlessThrows(() => JSON.parse(globalThis[area].getItem(`mockube-${name}`) ?? ""));
}

export function savePreference(area: StorageArea, name: string, value: unknown): void {
  // If storage is blocked or full, the preference is not saved.
  unlessThrows(() => globalThis[area].setItem(`mockube-${name}`, JSON.stringify(value)));
}
