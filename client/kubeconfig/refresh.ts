import { isSameFolder } from "../../host/local-machine.js";
import { isOutOfDate, parseCertificateData } from "./certificates.js";
import { openKubeconfig } from "./document.js";
import { findByName, itemFields, readOwnerExtension } from "./entries.js";
import { type AdminConnection, adminFields, adminUserName, clusterFields } from "./render.js";

const hostOf = (url: unknown): string | undefined =>
  URL.canParse(String(url)) ? new URL(String(url)).hostname : undefined;

const CA_FIELD = "certificate-authority-data";
const CERTIFICATE_FIELD = "client-certificate-data";

/** A renewed CA keeps its key. */
function isSameAuthority(data: unknown, ownData: string): boolean {
  if (data === ownData) return true;
  const [found, own] = [data, ownData].map(parseCertificateData);
  return found !== undefined && own !== undefined && found.publicKey.equals(own.publicKey);
}

/** Whether this is a certificate that the cluster gave its administrator earlier, and that no longer works. */
function isOutdatedAdminCertificate(data: unknown, connection: AdminConnection): boolean {
  const found = parseCertificateData(data);
  const current = parseCertificateData(adminFields(connection)[CERTIFICATE_FIELD]);
  const ca = parseCertificateData(clusterFields(connection)[CA_FIELD]);
  if (!found || !current || !ca) return false;
  return isOutOfDate(found) && found.subject === current.subject && found.verify(ca.publicKey);
}

/**
 * Returns the kubeconfig text with a restarted cluster's server URL and renewed certificates. An entry with a different
 * CA is left unchanged. So is a URL that the user has pointed to another host, such as a tunnel. Throws KubeconfigError.
 */
export function refreshServer(
  text: string,
  connection: AdminConnection,
  stateFolder: string,
  previousServer?: string,
): string {
  const document = openKubeconfig(text);
  const { clusters, contexts, users } = document.config();
  const { server, [CA_FIELD]: ca } = clusterFields(connection);
  const ownHosts = [server, previousServer].map(hostOf);
  let isChanged = false;
  const setValue: typeof document.setValue = (...args) => {
    document.setValue(...args);
    isChanged = true;
  };
  for (const context of contexts) {
    const ownerStateFolder = readOwnerExtension(context)?.state;
    if (ownerStateFolder === undefined || !isSameFolder(ownerStateFolder, stateFolder)) continue;

    const name = String(itemFields(context, "context").cluster);
    const fields = itemFields(findByName(clusters, name), "cluster");
    if (!isSameAuthority(fields[CA_FIELD], ca)) continue;
    if (fields[CA_FIELD] !== ca) setValue("cluster", name, CA_FIELD, ca);
    if (fields.server !== server && ownHosts.includes(hostOf(fields.server)))
      setValue("cluster", name, "server", server);

    const admin = adminUserName(name);
    if (!isOutdatedAdminCertificate(itemFields(findByName(users, admin), "user")[CERTIFICATE_FIELD], connection))
      continue;
    for (const [key, value] of Object.entries(adminFields(connection))) setValue("user", admin, key, value);
  }
  return isChanged ? document.text() : text;
}
