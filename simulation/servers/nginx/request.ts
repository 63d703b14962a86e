/** A request on its way through nginx. */
import { percentEncode } from "../../../api/machinery/url.js";
import type { ProcessFiles } from "../../files/files.js";
import type { Process } from "../../kernel/program.js";
import type { WebBody } from "../../lib/net/http-body.js";
import type { ConnectionCounts, WebRequest } from "../../lib/net/http-server.js";
import { isEnabled, type NginxScope } from "./locations.js";
import { type NginxSite, primaryName } from "./sites.js";

export interface NginxRequest {
  readonly site: NginxSite;
  readonly port: number;
  readonly localAddress: string;
  /** The Host header in lower case, without its port. */
  readonly host: string;
  readonly request: WebRequest;
  readonly process: Process;
  /** The files as the worker's user sees them. Logs are opened by the master, through `process`. */
  readonly files: ProcessFiles;
  readonly version: string;
  /** The bytes of the variables that have been assigned, by lowercase name. */
  readonly variables: Map<string, string>;
  readonly configFolder: string;
  readonly counts: ConnectionCounts;
  /** What this request needed, but is not simulated, and is answered without. */
  readonly ignored: Set<string>;
  readonly work: { derivedValues: number };
  /** The entries for the error log. */
  readonly errors: { readonly message: string; readonly upstream?: string }[];

  /** Differs from the connection's address behind a trusted proxy. */
  clientAddress: string;

  // An internal redirect changes the remaining properties.
  scope: NginxScope;
  method: string;
  uri: string;
  query: string | undefined;
  /** Set once the client's own target no longer describes the request. */
  isRedirected: boolean;
  /** Whether the request may enter an `internal` location. */
  isInternal: boolean;
  /** After `rewrite`, nginx searches for the new URI's location, or stays in the current one because of `break`. */
  rewriting?: "search" | "stay" | undefined;
  /** The groups of the last regular expression that matched. */
  captures: readonly (string | undefined)[];
}

export interface NginxResponse {
  readonly status: number;
  readonly headers?: Readonly<Record<string, string | string[]>>;
  /** Without a body, the client gets an error page. */
  readonly body?: WebBody;
  /** The real nginx sends the body as a chunk, whose framing counts in the access log. */
  readonly isChunked?: true;
  readonly isProxied?: true;
}

/** A response, or an internal redirect to a URI or a named location. */
export type LocationResult = NginxResponse | { readonly redirect: string; readonly query?: string | undefined };

export const REDIRECT_STATUSES = [301, 302, 303, 307, 308];

export function logFailure({ errors }: NginxRequest, status: number, message: string): NginxResponse {
  errors.push({ message });
  return { status };
}

export const querySuffix = ({ query }: NginxRequest): string => (query ? `?${query}` : "");

export const escapeUri = (path: string): string => path.replace(/[^\w!$&'()*+,./:;=@[\]~-]+/g, percentEncode);

/** Source: nginx.org/r/absolute_redirect. */
export function redirectUrl({ scope, site, request, host, port, localAddress }: NginxRequest, to: string): string {
  if (!to.startsWith("/") || !isEnabled(scope, "absolute_redirect", "on")) return to;
  const showsPort = port !== (request.isSecure ? 443 : 80) && isEnabled(scope, "port_in_redirect", "on");
  const name = isEnabled(scope, "server_name_in_redirect", "off") ? primaryName(site) : host || localAddress;
  return `${request.isSecure ? "https" : "http"}://${name}${showsPort ? `:${port}` : ""}${to}`;
}
