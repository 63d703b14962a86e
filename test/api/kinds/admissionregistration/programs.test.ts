import { describe, expect, it } from "vitest";
import { validatingAdmissionPolicy } from "../../../../api/kinds/admissionregistration/validatingadmissionpolicy/index.js";
import { createErrors } from "../support.js";

const resourceRules = [{ apiGroups: ["a"], apiVersions: ["v1"], resources: ["b"], operations: ["CREATE"] }];
const POLICY = { spec: { matchConstraints: { resourceRules }, validations: [{ expression: "true" }] } };

describe("CEL program instantiation in admission policies", () => {
  const internal = (field: string, why: string): string =>
    `${field}: Internal error: program instantiation failed: ${why}`;
  const undefinedType = "reference to undefined type: timestamp";
  const typed = "type(object.x) == timestamp";

  it.each<[string, object, string]>([
    [
      "rejects an undefined type in a validation",
      { validations: [{ expression: typed }] },
      internal("spec.validations[0].expression", undefinedType),
    ],
    [
      "rejects an undefined type in a messageExpression",
      { validations: [{ expression: "true", messageExpression: `string(${typed})` }] },
      internal("spec.validations[0].messageExpression", undefinedType),
    ],
    [
      "rejects an undefined type in a variable",
      { variables: [{ name: "a", expression: typed }] },
      internal("spec.variables[0].expression", undefinedType),
    ],
    [
      "rejects an undefined type in a matchCondition",
      { matchConditions: [{ name: "a", expression: typed }] },
      internal("spec.matchConditions[0].expression", undefinedType),
    ],
    [
      "rejects an undefined type in an audit annotation",
      { auditAnnotations: [{ key: "a", valueExpression: `string(${typed})` }] },
      internal("spec.auditAnnotations[0].valueExpression", undefinedType),
    ],
    [
      "rejects a reference to the AdmissionRequest type",
      { validations: [{ expression: "type(request) == kubernetes.AdmissionRequest" }] },
      internal("spec.validations[0].expression", "reference to undefined type: kubernetes.AdmissionRequest"),
    ],
    [
      "rejects a failing constant conversion",
      { validations: [{ expression: "int('x') == 1" }] },
      internal("spec.validations[0].expression", "type conversion error from 'string' to 'int'"),
    ],
    [
      "accepts google.protobuf.Timestamp",
      { validations: [{ expression: "type(object.x) == google.protobuf.Timestamp" }] },
      "",
    ],
  ])("%s", (_title, spec, expected) => {
    expect(
      createErrors(validatingAdmissionPolicy, { metadata: { name: "p" }, spec: { ...POLICY.spec, ...spec } }).join(),
    ).toBe(expected);
  });
});
