/** Reads the parts of `httpd.conf` that mockube supports: ports and TLS. */
import { posix } from "node:path";
import type { ProcessFiles } from "../../files/files.js";
import { createTlsContext, TlsError, type TlsIdentity } from "../../kernel/network/secure.js";
import { bindHostOf } from "../../lib/net/listener.js";
import { CONFIG_FILE, SERVER_ROOT } from "./defaults.js";
import { HttpdConfigError, type HttpdDirective, parseDirectives, syntaxError } from "./parse.js";
import { portOf, selectHost } from "./sections.js";

export interface HttpdListener {
  readonly port: number;
  /** The addresses to which the port is bound. */
  readonly hosts: readonly string[];
  /** The certificate and key, if the port uses TLS. */
  readonly identity?: Pick<TlsIdentity, "cert" | "key"> | undefined;
}

export const toAbsolutePath = (path = ""): string => posix.resolve(SERVER_ROOT, path);

/** Reads the certificate or key file that a directive names. Source: mod_ssl ssl_cmd_check_file. */
function readTlsFile(files: ProcessFiles, { line, args }: HttpdDirective, name: string): Uint8Array {
  const path = toAbsolutePath(args[0]);
  const text = files.kind(path) === "file" ? files.read(path) : new Uint8Array();
  if (text.length === 0) throw syntaxError(line, `${name}: file '${path}' does not exist or is empty`);
  return text;
}

/** Returns undefined if the file is missing. Throws HttpdConfigError or SystemError. */
export const readDirectives = (files: ProcessFiles): readonly HttpdDirective[] | undefined =>
  files.kind(CONFIG_FILE) === "file" ? parseDirectives(Buffer.from(files.read(CONFIG_FILE)).toString()) : undefined;

/** If the directives are incomplete and name no port, assumes port 80. Throws HttpdConfigError or SystemError. */
export function readListeners(
  files: ProcessFiles,
  directives: readonly HttpdDirective[],
  isComplete: boolean,
): readonly HttpdListener[] {
  const addresses = directives.flatMap(({ name, args }) => (name === "listen" && portOf(args[0]) ? args[0] : []));
  if (addresses.length === 0 && !isComplete) addresses.push("80");
  return [...new Set(addresses.map(portOf))].map((port) => {
    const hosts = addresses.filter((address) => portOf(address) === port).map(bindHostOf);
    return readListener(files, directives, port, hosts);
  });
}

function readListener(
  files: ProcessFiles,
  directives: readonly HttpdDirective[],
  port: number,
  hosts: readonly string[],
): HttpdListener {
  const applicable = selectHost(directives, port);
  const find = (name: string): HttpdDirective | undefined =>
    applicable.findLast((directive) => directive.name === name);
  const cert = find("sslcertificatefile");
  if (find("sslengine")?.args[0]?.toLowerCase() !== "on" || !cert) return { port, hosts };

  const identity = {
    cert: readTlsFile(files, cert, "SSLCertificateFile"),
    key: readTlsFile(files, find("sslcertificatekeyfile") ?? cert, "SSLCertificateKeyFile"),
  };
  try {
    createTlsContext(identity);
  } catch (error) {
    if (!(error instanceof TlsError)) throw error;
    // Omit the cause, because the real httpd writes it only to its error log.
    throw new HttpdConfigError("AH00016: Configuration Failed\n");
  }
  return { port, hosts, identity };
}
