import { describe, expect, it } from "vitest";
import { structuralOf } from "../../../api/kinds/apiextensions/structural.js";
import type { CustomSchema } from "../../../api/kinds/schema/schema.js";
import { canonical } from "../../../server/codec/canonical.js";
import { withSortedKeys } from "../../../server/codec/custom.js";
import { decodeJson, decodeValue } from "../../../server/codec/decode.js";
import { mapListFrame } from "../../../server/codec/encode.js";
import { DecodeError } from "../../../server/codec/errors.js";
import { fromUnstructured } from "../../../server/codec/unstructured.js";

const WIDGET: CustomSchema = { builtIn: false, name: "com.example.v1.Widget" };

describe("custom objects", () => {
  it("keep what is below the root as it is, large numbers too", () => {
    const { object, strictErrors } = decodeJson(
      '{"kind":"Widget","metadata":{"name":"w"},"spec":{"big":9223372036854775807,"size":1.0,"none":null,"list":[]}}',
      WIDGET,
    );
    expect(object).toEqual({
      kind: "Widget",
      metadata: { name: "w" },
      spec: { big: 9223372036854775807n, size: 1, none: null, list: [] },
    });
    expect(strictErrors).toEqual([]);
  });

  it("have the metadata of all objects: unknown fields go, and so does what is empty", () => {
    const metadata = {
      name: "w",
      labels: {},
      finalizers: [],
      annotations: { b: "1", a: "2" },
      color: "red",
      ownerReferences: [{ name: "o", size: 1 }],
    };
    const { object, strictErrors } = decodeValue(WIDGET, { metadata });
    expect(JSON.stringify(object.metadata)).toBe(
      '{"name":"w","annotations":{"a":"2","b":"1"},"ownerReferences":[{"apiVersion":"","kind":"","name":"o","uid":""}]}',
    );
    expect(strictErrors).toEqual([
      'unknown field "metadata.color"',
      'unknown field "metadata.ownerReferences[0].size"',
    ]);
  });

  it("tell of fields that stand twice", () => {
    expect(decodeJson('{"metadata":{"name":"a","name":"b"},"spec":{"a":[{"b":1,"b":2}]}}', WIDGET)).toMatchObject({
      object: { metadata: { name: "b" }, spec: { a: [{ b: 2 }] } },
      strictErrors: ['duplicate field "metadata.name"', 'duplicate field "spec.a[0].b"'],
    });
  });

  it.each([
    [{ labels: { a: 1 } }, "json: cannot unmarshal number into Go struct field ObjectMeta.labels of type string"],
    [{ finalizers: "x" }, "json: cannot unmarshal string into Go struct field ObjectMeta.finalizers of type []string"],
    ["x", "json: cannot unmarshal string into Go value of type v1.ObjectMeta"],
  ])("refuse metadata of the wrong type: %j", (metadata, message) => {
    for (const read of [decodeValue, fromUnstructured])
      expect(() => read(WIDGET, { metadata })).toThrow(new DecodeError(message));
  });

  it("are stored as they are", () => {
    const object = { kind: "Widget", metadata: { name: "w", labels: {} }, spec: { list: [], map: {} } };
    expect(canonical(WIDGET, object)).toEqual({ ...object, metadata: { name: "w" } });
    expect(canonical(WIDGET, object, new Set([object.metadata]))).toBe(object);
  });
});

describe("custom objects are read by their schema", () => {
  const keeping = { type: "object", "x-kubernetes-preserve-unknown-fields": true };
  const properties = {
    spec: {
      type: "object",
      properties: { a: { type: "string" }, t: { ...keeping, "x-kubernetes-embedded-resource": true } },
    },
  };
  const schema: CustomSchema = {
    builtIn: false,
    name: "io.g.v1.Thing",
    structural: structuralOf({ type: "object", properties }),
  };

  it("and strict decoding tells of what is twice, then of metadata, of the rest, and of metadata within", () => {
    const text = '{"metadata":{"name":"x","odd":1},"spec":{"z":1,"a":"1","a":"2","t":{"metadata":{"odd":1}}},"b":1}';
    const { object, strictErrors } = decodeJson(text, schema);
    expect(object).toEqual({ metadata: { name: "x" }, spec: { a: "2", t: { metadata: {} } } });
    expect(strictErrors).toEqual([
      'duplicate field "spec.a"',
      'unknown field "metadata.odd"',
      'unknown field "b"',
      'unknown field "spec.z"',
      'unknown field "spec.t.metadata.odd"',
    ]);
  });

  it("which may refuse what is within", () => {
    expect(() => decodeValue(schema, { spec: { t: { kind: 1 } } })).toThrow(
      "spec.t.kind: Invalid value: 1: must be a string",
    );
  });

  it("but not what an apply made of them, where nulls are still to be judged", () => {
    expect(fromUnstructured(schema, { metadata: { odd: 1 }, spec: null }).object).toEqual({ metadata: {}, spec: null });
  });
});

describe("custom objects on the wire", () => {
  it("have their keys in order, as Go writes maps", () => {
    const ordered = { a: [{ b: 1, c: 2 }], b: { c: null } };
    expect(withSortedKeys(ordered)).toBe(ordered);
    expect(JSON.stringify(withSortedKeys({ b: [{ d: 1, c: { f: 1, e: 2 } }], a: 1 }))).toBe(
      '{"a":1,"b":[{"c":{"e":2,"f":1},"d":1}]}',
    );
  });

  it("stand in lists that say what they are in that order, too", () => {
    const { head, tail } = mapListFrame("g.io/v1", "ThingList", { resourceVersion: "5" });
    expect(`${head}${tail}`).toBe(
      '{"apiVersion":"g.io/v1","items":[],"kind":"ThingList","metadata":{"continue":"","resourceVersion":"5"}}\n',
    );
  });
});
