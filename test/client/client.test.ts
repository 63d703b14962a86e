import { describe, expect, it } from "vitest";
import { createClient, createInformers } from "../../client/index.js";
import { world } from "../pipeline/world.js";
import { describeClient, MAPS } from "./contract.js";

describeClient("in the same process", ({ services }) => {
  const informers = createInformers(services);
  return { client: createClient(services), informers, ready: async () => {}, stop: () => informers.stop() };
});

describe("informers in the same process", () => {
  it("share one object with everybody", async () => {
    const made = await world();
    const client = createClient(made.services).resource(MAPS);
    await client.create("default", { metadata: { name: "a" } });
    expect(createInformers(made.services).informer(MAPS).get("default", "a")).toBe(await client.get("default", "a"));
  });
  it("can pass over what is there already and does not mention something; what comes later is told all the same", async () => {
    const made = await world();
    const maps = createClient(made.services).resource(MAPS);
    for (const [name, k] of Object.entries({ a: "green", b: "blue" })) await maps.create("default", { metadata: { name }, data: { k } });
    for (const { entries } of [made.services.store.list("/registry/configmaps/")]) for (const entry of entries) entry.memo = undefined;
    const seen: string[] = [];
    createInformers(made.services)
      .informer(MAPS)
      .handle({ add: ({ metadata }) => seen.push(metadata.name ?? "") }, ['"blue"', '"red"']);
    expect(seen).toEqual(["b"]);
    await maps.create("default", { metadata: { name: "c" }, data: { k: "green" } });
    expect(seen).toEqual(["b", "c"]);
  });
  it("say whether a new handler is told of an object from before the start", async () => {
    const { services } = await world();
    const maps = createClient(services).resource(MAPS);
    await maps.create("default", { metadata: { name: "before" } });
    const informers = createInformers(services);
    await maps.create("default", { metadata: { name: "after" } });
    const seen: unknown[] = [];
    informers.informer(MAPS).handle({ add: ({ metadata }) => seen.push(`${metadata.name} ${informers.isRepeating?.()}`) });
    await maps.create("default", { metadata: { name: "later" } });
    expect(seen).toEqual(["after false", "before true", "later false"]);
  });
  it("are there for what is served, and for nothing else", async () => {
    const { services } = await world();
    expect(() => createInformers(services).informer({ group: "", version: "v1", resource: "nothing" })).toThrow("not served");
  });
});
