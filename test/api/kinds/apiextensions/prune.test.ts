import { describe, expect, it } from "vitest";
import { applyDefaults } from "../../../../api/kinds/apiextensions/objects/defaults.js";
import { coerceEmbedded, validateEmbedded } from "../../../../api/kinds/apiextensions/objects/embedded.js";
import type { ReadMetadata } from "../../../../api/kinds/apiextensions/objects/metadata.js";
import { prune } from "../../../../api/kinds/apiextensions/objects/prune.js";
import { toStructural } from "../../../../api/kinds/apiextensions/structural.js";
import type { KubeObject } from "../../../../api/kinds/object.js";
import type { JSONSchemaProps } from "../../../../api/kinds/schema/api/apiextensions.v1.js";

const text = { type: "string" };
const keeping = { type: "object", "x-kubernetes-preserve-unknown-fields": true };
const embedded = { ...keeping, "x-kubernetes-embedded-resource": true };
const object = (properties: Record<string, JSONSchemaProps>, more: JSONSchemaProps = {}): JSONSchemaProps => ({
  type: "object",
  properties,
  ...more,
});
const list = (items: JSONSchemaProps): JSONSchemaProps => ({ type: "array", items });

/** A resource whose spec has the schema. */
const schemaOf = (spec: JSONSchemaProps) => toStructural(object({ spec }));
const thing = (spec: unknown): KubeObject => ({
  apiVersion: "g.io/v1",
  kind: "Thing",
  metadata: { name: "x" },
  spec: structuredClone(spec),
});

describe("custom resource pruning", () => {
  it.each<[string, JSONSchemaProps, unknown, unknown, string[]]>([
    ["drops unknown fields", object({ a: text }), { a: "1", b: "2", aa: { c: 1 } }, { a: "1" }, ["spec.aa", "spec.b"]],
    [
      "drops unknown fields in array items",
      object({ l: list(object({ a: text })) }),
      { l: [{ a: "1" }, { b: 1 }] },
      { l: [{ a: "1" }, {}] },
      ["spec.l[1].b"],
    ],
    [
      "drops unknown fields in map values",
      { type: "object", additionalProperties: object({ a: text }) },
      { x: { a: "1", b: 2 } },
      { x: { a: "1" } },
      ["spec.x.b"],
    ],
    [
      "leaves additionalProperties: false to validation",
      object({ n: { type: "object", additionalProperties: false } }),
      { n: { a: 1 } },
      { n: { a: 1 } },
      [],
    ],
    [
      "keeps fields with preserve-unknown-fields",
      object({ p: keeping }),
      { p: { q: { r: 1 } } },
      { p: { q: { r: 1 } } },
      [],
    ],
    [
      "prunes declared properties below preserve-unknown-fields",
      object({}, { ...keeping, properties: { a: object({ b: text }) } }),
      { x: 1, a: { b: "1", c: 2 } },
      { x: 1, a: { b: "1" } },
      ["spec.a.c"],
    ],
    [
      "keeps kind only in embedded resources",
      object({ e: embedded, f: object({}) }),
      { e: { kind: "X", z: 1 }, f: { kind: "X" } },
      { e: { kind: "X", z: 1 }, f: {} },
      ["spec.f.kind"],
    ],
    [
      "silently drops non-nullable nulls without a default",
      object({ a: text, b: { ...text, nullable: true }, c: { ...text, default: "d" } }),
      { a: null, b: null, c: null },
      { b: null, c: null },
      [],
    ],
  ])("%s", (_, spec, given, kept, unknown) => {
    const object = thing(given);
    expect(prune(object, schemaOf(spec))).toEqual(unknown);
    expect(object).toEqual(thing(kept));
  });

  it("prunes a key named __proto__ like any other", () => {
    const resource = thing(JSON.parse('{"__proto__":{"a":1},"b":1}'));
    resource.spec = JSON.parse('{"__proto__":{"a":1},"b":1}');
    expect(prune(resource, schemaOf(object({ b: { type: "integer" } })))).toEqual(["spec.__proto__"]);
  });
});

