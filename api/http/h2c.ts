/** Declines `Upgrade: h2c`, which Java's default client offers with every request. */
import type { IncomingMessage, Server } from "node:http";

/** The server option of the same name. By default, Node gives every offer to the `upgrade` listener, if there is one. */
export function shouldUpgradeCallback(this: Server, request: IncomingMessage): boolean {
  return this.listenerCount("upgrade") > 0 && request.headers.upgrade?.toLowerCase() !== "h2c";
}
