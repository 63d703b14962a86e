import { describe, expect, it } from "vitest";
import { customResourceDefinition as kind } from "../../../../api/kinds/apiextensions/customresourcedefinition/index.js";
import { DEFAULT_RELEASE } from "../../../../api/kinds/releases/index.js";
import type { JSONSchemaProps } from "../../../../api/kinds/schema/api/apiextensions.v1.js";
import type { Fixture } from "../../../support/fixture.js";
import { created, definition, errorsOnCreate, errorsOnUpdate, version, withField } from "./definitions.js";

const LABEL =
  "a DNS-1035 label must consist of lower case alphanumeric characters or '-', start with an alphabetic character, and end with an alphanumeric character (e.g. 'my-name',  or 'abc-123', regex used for validation is '[a-z]([-a-z0-9]*[a-z0-9])?')";
const F = "spec.validation.openAPIV3Schema.properties[f]";
const goVersionText = (name: string, storage: boolean): string =>
  `{"Name":"${name}","Served":true,"Storage":${storage},"Deprecated":false,"DeprecationWarning":null,"Schema":null,"Subresources":null,"AdditionalPrinterColumns":null,"SelectableFields":null}`;
const scale = (specReplicasPath: string, statusReplicasPath: string, labelSelectorPath?: string): object => ({
  subresources: {
    scale: { specReplicasPath, statusReplicasPath, ...(labelSelectorPath ? { labelSelectorPath } : {}) },
  },
});
const singleVersion = (rest: object, schema?: JSONSchemaProps): Fixture =>
  definition({ versions: [version("v1", schema, rest)] });
const webhook = (clientConfig: object, reviews: string[] = ["v1"]): Fixture =>
  definition({ conversion: { strategy: "Webhook", webhook: { clientConfig, conversionReviewVersions: reviews } } });

