import { describe, expect, it } from "vitest";
import { createClient } from "../../../client/index.js";
import type { StoreEvent } from "../../../storage/store.js";
import type { Fixture } from "../../support/fixture.js";
import { createPipeline } from "./test-pipeline.js";

const MAPS = { group: "", version: "v1", resource: "configmaps" };

describe("reuse of work between writes", () => {
  it("rewrites only metadata.resourceVersion in a deletion event", async () => {
    const { services } = await createPipeline();
    const maps = createClient(services).resource<Fixture>(MAPS);
    const data = { resourceVersion: String(services.store.revision + 1) };
    const created = await maps.create("default", { metadata: { name: "a", annotations: data }, data });
    expect(created.metadata.resourceVersion).toBe(data.resourceVersion);
    const events: StoreEvent[] = [];
    services.store.watch({
      prefix: "/registry/configmaps/",
      afterRevision: services.store.revision,
      onEvents: (some) => void events.push(...some),
    });
    await maps.delete("default", "a");
    const { kind: _, apiVersion: __, ...stored } = created;
    expect(events[0].entry.bytes.toString()).toBe(
      JSON.stringify({ ...stored, metadata: { ...stored.metadata, resourceVersion: String(events[0].revision) } }),
    );
  });

  it("computes the right managedFields for identical and different patches of similar objects", async () => {
    const { services } = await createPipeline();
    const maps = createClient(services).resource<Fixture>(MAPS);
    const owned: unknown[] = [];
    for (const [name, key] of Object.entries({ a: "x", b: "x", c: "y" })) {
      await maps.create("default", { metadata: { name }, data: { first: "1" } });
      const { metadata } = await maps.patch("default", name, "application/merge-patch+json", { data: { [key]: "2" } });
      owned.push(metadata.managedFields?.[0].fieldsV1);
    }
    expect(owned).toEqual(
      ["f:x", "f:x", "f:y"].map((field) => ({ "f:data": { ".": {}, "f:first": {}, [field]: {} } })),
    );
  });
});
