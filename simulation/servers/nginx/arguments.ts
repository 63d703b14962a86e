/** The rules for the arguments of individual directives. Their messages are as seen on nginx 1.22 and 1.29. */
import { parseRange } from "../web/access.js";
import { isValidPort, parseListen, parseProxyUrl, splitHostPort } from "./addresses.js";
import type { NginxDirective } from "./config.js";
import { parseLocationArgs } from "./locations.js";
import { compilePattern } from "./patterns.js";
import { parseTime } from "./values.js";
import { isReadOnlyVariable } from "./variables.js";

export interface DirectivePlace {
  /** The directive whose block contains this one. */
  readonly parent: NginxDirective | undefined;
  /** Records a key, and returns whether an earlier directive of the block has recorded it. */
  repeatsInBlock(key: string): boolean;
  repeatsInConfig(key: string): boolean;
}

/** Returns nginx's error message, if there is one. */
type ArgumentRule = (directive: NginxDirective, place: DirectivePlace) => string | false | undefined;

const LISTEN_PARAMETER =
  /^(?:default(?:_server)?|ssl|http2|spdy|quic|proxy_protocol|bind|deferred|reuseport|multipath|(?:setfib|fastopen|backlog|rcvbuf|sndbuf|accept_filter|ipv6only|so_keepalive)=.*)$/;
const SERVER_PARAMETER =
  /^(?:backup|down|resolve|drain|weight=0*[1-9]\d*|max_(?:conns|fails)=\d+|(?:service|route)=.*)$/;
const LOG_LEVEL = /^(?:emerg|alert|crit|error|warn|notice|info|debug(?:_\w+)?)$/;

function checkParameters(parameters: readonly string[], valid: RegExp, noun = "parameter"): string | undefined {
  const invalid = parameters.find((parameter) => !valid.test(parameter));
  return invalid === undefined ? undefined : `invalid ${noun} "${invalid}"`;
}

const checkListen: ArgumentRule = (directive, { repeatsInBlock, repeatsInConfig }) => {
  const [text, ...parameters] = directive.args;
  const listen = parseListen(directive);
  if (!listen) return undefined;
  if (text.includes("/")) return `invalid host in "${text}" of the "listen" directive`;
  if (!isValidPort(listen.port)) return `invalid port in "${text}" of the "listen" directive`;
  if (listen.host === "") return `no host in "${text}" of the "listen" directive`;
  if (/[${}]/.test(listen.host)) return `host not found in "${text}" of the "listen" directive`;
  const parameterError = checkParameters(parameters, LISTEN_PARAMETER);
  if (parameterError) return parameterError;

  const address = `${listen.host}:${listen.port}`;
  if (repeatsInBlock(`listen ${address}`)) return `a duplicate listen ${address}`;
  const hasSocketOptions = parameters.some((parameter) => /=|^(?:bind|deferred|reuseport)$/.test(parameter));
  if (hasSocketOptions && repeatsInConfig(`options ${address}`)) return `duplicate listen options for ${address}`;
  return listen.isDefault && repeatsInConfig(`default ${address}`) && `a duplicate default server for ${address}`;
};

const checkLocation: ArgumentRule = ({ args }, { parent }) => {
  if (args.length === 2 && !/^(?:=|\^~|~\*?)$/.test(args[0])) return `invalid location modifier "${args[0]}"`;
  const { kind, path } = parseLocationArgs(args);
  const patternError = kind === "regex" && compilePattern(path).error;
  if (!patternError && parent?.name === "location") {
    const outer = parseLocationArgs(parent.args);
    if (outer.kind === "exact" || outer.kind === "named")
      return `location "${path}" cannot be inside the ${outer.kind} location "${outer.path}"`;
    if (kind === "named") return `named location "${path}" can be on the server level only`;
    if (kind !== "regex" && !path.startsWith(outer.path))
      return `location "${path}" is outside location "${outer.path}"`;
  }
  return patternError;
};

const locationKindOf = ({ parent }: DirectivePlace): string | undefined =>
  parent?.name === "location" ? parseLocationArgs(parent.args).kind : undefined;

function checkUpstreamHost(host: string, uri = ""): string | false {
  if (host.startsWith("unix:")) return false;
  const { name, port } = splitHostPort(host);
  if (!isValidPort(port)) return `invalid port in upstream "${host}${uri}"`;
  return name === "" && `no host in upstream "${host}${uri}"`;
}

const checkProxyPass: ArgumentRule = ({ args: [url] }, place) => {
  if (url.includes("$")) return undefined;
  const target = parseProxyUrl(url);
  if (!target) return "invalid URL prefix";
  const kind = locationKindOf(place);
  if (target.uri !== "" && kind !== "prefix" && kind !== "exact")
    return '"proxy_pass" cannot have URI part in location given by regular expression, or inside named location, or inside "if" statement, or inside "limit_except" block';
  return checkUpstreamHost(target.host, target.uri);
};

