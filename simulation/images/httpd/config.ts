/** Reads the parts of `httpd.conf` that mockube supports: ports, folders and TLS. */
import { posix } from "node:path";
import type { ProcessFiles } from "../../files/files.js";
import { createTlsContext, TlsError, type TlsIdentity } from "../../kernel/secure.js";
import { bindHostOf } from "../listener.js";
import { CONFIG_FILE, SERVER_ROOT } from "./defaults.js";
import { HttpdConfigError, type HttpdDirective, parseDirectives, syntaxError } from "./parse.js";

export interface HttpdListener {
  readonly port: number;
  /** The addresses to which the port is bound. */
  readonly hosts: readonly string[];
  /** The DocumentRoot: the folder whose files are served. */
  readonly documentRoot: string;
  /** The directives in `Directory` sections. Later directives take precedence. */
  readonly folderRules: readonly HttpdDirective[];
  /** The certificate and key, if the port uses TLS. */
  readonly identity?: TlsIdentity | undefined;
}

/** Returns the port of an address such as `8080` or `*:443`, or NaN. */
export const portOf = (address = ""): number => Number(/(?:^|:)(\d+)$/.exec(address)?.[1]);

export const toAbsolutePath = (path = ""): string => posix.resolve(SERVER_ROOT, path);

export const isPlainDirectory = ({ name, args }: HttpdDirective): boolean =>
  name === "<directory" && args.length === 1 && /^\/[^*?[$]*$/.test(args[0]);

const folderOf = ({ section }: HttpdDirective): string => posix.join(section?.args[0] ?? "", "/");

/** Applies `Require all` and `Options` to a path. Any other kind of `Require` lets everyone in. */
export function accessTo({ folderRules }: HttpdListener, path: string): { isDenied: boolean; isListed: boolean } {
  const rules = folderRules.filter((rule) => `${path}/`.startsWith(folderOf(rule)));
  const requirements = rules.filter(({ name }) => name === "require");
  const deciding = requirements.filter(({ section }) => section === requirements.at(-1)?.section);
  // Options with a sign change the inherited set, and others replace it.
  const options = rules.findLast(({ name, args }) => name === "options" && /^\w|indexes/i.test(args.join(" ")));
  return {
    isDenied: deciding.length > 0 && deciding.every(({ args }) => args.join(" ") === "all denied"),
    isListed: options?.args.some((option) => /^\+?(?:indexes|all)$/i.test(option)) ?? false,
  };
}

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
  all: readonly HttpdDirective[],
  isComplete: boolean,
): readonly HttpdListener[] {
  // Nobody is denied if something that is not simulated could grant access.
  const mayGrant = ({ name, section, isSkipped }: HttpdDirective): boolean =>
    name === "satisfy" || (name === "require" && (isSkipped || !section || !isPlainDirectory(section)));
  const enforcesAccess = isComplete && !all.some(mayGrant);
  const directives = all.filter(({ name, isSkipped }) => !isSkipped && (enforcesAccess || name !== "require"));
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
  const virtualHost = directives.find(
    ({ name, args }) => name === "<virtualhost" && args.some((address) => (portOf(address) || port) === port),
  );
  // A directive in the port's first virtual host takes precedence over a global one.
  const applicable = [...new Set([undefined, virtualHost])].flatMap((host) =>
    directives.filter((directive) => directive.virtualHost === host),
  );
  const find = (name: string): HttpdDirective | undefined =>
    applicable.findLast((directive) => directive.name === name);
  const documentRoot = toAbsolutePath(find("documentroot")?.args[0] ?? "htdocs");
  const folderRules = applicable
    .filter(({ section }) => section && isPlainDirectory(section))
    .sort((a, b) => folderOf(a).length - folderOf(b).length);
  const cert = find("sslcertificatefile");
  if (find("sslengine")?.args[0]?.toLowerCase() !== "on" || !cert) return { port, hosts, documentRoot, folderRules };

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
  return { port, hosts, documentRoot, folderRules, identity };
}
