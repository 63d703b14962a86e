/** Authenticates service account tokens. Source: pkg/serviceaccount/jwt.go jwtTokenAuthenticator. */

import { createHash } from "node:crypto";
import { BoundedMap } from "../../../api/machinery/bounded-map.js";
import { isRecord } from "../../../api/machinery/exact.js";
import { quote } from "../../../api/machinery/field.js";
import { loadOnce } from "../../codec/lazy.js";
import {
  type AuthenticationRequest,
  InvalidCredentialsError,
  type MaybePromise,
  type TokenAuthenticator,
  type TokenAuthResult,
} from "../authenticator.js";
import type { UserInfo } from "../user.js";
import { type TokenClaims, validateClaims } from "./claims.js";
import type { PublicKey } from "./keys.js";
import { parseClaims, parseSecretClaims } from "./payload.js";
import { SECRET_ISSUER, type SecretTokenOptions, validateSecretToken } from "./secret-tokens.js";

export interface TokenVerifierOptions extends SecretTokenOptions {
  /** The issuers whose tokens are checked. */
  readonly issuers: readonly string[];
  /** The audiences to assume for a token that has no `aud` claim. */
  readonly audiences: readonly string[];
  keys(): readonly PublicKey[];
  /** The cluster's clock. */
  now(): number;
  /** Lets the cluster wait for the check of a signature, which Node does in the background. */
  readonly awaitHost?: <T>(operation: Promise<T>) => Promise<T>;
}

const loadJose = loadOnce(() => import("jose"));

/** The maximum number of cached tokens, meant to cover all that are in use at once. Each takes about a kilobyte. */
const TOKEN_CACHE_SIZE = 1024;
const RSA_ALGORITHMS = ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512"];

interface TokenHeader {
  readonly alg?: unknown;
  readonly kid?: unknown;
}

interface ParsedToken {
  readonly header: TokenHeader;
  readonly issuer: string;
  /** Whether this is a bound token, as opposed to a legacy Secret-based token. */
  readonly isBound: boolean;
}

/** A token whose signature is valid. */
interface SignedToken {
  readonly sub?: string;
  readonly aud: readonly string[];
  /**
   * Validates the token's claims at `time`, and returns its user. Throws InvalidCredentialsError if they no longer
   * hold.
   */
  resolveUser(time: number, annotate: AuthenticationRequest["annotateAudit"]): MaybePromise<UserInfo>;
}

/** Whether the text is unpadded base64url, whose length is never 1 modulo 4. */
const isBase64Url = (text: string): boolean => /^[\w-]*$/.test(text) && text.length % 4 !== 1;

const isOptionalString = (value: unknown): boolean =>
  value === undefined || value === null || typeof value === "string";

/** Decodes a JWT segment. Returns undefined unless it is a base64url-encoded JSON object. */
function decodeSegment(text: string): Readonly<Record<string, unknown>> | undefined {
  if (text === "" || !isBase64Url(text)) return undefined;
  try {
    const value: unknown = JSON.parse(Buffer.from(text, "base64url").toString("utf8"));
    return isRecord(value) ? value : undefined;
  } catch {
    return undefined;
  }
}

/** Parses a token's claims without verifying the signature. Returns undefined if it is not a signed JWT. */
function parseToken(token: string): ParsedToken | undefined {
  const [header = "", payload = "", signature, ...extraParts] = token.split(".", 4);
  if (signature === undefined || extraParts.length > 0 || !isBase64Url(signature)) return undefined;

  const { iss, "kubernetes.io": bound } = decodeSegment(payload) ?? {};
  if (typeof iss !== "string") return undefined;

  const decodedHeader = decodeSegment(header) as TokenHeader | undefined;
  if (!decodedHeader || !isOptionalString(decodedHeader.alg) || !isOptionalString(decodedHeader.kid)) return undefined;
  return { header: decodedHeader, issuer: iss, isBound: bound !== undefined };
}

const formatList = (texts: readonly string[]): string => `[${texts.map(quote).join(" ")}]`;

