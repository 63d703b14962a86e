/** The values of nginx's variables. Like the values of headers, they have one character for each byte. */
import { fromHeaderBytes, toHeaderBytes } from "../../../api/http/headers.js";
import { countWork, WorkLimitError, withWorkLimit } from "../../../api/machinery/work.js";
import type { LimitedMatch, LimitedRegExp } from "../../../api/regexp/backtracking/index.js";
import { basicCredentials } from "../web/access.js";
import { refuseRequest, UnsimulatedSetting } from "../web/refusal.js";
import { type NginxDirective, resolvePath } from "./config.js";
import { effectiveDirectives, type NginxScope } from "./locations.js";
import { accessTime } from "./messages.js";
import { compilePattern } from "./patterns.js";
import type { NginxRequest } from "./request.js";
import { primaryName } from "./sites.js";

/** Captures a name in braces, or a bare name. `$21` is the capture `$2` and a digit. */
export const VARIABLE_REFERENCE = /\$(?:\{(\w+)\}|([1-9]|\w+))/g;

/** Each `set`, `rewrite` or `map` can double a value. */
const MAX_VALUE_LENGTH = 32_768;
/** A `map` or a `root` can refer to itself, or to others many times. */
const MAX_DERIVED_VALUES = 200;

export const limitLength = (value: string): string =>
  value.length > MAX_VALUE_LENGTH ? refuseRequest(`a value of more than ${MAX_VALUE_LENGTH} bytes`) : value;

export const requestHeader = ({ request }: NginxRequest, name: string): string | undefined =>
  Object.hasOwn(request.headers, name) ? String(request.headers[name]) : undefined;

interface DocumentRoot {
  readonly folder: string;
  /** The location whose path an `alias` replaces. If it has a regular expression, the whole URI is replaced. */
  readonly aliased?: NginxScope;
}

function countDerivedValue({ work }: NginxRequest): void {
  if (++work.derivedValues > MAX_DERIVED_VALUES)
    refuseRequest("a variable that depends on itself or on too many others");
}

export function findRoot(context: NginxRequest, scope = context.scope): DocumentRoot {
  const directive = scope.directives.find(({ name }) => name === "root" || name === "alias");
  if (!directive) return scope.parent ? findRoot(context, scope.parent) : { folder: resolvePath("html") };
  if (directive.args[0].includes("$")) countDerivedValue(context);
  const folder = resolvePath(expandVariables(directive.args[0], context));
  return directive.name === "alias" ? { folder, aliased: scope } : { folder: folder.replace(/\/$/, "") };
}

export function filePathOf(context: NginxRequest): string {
  const { folder, aliased } = findRoot(context);
  if (aliased && context.rewriting === "stay") refuseRequest("alias (after a rewrite with break)");
  return aliased?.kind === "regex" ? folder : folder + context.uri.slice(aliased?.path?.length);
}

const READ_ONLY_VARIABLES: Readonly<Record<string, (context: NginxRequest) => string | undefined>> = {
  uri: ({ uri }) => toHeaderBytes(uri),
  document_uri: ({ uri }) => toHeaderBytes(uri),
  request_uri: ({ request, uri }) => (uri ? request.target : undefined),
  query_string: ({ query }) => query && toHeaderBytes(query),
  is_args: ({ query }) => (query ? "?" : ""),
  host: (context) => context.host || primaryName(context.site),
  hostname: ({ process }) => process.machine.hostname,
  scheme: ({ request }) => (request.isSecure ? "https" : "http"),
  https: ({ request }) => (request.isSecure ? "on" : ""),
  request_method: ({ method }) => method,
  request: ({ request }) => `${request.method} ${request.target} HTTP/${request.version}`,
  server_protocol: ({ request }) => `HTTP/${request.version}`,
  server_port: ({ port }) => String(port),
  server_addr: ({ localAddress }) => localAddress,
  server_name: ({ site }) => primaryName(site),
  remote_addr: ({ clientAddress }) => clientAddress,
  remote_port: ({ request }) => request.remoteEndpoint.slice(request.remoteEndpoint.lastIndexOf(":") + 1),
  remote_user: ({ request }) => basicCredentials(request)?.user,
  content_type: (context) => requestHeader(context, "content-type"),
  content_length: (context) => requestHeader(context, "content-length"),
  document_root: (context) => toHeaderBytes(findRoot(context).folder),
  request_filename: (context) => toHeaderBytes(filePathOf(context)),
  request_id({ variables, process }) {
    variables.set("request_id", process.random.hex(16));
    return variables.get("request_id");
  },
  nginx_version: ({ version }) => version,
  time_iso8601: ({ process }) => new Date(process.now()).toISOString().replace(/\.\d+Z/, "+00:00"),
  time_local: ({ process }) => accessTime(process.now()),
  msec: ({ process }) => (process.now() / 1000).toFixed(3),
  proxy_add_x_forwarded_for: (context) =>
    [requestHeader(context, "x-forwarded-for"), context.clientAddress].filter(Boolean).join(", "),
  // The response replaces these two values.
  status: () => "000",
  body_bytes_sent: () => "0",
};

