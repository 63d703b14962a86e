/** Parses the addresses in `listen`, `server` and `proxy_pass`. */
import type { NginxDirective } from "./config.js";

/** The port is NaN if it is not a number. */
export function splitHostPort(host: string, scheme = "http"): { readonly name: string; readonly port: number } {
  const [, name = host, port = scheme === "https" ? "443" : "80"] = /^(\[.*\]|[^:]*)(?::(.*))?$/s.exec(host) ?? [];
  return { name, port: /^\d+$/.test(port) ? Number(port) : Number.NaN };
}

export const isValidPort = (port: number): boolean => port >= 1 && port <= 65535;

export interface ListenAddress {
  /** As nginx prints it: `0.0.0.0`, `[::]`. */
  readonly host: string;
  readonly port: number;
  readonly isDefault: boolean;
  readonly isSecure: boolean;
}

/** Returns undefined for what is not simulated: a Unix socket, a range of ports, or QUIC. */
export function parseListen({ args }: Pick<NginxDirective, "args">): ListenAddress | undefined {
  const [address] = args;
  if (/^unix:|(?:^|:)\d+-\d+$/.test(address) || args.includes("quic")) return undefined;
  const { name, port } = splitHostPort(/^\d+$/.test(address) ? `*:${address}` : address);
  const isDefault = args.includes("default_server") || args.includes("default");
  return { host: name === "*" ? "0.0.0.0" : name, port, isDefault, isSecure: args.includes("ssl") };
}

export interface ProxyPass {
  readonly scheme: string;
  /** The host as written in the URL, including any port. */
  readonly host: string;
  /** The part after the host. */
  readonly uri: string;
}

/** Parses a `proxy_pass` URL. Returns undefined if its scheme is invalid. */
export function parseProxyUrl(url: string): ProxyPass | undefined {
  const [, scheme, host, uri] = /^(https?):\/\/(unix:[^:]*:?|[^/?]*)(.*)$/is.exec(url) ?? [];
  return scheme === undefined ? undefined : { scheme: scheme.toLowerCase(), host, uri };
}
