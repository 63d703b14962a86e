import { describe, expect, it } from "vitest";
import { kindOf, kindsOf } from "../../../../api/kinds/apiextensions/kind.js";
import { compileJsonPath } from "../../../../api/kinds/apiextensions/objects/jsonpath.js";
import type { KubeObject } from "../../../../api/kinds/object.js";
import { DEFAULT_RELEASE } from "../../../../api/kinds/releases/index.js";
import type {
  CustomResourceColumnDefinition,
  CustomResourceDefinition,
  CustomResourceDefinitionVersion,
  JSONSchemaProps,
} from "../../../../api/kinds/schema/api/apiextensions.v1.js";

const text = { type: "string" };
const version = (more: Partial<CustomResourceDefinitionVersion> = {}): CustomResourceDefinitionVersion => ({
  name: "v1",
  served: true,
  storage: true,
  schema: {
    openAPIV3Schema: {
      type: "object",
      properties: {
        spec: { type: "object", "x-kubernetes-preserve-unknown-fields": true },
        status: { type: "object", "x-kubernetes-preserve-unknown-fields": true },
      },
    },
  },
  ...more,
});
const definition = (...versions: CustomResourceDefinitionVersion[]): CustomResourceDefinition => ({
  metadata: { name: "things.g.example.com" },
  spec: {
    group: "g.example.com",
    scope: "Namespaced",
    names: {
      plural: "things",
      singular: "thing",
      kind: "Thing",
      listKind: "ThingList",
      shortNames: ["th"],
      categories: ["all"],
    },
    versions,
  },
});
const thing = (more: object = {}): KubeObject => ({
  apiVersion: "g.example.com/v1",
  kind: "Thing",
  metadata: { name: "x", creationTimestamp: "2026-01-01T00:00:00Z" },
  ...more,
});
const ctx = { release: DEFAULT_RELEASE, now: Date.parse("2026-01-01T01:00:00Z"), user: "" };

describe("a kind built from a CRD", () => {
  it("has the CRD's names and a storage path", () => {
    const {
      group,
      version: name,
      kind,
      resource,
      singular,
      shortNames,
      categories,
      listKind,
      namespaced,
      storagePath,
      schema,
    } = kindOf(definition(version()), "v1");
    expect({
      group,
      name,
      kind,
      resource,
      singular,
      shortNames,
      categories,
      listKind,
      namespaced,
      storagePath,
      schema: schema.name,
    }).toEqual({
      group: "g.example.com",
      name: "v1",
      kind: "Thing",
      resource: "things",
      singular: "thing",
      shortNames: ["th"],
      categories: ["all"],
      listKind: "ThingList",
      namespaced: true,
      storagePath: "g.example.com/things",
      schema: "com.example.g.v1.Thing",
    });
  });

  it("exists for each served version, and converts to the storage version", () => {
    const property = (spec: Record<string, JSONSchemaProps>) => ({
      openAPIV3Schema: { type: "object", properties: { spec: { type: "object", properties: spec } } },
    });
    const [v1, v2, ...others] = kindsOf(
      definition(
        version({ name: "v1", storage: false, schema: property({ a: text }) }),
        version({ name: "v2", schema: property({ a: text, b: { ...text, default: "two" } }) }),
        version({ name: "v3", storage: false, served: false }),
      ),
    );
    expect([v1?.storedAs?.kind === v2, v2?.storedAs, others]).toEqual([true, undefined, []]);
    const stored = v1?.storedAs?.toStored(thing({ spec: { a: "one" } })) as KubeObject;
    expect(stored).toEqual(thing({ apiVersion: "g.example.com/v2", spec: { a: "one", b: "two" } }));
    expect(v1?.storedAs?.fromStored(stored)).toEqual(thing({ spec: { a: "one" } }));
  });

  it("has a warning for deprecated versions", () => {
    const old = { storage: false, deprecated: true };
    const all = definition(
      version({ name: "v2" }),
      version({ name: "v3beta1", storage: false }),
      version({ name: "v1", ...old }),
      version({ name: "v1alpha1", ...old, deprecationWarning: "gone soon" }),
    );
    expect(["v1", "v1alpha1", "v2"].map((name) => kindOf(all, name).deprecated)).toEqual([
      "g.example.com/v1 Thing is deprecated; use g.example.com/v2 Thing",
      "gone soon",
      undefined,
    ]);
  });

  it("changes only the status through the status subresource", () => {
    const view = kindOf(definition(version({ subresources: { status: {} } })), "v1").status;
    if (typeof view !== "object") throw new Error("there is no view");
    const old = thing({ spec: { a: 1 } });
    const given = thing({ spec: { a: 2 }, status: { ok: true }, more: 1 });
    given.metadata.labels = { a: "b" };
    view.prepareForUpdate(given, old, ctx);
    expect(given).toEqual(thing({ spec: { a: 1 }, status: { ok: true } }));
    expect(kindOf(definition(version()), "v1").status).toBeUndefined();
  });

  it("applies the status default when the status is removed", () => {
    const status = { type: "object", default: { phase: "New" }, properties: { phase: text } };
    const view = kindOf(
      definition(
        version({
          subresources: { status: {} },
          schema: { openAPIV3Schema: { type: "object", properties: { status } } },
        }),
      ),
      "v1",
    ).status;
    const given = thing();
    if (typeof view === "object") view.prepareForUpdate(given, thing({ status: { phase: "Old" } }), ctx);
    expect(given).toEqual(thing({ status: { phase: "New" } }));
  });

  it("increments the generation for any change outside metadata", () => {
    const { generation } = kindOf(definition(version()), "v1");
    if (typeof generation !== "function") throw new Error("it is no function");
    const labelled = thing({ metadata: { name: "x", labels: { a: "b" } } });
    expect(
      [thing({ spec: { a: 1 } }), thing({ status: { a: 1 } }), labelled].map((object) => generation(object, thing())),
    ).toEqual([true, true, false]);
  });

  it("maps the scale subresource to the configured paths", () => {
    const scale = kindOf(
      definition(
        version({
          subresources: {
            scale: {
              specReplicasPath: ".spec.size.n",
              statusReplicasPath: ".status.n",
              labelSelectorPath: ".status.s",
            },
          },
        }),
      ),
      "v1",
    ).scale;
    const object = thing({ status: { n: 2, s: "a=b" } });
    expect(scale?.getReplicas(object)).toBeUndefined();
    scale?.setReplicas(object, 3);
    expect([
      scale?.getReplicas(object),
      scale?.getStatusReplicas(object),
      scale?.getSelector(object),
      object.spec,
    ]).toEqual([3, 2, "a=b", { size: { n: 3 } }]);
    expect(scale?.findFieldError?.(thing({ spec: "a" }))).toBe(
      ".spec.size accessor error: a is of the type string, expected map[string]interface{}",
    );
  });

  it("exposes selectableFields", () => {
    const { selectable = {} } = kindOf(
      definition(version({ selectableFields: [{ jsonPath: ".spec.a" }, { jsonPath: ".spec.b" }] })),
      "v1",
    );
    expect(Object.entries(selectable).map(([name, find]) => [name, find(thing({ spec: { a: 1 } }))])).toEqual([
      ["spec.a", "1"],
      ["spec.b", ""],
    ]);
  });

  it.each([
    ["x", ["prefer a domain-qualified finalizer name to avoid accidental conflicts with other finalizer writers"]],
    [
      "x.y",
      [
        "prefer a domain-qualified finalizer name including a path (/) to avoid accidental conflicts with other finalizer writers",
      ],
    ],
    ["x.y/z", []],
    ["foregroundDeletion", []],
  ])("checks a new finalizer '%s' for a domain-qualified name", (name, warnings) => {
    const object = thing({ metadata: { finalizers: [name] } });
    const { warnings: warn } = kindOf(definition(version()), "v1");
    expect(warn?.(object)).toEqual(warnings.map((warning) => `metadata.finalizers: "${name}": ${warning}`));
    expect(warn?.(object, object)).toEqual([]);
  });
});