export const isReadOnlyVariable = (name: string): boolean => Object.hasOwn(READ_ONLY_VARIABLES, name);

export const isSimulatedVariable = (name: string): boolean =>
  isReadOnlyVariable(name) || /^(?:arg_|cookie_|http_|(?:args|proxy_host)$)/.test(name);

export function storeCaptures(context: NginxRequest, { groups, namedGroups }: LimitedMatch): void {
  context.captures = groups;
  for (const [name, value = ""] of namedGroups) context.variables.set(name.toLowerCase(), toHeaderBytes(value));
}

const compiledPatterns = new WeakMap<NginxDirective, LimitedRegExp | undefined>();

/** Matches the pattern of a `rewrite`, an `if` or an entry of a `map`, and stores its captures. */
export function matchPattern(
  context: NginxRequest,
  owner: NginxDirective,
  pattern: string,
  text: string,
  ignoresCase = false,
): boolean {
  if (!compiledPatterns.has(owner)) compiledPatterns.set(owner, compilePattern(pattern, ignoresCase).regex);
  const isEntry = owner.name.startsWith("~");
  const setting = `${isEntry ? "map" : owner.name} (pattern)`;
  const regex = compiledPatterns.get(owner) ?? refuseRequest(setting);
  const match = withWorkLimit("request", () => regex.find(text));
  if (match) storeCaptures(context, match);
  else if (!isEntry) context.captures = [];
  return match !== undefined;
}

const MAP_PARAMETERS = ["default", "volatile"];

/** A string wins over the regular expressions, which are tried in order. Source: nginx.org/r/map. */
function mapValue(context: NginxRequest, name: string): string {
  const map = effectiveDirectives(context.site, "map").findLast(({ args }) => args[1].slice(1).toLowerCase() === name);
  const { args, block = [] } = map ?? refuseRequest(`the variable $${name}`);
  countDerivedValue(context);
  countWork(block.length);
  const find = (key: string): NginxDirective | undefined => block.find((entry) => entry.name === key);
  if (find("hostnames")) refuseRequest("map (hostnames)");
  const source = expandVariables(args[0], context);
  const isEqual = ({ name: key }: NginxDirective): boolean =>
    !key.startsWith("~") &&
    !MAP_PARAMETERS.includes(key) &&
    key.replace(/^\\/, "").toLowerCase() === source.toLowerCase();
  const matches = (entry: NginxDirective): boolean =>
    source !== "" &&
    entry.name.startsWith("~") &&
    matchPattern(context, entry, entry.name.replace(/^~\*?/, ""), source, entry.name.startsWith("~*"));
  const entry = block.find(isEqual) ?? block.find(matches) ?? find("default");
  const value = limitLength(expandToBytes(entry?.args[0] ?? "", context));
  if (!find("volatile")) context.variables.set(name, value);
  return value;
}

function findParameter(parameters: readonly string[], name: string): string | undefined {
  return parameters.find((parameter) => parameter.toLowerCase().startsWith(`${name}=`))?.slice(name.length + 1);
}

function variableValue(name: string, context: NginxRequest): string | undefined {
  if (context.variables.has(name)) return context.variables.get(name);
  if (isReadOnlyVariable(name)) return READ_ONLY_VARIABLES[name](context);
  if (name === "args") return READ_ONLY_VARIABLES.query_string(context);
  if (name === "proxy_host") return undefined;
  const suffix = name.slice(name.indexOf("_") + 1);
  if (name.startsWith("http_")) return requestHeader(context, suffix.replaceAll("_", "-"));
  if (name.startsWith("arg_")) return findParameter(toHeaderBytes(context.query ?? "").split("&"), suffix);
  if (name.startsWith("cookie_")) return findParameter(requestHeader(context, "cookie")?.split(/; */) ?? [], suffix);
  return /^[1-9]$/.test(name) ? toHeaderBytes(context.captures[Number(name)] ?? "") : mapValue(context, name);
}

const substitute = (text: string, lookUp: (name: string) => string): string =>
  toHeaderBytes(text).replace(VARIABLE_REFERENCE, (_, braced: string | undefined, bare: string) =>
    lookUp((braced ?? bare).toLowerCase()),
  );

/** Replaces `$uri`, `${host}` and other variables, and returns bytes. Throws UnsimulatedSetting. */
export const expandToBytes = (text: string, context: NginxRequest): string =>
  substitute(text, (name) => variableValue(name, context) ?? "");

/** For logs and headers, where a variable that is not simulated has no value. `format` then gets undefined. */
export const expandLeniently = (text: string, context: NginxRequest, format = (value = ""): string => value): string =>
  substitute(text, (name) => {
    try {
      return format(variableValue(name, context));
    } catch (error) {
      if (error instanceof UnsimulatedSetting || error instanceof WorkLimitError) return format();
      throw error;
    }
  });

export const expandVariables = (text: string, context: NginxRequest): string =>
  text.includes("$") ? fromHeaderBytes(expandToBytes(text, context)) : text;
