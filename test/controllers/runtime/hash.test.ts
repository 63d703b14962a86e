import { describe, expect, it } from "vitest";
import { canonicalJson, fnv1, fnv1a } from "../../../controllers/runtime/hash.js";
import { safeEncode } from "../../../controllers/runtime/safe-encode.js";

describe("controller runtime: names and hashes", () => {
  it("hashes as Go's FNV does", () => {
    expect(fnv1("")).toBe(2166136261);
    expect(fnv1("foobar")).toBe(0x31f0b262);
    expect(fnv1a("foobar")).toBe(0xbf9cf968);
  });
  it("encodes in the safe alphabet", () => {
    expect(safeEncode("0123456789")).toBe("456789bcdf");
  });
  it("prints JSON as Go prints a map", () => {
    expect(canonicalJson({ b: [1, "<&>"], a: { z: null, y: undefined, x: true } })).toBe(
      '{"a":{"x":true,"z":null},"b":[1,"\\u003c\\u0026\\u003e"]}',
    );
  });
});
