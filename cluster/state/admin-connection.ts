import path from "node:path";
import { readContexts } from "../../client/kubeconfig/contexts.js";
import type { AdminConnection } from "../../client/kubeconfig/index.js";
import { readKubeconfig } from "../../client/kubeconfig/server-access.js";
import { isSameFolder } from "../../host/local-machine.js";

/** Reads the administrator's connection from a state folder's kubeconfig, whose current context may be another user's. */
export async function readAdminConnection(folder: string): Promise<AdminConnection> {
  const file = path.join(folder, "kubeconfig");
  const ownContext = readContexts(file).contexts.find(({ owner }) => owner?.state && isSameFolder(owner.state, folder));
  const { url, ca = "", token = "", cert, key } = await readKubeconfig(file, ownContext?.name);
  return {
    server: url,
    ca: String(ca),
    token,
    certificate: cert && key ? { cert: String(cert), key: String(key) } : undefined,
  };
}
