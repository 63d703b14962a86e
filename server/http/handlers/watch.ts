import type { Selection } from "../../pipeline/selection.js";
import { tooOldToWatch } from "../../pipeline/watch.js";
import { acceptsGzip } from "../compress.js";
import { getFaultTarget, isSilentFromStart, registerWatch } from "../fault-injection.js";
import { getProtobufEncoder } from "../protobuf.js";
import type { ListQuery } from "../query.js";
import type { ResponseOptions } from "../respond.js";
import { getWebSocketConnection } from "../upgrade.js";
import { bodyOutput, gzipBodyOutput, makePausable, webSocketOutput } from "../watch-output.js";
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
  const { services, clock, streams } = server;
  const protobuf = await getProtobufEncoder(accepted.mediaType);
  const response = reply.raw;
  for (const [name, value] of Object.entries(reply.getHeaders()))
    if (value !== undefined) response.setHeader(name, value as string);
  const connection = getWebSocketConnection(request.raw);
  const isCompressed =
    services.kinds.release.features.WatchListCompression &&
    query.sendInitialEvents &&
    query.allowWatchBookmarks &&
    acceptsGzip(request.headers["accept-encoding"]);
  const rawOutput = connection
    ? await webSocketOutput(response, connection, protobuf !== undefined)
    : (isCompressed ? gzipBodyOutput : bodyOutput)(response);
  if (!rawOutput) return void reply.hijack();
  const output = makePausable(rawOutput, server.metrics?.watchEventCounter(kind));
  if (isSilentFromStart(server.hit, query)) output.hold();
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
  streams.add(stop);
  const getTarget = () => getFaultTarget(call);
  const unregister = registerWatch(server, request, getTarget, output, () =>
    stop(tooOldToWatch(query.resourceVersion, services.store.revision)),
  );
  output.onClose(() => {
    streams.delete(stop);
    unregister();
  });
}
