/** Finds the variables that a configuration defines and uses. */
import { directivesNamed, flattenDirectives, type NginxBlock, type NginxDirective } from "./config.js";
import { isSimulatedVariable, VARIABLE_REFERENCE } from "./variables.js";

/** The built-in variables of any version up to 1.31 that are not simulated. */
const OTHER_VARIABLES = new Set(
  `\
ancient_browser binary_remote_addr bytes_sent connection connection_requests connection_time connections_active \
connections_reading connections_waiting connections_writing date_gmt date_local \
fastcgi_path_info fastcgi_script_name gzip_ratio http2 http3 invalid_referer is_request_port \
limit_conn_status limit_rate limit_req_status modern_browser msie pid pipe proxy_port proxy_protocol_addr \
proxy_protocol_port proxy_protocol_server_addr proxy_protocol_server_port realip_remote_addr realip_remote_port \
realpath_root request_body request_body_file request_completion request_length \
request_port request_time secure_link secure_link_expires slice_range ssl_alpn_protocol ssl_cipher ssl_ciphers \
ssl_client_cert ssl_client_escaped_cert ssl_client_fingerprint ssl_client_i_dn ssl_client_i_dn_legacy \
ssl_client_raw_cert ssl_client_s_dn ssl_client_s_dn_legacy ssl_client_serial ssl_client_sigalg ssl_client_v_end \
ssl_client_v_remain ssl_client_v_start ssl_client_verify ssl_curve ssl_curves ssl_early_data \
ssl_ech_outer_server_name ssl_ech_status ssl_protocol ssl_server_name ssl_session_id ssl_session_reused ssl_sigalg \
ssl_sigalgs tcpinfo_rcv_space tcpinfo_rtt tcpinfo_rttvar tcpinfo_snd_cwnd uid_got uid_reset uid_set upstream_addr \
upstream_bytes_received upstream_bytes_sent upstream_cache_etag upstream_cache_last_modified upstream_cache_status \
upstream_connect_time upstream_header_time upstream_response_length upstream_response_time upstream_status`.split(" "),
);
const OTHER_PREFIXES = /^(?:sent_(?:http|trailer)|upstream_(?:http|trailer|cookie)|proxy_protocol_tlv)_/;

export const isBuiltInVariable = (name: string): boolean =>
  isSimulatedVariable(name) || OTHER_VARIABLES.has(name) || OTHER_PREFIXES.test(name);

/** Returns the arguments in which nginx expands variables. Elsewhere, `$` is text or part of a regular expression. */
function expandedArguments({ name, args }: NginxDirective): readonly string[] {
  if (/^(?:root|alias|index|try_files|proxy_pass|return|error_page)$/.test(name)) return args;
  if (/^(?:set|add_header|proxy_set_header|rewrite)$/.test(name)) return args.slice(1, 2);
  if (name === "log_format") return args.slice(1);
  return name === "map" || (name === "if" && /^\(\$\w+\)?$/.test(args[0])) ? args.slice(0, 1) : [];
}

/** Leaves out numbered captures, except in a log format, where they count as names. */
export const usedVariables = (directive: NginxDirective): string[] =>
  expandedArguments(directive)
    .flatMap((arg) => [...arg.matchAll(VARIABLE_REFERENCE)])
    .filter(([reference]) => directive.name === "log_format" || !/^\$[1-9]$/.test(reference))
    .map(([, braced, bare]) => (braced ?? bare).toLowerCase());

export function findReferenceError(directive: NginxDirective): string | undefined {
  for (const arg of expandedArguments(directive)) {
    const unclosed = /\$\{(\w+)(?![\w}])/.exec(arg)?.[1];
    if (unclosed) return `the closing bracket in "${unclosed}" variable is missing`;
    if (/\$(?!\{?\w)/.test(arg))
      return directive.name === "log_format" ? `invalid parameter "${arg}"` : "invalid variable name";
  }
  return undefined;
}

/** A definition anywhere in the configuration counts, and so does a named group in any regular expression. */
export const definedVariables = (config: NginxBlock): string[] =>
  config.flatMap(({ name, args, block = [] }) => {
    const names = [...[name, ...args].join(" ").matchAll(/\(\?P?[<'](\w+)/g)].map(([, group]) => group);
    if (name === "set" || name === "auth_request_set") names.push(args[0]?.slice(1) ?? "");
    if (/^(?:map|geo|split_clients)$/.test(name)) names.push(args.at(-1)?.slice(1) ?? "");
    return [...names.map((variable) => variable.toLowerCase()), ...definedVariables(block)];
  });

/** The variables that only `set` and the named groups of simulated patterns define. */
export function ownVariables(config: NginxBlock): string[] {
  const directives = flattenDirectives(config).map((directive) => ({ ...directive, block: [] }));
  const others = new Set(
    definedVariables(directives.filter(({ name }) => !/^(?:set|location|rewrite|if)$/.test(name))),
  );
  return definedVariables(directives).filter((name) => !others.has(name) && !isBuiltInVariable(name));
}

export function findUnknownVariable(config: NginxBlock): string | undefined {
  const http = directivesNamed(config, "http")[0]?.block ?? [];
  const defined = new Set(definedVariables(http));
  // nginx does not look at a `proxy_set_header` that no server inherits.
  const isHeader = ({ name }: NginxDirective): boolean => name === "proxy_set_header";
  const inheritsHeaders = directivesNamed(http, "server").some(({ block }) => !block?.some(isHeader));
  return flattenDirectives(http.filter((directive) => inheritsHeaders || !isHeader(directive)))
    .flatMap(usedVariables)
    .find((name) => !defined.has(name) && !isBuiltInVariable(name));
}
