/**
 * Builds the request URL from a webhook's `clientConfig`.
 * Sources: apiserver pkg/util/webhook/client.go hookClientConfig; client-go rest.Request URL.
 */
import { posix } from "node:path";
import { quote } from "../../api/machinery/field.js";

/** The address of a webhook in its configuration. Source: WebhookClientConfig of the API groups that have webhooks. */
export interface WebhookAddress {
  readonly url?: string;
  readonly service?: {
    readonly namespace: string;
    readonly name: string;
    readonly path?: string;
    readonly port?: number;
  };
  /** Base64-encoded PEM certificates. Defaults to the system's trusted CAs. */
  readonly caBundle?: string;
}

/** The parts of a URL in their original spelling. */
export interface UrlParts {
  readonly protocol: string;
  /** Host and port, as in the `Host` header. */
  readonly host: string;
  /** Includes the query. */
  readonly path: string;
}

export const formatUrl = ({ protocol, host, path }: UrlParts): string => `${protocol}//${host}${path}`;

/** Characters that Go escapes in a path, byte by byte. */
const ESCAPED = /[^A-Za-z0-9\-_.~$&+,/:;=@]/g;

/** Normalizes a path, removing double slashes, dot segments and the trailing slash. */
function cleanPath(path: string): string {
  // In latin1, each character is one byte, so percent-decoding and escaping work byte by byte.
  const bytes = Buffer.from(path).toString("latin1");
  const decoded = bytes.replace(/%([0-9a-f]{2})/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));
  const normalized = posix.join("/", decoded);
  const escaped = normalized.replace(
    ESCAPED,
    (char) => `%${char.charCodeAt(0).toString(16).toUpperCase().padStart(2, "0")}`,
  );
  return escaped.length > 1 && escaped.endsWith("/") ? escaped.slice(0, -1) : escaped;
}

export function webhookUrl({ url = "", service }: WebhookAddress, timeoutSeconds: number): UrlParts {
  const query = `?timeout=${Math.ceil(timeoutSeconds)}s`;
  if (service)
    return {
      protocol: "https:",
      host: `${service.name}.${service.namespace}.svc:${service.port ?? 443}`,
      path: cleanPath(service.path ?? "") + query,
    };
  // Split `<protocol>//<host><path>`, keeping the original spelling of each part.
  const [, protocol = "", host = "", path = ""] = /^([^/]*)\/\/([^/]*)(.*)$/.exec(url) ?? [];
  return { protocol, host, path: cleanPath(path) + query };
}

/** Resolves a redirect's Location header against the current URL. */
export function resolveRedirect(from: UrlParts, to: string): UrlParts {
  if (!URL.canParse(to, formatUrl(from)))
    throw new Error(`failed to parse Location header ${quote(to)}: parse ${quote(to)}: invalid URL`);
  const url = new URL(to, formatUrl(from));
  return { protocol: url.protocol, host: url.host, path: url.pathname + url.search };
}
