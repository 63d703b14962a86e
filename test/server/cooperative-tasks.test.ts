import { describe, expect, it } from "vitest";
import { scheduleTask } from "../../server/cooperative-tasks.js";

describe("work that can wait", () => {
  it("leaves room for others after each share, and keeps its order", async () => {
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
