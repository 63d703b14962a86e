import type { Selection } from "../../pipeline/options/selection.js";
import { tooOldToWatch } from "../../pipeline/verbs/watch.js";
import { isInProcessSocket } from "../../transport/connection.js";
import { getWebSocketConnection } from "../../transport/upgrade.js";
import { acceptsGzip } from "../compress.js";
import { createDelayedOutput } from "../delayed-output.js";
import { getFaultTarget, initialWatchDelay, registerWatch } from "../fault-injection.js";
import { getProtobufEncoder } from "../protobuf.js";
import type { ListQuery } from "../query.js";
import type { ResponseOptions } from "../respond.js";
import { bodyOutput, gzipBodyOutput, webSocketOutput } from "../watch-output.js";
import { streamWatch } from "../watch-stream.js";
import type { ResourceCall } from "./call.js";

/** Opens a watch, as the body of the response or over WebSocket. Source: handlers.serveWatchHandler. */
export async function watchCollection(
  call: ResourceCall,
  { accepted, includeObject }: ResponseOptions,
  query: ListQuery,
  selection: Selection,
): Promise<void> {
  const { kind, path, reply, request, server } = call;
  const { services, clock, openStreams } = server;
  const protobuf = await getProtobufEncoder(accepted.mediaType);

  // The watch writes to Node's response directly, so copy the headers that were set through Fastify.
  const response = reply.raw;
  for (const [name, value] of Object.entries(reply.getHeaders())) {
    if (value !== undefined) response.setHeader(name, value as string);
  }

  const connection = getWebSocketConnection(request.raw);
  const isCompressed =
    services.kinds.release.features.WatchListCompression &&
    query.sendInitialEvents &&
    query.allowWatchBookmarks &&
    acceptsGzip(request.headers["accept-encoding"]);
  const createBodyOutput = isCompressed ? gzipBodyOutput : bodyOutput;
  const rawOutput = connection
    ? await webSocketOutput(response, connection, protobuf !== undefined)
    : createBodyOutput(response);
  if (!rawOutput) return void reply.hijack();
  // The batcher uses real time, which must not decide what a simulated program sees.
  const batchedOutput = isInProcessSocket(request.raw.socket) ? rawOutput : server.watchBatcher.wrap(rawOutput);
  const output = createDelayedOutput(batchedOutput, clock, server.metrics?.watchEventCounter(kind));
  if (server.triggeredFaults) output.setDelay(initialWatchDelay(server.triggeredFaults, query));

  const stop = streamWatch(services, clock, () => services.random(), output, {
    kind,
    namespace: path.namespace,
    query,
    selection,
    accepted,
    includeObject,
    protobuf,
  });
  reply.hijack();
  openStreams.add(stop);

  // Register the watch, so that faults that are injected later can affect it.
  const getTarget = () => getFaultTarget(call);
  const expire = () => stop(tooOldToWatch(query.resourceVersion, services.store.revision));
  const unregister = registerWatch(server, request, getTarget, output, expire);
  output.onClose(() => {
    openStreams.delete(stop);
    unregister();
  });
}
