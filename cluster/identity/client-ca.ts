import { readFileSync, statSync } from "node:fs";
import { decodeText } from "../../api/kinds/text.js";
import { readAuthorities } from "../../server/auth/client-certificates.js";
import type { ClientCaBundle } from "../../server/transport/tls.js";

/** The minimum time between two checks of the file. */
const POLL_INTERVAL_MS = 1000;

/** Returns a fingerprint that changes whenever the file does. */
const fileFingerprint = (file: string): string => {
  const { ino, size, mtimeMs } = statSync(file, { throwIfNoEntry: false }) ?? {};
  return `${ino} ${size} ${mtimeMs}`;
};

/**
 * Reads the cluster's CA, and treats it as always valid. It is renewed before it expires, and the cluster's clock can
 * show any date.
 */
function readClusterCas(clusterCaPem: string): ClientCaBundle {
  const { certificates, pem } = clusterCaPem ? readAuthorities(clusterCaPem) : { certificates: [], pem: "" };
  return {
    pem,
    certificates: certificates.map((certificate) => ({
      ...certificate,
      notBefore: Number.NEGATIVE_INFINITY,
      notAfter: Number.POSITIVE_INFINITY,
    })),
  };
}

function withCasFromFile(clusterCas: ClientCaBundle, file: string): ClientCaBundle {
  try {
    const fileCas = readAuthorities(decodeText(readFileSync(file)));
    return { certificates: [...clusterCas.certificates, ...fileCas.certificates], pem: clusterCas.pem + fileCas.pem };
  } catch (error) {
    throw new Error(`${file} contains no client CA certificates: ${(error as Error).message}`);
  }
}

/**
 * Provides the client CAs: the cluster's CA ("" if none) and the CAs in a file. The file is reloaded when it changes,
 * and a failed reload keeps the previous CAs. Throws if the first read fails. Source: apiserver
 * pkg/server/dynamiccertificates DynamicFileCAContent.
 */
export function createClientCaProvider(
  clusterCaPem: string,
  file: string | undefined,
  onError: (error: Error) => void,
  now = Date.now,
): () => ClientCaBundle {
  const clusterCas = readClusterCas(clusterCaPem);
  if (file === undefined) return () => clusterCas;

  let fingerprint = fileFingerprint(file);
  let current = withCasFromFile(clusterCas, file);
  let lastCheckedAt = now();
  return () => {
    if (Math.abs(now() - lastCheckedAt) < POLL_INTERVAL_MS) return current;
    lastCheckedAt = now();
    const newFingerprint = fileFingerprint(file);
    if (newFingerprint === fingerprint) return current;
    fingerprint = newFingerprint;
    try {
      current = withCasFromFile(clusterCas, file);
    } catch (error) {
      onError(error as Error);
    }
    return current;
  };
}

/** The user as which the API server forwards requests to other API servers. */
export const FRONT_PROXY_USER = "front-proxy-client";
