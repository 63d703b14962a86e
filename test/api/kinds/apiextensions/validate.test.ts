import { describe, expect, it } from "vitest";
import { findFormatCheck } from "../../../../api/kinds/apiextensions/objects/openapi/formats.js";
import { validateObject, validateStatusUpdate } from "../../../../api/kinds/apiextensions/objects/validate.js";
import { toStructural } from "../../../../api/kinds/apiextensions/structural.js";
import type { KubeObject } from "../../../../api/kinds/object.js";
import type { JSONSchemaProps } from "../../../../api/kinds/schema/api/apiextensions.v1.js";
import { type FieldError, invalid } from "../../../../api/machinery/field.js";

const schemaOf = (spec: JSONSchemaProps) =>
  toStructural({
    type: "object",
    properties: {
      spec: { type: "object", properties: { x: spec } },
      status: { type: "object", properties: { x: spec } },
    },
  });
const thing = (x: unknown, status?: unknown): KubeObject => ({
  apiVersion: "g.io/v1",
  kind: "Thing",
  metadata: { name: "x" },
  spec: { x },
  ...(status === undefined ? {} : { status: { x: status } }),
});
const texts = (errors: FieldError[]): string[] => errors.map(({ field, message }) => `${field}: ${message}`);

const int = { type: "integer" };
const text = { type: "string" };
const list = (items: JSONSchemaProps, more: JSONSchemaProps = {}): JSONSchemaProps => ({
  type: "array",
  items,
  ...more,
});
const map = (properties: Record<string, JSONSchemaProps>, more: JSONSchemaProps = {}): JSONSchemaProps => ({
  type: "object",
  properties,
  ...more,
});
const set = list(text, { "x-kubernetes-list-type": "set" });
const keyed = list(map({ k: text, v: int }), { "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": ["k"] });

/** The error for a value of the wrong type. */
const type = (at: string, wanted: string, found: string): string =>
  `${at}: Invalid value: "${found}": ${at} in body must be of type ${wanted}: "${found}"`;
const should = (value: string, rule: string): string =>
  `spec.x: Invalid value: ${value}: spec.x in body should ${rule}`;

