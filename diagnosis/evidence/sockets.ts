/** Describes the sockets on which a pod listens, and a port that is not among them. */
import { type Phrase, type PhraseValue, say } from "../../client/explanations/phrase.js";
import type { NetworkAddress } from "../../containers/contract/index.js";
import { isLoopback } from "../../simulation/kernel/loopback.js";
import { formatList } from "../findings/finding.js";

export const formatSockets = (sockets: readonly NetworkAddress[]): string =>
  formatList(sockets.map(({ address, port }) => (isLoopback(address) ? `localhost:${port}` : port)));

export function describeClosedPort(
  pod: PhraseValue,
  port: number,
  open: readonly NetworkAddress[] | undefined,
): Phrase {
  if (!open) return say`${pod} refused the connection to port ${port}`;
  const ports = formatSockets(open);
  return ports
    ? say`${pod} does not listen on port ${port}, only on ${ports}`
    : say`${pod} does not listen on any port`;
}

export const isClosed = (port: number, open: readonly NetworkAddress[]): boolean =>
  open.every((socket) => socket.port !== port || isLoopback(socket.address));
