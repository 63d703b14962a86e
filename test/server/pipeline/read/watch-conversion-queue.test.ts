import { describe, expect, it } from "vitest";
import { PendingDecision } from "../../../../server/objects/pending.js";
import { WatchConversionQueue } from "../../../../server/pipeline/read/watch-conversion-queue.js";

/** Lets everything run that is ready to. */
const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

function watched() {
  const log: string[] = [];
  const pauses: (() => void)[] = [];
  const order = new WatchConversionQueue({
    sleep: (ms) => {
      log.push(`pause ${ms}`);
      return new Promise((resolve) => pauses.push(resolve));
    },
    disconnect: () => void log.push("cut off"),
  });
  /** A step that needs one answer first. */
  const add = (name: string, answer: () => Promise<void> = async () => {}, bytes = 1): void => {
    let there = false;
    const convert = async (): Promise<void> => {
      log.push(`ask for ${name}`);
      await answer();
      there = true;
    };
    const run = (): void => {
      if (!there) throw new PendingDecision(convert);
      log.push(name);
    };
    order.add({ run, bytes });
  };
  return { log, order, add, resume: () => pauses.shift()?.() };
}

describe("WatchConversionQueue", () => {
  it("runs steps synchronously if no conversion is pending", () => {
    const { log, order } = watched();
    for (const name of ["a", "b"]) order.add({ run: () => void log.push(name), bytes: 1 });
    expect(log).toEqual(["a", "b"]);
  });

  it("retries a failed step with back-off and holds back later ones", async () => {
    const { log, order, add, resume } = watched();
    let failures = 4;
    add("a", async () => {
      if (failures-- > 0) throw new Error("no answer");
    });
    order.add({ run: () => void log.push("b"), bytes: 1 });
    for (let i = 0; i < 4; i++) {
      await turn();
      resume();
    }
    await turn();
    const conversionRequest = "ask for a";
    expect(log).toEqual([
      conversionRequest,
      "pause 200",
      conversionRequest,
      "pause 400",
      conversionRequest,
      "pause 800",
      conversionRequest,
      "pause 1000",
      conversionRequest,
      "a",
      "b",
    ]);
  });

  it("disconnects a client with too large a backlog, and runs nothing after stop()", async () => {
    const { log, add } = watched();
    add("a", () => new Promise(() => {}));
    for (let i = 0; i < 17; i++) add(`large ${i}`, undefined, 1024 * 1024);
    await turn();
    expect(log).toEqual(["ask for a", "cut off"]);
    const stopped = watched();
    stopped.add("a");
    stopped.order.stop();
    stopped.add("b");
    await turn();
    expect(stopped.log).toEqual(["ask for a"]);
  });
});
