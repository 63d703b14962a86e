/** Sorts directives into those that are applied, those that are harmless, and those whose requests are refused. */
import { parseRange } from "../web/access.js";
import { isImageModule, SERVER_ROOT } from "./defaults.js";
import { type HttpdDirective, moduleName } from "./parse.js";
import { isBelow, isPerPath, isSimulatedSection, mayMatch } from "./sections.js";

const toMap = (patterns: Record<string, RegExp>): ReadonlyMap<string, RegExp> => new Map(Object.entries(patterns));

/** The arguments with which a directive is applied, or has no effect: for a server, for a path, or for both. */
const SERVER_ARGUMENTS = toMap({
  alias: /^\/\S* \/\S*$/,
  documentroot: /./,
  errorlog: /^\/(?:proc\/self\/fd\/2|dev\/stderr)$/,
  group: /^\S+$/,
  listen: /^/,
  loadmodule: /^(\w+)_module (?:\/usr\/local\/apache2\/)?modules\/mod_\1\.so$/,
  loglevel: /^(?:warn|notice)$/,
  redirect: /^(?:(?:permanent|temp|30[1278]) )?\/\S* (?:\/|https?:)\S*$/i,
  serveradmin: /^\S+$/,
  serveralias: /^(?:\*?[\w.-]+(?: |$))+$/,
  servername: /^[\w.:/-]+$/,
  serverroot: new RegExp(`^${SERVER_ROOT}/?$`),
  sslcertificatefile: /^\S+$/,
  sslcertificatekeyfile: /^\S+$/,
  sslengine: /^off$|^on$/i,
  typesconfig: /^conf\/mime\.types$/,
  user: /^\S+$/,
});
const PATH_ARGUMENTS = toMap({
  allowoverride: /./,
  authbasicprovider: /^file$/,
  authname: /./,
  authtype: /^(?:basic|none)$/i,
  authuserfile: /^\S+$/,
  require: /^(?:all (?:granted|denied)|local|valid-user|(?:user|ip) .+)$/,
});
const OPTION = "(?:Indexes|FollowSymLinks|SymLinksIfOwnerMatch|MultiViews|ExecCGI|Includes|IncludesNOEXEC)";
const COMMON_ARGUMENTS = toMap({
  directoryindex: /^(?:[\w.-]+(?: |$))+$/,
  options: new RegExp(`^(?:None|All|(?:${OPTION}(?: |$))+|(?:[+-]${OPTION}(?: |$))+)$`, "i"),
});

function isApplied(directive: HttpdDirective): boolean {
  const { name, args, section } = directive;
  const text = args.join(" ");
  if ((section && !isSimulatedSection(section)) || /\$\{|%\{/.test(text)) return false;
  if (name === "require" && args[0] === "ip" && !args.slice(1).every(parseRange)) return false;
  if (name === "loadmodule" && !isImageModule(moduleName(args[0]))) return false;
  const accepted = COMMON_ARGUMENTS.get(name) ?? (isPerPath(directive) ? PATH_ARGUMENTS : SERVER_ARGUMENTS).get(name);
  return accepted?.test(text) === true;
}

/**
 * These change neither the status nor the content of a response: logs, compression, headers, resources, and the options
 * of a feature that another directive turns on. Each entry matches the start of a directive in lower case.
 */
const HARMLESS = new RegExp(
  `^(?:${[
    "(?:custom|error|transfer)log |(?:error)?logformat |pidfile |scoreboardfile |mutex |defaultruntimedir ",
    "loglevel(?: (?:\\w+:)?(?:emerg|alert|crit|error|warn|notice|info|debug|trace[1-8]))+$|limitrequest(?:field|line)",
    "hostnamelookups |extendedstatus |servertokens |serversignature |traceenable |usecanonicalname off|serveradmin ",
    "(?:keepalive|request(?:read)?|proxy|gracefulshutdown)?timeout |keepalive |enable(?:mmap|sendfile) |listenbacklog ",
    "max(?:keepaliverequests|requestworkers|clients|connectionsperchild|requestsperchild|memfree) |startservers ",
    "(?:min|max)spare|(?:server|thread)limit |threadsperchild |protocols|h2|namevirtualhost |accessfilename \\.htaccess$",
    "header |requestheader |expires|fileetag |add(?:type|charset|defaultcharset|encoding|language) |defaulttype |typesconfig ",
    "(?:un)?setenv|passenv |browsermatch|deflate|(?:set|add)outputfilter(?:bytype)? (?:deflate|brotli_compress)(?: |$)",
    "ssl(?:protocol|ciphersuite|honorcipherorder|sessioncache|sessiontickets|randomseed|compression|usestapling|stapling)",
    "ssl(?:proxy|passphrasedialog|options|verifyclient none|verifydepth)|proxy(?:passreverse|preservehost|requests off)",
    "rewrite(?:engine|cond|base|options) |allow from all$|order deny,allow$|satisfy all$|scriptsock ",
    "include conf/extra/httpd-(?:default|mpm|ssl)\\.conf$",
  ].join("|")})`,
);

function isHarmless({ name, args, section }: HttpdDirective, all: readonly HttpdDirective[]): boolean {
  const isAllowAll = (other: HttpdDirective): boolean =>
    other.section === section && other.name === "allow" && /^from all$/i.test(other.args.join(" "));
  if (name === "order" && all.some(isAllowAll)) return true;
  if (name.includes(" ")) return false;
  return section?.name === "<proxy" || HARMLESS.test([name, ...args].join(" ").toLowerCase());
}

/** `all` are the directives that are not skipped. A section has no effect of its own. */
export function effectOf(
  directive: HttpdDirective,
  all: readonly HttpdDirective[],
): "applied" | "harmless" | "refuses" {
  if (directive.name.startsWith("<") || isApplied(directive)) return "applied";
  return isHarmless(directive, all) ? "harmless" : "refuses";
}

/** What httpd is about to answer with. */
export type HttpdAnswer = { readonly status: number; readonly isListing?: boolean } | undefined;

/** Whether a directive that applies to a request, and is not simulated, can change its answer. */
export function governs(directive: HttpdDirective, path: string, answer: HttpdAnswer): boolean {
  const { name, args } = directive;
  if (name === "errordocument") return args[0] === String(answer?.status);
  if (name === "fallbackresource") return answer?.status === 404;
  if (/^(?:index|addicon|addalt|adddescription$|defaulticon$|(?:header|readme)name$)/.test(name))
    return answer?.isListing === true;
  if (name === "addhandler") return args.slice(1).some((suffix) => path.toLowerCase().includes(suffix.toLowerCase()));
  // A server's own rules name the paths that they take.
  if (isPerPath(directive) || args.some((arg) => arg.includes("${"))) return true;
  if (/^(?:script)?alias$|^proxypass$/.test(name)) return isBelow(path, args[0] ?? "/");
  if (/^redirect(?:permanent|temp)?$/.test(name)) return isBelow(path, args.find((arg) => arg.startsWith("/")) ?? "/");
  const hasPattern = /^(?:(?:script)?aliasmatch|proxypassmatch|rewriterule)$/.test(name) && !args[0]?.startsWith("!");
  const isRedirect = name === "redirectmatch" && (args.length === 3 || !/^(?:gone|\d+)$/i.test(args[0]));
  return !(hasPattern || isRedirect) || mayMatch(directive, path);
}
