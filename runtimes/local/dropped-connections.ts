import { setTimeout as sleep } from "node:timers/promises";
import { ConnectError } from "../../simulation/kernel/network/connect-error.js";

/** Linux gives up on a connection after 127 seconds. Source: tcp_syn_retries in tcp(7). */
const MAX_ATTEMPTS = 127;
const RETRY_MS = 1000;

/**
 * Repeats a connection whose packets a partition or a power-off drops. The process has already seen it open, and a reset
 * would tell it at once what a real client learns only from its own timeout.
 */
export async function retryWhileDropped<T>(connect: () => Promise<T>, isWanted: () => boolean): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await connect();
    } catch (error) {
      if (!(error instanceof ConnectError && error.refusal?.reason === "fault") || attempt === MAX_ATTEMPTS)
        throw error;
      await sleep(RETRY_MS, undefined, { ref: false });
      if (!isWanted()) throw error;
    }
  }
}
