/**
 * The TLS certificates of servers. Sources: ngx_http_ssl_module.c ngx_http_ssl_merge_srv_conf, ngx_http_ssl_init;
 * ngx_event_openssl.c ngx_ssl_certificate.
 */
import { posix } from "node:path";
import { SystemError } from "../../errors.js";
import { createTlsContext, TlsError, type TlsIdentity } from "../../kernel/network/secure.js";
import { NginxConfigError } from "./config.js";
import { effectiveDirectives, isEnabled } from "./locations.js";
import { allListens, type NginxSite, selectSite } from "./sites.js";

/** OpenSSL 3's error for a file that cannot be opened, by errno. */
const OPEN_ERRORS: Readonly<Record<string, { readonly systemCode: string; readonly bioError: string }>> = {
  ENOENT: { systemCode: "80000002", bioError: "error:10000080:BIO routines::no such file" },
  EACCES: { systemCode: "8000000D", bioError: "error:10080002:BIO routines::system lib" },
};

/**
 * Extra text that OpenSSL appends to some error messages. The key is the message's reason, which follows its last `::`.
 */
const MESSAGE_SUFFIXES: Readonly<Record<string, string>> = {
  "no start line": ":Expecting: TRUSTED CERTIFICATE",
  unsupported: ":No supported data to decode. Input type: PEM",
};

const PEM_READ_FUNCTIONS = { cert: "PEM_read_bio_X509_AUX", key: "PEM_read_bio_PrivateKey" } as const;
const PART_LABELS = { cert: "certificate", key: "certificate key" } as const;

/** Checks that OpenSSL accepts a certificate or key. `operation` names the failed step in nginx's error message. */
function assertAcceptedByOpenSsl(identity: Partial<TlsIdentity>, operation: string): void {
  try {
    createTlsContext(identity);
  } catch (error) {
    if (!(error instanceof TlsError)) throw error;
    const { message } = error;
    const reason = message.replace(/^.*::/, "");
    throw new NginxConfigError(`${operation} failed (SSL: ${message}${MESSAGE_SUFFIXES[reason] ?? ""})`);
  }
}

/** Returns the content of a certificate or key file. May throw SystemError. */
export type ReadPem = (path: string) => Uint8Array;

function loadPemFile(readPem: ReadPem, part: "cert" | "key", path: string): Uint8Array {
  const errorPrefix = `cannot load ${PART_LABELS[part]} "${path}": `;
  let pem: Uint8Array;
  try {
    pem = readPem(path);
  } catch (error) {
    if (!(error instanceof SystemError)) throw error;
    const { systemCode, bioError } = OPEN_ERRORS[error.code] ?? OPEN_ERRORS.EACCES;
    throw new NginxConfigError(
      `${errorPrefix}BIO_new_file() failed (SSL: error:${systemCode}:system library::${error.message}:calling fopen(${path}, r) ${bioError})`,
    );
  }
  assertAcceptedByOpenSsl({ [part]: pem }, `${errorPrefix}${PEM_READ_FUNCTIONS[part]}()`);
  return pem;
}

/** Loads all certificates of a server to validate them, and returns the first. */
function loadSiteIdentity(readPem: ReadPem, site: NginxSite, configFile: string): TlsIdentity | undefined {
  const configuredPaths = (directive: string): string[] =>
    effectiveDirectives(site, directive).map(({ args }) => posix.resolve(posix.dirname(configFile), args[0]));
  const certPaths = configuredPaths("ssl_certificate");
  const keyPaths = configuredPaths("ssl_certificate_key");
  if (keyPaths.length < certPaths.length)
    throw new NginxConfigError(`no "ssl_certificate_key" is defined for certificate "${certPaths.at(-1)}"`);
  if ([...certPaths, ...keyPaths].some((path) => path.includes("$"))) return undefined;
  const identities = certPaths.map((path, i): TlsIdentity => {
    const identity = { cert: loadPemFile(readPem, "cert", path), key: loadPemFile(readPem, "key", keyPaths[i]) };
    assertAcceptedByOpenSsl(identity, `SSL_CTX_use_PrivateKey("${keyPaths[i]}")`);
    return identity;
  });
  return identities[0];
}

/** Loads the certificates for each TLS port. Throws NginxConfigError. */
export function loadPortIdentities(
  readPem: ReadPem,
  sites: readonly NginxSite[],
  configFile: string,
): ReadonlyMap<number, TlsIdentity> {
  const identityBySite = new Map(sites.map((site) => [site, loadSiteIdentity(readPem, site, configFile)] as const));
  const ports = new Set(allListens(sites).flatMap(({ port, isSecure }) => (isSecure ? port : [])));

  const identityByPort = new Map<number, TlsIdentity>();
  for (const port of ports) {
    const site = selectSite(sites, port);
    if (effectiveDirectives(site, "ssl_certificate").length === 0 && !isEnabled(site, "ssl_reject_handshake", "off"))
      throw new NginxConfigError(
        `no "ssl_certificate" is defined for the "listen ... ssl" directive in ${site.sourceLocation}`,
      );
    // Variables in a certificate's path and `ssl_reject_handshake` are reported as ignored.
    const defaultIdentity = identityBySite.get(site) ?? [...identityBySite.values()].find(Boolean);
    if (!defaultIdentity) continue;
    const identityForName = (name: string): TlsIdentity | undefined =>
      identityBySite.get(selectSite(sites, port, name.toLowerCase()));
    identityByPort.set(port, { ...defaultIdentity, forServerName: identityForName });
  }
  return identityByPort;
}
