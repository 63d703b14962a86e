import type { Duplex } from "node:stream";
import { ConnectError, type OnAttempt } from "../../simulation/kernel/attempts.js";

/** Records the outcome of a container's connection for `mockube why`. */
export async function recordConnection(
  onAttempt: OnAttempt | undefined,
  host: string,
  port: number,
  connecting: Promise<Duplex>,
): Promise<Duplex> {
  try {
    const connection = await connecting;
    onAttempt?.({ host, port });
    return connection;
  } catch (error) {
    if (error instanceof ConnectError) onAttempt?.({ host, port, refusal: error.refusal });
    throw error;
  }
}
