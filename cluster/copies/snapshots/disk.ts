import { mkdirSync, mkdtempSync } from "node:fs";
import { open, readdir, readFile, rename, rm } from "node:fs/promises";
import path from "node:path";
import { KindCatalogue } from "../../../api/kinds/catalogue.js";
import { getRelease, NEWEST_VERSION } from "../../../api/kinds/releases/index.js";
import { serveDefinitions } from "../../../server/definitions.js";
import { bareError } from "../../../server/errors.js";
import { openStore, type Store } from "../../../storage/index.js";
import { syncFile, syncFolder, writeFileAtomic } from "../../state/atomic-write.js";
import { assertFolderOwned } from "../../state/store.js";
import type { ControlPlane } from "../../types.js";
import { copyPodData } from "../fork/folder.js";
import type { SnapshotRepository, SnapshotSummary, SnapshotsFolder } from "./types.js";

/** The name prefix of incomplete snapshot folders. A valid snapshot name cannot start with it. */
const PARTIAL_PREFIX = ".partial-";

/**
 * Stores snapshots in the state folder. Each is a folder with `store.db`, the pods' files and `snapshot.json`. A folder
 * is written and deleted under a temporary name, so an incomplete snapshot is never visible. Earlier versions of
 * mockube ignore these folders.
 */
export function createDiskSnapshots(plane: ControlPlane, { folder, store }: SnapshotsFolder): SnapshotRepository {
  assertFolderOwned(store);
  const snapshotFolder = ({ name }: Pick<SnapshotSummary, "name">): string => path.join(folder, name);
  const listFolderNames = async (): Promise<string[]> =>
    readdir(folder).catch((error: NodeJS.ErrnoException) => {
      if (error.code === "ENOENT") return [];
      throw error;
    });
  /** Reads a snapshot's summary, or returns undefined if the folder is not a snapshot. */
  const readSummary = async (name: string): Promise<SnapshotSummary | undefined> => {
    const text = await readFile(path.join(snapshotFolder({ name }), "snapshot.json"), "utf8").catch(
      (error: NodeJS.ErrnoException) => {
        if (error.code === "ENOENT" || error.code === "ENOTDIR") return undefined;
        throw error;
      },
    );
    return text === undefined ? undefined : { ...JSON.parse(text), name };
  };
  const createPartialFolder = (): string => {
    assertFolderOwned(store);
    mkdirSync(folder, { recursive: true });
    return mkdtempSync(path.join(folder, PARTIAL_PREFIX));
  };
  // remove partial folders left by a killed process
  const cleanup = listFolderNames()
    .then((entries) =>
      Promise.all(
        entries
          .filter((name) => name.startsWith(PARTIAL_PREFIX))
          .map((name) => rm(path.join(folder, name), { recursive: true })),
      ),
    )
    .catch((error) => plane.config.log.warn({ error: String(error) }, "failed to remove a snapshot's leftover files"));

  return {
    async list() {
      await cleanup;
      assertFolderOwned(store);
      const found = await Promise.all(
        (await listFolderNames()).filter((name) => !name.startsWith(".")).map(readSummary),
      );
      return found.flatMap((summary) => summary ?? []);
    },
    async put(summary) {
      const partialFolder = createPartialFolder();
      try {
        // copy the store and the files synchronously, so that they are consistent
        store.copyTo(path.join(partialFolder, "store.db"));
        plane.pods?.flush();
        copyPodData(plane.folder, partialFolder);
        const { revision, created } = summary;
        await writeFileAtomic(path.join(partialFolder, "snapshot.json"), `${JSON.stringify({ revision, created })}\n`);
        // Windows flushes only files that are open for writing
        const copy = await open(path.join(partialFolder, "store.db"), "r+");
        await syncFile(copy).finally(() => copy.close());
        await rename(partialFolder, snapshotFolder(summary));
        await syncFolder(folder);
      } catch (error) {
        await rm(partialFolder, { recursive: true, force: true });
        throw error;
      }
    },
    async open(summary) {
      const diskStore = openStore({ file: path.join(snapshotFolder(summary), "store.db") });
      try {
        // a missing or truncated file opens as an empty store, and restoring that would delete every object
        if (diskStore.count("") === 0)
          throw bareError(`the snapshot in ${snapshotFolder(summary)} is damaged: its store.db is missing or empty`);
        const snapshotStore = diskStore.fork();
        return {
          revision: summary.revision,
          store: snapshotStore,
          folder: snapshotFolder(summary),
          kinds: readStoredKinds(snapshotStore),
          end: () => snapshotStore.close(),
        };
      } finally {
        await diskStore.close();
      }
    },
    async remove(summary) {
      const partialFolder = createPartialFolder();
      await rename(snapshotFolder(summary), path.join(partialFolder, summary.name));
      await rm(partialFolder, { recursive: true });
    },
  };
}

/**
 * Lists the kinds in a snapshot, including those of its CRDs. Objects are read in their stored version, so the
 * conversion webhook is a stub.
 */
export function readStoredKinds(store: Store) {
  const kinds = new KindCatalogue(undefined, getRelease(NEWEST_VERSION));
  serveDefinitions(store, kinds, () => () => Promise.reject(new Error("a snapshot converts nothing"))).stop();
  return kinds.stored;
}
