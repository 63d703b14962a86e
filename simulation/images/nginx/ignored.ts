/** Finds the directives, arguments and variables that would affect a real nginx but are not simulated. */
import { parseListen } from "./addresses.js";
import { directivesNamed, flattenDirectives, type NginxBlock, type NginxDirective } from "./config.js";
import { parseLocationArgs } from "./locations.js";
import { logFileOf } from "./logs.js";
import { compilePattern } from "./patterns.js";
import { definedVariables, isBuiltInVariable, usedVariables } from "./references.js";
import { valueTypeOf } from "./values.js";
import { isSimulatedVariable } from "./variables.js";

const IMPLEMENTED = new Set(
  `absolute_redirect access_log add_header alias autoindex client_max_body_size daemon default_type error_log error_page \
events http index listen location log_format log_not_found pid port_in_redirect proxy_http_version proxy_pass \
proxy_redirect proxy_set_header resolver return root server server_name set ssl_certificate ssl_certificate_key \
try_files types upstream user`.split(" "),
);

/** Directives for performance, which do not change a response. Their arguments are checked. */
function isTuning({ name, args }: NginxDirective): boolean {
  // nginx can refuse a small size, depending on its version and the CPU.
  if (/_hash_(?:bucket|max)_size$/.test(name)) return Number(args[0]) >= 64;
  if (name === "keepalive") return Number(args[0]) > 0;
  if (valueTypeOf(name)) return /^(?:worker_|keepalive_|sendfile_|(?:proxy|client)_.*buffer)|_timeout$/.test(name);
  if (name.endsWith("_temp_path")) return args.slice(1).every((level) => /^[12]$/.test(level));
  return /^(?:tcp_|ssl_prefer_)|_buffering$|^(?:sendfile|multi_accept|use|worker_connections)$/.test(name);
}

const parameterNames = (parameters: readonly string[], applied: RegExp): string[] =>
  parameters.filter((parameter) => !applied.test(parameter)).map((parameter) => parameter.replace(/=.*/s, ""));

/** A longer name may not fit nginx's hash table, whose default size depends on the CPU. */
const MAX_SERVER_NAME_LENGTH = 46;

/** Each function describes the arguments of a directive that are not applied. */
const IGNORED_ARGUMENTS: Readonly<Record<string, (directive: NginxDirective) => (string | false)[]>> = {
  access_log: (log) => [
    log.args[0] !== "off" && !logFileOf(log) && "target",
    log.args.length > 2 &&
      !/^buffer=[1-9]\d*[km]?(?: flush=[1-9]\d*[sm]?)?$/.test(log.args.slice(2).join(" ")) &&
      "options",
  ],
  error_log: (log) => [!logFileOf(log) && "target", log.args.length > 2 && "levels"],
  keepalive_timeout: ({ args }) => [args.length > 1 && "header"],
  listen: (listen) => [
    !parseListen(listen) && (/^[^u].*\d-\d/.test(listen.args[0]) ? "range" : "socket"),
    ...parameterNames(
      listen.args.slice(1),
      /^(?:default.*|ssl|bind|deferred|reuseport|backlog=\d+|ipv6only=o(?:n|ff))$/,
    ),
  ],
  location({ args }) {
    const { kind, path } = parseLocationArgs(args);
    return [kind === "regex" && !compilePattern(path).regex && "pattern"];
  },
  proxy_http_version: ({ args }) => [args[0] === "2" && "2"],
  proxy_pass: ({ args }) => [args[0].includes("://unix:") && "socket"],
  proxy_redirect: ({ args }) => [args.length > 1 && "replacement"],
  resolver: ({ args }) => [
    args.some((arg) => !/^(?:[\d.:]+|\[.*|.*\.svc\b.*|valid=\d+[smhd]?|ipv6=o(?:n|ff))$/.test(arg)) && "parameter",
  ],
  return: ({ args }) => [/^(?:1?\d?\d|49[4-6])$/.test(args[0]) && "status"],
  server: ({ args: [host = "", ...parameters] }) => [
    host.startsWith("unix:") && "socket",
    ...parameterNames(parameters, /^(?:down|backup|weight=1|max_fails=0|fail_timeout=0s?)$/),
  ],
  server_name: ({ args }) => [
    args.some((name) => /^~|^\$hostname$|.\*.|[^.]\*|\*.*\*|\.\./.test(name)) && "pattern",
    args.some((name) => name.length > MAX_SERVER_NAME_LENGTH) && "length limit",
  ],
  set: ({ args: [variable] }) => [
    !/^\$(?:args$|arg_|http_)/.test(variable) && isBuiltInVariable(variable.slice(1)) && variable,
  ],
  try_files: ({ args }) => [args.some((arg) => /^=[12]?\d?\d$/.test(arg)) && "status"],
  ssl_certificate: ({ args }) => [args[0].includes("$") && "variable"],
  ssl_certificate_key: ({ args }) => [args[0].includes("$") && "variable"],
};

/** Returns names such as `rewrite`, `listen (proxy_protocol)` or `return ($request_id)`. */
export function ignoredDirectives(config: NginxBlock): string[] {
  const defined = new Set(definedVariables(directivesNamed(config, "http")));
  const isMissing = (name: string): boolean =>
    !isSimulatedVariable(name) && (isBuiltInVariable(name) || !defined.has(name));
  const visit = (directive: NginxDirective): string[] => {
    const { name, block = [] } = directive;
    if (!IMPLEMENTED.has(name) && !isTuning(directive)) return [name];
    const parts = (IGNORED_ARGUMENTS[name]?.(directive) ?? []).filter(Boolean);
    const variables = usedVariables(directive)
      .filter(isMissing)
      .map((variable) => `$${variable}`);
    const own = [...parts, ...variables].map((part) => `${name} (${part})`);
    return name === "types" ? own : [...own, ...block.flatMap(visit)];
  };
  return config.flatMap(visit);
}

/** The simulated network takes another address or a host name for all addresses, and `[::]` for both IP families. */
export function ignoredAddresses(config: NginxBlock, podAddress: string): string[] {
  const listens = directivesNamed(flattenDirectives(config), "listen")
    .filter(({ args }) => !args.includes("ipv6only=off"))
    .flatMap((directive) => parseListen(directive) ?? []);
  const ipv4Ports = new Set(listens.flatMap(({ host, port }) => (host === "0.0.0.0" ? port : [])));
  return listens.flatMap(({ host, port }) => {
    if (host === "[::]") return ipv4Ports.has(port) ? [] : "listen (ipv6only)";
    return ["0.0.0.0", "127.0.0.1", "[::1]", "localhost", podAddress].includes(host) ? [] : "listen (address)";
  });
}

/** What an ignored flag, directive or argument can do. */
export const IGNORED_EFFECTS = {
  opensPorts: /^(?:stream|mail|include|listen \(range\))$/,
  responds:
    /^(?:-p|rewrite|if|break|map|geo|split_clients|stub_status|empty_gif|gzip_static|random_index|proxy_intercept_errors|recursive_error_pages)$|^(?:js_content|perl) |_pass\b|_by_lua|\((?:pattern|socket|variable)\)|^(?:root|alias|index|try_files|set|error_page) /,
};
