/**
 * Builds kubeconfigs for clients in other containers. These reach the API server through the host name in the cluster's
 * first `--san` flag.
 */
import { chmodSync, statSync } from "node:fs";
import { readContexts } from "../../../client/kubeconfig/contexts.js";
import { hasOnlyOurEntries } from "../../../client/kubeconfig/edit.js";
import { modifyKubeconfig } from "../../../client/kubeconfig/file.js";
import { urlHost } from "../../../cluster/identity/certificate-names.js";
import { UserError } from "../../../host/user-error.js";

/** Matches the host in a `server:` line: an IPv6 address in brackets, or else everything up to the port. */
const SERVER_HOST = /(?<=^ +server: https:\/\/)(\[.*\]|[^:\s]+)/m;

/** Replaces the server's host in a kubeconfig from `renderKubeconfig`. */
export const withServerHost = (kubeconfig: string, host: string): string =>
  kubeconfig.replace(SERVER_HOST, urlHost(host));

/**
 * Writes a copy of the kubeconfig that points to `host`. Throws unless the file is missing, empty, or an earlier copy
 * of this kind.
 */
export async function writeInternalKubeconfig(file: string, kubeconfig: string, host: string): Promise<void> {
  await modifyKubeconfig(file, (text) => {
    const { contexts } = readContexts(file);
    const isEarlierCopy = contexts.length === 1 && !contexts[0].owner && hasOnlyOurEntries(text);
    const isBlank = /^[\s\0]*$/.test(text);
    if (!isEarlierCopy && !isBlank)
      throw new UserError(`--internal-kubeconfig would overwrite ${file}: choose a file of its own`);
    return withServerHost(kubeconfig, host);
  });
  // Make the file readable by everyone, because other containers may run as different users.
  if (statSync(file).isFile()) chmodSync(file, 0o644);
}
