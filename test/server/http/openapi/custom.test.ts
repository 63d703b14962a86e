import { describe, expect, it } from "vitest";
import { kindsOf } from "../../../../api/kinds/apiextensions/kind.js";
import { toStructural } from "../../../../api/kinds/apiextensions/structural.js";
import type { Kind } from "../../../../api/kinds/kind.js";
import { KINDS } from "../../../../api/kinds/registry.js";
import type { JSONSchemaProps } from "../../../../api/kinds/schema/api/apiextensions.v1.js";
import { createOpenApiDocuments } from "../../../../server/http/openapi/documents.js";
import type { Fixture } from "../../../support/fixture.js";

// biome-ignore lint/suspicious/noExplicitAny: documents are walked as they come
type Json = any;

const cronTab: Kind = {
  group: "stable.example.com",
  version: "v1",
  kind: "CronTab",
  resource: "crontabs",
  singular: "crontab",
  namespaced: true,
  schema: { builtIn: false, name: "com.example.stable.v1.CronTab" },
  status: true,
};

const schema = {
  type: "object",
  required: ["spec"],
  properties: {
    spec: {
      type: "object",
      required: ["cron", "image"],
      properties: {
        cron: { type: "string", pattern: "^.+$", default: "* * * * *" },
        image: { type: "string", nullable: true },
        port: { "x-kubernetes-int-or-string": true },
        anything: {
          type: "object",
          "x-kubernetes-preserve-unknown-fields": true,
          properties: { a: { type: "string" } },
        },
        template: { type: "object", "x-kubernetes-embedded-resource": true },
        either: {
          type: "object",
          oneOf: [{ required: ["a"] }, { required: ["b"] }],
          properties: { a: { type: "string" }, b: { type: "string" } },
        },
      },
    },
  },
};

function build(
  props?: JSONSchemaProps,
  selectable: Kind["selectable"] = {},
): { v3: Json; v2: Json; names: readonly string[] } {
  const documents = createOpenApiDocuments([
    ...KINDS,
    {
      ...cronTab,
      schema: { ...cronTab.schema, structural: props && toStructural(props) } as Kind["schema"],
      selectable,
    },
  ]);
  documents.v2().protobuf();
  const v3 = documents.v3("apis/stable.example.com/v1")!;
  v3.protobuf();
  return { v3: JSON.parse(v3.json.toString()), v2: JSON.parse(documents.v2().json.toString()), names: documents.names };
}

