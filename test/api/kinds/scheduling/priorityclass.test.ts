import { describe, expect, it } from "vitest";
import { priorityClass, SYSTEM_PRIORITY_CLASSES } from "../../../../api/kinds/scheduling/priorityclass/index.js";
import { createErrors, defaultedObject, tableCells, updateErrors } from "../support.js";

const RESERVED =
  "metadata.name: Forbidden: priority class names with 'system-' prefix are reserved for system use only. error: ";

describe("PriorityClass", () => {
  it.each<[string, object, string, string[]]>([
    ["accepts a negative value", { value: -5 }, "x", []],
    ["accepts the maximum user priority", { value: 1_000_000_000 }, "x", []],
    [
      "rejects a value above the maximum",
      { value: 1_000_000_001 },
      "x",
      ["value: Forbidden: maximum allowed value of a user defined priority is 1000000000"],
    ],
    [
      "rejects an unknown preemptionPolicy",
      { preemptionPolicy: "Maybe" },
      "x",
      ['preemptionPolicy: Unsupported value: "Maybe": supported values: "PreemptLowerPriority", "Never"'],
    ],
    ["rejects an empty preemptionPolicy", { preemptionPolicy: "" }, "x", ["preemptionPolicy: Required value"]],
    [
      "rejects an unknown system- name",
      { value: 1 },
      "system-x",
      [`${RESERVED}system-x is not a known system priority class`],
    ],
    ["accepts a known system class", { value: 2_000_000_000 }, "system-cluster-critical", []],
    [
      "rejects a system class with another value",
      { value: 5 },
      "system-node-critical",
      [`${RESERVED}value of system-node-critical PriorityClass must be 2000001000`],
    ],
    [
      "rejects a system class as globalDefault",
      { value: 2_000_001_000, globalDefault: true },
      "system-node-critical",
      [`${RESERVED}globalDefault of system-node-critical PriorityClass must be false`],
    ],
  ])("%s", (_, fields, name, expected) => {
    expect(createErrors(priorityClass, fields as never, { name })).toEqual(expected);
  });

  it("allows changing globalDefault, but not value or preemptionPolicy", () => {
    expect(updateErrors(priorityClass, { value: 1 }, { value: 1, globalDefault: true, description: "d" })).toEqual([]);
    expect(updateErrors(priorityClass, { value: 1 }, { value: 2, preemptionPolicy: "Never" })).toEqual([
      "value: Forbidden: may not be changed in an update.",
      'preemptionPolicy: Invalid value: "Never": field is immutable',
    ]);
  });

  it("accepts the built-in classes, defaults preemptionPolicy and prints its columns", () => {
    for (const { name, ...fields } of SYSTEM_PRIORITY_CLASSES)
      expect(createErrors(priorityClass, fields, { name })).toEqual([]);
    expect(defaultedObject(priorityClass, {}).preemptionPolicy).toBe("PreemptLowerPriority");
    expect(tableCells(priorityClass, { value: 7, globalDefault: true })).toEqual([
      "x",
      7,
      true,
      "4m",
      "PreemptLowerPriority",
    ]);
  });
});
