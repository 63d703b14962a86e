import type { KeyValue } from "../../storage/store.js";

/**
 * Fingerprints a list by its length and newest revision. Any write raises the revision, and any deletion shortens the
 * list.
 */
export function listFingerprint(entries: readonly Pick<KeyValue, "revision">[]): string {
  let newest = 0;
  for (const { revision } of entries) if (revision > newest) newest = revision;
  return `${entries.length} ${newest}`;
}
