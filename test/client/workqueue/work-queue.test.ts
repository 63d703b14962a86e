import { describe, expect, it } from "vitest";
import { manualClock } from "../../../client/clock/clock.js";
import { createActivity } from "../../../client/component/activity.js";
import { silentLog } from "../../../client/controller/context.js";
import { createWorkQueue } from "../../../client/workqueue/work-queue.js";
import { slowStartBatch } from "../../../controllers/runtime/slow-start.js";

const setup = () => ({ clock: manualClock(1_000_000), activity: createActivity(), log: silentLog });

describe("work queue", () => {
  it("deduplicates keys, and reruns a key that was added during its reconcile", async () => {
    const ctx = setup();
    const log: string[] = [];
    let release: () => void = () => {};
    const queue = createWorkQueue(ctx, {
      name: "q",
      workers: 4,
      reconcile: async (key) => {
        log.push(`+${key}`);
        if (key === "a" && log.length === 1) await new Promise<void>((resolve) => (release = resolve));
        log.push(`-${key}`);
      },
    });
    queue.add("a");
    queue.add("a");
    expect(log).toEqual([]);
    expect(ctx.activity.isBusy).toBe(true);
    await new Promise(setImmediate);
    queue.add("a");
    queue.add("a");
    queue.add("b");
    await new Promise(setImmediate);
    expect(log).toEqual(["+a", "+b", "-b"]);
    release();
    await ctx.activity.whenIdle();
    expect(log).toEqual(["+a", "+b", "-b", "-a", "+a", "-a"]);
  });

  it("processes startup work last, unless the key is added again", async () => {
    let isOld = true;
    const ctx = { ...setup(), isInitialSync: () => isOld };
    const log: string[] = [];
    const queue = createWorkQueue(ctx, { name: "q", reconcile: async (key) => void log.push(key) });
    for (const key of ["a", "b", "c", "c"]) queue.add(key);
    isOld = false;
    for (const key of ["new", "b"]) queue.add(key);
    isOld = true;
    queue.add("new");
    await ctx.activity.whenIdle();
    expect(log).toEqual(["new", "b", "a", "c"]);
    queue.add("a");
    queue.stop();
    await ctx.activity.whenIdle();
    expect(log).toHaveLength(4);
  });

  it("delays and deduplicates keys with batchDelayTasks while other queues are busy", async () => {
    const ctx = setup();
    const log: string[] = [];
    let release: () => void = () => {};
    const hasty = createWorkQueue(ctx, {
      name: "hasty",
      reconcile: () => new Promise<void>((resolve) => (release = resolve)),
    });
    const patient = ["p", "q"].map((name) =>
      createWorkQueue(ctx, { name, batchDelayTasks: 60_000, reconcile: async (key) => void log.push(name + key) }),
    );
    hasty.add("x");
    for (const queue of patient) queue.add("1");
    for (let turn = 0; turn < 10; turn++) {
      ctx.activity.recordProgress(1);
      await new Promise(setImmediate);
    }
    for (const queue of patient) queue.add("1");
    expect(log).toEqual([]);
    release();
    await ctx.activity.whenIdle();
    expect(log).toEqual(["p1", "q1"]);
    patient[0].add("2");
    patient[0].stop();
    await ctx.activity.whenIdle();
    expect(log).toEqual(["p1", "q1"]);
  });

  it("calls canDelay once per key, and flushes for an urgent key", async () => {
    const ctx = setup();
    const asked: string[] = [];
    const done: string[] = [];
    const patient = (key: string): boolean => asked.push(key) > 0 && key !== "urgent";
    ctx.activity.begin();
    await new Promise<void>((resolve) => {
      const reconcile = async (key: string): Promise<void> => void (done.push(key) === 3 && resolve());
      const queue = createWorkQueue(ctx, { name: "p", batchDelayTasks: 60_000, canDelay: patient, reconcile });
      for (const key of ["a", "b", "urgent"]) queue.add(key);
    });
    ctx.activity.end();
    await ctx.activity.whenIdle();
    expect(asked).toEqual(["a", "b", "urgent"]);
  });

  it.each([undefined, 60_000])(
    "delays only very large keys while the cluster is busy (batchDelayTasks: %s)",
    async (patienceMs) => {
      const ctx = setup();
      const done: string[] = [];
      const sizeOf = (key: string): number => (key === "large" ? 2_000_000 : 499);
      const queue = createWorkQueue(ctx, {
        name: "q",
        batchDelayTasks: patienceMs,
        canDelay: () => false,
        podCountOf: sizeOf,
        reconcile: async (key) => void done.push(key),
      });
      ctx.activity.begin();
      for (const key of ["large", "small", "large"]) queue.add(key);
      for (let turn = 0; turn < 5; turn++) await new Promise(setImmediate);
      expect(done).toEqual(["small"]);
      ctx.activity.end();
      await ctx.activity.whenIdle();
      expect(done).toEqual(["small", "large"]);
      queue.add("large");
      queue.stop();
      await ctx.activity.whenIdle();
      expect(done).toHaveLength(2);
    },
  );

  it("starts few reconciles per turn while the API server is overloaded", async () => {
    let hasWriteBacklog = true;
    let begun = 0;
    const queue = createWorkQueue(
      { ...setup(), hasWriteBacklog: () => hasWriteBacklog },
      { name: "q", workers: 20, reconcile: () => new Promise(() => begun++) },
    );
    for (let i = 0; i < 10; i++) queue.add(`k${i}`);
    await new Promise(setImmediate);
    expect(begun).toBe(2);
    hasWriteBacklog = false;
    await new Promise(setImmediate);
    expect(begun).toBe(10);
  });

  it("runs a key after batchDelayTasks even if the cluster stays busy", async () => {
    const ctx = setup();
    ctx.activity.begin();
    await new Promise<void>((resolve) => {
      const queue = createWorkQueue(ctx, { name: "p", batchDelayTasks: 1, reconcile: async () => resolve() });
      queue.add("1");
    });
    ctx.activity.end();
    await ctx.activity.whenIdle();
  });

  it("limits concurrency to its number of workers", async () => {
    const ctx = setup();
    let now = 0;
    let most = 0;
    const queue = createWorkQueue(ctx, {
      name: "q",
      workers: 3,
      reconcile: async () => {
        most = Math.max(most, ++now);
        await new Promise(setImmediate);
        now--;
      },
    });
    for (let i = 0; i < 20; i++) queue.add(`k${i}`);
    await ctx.activity.whenIdle();
    expect(most).toBe(3);
  });

  it("retries with exponential backoff from 5 ms, and resets it on success", async () => {
    const ctx = setup();
    const at: number[] = [];
    let failing = true;
    const queue = createWorkQueue(ctx, {
      name: "q",
      reconcile: async () => {
        at.push(ctx.clock.now() - 1_000_000);
        if (failing) throw new Error("no");
      },
    });
    queue.add("k");
    await ctx.activity.whenIdle();
    for (let i = 0; i < 4; i++) {
      ctx.clock.advance((ctx.clock.next() ?? 0) - ctx.clock.now());
      await ctx.activity.whenIdle();
    }
    expect(at).toEqual([0, 5, 15, 35, 75]);
    failing = false;
    ctx.clock.advance(80);
    await ctx.activity.whenIdle();
    failing = true;
    queue.add("k");
    await ctx.activity.whenIdle();
    expect((ctx.clock.next() ?? 0) - ctx.clock.now()).toBe(5);
  });

  it.each([
    [undefined, 1_000_000],
    [1000, 1000],
  ])("caps the backoff with longestRetryMs %s at %i ms", async (maxRetryDelayMs, wanted) => {
    const ctx = { ...setup(), maxRetryDelayMs };
    const queue = createWorkQueue(ctx, { name: "q", reconcile: () => Promise.reject(new Error("no")) });
    queue.add("k");
    let last = 0;
    for (let i = 0; i < 20; i++) {
      await ctx.activity.whenIdle();
      last = (ctx.clock.next() ?? 0) - ctx.clock.now();
      ctx.clock.advance(last);
    }
    expect(last).toBe(wanted);
  });

  it("runs a delayed key at its earliest requested time, and not after stop", async () => {
    const ctx = setup();
    const at: number[] = [];
    const queue = createWorkQueue(ctx, {
      name: "q",
      reconcile: async () => {
        at.push(ctx.clock.now() - 1_000_000);
        if (at.length === 1) return { requeueAfterMs: 500 };
      },
    });
    queue.addAfter("k", 300);
    queue.addAfter("k", 100);
    queue.addAfter("k", 200);
    ctx.clock.advance(1000);
    await ctx.activity.whenIdle();
    expect(at).toEqual([1000]);
    ctx.clock.advance(499);
    await ctx.activity.whenIdle();
    expect(at).toHaveLength(1);
    ctx.clock.advance(1);
    await ctx.activity.whenIdle();
    expect(at).toEqual([1000, 1500]);
    queue.add("k");
    queue.addAfter("l", 1);
    queue.stop();
    ctx.clock.advance(10);
    await ctx.activity.whenIdle();
    expect(at).toHaveLength(2);
  });
});

