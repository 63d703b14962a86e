/**
 * A start with a newer version of Kubernetes upgrades the state folder permanently, but only if that start succeeds.
 */
import path from "node:path";
import type { Release } from "../../api/kinds/releases/types.js";
import { openStore, type Store } from "../../storage/index.js";
import { readStoredKinds } from "../copies/snapshots/disk.js";
import { commitAll, diffObjects } from "../copies/snapshots/objects.js";
import { writeVersionFile } from "./version-file.js";

export interface Upgrade {
  /** Makes the upgrade permanent after a successful start. */
  commit(): Promise<void>;
  /**
   * Brings back the earlier objects and version. Call it when the cluster's store is closed, so that no late write can
   * follow.
   */
  rollBack(): Promise<void>;
}

/** Saves the store's state for a rollback. Call it before updating the folder's version file. */
export function beginUpgrade(folder: string, opened: Store, previous: Release): Upgrade {
  const before = opened.fork();
  return {
    commit: () => before.close(),
    async rollBack() {
      let store: Store | undefined;
      try {
        store = openStore({ file: path.join(folder, "store.db"), fsync: true });
        await commitAll(
          store,
          diffObjects({ store, kinds: readStoredKinds(store) }, { store: before, kinds: readStoredKinds(before) }),
        );
        // watches must not replay objects of the newer version
        if (store.revision > before.revision) await store.compact(store.revision);
        // write the version last, so that a crash cannot leave objects newer than the recorded version
        writeVersionFile(folder, previous);
      } finally {
        await Promise.all([store?.close(), before.close()]);
      }
    },
  };
}
