/**
 * Records the clusters that `mockube up` has started outside the default folders, so that `mockube list` can find them.
 * Each cluster has its own file, so concurrent commands need no lock. Errors are ignored, because a cluster must work
 * without a home folder.
 */

import { createHash } from "node:crypto";
import { lstatSync, mkdirSync, readFileSync, rmdirSync, statSync, unlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { hasCluster } from "../../cluster/state/up-options.js";
import { readableEntries } from "../../host/files/readable-entries.js";
import { homeFolder, isProcessRunning, isSameFolder } from "../../host/local-machine.js";
import { clusterNameOf, mockubeHome, namedClustersFolder } from "../../host/named-clusters.js";

/** A state folder, or the kubeconfig and process of an in-memory cluster. */
interface ClusterLocation {
  readonly state?: string;
  readonly kubeconfig?: string;
  readonly pid?: number;
}

const registryFolder = (): string => path.join(namedClustersFolder(), ".unnamed");

function entryFile(location: ClusterLocation): string {
  const key = location.state ?? String(location.pid);
  return path.join(registryFolder(), createHash("sha256").update(key).digest("hex").slice(0, 16));
}

/** Returns the paths of a folder's entries, or none if it cannot be read. */
export const listFolder = (folder: string): string[] =>
  readableEntries(folder)
    .sort()
    .map((name) => path.join(folder, name));

/** Whether this is the folder of named clusters, with nothing of the user's in it. */
export const holdsOnlyRegistry = (folder: string): boolean =>
  isSameFolder(folder, namedClustersFolder()) &&
  listFolder(namedClustersFolder()).every((entry) => entry === registryFolder());

export function registerCluster({ state, kubeconfig, pid }: ClusterLocation): void {
  if (state === mockubeHome() || clusterNameOf(state) !== undefined) return;
  unlessThrows(() => {
    // Do nothing if the home folder belongs to another user, as under sudo. New folders would belong to root, and the
    // user could not create clusters in them.
    const { uid } = statSync(homeFolder());
    const isOtherUsersHome = process.getuid !== undefined && process.getuid() !== uid;
    if (isOtherUsersHome) return;

    for (const folder of [mockubeHome(), namedClustersFolder(), registryFolder()])
      unlessThrows(() => mkdirSync(folder));
    writeFileSync(entryFile({ state, pid }), JSON.stringify(state === undefined ? { kubeconfig, pid } : { state }));
  });
}

/** Reads a registry entry. If its cluster no longer exists, removes the entry and returns undefined. */
function readOrRemoveEntry(file: string): ClusterLocation | undefined {
  const location: ClusterLocation = JSON.parse(readFileSync(file, "utf8"));
  if (hasCluster(location.state) || isProcessRunning(location.pid)) return location;
  unlinkSync(file);
  return undefined;
}

/** Forgets the clusters that no longer exist, and returns the others. */
export const pruneRegistry = (): ClusterLocation[] =>
  listFolder(registryFolder()).flatMap((file) => unlessThrows(() => readOrRemoveEntry(file)) ?? []);

/** Removes a cluster's registry entry, and then the registry's folders if they are empty. */
export function unregisterCluster(location: ClusterLocation): void {
  unlessThrows(() => {
    unlinkSync(entryFile(location));
    for (const folder of [registryFolder(), namedClustersFolder(), mockubeHome()]) {
      // Skip a symlink that the user has created, because on Windows `rmdir` would remove it.
      if (lstatSync(folder).isDirectory()) rmdirSync(folder);
    }
  });
}
