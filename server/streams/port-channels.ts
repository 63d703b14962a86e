import { publicMessage } from "../../api/machinery/engine-errors.js";
import type { UpgradeConnection } from "../transport/upgrade.js";
import type { StreamCall } from "./call.js";
import { Channels } from "./channels.js";
import { endAndFlush } from "./flush.js";
import type { PodReference } from "./port-streams.js";
import { pump } from "./pump.js";
import { openWebSocket } from "./websocket.js";

const PROTOCOLS = ["", "v4.channel.k8s.io", "v4.base64.channel.k8s.io"];

/**
 * Forwards ports over WebSocket channels. Each port has one connection, a data channel and an error channel. Both
 * channels start with the port number. Source: portforward handleWebSocketStreams.
 */
export async function forwardChannels(
  { streamingRuntime, clock, openStreams, reply }: StreamCall,
  connection: UpgradeConnection,
  pod: PodReference,
  ports: readonly number[],
): Promise<void> {
  reply.hijack();
  const opened = await openWebSocket(reply.raw, connection, PROTOCOLS);
  if (!opened) return;
  const { socket, messages } = opened;
  const stop = (): void => socket.terminate();
  openStreams.add(stop);
  socket.on("close", () => openStreams.delete(stop));

  const channels = new Channels(opened, 2 * ports.length, clock);
  const forward = async (port: number, index: number): Promise<void> => {
    const dataChannel = 2 * index;
    const errorChannel = 2 * index + 1;
    const source = channels.reader(dataChannel);
    const sink = channels.writer(dataChannel);
    const portBytes = Buffer.alloc(2);
    portBytes.writeUInt16LE(port);
    channels.send(dataChannel, portBytes);
    channels.send(errorChannel, portBytes);
    try {
      await pump({ source, sink }, await streamingRuntime.portForward(pod, port), clock);
    } catch (failure) {
      channels.send(errorChannel, Buffer.from(publicMessage(failure)));
    }
    // Wait until the output is sent, because the pod can close its connection while data is still buffered for a slow
    // client.
    await endAndFlush(sink);
  };
  await Promise.all(ports.map(forward));
  messages.close();
}
