import { vi } from "vitest";

/**
 * How long a test waits for a condition. It only has to end a test that would hang, so it leaves room for a very busy
 * machine.
 */
export const WAIT_MS = 60_000;

/** `vi.waitFor`, whose default timeout of one second cannot be configured. */
export const waitFor = <T>(check: () => T | Promise<T>): Promise<T> =>
  vi.waitFor(check, { timeout: WAIT_MS, interval: 10 });
