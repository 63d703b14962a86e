import { describe, expect, it } from "vitest";
import { customResourceDefinition as kind } from "../../../../api/kinds/apiextensions/customresourcedefinition/index.js";
import type { JSONSchemaProps } from "../../../../api/kinds/schema/api/apiextensions.v1.js";
import type { Fixture } from "../../../support/fixture.js";
import { created, definition, errorsOnCreate, errorsOnUpdate, version, withField } from "./definitions.js";

const LABEL =
  "a DNS-1035 label must consist of lower case alphanumeric characters or '-', start with an alphabetic character, and end with an alphanumeric character (e.g. 'my-name',  or 'abc-123', regex used for validation is '[a-z]([-a-z0-9]*[a-z0-9])?')";
const F = "spec.validation.openAPIV3Schema.properties[f]";
const V = (name: string, storage: boolean): string =>
  `{"Name":"${name}","Served":true,"Storage":${storage},"Deprecated":false,"DeprecationWarning":null,"Schema":null,"Subresources":null,"AdditionalPrinterColumns":null,"SelectableFields":null}`;
const scale = (specReplicasPath: string, statusReplicasPath: string, labelSelectorPath?: string): object => ({
  subresources: {
    scale: { specReplicasPath, statusReplicasPath, ...(labelSelectorPath ? { labelSelectorPath } : {}) },
  },
});
const one = (rest: object, schema?: JSONSchemaProps): Fixture =>
  definition({ versions: [version("v1", schema, rest)] });
const webhook = (clientConfig: object, reviews: string[] = ["v1"]): Fixture =>
  definition({ conversion: { strategy: "Webhook", webhook: { clientConfig, conversionReviewVersions: reviews } } });

