import { setImmediate as turn } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import { createActivity } from "../../../client/component/activity.js";
import { createStartupGates } from "../../../cluster/components/startup-gates.js";

describe("pod access while the cluster is busy starting", () => {
  function busy(isLate: boolean) {
    const activity = createActivity();
    activity.begin();
    const known = new Set(["seen"]);
    const { waitForComponents } = createStartupGates(
      { ensureStarted: async () => {}, deferredStart: isLate ? { whenAcceptingWork: async () => {} } : undefined },
      activity,
      (uid) => known.has(uid),
    );
    const outcome = (uid: string): Promise<string> =>
      Promise.race([waitForComponents(uid).then(() => "goes on"), turn().then(() => "waits")]);
    return { activity, known, awake: waitForComponents, outcome };
  }

  it("waits only for its own pod in a large cluster", async () => {
    const { known, awake: waitForComponents, outcome } = busy(true);
    expect([await outcome("seen"), await outcome("unseen")]).toEqual(["goes on", "waits"]);
    const waiting = waitForComponents("unseen");
    known.add("unseen");
    await waiting;
  });

  it("waits in a fork until all components are idle, even for a pod that is already known", async () => {
    const { activity, awake: waitForComponents, outcome } = busy(false);
    expect(await outcome("seen")).toBe("waits");
    activity.end();
    await waitForComponents("seen");
  });
});
