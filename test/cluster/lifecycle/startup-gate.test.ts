import { setImmediate as turn } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import { createActivity } from "../../../client/component/activity.js";
import { type GatedStart, StartupGate } from "../../../cluster/lifecycle/startup-gate.js";

/** The gate takes a few turns of the event loop to see that the components are idle. */
const outcome = (waiting: Promise<void>): Promise<string> =>
  Promise.race([
    waiting.then(() => "goes on"),
    [1, 2, 3].reduce((turns) => turns.then(turn), turn()).then(() => "waits"),
  ]);

function busy(kind: "new" | "fork" | "large") {
  const activity = createActivity();
  activity.begin();
  const known = new Set(["seen"]);
  const starts: Record<typeof kind, GatedStart> = {
    new: { kind: "at-once" },
    fork: { kind: "fork", ensureStarted: async () => {} },
    large: {
      kind: "deferred",
      ensureStarted: () => Promise.withResolvers<void>().promise,
      whenAcceptingWork: async () => {},
    },
  };
  const kubelet = {
    hasSyncedPod: (uid: string) => known.has(uid),
    hasResumedPods: () => known.has("unseen"),
    awaitsServers: () => false,
    whenServersReach: () => undefined,
  };
  return { activity, known, gate: new StartupGate(starts[kind], activity, kubelet) };
}

describe("the startup gate of a busy cluster", () => {
  it("waits only for the request's own pod in a large cluster", async () => {
    const { known, gate } = busy("large");
    const waiting = gate.wait("unseen");
    expect([await outcome(gate.wait("seen")), await outcome(waiting)]).toEqual(["goes on", "waits"]);
    known.add("unseen");
    await waiting;
  });

  it("waits in a fork until all components are idle, even for a pod that is already known", async () => {
    const { activity, gate } = busy("fork");
    expect(await outcome(gate.wait("seen"))).toBe("waits");
    activity.end();
    expect(await outcome(gate.wait("seen"))).toBe("goes on");
  });

  it("admits a webhook call once the pods have resumed, although components are busy", async () => {
    const { known, gate } = busy("fork");
    const call = gate.waitAsApiServer();
    expect(await outcome(call)).toBe("waits");
    known.add("unseen");
    await call;
    expect(await outcome(gate.wait())).toBe("waits");
  });

  it("is open in a new cluster, and closed while its components restart", async () => {
    const { activity, gate } = busy("new");
    expect(await outcome(gate.wait("unseen"))).toBe("goes on");
    activity.end();
    const started = Promise.withResolvers<void>();
    gate.closeUntil(started.promise);
    const waiting = Promise.race([gate.wait(), gate.waitAsApiServer()]);
    expect(await outcome(waiting)).toBe("waits");
    started.resolve();
    expect(await outcome(waiting)).toBe("goes on");
  });
});
