/** Opens a cluster's store, and records this process as the owner of the state folder. */
import path from "node:path";
import { event } from "../../api/kinds/core/event/index.js";
import { storagePrefix } from "../../api/kinds/kind.js";
import type { ShutdownStack } from "../../client/helpers/shutdown-stack.js";
import { removeFileSync } from "../../host/files/remove-tree.js";
import { type OpenedStore, openStore, type Store, type StoreOptions } from "../../storage/index.js";
import { readProcessFile, removeProcessFile, writeProcessFile } from "./process-file.js";

/**
 * How often an idle cluster checks that its store's files have not been removed or replaced. Each write also checks
 * this.
 */
const CHECK_INTERVAL_MS = 750;

/** Opens the store in the state folder, or in memory if there is no folder. */
export function openClusterStore(
  folder: string | undefined,
  options: Pick<StoreOptions, "fsync" | "preallocates" | "onNotice" | "onLost">,
  shutdown: ShutdownStack,
): OpenedStore {
  const file = folder ? path.join(folder, "store.db") : ":memory:";
  const store = openStore({ file, seldomReadPrefix: storagePrefix(event), ...options });
  shutdown.add(() => store.close());
  if (folder) {
    // A process file is left only by an owner that was killed, possibly while it held the lock on its own kubeconfig.
    if (readProcessFile(folder)) removeFileSync(path.join(folder, "kubeconfig.lock"));
    writeProcessFile(folder);
    const timer = setInterval(() => store.findLoss(), CHECK_INTERVAL_MS).unref();
    shutdown.add(() => {
      clearInterval(timer);
      if (!store.findLoss()) removeProcessFile(folder);
    });
  }
  return store;
}

/**
 * Throws if the store has lost its state folder. Call it before using a path there, because another cluster may own the
 * folder now.
 */
export function assertFolderOwned(store: Store): void {
  const loss = store.findLoss?.();
  if (loss) throw loss;
}
