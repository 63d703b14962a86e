import { describe, expect, it } from "vitest";
import { startEventExpiry } from "../../../../server/pipeline/expiry/events.js";
import { EVERYTHING } from "../../../../server/pipeline/options/selection.js";
import { watch } from "../../../../server/pipeline/verbs/watch.js";
import { waitFor } from "../../../support/wait-for.js";
import { createPipeline, type TestPipeline } from "../test-pipeline.js";

const MINUTE = 60_000;
const event = {
  involvedObject: { kind: "Pod", name: "p", namespace: "default" },
  reason: "R",
  message: "m",
  type: "Normal",
};

function types(pipeline: TestPipeline): string[] {
  const seen: string[] = [];
  const sink = {
    onItems: (items: Iterable<{ type: string } | undefined>) =>
      void seen.push(...Array.from(items, (i) => i?.type ?? "")),
    onInitialEventsEnd: () => {},
  };
  watch(
    pipeline.services,
    { kind: pipeline.target("events").kind, namespace: "", selection: EVERYTHING },
    { resourceVersion: String(pipeline.store.revision) },
    sink,
  );
  return seen;
}
/** Every write accepted before is committed once this one is. */
const settled = (pipeline: TestPipeline) => pipeline.create("configmaps", { metadata: { generateName: "x-" } });

describe("Event expiry", () => {
  it("deletes an Event an hour after its last write and notifies watchers", async () => {
    const pipeline = await createPipeline();
    startEventExpiry(pipeline.services, { clock: pipeline.clock });
    await pipeline.create("events/a", event);
    const seen = types(pipeline);
    pipeline.clock.advance(30 * MINUTE);
    await pipeline.create("events/b", event);
    await pipeline.patch("events/a", { count: 2 });
    pipeline.clock.advance(59 * MINUTE);
    await settled(pipeline);
    expect([pipeline.has("events/a"), pipeline.has("events/b")]).toEqual([true, true]);
    pipeline.clock.advance(2 * MINUTE);
    await settled(pipeline);
    expect([pipeline.has("events/a"), pipeline.has("events/b")]).toEqual([false, false]);
    expect(seen).toEqual(["ADDED", "MODIFIED", "DELETED", "DELETED"]);
  });

  it("expires Events from before startup by their last known write", async () => {
    const pipeline = await createPipeline();
    await pipeline.create("events/old", event);
    pipeline.clock.advance(50 * MINUTE);
    await pipeline.create("events/young", event);
    startEventExpiry(pipeline.services, { clock: pipeline.clock });
    pipeline.clock.advance(15 * MINUTE);
    await settled(pipeline);
    expect([pipeline.has("events/old"), pipeline.has("events/young")]).toEqual([false, true]);
  });

  it("deletes a large startup backlog in batches, oldest first", async () => {
    const pipeline = await createPipeline();
    const text = JSON.stringify({ metadata: { creationTimestamp: new Date(pipeline.clock.now()).toISOString() } });
    // the order of their keys is not that of their writes
    const keys = Array.from({ length: 1300 }, (_, i) => `/registry/events/default/${(i * 7919) % 1300}`);
    await Promise.all(
      keys.map((key) => pipeline.store.write(key, () => ({ action: "put", encode: () => ({ bytes: text }) }))),
    );
    pipeline.clock.advance(30 * MINUTE);
    const expiry = startEventExpiry(pipeline.services, { clock: pipeline.clock, sortedAtOnce: 1000 });
    await pipeline.create("events/new", event);
    await waitFor(() => expect(pipeline.clock.next()).toBeDefined());
    const commits: string[][] = [];
    pipeline.store.watch({
      prefix: "/registry/events/",
      afterRevision: pipeline.store.revision,
      onEvents: (events) => commits.push(events.map(({ key }) => key)),
    });
    pipeline.clock.advance(31 * MINUTE);
    await waitFor(() => expect(pipeline.store.count("/registry/events/")).toBe(1));
    expect(commits.flat().join()).toBe(keys.join());
    expect(Math.max(...commits.map(({ length }) => length))).toBe(512);
    expect(pipeline.has("events/new")).toBe(true);
    expiry.stop();
  });

  it("defers sorting a large startup backlog until sortsAfter resolves", async () => {
    const pipeline = await createPipeline();
    await pipeline.create("events/old", event);
    let release = (): void => {};
    const sortsAfter = new Promise<void>((resolve) => (release = resolve));
    const expiry = startEventExpiry(pipeline.services, { clock: pipeline.clock, sortedAtOnce: 0, sortsAfter });
    await settled(pipeline);
    expect(pipeline.clock.next()).toBeUndefined();
    release();
    await waitFor(() => expect(pipeline.clock.next()).toBeDefined());
    expiry.stop();
  });

  it("does nothing after it was stopped", async () => {
    const pipeline = await createPipeline();
    const expiry = startEventExpiry(pipeline.services, { clock: pipeline.clock });
    await pipeline.create("events/a", event);
    expiry.stop();
    pipeline.clock.advance(120 * MINUTE);
    await settled(pipeline);
    expect(pipeline.has("events/a")).toBe(true);
    expect(pipeline.clock.next()).toBeUndefined();
  });
});
