import { describe, expect, it } from "vitest";
import { builtInSchema } from "../../../api/kinds/schema/schema.js";
import type { RequestContext } from "../../../server/pipeline/contracts/types.js";
import { applyStrategicMergePatch } from "../../../server/pipeline/patch/strategic.js";
import { deletionFinalizers } from "../../../server/pipeline/verbs/delete.js";
import { dedupOwnerReferences } from "../../../server/pipeline/write/metadata.js";
import { readGrowthFactor } from "../../support/reads.js";

const list = <T>(count: number, item: (i: number) => T): T[] => Array.from({ length: count }, (_, i) => item(i));
const deployment = builtInSchema("io.k8s.api.apps.v1.Deployment");
const withContainers = (containers: object[], more: object = {}) => ({
  spec: { template: { spec: { containers, ...more } } },
});
const container = (i: number) => ({ name: `c${i}`, image: "a" });

describe("write complexity", () => {
  it("deduplicates ownerReferences in linear time", () => {
    const ctx = { warn: () => {} } as unknown as RequestContext;
    const make = (count: number) => ({
      metadata: { ownerReferences: list(count, (i) => ({ apiVersion: "v1", kind: "Pod", name: "p", uid: `u${i}` })) },
    });
    expect(readGrowthFactor(make, (object) => dedupOwnerReferences(object, ctx, false))).toBeLessThan(5);
  });

  it("computes deletion finalizers in linear time", () => {
    const make = (count: number) => ({ finalizers: list(count, (i) => `a.com/f${i}`) });
    expect(readGrowthFactor(make, (metadata) => deletionFinalizers({}, metadata, {}))).toBeLessThan(5);
  });

  it.each([
    ["existing items", (n: number) => withContainers(list(n, container))],
    ["new items", (n: number) => withContainers(list(n, (i) => container(-1 - i)))],
    [
      "reordered items",
      (n: number) =>
        withContainers(list(n, container), { "$setElementOrder/containers": list(n, (i) => ({ name: `c${i}` })) }),
    ],
    ["deleted items", (n: number) => withContainers(list(n, (i) => ({ name: `c${i}`, $patch: "delete" })))],
  ])("applies a strategic merge patch of %s in linear time", (_name, patchOf) => {
    const make = (count: number) => [withContainers(list(count + 1, container)), patchOf(count)] as const;
    expect(
      readGrowthFactor(make, ([object, patch]) => applyStrategicMergePatch(deployment, object, patch)),
    ).toBeLessThan(5);
  });

  it("merges long scalar lists without duplicates", () => {
    const make = () => ({ metadata: { finalizers: list(50_000, String) } });
    expect(applyStrategicMergePatch(deployment, make(), make()).metadata.finalizers).toHaveLength(50_000);
  });
});
