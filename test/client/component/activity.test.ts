import { setImmediate as turn } from "node:timers/promises";
import { describe, expect, it, onTestFinished } from "vitest";
import { createActivity } from "../../../client/component/activity.js";
import type { ActivityTracker } from "../../../client/component/types.js";
import { ContainerWork } from "../../../simulation/kernel/scheduling/work.js";

async function work(activity: ActivityTracker, turns: number): Promise<void> {
  let isStopped = false;
  onTestFinished(() => {
    isStopped = true;
  });
  activity.begin();
  for (let i = 0; i < turns && !isStopped; i++) activity.recordProgress(await turn(100));
  activity.end();
}

describe("a cluster's activity", () => {
  it("is idle when work ends, however much real time that takes", async () => {
    const activity = createActivity();
    void work(activity, 150);
    expect(await activity.whenIdleWithin({ outsideMs: 0 })).toBe(true);
  });

  it("gives up on endless work after a number of tasks", async () => {
    const activity = createActivity();
    void work(activity, Number.POSITIVE_INFINITY);
    expect([await activity.whenIdleWithin({ maxTasks: 1000 }), activity.tasksDone]).toEqual([false, 1000]);
  });

  it("gives up on work that waits for something outside the cluster", async () => {
    const activity = createActivity();
    activity.begin();
    expect([await activity.whenBlocked("caller"), await activity.whenIdleWithin({ outsideMs: 0 })]).toEqual([
      true,
      false,
    ]);
  });

  it("is not blocked for a caller while a container waits for a built-in server", async () => {
    const activity = createActivity();
    const blocked = activity.whenBlocked("caller");
    const container = new ContainerWork(activity);
    container.awaitBuiltInServer();
    container.awaitBuiltInServer();
    await blocked;
    expect(activity.isBusy).toBe(false);
  });

  it("delivers the results of host operations in their order, after all other work", async () => {
    const activity = createActivity({ isRepeatable: true });
    const order: string[] = [];
    const slow = work(createActivity(), 40).then(() => "slow");
    await Promise.all([
      ...[slow, Promise.reject("fast")].map((operation) =>
        activity
          .awaitHost(operation)
          .catch(String)
          .then((name) => order.push(name)),
      ),
      work(activity, 10).then(() => order.push("work")),
    ]);
    expect(order).toEqual(["work", "slow", "fast"]);
  });
});
