/** Parses the claims in a token's payload, with Go's error messages. Sources: go-jose jwt/claims.go, encoding/json. */

import { isRecord } from "../../../api/machinery/exact.js";
import { jsonTypeName } from "../../codec/specials.js";
import { InvalidCredentialsError } from "../authenticator.js";
import type { TokenClaims } from "./claims.js";
import type { SecretClaims } from "./secret-tokens.js";

type TokenPayload = Readonly<Record<string, unknown>>;

const mismatch = (value: unknown, type: string): InvalidCredentialsError =>
  new InvalidCredentialsError(`json: cannot unmarshal ${jsonTypeName(value)} into Go value of type ${type}`);

/** The decoder for each type of claim. Each throws Go's error if the value has another type. */
const readers = {
  text(value: unknown): string {
    if (typeof value !== "string") throw mismatch(value, "string");
    return value;
  },
  date(value: unknown): number {
    if (typeof value !== "number")
      throw new InvalidCredentialsError("go-jose/go-jose/jwt: expected number value to unmarshal NumericDate");
    return Math.trunc(value);
  },
  /** A reference to an object. */
  ref: (value: unknown) => decodeStruct(value, "serviceaccount.ref", { name: "text", uid: "text" }),
  /** The `kubernetes.io` claim, which names the objects that the token is bound to. */
  bound: (value: unknown) =>
    decodeStruct(value, "serviceaccount.kubernetes", {
      namespace: "text",
      node: "ref",
      pod: "ref",
      secret: "ref",
      serviceaccount: "ref",
      warnafter: "date",
    }),
} as const;

/** Decodes the listed fields of an object, treating null as absent. */
function decodeStruct(
  value: unknown,
  type: string,
  fields: Readonly<Record<string, "text" | "date" | "ref" | "bound">>,
): TokenPayload {
  if (!isRecord(value)) throw mismatch(value, type);
  const decoded: Record<string, unknown> = {};
  for (const [name, kind] of Object.entries(fields)) {
    const field = (value as TokenPayload)[name];
    if (field !== undefined && field !== null) decoded[name] = readers[kind](field);
  }
  return decoded;
}

function decodeAudience(value: unknown): readonly string[] {
  const list = typeof value === "string" ? [value] : value;
  if (Array.isArray(list) && list.every((item) => typeof item === "string")) return list;
  throw new InvalidCredentialsError("go-jose/go-jose/jwt: expected string or array value to unmarshal to Audience");
}

/** The standard JWT claims (RFC 7519), except for the audience. */
const REGISTERED = { exp: "date", iat: "date", iss: "text", jti: "text", nbf: "date", sub: "text" } as const;

function decodePayload(
  payload: Uint8Array,
  privateFields: Readonly<Record<string, "text" | "bound">>,
): TokenPayload & { readonly aud: readonly string[] } {
  const value = JSON.parse(Buffer.from(payload).toString("utf8")) as TokenPayload;
  const claims = decodeStruct(value, "jwt.Claims", { ...REGISTERED, ...privateFields });
  return { ...claims, aud: value.aud === undefined ? [] : decodeAudience(value.aud) };
}

export const parseClaims = (payload: Uint8Array): TokenClaims => decodePayload(payload, { "kubernetes.io": "bound" });

export const parseSecretClaims = (payload: Uint8Array): SecretClaims & Pick<TokenClaims, "aud"> =>
  decodePayload(payload, {
    "kubernetes.io/serviceaccount/namespace": "text",
    "kubernetes.io/serviceaccount/secret.name": "text",
    "kubernetes.io/serviceaccount/service-account.name": "text",
    "kubernetes.io/serviceaccount/service-account.uid": "text",
  });
