import { describe, expect, it } from "vitest";
import {
  hasRules,
  ruleErrors,
  validateDefault,
  validateRules,
} from "../../../../api/kinds/apiextensions/rules/index.js";
import { toStructural } from "../../../../api/kinds/apiextensions/structural.js";
import type { JSONSchemaProps, ValidationRule } from "../../../../api/kinds/schema/api/apiextensions.v1.js";

const TEXT: JSONSchemaProps = { type: "string" };
const INTEGER: JSONSchemaProps = { type: "integer" };
const object = (properties: Record<string, JSONSchemaProps>, more: Partial<JSONSchemaProps> = {}): JSONSchemaProps => ({
  type: "object",
  properties,
  ...more,
});
const list = (items: JSONSchemaProps, more: Partial<JSONSchemaProps> = {}): JSONSchemaProps => ({
  type: "array",
  items,
  ...more,
});
const map = (values: JSONSchemaProps, more: Partial<JSONSchemaProps> = {}): JSONSchemaProps => ({
  type: "object",
  additionalProperties: values,
  ...more,
});
/** A schema with rules, each an expression or a whole one. */
const ruled = (schema: JSONSchemaProps, ...rules: (string | ValidationRule)[]): JSONSchemaProps => ({
  ...schema,
  "x-kubernetes-validations": rules.map((rule) => (typeof rule === "string" ? { rule } : rule)),
});
const named = { "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": ["name"] };

const errorTexts = (errors: readonly { field: string; message: string }[]): string[] =>
  errors.map(({ field, message }) => `${field}: ${message}`);

/** A title, the schema of a field `x`, its new and old values, and the expected errors. */
type Row = readonly [what: string, schema: JSONSchemaProps, value: unknown, old: unknown, findings: readonly string[]];

const ROWS: readonly Row[] = [
  ["accepts a value that satisfies the rule", ruled(INTEGER, "self > 0"), 1, undefined, []],
  [
    "includes a scalar value in the error",
    ruled(INTEGER, "self > 0"),
    -1,
    undefined,
    ["x: Invalid value: -1: failed rule: self > 0"],
  ],
  [
    "omits an object value from the error",
    ruled(object({ a: INTEGER }), { rule: "self.a > 0", message: " no " }),
    { a: 0 },
    undefined,
    ["x: Invalid value: no"],
  ],
  ["skips null values", ruled({ ...INTEGER, nullable: true }, "self > 0"), null, undefined, []],
  [
    "treats a null field as absent",
    ruled(object({ a: { ...TEXT, nullable: true } }), "!has(self.a)"),
    { a: null },
    undefined,
    [],
  ],
  [
    "types a whole number field as double",
    ruled(object({ a: { type: "number" } }), "self.a == 2.0 && type(self.a) == double"),
    { a: 2 },
    undefined,
    [],
  ],
  [
    "converts the duration, date and byte formats",
    ruled(
      object({
        d: { ...TEXT, format: "duration" },
        t: { ...TEXT, format: "date-time" },
        day: { ...TEXT, format: "date" },
        b: { ...TEXT, format: "byte" },
      }),
      "self.d > duration('1m') && self.t.getFullYear() == 2026 && self.day < self.t && self.b == b'hi'",
    ),
    { d: "2 min", t: "2026-12-19T21:00:00Z", day: "2026-12-19", b: "aGk=" },
    undefined,
    [],
  ],
  [
    "escapes special property names",
    ruled(
      object({ "a-b": INTEGER, namespace: TEXT, a__b: TEXT }),
      "self.a__dash__b == 1 && self.namespace == 'n' && self.__namespace__ == 'n' && self.a__underscores__b == 'u'",
    ),
    { "a-b": 1, namespace: "n", a__b: "u" },
    undefined,
    [],
  ],
  [
    "uses the escaped name for a missing field",
    ruled(object({ "a-b": INTEGER }), "self.a__dash__b == 1"),
    {},
    undefined,
    ['x: Invalid value: "object": no such key: a__dash__b evaluating rule: self.a__dash__b == 1'],
  ],
  [
    "supports int-or-string",
    ruled(
      object({ port: { "x-kubernetes-int-or-string": true } }),
      "type(self.port) == int ? self.port > 0 : self.port.endsWith('%')",
    ),
    { port: "5%" },
    undefined,
    [],
  ],
  [
    "reports a runtime type error",
    ruled(object({ port: { "x-kubernetes-int-or-string": true } }), "self.port > 0"),
    { port: "a" },
    undefined,
    [
      "x: Invalid value: \"object\": 'no such overload': call arguments did not match a supported operator, function or macro signature for rule: self.port > 0",
    ],
  ],
  [
    "reports a missing field",
    ruled(object({ a: INTEGER }), "self.a > 0"),
    {},
    undefined,
    ['x: Invalid value: "object": no such key: a evaluating rule: self.a > 0'],
  ],
  [
    "validates array items",
    list(ruled(TEXT, "self != 'b'")),
    ["a", "b"],
    undefined,
    ["x[1]: Invalid value: \"b\": failed rule: self != 'b'"],
  ],
  [
    "validates map values",
    map(ruled(TEXT, "self != 'b'")),
    { k: "b" },
    undefined,
    ["x[k]: Invalid value: \"b\": failed rule: self != 'b'"],
  ],
  [
    "applies reason and fieldPath",
    ruled(object({ a: map(TEXT) }), {
      rule: "false",
      fieldPath: ".a['k']",
      reason: "FieldValueRequired",
      message: "needed",
    }),
    {},
    undefined,
    ["x.a[k]: Required value: needed"],
  ],
  [
    "supports the reason FieldValueDuplicate",
    ruled(INTEGER, { rule: "false", reason: "FieldValueDuplicate" }),
    1,
    undefined,
    ["x: Duplicate value: 1"],
  ],
  [
    "prefers messageExpression to message",
    ruled(INTEGER, { rule: "self > 5", message: "too small", messageExpression: "string(self) + ' is too small'" }),
    1,
    undefined,
    ["x: Invalid value: 1: 1 is too small"],
  ],
  [
    "falls back to message if messageExpression fails or is blank",
    ruled(
      object({ a: TEXT }),
      { rule: "false", message: "one", messageExpression: "self.a" },
      { rule: "false", message: "two", messageExpression: "' '" },
    ),
    {},
    undefined,
    ["x: Invalid value: one", "x: Invalid value: two"],
  ],
  ["skips transition rules on create", ruled(INTEGER, "self == oldSelf"), 2, undefined, []],
  [
    "evaluates transition rules on update",
    ruled(INTEGER, { rule: "self >= oldSelf", message: "only up" }),
    2,
    3,
    ["x: Invalid value: 2: only up"],
  ],
  [
    "evaluates optionalOldSelf rules on create",
    ruled(INTEGER, { rule: "oldSelf.hasValue() || self == 0", optionalOldSelf: true, message: "begin at 0" }),
    2,
    undefined,
    ["x: Invalid value: 2: begin at 0"],
  ],
  [
    "compares sets regardless of order",
    ruled(list(TEXT, { "x-kubernetes-list-type": "set" }), "self == oldSelf"),
    ["a", "b"],
    ["b", "a"],
    [],
  ],
  [
    "compares atomic lists in order",
    ruled(list(TEXT), { rule: "self == oldSelf", message: "no" }),
    ["a", "b"],
    ["b", "a"],
    ["x: Invalid value: no"],
  ],
  [
    "correlates map list items by key",
    list(ruled(object({ name: TEXT, n: INTEGER }), { rule: "self.n >= oldSelf.n", message: "only up" }), named),
    [
      { name: "new", n: 0 },
      { name: "b", n: 1 },
      { name: "a", n: 1 },
    ],
    [
      { name: "a", n: 1 },
      { name: "b", n: 2 },
    ],
    ["x[1]: Invalid value: only up"],
  ],
  ["ratchets an unchanged invalid value", ruled(INTEGER, "self > 0"), -1, -1, []],
  [
    "ratchets an unchanged field in a changed object",
    object({ a: ruled(INTEGER, "self > 0"), b: INTEGER }),
    { a: -1, b: 1 },
    { a: -1, b: 2 },
    [],
  ],
];

