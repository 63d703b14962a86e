import { setTimeout as sleep } from "node:timers/promises";

/** How long a cluster may take to finish starting, or to stop. */
export const LIFECYCLE_TIMEOUT_MS = 120_000;
const POLL_MS = 50;

/** Polls until `isDone` returns true. Returns false on timeout. */
export async function waitUntil(isDone: () => Promise<boolean>, timeoutMs: number): Promise<boolean> {
  const deadline = performance.now() + timeoutMs;
  while (!(await isDone())) {
    if (performance.now() > deadline) return false;
    await sleep(POLL_MS);
  }
  return true;
}
