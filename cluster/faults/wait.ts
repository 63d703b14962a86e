import { setTimeout as sleep } from "node:timers/promises";
import type { Caller } from "../../client/explanations/phrase.js";
import { checkInteger } from "../../server/faults/check.js";
import type { HitCount } from "../../server/faults/faults.js";
import { TIMEOUT_RULE } from "../calls/options.js";
import { WaitError } from "../calls/wait-error.js";
import { defaultWaitTimeoutMs, describeTimeoutOption } from "../calls/wait-timeout.js";
import { assertClientWaits } from "../lifecycle.js";
import { validateCallOptions } from "../options/rules.js";

const POLL_INTERVAL_MS = 5;

export interface WaitingClient {
  readonly caller: Caller;
  readonly signal?: AbortSignal;
}

/** Implements `Fault.waitForHits`. `isActive` throws if the cluster has stopped. */
export async function waitForHits(
  fault: HitCount & { readonly id: string },
  isActive: () => boolean,
  count = 1,
  options: { readonly timeoutMs?: number } = {},
  { caller, signal }: WaitingClient = { caller: "javascript" },
): Promise<void> {
  checkInteger("the number of hits", count, 1);
  validateCallOptions("waitForHits", options, { timeoutMs: TIMEOUT_RULE });
  const timeoutMs = options.timeoutMs ?? defaultWaitTimeoutMs(process.env);
  const deadline = performance.now() + Number(timeoutMs);
  while (fault.hits < count) {
    assertClientWaits(signal);
    const progress = `${fault.hits} of ${count} hits`;
    if (!isActive()) throw new WaitError(`${fault.id} has ended with ${progress}`);
    if (performance.now() >= deadline)
      throw new WaitError(
        `${fault.id} has ${progress} after ${timeoutMs} ms\n${describeTimeoutOption(caller, timeoutMs)}`,
      );
    await sleep(POLL_INTERVAL_MS);
  }
}
