import { describe, expect, it } from "vitest";
import type { KubeObject } from "../../../../api/kinds/object.js";
import { builtInSchema, type CustomSchema } from "../../../../api/kinds/schema/schema.js";
import { apply } from "../../../../server/pipeline/patch/apply/apply.js";
import { getMergeType } from "../../../../server/pipeline/patch/apply/from-schema.js";
import { mergeConfiguration } from "../../../../server/pipeline/patch/apply/merge-configuration.js";
import { applyOperations } from "../../../../server/pipeline/patch/json-patch.js";
import { applyStrategicMergePatch } from "../../../../server/pipeline/patch/strategic.js";

const POD = builtInSchema("io.k8s.api.core.v1.Pod");
const withFinalizers = (letters: string) => ({ metadata: { finalizers: [...letters] } });

describe("JSON patch messages", () => {
  it.each<[Record<string, unknown>, string]>([
    [
      { op: "add", path: "/cups/x" },
      "error in add for path: '/cups/x': value was not a proper array index: 'x': strconv.Atoi: parsing \"x\": invalid syntax",
    ],
    [{ op: "remove", path: "/no/x" }, 'remove operation does not apply: doc is missing path: "/no/x": missing value'],
    [
      { op: "replace", path: "/cups/1" },
      "replace operation does not apply: doc is missing key: /cups/1: missing value",
    ],
    [{ op: "replace", path: "" }, "replace operation value must be object or array: %!w(<nil>)"],
    [
      { op: "move", from: "/a~1b" },
      "error in move for path: 'a/b': Unable to remove nonexistent key: a/b: missing value",
    ],
    [
      { op: "move", from: "/cups", path: "/cups/0" },
      "move operation does not apply: doc is missing destination path: /cups/0: missing value",
    ],
    [{ op: "copy" }, "copy operation failed to decode from: operation, missing from field: missing value"],
    [
      { op: "copy", from: "/no", path: "/cups/-3" },
      "error while adding value during copy: Unable to access invalid index: -3: invalid index referenced",
    ],
    [{ op: "test", path: "/cups" }, "testing value /cups failed: test failed"],
    [{}, "Unexpected kind: unknown"],
  ])("rejects %j", (operation, message) => {
    expect(() => applyOperations({ cups: [1] }, [operation])).toThrow(message);
  });
});

describe("$setElementOrder on maps without a merge key", () => {
  it("keeps the live order, even if the items have the empty key", () => {
    const live = { spec: { tolerations: [{ "": 1 }, { "": 2 }] } };
    const spec = { "$setElementOrder/tolerations": [{ "": 2 }, { "": 1 }] };
    expect(applyStrategicMergePatch(POD, live, { spec })).toEqual(live);
  });

  it("blames an item that the directive names before the directive's other entries", () => {
    const item = { key: "tea" };
    const spec = { tolerations: [item], "$setElementOrder/tolerations": ["cup", item] };
    expect(() => applyStrategicMergePatch(POD, { spec: { tolerations: [] } }, { spec })).toThrow(
      "map: map[key:tea] does not contain declared merge key: ",
    );
  });
});

describe("strategic merge of scalar lists", () => {
  const run = (live: string, metadata: object) => applyStrategicMergePatch(POD, withFinalizers(live), { metadata });

  it.each<[string, object, string]>([
    ["abacb", { finalizers: [..."daea"] }, "daebc"],
    ["abc", { "$setElementOrder/finalizers": [..."ca"] }, "bca"],
    ["ab", { "$setElementOrder/finalizers": [], finalizers: [..."xy"] }, "abyx"],
    ["aba", { "$deleteFromPrimitiveList/finalizers": ["b"] }, "aa"],
  ])("patches %s with %j", (live, patch, result) => {
    expect(run(live, patch)).toEqual(withFinalizers(result));
  });

  it.each<[object, string]>([
    [{ "$setElementOrder/finalizers": [] }, "no elements in any of the given slices"],
    [{ $setElementOrder: [] }, "invalid patch format of setElementOrder list"],
    [{ $deleteFromPrimitiveList: [] }, "invalid patch format of primitive list"],
    [{ finalizers: [{}] }, "cannot merge lists without merge key for string"],
    [{ finalizers: [[]] }, "the server rejected our request"],
  ])("rejects %j", (patch, message) => {
    expect(() => run("", patch)).toThrow(message);
  });
});

describe("applied configurations", () => {
  it.each([
    ["abc", "xb", "axbc"],
    ["abcd", "ca", "bcda"],
    ["abac", "axy", "abxcy"],
    ["aab", "b", "aab"],
    ["ab", "", "ab"],
  ])("merges the sets %j and %j into %j", (live, applied, result) => {
    const merged = mergeConfiguration(POD, withFinalizers(live), withFinalizers(applied));
    expect(merged.metadata.finalizers).toEqual([...result]);
  });

  it("prunes only the fields that no manager of any version owns", () => {
    const schema: CustomSchema = { builtIn: false, name: "com.example.v1.Tea", structural: undefined };
    const convert = (object: KubeObject, apiVersion: string) => ({
      type: getMergeType(schema),
      object: { ...object, apiVersion },
    });
    const run = (live: KubeObject | undefined, manager: string, apiVersion: string, spec: object): KubeObject => {
      const patchObject: KubeObject = { apiVersion, kind: "Tea", metadata: { name: "green" }, spec };
      return apply({
        schema,
        live: live && { ...live, apiVersion },
        patchObject,
        manager,
        apiVersion,
        convert,
        nowIso: "2026-01-01T00:00:00Z",
      }).object;
    };
    const first = run(undefined, "ann", "example.com/v1", { milk: 1, sugar: 1, cups: 1 });
    const second = run(first, "bob", "example.com/v2", { milk: 1 });
    expect(run(second, "ann", "example.com/v2", { cups: 2 }).spec).toEqual({ milk: 1, cups: 2 });
  });
});
