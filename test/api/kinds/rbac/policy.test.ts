import { describe, expect, it } from "vitest";
import type { KubeObject } from "../../../../api/kinds/object.js";
import { clusterRole } from "../../../../api/kinds/rbac/clusterrole/index.js";
import { clusterRoleBinding } from "../../../../api/kinds/rbac/clusterrolebinding/index.js";
import { bootstrapPolicy } from "../../../../api/kinds/rbac/policy/parse.js";
import { reconcilePolicy } from "../../../../api/kinds/rbac/policy/reconcile.js";
import { role } from "../../../../api/kinds/rbac/role/index.js";
import { roleBinding } from "../../../../api/kinds/rbac/rolebinding/index.js";
import { DEFAULT_RELEASE } from "../../../../api/kinds/releases/index.js";
import type { Fixture } from "../../../support/fixture.js";

const policy = bootstrapPolicy(DEFAULT_RELEASE);
const find = (kind: string, name: string, namespace?: string): KubeObject =>
  policy.find((o) => o.kind === kind && o.metadata.name === name && o.metadata.namespace === namespace) as KubeObject;
const count = (kind: string): number => policy.filter((o) => o.kind === kind).length;
const KINDS = {
  Role: role,
  RoleBinding: roleBinding,
  ClusterRole: clusterRole,
  ClusterRoleBinding: clusterRoleBinding,
} as const;

describe("the RBAC bootstrap policy", () => {
  it("has as many unique roles and bindings as Kubernetes 1.36", () => {
    expect(["ClusterRole", "ClusterRoleBinding", "Role", "RoleBinding"].map(count)).toEqual([69, 50, 7, 7]);
    expect(new Set(policy.map((o) => [o.kind, o.metadata.namespace, o.metadata.name].join())).size).toBe(policy.length);
  });
  it("is valid and defaulted, and binds only existing roles", () => {
    for (const object of policy) {
      const kind = KINDS[object.kind as keyof typeof KINDS];
      const before = structuredClone(object);
      kind.defaults?.(object as Fixture, DEFAULT_RELEASE);
      expect(object).toEqual(before);
      expect([object.metadata.name, kind.validate?.(object as Fixture, DEFAULT_RELEASE)]).toEqual([
        object.metadata.name,
        [],
      ]);
      if (object.roleRef)
        expect(find(object.roleRef.kind, object.roleRef.name, object.metadata.namespace)).toBeDefined();
    }
  });
  it("has the autoupdate annotation and the bootstrapping label", () => {
    for (const { metadata } of policy) {
      expect(metadata.annotations).toEqual({ "rbac.authorization.kubernetes.io/autoupdate": "true" });
      expect(metadata.labels?.["kubernetes.io/bootstrapping"]).toBe("rbac-defaults");
    }
  });
  it.each([
    [
      "cluster-admin",
      [
        { verbs: ["*"], apiGroups: ["*"], resources: ["*"] },
        { verbs: ["*"], nonResourceURLs: ["*"] },
      ],
    ],
    [
      "system:public-info-viewer",
      [{ verbs: ["get"], nonResourceURLs: ["/healthz", "/livez", "/readyz", "/version", "/version/"] }],
    ],
    [
      "system:certificates.k8s.io:legacy-unknown-approver",
      [
        {
          verbs: ["approve"],
          apiGroups: ["certificates.k8s.io"],
          resources: ["signers"],
          resourceNames: ["kubernetes.io/legacy-unknown"],
        },
      ],
    ],
    [
      "system:controller:clusterrole-aggregation-controller",
      [
        {
          verbs: ["escalate", "get", "list", "patch", "update", "watch"],
          apiGroups: ["rbac.authorization.k8s.io"],
          resources: ["clusterroles"],
        },
      ],
    ],
    [
      "system:controller:root-ca-cert-publisher",
      [
        { verbs: ["create", "update"], apiGroups: [""], resources: ["configmaps"] },
        { verbs: ["create", "patch", "update"], apiGroups: ["", "events.k8s.io"], resources: ["events"] },
      ],
    ],
  ])("has the expected rules for %s", (name, rules) => expect(find("ClusterRole", name).rules).toEqual(rules));
  it("defines edit as an aggregated role that aggregates to admin", () => {
    const { metadata, aggregationRule } = find("ClusterRole", "edit");
    expect(metadata.labels?.["rbac.authorization.k8s.io/aggregate-to-admin"]).toBe("true");
    expect(aggregationRule).toEqual({
      clusterRoleSelectors: [{ matchLabels: { "rbac.authorization.k8s.io/aggregate-to-edit": "true" } }],
    });
  });
  it.each([
    [
      "ClusterRoleBinding",
      "system:public-info-viewer",
      undefined,
      ["Group/system:authenticated", "Group/system:unauthenticated"],
    ],
    ["ClusterRoleBinding", "system:controller:job-controller", undefined, ["ServiceAccount/job-controller"]],
    ["ClusterRoleBinding", "system:node", undefined, []],
    [
      "RoleBinding",
      "system::leader-locking-kube-scheduler",
      "kube-system",
      ["User/system:kube-scheduler", "ServiceAccount/kube-scheduler"],
    ],
  ])("has the expected subjects in the %s %s", (kind, name, namespace, expected) => {
    const subjects: { kind: string; name: string; namespace?: string }[] = find(kind, name, namespace).subjects ?? [];
    expect(subjects.map((s) => `${s.kind}/${s.name}`)).toEqual(expected);
    for (const s of subjects) expect(s.namespace).toBe(s.kind === "ServiceAccount" ? "kube-system" : undefined);
  });
});