describe("CRD creation", () => {
  it("applies defaults and an empty status", () => {
    const { spec, status } = created(definition());
    expect(spec).toMatchObject({ names: { singular: "ball", listKind: "BallList" }, conversion: { strategy: "None" } });
    expect(status).toEqual({ conditions: null, acceptedNames: { plural: "", kind: "" }, storedVersions: ["v1"] });
    expect(
      created(webhook({ service: { name: "a", namespace: "b" } })).spec.conversion.webhook.clientConfig.service.port,
    ).toBe(443);
  });

  it("warns about an unknown format only when it is introduced", () => {
    const odd = withField({ type: "string", format: "colour" });
    expect(kind.warnings?.(odd)).toEqual(['unrecognized format "colour"']);
    expect(kind.warnings?.(odd, odd)).toEqual([]);
    expect(kind.warnings?.(withField({ type: "string", format: "date-time" }))).toEqual([]);
  });

  const cases: readonly (readonly [string, Fixture, ...string[]])[] = [
    ["accepts a minimal CRD", definition()],
    [
      "rejects a name other than plural.group",
      definition({}, { name: "other" }),
      'metadata.name: must be spec.names.plural+"."+spec.group',
    ],
    [
      "rejects a group without a dot",
      definition({ group: "toys" }),
      'spec.group: Invalid value: "toys": should be a domain with at least one dot',
    ],
    [
      "rejects an unknown scope",
      definition({ scope: "World" }),
      'spec.scope: Unsupported value: "World": supported values: "Cluster", "Namespaced"',
    ],
    [
      "rejects invalid shortNames and listKind",
      definition({ names: { plural: "balls", kind: "Ball", listKind: "Ball", shortNames: ["B"] } }),
      `spec.names.shortNames[0]: Invalid value: "B": ${LABEL}`,
      'spec.names.listKind: Invalid value: "Ball": kind and listKind may not be the same',
    ],
    [
      "rejects a version without a schema",
      definition({ versions: [{ name: "v1", served: true, storage: true }] }),
      "spec.versions[0].schema.openAPIV3Schema: Required value",
    ],
    [
      "rejects a CRD without a storage version",
      definition({ versions: [version("v2")] }),
      `spec.versions: Invalid value: [${goVersionText("v2", false)}]: must have exactly one version marked as storage version`,
      "status.storedVersions: Invalid value: null: must have at least one stored version",
    ],
    [
      "rejects a CRD without versions",
      definition({ versions: undefined }),
      "spec.versions: Invalid value: null: must have exactly one version marked as storage version",
      "status.storedVersions: Invalid value: null: must have at least one stored version",
    ],
    [
      "rejects duplicate versions",
      definition({ versions: [version("v1"), version("v1", undefined, { storage: false })] }),
      `spec.versions: Invalid value: [${goVersionText("v1", true)},${goVersionText("v1", false)}]: must contain unique version names`,
    ],
    [
      "rejects deprecationWarning on a current version",
      singleVersion({ deprecationWarning: "old" }),
      'spec.versions[0].deprecationWarning: Invalid value: "old": can only be set for deprecated versions',
    ],
    [
      "rejects invalid printer columns",
      singleVersion({ additionalPrinterColumns: [{ name: "", type: "text", jsonPath: "x" }] }),
      "spec.additionalPrinterColumns[0].name: Required value",
      'spec.additionalPrinterColumns[0].type: Invalid value: "text": must be one of boolean,date,integer,number,string',
      'spec.additionalPrinterColumns[0].JSONPath: Invalid value: "x": must be a simple json path starting with .',
    ],
    [
      "rejects invalid scale subresource paths",
      singleVersion(scale(".status.n", "", ".metadata.labels")),
      'spec.subresources.scale.specReplicasPath: Invalid value: ".status.n": should be a json path under .spec',
      "spec.subresources.scale.statusReplicasPath: Required value",
      'spec.subresources.scale.labelSelectorPath: Invalid value: ".metadata.labels": should be a json path under either .spec or .status',
    ],
    [
      "rejects invalid selectableFields",
      singleVersion(
        {
          selectableFields: [
            { jsonPath: ".f" },
            { jsonPath: ".f" },
            { jsonPath: ".g" },
            { jsonPath: ".o" },
            { jsonPath: "f" },
            { jsonPath: ".o['x']" },
          ],
        },
        {
          type: "object",
          properties: { f: { type: "string" }, o: { type: "object", properties: { x: { type: "string" } } } },
        },
      ),
      'spec.selectableFields[1].jsonPath: Duplicate value: ".f"',
      'spec.selectableFields[2].jsonPath: Invalid value: ".g": is an invalid path: does not refer to a valid field',
      'spec.selectableFields[3].jsonPath: Invalid value: ".o": must point to a field of type string, boolean or integer. Enum string fields and strings with formats are allowed.',
      'spec.selectableFields[4].jsonPath: Invalid value: "f": is an invalid path: expected [ or . but got: f',
      `spec.selectableFields[5].jsonPath: Invalid value: ".o['x']": is an invalid path: array notation is not allowed`,
    ],
    [
      "rejects a conversion webhook without url or service",
      webhook({}, []),
      "spec.conversion.webhookClientConfig: Required value: exactly one of url or service is required",
      "spec.conversion.conversionReviewVersions: Required value",
    ],
    [
      "rejects unknown conversionReviewVersions",
      webhook({ url: "https://example.com" }, ["v2", "v2"]),
      'spec.conversion.conversionReviewVersions[1]: Invalid value: "v2": duplicate version',
      'spec.conversion.conversionReviewVersions: Invalid value: ["v2","v2"]: must include at least one of v1, v1beta1',
    ],
    [
      "rejects a protected group without approval",
      definition({ group: "toys.k8s.io" }),
      'metadata.annotations[api-approved.kubernetes.io]: Required value: protected groups must have approval annotation "api-approved.kubernetes.io", see https://github.com/kubernetes/enhancements/pull/1111',
    ],
    [
      "accepts an approved protected group",
      definition({ group: "toys.k8s.io" }, { annotations: { "api-approved.kubernetes.io": "https://example.com/1" } }),
    ],
    [
      "rejects spec.preserveUnknownFields",
      definition({ preserveUnknownFields: true }),
      "spec.preserveUnknownFields: Invalid value: true: cannot set to true, set x-kubernetes-preserve-unknown-fields to true in spec.versions[*].schema instead",
    ],
    [
      "rejects an atomic root with the status subresource",
      singleVersion({ subresources: { status: {} } }, { type: "object", "x-kubernetes-map-type": "atomic" }),
      expect.stringMatching(
        /^spec\.validation\.openAPIV3Schema: Invalid value: \{"ID":"","Schema":"".*"XMapType":"atomic","XValidations":null\}: only \[Description Type .*\] fields are allowed at the root/,
      ),
    ],
  ];
  for (const [name, object, ...errors] of cases) it(name, () => expect(errorsOnCreate(object)).toEqual(errors));

  it("reports a per-version path when the schemas differ", () => {
    const versions = [version(), version("v2", { type: "object", properties: { f: {} } })];
    expect(errorsOnCreate(definition({ versions }))).toEqual([
      "spec.versions[1].schema.openAPIV3Schema.properties[f].type: Required value: must not be empty for specified object fields",
    ]);
  });
});

