/**
 * Port forwarding to pods. Sources: pkg/registry/core/pod/rest PortForwardREST, streaming portforward, containerd's
 * portForward.
 */
import type { Duplex } from "node:stream";
import type { Pod } from "../../api/kinds/schema/api/core.v1.js";
import { badRequest } from "../errors.js";
import type { ContainerReference, StreamingRuntime } from "../transport/streaming-runtime.js";
import {
  getUpgradeConnection,
  getWebSocketConnection,
  isWebSocketRequest,
  type UpgradeConnection,
} from "../transport/upgrade.js";
import type { PodCall, StreamCall } from "./call.js";
import { checkPodHost } from "./command.js";
import { hasSandbox } from "./containers.js";
import { sendKubeletError } from "./errors.js";
import { getPod } from "./location.js";
import { parsePorts } from "./options.js";
import { forwardChannels } from "./port-channels.js";
import { PortStreams } from "./port-streams.js";
import { SpdyConnection } from "./spdy/connection.js";
import { openSpdy } from "./spdy/upgrade.js";
import { openWebSocket, requestedProtocols, toDuplex } from "./websocket.js";

const PROTOCOL = "portforward.k8s.io";
/** The prefix of WebSocket subprotocols that tunnel SPDY through WebSocket messages. */
const TUNNEL_PREFIX = "SPDY/3.1+";

export async function portForward(call: PodCall): Promise<void> {
  const { services, namespace, name, query, request, streamingRuntime } = call;
  const requestedPorts = parsePorts(query);
  const pod = getPod(services, namespace, name);
  checkPodHost(call, pod);
  if (!getUpgradeConnection(request.raw)) throw badRequest("Upgrade request required");
  if (isChannelRequest(call)) {
    if (requestedPorts.length === 0) return sendKubeletError(call, 400, 'query parameter "port" is required');
    if (requestedPorts.includes(0))
      return sendKubeletError(call, 400, `port "${requestedPorts.join(",")}" must be > 0`);
  }
  const { socket } = request.raw;
  // A client with channels opens a session for each connection, so it has its listener already.
  const endLoan = !socket.destroyed && !isChannelRequest(call) && streamingRuntime.onPortForwardSession?.(pod);
  if (!endLoan) return serveKubeletPortForward(call, pod, requestedPorts);
  socket.once("close", endLoan);
  const connect: StreamingRuntime["portForward"] = (...args) => {
    endLoan();
    return streamingRuntime.portForward(...args);
  };
  const session = { ...call, streamingRuntime: { ...streamingRuntime, portForward: connect } };
  return serveKubeletPortForward(session, pod, requestedPorts);
}

const isTunnelRequest = ({ reply }: StreamCall): boolean =>
  requestedProtocols(reply.raw).some((protocol) => protocol.startsWith(TUNNEL_PREFIX) && protocol.endsWith(".k8s.io"));

/** Whether a client uses WebSocket channels, and not SPDY in a WebSocket. */
export const isChannelRequest = (call: StreamCall): boolean =>
  isWebSocketRequest(call.request.raw.headers) && !isTunnelRequest(call);

/** Serves the kubelet's `/portForward`. `requestedPorts` applies only to the WebSocket channel protocol. */
export async function serveKubeletPortForward(
  call: StreamCall,
  pod: Pod,
  requestedPorts: readonly number[],
): Promise<void> {
  const { namespace = "", name = "", uid = "" } = pod.metadata ?? {};
  if (!hasSandbox(pod)) return sendKubeletError(call, 500, `pod not found ("${name}_${namespace}")`);
  const connection = getUpgradeConnection(call.request.raw);
  if (!connection) return sendKubeletError(call, 500, "Upgrade request required\n");
  const target = { namespace, pod: name, uid };
  if (isChannelRequest(call)) return forwardChannels(call, connection, target, requestedPorts);
  const isTunnel = getWebSocketConnection(call.request.raw) !== undefined;
  const wire = isTunnel ? await openTunnel(call, connection) : openSpdy(call, connection, [PROTOCOL])?.socket;
  if (wire) forwardStreams(call, wire, target, pod.spec?.nodeName ?? "");
}

async function openTunnel({ reply }: StreamCall, connection: UpgradeConnection): Promise<Duplex | undefined> {
  reply.hijack();
  const opened = await openWebSocket(reply.raw, connection, [TUNNEL_PREFIX + PROTOCOL]);
  return opened && toDuplex(opened.socket);
}

function forwardStreams(
  { streamingRuntime, clock, openStreams }: StreamCall,
  wire: Duplex,
  target: Omit<ContainerReference, "container">,
  node: string,
): void {
  const streams = new PortStreams(streamingRuntime, target, clock);
  const stop = (): void => void wire.destroy();
  openStreams.add(stop);
  // A node that returns from a power-off no longer knows the session.
  const power = streamingRuntime.watchPower?.(node);
  void power?.silenceEnded.then(stop);
  wire.on("close", () => {
    openStreams.delete(stop);
    power?.close();
  });
  // The connection starts serving as soon as it is constructed.
  new SpdyConnection(wire, streams, clock);
}
