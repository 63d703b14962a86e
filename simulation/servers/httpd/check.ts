/** Finds what httpd would refuse in a configuration. The messages are as seen on httpd 2.4. */
import type { ProcessFiles } from "../../files/files.js";
import { toAbsolutePath } from "./config.js";
import { HttpdConfigError, type HttpdDirective, moduleName, syntaxError } from "./parse.js";
import { isSimulatedSection, portOf } from "./sections.js";

export const loadedModules = (directives: readonly HttpdDirective[]): string[] =>
  directives.flatMap(({ name, args }) => (name === "loadmodule" ? moduleName(args[0]) : []));

/** The directives that each module defines, as far as mockube applies them or takes them for harmless. */
const MODULE_DIRECTIVES = Object.entries({
  access_compat: /^(?:allow|deny|order|satisfy)$/,
  alias: /^(?:(?:script)?alias|redirect)(?:match)?$/,
  auth_basic: /^authbasicprovider$/,
  authn_core: /^auth(?:name|type)$/,
  authn_file: /^authuserfile$/,
  authz_core: /^require$/,
  dir: /^(?:directoryindex|fallbackresource)$/,
  env: /^(?:set|unset|pass)env$/,
  expires: /^expires(?:active|bytype|default)$/,
  filter: /^addoutputfilterbytype$/,
  headers: /^(?:request)?header$/,
  log_config: /^(?:logformat|customlog|transferlog)$/,
  mime: /^(?:typesconfig|add(?:type|charset|encoding|handler|language))$/,
  proxy: /^proxy(?:pass|passmatch|passreverse|preservehost|requests|timeout)$/,
  rewrite: /^rewrite(?:base|cond|engine|options|rule)$/,
  setenvif: /^(?:setenvif|browsermatch)(?:nocase)?$/,
  ssl: /^ssl/,
  unixd: /^(?:user|group)$/,
});

function findListenError({ spelling, args, section }: HttpdDirective, addresses: Set<string>): string | undefined {
  if (section)
    return section.name === "<virtualhost" ? `${spelling} cannot occur within <VirtualHost> section` : undefined;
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
    if (MODULE_DIRECTIVES.some(([module, names]) => names.test(name) && !modules.includes(module)))
      return `Invalid command '${spelling}', perhaps misspelled or defined by a module not included in the server configuration`;
    return undefined;
  };
  for (const directive of directives) {
    const { args, line, section } = directive;
    const isUnconditional = !section || isSimulatedSection(section);
    const error = isUnconditional && !args.some((arg) => /\$\{|\\/.test(arg)) && findError(directive);
    if (error) throw syntaxError(line, error);
  }
}
