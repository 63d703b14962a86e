import type { ApiObject } from "../../api/kinds/object.js";
import type { ManifestObject } from "./read.js";

/** The cluster that a batch is loaded into. `policiesAt` is the revision whose policies judge a write. */
export interface BatchWriter {
  /** Creates or updates an object. Returns the stored object, unless it was rejected. */
  write(item: ManifestObject, policiesAt: number | undefined): Promise<ApiObject | undefined>;
  /** Returns the stored version of an object of a built-in kind, if it exists. */
  find(object: ApiObject): Promise<ApiObject | undefined>;
  /** Sends a merge patch for an object's metadata. Does nothing if the object is gone. */
  patchMetadata(item: ManifestObject, metadata: object, policiesAt: number | undefined): Promise<unknown>;
  /** Waits for the controllers, and returns the revision. Undefined if the user may not choose one for a write. */
  settle(withinMs: number): Promise<{ readonly revision: number; readonly idle: boolean } | undefined>;
}

/** How long a batch waits for the controllers; briefly, once it has found that the cluster does not become idle. */
export const SETTLE_MS = 10_000;
const BUSY_SETTLE_MS = 100;

/** Returns a function that waits for the controllers, and returns the revision like `BatchWriter.settle`. */
export function createSettler(writer: BatchWriter): () => Promise<number | undefined> {
  let settleMs = SETTLE_MS;
  return async () => {
    const result = await writer.settle(settleMs);
    if (!result?.idle) settleMs = BUSY_SETTLE_MS;
    return result?.revision;
  };
}
