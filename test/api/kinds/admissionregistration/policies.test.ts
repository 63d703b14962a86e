import { describe, expect, it } from "vitest";
import { mutatingAdmissionPolicy } from "../../../../api/kinds/admissionregistration/mutatingadmissionpolicy/index.js";
import { mutatingAdmissionPolicyBinding } from "../../../../api/kinds/admissionregistration/mutatingadmissionpolicybinding/index.js";
import { validatingAdmissionPolicy } from "../../../../api/kinds/admissionregistration/validatingadmissionpolicy/index.js";
import { validatingAdmissionPolicyBinding } from "../../../../api/kinds/admissionregistration/validatingadmissionpolicybinding/index.js";
import { DEFAULT_RELEASE } from "../../../../api/kinds/releases/index.js";
import { jsonPathError } from "../../../../api/kinds/validation/jsonpath.js";
import type { Fixture } from "../../../support/fixture.js";
import { createErrors, tableCells, updateErrors } from "../support.js";

const RULE = { apiGroups: ["a"], apiVersions: ["v1"], resources: ["b"], operations: ["CREATE"] };
const POLICY = { spec: { matchConstraints: { resourceRules: [RULE] }, validations: [{ expression: "true" }] } };

describe("ValidatingAdmissionPolicy", () => {
  it.each([
    [
      "rejects an empty spec",
      {},
      [
        "spec.matchConstraints: Required value",
        "spec.validations: Required value: validations or auditAnnotations must contain at least one item",
        "spec.auditAnnotations: Required value: validations or auditAnnotations must contain at least one item",
      ],
    ],
    [
      "accepts a valid policy",
      {
        spec: {
          matchConstraints: {
            resourceRules: [{ apiGroups: ["a"], apiVersions: ["v1"], resources: ["b"], operations: ["CREATE"] }],
          },
          validations: [{ expression: "true" }],
        },
      },
      [],
    ],
    [
      "rejects an invalid failurePolicy, paramKind and matchConstraints",
      {
        spec: {
          matchConstraints: {},
          validations: [{ expression: "true" }],
          failurePolicy: "X",
          paramKind: { apiVersion: "a/b/c", kind: "_" },
        },
      },
      [
        'spec.failurePolicy: Unsupported value: "X": supported values: "Fail", "Ignore"',
        'spec.paramKind.apiVersion: Invalid value: "a/b/c": unexpected GroupVersion string: a/b/c',
        "spec.paramKind.kind: Invalid value: \"_\": may have mixed case, but should otherwise match: a DNS-1035 label must consist of lower case alphanumeric characters or '-', start with an alphabetic character, and end with an alphanumeric character (e.g. 'my-name',  or 'abc-123', regex used for validation is '[a-z]([-a-z0-9]*[a-z0-9])?')",
        "spec.matchConstraints.resourceRules: Required value",
      ],
    ],
    [
      "rejects invalid and duplicate resourceNames",
      {
        spec: {
          matchConstraints: {
            resourceRules: [
              {
                apiGroups: ["a"],
                apiVersions: ["v1"],
                resources: ["b"],
                operations: ["CREATE"],
                resourceNames: ["a/b", "c", "c"],
              },
            ],
          },
          validations: [{ expression: "true" }],
        },
      },
      [
        "spec.matchConstraints.resourceRules[0].resourceNames[0]: Invalid value: \"a/b\": may not contain '/'",
        'spec.matchConstraints.resourceRules[0].resourceNames[2]: Duplicate value: "c"',
      ],
    ],
    [
      "rejects invalid validations",
      {
        spec: {
          matchConstraints: {
            resourceRules: [{ apiGroups: ["a"], apiVersions: ["v1"], resources: ["b"], operations: ["CREATE"] }],
          },
          validations: [
            {},
            { expression: "object.x ==" },
            { expression: "1", message: " ", messageExpression: " ", reason: "X" },
            { expression: "true", message: "a\nb", messageExpression: "1" },
          ],
        },
      },
      [
        "spec.validations[0].expression: Required value: expression is not specified",
        "spec.validations[1].expression: Invalid value: \"object.x ==\": compilation failed: ERROR: <input>:1:12: Syntax error: mismatched input '<EOF>' expecting {'[', '{', '(', '.', '-', '!', 'true', 'false', 'null', NUM_FLOAT, NUM_INT, NUM_UINT, STRING, BYTES, IDENTIFIER}\n | object.x ==\n | ...........^",
        'spec.validations[2].expression: Invalid value: "1": must evaluate to bool but got int',
        'spec.validations[2].messageExpression: Invalid value: " ": must be non-empty if specified',
        'spec.validations[2].message: Invalid value: " ": must be non-empty if specified',
        'spec.validations[2].reason: Unsupported value: "X": supported values: "Forbidden", "Invalid", "RequestEntityTooLarge"',
        'spec.validations[3].messageExpression: Invalid value: "1": must evaluate to string but got int',
        'spec.validations[3].message: Invalid value: "a\\nb": must not contain line breaks',
      ],
    ],
    [
      "rejects a reference to an undeclared variable",
      {
        spec: {
          matchConstraints: {
            resourceRules: [{ apiGroups: ["a"], apiVersions: ["v1"], resources: ["b"], operations: ["CREATE"] }],
          },
          validations: [{ expression: "variables.a == 1" }],
        },
      },
      [
        "spec.validations[0].expression: Invalid value: \"variables.a == 1\": compilation failed: ERROR: <input>:1:1: undeclared reference to 'variables' (in container '')\n | variables.a == 1\n | ^",
      ],
    ],
    [
      "rejects invalid variable names and types",
      {
        spec: {
          matchConstraints: {
            resourceRules: [{ apiGroups: ["a"], apiVersions: ["v1"], resources: ["b"], operations: ["CREATE"] }],
          },
          validations: [
            { expression: "variables.a[0] == 'x'" },
            { expression: "variables.b.anything" },
            { expression: "variables.c" },
          ],
          variables: [
            { name: "if", expression: "1" },
            { name: "a", expression: "[1]" },
            { name: "b", expression: "variables.a + 'x'" },
          ],
        },
      },
      [
        'spec.variables[0].name: Invalid value: "if": must be a valid CEL identifier',
        "spec.variables[2].expression: Invalid value: \"variables.a + 'x'\": compilation failed: ERROR: <input>:1:13: found no matching overload for '_+_' applied to '(list(int), string)'\n | variables.a + 'x'\n | ............^",
        "spec.validations[0].expression: Invalid value: \"variables.a[0] == 'x'\": compilation failed: ERROR: <input>:1:16: found no matching overload for '_==_' applied to '(int, string)'\n | variables.a[0] == 'x'\n | ...............^",
        'spec.validations[1].expression: Invalid value: "variables.b.anything": must evaluate to bool but got dyn',
        "spec.validations[2].expression: Invalid value: \"variables.c\": compilation failed: ERROR: <input>:1:10: undefined field 'c'\n | variables.c\n | .........^",
      ],
    ],
    [
      "rejects invalid auditAnnotations",
      {
        spec: {
          matchConstraints: {
            resourceRules: [{ apiGroups: ["a"], apiVersions: ["v1"], resources: ["b"], operations: ["CREATE"] }],
          },
          validations: [{ expression: "true" }],
          auditAnnotations: [
            { key: "a", valueExpression: "1" },
            { key: "a", valueExpression: "null" },
            { key: "B!", valueExpression: " " },
          ],
        },
      },
      [
        'spec.auditAnnotations[0].valueExpression: Invalid value: "1": must evaluate to one of [string null_type] but got int',
        'spec.auditAnnotations[1].key: Duplicate value: "a"',
        "spec.auditAnnotations[2].key: Invalid value: \"x/B!\": name part must consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character (e.g. 'MyName',  or 'my.name',  or '123-abc', regex used for validation is '([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]')",
        "spec.auditAnnotations[2].valueExpression: Required value: valueExpression is not specified",
      ],
    ],
    [
      "rejects params in a matchCondition without paramKind",
      {
        spec: {
          matchConstraints: {
            resourceRules: [{ apiGroups: ["a"], apiVersions: ["v1"], resources: ["b"], operations: ["CREATE"] }],
          },
          validations: [{ expression: "true" }],
          matchConditions: [{ name: "a", expression: "params.x" }],
        },
      },
      [
        "spec.matchConditions[0].expression: Invalid value: \"params.x\": compilation failed: ERROR: <input>:1:1: undeclared reference to 'params' (in container '')\n | params.x\n | ^",
      ],
    ],
    [
      "rejects a dyn matchCondition and authorizer in a messageExpression",
      {
        spec: {
          matchConstraints: {
            resourceRules: [{ apiGroups: ["a"], apiVersions: ["v1"], resources: ["b"], operations: ["CREATE"] }],
          },
          validations: [{ expression: "params.x == 1", messageExpression: "authorizer.path('a')" }],
          paramKind: { apiVersion: "v1", kind: "ConfigMap" },
          matchConditions: [{ name: "a", expression: "params.x" }],
        },
      },
      [
        'spec.matchConditions[0].expression: Invalid value: "params.x": must evaluate to bool but got dyn',
        "spec.validations[0].messageExpression: Invalid value: \"authorizer.path('a')\": compilation failed: ERROR: <input>:1:1: undeclared reference to 'authorizer' (in container '')\n | authorizer.path('a')\n | ^",
      ],
    ],
  ])("%s", (_title, fields, expected) => {
    expect(createErrors(validatingAdmissionPolicy, fields)).toEqual(expected);
  });

  it("revalidates matchConditions only when they change", () => {
    const bad = { spec: { ...POLICY.spec, matchConditions: [{ name: "a", expression: "params.x" }] } };
    expect(updateErrors(validatingAdmissionPolicy, bad, bad)).toEqual([]);
    expect(updateErrors(validatingAdmissionPolicy, POLICY, bad)).toHaveLength(1);
  });

  it("prints the number of validations and the paramKind", () => {
    expect(tableCells(validatingAdmissionPolicy, POLICY).slice(1, 3)).toEqual([1, "<unset>"]);
    expect(
      tableCells(validatingAdmissionPolicy, {
        spec: { ...POLICY.spec, paramKind: { apiVersion: "v1", kind: "ConfigMap" } },
      })[2],
    ).toBe("v1/ConfigMap");
  });

  it("warns about the reserved name suffix .static.k8s.io", () => {
    expect(validatingAdmissionPolicy.warnings?.({ metadata: { name: "a.static.k8s.io" } } as Fixture)).toEqual([
      'metadata.name: names ending with ".static.k8s.io" are reserved for static manifest-based configurations and cannot be managed via the API',
    ]);
  });

  it("requires a valid JSONPath in a status warning's fieldRef", () => {
    const status = validatingAdmissionPolicy.status as Exclude<
      typeof validatingAdmissionPolicy.status,
      true | undefined
    >;
    const judge = (fieldRef: string): string[] =>
      status
        .validateUpdate(
          { metadata: {}, status: { typeChecking: { expressionWarnings: [{ fieldRef, warning: "w" }] } } } as Fixture,
          { metadata: {} } as Fixture,
          DEFAULT_RELEASE,
        )
        .map((e) => e.message);
    expect(judge("spec.validations[0].expression")).toEqual([]);
    expect(judge("")).toEqual(["Required value"]);
    expect(judge("spec[a")).toEqual(['Invalid value: "spec[a": invalid JSONPath: unterminated array']);
  });

  it.each([
    ["{.a.b[0]['c'].d[*]..e[1:2]}", undefined],
    ["{.items[?(@.a=='b')].c}", undefined],
    ["{.a", "unclosed action"],
    ["{.a[}", "unterminated array"],
    ["{.a[x]}", "invalid array index x"],
    ["{.a[?(@.b]}", "unterminated filter"],
    ["{.a.. ..b}", "invalid multiple recursive descent"],
    ["{!}", "unrecognized character in action: U+0021 '!'"],
  ])("checks the syntax of the JSONPath %s", (path, error) => expect(jsonPathError(path)).toBe(error));
});

