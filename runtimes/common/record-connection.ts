import type { Duplex } from "node:stream";
import type { OnAttempt } from "../../containers/contract/index.js";
import { ConnectError } from "../../simulation/kernel/network/connect-error.js";
import { onRefusedDriver } from "../../simulation/kernel/network/drivers.js";
import { isRelayed, serverOf } from "../../simulation/kernel/network/virtual-network.js";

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

/** Records that a simulated database refuses a process's connection, or that a real server has since taken its place. */
export function recordDriver(onAttempt: OnAttempt | undefined, host: string, port: number, connection: Duplex): void {
  const attempt = { kind: "driver", target: `${host} ${port}` } as const;
  if (isRelayed(connection)) onAttempt?.(attempt);
  else onRefusedDriver(connection, () => onAttempt?.({ ...attempt, error: "refused", by: serverOf(connection) }));
}