describe("RBAC reconciliation at startup", () => {
  const expected = find("ClusterRole", "system:heapster");
  const rules = expected.rules as { verbs: string[] }[];
  const binding = find("ClusterRoleBinding", "system:kube-dns");
  it("keeps extra rules and subjects", () => {
    const more = { ...expected, rules: [{ verbs: ["get"], apiGroups: ["shop"], resources: ["carts"] }, ...rules] };
    expect(reconcilePolicy(more, expected)).toEqual({ action: "none" });
    expect(
      reconcilePolicy({ ...binding, subjects: [...binding.subjects, { kind: "Group", name: "g" }] }, binding),
    ).toEqual({ action: "none" });
  });
  it("appends missing permissions, one rule per verb", () => {
    const less = { ...expected, rules: [{ ...rules[0], verbs: ["get", "watch"] }] };
    const done = reconcilePolicy(less, expected);
    expect(done.action === "update" && done.object.rules?.slice(1)).toEqual([
      ...["events", "namespaces", "nodes", "pods"].map((r) => ({ verbs: ["list"], apiGroups: [""], resources: [r] })),
      ...["get", "list", "watch"].map((v) => ({ verbs: [v], apiGroups: ["extensions"], resources: ["deployments"] })),
    ]);
  });
  it("adds missing labels and annotations without overwriting values", () => {
    const bare = {
      ...expected,
      metadata: { name: "system:heapster", labels: { mine: "x", "kubernetes.io/bootstrapping": "other" } },
    };
    const done = reconcilePolicy(bare, expected);
    expect(done.action === "update" && done.object.metadata).toEqual({
      name: "system:heapster",
      labels: { mine: "x", "kubernetes.io/bootstrapping": "other" },
      annotations: expected.metadata.annotations,
    });
  });
  it("skips objects with autoupdate set to false", () => {
    const annotations = { "rbac.authorization.kubernetes.io/autoupdate": "false" };
    expect(reconcilePolicy({ metadata: { name: "x", annotations }, rules: [] }, expected)).toEqual({ action: "none" });
  });
  it("recreates a binding whose roleRef differs", () => {
    expect(reconcilePolicy({ ...binding, roleRef: { ...binding.roleRef, name: "view" } }, binding)).toEqual({
      action: "recreate",
    });
  });
  it("adds missing aggregation selectors, and removes an unexpected aggregationRule", () => {
    const view = find("ClusterRole", "view");
    const wanted = view.aggregationRule.clusterRoleSelectors[0];
    const other = { matchLabels: { a: "b" } };
    const done = reconcilePolicy({ ...view, aggregationRule: { clusterRoleSelectors: [other] } }, view);
    expect(done.action === "update" && done.object.aggregationRule).toEqual({ clusterRoleSelectors: [other, wanted] });
    const plain = reconcilePolicy({ ...expected, aggregationRule: { clusterRoleSelectors: [other] } }, expected);
    expect(plain.action === "update" && plain.object.aggregationRule).toBeUndefined();
    expect(plain.action).toBe("update");
  });
});
