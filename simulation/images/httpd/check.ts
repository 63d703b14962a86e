/** Finds what httpd would refuse in a configuration, and what mockube ignores. The messages are as seen on httpd 2.4. */
import type { ProcessFiles } from "../../files/files.js";
import { isPlainDirectory, portOf, toAbsolutePath } from "./config.js";
import { BASIC_MODULES, SERVER_ROOT } from "./defaults.js";
import { HttpdConfigError, type HttpdDirective, moduleName, syntaxError } from "./parse.js";

/** The arguments with which a directive is applied, or has no effect on responses. */
const ACCEPTED_ARGUMENTS = new Map(
  Object.entries({
    "<ifmodule": /^\S+$/,
    "<virtualhost": /^(?:\*|_default_):\d+$/,
    documentroot: /^[^$]+$/,
    errorlog: /^\/(?:proc\/self\/fd\/2|dev\/stderr)$/,
    listen: /^[^$]*$/,
    loadmodule: new RegExp(`^(mpm_event|ssl|${BASIC_MODULES.join("|")})_module modules/mod_\\1\\.so$`),
    loglevel: /^(?:warn|notice)$/,
    options: /^(?:[+-]Indexes|(?:Indexes )?FollowSymLinks)$/i,
    require: /^all (?:granted|denied)$/,
    serveradmin: /^\S+$/,
    servername: /^[\w.:-]+$/,
    serverroot: new RegExp(`^${SERVER_ROOT}/?$`),
    sslcertificatefile: /^\S+$/,
    sslcertificatekeyfile: /^\S+$/,
    sslengine: /^off$|^on$/i,
    typesconfig: /^conf\/mime\.types$/,
  }),
);

function isApplied(directive: HttpdDirective): boolean {
  const { name, args, section, isSkipped } = directive;
  if (isSkipped) return false;
  if (name === "<directory") return isPlainDirectory(directive) && section?.name !== "<directory";
  const isInPlace = (name === "require" || name === "options") === (section?.name === "<directory");
  return isInPlace && ACCEPTED_ARGUMENTS.get(name)?.test(args.join(" ")) === true;
}

const loadedModules = (directives: readonly HttpdDirective[]): string[] =>
  directives.flatMap(({ name, args }) => (name === "loadmodule" ? moduleName(args[0]) : []));

export function ignoredDirectives(directives: readonly HttpdDirective[]): string[] {
  const modules = loadedModules(directives);
  const ports = directives.flatMap(({ name, args }) => (name === "<virtualhost" ? portOf(args[0]) : []));
  return [
    ...directives.filter((directive) => !isApplied(directive)).map(({ name }) => name.replace("<", "")),
    ...(new Set(ports).size < ports.length ? ["virtualhost"] : []),
    ...BASIC_MODULES.filter((name) => !modules.includes(name)).map((name) => `the absence of mod_${name}`),
  ];
}

/** What an ignored flag or directive can do. */
export const IGNORED_EFFECTS = {
  opensPorts: /^(?:-[Ccdf]$|include|listen$)/,
  responds:
    /^(?:proxypass|rewriterule|redirect|(?:script)?alias|sethandler|fallbackresource|virtualhost|documentroot|directory|location|files|satisfy)/,
};

function findListenError({ spelling, args, section }: HttpdDirective, addresses: Set<string>): string | undefined {
  if (section) return `${spelling} cannot occur within <VirtualHost> section`;
  if (args.length < 1 || args.length > 2) return "Listen requires 1 or 2 arguments.";
  const port = portOf(args[0]);
  if (Number.isNaN(port)) return "Port must be specified";
  if (port < 1 || port > 65535) return "Invalid address or port";
  if (addresses.has(args[0])) return "Cannot define multiple Listeners on the same IP:port";
  addresses.add(args[0]);
  return undefined;
}

function findRootError(files: ProcessFiles, { args, section }: HttpdDirective): string | undefined {
  if (args.length !== 1) return "DocumentRoot takes one argument, Root directory of the document tree";
  const path = toAbsolutePath(args[0]);
  // In a virtual host, a missing folder is only a warning.
  if (section || files.kind(path) === "directory") return undefined;
  return `DocumentRoot '${path}' is not a directory, or is not readable`;
}

/** The directives must be the whole configuration. Throws HttpdConfigError. */
export function checkDirectives(files: ProcessFiles, directives: readonly HttpdDirective[]): void {
  const modules = loadedModules(directives);
  if (!modules.some((name) => name.startsWith("mpm_")))
    throw new HttpdConfigError("AH00534: httpd: Configuration error: No MPM loaded.\n");
  const addresses = new Set<string>();
  const findError = (directive: HttpdDirective): string | undefined => {
    const { name, spelling } = directive;
    if (name === "listen") return findListenError(directive, addresses);
    if (name === "documentroot") return findRootError(files, directive);
    if (name.startsWith("ssl") && !modules.includes("ssl"))
      return `Invalid command '${spelling}', perhaps misspelled or defined by a module not included in the server configuration`;
    return undefined;
  };
  for (const directive of directives) {
    const { args, line, section, isSkipped } = directive;
    const isUnconditional = !isSkipped && (!section || (section.name === "<virtualhost" && !section.section));
    const error = isUnconditional && !args.some((arg) => /[$\\]/.test(arg)) && findError(directive);
    if (error) throw syntaxError(line, error);
  }
}
