import { X509Certificate } from "node:crypto";
import { readFileSync, statSync } from "node:fs";
import { pemBlocks } from "../../api/kinds/certificates/pem.js";
import { CONFIG_MAPS } from "../../api/kinds/resources.js";
import type { ConfigMap } from "../../api/kinds/schema/api/core.v1.js";
import { decodeText } from "../../api/kinds/text.js";
import { type Client, isNotFound } from "../../client/index.js";
import { type ClientCaBundle, readAuthorities } from "../../server/auth/client-certificates.js";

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

const AUTHENTICATION_CONFIG_MAP = "extension-apiserver-authentication";

/** The user as which the API server forwards requests to other API servers. */
export const FRONT_PROXY_USER = "front-proxy-client";

/**
 * Returns the ConfigMap entries that tell extension API servers how to authenticate forwarded requests: the headers
 * that name the user, and the front proxy's CA. Source: cmd/kubeadm/app/phases/controlplane getAPIServerCommand.
 */
const requestHeaders = (pem: string): Readonly<Record<string, string>> => ({
  "requestheader-allowed-names": JSON.stringify([FRONT_PROXY_USER]),
  "requestheader-client-ca-file": `${pem.trimEnd()}\n`,
  "requestheader-extra-headers-prefix": '["X-Remote-Extra-"]',
  "requestheader-group-headers": '["X-Remote-Group"]',
  "requestheader-username-headers": '["X-Remote-User"]',
});

/** Joins PEM bundles, without duplicates and without expired or invalid certificates. */
function mergeBundles(bundles: readonly string[], now: number): string {
  const blocks = bundles.flatMap((text) => pemBlocks(Buffer.from(text).toString("base64")));
  return [...new Set(blocks.map(({ bytes }) => pemIfUnexpired(bytes, now)))].join("");
}

/**
 * Publishes the client CAs for extension API servers. Previously published CAs are kept until they expire.
 * `frontProxyCa` is "" if there is none, and `now` is in epoch milliseconds. Source:
 * pkg/controlplane/controller/clusterauthenticationtrust.
 */
export async function publishClientCas(client: Client, pem: string, frontProxyCa: string, now: number): Promise<void> {
  const maps = client.resource(CONFIG_MAPS);
  const requestHeaderData = frontProxyCa === "" ? {} : requestHeaders(frontProxyCa);
  const withClientCa = (map: ConfigMap): ConfigMap | undefined => {
    const desired: Readonly<Record<string, string>> = {
      "client-ca-file": mergeBundles([map.data?.["client-ca-file"] ?? "", pem], now),
      ...requestHeaderData,
    };
    const isSame = Object.entries(desired).every(([name, text]) => map.data?.[name] === text);
    return isSame ? undefined : { ...map, data: { ...map.data, ...desired } };
  };

  try {
    await maps.modify("kube-system", AUTHENTICATION_CONFIG_MAP, withClientCa);
  } catch (error) {
    if (!isNotFound(error)) throw error;
    await maps.create("kube-system", {
      metadata: { name: AUTHENTICATION_CONFIG_MAP, namespace: "kube-system" },
      data: { "client-ca-file": mergeBundles([pem], now), ...requestHeaderData },
    });
  }
}

/** Encodes a certificate as PEM, or returns "" if it is expired or invalid. */
function pemIfUnexpired(bytes: Buffer, now: number): string {
  try {
    const certificate = new X509Certificate(bytes);
    return Date.parse(certificate.validTo) > now ? certificate.toString() : "";
  } catch {
    return "";
  }
}