describe("a work queue's periodic timer", () => {
  it("becomes a scheduled timer when the key is scheduled, keeping its earlier time", () => {
    const ctx = setup();
    const queue = createWorkQueue(ctx, { name: "q", reconcile: async () => {} });
    queue.addAfter("a", 10, "periodic");
    expect(ctx.clock.wanted()).toBeUndefined();
    queue.addAfter("a", 20, "scheduled");
    expect([ctx.clock.wanted(), ctx.clock.next(), ctx.clock.pending]).toEqual([1_000_010, 1_000_010, false]);
    queue.stop();
    expect(ctx.clock.wanted()).toBeUndefined();
  });
});

describe("controller runtime: manual clock", () => {
  it("fires timers in order at their due times, including those set by other timers", () => {
    const clock = manualClock(0);
    const log: string[] = [];
    clock.setTimeout(() => log.push(`b@${clock.now()}`), 20);
    clock.setTimeout(() => {
      log.push(`a@${clock.now()}`);
      clock.setTimeout(() => log.push(`c@${clock.now()}`), 5);
    }, 10);
    const gone = clock.setTimeout(() => log.push("never"), 12);
    clock.clearTimeout(gone);
    clock.setTimeout(() => log.push("late"), 31);
    clock.advance(30);
    expect(log).toEqual(["a@10", "c@15", "b@20"]);
    expect(clock.now()).toBe(30);
    expect(clock.next()).toBe(31);
  });
});

describe("controller runtime: slow start", () => {
  it("doubles its batches and stops after the first that fails", async () => {
    const started: number[] = [];
    const { successes, errors } = await slowStartBatch(20, async (i) => {
      started.push(i);
      if (i === 4) throw new Error("quota");
    });
    expect(started).toEqual([0, 1, 2, 3, 4, 5, 6]);
    expect([successes, errors.length]).toEqual([6, 1]);
  });
});
