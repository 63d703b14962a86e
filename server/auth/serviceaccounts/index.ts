/** Issues and verifies service account tokens, and publishes their public keys. */
import { randomUUID } from "node:crypto";
import { node } from "../../../api/kinds/core/node/index.js";
import { pod } from "../../../api/kinds/core/pod/index.js";
import { secret } from "../../../api/kinds/core/secret/index.js";
import { serviceAccount } from "../../../api/kinds/core/serviceaccount/index.js";
import { type Kind, storageKey } from "../../../api/kinds/kind.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import { goJson } from "../../../api/machinery/go-json.js";
import type { StoreView } from "../../../storage/store.js";
import { decodeEntry } from "../../objects/entries.js";
import type { TokenAuthenticator } from "../authenticator.js";
import { type BoundObjects, createClaims, getPodNode, type ObjectFinder, type TokenObjects } from "./claims.js";
import { isDiscoverable, type OpenIdDocuments, openIdDocuments } from "./discovery.js";
import type { PublicKey, SigningKey } from "./keys.js";
import { createSecretClaims, type TokenTracker } from "./secret-tokens.js";
import { serviceAccountTokenAuthenticator, type TokenVerifierOptions } from "./verify.js";

export interface TokenOptions extends Pick<TokenVerifierOptions, "awaitHost"> {
  readonly store: Pick<StoreView, "get">;
  /** The cluster's clock. */
  now(): number;
  /** The accepted issuers. New tokens use the first. */
  readonly issuers: readonly [string, ...string[]];
  /** The default audiences of tokens: the API server itself. */
  readonly audiences: readonly string[];
  /** Key getters, which are first called when a token is issued or verified. */
  readonly keys: { signing(): SigningKey; public(): readonly PublicKey[] };
  /** Overrides the URL of the public keys in the OpenID discovery document. */
  readonly jwksUri?: string;
  /** Records the use of legacy tokens, which are stored in Secrets. */
  readonly trackLegacyToken?: TokenTracker;
}

interface TokenGrant {
  readonly audiences: readonly string[];
  /** The requested lifetime. */
  readonly seconds: number;
  /** Milliseconds since the epoch. */
  readonly now: number;
}

/** Makes tokens on request. */
export interface TokenIssuer {
  readonly audiences: readonly string[];
  /** Issues a token. `credential` identifies it in the audit log. */
  grant(
    account: ApiObject,
    bound: BoundObjects,
    terms: TokenGrant,
  ): { readonly token: string; readonly credential: string };
}

export interface ServiceAccountTokens extends TokenIssuer {
  readonly issuers: readonly string[];
  readonly authenticate: TokenAuthenticator;
  /**
   * Issues a pod-bound token, as a kubelet requests it. Returns undefined if the pod or its service account is gone.
   */
  issueForPod(pod: ApiObject, audience: string | undefined, seconds: number): string | undefined;
  /** Issues a legacy token to store in a Secret. */
  issueForSecret(account: ApiObject, secret: ApiObject): string;
  /** The OpenID discovery documents for the server at `address`. Undefined unless the issuer is an https URL. */
  openIdDocuments(address: string): OpenIdDocuments | undefined;
}

const KINDS: { readonly [R in keyof TokenObjects]: Kind<TokenObjects[R]> } = {
  serviceaccounts: serviceAccount,
  pods: pod,
  secrets: secret,
  nodes: node,
};

export const createObjectFinder =
  (store: TokenOptions["store"]): ObjectFinder =>
  (resource, namespace, name) => {
    const kind = KINDS[resource];
    const entry = store.get(storageKey(kind, namespace, name));
    return entry && decodeEntry(entry, kind);
  };

/**
 * The lifetime that the admission plugin requests for a pod's default token. A token with exactly this lifetime is
 * extended to a year, because many programs never reload their token.
 */
const INJECTED_SECONDS = 3607;
const EXTENDED_SECONDS = 365 * 24 * 3600;

const encodeJwtPart = (value: object): string => Buffer.from(goJson(value)).toString("base64url");

/**
 * Builds a signed JWT. No library is used, because JWT libraries are asynchronous, and a program reads its token file
 * synchronously.
 */
function signToken(claims: object, key: SigningKey): string {
  const text = `${encodeJwtPart({ alg: key.algorithm, kid: key.id })}.${encodeJwtPart(claims)}`;
  return `${text}.${key.sign(text).toString("base64url")}`;
}

export function createTokens({
  store,
  now,
  issuers,
  audiences,
  keys,
  jwksUri,
  trackLegacyToken,
  awaitHost,
}: TokenOptions): ServiceAccountTokens {
  const find = createObjectFinder(store);
  const grant: ServiceAccountTokens["grant"] = (
    account,
    bound,
    { audiences: requestedAudiences, seconds, now: issuedAt },
  ) => {
    const isExtended =
      bound.pod !== undefined &&
      seconds === INJECTED_SECONDS &&
      requestedAudiences.every((audience) => audiences.includes(audience));
    const id = randomUUID();
    const lifetime = isExtended ? { seconds: EXTENDED_SECONDS, warnAfter: seconds } : { seconds };
    const claims = createClaims(account, bound, {
      issuer: issuers[0],
      audiences: requestedAudiences,
      now: issuedAt,
      id,
      ...lifetime,
    });
    return { token: signToken(claims, keys.signing()), credential: `JTI=${id}` };
  };

  let cachedDocuments: { readonly address: string; readonly texts: OpenIdDocuments } | undefined;
  return {
    issuers,
    audiences,
    authenticate: serviceAccountTokenAuthenticator({
      issuers,
      audiences,
      keys: keys.public,
      find,
      now,
      trackLegacyToken,
      awaitHost,
    }),
    grant,
    issueForSecret: (account, tokenSecret) => signToken(createSecretClaims(account, tokenSecret), keys.signing()),
    issueForPod({ metadata: { namespace = "", name = "", uid } }, audience, seconds) {
      const storedPod = find("pods", namespace, name);
      const account = storedPod && find("serviceaccounts", namespace, storedPod.spec.serviceAccountName ?? "");
      if (!account || storedPod.metadata.uid !== uid) return undefined;
      const bound = { pod: storedPod, node: getPodNode(storedPod, (nodeName) => find("nodes", "", nodeName)) };
      return grant(account, bound, { audiences: audience ? [audience] : audiences, seconds, now: now() }).token;
    },
    openIdDocuments(address) {
      if (!isDiscoverable(issuers[0])) return undefined;
      if (cachedDocuments?.address !== address) {
        const texts = openIdDocuments({ issuer: issuers[0], jwksUri, address, keys: keys.public() });
        cachedDocuments = { address, texts };
      }
      return cachedDocuments.texts;
    },
  };
}
