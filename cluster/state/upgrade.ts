/**
 * A start with a newer version of Kubernetes upgrades the state folder permanently, but only if that start succeeds.
 */
import path from "node:path";
import { sameJson } from "../../api/kinds/go-fmt.js";
import { storagePrefix } from "../../api/kinds/kind.js";
import { getBuiltInKinds } from "../../api/kinds/releases/kinds.js";
import { withoutUnknownFields } from "../../api/kinds/releases/rules.js";
import type { Release } from "../../api/kinds/releases/types.js";
import { encodeAtRevision, readWrittenObject } from "../../server/objects/entries.js";
import { canonicalize } from "../../server/objects/normalize.js";
import { openStore, type Store } from "../../storage/index.js";
import type { WriteDecision } from "../../storage/store.js";
import { commitAll, diffObjects, readStoredKinds } from "./stored-objects.js";
import { writeVersionFile } from "./version-file.js";

export interface Upgrade {
  readonly previous: Release;
  /** Makes the upgrade permanent after a successful start. */
  commit(): Promise<void>;
  /**
   * Brings back the earlier objects and version. Call it when the cluster's store is closed, so that no late write can
   * follow.
   */
  rollBack(): Promise<void>;
}

/** Saves the store's state for a rollback. Call it before updating the folder's version file. */
export function beginUpgrade(folder: string, liveStore: Store, previous: Release): Upgrade {
  const backup = liveStore.fork();
  return {
    previous,
    commit: () => backup.close(),
    async rollBack() {
      let store: Store | undefined;
      try {
        store = openStore({ file: path.join(folder, "store.db"), fsync: true });
        await commitAll(
          store,
          diffObjects({ store, kinds: readStoredKinds(store) }, { store: backup, kinds: readStoredKinds(backup) }),
        );
        // Compact the history, so that a watch cannot replay objects that the newer version wrote.
        if (store.revision > backup.revision) await store.compact(store.revision);
        // Write the version file last, so that a crash cannot leave objects that are newer than the recorded version.
        writeVersionFile(folder, previous);
      } finally {
        await Promise.all([store?.close(), backup.close()]);
      }
    },
  };
}

/**
 * Adds the defaults that are new in `release` to the stored objects, and drops the fields that it has removed.
 * kube-apiserver does both on every read, but mockube serves the stored bytes. If an object's next update did it, that
 * update would look like a change to the spec.
 */
export function upgradeObjects(store: Store, previous: Release, release: Release): Promise<void> {
  const changes = new Map<string, WriteDecision>();
  for (const kind of getBuiltInKinds(release).filter(({ storedAs }) => !storedAs)) {
    for (const entry of store.list(storagePrefix(kind)).entries) {
      const [withOldDefaults, withNewDefaults] = [previous, release].map((settings) => {
        const object = canonicalize(kind, readWrittenObject(entry, kind));
        kind.defaults?.(object, settings);
        return object;
      });
      const upgraded = withoutUnknownFields(release, kind.schema, withNewDefaults);
      if (sameJson(withOldDefaults, upgraded)) continue;
      changes.set(entry.key, {
        action: "put",
        encode: (revision) => encodeAtRevision(canonicalize(kind, upgraded), revision, kind.schema),
      });
    }
  }
  return commitAll(store, changes);
}