describe("OpenAPI validation of custom resources", () => {
  it.each<[string, JSONSchemaProps, unknown, string[]]>([
    ["rejects a string for an integer", int, "1", [type("spec.x", "integer", "string")]],
    ["rejects null for an integer", int, null, [type("spec.x", "integer", "null")]],
    ["accepts null for a nullable field", { ...int, nullable: true }, null, []],
    [
      "rejects a fraction for an integer",
      int,
      1.5,
      [
        type("spec.x", "integer", "number"),
        '<nil>: Invalid value: "": Checked value must be of type integer (default format) in spec.x',
      ],
    ],
    [
      "rejects a fraction for an int32",
      { ...int, format: "int32" },
      1.5,
      [
        type("spec.x", "int32", "float64"),
        '<nil>: Invalid value: "": Checked value must be of type integer with format int32 in spec.x',
      ],
    ],
    [
      "rejects an int32 overflow",
      { ...int, format: "int32" },
      2 ** 31,
      ['<nil>: Invalid value: "": Checked value must be of type integer with format int32 in spec.x'],
    ],
    [
      "rejects a boolean for int-or-string",
      { "x-kubernetes-int-or-string": true },
      true,
      [type("spec.x", "integer,string", "boolean")],
    ],
    ["enforces minimum", { ...int, minimum: 2, maximum: 4 }, 1, [should("1", "be greater than or equal to 2")]],
    ["enforces exclusiveMaximum", { ...int, maximum: 4, exclusiveMaximum: true }, 4, [should("4", "be less than 4")]],
    [
      "formats large floats as Go does",
      { type: "number", maximum: 1_000_000 },
      2_000_000.5,
      [should("2.0000005e+06", "be less than or equal to 1e+06")],
    ],
    ["enforces multipleOf", { ...int, multipleOf: 5 }, 7, [should("7", "be a multiple of 5")]],
    [
      "truncates a fractional multipleOf for an integer value",
      { type: "number", multipleOf: 0.5 },
      3,
      ["spec.x: Invalid value: 0: factor MultipleOf declared for spec.x must be positive: 0"],
    ],
    ["counts maxLength in characters", { ...text, maxLength: 1 }, "é", []],
    ["enforces maxLength", { ...text, maxLength: 1 }, "ab", ["spec.x: Too long: may not be more than 1 byte"]],
    [
      "reports minLength before pattern",
      { ...text, minLength: 3, pattern: "^a" },
      "b",
      [should('"b"', "be at least 3 chars long")],
    ],
    ["enforces pattern", { ...text, pattern: "^a+$" }, "b", [should('"b"', "match '^a+$'")]],
    [
      "reports an invalid pattern",
      { ...text, pattern: "(?=a)" },
      "b",
      [
        should(
          '"b"',
          "match '(?=a), but pattern is invalid: error parsing regexp: invalid or unsupported Perl syntax: `(?=`'",
        ),
      ],
    ],
    ["enforces a known format", { ...text, format: "date" }, "today", [type("spec.x", "date", "today")]],
    ["ignores an unknown format", { ...text, format: "unheard-of" }, "today", []],
    [
      "enforces additionalProperties: false",
      { type: "object", additionalProperties: false },
      { a: 1 },
      ['spec.x: Invalid value: "a": spec.x.a in body is a forbidden property'],
    ],
    [
      "enforces enum",
      { ...text, enum: ["a", "b"] },
      "c",
      ['spec.x: Unsupported value: "c": supported values: "a", "b"'],
    ],
    [
      "reports both type and enum errors",
      { ...text, enum: ["a"] },
      1,
      [type("spec.x", "string", "integer"), 'spec.x: Unsupported value: 1: supported values: "a"'],
    ],
    [
      "enforces item types and minItems",
      list(int, { minItems: 3 }),
      [1, "2"],
      [type("spec.x[1]", "integer", "string"), should("2", "have at least 3 items")],
    ],
    ["enforces maxItems", list(int, { maxItems: 1 }), [1, 2], ["spec.x: Too many: 2: must have at most 1 item"]],
    [
      "enforces minProperties and required",
      map({ a: text }, { required: ["a", "b"], minProperties: 3 }),
      { b: 1 },
      [should("1", "have at least 3 properties"), "spec.x.a: Required value"],
    ],
    [
      "validates map values",
      { type: "object", additionalProperties: int },
      { k: "v" },
      [type("spec.x.k", "integer", "string")],
    ],
    [
      "enforces oneOf",
      map({}, { oneOf: [{ required: ["a"] }, { required: ["b"] }], "x-kubernetes-preserve-unknown-fields": true }),
      { a: 1, b: 1 },
      ['<nil>: Invalid value: "": "spec.x" must validate one and only one schema (oneOf). Found 2 valid alternatives'],
    ],
    [
      "enforces anyOf",
      map({}, { anyOf: [{ required: ["a"] }, { required: ["b"] }] }),
      {},
      ['<nil>: Invalid value: "": "spec.x" must validate at least one schema (anyOf)', "spec.x.a: Required value"],
    ],
    [
      "enforces allOf",
      { ...text, allOf: [{ minLength: 2 }, { maxLength: 5 }] },
      "a",
      [
        should('"a"', "be at least 2 chars long"),
        '<nil>: Invalid value: "": "spec.x" must validate all the schemas (allOf)',
      ],
    ],
    [
      "enforces not",
      { ...text, not: { enum: ["a"] } },
      "a",
      ['<nil>: Invalid value: "": "spec.x" must not validate the schema (not)'],
    ],
    ["rejects duplicates in a set", set, ["a", "b", "a", "a"], ['spec.x[2]: Duplicate value: "a"']],
    [
      "rejects duplicate keys in a map list",
      keyed,
      [
        { k: "a", v: 1 },
        { v: 1, k: "a" },
      ],
      ['spec.x[1]: Duplicate value: {"k":"a"}'],
    ],
  ])("%s", (_title, schema, value, errors) => {
    expect(texts(validateObject({ schema: schemaOf(schema) }, thing(value)))).toEqual(errors);
  });

  it("avoids catastrophic backtracking in patterns", () => {
    const schema = schemaOf({ ...text, pattern: "^(a+)+$" });
    expect(validateObject({ schema }, thing(`${"a".repeat(50_000)}!`))).toHaveLength(1);
  });

  it.each<[string, JSONSchemaProps]>([
    ["of the wrong type", list(text)],
    ["given twice", { type: "array", "x-kubernetes-list-type": "set", items: int }],
  ])("reports at most 10,000 items %s", (_, schema) => {
    const items = Array.from({ length: 200_000 }, (_, i) => i >> 1);
    expect(validateObject({ schema: schemaOf(schema) }, thing(items))).toHaveLength(10_000);
  });

  it("skips CEL rules after a type error, but not after a range error", () => {
    const validateRules = (): FieldError[] => [invalid("spec", "object", "no")];
    const judge = (schema: JSONSchemaProps, value: unknown): string[] =>
      texts(validateObject({ schema: schemaOf(schema), validateRules }, thing(value)));
    expect(judge({ ...int, minimum: 2 }, 1)).toEqual([
      should("1", "be greater than or equal to 2"),
      'spec: Invalid value: "object": no',
    ]);
    expect(judge(int, "1")[1]).toBe(
      "<nil>: Invalid value: null: some validation rules were not checked because the object was invalid; correct the existing errors to complete validation",
    );
  });

  it.each<[string, unknown, string[]]>([
    ["rejects negative replicas for /scale", -1, [".spec.x: Invalid value: -1: should be a non-negative integer"]],
    [
      "rejects a string as replicas for /scale",
      "a",
      [".spec.x: Invalid value: 0: .spec.x accessor error: a is of the type string, expected int64"],
    ],
    [
      "rejects an object as replicas for /scale",
      { a: 1 },
      [
        ".spec.x: Invalid value: 0: .spec.x accessor error: map[a:1] is of the type map[string]interface {}, expected int64",
      ],
    ],
    ["accepts missing replicas for /scale", undefined, []],
  ])("%s", (_title, replicas, errors) => {
    const scale = { specReplicasPath: ".spec.x", statusReplicasPath: ".status.replicas" };
    expect(
      texts(
        validateObject({ schema: schemaOf({ "x-kubernetes-preserve-unknown-fields": true }), scale }, thing(replicas)),
      ),
    ).toEqual(errors);
  });
});

