/** A named cluster is a state folder in `~/.mockube/clusters`. Its name is the name of the folder. */
import { existsSync } from "node:fs";
import path from "node:path";
import { homeFolder, isSameFolder } from "./local-machine.js";

/** Names are lowercase, because some file systems ignore case. */
export const CLUSTER_NAME_PATTERN = /^[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?$/;

export const mockubeHome = (): string => path.join(homeFolder(), ".mockube");
export const namedClustersFolder = (): string => path.join(mockubeHome(), "clusters");
export const namedClusterFolder = (name: string): string => path.join(namedClustersFolder(), name);

/** An empty file in the state folder of a cluster that mockube's `kind` command has created. */
export const KIND_MARKER_FILE = "created-by-kind";
export const hasKindMarker = (state: string): boolean => existsSync(path.join(state, KIND_MARKER_FILE));
/** The folder in the state folder for the audit log that a kind configuration asks for. */
export const KIND_AUDIT_FOLDER = "kind-audit";

/** kind gives this name to a cluster's context, and to its cluster and user entries. */
export const kindContextName = (clusterName: string): string => `kind-${clusterName}`;
export const isKindContextName = (name: string): boolean => name.startsWith("kind-");

/** Returns the name of the cluster in a state folder, or undefined if it is unnamed. */
export function clusterNameOf(state: string | undefined): string | undefined {
  if (state === undefined) return undefined;
  const { dir, base } = path.parse(path.resolve(state));
  const isNamed =
    path.basename(dir) === "clusters" && CLUSTER_NAME_PATTERN.test(base) && isSameFolder(dir, namedClustersFolder());
  return isNamed ? base : undefined;
}
