import { isSameFolder } from "../local-machine.js";
import { openKubeconfig } from "./document.js";
import { findByName, itemFields, readOwnerExtension } from "./entries.js";
import { type AdminConnection, clusterFields } from "./render.js";

const hostOf = (url: unknown): string | undefined =>
  URL.canParse(String(url)) ? new URL(String(url)).hostname : undefined;

/**
 * Returns the kubeconfig text with a restarted cluster's server URL updated. An entry is left unchanged if it has a
 * different CA, or if the user has pointed it to another host, such as a tunnel. Throws KubeconfigError.
 */
export function refreshServer(
  text: string,
  connection: AdminConnection,
  stateFolder: string,
  previousServer?: string,
): string {
  const document = openKubeconfig(text);
  const { clusters, contexts } = document.config();
  const { server, "certificate-authority-data": ca } = clusterFields(connection);
  const ownHosts = [server, previousServer].map(hostOf);
  let isChanged = false;
  for (const context of contexts) {
    const ownerStateFolder = readOwnerExtension(context)?.state;
    if (ownerStateFolder === undefined || !isSameFolder(ownerStateFolder, stateFolder)) continue;

    const name = String(itemFields(context, "context").cluster);
    const fields = itemFields(findByName(clusters, name), "cluster");
    const hasOurCa = fields["certificate-authority-data"] === ca;
    const isOutdated = hasOurCa && fields.server !== server && ownHosts.includes(hostOf(fields.server));
    if (!isOutdated) continue;
    document.setServer(name, server);
    isChanged = true;
  }
  return isChanged ? document.text() : text;
}
