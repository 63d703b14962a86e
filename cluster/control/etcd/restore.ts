import { readFile } from "node:fs/promises";
import { customResourceDefinition } from "../../../api/kinds/apiextensions/customresourcedefinition/index.js";
import { storagePrefix } from "../../../api/kinds/kind.js";
import { readSnapshot } from "../../../storage/etcd/index.js";
import { openStore, type Store, type WriteDecision } from "../../../storage/index.js";
import { commitAll, readStoredKinds } from "../../state/stored-objects.js";
import { createValueCodec } from "./value-codec.js";

/**
 * Keys that each kube-apiserver writes for itself. Source: pkg/registry/core/service/allocator/storage,
 * pkg/controlplane/reconcilers.
 */
const APISERVER_INTERNAL_KEYS = /^(compact_rev_key$|\/registry\/(ranges|masterleases)\/)/;

type SavedKeys = ReturnType<typeof readSnapshot>;

/** Decodes the saved values, using the built-in kinds and the CRDs in `store`. */
function decodeAll(store: Store, saved: SavedKeys): Promise<(readonly [string, WriteDecision])[]> {
  const kinds = readStoredKinds(store);
  const codec = createValueCodec(() => kinds);
  return Promise.all(
    saved.map(
      async ({ key, value }) => [key, { action: "put", encode: await codec.fromEtcdValue(key, value) }] as const,
    ),
  );
}

/**
 * Restores an etcd snapshot into an empty store, in one commit. Throws if the file is unreadable or not a snapshot, or
 * if the store is not empty.
 */
export async function restoreEtcdSnapshot(store: Store, file: string): Promise<void> {
  if (store.count("") > 0)
    throw new Error(
      "the state folder already contains a cluster: restore the snapshot into a new folder (--state DIR)",
    );
  const saved = readSnapshot(await readFile(file)).filter(({ key }) => !APISERVER_INTERNAL_KEYS.test(key));

  // Decoding a custom object requires its CRD, so load the CRDs into a scratch store first.
  const isCrd = ({ key }: SavedKeys[number]): boolean => key.startsWith(storagePrefix(customResourceDefinition));
  const crds = saved.filter(isCrd);
  const scratch = openStore({ file: ":memory:" });
  try {
    await commitAll(scratch, await decodeAll(scratch, crds));
    const crdsFirst = [...crds, ...saved.filter((entry) => !isCrd(entry))];
    await commitAll(store, await decodeAll(scratch, crdsFirst));
  } finally {
    await scratch.close();
  }
}
