import { describe, expect, it } from "vitest";
import { nestedNumber } from "../../../../api/kinds/apiextensions/objects/scale.js";
import { unescapeName } from "../../../../api/kinds/apiextensions/rules/escape.js";

describe("fields of custom resources", () => {
  it.each([
    ["tls__dot__crt", "tls.crt"],
    ["__loop__", "loop"],
    ["main__loop__", undefined],
    ["host__colon__port", undefined],
    ["half__open", "half__open"],
  ])("unescapes %s", (name, expected) => expect(unescapeName(name)).toBe(expected));

  it.each([
    [{ size: 4 }, { value: 4 }],
    [{}, { value: undefined }],
    [null, { value: undefined }],
    [{ size: "big" }, { fault: ".spec.size accessor error: big is of the type string, expected int64" }],
    ["big", { fault: ".spec.size accessor error: big is of the type string, expected map[string]interface{}" }],
  ])("reads the replicas from %j", (spec, expected) => expect(nestedNumber({ spec }, ".spec.size")).toEqual(expected));
});
