/**
 * The ConfigMap that tells extension API servers how to authenticate requests. Source:
 * pkg/controlplane/controller/clusterauthenticationtrust.
 */

import { X509Certificate } from "node:crypto";
import { pemBlocks } from "../../../api/kinds/certificates/pem.js";
import { CONFIG_MAPS } from "../../../api/kinds/resources.js";
import type { ConfigMap } from "../../../api/kinds/schema/api/core.v1.js";
import { semanticEqual } from "../../../api/kinds/validation/equality.js";
import { unlessThrows } from "../../../api/machinery/unless-throws.js";
import { FRONT_PROXY_USER } from "../../identity/client-ca.js";
import type { MaintainedObject } from "./maintained-object.js";

const IDENTITY = { namespace: "kube-system", name: "extension-apiserver-authentication" };
const CLIENT_CA = "client-ca-file";
const FRONT_PROXY_CA = "requestheader-client-ca-file";
const UID_HEADERS = "requestheader-uid-headers";

/** What identifies the front proxy, and the user for whom it acts. Source: cmd/kubeadm/app/phases/controlplane. */
const FRONT_PROXY_LISTS: Readonly<Record<string, readonly string[]>> = {
  "requestheader-allowed-names": [FRONT_PROXY_USER],
  "requestheader-extra-headers-prefix": ["X-Remote-Extra-"],
  "requestheader-group-headers": ["X-Remote-Group"],
  "requestheader-username-headers": ["X-Remote-User"],
  [UID_HEADERS]: [],
};

export interface PublishedAuthorities {
  /** Returns the certificate authorities for client certificates, in PEM. */
  clientCas(): string;
  /** Whether some of them come from a file, which can change. */
  readonly hasClientCaFile: boolean;
  /** The front proxy's certificate authority, or "" if there is none. */
  readonly frontProxyCa: string;
}

type Data = Readonly<Record<string, string>>;

/** Parses the certificates of a bundle, and skips those that are invalid. */
const parseBundle = (pem: string): X509Certificate[] =>
  pemBlocks(Buffer.from(pem).toString("base64")).flatMap(
    ({ bytes }) => unlessThrows(() => new X509Certificate(bytes)) ?? [],
  );

/**
 * Adds the server's CAs to the published ones that have not expired. Its own CAs never expire here, because the
 * cluster's clock can show any date.
 */
function mergeBundles(published: string, own: string, now: number): string {
  // This is the usual case, and parsing would slow down the start of every fork.
  if (published === own) return own;
  const ownCertificates = parseBundle(own).map(String);
  const kept = parseBundle(published).filter(
    (certificate) => Date.parse(certificate.validTo) > now || ownCertificates.includes(String(certificate)),
  );
  return [...new Set([...kept.map(String), ...ownCertificates])].join("");
}

/** Parses a JSON list of strings. Anything else counts as empty. */
function parseList(json = "[]"): string[] {
  const list: unknown = unlessThrows(() => JSON.parse(json));
  return Array.isArray(list) ? list.filter((item) => typeof item === "string") : [];
}

/** Adds the server's values to the published ones, which may belong to other servers. Unknown keys are dropped. */
function mergeData(published: Data, { clientCas, frontProxyCa }: PublishedAuthorities, now: number): Data {
  const data: Record<string, string> = {};
  const clientCa = mergeBundles(published[CLIENT_CA] ?? "", clientCas(), now);
  if (clientCa) data[CLIENT_CA] = clientCa;

  const proxyCa = mergeBundles(published[FRONT_PROXY_CA] ?? "", frontProxyCa && `${frontProxyCa.trimEnd()}\n`, now);
  if (!proxyCa) return data;
  data[FRONT_PROXY_CA] = proxyCa;
  for (const [key, own] of Object.entries(FRONT_PROXY_LISTS)) {
    const values = [...new Set([...parseList(published[key]), ...(frontProxyCa ? own : [])])];
    if (values.length > 0 || key !== UID_HEADERS) data[key] = JSON.stringify(values);
  }
  return data;
}

export const authenticationConfig = (authorities: PublishedAuthorities): MaintainedObject<ConfigMap> => ({
  resource: CONFIG_MAPS,
  ...IDENTITY,
  intervalMs: 60_000,
  isPolled: authorities.hasClientCaFile,
  build: (now) => ({ metadata: { ...IDENTITY }, data: mergeData({}, authorities, now) }),
  correct(current, now) {
    const data = mergeData(current.data ?? {}, authorities, now);
    return semanticEqual(data, current.data) ? undefined : { ...current, data };
  },
  // Upstream reacts to a deletion, but sees an edit only in its next round.
  recreationDelayMs: () => 0,
});
