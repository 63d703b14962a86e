import { describe, expect, it, vi } from "vitest";
import { createInformers } from "../../../client/index.js";
import { indexBySelector, listByLabels } from "../../../controllers/runtime/label-index.js";
import { createPipeline } from "../../server/pipeline/test-pipeline.js";
import type { Fixture } from "../../support/fixture.js";

type Labels = Record<string, string>;
const namesOf = (objects: readonly Fixture[]): unknown[] => objects.map(({ metadata }) => metadata.name);
const hasAll = (wanted: Labels) => (object: Fixture) =>
  Object.entries(wanted).every(([key, value]) => object.metadata.labels?.[key] === value);

/** ConfigMaps with these labels, which also stand in their data. */
async function labelled(all: Record<string, Labels>) {
  const pipeline = await createPipeline();
  for (const [name, labels] of Object.entries(all))
    await pipeline.create(`configmaps/${name}`, { metadata: { name, labels }, data: labels });
  return {
    pipeline,
    maps: createInformers(pipeline.services).informer<Fixture>({ group: "", version: "v1", resource: "configmaps" }),
  };
}

describe("label index", () => {
  it("scans only objects with the rarest label, sorts by name and tracks label changes", async () => {
    const { pipeline, maps } = await labelled({
      c: { app: "web", tier: "a" },
      b: { app: "db", tier: "a" },
      a: { app: "web", tier: "a" },
      d: { tier: "a" },
    });
    const wanted = { tier: "a", app: "web" };
    const matches = vi.fn(hasAll(wanted));
    expect(namesOf(listByLabels(maps, "default", wanted, matches))).toEqual(["a", "c"]);
    expect(matches).toHaveBeenCalledTimes(2);
    await pipeline.patch("configmaps/b", { metadata: { labels: { app: "web" } } });
    await pipeline.patch("configmaps/c", { metadata: { labels: { app: null } } });
    expect(namesOf(listByLabels(maps, "default", wanted, matches))).toEqual(["a", "b"]);
    expect(listByLabels(maps, "kube-system", wanted, matches)).toEqual([]);
  });

  it("finds objects without a selector, and beyond the limit of 16 indexes", async () => {
    const keys = Array.from({ length: 20 }, (_, i) => `key-${i}`);
    const { maps } = await labelled(Object.fromEntries(keys.map((key) => [key, { [key]: "" }])));
    const addIndex = vi.spyOn(maps, "addIndex");
    expect(keys.flatMap((key) => namesOf(listByLabels(maps, "default", { [key]: "" }, hasAll({ [key]: "" }))))).toEqual(
      keys,
    );
    expect(addIndex).toHaveBeenCalledTimes(16);
    expect(listByLabels(maps, "default", undefined, () => true)).toHaveLength(20);
  });

  it("finds the candidate selectors for an object's labels", async () => {
    const { maps } = await labelled({
      web: { app: "web", tier: "a" },
      db: { app: "db" },
      all: {},
      tier: { tier: "b" },
    });
    const near = indexBySelector(maps, (map) => map.data);
    expect(namesOf(near({ metadata: { namespace: "default", labels: { tier: "b", app: "web" } } }))).toEqual([
      "all",
      "tier",
      "web",
    ]);
    expect(namesOf(near({ metadata: { namespace: "default" } }))).toEqual(["all"]);
    expect(near({ metadata: { namespace: "other", labels: { app: "web" } } })).toEqual([]);
  });
});
