import { describe, expect, it } from "vitest";
import { typeWarnings } from "../../../../api/kinds/admissionregistration/validatingadmissionpolicy/type-checks.js";
import { kindsOf } from "../../../../api/kinds/apiextensions/kind.js";
import { KindCatalogue } from "../../../../api/kinds/catalogue.js";
import type { CustomResourceDefinition } from "../../../../api/kinds/schema/api/apiextensions.v1.js";

const kinds = new KindCatalogue();
const size = { type: "object", properties: { spec: { type: "object", properties: { size: { type: "integer" } } } } };
kinds.change({
  added: kindsOf({
    metadata: { name: "boxes.x.io" },
    spec: {
      group: "x.io",
      scope: "Namespaced",
      names: { kind: "Box", plural: "boxes", singular: "box", listKind: "BoxList" },
      versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: size } }],
    },
  } as unknown as CustomResourceDefinition),
});

const rule = (group: string, resources: string) => ({
  apiGroups: [group],
  apiVersions: ["v1"],
  resources: resources.split(" "),
  operations: ["CREATE"],
});

/** The type-checking warnings for an expression, one per line, without positions. */
function findings(resources: string, expression: string, more: object = {}): string[] {
  const [names = "", ...group] = resources.split(".");
  const spec = {
    matchConstraints: { resourceRules: [rule(group.join("."), names)] },
    validations: [{ expression }],
    ...more,
  };
  return typeWarnings(spec, kinds, 7).flatMap(({ warning }) =>
    warning
      .split("\n")
      .flatMap((line) => (line.includes("ERROR") ? [line.replace(/ERROR: <input>:\d+:\d+: /, "")] : [])),
  );
}

const variables = [
  { name: "data", expression: "object.data" },
  { name: "none", expression: "object.none" },
];
const mismatch = (kind: string, types: string, operator = "_==_"): string =>
  `${kind}: found no matching overload for '${operator}' applied to '(${types})'`;

describe("admission policy type checking", () => {
  it.each<[string, string, string, string[], object?]>([
    [
      "accepts a well-typed ConfigMap expression",
      "configmaps",
      "object.data.a == 'b' && object.metadata.namespace == 'x' && object.kind == ''",
      [],
    ],
    [
      "warns when a string is compared with an int",
      "configmaps",
      "object.data.a == 1",
      [mismatch("/v1, Kind=ConfigMap", "string, int")],
    ],
    [
      "warns about an undefined field",
      "configmaps",
      "object.spec == 1",
      ["/v1, Kind=ConfigMap: undefined field 'spec'"],
    ],
    ["types Secret data as bytes", "secrets", "object.data.a == 'b'", [mismatch("/v1, Kind=Secret", "bytes, string")]],
    [
      "distinguishes struct types",
      "pods",
      "object.spec == object.status",
      [mismatch("/v1, Kind=Pod", "Pod7.spec, Pod7.status")],
    ],
    [
      "names the type of a list item",
      "pods",
      "object.spec.containers[0] == 1",
      [mismatch("/v1, Kind=Pod", "Pod7.spec.containers.@idx, int")],
    ],
    [
      "treats resource limits as undefined",
      "pods",
      "has(object.spec.containers[0].resources.limits)",
      ["/v1, Kind=Pod: undefined field 'limits'"],
    ],
    [
      "types creationTimestamp as a timestamp",
      "pods",
      "object.metadata.creationTimestamp > timestamp('2020-01-01T00:00:00Z')",
      [],
    ],
    [
      "accepts a string for an int-or-string field",
      "pods",
      "object.spec.containers[0].livenessProbe.httpGet.port == 'http'",
      [],
    ],
    [
      "warns only for the kind that lacks a field",
      "deployments statefulsets daemonsets.apps",
      "object.spec.replicas > 1",
      ["apps/v1, Kind=DaemonSet: undefined field 'replicas'"],
    ],
    [
      "accepts the fields of a custom resource",
      "boxes.x.io",
      "object.spec.size > 1 && object.metadata.labels.a == 'b'",
      [],
    ],
    [
      "warns about an undefined custom field",
      "boxes.x.io",
      "object.spec.weight > 1",
      ["x.io/v1, Kind=Box: undefined field 'weight'"],
    ],
    ["skips wildcard resources", "*", "object.none", []],
    ["skips subresources", "pods/status", "object.none", []],
    ["skips unknown resources", "nothings", "object.none", []],
    [
      "infers the type of a variable",
      "configmaps",
      "variables.data.a == 1",
      [mismatch("/v1, Kind=ConfigMap", "string, int")],
      { variables },
    ],
    ["does not warn about the use of an ill-typed variable", "configmaps", "variables.none == 1", [], { variables }],
    [
      "types params by paramKind",
      "configmaps",
      "params.data.a == 1",
      [mismatch("/v1, Kind=ConfigMap", "string, int")],
      { paramKind: { apiVersion: "v1", kind: "ConfigMap" } },
    ],
    [
      "skips params of an unknown kind",
      "configmaps",
      "params.data.a == 1",
      [],
      { paramKind: { apiVersion: "y.io/v1", kind: "Unknown" } },
    ],
    ["accepts authorizer calls", "configmaps", "authorizer.group('').resource('pods').check('get').allowed()", []],
    [
      "handles the recursive schema of CRDs",
      "customresourcedefinitions.apiextensions.k8s.io",
      "object.spec.versions[0].schema.openAPIV3Schema.type == 'object'",
      [],
    ],
  ])("%s", (_title, resources, expression, expected, more) => {
    expect(findings(resources, expression, more)).toEqual(expected);
  });

  it("checks messageExpression too", () => {
    const validations = [{ expression: "true" }, { expression: "true", messageExpression: "object.none" }];
    const [warning] = typeWarnings({ matchConstraints: { resourceRules: [rule("", "pods")] }, validations }, kinds, 7);
    expect(warning?.fieldRef).toBe("spec.validations[1].messageExpression");
  });
});