describe("MutatingAdmissionPolicy", () => {
  it.each([
    [
      "rejects an empty spec",
      {},
      [
        "spec.matchConstraints: Required value",
        "spec.mutations: Required value: mutations must contain at least one item",
        "spec.reinvocationPolicy: Required value",
      ],
    ],
    [
      "accepts a valid policy",
      {
        spec: {
          matchConstraints: {
            resourceRules: [{ apiGroups: ["a"], apiVersions: ["v1"], resources: ["b"], operations: ["CREATE"] }],
          },
          reinvocationPolicy: "Never",
          mutations: [
            {
              patchType: "JSONPatch",
              jsonPatch: { expression: "[JSONPatch{op: 'add', path: '/' + jsonpatch.escapeKey('a'), value: 1}]" },
            },
            { patchType: "ApplyConfiguration", applyConfiguration: { expression: "Object{spec: Object.spec{a: 1}}" } },
          ],
        },
      },
      [],
    ],
    [
      "rejects the DELETE operation and invalid mutations",
      {
        spec: {
          matchConstraints: {
            resourceRules: [{ apiGroups: ["a"], apiVersions: ["v1"], resources: ["b"], operations: ["DELETE"] }],
          },
          reinvocationPolicy: "Never",
          mutations: [
            {},
            { patchType: "X" },
            { patchType: "JSONPatch", applyConfiguration: {} },
            { patchType: "JSONPatch", jsonPatch: { expression: "[JSONPatch{nope: 1}]" } },
            { patchType: "ApplyConfiguration", applyConfiguration: { expression: "Object.spec{}" } },
          ],
        },
      },
      [
        'spec.matchConstraints.resourceRules.operations: Unsupported value: "DELETE": supported values: "*", "CONNECT", "CREATE", "UPDATE"',
        "spec.mutations[0].patchType: Required value",
        'spec.mutations[1].patchType: Unsupported value: "X": supported values: "ApplyConfiguration", "JSONPatch"',
        "spec.mutations[2].jsonPatch: Required value: must be specified when patchType is JSONPatch",
        'spec.mutations[2].applyConfiguration: Invalid value: "{applyConfiguration}": must not be specified when patchType is JSONPatch',
        "spec.mutations[3].jsonPatch.expression: Invalid value: \"[JSONPatch{nope: 1}]\": compilation failed: ERROR: <input>:1:16: expected type of field 'nope' is '' but provided type is 'int'\n | [JSONPatch{nope: 1}]\n | ...............^",
        'spec.mutations[4].applyConfiguration.expression: Invalid value: "Object.spec{}": must evaluate to Object but got Object.spec',
      ],
    ],
  ])("%s", (_title, fields, expected) => {
    expect(createErrors(mutatingAdmissionPolicy, fields)).toEqual(expected);
  });
});

