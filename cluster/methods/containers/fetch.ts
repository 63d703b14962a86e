import { NAMESPACE_RULES } from "../../arguments/common-options.js";
import { text, validateCallOptions } from "../../arguments/rules.js";
import type { OutgoingRequest } from "../../host-access/http.js";
import type { DialCluster } from "../../host-access/index.js";

/** The options of `cluster.fetch`, in addition to those of the global `fetch`. */
export interface FetchOptions {
  /** The namespace in which short host names are resolved. Default: `default`. */
  readonly namespace?: string;
  /** The certificate authorities to trust for HTTPS, in PEM. Default: the cluster's. */
  readonly ca?: string;
}

/** The type of `cluster.fetch`. */
export type FetchCall = (input: string | URL | Request, options?: RequestInit & FetchOptions) => Promise<Response>;

const REDIRECT_STATUSES = [301, 302, 303, 307, 308];
const MAX_REDIRECTS = 20;
const DEFAULT_PORTS: Readonly<Record<string, number>> = { "http:": 80, "https:": 443 };
/** The headers to drop when a redirect changes the method to GET. */
const BODY_HEADERS = ["content-encoding", "content-language", "content-length", "content-location", "content-type"];
/** The headers to drop when a redirect leads to another origin. */
const ORIGIN_HEADERS = ["authorization", "cookie", "host"];

/** Returns the request that follows a redirect. Source: the Fetch Standard, HTTP-redirect fetch. */
function createRedirectedRequest(previous: OutgoingRequest, status: number, location: string): OutgoingRequest {
  const url = new URL(location, previous.url);
  const headers = new Headers(previous.headers);
  // A 303 changes every method except HEAD to GET. A 301 or 302 changes only POST.
  const becomesGet = status === 303 ? previous.method !== "HEAD" : status < 303 && previous.method === "POST";
  if (becomesGet) for (const name of BODY_HEADERS) headers.delete(name);
  if (url.origin !== previous.url.origin) for (const name of ORIGIN_HEADERS) headers.delete(name);
  return { ...previous, url, headers, ...(becomesGet && { method: "GET", body: undefined }) };
}

async function followRedirects(
  first: OutgoingRequest,
  mode: Request["redirect"],
  dial: DialCluster,
  namespace: string,
): Promise<Response> {
  const { sendRequest } = await import("../../host-access/http.js");
  let request = first;
  for (let redirectCount = 0; redirectCount <= MAX_REDIRECTS; redirectCount++) {
    const { protocol, hostname, port, href } = request.url;
    if (!(protocol in DEFAULT_PORTS)) throw new Error(`${href} must start with http:// or https://`);
    request.signal?.throwIfAborted();
    const connection = await dial(hostname, Number(port || DEFAULT_PORTS[protocol]), namespace);
    const response = await sendRequest(connection, request);

    const location = response.headers.get("location");
    const isFinal = location === null || mode === "manual" || !REDIRECT_STATUSES.includes(response.status);
    if (isFinal) {
      // These two properties are read-only, and the Response constructor cannot set them.
      return Object.defineProperties(response, {
        url: { value: href.split("#")[0] },
        redirected: { value: redirectCount > 0 },
      });
    }

    await response.body?.cancel();
    if (mode === "error") throw new Error("unexpected redirect");
    request = createRedirectedRequest(request, response.status, location);
  }
  throw new Error("redirect count exceeded");
}

export const createFetchCall =
  (dial: DialCluster, clusterCa: string): FetchCall =>
  async (input, { namespace = "default", ca = clusterCa, ...init } = {}) => {
    validateCallOptions("fetch", { namespace, ca }, { ...NAMESPACE_RULES, ca: text });
    const request = new Request(input, init);
    const { method, headers, redirect } = request;
    // Use the caller's own signal. `request.signal` would no longer report an abort once `request` is
    // garbage-collected.
    const signal = init.signal ?? (input instanceof Request ? input.signal : undefined);
    const body = request.body ? Buffer.from(await request.arrayBuffer()) : undefined;
    const first = { url: new URL(request.url), method, headers, body, signal, ca };
    return followRedirects(first, redirect, dial, namespace || "default").catch((cause: Error) => {
      signal?.throwIfAborted();
      throw new TypeError(`fetch failed: ${cause.message}`, { cause });
    });
  };