describe("openapi: custom resources", () => {
  const { v3, v2, names } = build(schema, { "spec.cron": (o) => (o as Fixture).spec?.cron ?? "" });
  const own = v3.components.schemas["com.example.stable.v1.CronTab"];

  it("publishes a document for the group version but not for the group", () => {
    expect(names).toContain("apis/stable.example.com/v1");
    expect(names).not.toContain("apis/stable.example.com");
    expect(v3.info.title).toBe("Kubernetes CRD Swagger");
    const root = "/apis/stable.example.com/v1";
    expect(Object.keys(v3.paths)).toEqual([
      `${root}/crontabs`,
      `${root}/namespaces/{namespace}/crontabs`,
      `${root}/namespaces/{namespace}/crontabs/{name}`,
      `${root}/namespaces/{namespace}/crontabs/{name}/status`,
    ]);
    const item = v3.paths[`${root}/namespaces/{namespace}/crontabs/{name}`];
    expect(item.get.operationId).toBe("readStableExampleComV1NamespacedCronTab");
    expect(Object.keys(item.patch.requestBody.content)).toEqual([
      "application/apply-patch+yaml",
      "application/json-patch+json",
      "application/merge-patch+json",
    ]);
    expect(v2.paths).toHaveProperty([`${root}/crontabs`]);
  });

  it("orders properties and keywords as Go does", () => {
    expect(Object.keys(own.properties)).toEqual(["apiVersion", "kind", "metadata", "spec"]);
    expect(Object.keys(own).slice(0, 3)).toEqual(["type", "required", "properties"]);
    const { cron, template } = own.properties.spec.properties;
    expect([Object.keys(cron), Object.keys(template.properties)]).toEqual([
      ["type", "default", "pattern"],
      ["apiVersion", "kind", "metadata"],
    ]);
  });

  it("publishes selectable fields for the kind and its list in v2", () => {
    const fields = [{ fieldPath: "spec.cron" }];
    expect(v2.definitions["com.example.stable.v1.CronTab"]["x-kubernetes-selectable-fields"]).toEqual(fields);
    expect(v2.definitions["com.example.stable.v1.CronTabList"]["x-kubernetes-selectable-fields"]).toEqual(fields);
  });

  it("publishes the full schema with ObjectMeta in v3", () => {
    expect(own["x-kubernetes-group-version-kind"]).toEqual([
      { group: "stable.example.com", kind: "CronTab", version: "v1" },
    ]);
    expect(own["x-kubernetes-selectable-fields"]).toEqual([{ fieldPath: "spec.cron" }]);
    expect(own.properties.metadata.allOf).toEqual([
      { $ref: "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta" },
    ]);
    const { properties } = own.properties.spec;
    expect(properties.cron).toEqual(schema.properties.spec.properties.cron);
    expect(properties.port.anyOf).toEqual([{ type: "integer" }, { type: "string" }]);
    expect(properties.template.required).toEqual(["kind", "apiVersion"]);
    const list = v3.components.schemas["com.example.stable.v1.CronTabList"];
    expect(list.properties.items.items).toEqual({ $ref: "#/components/schemas/com.example.stable.v1.CronTab" });
  });

  it("drops keywords that kubectl cannot read from v2", () => {
    const { spec } = v2.definitions["com.example.stable.v1.CronTab"].properties;
    expect(spec.required).toEqual(["cron"]);
    expect(spec.properties).toMatchObject({
      cron: { type: "string", pattern: "^.+$" },
      image: {},
      anything: { "x-kubernetes-preserve-unknown-fields": true },
    });
    expect(spec.properties.cron.default).toBeUndefined();
    expect(spec.properties.image).toEqual({});
    expect(spec.properties.anything.properties).toBeUndefined();
    expect(spec.properties.either.oneOf).toBeUndefined();
  });

  it("publishes no properties for a schemaless resource", () => {
    for (const open of [undefined, { type: "object", "x-kubernetes-preserve-unknown-fields": true }]) {
      const doc = build(open);
      expect(doc.v2.definitions["com.example.stable.v1.CronTab"].properties).toBeUndefined();
    }
    expect(build().v3.components.schemas["com.example.stable.v1.CronTab"].properties).toBeUndefined();
  });
});

describe("the hash of a custom resource's document", () => {
  const version = { name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } };
  const spec = { group: "example.com", scope: "Namespaced", names: { plural: "widgets", kind: "Widget" } };
  const documentOf = (specChange: object = {}, versionChange: object = {}) => {
    const definition = { metadata: {}, spec: { ...spec, versions: [{ ...version, ...versionChange }], ...specChange } };
    return createOpenApiDocuments(kindsOf(definition as never)).v3("apis/example.com/v1")!;
  };

  it("is the same for an equal definition", () => {
    expect(documentOf().hash).toMatch(/^[0-9A-F]{128}$/);
    expect(documentOf().hash).toBe(documentOf().hash);
  });

  it.each([
    ["a description", {}, { schema: { openAPIV3Schema: { type: "object", description: "A widget." } } }],
    ["a subresource", {}, { subresources: { status: {} } }],
    ["a selectable field", {}, { selectableFields: [{ jsonPath: ".spec.color" }] }],
    ["the scope", { scope: "Cluster" }, {}],
    ["a name", { names: { ...spec.names, listKind: "Widgets" } }, {}],
  ])("changes with %s, as the document does", (_, specChange, versionChange) => {
    const changed = documentOf(specChange, versionChange);
    expect(changed.json.equals(documentOf().json)).toBe(false);
    expect(changed.hash).not.toBe(documentOf().hash);
  });
});