const checkRootOrAlias: ArgumentRule = ({ name, args }, place) => {
  if (place.repeatsInBlock("root or alias"))
    return `"${name}" directive is duplicate, "${name === "root" ? "alias" : "root"}" directive was specified earlier`;
  if (name === "alias" && locationKindOf(place) === "named")
    return 'the "alias" directive cannot be used inside the named location';
  const variable = /\$\{?((?:document|realpath)_root)/.exec(args[0])?.[1];
  return variable && `the $${variable} variable cannot be used in the "${name}" directive`;
};

const checkErrorPage: ArgumentRule = ({ args }) => {
  const codes = args.slice(0, -1);
  if (codes.length > 1 && /^=\d*$/.test(codes[codes.length - 1])) codes.pop();
  const outOfRange = codes.find((code) => Number(code) < 300 || Number(code) > 599);
  return (
    checkParameters(codes, /^(?!499$)\d+$/, "value") ??
    (outOfRange && `value "${outOfRange}" must be between 300 and 599`)
  );
};

const checkUpstreamServer: ArgumentRule = ({ args: [host, ...parameters] }) => {
  const isTimeout = (parameter: string): boolean => parseTime(parameter.split(/^fail_timeout=/)[1] ?? "") >= 0;
  const others = parameters.filter((parameter) => !isTimeout(parameter));
  if (/:\d+$/.test(host) && parameters.some((parameter) => parameter.startsWith("service=")))
    return `service upstream "${host}" may not have port`;
  if (/^(?!unix:).*\//.test(host)) return `invalid host in upstream "${host}"`;
  return checkParameters(others, SERVER_PARAMETER) ?? checkUpstreamHost(host);
};

function checkAssignment(variable: string): string | false {
  if (!/^\$./s.test(variable)) return `invalid variable name "${variable}"`;
  return isReadOnlyVariable(variable.slice(1).toLowerCase()) && `the duplicate "${variable.slice(1)}" variable`;
}

function checkServerName(name: string): string | false | undefined {
  if (name.startsWith("~")) return compilePattern(name.slice(1)).error;
  return /^(?:\*(?!\..)|\.$)/.test(name) && `server name "${name}" is invalid`;
}

const checkAddressRule: ArgumentRule = ({ args: [range] }) =>
  range !== "all" && range !== "unix:" && !parseRange(range) && `invalid parameter "${range}"`;

const HTTP_METHOD = /^(?:GET|HEAD|POST|PUT|DELETE|MKCOL|COPY|MOVE|OPTIONS|PROPFIND|PROPPATCH|LOCK|UNLOCK|PATCH)$/i;

export const ARGUMENT_RULES: Readonly<Record<string, ArgumentRule | undefined>> = {
  add_header: ({ args }) => checkParameters(args.slice(2), /^always$/),
  alias: checkRootOrAlias,
  allow: checkAddressRule,
  deny: checkAddressRule,
  limit_except: ({ args }) => checkParameters(args, HTTP_METHOD, "method"),
  error_log: ({ args }) => checkParameters(args.slice(1), LOG_LEVEL, "log level"),
  error_page: checkErrorPage,
  if({ args }) {
    if (!args[0].startsWith("(")) return `invalid condition "${args[0]}"`;
    return checkParameters(args.slice(-1), /\)$/, "condition");
  },
  index: ({ args }) => args.includes("") && 'index "" in "index" directive is invalid',
  keepalive: ({ args }) => !/^\d+$/.test(args[0]) && `invalid value "${args[0]}" in "keepalive" directive`,
  listen: checkListen,
  location: checkLocation,
  log_format({ args: [name, first] }, { repeatsInConfig }) {
    if (name === "combined" || repeatsInConfig(`format ${name.toLowerCase()}`))
      return `duplicate "log_format" name "${name}"`;
    return (
      /^escape=(?!(?:default|json|none)$)/.test(first) &&
      `unknown log format escaping "${first.slice("escape=".length)}"`
    );
  },
  access_log({ args: [path, format = "combined"], args }, { repeatsInConfig }) {
    if (path === "off") return args.length > 1 && `invalid parameter "${format}"`;
    const isDefined = /^combined$/i.test(format) || repeatsInConfig(`format ${format.toLowerCase()}`);
    return !isDefined && `unknown log format "${format}"`;
  },
  map: ({ args }) => checkAssignment(args[1]),
  proxy_pass: checkProxyPass,
  proxy_redirect(directive, { parent }) {
    const { args } = directive;
    if (args.length > 1) return undefined;
    if (args[0] !== "default") return checkParameters(args, /^(?:off|false)$/);
    const first = parent?.block?.find((other) => other === directive || other.name === "proxy_pass");
    if (first === directive) return '"proxy_redirect default" should be placed after the "proxy_pass" directive';
    return (
      first?.args[0]?.includes("$") &&
      '"proxy_redirect default" cannot be used with "proxy_pass" directive with variables'
    );
  },
  return({ args }) {
    const isUrl = args.length === 1 && /^(?:https?:\/\/|\$scheme)/.test(args[0]);
    return !isUrl && checkParameters([args[0]], /^0*\d{1,3}$/, "return code");
  },
  rewrite: ({ args }) =>
    compilePattern(args[0]).error ?? checkParameters(args.slice(2), /^(?:last|break|redirect|permanent)$/),
  root: checkRootOrAlias,
  server: (directive, place) => !directive.block && checkUpstreamServer(directive, place),
  server_name: ({ args }) => args.map(checkServerName).find(Boolean),
  set: ({ args }) => checkAssignment(args[0]),
  try_files: ({ args }) => checkParameters(args.slice(-1), /^(?!=)|^=0*\d{1,3}$/, "code"),
  upstream: ({ args: [name] }, { repeatsInConfig }) =>
    repeatsInConfig(`upstream ${name.toLowerCase()}`) && `duplicate upstream "${name}"`,
  use: ({ args }) => checkParameters(args, /^(?:epoll|poll|select)$/, "event type"),
  worker_connections: ({ args }) => checkParameters(args, /^\d+$/, "number"),
};
