/** The namespace, the search and the selected object, which survive a reload of the tab. */

import { loadPreference, savePreference } from "../browser/storage.js";
import type { ViewFilter } from "../model/filter.js";

export interface SavedView {
  readonly namespace: string;
  readonly selected?: string;
  readonly filter?: ViewFilter;
}

/**
 * Loads the saved view if it belongs to the cluster with this `token`. The same browser tab may have shown another
 * cluster before.
 */
export function loadView(token: string): SavedView {
  const saved = Object(loadPreference("sessionStorage", "selection"));
  return saved.token === token && typeof saved.namespace === "string" ? saved : { namespace: "" };
}

export const saveView = (token: string, change: Partial<SavedView>): void =>
  savePreference("sessionStorage", "selection", { ...loadView(token), ...change, token });
