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

/** Whether `http2` occurs as a directive or as a parameter of `listen`. */
export const mentionsHttp2 = (directives: readonly NginxDirective[]): boolean =>
  directives.some(
    ({ name, args, block = [] }) =>
      name === "http2" || (name === "listen" && args.includes("http2")) || mentionsHttp2(block),
  );

/** Names the directives of `-g`, of which only `daemon` is applied. */
export const ignoredGlobalDirectives = (text = ""): string[] =>
  (text.match(/(?<=^|;)\s*\w+/g) ?? [])
    .map((name) => name.trim())
    .filter((name) => name !== "daemon" && !TUNING.test(name));

/** What an ignored flag or directive can do. `include` is ignored only in `-g`. */
export const IGNORED_EFFECTS = {
  opensPorts: /^(?:stream|mail|include)$/,
  responds: /^(?:-p|user|rewrite|if|map|stub_status|empty_gif|js_content|proxy_intercept_errors)$|_pass$|_by_lua/,
};