describe("admission policy binding strategy", () => {
  it.each([
    [
      "rejects an empty spec",
      {},
      [
        "spec.policyName: Required value",
        "spec.validationActions: Required value: at least one validation action is required",
      ],
    ],
    [
      "rejects an invalid policyName and validationActions",
      { spec: { policyName: "Bad_", validationActions: ["X", "Deny", "Warn", "Deny"] } },
      [
        "spec.policyName: Invalid value: \"Bad_\": a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character (e.g. 'example.com', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')",
        'spec.validationActions[0]: Unsupported value: "X": supported values: "Audit", "Deny", "Warn"',
        'spec.validationActions[3]: Duplicate value: "Deny"',
        'spec.validationActions: Invalid value: ["X","Deny","Warn","Deny"]: must not contain both Deny and Warn (repeating the same validation failure information in the API response and headers serves no purpose)',
      ],
    ],
    [
      "rejects an unknown matchPolicy",
      { spec: { policyName: "a", validationActions: ["Audit"], matchResources: { matchPolicy: "X" } } },
      ['spec.matchResources.matchPolicy: Unsupported value: "X": supported values: "Equivalent", "Exact"'],
    ],
    [
      "rejects an empty paramRef",
      { spec: { policyName: "a", validationActions: ["Deny"], paramRef: {} } },
      [
        "spec.paramRef: Required value: one of name or selector must be specified",
        "spec.paramRef.parameterNotFoundAction: Required value",
      ],
    ],
    [
      "rejects a paramRef with both name and selector",
      {
        spec: {
          policyName: "a",
          validationActions: ["Deny"],
          paramRef: { name: "a/b", selector: {}, parameterNotFoundAction: "X" },
        },
      },
      [
        "spec.paramRef.name: Invalid value: \"a/b\": may not contain '/'",
        "spec.paramRef.name: Forbidden: name and selector are mutually exclusive",
        "spec.paramRef.selector: Forbidden: name and selector are mutually exclusive",
        'spec.paramRef.parameterNotFoundAction: Unsupported value: "X": supported values: "Deny", "Allow"',
      ],
    ],
    [
      "accepts a paramRef with a selector",
      {
        spec: {
          policyName: "a",
          validationActions: ["Deny"],
          paramRef: { selector: { matchLabels: { a: "b" } }, parameterNotFoundAction: "Deny" },
        },
      },
      [],
    ],
  ])("%s", (_title, fields, expected) => {
    expect(createErrors(validatingAdmissionPolicyBinding, fields)).toEqual(expected);
  });
  it.each([
    ["rejects a mutating binding without policyName", {}, ["spec.policyName: Required value"]],
    [
      "rejects a mutating binding for DELETE",
      {
        spec: {
          policyName: "a",
          matchResources: {
            resourceRules: [{ apiGroups: ["a"], apiVersions: ["v1"], resources: ["b"], operations: ["DELETE"] }],
          },
        },
      },
      [
        'spec.matchResources.resourceRules.operations: Unsupported value: "DELETE": supported values: "*", "CONNECT", "CREATE", "UPDATE"',
      ],
    ],
  ])("%s", (_title, fields, expected) => {
    expect(createErrors(mutatingAdmissionPolicyBinding, fields)).toEqual(expected);
  });

  it("prints the paramRef", () => {
    const shown = (paramRef: object): unknown =>
      tableCells(mutatingAdmissionPolicyBinding, { spec: { policyName: "p", paramRef } })[2];
    expect(shown({ name: "a" })).toBe("*/a");
    expect(shown({ name: "a", namespace: "n" })).toBe("n/a");
    expect(
      shown({
        selector: {
          matchLabels: { b: "2", a: "1" },
          matchExpressions: [{ key: "k", operator: "In", values: ["x", "y"] }],
        },
      }),
    ).toBe(
      "&LabelSelector{MatchLabels:map[string]string{a: 1,b: 2,},MatchExpressions:[]LabelSelectorRequirement{LabelSelectorRequirement{Key:k,Operator:In,Values:[x y],},},}",
    );
  });
});
