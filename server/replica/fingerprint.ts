import type { KeyValue } from "../../storage/store.js";

/**
 * Identifies the state of a list. Every write has a greater revision than all before it, and every deletion makes the
 * list shorter.
 */
export function listFingerprint(entries: readonly Pick<KeyValue, "revision">[]): string {
  let newest = 0;
  for (const { revision } of entries) if (revision > newest) newest = revision;
  return `${entries.length} ${newest}`;
}