describe("CRD schema validation", () => {
  const list = (rest: JSONSchemaProps, items: JSONSchemaProps): JSONSchemaProps => ({ type: "array", items, ...rest });
  const keyed = { type: "object", properties: { k: { type: "string" } } };
  const text = { type: "string" };
  const cases: readonly (readonly [string, JSONSchemaProps, ...string[]])[] = [
    [
      "rejects an unknown type",
      { type: "text" },
      `${F}.type: Unsupported value: "text": supported values: "array", "boolean", "integer", "number", "object", "string"`,
    ],
    ["rejects an array without items", { type: "array" }, `${F}.items: Required value: must be specified`],
    [
      "accepts int-or-string with anyOf",
      { "x-kubernetes-int-or-string": true, anyOf: [{ type: "integer" }, { type: "string" }] },
    ],
    [
      "rejects a type inside anyOf",
      { type: "string", anyOf: [{ type: "string" }] },
      `${F}.anyOf[0].type: Forbidden: must be empty to be structural`,
    ],
    [
      "rejects an invalid pattern",
      { type: "string", pattern: "a(" },
      `${F}.pattern: Invalid value: "a(": must be a valid regular expression, but isn't: error parsing regexp: missing closing ): \`a(\``,
    ],
    ["rejects $ref", { type: "string", $ref: "#/x" }, `${F}.$ref: Forbidden: $ref is not supported`],
    [
      "rejects uniqueItems",
      list({ uniqueItems: true }, text),
      `${F}.uniqueItems: Forbidden: uniqueItems cannot be set to true since the runtime complexity becomes quadratic`,
    ],
    [
      "rejects properties with additionalProperties",
      { ...keyed, additionalProperties: text },
      `${F}.additionalProperties: Forbidden: additionalProperties and properties are mutual exclusive`,
    ],
    [
      "rejects a map list without keys",
      list({ "x-kubernetes-list-type": "map" }, keyed),
      `${F}.x-kubernetes-list-map-keys: Required value: must not be empty if x-kubernetes-list-type is map`,
    ],
    [
      "rejects an optional map key without a default",
      list({ "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": ["k"] }, keyed),
      `${F}.items.properties[k].default: Required value: this property is in x-kubernetes-list-map-keys, so it must have a default or be a required property`,
    ],
    [
      "rejects a set of non-atomic objects",
      list({ "x-kubernetes-list-type": "set" }, keyed),
      `${F}.items.x-kubernetes-map-type: Invalid value: null: must be atomic as item of a list with x-kubernetes-list-type=set`,
    ],
    [
      "rejects an embedded resource without properties",
      { type: "object", "x-kubernetes-embedded-resource": true },
      `${F}.properties: Required value: must not be empty if x-kubernetes-embedded-resource is true without x-kubernetes-preserve-unknown-fields`,
    ],
    [
      "accepts nested defaults",
      { type: "object", default: {}, properties: { a: { type: "integer", minimum: 1, default: 2 } } },
    ],
    [
      "rejects a default of the wrong type",
      { type: "integer", default: "x" },
      `${F}.default: Invalid value: "string":  in body must be of type integer: "string"`,
    ],
    ["does not type-check a plain int-or-string default", { "x-kubernetes-int-or-string": true, default: {} }],
    [
      "rejects a fractional default for int-or-string with anyOf",
      { "x-kubernetes-int-or-string": true, anyOf: [{ type: "integer" }, { type: "string" }], default: 1.5 },
      `${F}.default: Invalid value: "": "" must validate at least one schema (anyOf)`,
      `${F}.default: Invalid value: "number":  in body must be of type integer: "number"`,
      `${F}.default: Invalid value: "": Checked value must be of type integer (default format) in `,
    ],
    ["accepts an array default for a string of unknown format", { type: "string", format: "odd", default: [] }],
    [
      "rejects an object default for a string of unknown format",
      { type: "string", format: "odd", default: {} },
      `${F}.default: Invalid value: "":  in body must be of type odd: ""`,
    ],
    [
      "rejects a default with unknown fields",
      { ...keyed, default: { x: 1 } },
      `${F}.default: Invalid value: {"x":1}: must not have unknown fields`,
    ],
    [
      "rejects an embedded default without apiVersion",
      {
        type: "object",
        "x-kubernetes-embedded-resource": true,
        "x-kubernetes-preserve-unknown-fields": true,
        default: { kind: "A" },
      },
      `${F}.default.apiVersion: Required value`,
    ],
    [
      "rejects a default that makes metadata invalid",
      {
        type: "object",
        "x-kubernetes-embedded-resource": true,
        properties: { metadata: { type: "object", properties: { name: { type: "string", default: "A/" } } } },
      },
      `${F}.properties[metadata].properties[name].default: Invalid value: "A/": must result in valid metadata: metadata.name: Invalid value: "A/": may not contain '/'`,
    ],
    [
      "accepts a default that satisfies its CEL rule",
      { type: "string", default: "x", "x-kubernetes-validations": [{ rule: "self != ''" }] },
    ],
    [
      "rejects a default that violates its CEL rule",
      {
        type: "string",
        default: "",
        "x-kubernetes-validations": [{ rule: "self != ''", message: "must be something" }],
      },
      `${F}.default: Invalid value: "": must be something`,
    ],
    [
      "rejects oldSelf in a list without map keys",
      list(
        { maxItems: 3 },
        { type: "string", maxLength: 9, "x-kubernetes-validations": [{ rule: "self == oldSelf" }] },
      ),
      `${F}.items.x-kubernetes-validations[0].rule: Invalid value: "self == oldSelf": oldSelf cannot be used on the uncorrelatable portion of the schema within ${F}`,
    ],
    [
      "rejects malformed CEL rule fields",
      {
        type: "string",
        "x-kubernetes-validations": [{ rule: " " }, { rule: "true", message: "a\nb", reason: "No", fieldPath: ".x" }],
      },
      `${F}.x-kubernetes-validations[0].rule: Required value: rule is not specified`,
      `${F}.x-kubernetes-validations[1].message: Invalid value: "a\\nb": must not contain line breaks`,
      `${F}.x-kubernetes-validations[1].reason: Unsupported value: "No": supported values: "FieldValueDuplicate", "FieldValueForbidden", "FieldValueInvalid", "FieldValueRequired"`,
      `${F}.x-kubernetes-validations[1].fieldPath: Invalid value: ".x": must be a valid path`,
    ],
  ];
  for (const [name, field, ...errors] of cases)
    it(name, () => expect(errorsOnCreate(withField(field))).toEqual(errors));

  it("limits the total size of the error messages", () => {
    const keys = Array.from({ length: 5000 }, (_, i) => `key${i}`);
    const errors = errorsOnCreate(
      withField(list({ "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": keys }, keyed)),
    );
    expect(errors[0]).toMatch(/entries must all be names of item properties$/);
    expect(errors.join("").length).toBeLessThan(5_000_000);
  });

  it.each<readonly [string, JSONSchemaProps, string]>([
    [
      "a schema for metadata.labels",
      { type: "object", properties: { metadata: { type: "object", properties: { labels: { type: "object" } } } } },
      ".properties[metadata]: Forbidden: must not specify anything other than name and generateName, but metadata is implicitly specified",
    ],
    ["an array type", { type: "array", items: text }, '.type: Invalid value: "array": must be object at the root'],
    [
      "a property defined only in anyOf",
      { type: "object", anyOf: [{ required: ["a"], properties: { a: {} } }] },
      ".properties[a]: Required value: because it is defined in spec.validation.openAPIV3Schema.anyOf[0].properties[a]",
    ],
  ])("rejects %s at the root", (_, schema, error) =>
    expect(errorsOnCreate(singleVersion({}, schema))).toEqual([`spec.validation.openAPIV3Schema${error}`]),
  );
});

