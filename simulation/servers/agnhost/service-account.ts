/**
 * Clients of the API server that use the token of their pod's service account. Source:
 * test/images/agnhost/inclusterclient and openidmetadata.
 */
import { createHash, createPublicKey, verify, type webcrypto } from "node:crypto";
import { ProcessEnded } from "../../errors.js";
import type { Process } from "../../kernel/program.js";
import { parseGoFlags } from "../go/flags.js";
import { writeKlog } from "../go/log.js";
import { fetchPage, type WebPage } from "../web/client.js";
import type { AgnhostCommand } from "./servers.js";

const SERVICE_ACCOUNT_FOLDER = "/var/run/secrets/kubernetes.io/serviceaccount";

const readTrimmedText = ({ files }: Process, path: string): string => Buffer.from(files.read(path)).toString().trim();

interface PodApiRequest {
  /** Default: the pod's. */
  readonly token?: string;
  readonly method?: string;
  readonly json?: object;
}

/** Sends a request with the pod's token and CA. They are read each time, because tokens are rotated. */
function fetchWithToken(process: Process, url: string, request: PodApiRequest = {}): Promise<WebPage> {
  const { token = readTrimmedText(process, `${SERVICE_ACCOUNT_FOLDER}/token`), method, json } = request;
  const tls = { ca: process.files.read(`${SERVICE_ACCOUNT_FOLDER}/ca.crt`) };
  const headers = Object.entries({
    Authorization: `Bearer ${token}`,
    ...(json && { "Content-Type": "application/json" }),
  });
  return fetchPage(process, new URL(url), { method, tls, headers, body: json && Buffer.from(JSON.stringify(json)) });
}

/** Sends an authenticated request to the API server named in the pod's environment. */
export function fetchFromApi(process: Process, path: string, request?: PodApiRequest): Promise<WebPage> {
  return fetchWithToken(
    process,
    `https://${process.env.get("KUBERNETES_SERVICE_HOST")}:${process.env.get("KUBERNETES_SERVICE_PORT")}${path}`,
    request,
  );
}

export const inClusterClient: AgnhostCommand = async (process, args) => {
  const { flags } = parseGoFlags(args, { "poll-interval": 30 });
  const logLine = (text: string, level: "I" | "E" = "I"): Promise<void> =>
    writeKlog(process, text, level, "main.go:61");
  await logLine("started");
  for (;;) {
    await process.sleep(flags["poll-interval"] * 1000);
    await logLine("calling /healthz");
    try {
      const token = readTrimmedText(process, `${SERVICE_ACCOUNT_FOLDER}/token`);
      await logLine(`authz_header=${createHash("sha256").update(`salt|Bearer ${token}`).digest("base64url")}`);
      const { status, text } = await fetchFromApi(process, "/healthz", { token });
      if (status >= 300) throw new Error(text);
    } catch (error) {
      if (error instanceof ProcessEnded) throw error;
      await logLine("status=failed", "E");
      await logLine(`error checking /healthz: ${(error as Error).message}`, "E");
    }
  }
};

interface AccountClaims {
  readonly iss: string;
  readonly aud: readonly string[] | string;
  readonly exp: number;
}

const decodeJwtPart = <T>(part = ""): T => JSON.parse(Buffer.from(part, "base64url").toString()) as T;

type IssuerSigningKey = webcrypto.JsonWebKey & { readonly kid: string };

/** Fetches the issuer's discovery document, and then the key set that the document points to. */
async function fetchSigningKeys(process: Process, iss: string): Promise<IssuerSigningKey[]> {
  const { status, text } = await fetchWithToken(process, `${iss}/.well-known/openid-configuration`);
  if (status !== 200) throw new Error(`${status}: ${text}`);
  const { issuer, jwks_uri: jwksUrl } = JSON.parse(text) as { issuer: string; jwks_uri: string };
  if (issuer !== iss)
    throw new Error(`oidc: issuer did not match the issuer returned by provider, expected "${iss}" got "${issuer}"`);
  await writeKlog(process, `OK: Constructed OIDC provider for issuer ${iss}`);

  const keySetPage = await fetchWithToken(process, jwksUrl);
  const { keys } = JSON.parse(keySetPage.text) as { keys: IssuerSigningKey[] };
  return keys;
}

/** Verifies a token against its issuer's discovery documents, as go-oidc does. Throws an error with the reason. */
async function validateToken(process: Process, token: string, audience: string): Promise<void> {
  const [head, body, signature] = token.split(".");
  const { iss, aud, exp } = decodeJwtPart<AccountClaims>(body);
  const { alg, kid } = decodeJwtPart<{ alg: string; kid: string }>(head);
  await writeKlog(process, `OK: got issuer ${iss}`);

  const keys = await fetchSigningKeys(process, iss);
  const jwk = keys.find((key) => key.kid === kid);
  const key = jwk && { key: createPublicKey({ key: jwk, format: "jwk" }), dsaEncoding: "ieee-p1363" as const };
  const isSigned =
    key !== undefined &&
    ["RS256", "ES256"].includes(alg) &&
    verify("sha256", Buffer.from(`${head}.${body}`), key, Buffer.from(signature ?? "", "base64url"));
  if (!isSigned) throw new Error("failed to verify signature: failed to verify id token signature");

  const audiences = [aud].flat();
  if (!audiences.includes(audience))
    throw new Error(`oidc: expected audience "${audience}" got ${JSON.stringify(audiences)}`);
  if (exp * 1000 < process.now()) throw new Error("oidc: token is expired");
  await writeKlog(process, "OK: Validated signature on JWT");
  await writeKlog(process, "OK: Got valid claims from token!");
}

export const issuerDiscovery: AgnhostCommand = async (process, args) => {
  const { flags } = parseGoFlags(args, { "token-path": "", audience: "" });
  const token = readTrimmedText(process, flags["token-path"]);
  await writeKlog(process, "OK: Got token");
  await writeKlog(process, "validating with in-cluster discovery");
  try {
    await validateToken(process, token, flags.audience);
    return 0;
  } catch (error) {
    if (error instanceof ProcessEnded) throw error;
    await writeKlog(process, `failed to validate with in-cluster discovery: ${(error as Error).message}`);
    return 1;
  }
};
