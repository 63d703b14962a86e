/** Handles action subresources, such as `pods/exec`, `pods/binding` and `services/proxy`. */
import type { Kind } from "../../../api/kinds/kind.js";
import { loadOnce } from "../../codec/lazy.js";
import { badRequest, notImplemented } from "../../errors.js";
import { getResourceHook } from "../../pipeline/contracts/resource-hooks.js";
import { admitConnection, subresourceBodyType } from "../../pipeline/verbs/connect.js";
import { get } from "../../pipeline/verbs/get.js";
import { getProxyPath } from "../../proxy/names.js";
import type { PodCall } from "../../streams/call.js";
import { stripQuery, VERB_BY_METHOD } from "../../transport/request-info.js";
import type { StreamingRuntime } from "../../transport/streaming-runtime.js";
import { auditObject } from "../audit.js";
import { decodeBody } from "../body.js";
import { parseConnectOptions } from "../connect-options.js";
import { negotiate } from "../negotiate.js";
import { parseWriteQuery } from "../query.js";
import type { ResourceCall } from "./call.js";

const loadStreams = loadOnce(() => import("../../streams/index.js"));
const loadProxy = loadOnce(() => import("../../proxy/index.js"));

type KindConnection = NonNullable<Kind["connect"]>[number];

/**
 * Runs admission for an action subresource, then serves it as a proxy, a pod stream or a POST. Source:
 * handlers.ConnectResource; handlers.CreateNamedResource for subresources with a request body.
 */
export async function connectObject(call: ResourceCall): Promise<void> {
  const { kind, method, path, query, request, server, target } = call;
  const connect = kind.connect?.find(({ name }) => name === path.subresource);
  if (!connect) throw call.routing.subresourceError(call);
  const isProxied = path.subresource === "proxy";
  const verb = VERB_BY_METHOD[method] ?? (isProxied && method === "OPTIONS" ? "get" : "");
  if (!connect.verbs.includes(verb)) throw call.routing.methodError(call);

  const type = subresourceBodyType(kind, path.subresource);
  const proxyPath = isProxied ? getProxyPath(path.trailingPath, stripQuery(request.url)) : "";
  // Options such as PodExecOptions come from the query instead of a body, and go through admission here.
  if (type.schema.builtIn && type.kind.endsWith("Options")) {
    if (query.has("dryRun")) throw badRequest("dryRun is not supported");
    await admitConnection(
      server.services,
      call.createRequestContext({ dryRun: false }),
      target,
      parseConnectOptions(type.schema, query, proxyPath),
    );
  }

  if (isProxied && server.streamingRuntime) {
    const { serveProxy } = await loadProxy();
    return serveProxy(createPodCall(call, server.streamingRuntime), kind.resource, proxyPath);
  }
  if (kind.resource === "pods" && server.streamingRuntime) {
    const wasServed = await servePodSubresource(call, server.streamingRuntime);
    if (wasServed) return;
  }
  return createSubresource(call, connect, verb);
}

/** Serves log, exec, attach and portforward. Returns false for other subresources. */
async function servePodSubresource(call: ResourceCall, pods: StreamingRuntime): Promise<boolean> {
  const { subresource } = call.path;
  // This only validates the Accept header.
  if (subresource === "log") negotiate(call.request.headers.accept, { allowsTables: false, isPlainText: true });
  const { serveRunningPod } = await loadStreams();
  return serveRunningPod(subresource, createPodCall(call, pods));
}

function createPodCall(
  { user, path, query, request, reply, server }: ResourceCall,
  streamingRuntime: StreamingRuntime,
): PodCall {
  const { services, clock, openStreams } = server;
  const { namespace, name } = path;
  return { services, streamingRuntime, clock, openStreams, user, namespace, name, query, request, reply };
}

/** Passes a POST body to the subresource's hook, such as an Eviction to `pods/eviction`. */
async function createSubresource(call: ResourceCall, connect: KindConnection, verb: string): Promise<void> {
  const { kind, path, query, request, server, target } = call;
  const { services } = server;
  const handlePost = getResourceHook(services, kind)?.connect?.[path.subresource];
  if (!handlePost) {
    // Throw NotFound for a missing object before reporting the subresource as unimplemented.
    get(services, target);
    throw notImplemented(`${kind.resource}/${path.subresource}`);
  }
  if (verb !== "create") throw call.routing.methodError(call);

  const rendering = call.negotiate();
  const ctx = call.createRequestContext(parseWriteQuery(query, "CreateOptions"));
  const bodyKind = { ...kind, ...connect, printer: undefined } as Kind;
  const { release } = services.kinds;
  const body = await decodeBody(request, undefined, bodyKind, ctx, { accepts: connect.accepts, release });
  auditObject(request, { ...bodyKind, defaults: connect.defaults }, body, release);

  const response = await handlePost(body, target, ctx, services);
  return call.send(response, rendering, bodyKind);
}
