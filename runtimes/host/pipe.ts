/** Joins two connections, for the ports and tunnels that carry raw TCP. */
import type { Duplex } from "node:stream";

function pipeOneWay(from: Duplex, to: Duplex): void {
  from.allowHalfOpen = true;
  from.on("error", () => from.destroy());
  // If `from` ended normally, let `to` flush its buffered bytes before destroying it.
  from.on("close", () => (from.readableEnded ? to.end(() => to.destroy()) : to.destroy()));
  from.pipe(to);
}

/** Pipes two connections to each other, including half-closes. An error on one side closes the other. */
export function pipeBothWays(first: Duplex, second: Duplex): void {
  pipeOneWay(first, second);
  pipeOneWay(second, first);
  if (first.destroyed || second.destroyed) {
    first.destroy();
    second.destroy();
  }
}
