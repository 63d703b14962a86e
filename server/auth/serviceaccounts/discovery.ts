/**
 * The documents with which other programs verify the cluster's tokens. Source: pkg/serviceaccount/openidmetadata.go.
 */
import { goJson } from "../../../api/machinery/go-json.js";
import type { PublicKey } from "./keys.js";

export interface OpenIdDocuments {
  readonly configuration: string;
  readonly keys: string;
}

interface OpenIdOptions {
  readonly issuer: string;
  /** The URL at which the public keys are published. Defaults to `/openid/v1/jwks` on this server. */
  readonly jwksUri?: string;
  /** The server's host and port, such as `127.0.0.1:6443`. */
  readonly address: string;
  readonly keys: readonly PublicKey[];
}

/** Converts a public key to a JWK, with the field order of go-jose's rawJSONWebKey. */
function toJsonWebKey({ id: kid, algorithm: alg, key }: PublicKey): object {
  const { kty, crv, x, y, n, e } = key.export({ format: "jwk" });
  return { use: "sig", kty, kid, ...(crv ? { crv } : {}), alg, ...(kty === "EC" ? { x, y } : { n, e }) };
}

/** Whether the issuer supports OIDC discovery, which requires an https URL without query or fragment. */
export function isDiscoverable(issuer: string): boolean {
  return /^https:/i.test(issuer) && URL.canParse(issuer) && !/[?#]./.test(issuer);
}

export function openIdDocuments({ issuer, jwksUri, address, keys }: OpenIdOptions): OpenIdDocuments {
  const configuration = {
    issuer,
    jwks_uri: jwksUri ?? `https://${address}/openid/v1/jwks`,
    response_types_supported: ["id_token"],
    subject_types_supported: ["public"],
    id_token_signing_alg_values_supported: [...new Set(keys.map(({ algorithm }) => algorithm))].sort(),
  };
  return { configuration: goJson(configuration), keys: goJson({ keys: keys.map(toJsonWebKey) }) };
}