describe("CEL validation of custom resources", () => {
  it.each(ROWS)("%s", (_, schema, value, old, findings) => {
    const root = toStructural(object({ x: schema }));
    const judged = validateRules(root, { x: value }, old === undefined ? undefined : { x: old });
    expect(errorTexts(judged.errors)).toEqual(findings);
  });

  it("exposes kind and name at the root, and returns ratcheted errors as warnings", () => {
    const root = toStructural(
      ruled(
        object({ spec: ruled(object({ a: INTEGER }), "self.a > 0") }),
        "self.metadata.name.startsWith(self.kind.lowerAscii())",
      ),
    );
    const bad = { apiVersion: "a/v1", kind: "A", metadata: { name: "b" }, spec: { a: 0 } };
    expect(errorTexts(validateRules(root, bad).errors)).toEqual([
      "<nil>: Invalid value: failed rule: self.metadata.name.startsWith(self.kind.lowerAscii())",
      "spec: Invalid value: failed rule: self.a > 0",
    ]);
    expect(validateRules(root, { ...bad, metadata: { name: "a" } }, bad)).toMatchObject({
      errors: [],
      warnings: ["spec: Invalid value: failed rule: self.a > 0"],
    });
  });

  it("validates a default both with and without oldSelf", () => {
    const findings = (rule: ValidationRule): string[] =>
      errorTexts(validateDefault(toStructural(ruled(INTEGER, rule)), 1));
    expect(findings({ rule: "self > 0" })).toEqual([]);
    expect(findings({ rule: "self > oldSelf", message: "only up" })).toEqual(["<nil>: Invalid value: 1: only up"]);
    expect(findings({ rule: "oldSelf.hasValue()", optionalOldSelf: true, message: "never new" })).toEqual([
      "<nil>: Invalid value: 1: never new",
    ]);
  });

  it("stops when the cost budget is exhausted", () => {
    const root = toStructural(object({ x: list(ruled(TEXT, "self.size() > 0")) }));
    const judged = validateRules(root, { x: ["a", "b", "c"] }, undefined, 5);
    expect(errorTexts(judged.errors)).toEqual([
      'x[1]: Invalid value: "string": validation failed due to running out of cost budget, no further validation rules will be run',
    ]);
    expect(judged.budget).toBe(-1);
    expect(hasRules(root)).toBe(true);
    expect(hasRules(toStructural(object({ x: TEXT })))).toBe(false);
  });
});