describe("printing custom resources", () => {
  const rowOf = (columns: [type: string, path: string][], object: KubeObject): unknown[] => {
    const additionalPrinterColumns = columns.map(
      ([type, path], i): CustomResourceColumnDefinition => ({ name: `C${i}`, type, jsonPath: path }),
    );
    return [
      ...(kindOf(definition(version({ additionalPrinterColumns })), "v1").printer?.row(object, ctx).cells ?? []),
    ].slice(1);
  };

  it("defaults to the Name and Age columns", () => {
    const { printer } = kindOf(definition(version()), "v1");
    expect([printer?.columns.map(({ name }) => name), printer?.row(thing(), ctx).cells]).toEqual([
      ["Name", "Age"],
      ["x", "60m"],
    ]);
  });

  const spec = { n: 5, f: 1.5, t: "a", b: true, z: null, l: [1, 2], m: { b: 1, a: "<" }, at: "2026-01-01T00:59:00Z" };
  it.each<[title: string, type: string, path: string, cell: unknown]>([
    ["prints a string", "string", ".spec.t", "a"],
    ["prints a number in a string column", "string", ".spec.n", "5"],
    ["prints an array as JSON", "string", ".spec.l", "[1,2]"],
    ["prints an object as Go's JSON", "string", ".spec.m", '{"a":"\\u003c","b":1}'],
    ["prints null for a missing field", "string", ".spec.none", null],
    ["truncates a float in an integer column", "integer", ".spec.f", 1],
    ["prints null for a string in an integer column", "integer", ".spec.t", null],
    ["prints a number", "number", ".spec.f", 1.5],
    ["prints a boolean", "boolean", ".spec.b", true],
    ["prints a date as an age", "date", ".spec.at", "60s"],
    ["prints <invalid> for a malformed date", "date", ".spec.t", "<invalid>"],
    ["prints the first wildcard match", "string", ".spec.l[*]", "1"],
    ["prints null for an index into a string", "string", ".spec.t[0]", null],
  ])("%s", (_title, type, path, cell) => {
    expect(rowOf([[type, path]], thing({ spec }))).toEqual([cell]);
  });
});

describe("JSONPath", () => {
  const object = {
    a: [
      { t: "x", v: 1 },
      { t: "y", v: 2, w: 3 },
      { t: "z", v: 3 },
    ],
    m: { "k.l": 1, j: 2 },
  };
  it.each<[string, unknown[] | undefined]>([
    ['.a[?(@.t=="y")].v', [2]],
    [".a[?(@.v>1)].t", ["y", "z"]],
    [".a[?(@.w)].t", ["y"]],
    [".a[0].t", ["x"]],
    [".a[-1].t", ["z"]],
    [".a[1:].t", ["y", "z"]],
    [".a[::2].t", ["x", "z"]],
    [".a[0,2].t", ["x", "z"]],
    [".a[9].t", []],
    [".a[*].v", [1, 2, 3]],
    ["..w", [3]],
    [".m.*", [2, 1]],
    [".m.k\\.l", [1]],
    [".m['j']", [2]],
    ['.a[?(@.t=="a)]")].v', []],
    ['.a[?(@.v=="y")].v', []],
    ['.a[?(@.t==""a")].v', []],
    [".a b\\[", []],
    ['.a b\\ "', []],
    [".a[", undefined],
  ])("evaluates %s", (path, found) => {
    expect(compileJsonPath(path)?.(object)).toEqual(found);
  });
});
