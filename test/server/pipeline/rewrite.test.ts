import { describe, expect, it } from "vitest";
import type { KubeObject } from "../../../api/kinds/object.js";
import { encodeAt } from "../../../server/pipeline/objects.js";

const of = (rest: object): KubeObject => ({
  kind: "ConfigMap",
  apiVersion: "v1",
  metadata: { name: "a", uid: "1", labels: { b: "c" } },
  ...rest,
});

describe("the stored bytes of an object", () => {
  it.each([
    ["plain", {}],
    ["with keys that JavaScript would put in front", { data: { b: "1", 10: "2", 9: "3" } }],
    ["with what HTML must not see", { data: { a: "<b> & \u2028" } }],
    ["in other scripts", { data: { ü: "€ 漢字" } }],
    ["with a number beyond 2^53", { spec: { port: 2n ** 60n } }],
  ])("are made again of its parsed form: %s", (_, rest) => {
    const { bytes, memo, form } = encodeAt(of(rest), 5);
    expect(form?.text(memo)).toBe(bytes);
  });
});
