/** A named cluster is a state folder in `~/.mockube/clusters`. Its name is the name of the folder. */
import { homedir } from "node:os";
import path from "node:path";
import { isSameFolder } from "./local-machine.js";

/** Names are lowercase, because some file systems ignore case. */
export const CLUSTER_NAME_PATTERN = /^[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?$/;

export const mockubeHome = (): string => path.join(homedir(), ".mockube");
export const namedClustersFolder = (): string => path.join(mockubeHome(), "clusters");
export const namedClusterFolder = (name: string): string => path.join(namedClustersFolder(), name);

/** Returns the name of the cluster in a state folder, or undefined if it is unnamed. */
export function clusterNameOf(state: string | undefined): string | undefined {
  if (state === undefined) return undefined;
  const { dir, base } = path.parse(path.resolve(state));
  const isNamed =
    path.basename(dir) === "clusters" && CLUSTER_NAME_PATTERN.test(base) && isSameFolder(dir, namedClustersFolder());
  return isNamed ? base : undefined;
}
