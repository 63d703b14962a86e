import { describe, expect, it } from "vitest";
import { DeferredInitialSync } from "../../client/in-process/deferred-initial-sync.js";
import { createClient, createInformers } from "../../client/index.js";
import { createPipeline } from "../server/pipeline/test-pipeline.js";
import type { Fixture } from "../support/fixture.js";
import { describeClient, MAPS } from "./contract.js";

describeClient("in the same process", ({ services }) => {
  const informers = createInformers(services);
  return { client: createClient(services), informers, ready: async () => {}, stop: () => informers.stop() };
});

describe("an in-process informer", () => {
  it("shares object instances with the client", async () => {
    const pipeline = await createPipeline();
    const client = createClient(pipeline.services).resource<Fixture>(MAPS);
    await client.create("default", { metadata: { name: "a" } });
    expect(createInformers(pipeline.services).informer<Fixture>(MAPS).get("default", "a")).toBe(
      await client.get("default", "a"),
    );
  });
  it("can filter the initial objects by substring, while delivering all later ones", async () => {
    const pipeline = await createPipeline();
    const maps = createClient(pipeline.services).resource<Fixture>(MAPS);
    for (const [name, k] of Object.entries({ a: "green", b: "blue" }))
      await maps.create("default", { metadata: { name }, data: { k } });
    for (const { entries } of [pipeline.services.store.list("/registry/configmaps/")])
      for (const entry of entries) entry.memo = undefined;
    const seen: string[] = [];
    createInformers(pipeline.services)
      .informer<Fixture>(MAPS)
      .handle({ add: ({ metadata }) => seen.push(metadata.name ?? "") }, ['"blue"', '"red"']);
    expect(seen).toEqual(["b"]);
    await maps.create("default", { metadata: { name: "c" }, data: { k: "green" } });
    expect(seen).toEqual(["b", "c"]);
  });
  async function restarted(old: number) {
    const { services } = await createPipeline();
    const maps = createClient(services).resource<Fixture>(MAPS);
    await Promise.all(
      Array.from({ length: old }, (_, i) => maps.create("default", { metadata: { name: `old-${i}` } })),
    );
    const objects = new DeferredInitialSync(services.store);
    objects.markRevision();
    await maps.create("default", { metadata: { name: "new" } });
    const seen: string[] = [];
    const add = ({ metadata }: { metadata: { name?: string } }) =>
      seen.push(`${metadata.name} ${objects.isInitialSync()}`);
    return { maps, objects, seen, add, informer: createInformers(services, objects).informer<Fixture>(MAPS) };
  }
  it("tells a handler whether an object predates the server's start", async () => {
    const { maps, seen, add, informer } = await restarted(1);
    informer.handle({ add });
    await maps.create("default", { metadata: { name: "later" } });
    expect(seen).toEqual(["new false", "old-0 true", "later false"]);
  });
  it("defers old objects for a canWait handler, skipping deleted objects and removed handlers", async () => {
    const { maps, objects, seen, add, informer } = await restarted(300);
    informer.handle({ add, canWait: true });
    informer.handle({ add, canWait: true })();
    expect(seen.splice(0)).toEqual(["new false", "new false"]);
    await maps.delete("default", "old-7");
    expect([...objects.replayDeferred()].length).toBeGreaterThan(1);
    const old = Array.from({ length: 300 }, (_, i) => `old-${i} true`).toSpliced(7, 1);
    expect(seen.splice(0)).toEqual(["new false", ...old.sort()]);
    informer.handle({ add, canWait: true });
    expect(seen).toHaveLength(300);
  });
  it("builds an index on first use, and then keeps it current", async () => {
    const { maps, informer } = await restarted(2);
    let asked = 0;
    informer.addIndex("age", ({ metadata: { name = "" } }) => (++asked ? [name.slice(0, 3)] : []));
    await maps.delete("default", "old-0");
    expect(asked).toBe(0);
    const old = () => informer.byIndex("age", "old").map(({ metadata }) => metadata.name);
    expect(old()).toEqual(["old-1"]);
    await maps.create("default", { metadata: { name: "old-2" } });
    expect(old()).toEqual(["old-1", "old-2"]);
  });
  it("throws for a resource that is not served", async () => {
    const { services } = await createPipeline();
    expect(() =>
      createInformers(services).informer<Fixture>({ group: "", version: "v1", resource: "nothing" }),
    ).toThrow("not served");
  });
});
