/** A server and a client that authenticate with pod certificates. Source: test/images/agnhost/mtls{server,client}. */
import { X509Certificate } from "node:crypto";
import { STATUS_CODES } from "node:http";
import { type Certificate, tryParseCertificate } from "../../../api/kinds/certificates/certificate.js";
import { verifyChain } from "../../../api/kinds/certificates/chain.js";
import { parsePem } from "../../../api/kinds/certificates/pem.js";
import { ProcessEnded } from "../../errors.js";
import { createTlsContext } from "../../kernel/network/secure.js";
import type { Process } from "../../kernel/program.js";
import type { WebHandler, WebResponse } from "../../lib/net/http-server.js";
import { FlagError, parseGoFlags } from "../go/flags.js";
import { writeKlog } from "../go/log.js";
import { fetchPage } from "../web/client.js";
import type { AgnhostCommand } from "./servers.js";
import { serve } from "./serving.js";

/**
 * The OID of the serverAuth extended key usage. Go's verifier requires this usage by default, so client certificates
 * need it too.
 */
const SERVER_AUTH = "1.3.6.1.5.5.7.3.1";

const textResponse = (status: number, body: string): WebResponse => ({
  status,
  headers: { "Content-Type": "text/plain; charset=utf-8" },
  body,
});
const UNAUTHENTICATED = textResponse(401, "SPIFFE client certificate authentication required\n");

/**
 * Runs a step, and rethrows its error with a prefix. The new error is a FlagError, because agnhost's main function
 * prints those as `Error: …`, like cobra.
 */
async function wrapError<T>(prefix: string, step: () => T | Promise<T>): Promise<T> {
  try {
    return await step();
  } catch (error) {
    throw error instanceof ProcessEnded ? error : new FlagError(`${prefix}: ${(error as Error).message}`);
  }
}

const readAuthorities = ({ files }: Process, path: string): Certificate[] =>
  parsePem(Buffer.from(files.read(path)).toString()).flatMap(({ bytes }) => tryParseCertificate(bytes) ?? []);

/**
 * Verifies a peer's certificate chain as Go does, and returns an error message if it is invalid. OpenSSL cannot do
 * this, because it fails to build chains for pod certificates, which have empty subjects.
 */
function findChainError(chain: readonly Buffer[], authorities: readonly Certificate[]): string | undefined {
  const certificates = chain.flatMap((der) => tryParseCertificate(der) ?? []);
  const [certificate, ...intermediates] = certificates;
  if (!certificate || certificates.length < chain.length) return "x509: malformed certificate";
  // Like all TLS in containers, this uses the machine's clock.
  const result = verifyChain({
    certificate,
    intermediates,
    authorities,
    extendedKeyUsage: SERVER_AUTH,
    now: Date.now(),
  });
  return "fault" in result ? result.fault : undefined;
}

function findHostError(leaf: Buffer, { hostname }: URL): string | undefined {
  const certificate = new X509Certificate(leaf);
  const isIpAddress = /^[\d.]+$/.test(hostname);
  const match = isIpAddress ? certificate.checkIP(hostname) : certificate.checkHost(hostname, { subject: "never" });
  return match ? undefined : `x509: certificate is not valid for ${hostname}`;
}

const echoIdentity =
  (trustBundle: string): WebHandler =>
  async ({ method, path, peerCertificates = [] }, process) => {
    if (path !== "/spiffe-echo") return textResponse(404, "404 page not found\n");
    if (method !== "GET" && method !== "HEAD") return textResponse(405, "Method Not Allowed\n");
    if (peerCertificates.length === 0) return UNAUTHENTICATED;
    const problem = findChainError(peerCertificates, readAuthorities(process, trustBundle));
    if (problem) {
      await writeKlog(process, `Error while verifying SPIFFE client certificate: ${problem}`);
      return UNAUTHENTICATED;
    }

    const uris = tryParseCertificate(peerCertificates[0])?.alternativeNames.uri ?? [];
    if (uris.length === 1) return textResponse(200, `Client Identity: ${uris[0]}`);
    await writeKlog(process, `SPIFFE client certificate did not have 1 URI SAN, count: ${uris.length}`);
    return textResponse(401, "Malformed SPIFFE certificate\n");
  };

export const mtlsServer: AgnhostCommand = async (process, args) => {
  const { flags } = parseGoFlags(args, { listen: "", "server-creds": "", "spiffe-trust-bundle": "" });
  if (Object.values(flags).includes("")) throw new FlagError("missing required flags");
  const { listen, "server-creds": credentials, "spiffe-trust-bundle": trustBundle } = flags;
  return wrapError("error while serving", async () => {
    const authorities = await wrapError("while reading SPIFFE trust anchors", () =>
      readAuthorities(process, trustBundle),
    );
    if (authorities.length === 0) throw new Error("failed to append client certs from PEM");

    const identity = await wrapError("while loading server key pair", () => {
      const pem = process.files.read(credentials);
      // Throws if the key pair is invalid.
      createTlsContext({ cert: pem, key: pem });
      return { cert: pem, key: pem, requestsClientCertificate: true };
    });

    const [, port] = /:(\d+)$/.exec(listen) ?? [];
    if (!port) throw new Error(`while listening: listen tcp: address ${listen}: missing port in address`);
    return serve(process, [[Number(port), echoIdentity(trustBundle), identity]]);
  });
};

const FETCH_INTERVAL_MS = 10_000;

/** Reads the client's TLS options. Both files rotate, so the result serves only one request. */
async function loadClientTls(process: Process, url: URL, trustBundle: string, credentials: string) {
  const authorities = await wrapError("while reading service trust bundle", () =>
    readAuthorities(process, trustBundle),
  );
  const pem = await wrapError("while reading client credential bundle", () => process.files.read(credentials));
  const verify = (chain: readonly Buffer[]): string | undefined =>
    findChainError(chain, authorities) ?? findHostError(chain[0], url);
  return { cert: pem, key: pem, verify };
}

export const mtlsClient: AgnhostCommand = async (process, args) => {
  const { flags } = parseGoFlags(args, { "fetch-url": "", "server-trust-bundle": "", "client-cred-bundle": "" });
  if (Object.values(flags).includes("")) throw new FlagError("missing required flags");
  const url = await wrapError("invalid --fetch-url", () => new URL(flags["fetch-url"]));

  for (;;) {
    await process.sleep(FETCH_INTERVAL_MS);
    try {
      const tls = await loadClientTls(process, url, flags["server-trust-bundle"], flags["client-cred-bundle"]);
      const { status, text } = await wrapError("while getting URL", () => fetchPage(process, url, { tls }));
      if (status >= 300) throw new Error(`non-2xx status ${status} "${status} ${STATUS_CODES[status]}"`);
      await writeKlog(process, `Got response body: ${text}`);
    } catch (error) {
      if (error instanceof ProcessEnded) throw error;
      const message = `while sending requests to the server: ${(error as Error).message}`;
      await writeKlog(process, message, "E", "mtlsclient.go:71");
    }
  }
};
