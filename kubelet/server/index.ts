/** The HTTP server of a kubelet, without exec, attach and port-forward. Source: pkg/kubelet/server. */
import type { IncomingMessage, ServerResponse } from "node:http";
import type { LogChunks } from "../logs/index.js";
import { buildKubeletConfig } from "./config.js";
import { ContainerLogError, openContainerLog } from "./container-logs.js";
import { withFilesystemStats } from "./disks.js";
import { findLog } from "./files.js";
import type { KubeletHost } from "./host.js";
import { encodePods, encodeRunningPods } from "./lists.js";
import { cadvisorMetrics, kubeletMetrics, resourceMetrics } from "./metrics.js";
import { buildSummary } from "./summary.js";

interface KubeletResponse {
  readonly status?: number;
  readonly type: string;
  readonly body: string | LogChunks;
  readonly headers?: Readonly<Record<string, string>>;
}

const TEXT_TYPE = "text/plain; charset=utf-8";
const JSON_TYPE = "application/json";
const METRICS_TYPE = "text/plain; version=0.0.4; charset=utf-8; escaping=underscores";

const text = (body: string, status = 200): KubeletResponse => ({ status, type: TEXT_TYPE, body });
const json = (body: string): KubeletResponse => ({ type: JSON_TYPE, body });
const metrics = (body: string): KubeletResponse => ({ type: METRICS_TYPE, body });
const NOT_FOUND = text("404 page not found\n", 404);

const HEALTH_CHECKS = ["ping", "log", "syncloop"];

/** Source: apiserver pkg/server/healthz. */
function healthResponse(check: string | undefined, isVerbose: boolean): KubeletResponse {
  if (check !== undefined) return HEALTH_CHECKS.includes(check) ? text("ok") : NOT_FOUND;
  if (!isVerbose) return text("ok");
  const results = HEALTH_CHECKS.map((name) => `[+]${name} ok\n`).join("");
  return text(`${results}healthz check passed\n`);
}

function logs(host: KubeletHost, path: string): KubeletResponse {
  const found = findLog(host, path);
  if (!found) return NOT_FOUND;
  if ("redirect" in found) return { status: 301, type: TEXT_TYPE, body: "", headers: { location: found.redirect } };
  return "page" in found
    ? { type: "text/html; charset=utf-8", body: found.page }
    : { type: TEXT_TYPE, body: found.file };
}

/** `rest` holds the path segments after the first one, which selects the handler. */
type KubeletHandler = (
  host: KubeletHost,
  rest: readonly string[],
  query: URLSearchParams,
  path: string,
) => KubeletResponse | Promise<KubeletResponse>;

const ROUTES: Readonly<Record<string, KubeletHandler>> = {
  healthz: (_, [check, ...extraParts], query) =>
    extraParts.length > 0 ? NOT_FOUND : healthResponse(check || undefined, query.has("verbose")),
  pods: ({ pods }, rest) => (rest.length > 0 ? NOT_FOUND : json(encodePods(pods))),
  runningpods: ({ pods }) => json(encodeRunningPods(pods)),
  stats(host, [endpoint]) {
    if (endpoint !== "summary") return NOT_FOUND;
    const summary = withFilesystemStats(buildSummary(host), host);
    // The real kubelet uses go-restful, which indents JSON by one space.
    return json(JSON.stringify(summary, null, 1));
  },
  configz: (host) => json(JSON.stringify(buildKubeletConfig(host))),
  logs: (host, _rest, _query, path) => logs(host, path.slice("/logs/".length)),
  metrics(host, [endpoint]) {
    if (endpoint === undefined) return metrics(kubeletMetrics(host));
    if (endpoint === "cadvisor") return metrics(cadvisorMetrics(host));
    return endpoint === "resource" ? metrics(resourceMetrics(host)) : NOT_FOUND;
  },
  async containerLogs(host, [namespace = "", pod = "", container = "", ...extraParts], query) {
    if (!container || extraParts.length > 0) return text("404: Page Not Found", 404);
    return { type: TEXT_TYPE, body: await openContainerLog(host, namespace, pod, container, query) };
  },
};

/** Paths of a real kubelet that mockube does not serve. */
const UNSUPPORTED_PATHS = ["checkpoint", "debug", "flagz", "statusz"];

/** Splits a request's URL into path segments and a query. A trailing slash adds no segment. */
export function parsePath({ url = "/" }: IncomingMessage): {
  readonly path: string;
  readonly segments: readonly string[];
  readonly query: URLSearchParams;
} {
  const queryStart = url.indexOf("?");
  const path = decodeURIComponent(queryStart < 0 ? url : url.slice(0, queryStart));
  const segments = path.split("/").slice(1);
  if (segments.length > 1 && segments.at(-1) === "") segments.pop();
  const query = new URLSearchParams(queryStart < 0 ? "" : url.slice(queryStart + 1));
  return { path, segments, query };
}

async function routeRequest(host: KubeletHost, request: IncomingMessage): Promise<KubeletResponse> {
  const { method = "GET" } = request;
  const { path, segments, query } = parsePath(request);
  const [root = "", ...rest] = segments;
  if (UNSUPPORTED_PATHS.includes(root)) return text(`mockube does not support /${root} of a kubelet\n`, 501);
  const route = Object.hasOwn(ROUTES, root) ? ROUTES[root] : undefined;
  if (!route) return NOT_FOUND;
  if (method !== "GET" && method !== "HEAD") return text("405: Method Not Allowed", 405);
  return route(host, rest, query, path);
}

/** Resolves once the bytes are written or the connection has closed. */
function writeChunk(response: ServerResponse, bytes: Uint8Array): Promise<void> {
  return new Promise((resolve) => {
    response.once("close", resolve);
    response.write(bytes, () => {
      response.off("close", resolve);
      resolve();
    });
  });
}

async function send(response: ServerResponse, { status = 200, type, body, headers }: KubeletResponse): Promise<void> {
  response.writeHead(status, { "content-type": type, ...headers });
  if (typeof body === "string") {
    response.end(body);
    return;
  }

  response.flushHeaders();
  response.on("close", () => body.end());
  for await (const bytes of body) {
    if (response.destroyed) return;
    // Wait for each write, because the chunks share a buffer.
    await writeChunk(response, bytes);
  }
  response.end();
}

/** Answers a request to the kubelet of a node. */
export async function handleKubeletRequest(
  host: KubeletHost,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const result = await routeRequest(host, request).catch((error: Error) =>
    text(error.message, error instanceof ContainerLogError ? error.status : 500),
  );
  await send(response, result);
}
