import { describe, expect, it } from "vitest";
import { validatingAdmissionPolicy } from "../../../../api/kinds/admissionregistration/validatingadmissionpolicy/index.js";
import { onCreate } from "../support.js";

const resourceRules = [{ apiGroups: ["a"], apiVersions: ["v1"], resources: ["b"], operations: ["CREATE"] }];
const POLICY = { spec: { matchConstraints: { resourceRules }, validations: [{ expression: "true" }] } };

describe("expressions that can be compiled, but not run", () => {
  const internal = (field: string, why: string): string =>
    `${field}: Internal error: program instantiation failed: ${why}`;
  const undefinedType = "reference to undefined type: timestamp";
  const typed = "type(object.x) == timestamp";

  it.each<[object, string]>([
    [{ validations: [{ expression: typed }] }, internal("spec.validations[0].expression", undefinedType)],
    [
      { validations: [{ expression: "true", messageExpression: `string(${typed})` }] },
      internal("spec.validations[0].messageExpression", undefinedType),
    ],
    [{ variables: [{ name: "a", expression: typed }] }, internal("spec.variables[0].expression", undefinedType)],
    [
      { matchConditions: [{ name: "a", expression: typed }] },
      internal("spec.matchConditions[0].expression", undefinedType),
    ],
    [
      { auditAnnotations: [{ key: "a", valueExpression: `string(${typed})` }] },
      internal("spec.auditAnnotations[0].valueExpression", undefinedType),
    ],
    [
      { validations: [{ expression: "type(request) == kubernetes.AdmissionRequest" }] },
      internal("spec.validations[0].expression", "reference to undefined type: kubernetes.AdmissionRequest"),
    ],
    [
      { validations: [{ expression: "int('x') == 1" }] },
      internal("spec.validations[0].expression", "type conversion error from 'string' to 'int'"),
    ],
    [{ validations: [{ expression: "type(object.x) == google.protobuf.Timestamp" }] }, ""],
  ])("%j: %s", (spec, expected) => {
    expect(
      onCreate(validatingAdmissionPolicy, { metadata: { name: "p" }, spec: { ...POLICY.spec, ...spec } }).join(),
    ).toBe(expected);
  });
});
