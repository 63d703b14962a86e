import { describe, expect, it } from "vitest";
import type { Kind } from "../../../../api/kinds/kind.js";
import { clusterRole } from "../../../../api/kinds/rbac/clusterrole/index.js";
import { clusterRoleBinding } from "../../../../api/kinds/rbac/clusterrolebinding/index.js";
import { role } from "../../../../api/kinds/rbac/role/index.js";
import { roleBinding } from "../../../../api/kinds/rbac/rolebinding/index.js";
import { DEFAULT_RELEASE } from "../../../../api/kinds/releases/index.js";
import type { Fixture } from "../../../support/fixture.js";

const GROUP = "rbac.authorization.k8s.io";
const findings = (kind: Kind, object: object): string[] => {
  const given = { metadata: {}, ...object } as Fixture;
  kind.defaults?.(given, DEFAULT_RELEASE);
  return (kind.validate?.(given, DEFAULT_RELEASE) ?? []).map((e) => `${e.field}: ${e.message}`);
};

describe("Role and ClusterRole", () => {
  const both = [role, clusterRole];
  it.each(both)("requires verbs, apiGroups and resources in a $kind rule", (kind) => {
    expect(findings(kind, { rules: [{ apiGroups: [""], resources: ["a"], verbs: ["get"] }, {}] })).toEqual([
      "rules[1].verbs: Required value: verbs must contain at least one value",
      "rules[1].apiGroups: Required value: resource rules must supply at least one api group",
      "rules[1].resources: Required value: resource rules must supply at least one resource",
    ]);
    expect(findings(kind, {})).toEqual([]);
  });
  it("allows nonResourceURLs only in separate ClusterRole rules", () => {
    const mixed = { rules: [{ verbs: ["get"], nonResourceURLs: ["/x", "/y"], resourceNames: ["n"] }] };
    const both =
      'rules[0].nonResourceURLs: Invalid value: ["/x","/y"]: rules cannot apply to both regular resources and non-resource URLs';
    expect(findings(clusterRole, mixed)).toEqual([both]);
    expect(findings(role, mixed)).toEqual([
      'rules[0].nonResourceURLs: Invalid value: ["/x","/y"]: namespaced rules cannot apply to non-resource URLs',
      both,
    ]);
    expect(findings(clusterRole, { rules: [{ verbs: ["get"], nonResourceURLs: ["/x"] }] })).toEqual([]);
  });
  it.each([
    [
      "rejects an aggregationRule without selectors",
      {},
      [
        "aggregationRule.clusterRoleSelectors: Required value: at least one clusterRoleSelector required if aggregationRule is non-nil",
      ],
    ],
    [
      "rejects an invalid aggregation selector",
      { clusterRoleSelectors: [{ matchLabels: { a: "b" } }, { matchExpressions: [{ key: "k", operator: "Is" }] }] },
      [
        'aggregationRule.clusterRoleSelectors[1].matchExpressions[0].operator: Invalid value: "Is": not a valid selector operator',
        "aggregationRule.clusterRoleSelectors[1]: Invalid value: null: invalid label selector.",
      ],
    ],
  ])("%s", (_title, aggregationRule, expected) => expect(findings(clusterRole, { aggregationRule })).toEqual(expected));
  it.each(["system:x", "a b", "A/b", "50%", "..", "Ünder_score"])(
    "validates the name '%s' as a path segment",
    (name) => {
      const bad =
        { "A/b": ["may not contain '/'"], "50%": ["may not contain '%'"], "..": ["may not be '..'"] }[name] ?? [];
      expect(role.validateName?.(name, false)).toEqual(bad);
    },
  );
});

