/** Keeps the editor's unsaved texts over a reload. The page reads them without loading the editor. */
import { loadPreference, savePreference } from "../browser/storage.js";
import type { SavedFile } from "../protocol/editor.js";

export function loadDrafts(token: string, run: string): Map<string, SavedFile> {
  const stored = loadPreference("sessionStorage", `drafts ${token} ${run}`);
  return new Map(Array.isArray(stored) ? stored : []);
}

export const saveDrafts = (token: string, run: string, drafts: ReadonlyMap<string, SavedFile>): void =>
  savePreference("sessionStorage", `drafts ${token} ${run}`, [...drafts]);
