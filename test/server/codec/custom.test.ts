import { describe, expect, it } from "vitest";
import { toStructural } from "../../../api/kinds/apiextensions/structural.js";
import type { CustomSchema } from "../../../api/kinds/schema/schema.js";
import { DecodeError } from "../../../api/machinery/decode-error.js";
import { withSortedKeys } from "../../../api/machinery/sorted-keys.js";
import { canonical } from "../../../server/codec/canonical.js";
import { decodeValue } from "../../../server/codec/decode.js";
import { mapListFrame } from "../../../server/codec/encode.js";
import { fromUnstructured } from "../../../server/codec/unstructured.js";
import { decodeJson } from "./decode-json.js";

const WIDGET: CustomSchema = { builtIn: false, name: "com.example.v1.Widget" };

describe("custom resource decoding", () => {
  it("preserves fields outside metadata, including large integers", () => {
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

  it("drops unknown and empty metadata fields", () => {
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

  it("reports duplicate fields", () => {
    expect(decodeJson('{"metadata":{"name":"a","name":"b"},"spec":{"a":[{"b":1,"b":2}]}}', WIDGET)).toMatchObject({
      object: { metadata: { name: "b" }, spec: { a: [{ b: 2 }] } },
      strictErrors: ['duplicate field "metadata.name"', 'duplicate field "spec.a[0].b"'],
    });
  });

  it.each([
    [
      "a numeric label value",
      { labels: { a: 1 } },
      "json: cannot unmarshal number into Go struct field ObjectMeta.labels of type string",
    ],
    [
      "finalizers that are not a list",
      { finalizers: "x" },
      "json: cannot unmarshal string into Go struct field ObjectMeta.finalizers of type []string",
    ],
    ["metadata that is a string", "x", "json: cannot unmarshal string into Go value of type v1.ObjectMeta"],
  ])("rejects %s", (_name, metadata, message) => {
    for (const read of [decodeValue, fromUnstructured])
      expect(() => read(WIDGET, { metadata })).toThrow(new DecodeError(message));
  });

  it("canonicalizes only metadata for storage", () => {
    const object = { kind: "Widget", metadata: { name: "w", labels: {} }, spec: { list: [], map: {} } };
    expect(canonical(WIDGET, object)).toEqual({ ...object, metadata: { name: "w" } });
    expect(canonical(WIDGET, object, new Set([object.metadata]))).toBe(object);
  });
});

describe("custom resource decoding with a structural schema", () => {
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
    structural: toStructural({ type: "object", properties }),
  };

  it("prunes unknown fields and reports strict errors in upstream's order", () => {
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

  it("rejects an embedded resource with a non-string kind", () => {
    expect(() => decodeValue(schema, { spec: { t: { kind: 1 } } })).toThrow(
      "spec.t.kind: Invalid value: 1: must be a string",
    );
  });

  it("keeps nulls in the result of an apply, for later validation", () => {
    expect(fromUnstructured(schema, { metadata: { odd: 1 }, spec: null }).object).toEqual({ metadata: {}, spec: null });
  });
});

describe("custom resource encoding", () => {
  it("sorts keys as Go does for maps", () => {
    const ordered = { a: [{ b: 1, c: 2 }], b: { c: null } };
    expect(withSortedKeys(ordered)).toBe(ordered);
    expect(JSON.stringify(withSortedKeys({ b: [{ d: 1, c: { f: 1, e: 2 } }], a: 1 }))).toBe(
      '{"a":1,"b":[{"c":{"e":2,"f":1},"d":1}]}',
    );
  });

  it("sorts the keys of the list envelope", () => {
    const { head, tail } = mapListFrame("g.io/v1", "ThingList", { resourceVersion: "5" });
    expect(`${head}${tail}`).toBe(
      '{"apiVersion":"g.io/v1","items":[],"kind":"ThingList","metadata":{"continue":"","resourceVersion":"5"}}\n',
    );
  });
});
