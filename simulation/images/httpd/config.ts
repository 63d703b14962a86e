/** Reads the parts of `httpd.conf` that mockube supports: ports, folders and TLS. */
import type { ProcessFiles } from "../../files/files.js";
import { createTlsContext, TlsError, type TlsIdentity } from "../../kernel/secure.js";
import { bindHostOf } from "../listener.js";

/** A fatal configuration error, with httpd's message. */
export class HttpdConfigError extends Error {}

export interface HttpdListener {
  readonly port: number;
  /** The addresses to which the port is bound. */
  readonly hosts: readonly string[];
  /** The DocumentRoot: the folder whose files are served. */
  readonly documentRoot: string;
  /** The certificate and key, if the port uses TLS. */
  readonly identity?: TlsIdentity | undefined;
}

interface HttpdDirective {
  /** The directive's name in lower case. */
  readonly name: string;
  readonly value: string;
  readonly line: number;
  /** The port of the surrounding virtual host. */
  readonly virtualHostPort: number | undefined;
}

const SERVER_ROOT = "/usr/local/apache2";
export const CONFIG_FILE = `${SERVER_ROOT}/conf/httpd.conf`;
const DEFAULT_PORT = 80;

/** Returns the port of an address such as `8080` or `*:443`. */
const portOf = (address: string): number => Number(/(?:^|:)(\d+)$/.exec(address)?.[1] ?? DEFAULT_PORT);

function parseDirectives(text: string): readonly HttpdDirective[] {
  let virtualHostPort: number | undefined;
  return text.split("\n").flatMap((rawLine, i) => {
    // Capture the directive's name, which starts with `<` or `</` for a section, and its first argument.
    const [, name, quoted, unquoted = ""] = /^\s*(<?\/?[a-z]\w*)\s*(?:"([^"]*)"|([^\s">]*))/i.exec(rawLine) ?? [];
    if (name === undefined) return [];
    const directive = { name: name.toLowerCase(), value: quoted ?? unquoted, line: i + 1, virtualHostPort };
    if (directive.name === "<virtualhost") virtualHostPort = portOf(directive.value);
    if (directive.name === "</virtualhost") virtualHostPort = undefined;
    return [directive];
  });
}

const toAbsolutePath = (path: string): string => (path.startsWith("/") ? path : `${SERVER_ROOT}/${path}`);

/** Reads the certificate or key file that a directive names. Source: mod_ssl ssl_cmd_check_file. */
function readTlsFile(files: ProcessFiles, { line, value }: HttpdDirective, name: string): Uint8Array {
  const path = toAbsolutePath(value);
  const text = files.kind(path) === "file" ? files.read(path) : new Uint8Array();
  if (text.length === 0)
    throw new HttpdConfigError(
      `AH00526: Syntax error on line ${line} of ${CONFIG_FILE}:\n${name}: file '${path}' does not exist or is empty\n`,
    );
  return text;
}

const readDirectives = (files: ProcessFiles): readonly HttpdDirective[] =>
  parseDirectives(files.kind(CONFIG_FILE) === "file" ? Buffer.from(files.read(CONFIG_FILE)).toString() : "");

/**
 * Matches the directives that need no warning: sections, implemented directives, and those that do not affect
 * responses.
 */
const ACCEPTED = /^(?:<|listen$|documentroot$|ssl(?:engine|certificate)|loadmodule$|server|user$|group$)|log/;

export const ignoredDirectives = (files: ProcessFiles): string[] =>
  readDirectives(files).flatMap(({ name }) => (ACCEPTED.test(name) ? [] : name));

/** What an ignored flag or directive can do. */
export const IGNORED_EFFECTS = {
  opensPorts: /^(?:-[Ccdf]$|include)/,
  responds: /^(?:proxypass|rewriterule|redirect|(?:script)?alias|sethandler|fallbackresource)/,
};

/** Reads the listeners from `httpd.conf`. Throws HttpdConfigError or SystemError. */
export function readListeners(files: ProcessFiles): readonly HttpdListener[] {
  const directives = readDirectives(files);
  const addresses = directives.filter(({ name }) => name === "listen").map(({ value }) => value);
  if (addresses.length === 0) addresses.push(`${DEFAULT_PORT}`);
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
  // A directive in the port's virtual host takes precedence over a global one.
  const find = (name: string): HttpdDirective | undefined =>
    directives.find((directive) => directive.name === name && directive.virtualHostPort === port) ??
    directives.find((directive) => directive.name === name && directive.virtualHostPort === undefined);
  const documentRoot = toAbsolutePath(find("documentroot")?.value ?? "htdocs");
  const cert = find("sslcertificatefile");
  if (find("sslengine")?.value.toLowerCase() !== "on" || !cert) return { port, hosts, documentRoot };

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
  return { port, hosts, documentRoot, identity };
}
