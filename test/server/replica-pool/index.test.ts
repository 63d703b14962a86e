import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { ReplicaPool } from "../../../server/replica-pool/index.js";

const RESPONSE = { code: 200, headers: {}, body: Buffer.from("{}"), auditMessages: [] };

/** A pool whose threads answer when `finishOldest` is called. */
function createPool() {
  const running: (() => void)[] = [];
  const counts = { threads: 0 };
  const pool = new ReplicaPool({} as never, () => {
    counts.threads++;
    return { send: () => new Promise((resolve) => running.push(() => resolve(RESPONSE))), end() {} } as never;
  });
  const write = () => pool.write({ method: "POST", url: "/", body: "{}" } as never);
  return { counts, write, finishOldest: () => running.shift()?.() };
}

describe("ReplicaPool", () => {
  beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] }));
  afterEach(() => void vi.useRealTimers());

  it("keeps to one thread while that makes progress, however long the queue is", async () => {
    const { counts, write, finishOldest } = createPool();
    const writes = Array.from({ length: 10 }, write);
    for (const _ of writes) {
      await vi.advanceTimersByTimeAsync(900);
      finishOldest();
    }
    await Promise.all(writes);
    expect(counts.threads).toBe(1);
  });

  it("starts another thread for each second without progress, up to four", async () => {
    const { counts, write, finishOldest } = createPool();
    const writes = Array.from({ length: 6 }, write);
    const threadsBySecond: number[] = [];
    for (const _ of writes) {
      await vi.advanceTimersByTimeAsync(1000);
      threadsBySecond.push(counts.threads);
    }
    expect(threadsBySecond).toEqual([2, 3, 4, 4, 4, 4]);
    for (const _ of writes) {
      finishOldest();
      await vi.advanceTimersByTimeAsync(0);
    }
    await Promise.all(writes);
  });
});