const SHOWN = '"Message":"","MessageExpression":"","Reason":null,"FieldPath":"","OptionalOldSelf":null}';
const HINT =
  "(try simplifying the rule, or adding maxItems, maxProperties, and maxLength where arrays, maps, and strings are declared)";

/** The schema of a field `x`, and the findings below `at`. */
const DEFINITIONS: readonly (readonly [what: string, schema: JSONSchemaProps, findings: readonly string[]])[] = [
  ["accepts a valid rule", ruled(object({ a: INTEGER }), "self.a > 0"), []],
  [
    "rejects a rule that does not compile",
    ruled(object({ a: INTEGER }), "self.b"),
    [
      `.x-kubernetes-validations[0].rule: Invalid value: {"Rule":"self.b",${SHOWN}: compilation failed: ERROR: <input>:1:5: undefined field 'b'\n | self.b\n | ....^`,
    ],
  ],
  [
    "rejects a non-boolean rule",
    ruled(INTEGER, "self"),
    [
      `.x-kubernetes-validations[0].rule: Invalid value: {"Rule":"self",${SHOWN}: cel expression must evaluate to a bool`,
    ],
  ],
  [
    "rejects a rule above the estimated cost limit",
    ruled(list(TEXT), "self.all(a, self.all(b, a != b))"),
    [
      `.x-kubernetes-validations[0].rule: Forbidden: estimated rule cost exceeds budget by factor of more than 100x ${HINT}`,
    ],
  ],
  [
    "accepts a quadratic rule on bounded data",
    ruled(list({ ...TEXT, maxLength: 10 }, { maxItems: 20 }), "self.all(a, self.all(b, a != b))"),
    [],
  ],
  [
    "rejects a cheap rule in unbounded nested lists",
    list(list(ruled({ ...TEXT, maxLength: 500 }, "self.contains('a')"))),
    [
      `.items.items.x-kubernetes-validations[0].rule: Forbidden: estimated rule cost exceeds budget by factor of 21.1x ${HINT}`,
    ],
  ],
  [
    "rejects oldSelf in an uncorrelatable list",
    list(ruled(INTEGER, "self == oldSelf"), { maxItems: 5 }),
    [
      '.items.x-kubernetes-validations[0].rule: Invalid value: "self == oldSelf": oldSelf cannot be used on the uncorrelatable portion of the schema within x',
    ],
  ],
  [
    "rejects optionalOldSelf without oldSelf",
    ruled(INTEGER, { rule: "self > 0", optionalOldSelf: true }),
    [
      ".x-kubernetes-validations[0].optionalOldSelf: Invalid value: true: may not be set if oldSelf is not used in rule",
    ],
  ],
];

describe("validation of a CRD's CEL rules", () => {
  it.each(DEFINITIONS)("%s", (_, schema, findings) => {
    const at = "spec.properties[x]";
    const found = errorTexts(ruleErrors(toStructural(object({ x: schema })), "spec")).filter(
      (text) => !text.includes("entire OpenAPIv3 schema"),
    );
    expect(found.map((text) => text.replace(at, "").replace(at, "x"))).toEqual(findings);
  });

  it("limits the total estimated cost of all rules", () => {
    const costly = ruled(
      list({ ...TEXT, maxLength: 100 }, { maxItems: 1000 }),
      "self.all(a, self.exists(b, a + b == ''))",
    );
    const found = errorTexts(
      ruleErrors(
        toStructural(object(Object.fromEntries(Array.from({ length: 20 }, (_, i) => [`f${i}`, costly])))),
        "spec",
        { skipExpressionCostLimit: true },
      ),
    );
    expect(found).toHaveLength(5);
    expect(found[0]).toMatch(
      /^spec\.properties\[f\d+\]\S+: Forbidden: contributed to estimated rule cost total exceeding cost limit for entire OpenAPIv3 schema$/,
    );
    expect(found[4]).toMatch(
      /^spec: Forbidden: x-kubernetes-validations estimated rule cost total for entire OpenAPIv3 schema exceeds budget by factor of /,
    );
  });

  it("skips a schema node that has other errors", () => {
    const root = toStructural(object({ x: ruled(INTEGER, "self.a") }));
    expect(
      ruleErrors(root, "spec", {
        schemaErrors: [{ type: "FieldValueInvalid", field: "spec.properties[x].type", message: "" }],
      }),
    ).toEqual([]);
  });
});
