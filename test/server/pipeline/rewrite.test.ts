import { describe, expect, it } from "vitest";
import type { KubeObject } from "../../../api/kinds/object.js";
import { encodeAtRevision } from "../../../server/objects/entries.js";

const of = (rest: object): KubeObject => ({
  kind: "ConfigMap",
  apiVersion: "v1",
  metadata: { name: "a", uid: "1", labels: { b: "c" } },
  ...rest,
});

describe("the stored bytes of an object", () => {
  it.each([
    ["only metadata", {}],
    ["numeric keys", { data: { b: "1", 10: "2", 9: "3" } }],
    ["HTML characters", { data: { a: "<b> & \u2028" } }],
    ["non-ASCII text", { data: { ü: "€ 漢字" } }],
    ["an integer beyond 2^53", { spec: { port: 2n ** 60n } }],
  ])("can be reproduced from a parsed object with %s", (_, rest) => {
    const { bytes, memo, memoFormat: form } = encodeAtRevision(of(rest), 5);
    expect(form?.serialize(memo)).toBe(bytes);
  });
});