const toBoundToken = (claims: TokenClaims, { find }: SecretTokenOptions): SignedToken => ({
  ...claims,
  resolveUser(time, annotate) {
    const user = validateClaims(claims, find, time);
    const { warnafter: warnAfterSeconds } = claims["kubernetes.io"] ?? {};
    if (warnAfterSeconds && time > warnAfterSeconds * 1000)
      annotate?.(
        "authentication.k8s.io/stale-token",
        `subject: ${claims.sub ?? ""}, seconds after warning threshold: ${Math.floor(time / 1000) - warnAfterSeconds}`,
      );
    return user;
  },
});

function toSecretToken(payload: Uint8Array, token: string, secretOptions: SecretTokenOptions): SignedToken {
  const claims = parseSecretClaims(payload);
  return {
    ...claims,
    resolveUser: (at, annotate) => validateSecretToken(claims, token, secretOptions, at, annotate),
  };
}

/**
 * Verifies a token's signature with the key that its header names, or else with any key. Returns the token's payload.
 */
async function verifySignature(
  token: string,
  { kid }: TokenHeader,
  keys: TokenVerifierOptions["keys"],
): Promise<Uint8Array> {
  const candidateKeys = keys().filter(({ id }) => !kid || id === kid);
  if (candidateKeys.length === 0) throw new InvalidCredentialsError("invalid signature, no keys found");
  const { compactVerify } = await loadJose();
  for (const { algorithm, key } of candidateKeys) {
    const algorithms = algorithm === "RS256" ? RSA_ALGORITHMS : [algorithm];
    const result = await compactVerify(token, key, { algorithms }).catch(() => undefined);
    if (result) return result.payload;
  }
  throw new InvalidCredentialsError("go-jose/go-jose: error in cryptographic primitive");
}

/**
 * Authenticates service account tokens. Signature checks are cached. Expiry and bound objects are checked on every
 * request.
 */
export function serviceAccountTokenAuthenticator({
  issuers,
  audiences: apiAudiences,
  keys,
  now,
  awaitHost = (operation) => operation,
  ...secretOptions
}: TokenVerifierOptions): TokenAuthenticator {
  /** An LRU cache of verified tokens, keyed by digest. */
  const verified = new BoundedMap<string, SignedToken>(TOKEN_CACHE_SIZE);

  const validate = (
    { sub = "", aud, resolveUser }: SignedToken,
    requestedAudiences: readonly string[],
    annotate: AuthenticationRequest["annotateAudit"],
  ): MaybePromise<TokenAuthResult> => {
    if (aud.length === 0) annotate?.("authentication.k8s.io/legacy-token", sub);
    const tokenAudiences = aud.length > 0 ? aud : apiAudiences;
    const audiences = requestedAudiences.filter((audience) => tokenAudiences.includes(audience));
    if (audiences.length === 0)
      throw new InvalidCredentialsError(
        `token audiences ${formatList(tokenAudiences)} is invalid for the target audiences ${formatList(requestedAudiences)}`,
      );
    const user = resolveUser(now(), annotate);
    return user instanceof Promise ? user.then((resolved) => ({ user: resolved, audiences })) : { user, audiences };
  };

  return (token, requestedAudiences, annotate) => {
    const digest = createHash("sha256").update(token).digest("base64");
    const cached = verified.get(digest);
    if (cached) {
      verified.set(digest, cached);
      return validate(cached, requestedAudiences, annotate);
    }

    const parsed = parseToken(token);
    if (!parsed) return undefined;
    // A configured issuer may equal the legacy issuer. The claims then determine the type of the token.
    const isKnownIssuer = issuers.includes(parsed.issuer);
    const isSecretToken = parsed.issuer === SECRET_ISSUER && !(isKnownIssuer && parsed.isBound);
    if (!isKnownIssuer && !isSecretToken) return undefined;

    return awaitHost(verifySignature(token, parsed.header, keys)).then((payload) => {
      const signed = isSecretToken
        ? toSecretToken(payload, token, secretOptions)
        : toBoundToken(parseClaims(payload), secretOptions);
      verified.set(digest, signed);
      return validate(signed, requestedAudiences, annotate);
    });
  };
}
