/**
 * Saves the user's preferences in browser storage. If storage is blocked, they last only until the page is reloaded.
 */
type StorageArea = "localStorage" | "sessionStorage";

/** Loads a saved preference. Callers must validate it, because another release may have written it. */
export function loadPreference(area: StorageArea, name: string): unknown {
  try {
    return JSON.parse(globalThis[area].getItem(`mockube-${name}`) ?? "");
  } catch {
    return undefined;
  }
}

export function savePreference(area: StorageArea, name: string, value: unknown): void {
  try {
    globalThis[area].setItem(`mockube-${name}`, JSON.stringify(value));
  } catch {
    // Storage is blocked or full, so the preference is not saved.
  }
}
