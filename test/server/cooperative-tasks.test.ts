import { describe, expect, it } from "vitest";
import { scheduleTask } from "../../server/cooperative-tasks.js";

describe("scheduleTask", () => {
  it("runs tasks in order and yields to the event loop between time slices", async () => {
    const seen: string[] = [];
    const busy = (name: string) => () => {
      const until = performance.now() + 6;
      while (performance.now() < until);
      seen.push(name);
    };
    for (const name of ["a", "b"]) scheduleTask(busy(name));
    setImmediate(() => seen.push("other"));
    await new Promise<void>((resolve) => scheduleTask(resolve));
    expect(seen).toEqual(["a", "other", "b"]);
  });
});
