/**
 * Proxies requests to programs in the cluster: `pods/proxy`, `services/proxy` and `nodes/proxy`. Source: apimachinery
 * pkg/util/proxy UpgradeAwareHandler.
 */
import { escapePath } from "../../api/machinery/url.js";
import type { PodCall } from "../streams/call.js";
import { sendKubeletError } from "../streams/errors.js";
import type { ServedAt } from "../transport/streaming-runtime.js";
import { getUpgradeConnection } from "../transport/upgrade.js";
import { portOf } from "./errors.js";
import { createTransport } from "./exchange.js";
import { forward } from "./forward.js";
import { resolveProxyLocation, serviceUnavailable } from "./location.js";
import { normalizeProxyPath, splitSchemeNamePort } from "./names.js";
import { proxyUpgrade } from "./upgrade.js";

/**
 * The response for a port that is neither a number nor a known name. Upstream panics on such a port, because net/url
 * refuses it. Source: normalizeLocation, WithPanicRecovery.
 */
const PANIC = "This request caused apiserver to panic. Look in the logs for details.\n";

function refuseUnserved({ streamingRuntime, namespace, name: id }: PodCall, servedAt: ServedAt): void {
  const name = splitSchemeNamePort(id)?.name ?? "";
  const reason = streamingRuntime.explainUnserved?.({ namespace, name, ...servedAt });
  if (reason) throw serviceUnavailable(reason);
}

/**
 * Proxies a request to a pod, service or node. `subpath` is the path after `/proxy`. Throws ApiError only before the
 * response starts.
 */
export async function serveProxy(call: PodCall, resource: string, subpath: string): Promise<void> {
  const { services, namespace, name, request, reply } = call;
  if (resource === "services") refuseUnserved(call, { kind: "Service" });
  const location = resolveProxyLocation(services, resource, namespace, name);
  if (!/^\d*$/.test(location.port)) return sendKubeletError(call, 500, PANIC);
  if (resource === "pods") refuseUnserved(call, { kind: "Pod", port: portOf(location) });

  const path = normalizeProxyPath(subpath);
  const transport = createTransport(call.streamingRuntime, location);
  const connection = getUpgradeConnection(request.raw);
  // As upstream, an upgrade request is forwarded without its query string.
  if (connection) return proxyUpgrade(call, transport, connection, escapePath(path) || "/");

  const queryStart = request.url.indexOf("?");
  const query = queryStart < 0 ? "" : request.url.slice(queryStart);
  const pathname = decodeURIComponent(queryStart < 0 ? request.url : request.url.slice(0, queryStart));
  if (path === "" && (request.method === "GET" || request.method === "HEAD")) {
    // relative links need a path that ends with a slash
    return void reply.code(301).header("location", `${pathname}/${query}`).send();
  }
  const prefix = path && pathname.endsWith(path) ? pathname.slice(0, -path.length) : pathname;
  return forward(call, transport, { path: escapePath(path) || "/", query, prefix });
}
