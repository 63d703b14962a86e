import { expect, it, onTestFinished, vi } from "vitest";
import { NO_ACTIVITY } from "../../simulation/kernel/scheduling/cluster-activity.js";
import { TimeSlicer } from "../../simulation/kernel/scheduling/turns.js";
import { ContainerWork } from "../../simulation/kernel/scheduling/work.js";

it("resumes a server that yields in its client's turn before the next immediate", async () => {
  let now = 0;
  // Every slice is used up at once.
  const spy = vi.spyOn(performance, "now").mockImplementation(() => (now += 10));
  onTestFinished(() => spy.mockRestore());
  const slicer = new TimeSlicer();
  await slicer.yieldIfDue(new ContainerWork(NO_ACTIVITY));
  const server = slicer.yieldIfDue(new ContainerWork(NO_ACTIVITY))?.then(() => "server");
  const idleCheck = new Promise((resolve) => setImmediate(resolve, "idle check"));
  expect(await Promise.race([server, idleCheck])).toBe("server");
});
