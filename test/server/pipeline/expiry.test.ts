import { describe, expect, it } from "vitest";
import { startEventExpiry } from "../../../server/pipeline/expiry.js";
import { EVERYTHING } from "../../../server/pipeline/selection.js";
import { watch } from "../../../server/pipeline/watch.js";
import { waitFor } from "../../support/wait-for.js";
import { type World, world } from "./world.js";

const MINUTE = 60_000;
const event = {
  involvedObject: { kind: "Pod", name: "p", namespace: "default" },
  reason: "R",
  message: "m",
  type: "Normal",
};

function types(made: World): string[] {
  const seen: string[] = [];
  const sink = {
    onItems: (items: Iterable<{ type: string } | undefined>) =>
      void seen.push(...Array.from(items, (i) => i?.type ?? "")),
    onInitialEventsEnd: () => {},
  };
  watch(
    made.services,
    { kind: made.target("events").kind, namespace: "", selection: EVERYTHING },
    { resourceVersion: String(made.store.revision) },
    sink,
  );
  return seen;
}
/** Every write accepted before is committed once this one is. */
const settled = (made: World) => made.create("configmaps", { metadata: { generateName: "x-" } });

describe("Event expiry", () => {
  it("deletes an Event an hour after its last write and notifies watchers", async () => {
    const made = await world();
    startEventExpiry(made.services, { clock: made.clock });
    await made.create("events/a", event);
    const seen = types(made);
    made.clock.advance(30 * MINUTE);
    await made.create("events/b", event);
    await made.patch("events/a", { count: 2 });
    made.clock.advance(59 * MINUTE);
    await settled(made);
    expect([made.has("events/a"), made.has("events/b")]).toEqual([true, true]);
    made.clock.advance(2 * MINUTE);
    await settled(made);
    expect([made.has("events/a"), made.has("events/b")]).toEqual([false, false]);
    expect(seen).toEqual(["ADDED", "MODIFIED", "DELETED", "DELETED"]);
  });

  it("expires Events from before startup by their last known write", async () => {
    const made = await world();
    await made.create("events/old", event);
    made.clock.advance(50 * MINUTE);
    await made.create("events/young", event);
    startEventExpiry(made.services, { clock: made.clock });
    made.clock.advance(15 * MINUTE);
    await settled(made);
    expect([made.has("events/old"), made.has("events/young")]).toEqual([false, true]);
  });

  it("deletes a large startup backlog in batches, oldest first", async () => {
    const made = await world();
    const text = JSON.stringify({ metadata: { creationTimestamp: new Date(made.clock.now()).toISOString() } });
    // the order of their keys is not that of their writes
    const keys = Array.from({ length: 1300 }, (_, i) => `/registry/events/default/${(i * 7919) % 1300}`);
    await Promise.all(
      keys.map((key) => made.store.write(key, () => ({ action: "put", encode: () => ({ bytes: text }) }))),
    );
    made.clock.advance(30 * MINUTE);
    const expiry = startEventExpiry(made.services, { clock: made.clock, sortedAtOnce: 1000 });
    await made.create("events/new", event);
    await waitFor(() => expect(made.clock.next()).toBeDefined());
    const commits: string[][] = [];
    made.store.watch({
      prefix: "/registry/events/",
      afterRevision: made.store.revision,
      onEvents: (events) => commits.push(events.map(({ key }) => key)),
    });
    made.clock.advance(31 * MINUTE);
    await waitFor(() => expect(made.store.count("/registry/events/")).toBe(1));
    expect(commits.flat().join()).toBe(keys.join());
    expect(Math.max(...commits.map(({ length }) => length))).toBe(512);
    expect(made.has("events/new")).toBe(true);
    expiry.stop();
  });

  it("defers sorting a large startup backlog until sortsAfter resolves", async () => {
    const made = await world();
    await made.create("events/old", event);
    let release = (): void => {};
    const sortsAfter = new Promise<void>((resolve) => (release = resolve));
    const expiry = startEventExpiry(made.services, { clock: made.clock, sortedAtOnce: 0, sortsAfter });
    await settled(made);
    expect(made.clock.next()).toBeUndefined();
    release();
    await waitFor(() => expect(made.clock.next()).toBeDefined());
    expiry.stop();
  });

  it("does nothing after it was stopped", async () => {
    const made = await world();
    const expiry = startEventExpiry(made.services, { clock: made.clock });
    await made.create("events/a", event);
    expiry.stop();
    made.clock.advance(120 * MINUTE);
    await settled(made);
    expect(made.has("events/a")).toBe(true);
    expect(made.clock.next()).toBeUndefined();
  });
});