describe("RoleBinding and ClusterRoleBinding", () => {
  const REF = { kind: "ClusterRole", name: "view" };
  it("defaults the apiGroup of roleRef, users and groups", () => {
    const subjects = ["User", "Group", "ServiceAccount", "Robot"].map((kind) => ({ kind, name: "x" }));
    const object = { metadata: {}, roleRef: { ...REF }, subjects } as unknown as Fixture;
    roleBinding.defaults?.(object, DEFAULT_RELEASE);
    expect(object.roleRef.apiGroup).toBe(GROUP);
    expect(object.subjects.map((s: { apiGroup?: string }) => s.apiGroup)).toEqual([GROUP, GROUP, undefined, undefined]);
  });
  it.each([
    [
      "a missing roleRef",
      roleBinding,
      {},
      ['roleRef.kind: Unsupported value: "": supported values: "Role", "ClusterRole"', "roleRef.name: Required value"],
    ],
    [
      "a Role in a ClusterRoleBinding",
      clusterRoleBinding,
      { roleRef: { kind: "Role", name: "r" } },
      ['roleRef.kind: Unsupported value: "Role": supported values: "ClusterRole"'],
    ],
    [
      "a roleRef in another API group",
      roleBinding,
      { roleRef: { ...REF, apiGroup: "shop" } },
      [`roleRef.apiGroup: Unsupported value: "shop": supported values: "${GROUP}"`],
    ],
    [
      "an invalid roleRef name",
      roleBinding,
      { roleRef: { kind: "Role", name: "a%b" } },
      ["roleRef.name: Invalid value: \"a%b\": may not contain '%'"],
    ],
  ] as const)("rejects %s", (_name, kind, object, expected) => expect(findings(kind, object)).toEqual(expected));
  it.each([
    [
      "rejects an unknown subject kind",
      { kind: "Robot", name: "r" },
      ['kind: Unsupported value: "Robot": supported values: "ServiceAccount", "User", "Group"'],
    ],
    ["requires a subject name", { kind: "User" }, ["name: Required value"]],
    [
      "rejects a Group in another API group",
      { kind: "Group", name: "g", apiGroup: "shop" },
      [`apiGroup: Unsupported value: "shop": supported values: "${GROUP}"`],
    ],
    [
      "rejects an apiGroup for a ServiceAccount",
      { kind: "ServiceAccount", name: "a", apiGroup: GROUP, namespace: "n" },
      [`apiGroup: Unsupported value: "${GROUP}": supported values: ""`],
    ],
    ["accepts any user name", { kind: "User", name: "anything goes: %/\\" }, []],
  ])("%s", (_title, subject, expected) => {
    for (const kind of [roleBinding, clusterRoleBinding])
      expect(findings(kind, { roleRef: REF, subjects: [subject] })).toEqual(expected.map((e) => `subjects[0].${e}`));
  });
  it("validates a ServiceAccount's name, and requires its namespace in a ClusterRoleBinding", () => {
    const subjects = [{ kind: "ServiceAccount", name: "a" }];
    expect(findings(roleBinding, { roleRef: REF, subjects })).toEqual([]);
    expect(findings(clusterRoleBinding, { roleRef: REF, subjects })).toEqual(["subjects[0].namespace: Required value"]);
    expect(findings(roleBinding, { roleRef: REF, subjects: [{ kind: "ServiceAccount", name: "A_" }] })[0]).toContain(
      'subjects[0].name: Invalid value: "A_": a lowercase',
    );
  });
  it("rejects a change of roleRef", () => {
    const meta = {
      metadata: {
        name: "b",
        namespace: "n",
        uid: "u",
        creationTimestamp: "2026-01-02T03:04:05Z",
        resourceVersion: "1",
      },
    };
    const old = { ...meta, roleRef: { ...REF, apiGroup: GROUP } } as unknown as Fixture;
    const now = { ...meta, roleRef: { ...REF, apiGroup: GROUP, name: "edit" } } as unknown as Fixture;
    expect(roleBinding.validateUpdate?.(old, old, DEFAULT_RELEASE)).toEqual([]);
    expect(roleBinding.validateUpdate?.(now, old, DEFAULT_RELEASE).map((e) => `${e.field}: ${e.message}`)).toEqual([
      `roleRef: Invalid value: {"APIGroup":"${GROUP}","Kind":"ClusterRole","Name":"edit"}: cannot change roleRef`,
    ]);
  });
  it("prints the role and subjects", () => {
    const at = { metadata: { name: "b", creationTimestamp: "2026-01-01T00:00:00Z" }, roleRef: REF };
    const subjects = ["User u", "Group g", "ServiceAccount a", "User v"].map((s) => ({
      kind: s.split(" ")[0],
      name: s.split(" ")[1],
    }));
    const row = roleBinding.printer?.row({ ...at, subjects } as unknown as Fixture, {
      now: Date.parse("2026-01-01T01:00:00Z"),
    });
    expect(row?.cells).toEqual(["b", "ClusterRole/view", "60m", "u, v", "g", "/a"]);
    expect(clusterRoleBinding.printer?.columns.map((c) => [c.name, c.priority ?? 0])).toEqual([
      ["Name", 0],
      ["Role", 0],
      ["Age", 0],
      ["Users", 1],
      ["Groups", 1],
      ["ServiceAccounts", 1],
    ]);
  });
});
