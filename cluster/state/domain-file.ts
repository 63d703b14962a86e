/** Records the cluster domain of a state folder. A folder without the file has the default domain. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { DEFAULT_CLUSTER_DOMAIN, isClusterDomain } from "../../dns/domain.js";
import { removeFileSync } from "../../host/files/remove-tree.js";
import { UserError } from "../../host/user-error.js";

export const DOMAIN_FILE = "cluster-domain";

/** Returns the domain of the cluster that exists in `folder`. Throws if another one is requested. */
export function readClusterDomain(folder: string, requested: string | undefined): string {
  const file = path.join(folder, DOMAIN_FILE);
  const recorded = existsSync(file) ? readFileSync(file, "utf8").trim() : DEFAULT_CLUSTER_DOMAIN;
  if (!isClusterDomain(recorded)) throw new UserError(`${file} is damaged: it must contain the cluster's domain`);
  if (requested !== undefined && requested !== recorded)
    throw new UserError(
      `the cluster in ${folder} has the domain ${recorded}, which cannot be changed to ${requested}. For a new cluster, use another --name or --state`,
    );
  return recorded;
}

/**
 * Records the domain of a new cluster. The write need not be atomic: it precedes the store's first commit, and the file
 * is not read while the store is empty.
 */
export function writeClusterDomain(folder: string, domain: string): void {
  const file = path.join(folder, DOMAIN_FILE);
  if (domain === DEFAULT_CLUSTER_DOMAIN) removeFileSync(file);
  else writeFileSync(file, `${domain}\n`, { flush: true });
}
