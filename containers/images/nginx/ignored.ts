/** Finds the directives that would affect a real nginx but are not simulated. */
import type { NginxDirective } from "./config.js";

const IMPLEMENTED = new Set(
  `absolute_redirect access_log add_header alias autoindex daemon default_type error_page events http index listen location pid port_in_redirect \
proxy_http_version proxy_pass proxy_redirect proxy_set_header resolver return root server server_name set ssl_certificate ssl_certificate_key try_files \
upstream user`.split(" "),
);
/** Directives for performance and logging, which do not change a response. */
const TUNING =
  /^(?:worker_|tcp_|keepalive|sendfile|log_|ssl_(?:session|prefer|protocols|ciphers))|_(?:timeout|buffers?|buffering|buffers?_size|bucket_size|max_size|temp_path)$|^(?:error_log|multi_accept|types|use|zone)$/;

export const ignoredDirectives = (directives: readonly NginxDirective[]): string[] =>
  directives.flatMap(({ name, block = [] }) => {
    if (IMPLEMENTED.has(name)) return ignoredDirectives(block);
    return TUNING.test(name) ? [] : [name];
  });

/** Directives that can answer a request for which the simulation finds no page. */
const RESPONDING = /^(?:rewrite|if|map|stub_status|empty_gif|js_content|proxy_intercept_errors)$|_pass$|_by_lua/;

/** What the ignored directives would have changed, as far as it can make a probe succeed. */
export function effectOfIgnored(names: readonly string[]): "responses" | "ports" | undefined {
  if (names.includes("stream") || names.includes("mail")) return "ports";
  return names.some((name) => RESPONDING.test(name)) ? "responses" : undefined;
}