describe("validation ratcheting", () => {
  const short = map({ a: { ...text, maxLength: 1 }, b: text });
  it.each<[string, JSONSchemaProps, unknown, unknown, number]>([
    [
      "allows an unchanged invalid field when a sibling changes",
      short,
      { a: "long", b: "1" },
      { a: "long", b: "2" },
      0,
    ],
    ["rejects a changed invalid field", short, { a: "long" }, { a: "longer" }, 1],
    [
      "correlates map list items by key",
      list(short, { "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": ["b"] }),
      [{ a: "long", b: "1" }],
      [
        { a: "", b: "0" },
        { a: "long", b: "1" },
      ],
      0,
    ],
    [
      "does not correlate items of a changed atomic list",
      list(short),
      [{ a: "long", b: "1" }],
      [
        { a: "", b: "0" },
        { a: "long", b: "1" },
      ],
      1,
    ],
    ["allows an unchanged atomic list", list(short), [{ a: "long", b: "1" }], [{ a: "long", b: "1" }], 0],
    ["allows existing duplicates in a set", set, ["a", "a"], ["a", "a", "b"], 0],
    [
      "rejects a changed field that violates allOf",
      map({ a: { ...text, allOf: [{ maxLength: 1 }] } }),
      { a: "long" },
      { a: "longer" },
      2,
    ],
  ])("%s", (_, schema, old, now, errors) => {
    const rules = { schema: schemaOf(schema) };
    expect(validateObject(rules, thing(now), [], thing(old))).toHaveLength(errors);
    expect(validateStatusUpdate(rules, thing(1, now), thing(1, old))).toHaveLength(errors);
  });

  it("prefixes status errors with 'status' only in the field path", () => {
    const errors = validateStatusUpdate({ schema: schemaOf(int) }, thing(1, "a"), thing(1, 1));
    expect(texts(errors)).toEqual(['status.x: Invalid value: "string": x in body must be of type integer: "string"']);
  });
});

describe("string format validation", () => {
  it.each<[string, string[], string[]]>([
    ["date", ["2024-02-29"], ["2023-02-29", "2024-2-1", ""]],
    [
      "date-time",
      ["2024-02-29T10:00:00Z", "2024-02-29t10:00:00.5+01:00"],
      ["2024-02-29", "2024-02-29T24:00:00Z", "2024-02-29 10:00:00Z"],
    ],
    ["duration", ["1h30m", "0", "40 ms", "3 days", "1.5s"], ["", "1", "1 year", "h"]],
    ["email", ["a@b", "A B <a.b@c.d>", '"a b"@c', "a@[1.2.3.4]"], ["a", "a@", "a..b@c", "<a@b", "a@[1.2]"]],
    ["hostname", ["a", "a-b.example.com", "1.example.com"], ["", "-a", "a_b", "a.b", `${"a".repeat(64)}.com`]],
    ["ipv4", ["1.2.3.4", "01.2.3.4"], ["1.2.3", "::1", "1.2.3.256"]],
    ["ipv6", ["::1", "::ffff:1.2.3.4"], ["1.2.3.4", "::g"]],
    ["cidr", ["10.0.0.0/8", "::/0"], ["10.0.0.0", "10.0.0.0/33"]],
    ["mac", ["02:42:ac:12:00:07", "6A-1F-90-C3-7B-E4", "0a58.0af4.0109"], ["02:42:ac:12:00", "02:42:ac:12:00-07", "x"]],
    [
      "uri",
      ["http://a/b?c#d", "/a", "mailto:x", "*", "http://[::1]:80"],
      ["", "a", "http://a b", "//%zz", "http://[1.2.3.4]"],
    ],
    ["uuid", ["12345678-1234-1234-1234-1234567890AB", "12345678123412341234123456789012"], ["12345678-1234"]],
    ["byte", ["YQ==", "YWJj"], ["", "YQ", "Y Q="]],
    ["isbn", ["3948206171", "979-11-5820-463-1"], ["9348206171"]],
    ["creditcard", ["4111 1111 1111 1111"], ["4111 1111 1111 1112"]],
    ["rgbcolor", ["rgb(0, 255,1)"], ["rgb(0,256,1)"]],
    ["k8s-short-name", ["a-b"], ["A", "a.b", "-a"]],
    ["k8s-long-name", ["a-b.c"], ["a..b"]],
  ])("distinguishes valid from invalid %s values", (format, good, bad) => {
    const test = findFormatCheck(format) as (text: string) => boolean;
    expect([good.filter((value) => !test(value)), bad.filter(test)]).toEqual([[], []]);
  });
});
