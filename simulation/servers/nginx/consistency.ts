/** The errors that nginx finds only after it has read the whole `http` block. */
import { parseProxyUrl, splitHostPort } from "./addresses.js";
import { directivesNamed, flattenDirectives, type NginxBlock, type NginxDirective } from "./config.js";
import { parseLocationArgs } from "./locations.js";
import { parseSize } from "./values.js";

interface Inconsistency {
  readonly directive: NginxDirective;
  readonly message: string;
}

function* findDuplicateLocations(block: NginxBlock = []): Generator<Inconsistency> {
  const seen = new Set<string>();
  for (const directive of directivesNamed(block, "location")) {
    const { kind, path } = parseLocationArgs(directive.args);
    if (kind === "regex" || kind === "named") continue;
    yield* findDuplicateLocations(directive.block);
    if (seen.has(kind + path)) yield { directive, message: `duplicate location "${path}"` };
    seen.add(kind + path);
  }
}

function* findUpstreamErrors(http: NginxBlock): Generator<Inconsistency> {
  const upstreams = directivesNamed(http, "upstream");
  for (const directive of upstreams)
    if (directivesNamed(directive.block ?? [], "server").every(({ args }) => args.includes("backup", 1)))
      yield { directive, message: `no servers in upstream "${directive.args[0]}"` };
  const names = new Set(upstreams.map(({ args }) => args[0]));
  for (const directive of directivesNamed(flattenDirectives(http), "proxy_pass")) {
    const [url] = directive.args;
    const host = parseProxyUrl(url)?.host ?? "";
    const { name, port } = splitHostPort(host);
    if (name !== host && names.has(name) && !url.includes("$"))
      yield { directive, message: `upstream "${name}" may not have port ${port}` };
  }
}

/** The defaults are for pages of 4 KiB. Source: nginx.org/r/proxy_busy_buffers_size. */
function* findBufferErrors(owner: NginxDirective, inherited: NginxBlock): Generator<Inconsistency> {
  const { block = [] } = owner;
  const settings = [...block.filter(({ name }) => /^proxy_(?:busy_)?buffer(?!ing)/.test(name)), ...inherited];
  const sizes = (name: string): number[] => directivesNamed(settings, name)[0]?.args.map(parseSize) ?? [];
  const [count = 8, size = 4096] = sizes("proxy_buffers");
  const largest = Math.max(size, sizes("proxy_buffer_size")[0] ?? 4096);
  const [busy = 2 * largest] = sizes("proxy_busy_buffers_size");
  const [directive] = settings;
  if (owner.name !== "http") {
    const subject = '"proxy_busy_buffers_size" must be';
    if (count < 2) yield { directive, message: 'there must be at least 2 "proxy_buffers"' };
    if (busy < largest)
      yield {
        directive,
        message: `${subject} equal to or greater than the maximum of the value of "proxy_buffer_size" and one of the "proxy_buffers"`,
      };
    if (busy > (count - 1) * size)
      yield { directive, message: `${subject} less than the size of all "proxy_buffers" minus one buffer` };
  }
  for (const inner of block)
    if (inner.name === "server" || inner.name === "location") yield* findBufferErrors(inner, settings);
}

export function* findInconsistencies(config: NginxBlock): Generator<Inconsistency> {
  for (const http of directivesNamed(config, "http")) {
    const { block = [] } = http;
    yield* findUpstreamErrors(block);
    for (const { directive, message } of findBufferErrors(http, []))
      yield { directive: { ...directive, sourceLocation: http.endLocation ?? http.sourceLocation }, message };
    for (const server of directivesNamed(block, "server")) yield* findDuplicateLocations(server.block);
  }
}
