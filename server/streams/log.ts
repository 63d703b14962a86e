/**
 * Serves a container's log, either as an HTTP response body or as WebSocket messages. Sources:
 * pkg/registry/core/pod/rest LogREST, responsewriters.StreamObject.
 */
import { badRequest, bareInternalError } from "../errors.js";
import type { LogStream } from "../transport/streaming-runtime.js";
import { getWebSocketConnection, type UpgradeConnection } from "../transport/upgrade.js";
import type { PodCall } from "./call.js";
import { splitChunks } from "./chunks.js";
import { validateContainerLogStatus } from "./containers.js";
import { toLogError } from "./errors.js";
import { checkNode, getPod, resolveContainer } from "./location.js";
import { parseLogOptions } from "./options.js";
import { openWebSocket } from "./websocket.js";

/** The maximum payload of one WebSocket message. Source: wsstream messageCopy. */
const MESSAGE_BYTES = 2048;

export async function sendLog(call: PodCall): Promise<void> {
  const { services, namespace, name, reply, request } = call;
  const options = parseLogOptions(call.query, name);
  const pod = getPod(services, namespace, name);
  const container = resolveContainer(pod, options.container ?? "");
  const node = pod.spec?.nodeName;
  if (!node) return void reply.code(204).send();
  checkNode(services, node);
  const dialError = call.streamingRuntime.findKubeletError?.(node);
  if (dialError) {
    const url = `https://${dialError.endpoint}/containerLogs/${namespace}/${name}/${container}`;
    throw bareInternalError(`Get "${url}": ${dialError.message}`);
  }
  const reason = validateContainerLogStatus(pod, container, options.previous === true);
  if (reason) throw badRequest(reason);

  const target = { namespace, pod: name, uid: pod.metadata?.uid ?? "", container };
  const log = await call.streamingRuntime.logs(target, { ...options, container }).catch((error) => {
    throw toLogError(error, name);
  });
  const connection = getWebSocketConnection(request.raw);
  return connection ? sendOverWebSocket(call, connection, log) : sendBody(call, log);
}

async function sendOverWebSocket(call: PodCall, connection: UpgradeConnection, log: LogStream): Promise<void> {
  const { reply } = call;
  reply.hijack();
  const opened = await openWebSocket(reply.raw, connection, ["", "binary.k8s.io", "base64.binary.k8s.io"]);
  if (!opened) return log.end();
  const { socket, messages, protocol } = opened;
  const stop = (): void => socket.terminate();
  call.openStreams.add(stop);
  socket.on("close", () => {
    call.openStreams.delete(stop);
    log.end();
  });

  const encode = protocol.startsWith("base64.")
    ? (bytes: Uint8Array) => Buffer.from(bytes).toString("base64")
    : (bytes: Uint8Array) => bytes;
  const send = (bytes: Uint8Array): Promise<void> =>
    new Promise((resolve) => messages.send(encode(bytes), () => resolve()));
  // Send an empty message first. It tells the client that the log is open, even if there is no output.
  await send(Buffer.alloc(0));
  try {
    for await (const bytes of log)
      for (const chunk of splitChunks(Buffer.from(bytes), MESSAGE_BYTES)) await send(chunk);
  } catch {
    // The response has already started, so a read error just ends the log early.
  }
  messages.close();
}

async function sendBody({ reply, openStreams }: PodCall, log: LogStream): Promise<void> {
  const response = reply.raw;
  reply.hijack();
  response.writeHead(200, { ...(reply.getHeaders() as Record<string, string>), "content-type": "text/plain" });
  response.flushHeaders();
  const stop = (): void => void response.destroy();
  openStreams.add(stop);
  const closed = new Promise<void>((resolve) => {
    response.on("close", () => {
      openStreams.delete(stop);
      log.end();
      resolve();
    });
  });
  try {
    for await (const bytes of log) {
      await Promise.race([closed, new Promise<void>((resolve) => response.write(bytes, () => resolve()))]);
      if (response.destroyed) return;
    }
  } catch {
    // The response has already started, so a read error just ends the log early.
  }
  response.end();
}
