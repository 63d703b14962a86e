/** Lets a simulated database tell the runtime of a real client that it has refused that client's driver. */
import type { Duplex } from "node:stream";
import { peerOf } from "./virtual-network.js";

/** By the client's end of the connection. */
const listeners = new WeakMap<Duplex, () => void>();
const refused = new WeakSet<Duplex>();

export function markRefusedDriver(accepted: Duplex): void {
  const client = peerOf(accepted);
  if (!client || refused.has(client)) return;
  refused.add(client);
  listeners.get(client)?.();
}

/** A server that speaks first may have refused before the client has its connection. */
export function onRefusedDriver(connection: Duplex, listener: () => void): void {
  if (refused.has(connection)) listener();
  else listeners.set(connection, listener);
}