describe("a new definition", () => {
  it("gets its defaults and an empty status", () => {
    const { spec, status } = created(definition());
    expect(spec).toMatchObject({ names: { singular: "ball", listKind: "BallList" }, conversion: { strategy: "None" } });
    expect(status).toEqual({ conditions: null, acceptedNames: { plural: "", kind: "" }, storedVersions: ["v1"] });
    expect(
      created(webhook({ service: { name: "a", namespace: "b" } })).spec.conversion.webhook.clientConfig.service.port,
    ).toBe(443);
  });

  it("is warned of formats that nothing is checked for, once", () => {
    const odd = withField({ type: "string", format: "colour" });
    expect(kind.warnings?.(odd)).toEqual(['unrecognized format "colour"']);
    expect(kind.warnings?.(odd, odd)).toEqual([]);
    expect(kind.warnings?.(withField({ type: "string", format: "date-time" }))).toEqual([]);
  });

  const cases: readonly (readonly [string, Fixture, ...string[]])[] = [
    ["a plain one", definition()],
    ["a name of its own", definition({}, { name: "other" }), 'metadata.name: must be spec.names.plural+"."+spec.group'],
    [
      "a group without a dot",
      definition({ group: "toys" }),
      'spec.group: Invalid value: "toys": should be a domain with at least one dot',
    ],
    [
      "another scope",
      definition({ scope: "World" }),
      'spec.scope: Unsupported value: "World": supported values: "Cluster", "Namespaced"',
    ],
    [
      "odd names",
      definition({ names: { plural: "balls", kind: "Ball", listKind: "Ball", shortNames: ["B"] } }),
      `spec.names.shortNames[0]: Invalid value: "B": ${LABEL}`,
      'spec.names.listKind: Invalid value: "Ball": kind and listKind may not be the same',
    ],
    [
      "no schema",
      definition({ versions: [{ name: "v1", served: true, storage: true }] }),
      "spec.versions[0].schema.openAPIV3Schema: Required value",
    ],
    [
      "no version that is stored",
      definition({ versions: [version("v2")] }),
      `spec.versions: Invalid value: [${V("v2", false)}]: must have exactly one version marked as storage version`,
      "status.storedVersions: Invalid value: null: must have at least one stored version",
    ],
    [
      "no versions",
      definition({ versions: undefined }),
      "spec.versions: Invalid value: null: must have exactly one version marked as storage version",
      "status.storedVersions: Invalid value: null: must have at least one stored version",
    ],
    [
      "a version twice",
      definition({ versions: [version("v1"), version("v1", undefined, { storage: false })] }),
      `spec.versions: Invalid value: [${V("v1", true)},${V("v1", false)}]: must contain unique version names`,
    ],
    [
      "a warning without deprecation",
      one({ deprecationWarning: "old" }),
      'spec.versions[0].deprecationWarning: Invalid value: "old": can only be set for deprecated versions',
    ],
    [
      "columns",
      one({ additionalPrinterColumns: [{ name: "", type: "text", jsonPath: "x" }] }),
      "spec.additionalPrinterColumns[0].name: Required value",
      'spec.additionalPrinterColumns[0].type: Invalid value: "text": must be one of boolean,date,integer,number,string',
      'spec.additionalPrinterColumns[0].JSONPath: Invalid value: "x": must be a simple json path starting with .',
    ],
    [
      "places of replicas",
      one(scale(".status.n", "", ".metadata.labels")),
      'spec.subresources.scale.specReplicasPath: Invalid value: ".status.n": should be a json path under .spec',
      "spec.subresources.scale.statusReplicasPath: Required value",
      'spec.subresources.scale.labelSelectorPath: Invalid value: ".metadata.labels": should be a json path under either .spec or .status',
    ],
    [
      "selectable fields",
      one(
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
      "a webhook without an address",
      webhook({}, []),
      "spec.conversion.webhookClientConfig: Required value: exactly one of url or service is required",
      "spec.conversion.conversionReviewVersions: Required value",
    ],
    [
      "reviews that are not known",
      webhook({ url: "https://example.com" }, ["v2", "v2"]),
      'spec.conversion.conversionReviewVersions[1]: Invalid value: "v2": duplicate version',
      'spec.conversion.conversionReviewVersions: Invalid value: ["v2","v2"]: must include at least one of v1, v1beta1',
    ],
    [
      "a group of the community",
      definition({ group: "toys.k8s.io" }),
      'metadata.annotations[api-approved.kubernetes.io]: Required value: protected groups must have approval annotation "api-approved.kubernetes.io", see https://github.com/kubernetes/enhancements/pull/1111',
    ],
    [
      "an approved group of the community",
      definition({ group: "toys.k8s.io" }, { annotations: { "api-approved.kubernetes.io": "https://example.com/1" } }),
    ],
    [
      "unknown fields kept by the old switch",
      definition({ preserveUnknownFields: true }),
      "spec.preserveUnknownFields: Invalid value: true: cannot set to true, set x-kubernetes-preserve-unknown-fields to true in spec.versions[*].schema instead",
    ],
    [
      "a status beside what it would lose",
      one({ subresources: { status: {} } }, { type: "object", "x-kubernetes-map-type": "atomic" }),
      expect.stringMatching(
        /^spec\.validation\.openAPIV3Schema: Invalid value: \{"ID":"","Schema":"".*"XMapType":"atomic","XValidations":null\}: only \[Description Type .*\] fields are allowed at the root/,
      ),
    ],
  ];
  for (const [name, object, ...errors] of cases) it(name, () => expect(errorsOnCreate(object)).toEqual(errors));

  it("is told of a place in the versions where they differ", () => {
    const versions = [version(), version("v2", { type: "object", properties: { f: {} } })];
    expect(errorsOnCreate(definition({ versions }))).toEqual([
      "spec.versions[1].schema.openAPIV3Schema.properties[f].type: Required value: must not be empty for specified object fields",
    ]);
  });
});

describe("a field's schema", () => {
  const list = (rest: JSONSchemaProps, items: JSONSchemaProps): JSONSchemaProps => ({ type: "array", items, ...rest });
  const keyed = { type: "object", properties: { k: { type: "string" } } };
  const text = { type: "string" };
  const cases: readonly (readonly [string, JSONSchemaProps, ...string[]])[] = [
    [
      "a type of its own",
      { type: "text" },
      `${F}.type: Unsupported value: "text": supported values: "array", "boolean", "integer", "number", "object", "string"`,
    ],
    ["a list of anything", { type: "array" }, `${F}.items: Required value: must be specified`],
    ["either of two types", { "x-kubernetes-int-or-string": true, anyOf: [{ type: "integer" }, { type: "string" }] }],
    [
      "types as alternatives",
      { type: "string", anyOf: [{ type: "string" }] },
      `${F}.anyOf[0].type: Forbidden: must be empty to be structural`,
    ],
    [
      "a pattern",
      { type: "string", pattern: "a(" },
      `${F}.pattern: Invalid value: "a(": must be a valid regular expression, but isn't: error parsing regexp: missing closing ): \`a(\``,
    ],
    ["a reference", { type: "string", $ref: "#/x" }, `${F}.$ref: Forbidden: $ref is not supported`],
    [
      "unique items",
      list({ uniqueItems: true }, text),
      `${F}.uniqueItems: Forbidden: uniqueItems cannot be set to true since the runtime complexity becomes quadratic`,
    ],
    [
      "a struct and a map at once",
      { ...keyed, additionalProperties: text },
      `${F}.additionalProperties: Forbidden: additionalProperties and properties are mutual exclusive`,
    ],
    [
      "keys of nothing",
      list({ "x-kubernetes-list-type": "map" }, keyed),
      `${F}.x-kubernetes-list-map-keys: Required value: must not be empty if x-kubernetes-list-type is map`,
    ],
    [
      "keys that may be absent",
      list({ "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": ["k"] }, keyed),
      `${F}.items.properties[k].default: Required value: this property is in x-kubernetes-list-map-keys, so it must have a default or be a required property`,
    ],
    [
      "a set of structs",
      list({ "x-kubernetes-list-type": "set" }, keyed),
      `${F}.items.x-kubernetes-map-type: Invalid value: null: must be atomic as item of a list with x-kubernetes-list-type=set`,
    ],
    [
      "an embedded resource",
      { type: "object", "x-kubernetes-embedded-resource": true },
      `${F}.properties: Required value: must not be empty if x-kubernetes-embedded-resource is true without x-kubernetes-preserve-unknown-fields`,
    ],
    ["a default", { type: "object", default: {}, properties: { a: { type: "integer", minimum: 1, default: 2 } } }],
    [
      "a default of another type",
      { type: "integer", default: "x" },
      `${F}.default: Invalid value: "string":  in body must be of type integer: "string"`,
    ],
    ["a default that is neither integer nor string", { "x-kubernetes-int-or-string": true, default: {} }],
    [
      "a default of another type, where one of the two is asked for elsewhere",
      { "x-kubernetes-int-or-string": true, anyOf: [{ type: "integer" }, { type: "string" }], default: 1.5 },
      `${F}.default: Invalid value: "": "" must validate at least one schema (anyOf)`,
      `${F}.default: Invalid value: "number":  in body must be of type integer: "number"`,
      `${F}.default: Invalid value: "": Checked value must be of type integer (default format) in `,
    ],
    ["a list as the default of a text whose format nobody knows", { type: "string", format: "odd", default: [] }],
    [
      "an object as its default",
      { type: "string", format: "odd", default: {} },
      `${F}.default: Invalid value: "":  in body must be of type odd: ""`,
    ],
    [
      "a default with more than there is",
      { ...keyed, default: { x: 1 } },
      `${F}.default: Invalid value: {"x":1}: must not have unknown fields`,
    ],
    [
      "a default that is no resource",
      {
        type: "object",
        "x-kubernetes-embedded-resource": true,
        "x-kubernetes-preserve-unknown-fields": true,
        default: { kind: "A" },
      },
      `${F}.default.apiVersion: Required value`,
    ],
    [
      "a default within metadata",
      {
        type: "object",
        "x-kubernetes-embedded-resource": true,
        properties: { metadata: { type: "object", properties: { name: { type: "string", default: "A/" } } } },
      },
      `${F}.properties[metadata].properties[name].default: Invalid value: "A/": must result in valid metadata: metadata.name: Invalid value: "A/": may not contain '/'`,
    ],
    ["a rule", { type: "string", default: "x", "x-kubernetes-validations": [{ rule: "self != ''" }] }],
    [
      "a rule that its own default breaks",
      {
        type: "string",
        default: "",
        "x-kubernetes-validations": [{ rule: "self != ''", message: "must be something" }],
      },
      `${F}.default: Invalid value: "": must be something`,
    ],
    [
      "a rule about what there was, in a list without keys",
      list(
        { maxItems: 3 },
        { type: "string", maxLength: 9, "x-kubernetes-validations": [{ rule: "self == oldSelf" }] },
      ),
      `${F}.items.x-kubernetes-validations[0].rule: Invalid value: "self == oldSelf": oldSelf cannot be used on the uncorrelatable portion of the schema within ${F}`,
    ],
    [
      "rules without sense",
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

  it("cannot bring about an answer without end", () => {
    const keys = Array.from({ length: 5000 }, (_, i) => `key${i}`);
    const errors = errorsOnCreate(
      withField(list({ "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": keys }, keyed)),
    );
    expect(errors[0]).toMatch(/entries must all be names of item properties$/);
    expect(errors.join("").length).toBeLessThan(5_000_000);
  });

  it.each<readonly [string, JSONSchemaProps, string]>([
    [
      "metadata",
      { type: "object", properties: { metadata: { type: "object", properties: { labels: { type: "object" } } } } },
      ".properties[metadata]: Forbidden: must not specify anything other than name and generateName, but metadata is implicitly specified",
    ],
    ["a list", { type: "array", items: text }, '.type: Invalid value: "array": must be object at the root'],
    [
      "what is only spoken of",
      { type: "object", anyOf: [{ required: ["a"], properties: { a: {} } }] },
      ".properties[a]: Required value: because it is defined in spec.validation.openAPIV3Schema.anyOf[0].properties[a]",
    ],
  ])("%s at the root", (_, schema, error) =>
    expect(errorsOnCreate(one({}, schema))).toEqual([`spec.validation.openAPIV3Schema${error}`]),
  );
});

describe("a changed definition", () => {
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
      "keeps scope and kind",
      (spec) => Object.assign(spec, { scope: "Cluster" }),
      'spec.scope: Invalid value: "Cluster": field is immutable',
    ],
    [
      "keeps versions that objects may be stored in",
      (spec) => {
        spec.versions = [{ ...version("v2"), storage: true }];
      },
      'status.storedVersions[0]: Invalid value: "v1": missing from spec.versions; v1 was previously a storage version, and must remain in spec.versions until a storage migration ensures no data remains persisted in v1 and removes v1 from status.storedVersions',
    ],
    [
      "may be stored in another version",
      (spec) => spec.versions.splice(0, 1, { ...version(), storage: false }, { ...version("v2"), storage: true }),
    ],
  ];
  for (const [name, edit, ...errors] of updates)
    it(name, () => expect(errorsOnUpdate(changed(old, edit), old)).toEqual(errors));

  it("may go on with what was allowed once", () => {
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

  it("remembers all versions that objects were stored in", () => {
    const object = changed(old, (spec) =>
      spec.versions.splice(0, 1, { ...version(), storage: false }, { ...version("v2"), storage: true }),
    );
    kind.prepareForUpdate?.(object, old, { now: 0, user: "" });
    expect(object.status.storedVersions).toEqual(["v1", "v2"]);
  });
});
