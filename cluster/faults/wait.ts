import { setTimeout as sleep } from "node:timers/promises";
import type { Caller } from "../../client/explanations/phrase.js";
import { checkInteger } from "../../server/faults/check.js";
import type { HitCount } from "../../server/faults/faults.js";
import { TIMEOUT_RULE } from "../arguments/common-options.js";
import { validateCallOptions } from "../arguments/rules.js";
import { assertClientWaits } from "../lifecycle/lifecycle.js";
import { defaultWaitTimeoutMs, describeTimeoutOption, WaitError } from "../time/wait-timeout.js";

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