describe("custom resource defaulting", () => {
  it.each<[string, JSONSchemaProps, unknown, unknown]>([
    ["sets a missing field", object({ a: { ...text, default: "x" } }), {}, { a: "x" }],
    ["keeps an empty value", object({ a: { ...text, default: "x" } }), { a: "" }, { a: "" }],
    [
      "replaces only non-nullable nulls",
      object({ a: { ...text, default: "x" }, b: { ...text, default: "x", nullable: true } }),
      { a: null, b: null },
      { a: "x", b: null },
    ],
    [
      "applies nested defaults",
      object({ a: object({ b: { ...text, default: "x" } }, { default: {} }) }),
      {},
      { a: { b: "x" } },
    ],
    [
      "applies to array items and map values",
      object({
        l: list(object({ b: { ...text, default: "x" } })),
        m: { type: "object", additionalProperties: { ...text, default: "y" } },
      }),
      { l: [{}], m: { k: null } },
      { l: [{ b: "x" }], m: { k: "y" } },
    ],
    ["does not create missing parents", object({ a: object({ b: { ...text, default: "x" } }) }), {}, {}],
  ])("%s", (_, spec, given, filled) => {
    const object = thing(given);
    applyDefaults(object, schemaOf(spec));
    expect(object).toEqual(thing(filled));
  });

  it("copies default values for each object", () => {
    const schema = schemaOf(
      object({ a: { type: "object", default: { b: 1 }, "x-kubernetes-preserve-unknown-fields": true } }),
    );
    const [first, other] = [thing({}), thing({})];
    for (const object of [first, other]) applyDefaults(object, schema);
    first.spec.a.b = 2;
    expect(other.spec.a.b).toBe(1);
  });
});

describe("embedded resource validation", () => {
  const schema = schemaOf(object({ t: list(embedded) }));
  const read: ReadMetadata = (given, path) => {
    const { odd, ...metadata } = given as { odd?: unknown; name?: string };
    if (typeof metadata.name === "number")
      throw new Error("json: cannot unmarshal number into Go struct field ObjectMeta.name of type string");
    return { metadata, strictErrors: odd === undefined ? [] : [`unknown field "${path}.odd"`] };
  };

  it("drops and reports unknown metadata fields", () => {
    const object = thing({ t: [{ metadata: { name: "a", odd: 1, creationTimestamp: null } }] });
    expect(coerceEmbedded(object, schema, read)).toEqual({ strictErrors: ['unknown field "spec.t[0].metadata.odd"'] });
    expect(object.spec.t).toEqual([{ metadata: { name: "a" } }]);
  });

  it.each([
    ["rejects a numeric kind", { kind: 1 }, "spec.t[0].kind: Invalid value: 1: must be a string"],
    [
      "rejects a numeric metadata.name",
      { metadata: { name: 5 } },
      'spec.t[0].metadata: Invalid value: {"name":5}: json: cannot unmarshal number into Go struct field ObjectMeta.name of type string',
    ],
  ])("%s", (_title, resource, expected) => {
    const { fault } = coerceEmbedded(thing({ t: [resource] }), schema, read);
    expect(`${fault?.field}: ${fault?.message}`).toBe(expected);
  });

  it.each<[string, object, string[]]>([
    ["requires apiVersion and kind", {}, ["spec.t[0].apiVersion: Required value", "spec.t[0].kind: Required value"]],
    [
      "rejects a malformed apiVersion and an empty kind",
      { apiVersion: "a/b/c", kind: "" },
      [
        'spec.t[0].apiVersion: Invalid value: "a/b/c": unexpected GroupVersion string: a/b/c',
        'spec.t[0].kind: Invalid value: "": must not be empty',
      ],
    ],
    ["accepts a resource without a name", { apiVersion: "v1", kind: "Pod", metadata: { labels: { a: "b" } } }, []],
    [
      "rejects a name with a slash",
      { apiVersion: "v1", kind: "Pod", metadata: { name: "a/b" } },
      ["spec.t[0].metadata.name: Invalid value: \"a/b\": may not contain '/'"],
    ],
  ])("%s", (_title, resource, errors) => {
    expect(
      validateEmbedded(thing({ t: [resource] }), schema).map(({ field, message }) => `${field}: ${message}`),
    ).toEqual(errors);
  });
});
