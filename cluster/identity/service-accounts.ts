/**
 * The issuer, the keys and the audiences of service account tokens. Sources:
 * pkg/kubeapiserver/options/authentication.go, pkg/controlplane/apiserver/options.
 */
import { readFile } from "node:fs/promises";
import { SECRETS } from "../../api/kinds/resources.js";
import { decodeText } from "../../api/kinds/text.js";
import { quote } from "../../api/machinery/field.js";
import type { Client } from "../../client/index.js";
import { DEFAULT_CLUSTER_DOMAIN } from "../../dns/domain.js";
import type { TokenOptions } from "../../server/auth/serviceaccounts/index.js";
import { type PublicKey, parsePublicKeys, parseSigningKey } from "../../server/auth/serviceaccounts/keys.js";
import type { TokenTracker } from "../../server/auth/serviceaccounts/secret-tokens.js";

/** Service account token options, named after kube-apiserver's flags. */
export interface ServiceAccountOptions {
  /**
   * Issuers of service account tokens, usually URLs. The first issues new tokens, and tokens from all of them are
   * accepted.
   */
  readonly serviceAccountIssuer?: readonly string[];
  /**
   * PEM files with public keys, certificates or private keys that verify service account tokens. Default: the signing
   * key.
   */
  readonly serviceAccountKeyFile?: readonly string[];
  /** A PEM file with the RSA or ECDSA private key that signs service account tokens. Default: the cluster's own key. */
  readonly serviceAccountSigningKeyFile?: string;
  /** The URL of the public keys in the OpenID discovery document. Default: this server. */
  readonly serviceAccountJwksUri?: string;
  /** The audiences accepted in service account tokens. Default: the issuers. */
  readonly apiAudiences?: readonly string[];
}

type TokenSettings = Pick<TokenOptions, "issuers" | "audiences" | "keys" | "jwksUri">;

function checkIssuers(issuers: readonly string[]): void {
  for (const [i, issuer] of issuers.entries()) {
    if (issuer === "") throw new Error("service-account-issuer should not be an empty string");
    if (issuers.indexOf(issuer) < i) throw new Error(`service-account-issuer ${quote(issuer)} is already specified`);
  }
}

function checkJwksUri(uri: string): void {
  if (!/^https:/i.test(uri) || !URL.canParse(uri))
    throw new Error(`service-account-jwks-uri requires https scheme, parsed as: ${uri}`);
}

/** Reads a file of keys. Throws if it cannot be read or has no keys. */
async function readKeyFile<T>(file: string, description: string, parse: (text: string) => T): Promise<T> {
  try {
    return parse(decodeText(await readFile(file)));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") throw error;
    throw new Error(`error reading ${description} key file ${file}: ${(error as Error).message}`);
  }
}

/** Creates the getters for the keys. Without a provided signing key, `clusterKey` is parsed on first use. */
function lazyTokenKeys(
  clusterKey: string,
  providedSigningKey: ReturnType<typeof parseSigningKey> | undefined,
  verificationKeys: readonly PublicKey[],
): TokenSettings["keys"] {
  let cachedKey = providedSigningKey;
  const signing = () => (cachedKey ??= parseSigningKey(clusterKey));
  // If the user gave both a signing key and verification keys, only those verification keys are accepted.
  if (providedSigningKey && verificationKeys.length > 0) return { signing, public: () => verificationKeys };

  // Otherwise the signing key's public key is accepted too.
  let allPublicKeys: readonly PublicKey[] | undefined;
  return { signing, public: () => (allPublicKeys ??= [signing(), ...verificationKeys]) };
}

/** Builds the settings for issuing and verifying tokens. `clusterKey` is in PEM and is parsed lazily. */
export async function loadTokenSettings(
  options: ServiceAccountOptions,
  clusterKey: string,
  clusterDomain = DEFAULT_CLUSTER_DOMAIN,
): Promise<TokenSettings> {
  const {
    serviceAccountIssuer = [],
    serviceAccountKeyFile: verificationKeyFiles = [],
    serviceAccountSigningKeyFile: signingKeyFile,
    serviceAccountJwksUri: jwksUri,
  } = options;
  // The default issuer is kubeadm's.
  const [first = `https://kubernetes.default.svc.${clusterDomain}`, ...otherIssuers] = serviceAccountIssuer;
  const issuers: TokenSettings["issuers"] = [first, ...otherIssuers];
  checkIssuers(issuers);
  if (jwksUri !== undefined) checkJwksUri(jwksUri);

  const providedSigningKey =
    signingKeyFile === undefined ? undefined : await readKeyFile(signingKeyFile, "private", parseSigningKey);
  const keysPerFile = await Promise.all(
    verificationKeyFiles.map((name) => readKeyFile(name, "public", parsePublicKeys)),
  );
  const keys = lazyTokenKeys(clusterKey, providedSigningKey, keysPerFile.flat());
  return { issuers, audiences: options.apiAudiences?.length ? options.apiAudiences : issuers, keys, jwksUri };
}

/**
 * Creates a tracker that records the use of a legacy token in the labels of its Secret. If the patch fails, the token
 * is still accepted. Source: legacyValidator.patchSecretWithLastUsedDate.
 */
export const createLegacyTokenTracker =
  (client: () => Client): TokenTracker =>
  async ({ metadata: { namespace = "", name = "", uid } }, labels) => {
    const secrets = client().resource(SECRETS);
    await secrets.patch(namespace, name, "application/merge-patch+json", { metadata: { uid, labels } }).catch(() => {});
  };
