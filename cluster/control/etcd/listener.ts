import { statSync } from "node:fs";
import { mkdir, rm } from "node:fs/promises";
import path from "node:path";
import { singleQuote } from "../../../api/machinery/single-quote.js";
import type { ShutdownStack } from "../../../client/helpers/shutdown-stack.js";
import { generateCertificates } from "../../../server/auth/ca.js";
import { createEtcd } from "../../../storage/etcd/index.js";
import { serverNames, urlHost, withClusterDomain } from "../../identity/certificate-names.js";
import { issueClientCertificate } from "../../identity/users.js";
import { listenTcp } from "../../network/tcp-listener.js";
import type { EtcdPort, PlaneWith } from "../../plane/types.js";
import { writeFileAtomic } from "../../state/atomic-write.js";
import { ETCD_FILES } from "../../state/entries.js";
import { removeEmptyFolders } from "../../state/make-folder.js";
import { createValueCodec } from "./value-codec.js";

/** Builds the `env` shell script for etcdctl. The folder name is quoted because it may contain any character. */
function etcdctlEnvFile(url: string, folder: string): string {
  const values = {
    ENDPOINTS: url,
    CACERT: path.join(folder, "ca.crt"),
    CERT: path.join(folder, "client.crt"),
    KEY: path.join(folder, "client.key"),
  };
  return Object.entries(values)
    .map(([name, value]) => `export ETCDCTL_${name}=${singleQuote(value)}\n`)
    .join("");
}

/**
 * Starts serving etcd's API. That API has no RBAC, so any client that it accepts has full access. As in kubeadm,
 * clients therefore need a certificate from a separate CA. The CA is regenerated at each start.
 */
export async function openEtcd(
  plane: PlaneWith<"config" | "storage" | "api">,
  port: number,
  shutdown: ShutdownStack,
): Promise<EtcdPort> {
  const { config } = plane;
  const { store } = plane.storage;
  const { dnsNames, addresses } = withClusterDomain(serverNames(config.host, config.options.san), config.clusterDomain);
  const { ca, server } = generateCertificates(dnsNames, addresses, Date.now());
  const client = issueClientCertificate(ca, { name: "etcd-client" }, Date.now());

  const folder = path.join(plane.storage.folder, "etcd");
  await mkdir(folder, { recursive: true });
  shutdown.add(async () => {
    // If the store has lost its files, the folder may belong to another cluster by now.
    if (store.findLoss?.()) return;
    // Remove only mockube's files, because the user may have put others in the folder.
    for (const name of ETCD_FILES) await rm(path.join(folder, name), { force: true });
    await removeEmptyFolders([folder]);
  });

  // The URL is known only after the listener has its port.
  let url = "";
  const etcd = createEtcd({
    store,
    codec: createValueCodec(() => plane.api.server.services.kinds.stored),
    url: () => url,
    // An in-memory store has no file, so its size is reported as 0.
    dbSizeBytes: () => statSync(path.join(plane.storage.folder, "store.db"), { throwIfNoEntry: false })?.size ?? 0,
    tls: { ...server, clientCa: ca.cert },
  });
  shutdown.add(() => etcd.stop());
  const listener = await listenTcp(config.host, port, (socket) => etcd.accept(socket));
  shutdown.add(() => listener.close());
  url = `https://${urlHost(config.host)}:${listener.port}`;

  const files = {
    "ca.crt": ca.cert,
    "client.crt": client.cert,
    "client.key": client.key,
    env: etcdctlEnvFile(url, folder),
  };
  for (const [name, text] of Object.entries(files)) await writeFileAtomic(path.join(folder, name), text);
  return { port: listener.port, folder };
}
