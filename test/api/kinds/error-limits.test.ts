import { describe, expect, it } from "vitest";
import { configMap } from "../../../api/kinds/core/configmap/index.js";
import { DEFAULT_RELEASE } from "../../../api/kinds/releases/index.js";
import { collectErrors, MAX_FIELD_ERRORS } from "../../../api/machinery/field.js";
import { validateCreate } from "../../../server/pipeline/write/strategy.js";
import { defaultedObject } from "./support.js";

const list = <T>(count: number, item: (i: number) => T): T[] => Array.from({ length: count }, (_, i) => item(i));

describe("the list of validation errors", () => {
  it("is limited to 10,000 entries", () => {
    const object = defaultedObject(configMap, {}, { labels: Object.fromEntries(list(12_000, (i) => [`-${i}`, "-"])) });
    const errors = validateCreate(configMap, object, DEFAULT_RELEASE);
    expect(errors).toHaveLength(MAX_FIELD_ERRORS);
    expect(errors[0]?.message).toMatch(/^Invalid value: "-0": name part must consist of/);
  });

  it("is limited in size when each error quotes a long list", () => {
    const ownerReferences = list(4000, (i) => ({
      apiVersion: "v1",
      kind: "Pod",
      name: `p${i}`,
      uid: `u${i}`,
      controller: true,
    }));
    const errors = validateCreate(configMap, defaultedObject(configMap, {}, { ownerReferences }), DEFAULT_RELEASE);
    expect(errors.length).toBeGreaterThan(5);
    expect(errors.length).toBeLessThan(50);
  });

  it("is separate for a nested validation", () => {
    const inner = { found: 0 };
    const errors = collectErrors(() => {
      inner.found = validateCreate(
        configMap,
        defaultedObject(configMap, { data: { "/": "" } }),
        DEFAULT_RELEASE,
      ).length;
      return [];
    });
    expect([inner.found, errors]).toEqual([1, []]);
  });
});
