/** Finds the clusters of `mockube up` without contacting them. */
import path from "node:path";
import { hasCluster } from "../../cluster/state/up-options.js";
import { isSameFolder } from "../../host/local-machine.js";
import { mockubeHome, namedClustersFolder } from "../../host/named-clusters.js";
import { quoteForHostShell } from "../../testing/process/shell-quote.js";
import { DEFAULT_STATE_FOLDER, formatStateFlag } from "../flags/common.js";
import { listFolder, pruneRegistry } from "./registry.js";

const MAX_LISTED = 10;

interface KnownClusters {
  readonly folders: readonly string[];
  readonly inMemory: readonly { readonly kubeconfig: string; readonly pid?: number }[];
}

export function findKnownClusters(): KnownClusters {
  const registered = pruneRegistry();
  const candidates = [
    ...listFolder(namedClustersFolder()),
    path.resolve(DEFAULT_STATE_FOLDER),
    mockubeHome(),
    ...registered.flatMap(({ state }) => state ?? []).sort(),
  ].filter(hasCluster);
  return {
    // Different paths can lead to the same folder. Keep the first of each.
    folders: candidates.filter((folder, i) => candidates.findIndex((other) => isSameFolder(folder, other)) === i),
    inMemory: registered.flatMap(({ kubeconfig, pid }) => (kubeconfig === undefined ? [] : [{ kubeconfig, pid }])),
  };
}

/** Returns a sentence with the flags that select the existing clusters, or none if there is no cluster. */
export function describeKnownClusters(): string[] {
  const { folders, inMemory } = findKnownClusters();
  const flags = [
    ...folders.map(formatStateFlag),
    ...new Set(inMemory.map(({ kubeconfig }) => `--kubeconfig ${quoteForHostShell(kubeconfig)}`)),
  ];
  if (flags.length === 0) return [];
  const rest = flags.length > MAX_LISTED ? ` and ${flags.length - MAX_LISTED} more in \`mockube list\`` : "";
  return [`Existing clusters: ${flags.slice(0, MAX_LISTED).join(", ")}${rest}`];
}

/** Adds the existing clusters to a message that says that none was found. */
export const withKnownClusters = (message: string): string => [message, ...describeKnownClusters()].join(". ");