describe("CRD update", () => {
  const established = (object: Fixture): Fixture => {
    const stored = created(object);
    return {
      ...stored,
      metadata: { ...stored.metadata, resourceVersion: "1" },
      status: { ...stored.status, conditions: [{ type: "Established", status: "True" }] },
    };
  };
  const changed = (object: Fixture, edit: (spec: Fixture["spec"]) => void): Fixture => {
    const copy = structuredClone(object);
    edit(copy.spec);
    return copy;
  };
  const old = established(definition());

  const updates: readonly (readonly [string, (spec: Fixture["spec"]) => void, ...string[]])[] = [
    [
      "rejects a change of scope",
      (spec) => Object.assign(spec, { scope: "Cluster" }),
      'spec.scope: Invalid value: "Cluster": field is immutable',
    ],
    [
      "rejects the removal of a stored version",
      (spec) => {
        spec.versions = [{ ...version("v2"), storage: true }];
      },
      'status.storedVersions[0]: Invalid value: "v1": missing from spec.versions; v1 was previously a storage version, and must remain in spec.versions until a storage migration ensures no data remains persisted in v1 and removes v1 from status.storedVersions',
    ],
    [
      "accepts a new storage version",
      (spec) => spec.versions.splice(0, 1, { ...version(), storage: false }, { ...version("v2"), storage: true }),
    ],
  ];
  for (const [name, edit, ...errors] of updates)
    it(name, () => expect(errorsOnUpdate(changed(old, edit), old)).toEqual(errors));

  it("allows an invalid schema that was already stored", () => {
    const loose: JSONSchemaProps = { type: "array", "x-kubernetes-list-type": "set", items: { type: "object" } };
    const before = established(withField(loose));
    expect(errorsOnUpdate(before, before)).toEqual([]);
    expect(
      errorsOnUpdate(
        changed(old, (spec) => (spec.versions = withField(loose).spec.versions)),
        old,
      ),
    ).toHaveLength(1);
  });

  it("appends a new storage version to storedVersions", () => {
    const object = changed(old, (spec) =>
      spec.versions.splice(0, 1, { ...version(), storage: false }, { ...version("v2"), storage: true }),
    );
    kind.prepareForUpdate?.(object, old, { release: DEFAULT_RELEASE, now: 0, user: "" });
    expect(object.status.storedVersions).toEqual(["v1", "v2"]);
  });
});
