import { describe, expect, it } from "vitest";
import { RawJson } from "../../../api/machinery/exact.js";
import { shareEqualSubtrees } from "../../../server/objects/structural-sharing.js";

/** A pod of a set, as it is parsed. */
const pod = (i: number) => ({
  metadata: { name: `web-${i}`, labels: { app: "web" } },
  spec: {
    volumes: [
      {
        name: `token-${i}`,
        projected: { sources: [{ serviceAccountToken: { expirationSeconds: 3607, path: "token" } }] },
      },
    ],
    tolerations: [{ key: "a", operator: "Exists" }],
  },
});

describe("shareParts", () => {
  it("shares equal subtrees without changing either object's value", () => {
    const [first, second] = [pod(0), pod(1)];
    shareEqualSubtrees(second, first);
    expect([first, second]).toEqual([pod(0), pod(1)]);
    expect(second.metadata.labels).toBe(first.metadata.labels);
    expect(second.spec.tolerations).toBe(first.spec.tolerations);
    expect(second.spec.volumes[0].projected).toBe(first.spec.volumes[0].projected);
    expect(second.spec).not.toBe(first.spec);
  });

  it.each([
    ["a number and a numeric string", { a: 1 }, { a: "1" }],
    ["a list and a map", { a: ["x"] }, { a: { 0: "x" } }],
    ["maps with different key order", { a: { b: 1, c: 2 } }, { a: { c: 2, b: 1 } }],
    ["a map and a similar-looking string", { a: { b: "c" } }, { a: 'b"1' }],
    ["null and undefined", { a: { b: null } }, { a: { b: undefined } }],
    ["an empty list and an empty map", { a: [] }, { a: {} }],
    ["RawText values", { a: new RawJson("{}") }, { a: new RawJson("{}") }],
  ])("does not merge %s", (_, first: { a: unknown }, other: { a: unknown }) => {
    const [a, b] = [first.a, other.a];
    expect(shareEqualSubtrees(other, first)).toBe(false);
    expect(first.a).toBe(a);
    expect(other.a).toBe(b);
    expect(other).not.toBe(first);
  });

  it("leaves frozen objects unchanged", () => {
    const frozen = Object.freeze({ a: { b: 1 } });
    const own = frozen.a;
    shareEqualSubtrees({ c: frozen }, { c: { a: { b: 1 }, d: 2 } });
    expect(frozen.a).toBe(own);
    expect(frozen).toEqual({ a: { b: 1 } });
  });
});
