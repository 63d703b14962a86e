import { describe, expect, it } from "vitest";
import { runtimeClass } from "../../../../api/kinds/node/runtimeclass/index.js";
import { createErrors, defaultedObject, tableCells, updateErrors } from "../support.js";

describe("RuntimeClass", () => {
  it.each<[string, object, string[]]>([
    ["accepts a valid handler", { handler: "runc" }, []],
    ["requires a handler", {}, ["handler: Required value"]],
    ["rejects a handler with dots", { handler: "a.b" }, ['handler: Invalid value: "a.b": must not contain dots']],
    [
      "rejects a negative overhead",
      { handler: "h", overhead: { podFixed: { cpu: "-1" } } },
      ['overhead.limits[cpu]: Invalid value: "-1": must be greater than or equal to 0'],
    ],
    [
      "rejects duplicate tolerations",
      {
        handler: "h",
        scheduling: {
          tolerations: [
            { key: "a", operator: "Exists" },
            { key: "a", operator: "Exists", effect: "NoExecute" },
            { key: "a", operator: "Exists" },
          ],
        },
      },
      [
        'scheduling.tolerations[2]: Duplicate value: {"Key":"a","Operator":"Exists","Value":"","Effect":"","TolerationSeconds":null}',
      ],
    ],
    [
      "rejects tolerations that differ only in seconds",
      {
        handler: "h",
        scheduling: {
          tolerations: [
            { key: "a", operator: "Exists", effect: "NoExecute", tolerationSeconds: 1 },
            { key: "a", operator: "Exists", effect: "NoExecute", tolerationSeconds: 2 },
          ],
        },
      },
      [
        'scheduling.tolerations[1]: Duplicate value: {"Key":"a","Operator":"Exists","Value":"","Effect":"NoExecute","TolerationSeconds":2}',
      ],
    ],
  ])("%s", (_, fields, expected) => {
    expect(createErrors(runtimeClass, fields as never)).toEqual(expected);
  });

  it("rejects a change of handler, and warns about deprecated node labels", () => {
    expect(updateErrors(runtimeClass, { handler: "a" }, { handler: "b" })).toEqual([
      'handler: Invalid value: "b": field is immutable',
    ]);
    const object = defaultedObject(runtimeClass, {
      handler: "a",
      scheduling: { nodeSelector: { "beta.kubernetes.io/os": "x" } },
    });
    expect(runtimeClass.warnings?.(object)).toEqual([
      'scheduling.nodeSelector: deprecated since v1.14; use "kubernetes.io/os" instead',
    ]);
    expect(tableCells(runtimeClass, { handler: "a" })).toEqual(["x", "a", "4m"]);
  });
});
