import { describe, expect, it } from "vitest";
import { aggregatedRules } from "../../../../api/kinds/rbac/aggregate.js";
import { findUncoveredRules } from "../../../../api/kinds/rbac/escalation.js";
import {
  allowsPath,
  allowsResource,
  describeMissingRules,
  type ResourceAccess,
} from "../../../../api/kinds/rbac/rules.js";
import type { PolicyRule } from "../../../../api/kinds/schema/api/rbac.v1.js";
import type { Fixture } from "../../../support/fixture.js";

const rule = (apiGroups: string[], resources: string[], verbs: string[], resourceNames?: string[]): PolicyRule => ({
  verbs,
  apiGroups,
  resources,
  ...(resourceNames ? { resourceNames } : {}),
});
const urls = (nonResourceURLs: string[], verbs: string[]): PolicyRule => ({ verbs, nonResourceURLs });
/** `get carts.shop/scale x` */
const access = (text: string): ResourceAccess => {
  const [verb = "", what = "", name = ""] = text.split(" ");
  const [, resource = "", group = "", subresource = ""] = /^([^./]*)(?:\.([^/]*))?(?:\/(.*))?$/.exec(what) ?? [];
  return { verb, group, resource, subresource, name };
};

describe("RBAC rule matching", () => {
  it.each([
    ["allows an exact match", rule([""], ["secrets"], ["get"]), "get secrets a", true],
    ["denies another verb", rule([""], ["secrets"], ["get"]), "list secrets", false],
    ["denies another API group", rule([""], ["secrets"], ["get"]), "get secrets.shop a", false],
    ["allows a wildcard API group", rule(["*"], ["secrets"], ["get"]), "get secrets.shop a", true],
    ["allows wildcard resources and verbs", rule([""], ["*"], ["*"]), "frobnicate anything/at x", true],
    ["does not extend a resource to its subresources", rule([""], ["pods"], ["get"]), "get pods/log p", false],
    ["allows a listed subresource", rule([""], ["pods/log"], ["get"]), "get pods/log p", true],
    ["does not extend a subresource to its resource", rule([""], ["pods/log"], ["get"]), "get pods p", false],
    ["allows scale with */scale", rule(["apps"], ["*/scale"], ["update"]), "update deployments.apps/scale d", true],
    ["denies status with */scale", rule(["apps"], ["*/scale"], ["update"]), "update deployments.apps/status d", false],
    [
      "denies the main resource with */scale",
      rule(["apps"], ["*/scale"], ["update"]),
      "update deployments.apps d",
      false,
    ],
    [
      "does not treat deployments/* as a wildcard",
      rule(["apps"], ["deployments/*"], ["update"]),
      "update deployments.apps/scale d",
      false,
    ],
    ["allows a listed resource name", rule([""], ["secrets"], ["get"], ["a"]), "get secrets a", true],
    ["denies an unlisted resource name", rule([""], ["secrets"], ["get"], ["a"]), "get secrets b", false],
    [
      "denies a nameless request with resourceNames",
      rule([""], ["secrets"], ["create"], ["a"]),
      "create secrets",
      false,
    ],
    [
      "does not treat * in resourceNames as a wildcard",
      rule([""], ["secrets"], ["get"], ["*"]),
      "get secrets b",
      false,
    ],
    ["denies everything without apiGroups", rule([], ["secrets"], ["get"]), "get secrets a", false],
    ["denies resources with a non-resource rule", urls(["*"], ["*"]), "get secrets a", false],
  ])("%s", (_title, given, text, expected) => expect(allowsResource(given, access(text))).toBe(expected));

  it.each([
    ["allows an exact URL", urls(["/healthz"], ["get"]), "get", "/healthz", true],
    ["denies a subpath of an exact URL", urls(["/healthz"], ["get"]), "get", "/healthz/etcd", false],
    ["allows a subpath with /*", urls(["/healthz/*"], ["get"]), "get", "/healthz/etcd", true],
    ["denies the parent path with /*", urls(["/healthz/*"], ["get"]), "get", "/healthz", false],
    ["allows any suffix with a trailing *", urls(["/healthz*"], ["get"]), "get", "/healthzzz", true],
    ["allows any URL and verb with wildcards", urls(["*"], ["*"]), "options", "/", true],
    ["does not treat an inner * as a wildcard", urls(["/a*/b"], ["get"]), "get", "/ax/b", false],
    ["denies URLs with a resource rule", rule(["*"], ["*"], ["*"]), "get", "/healthz", false],
  ])("%s", (_title, given, verb, path, expected) => expect(allowsPath(given, verb, path)).toBe(expected));
});

describe("findUncoveredRules", () => {
  const held = [
    rule([""], ["secrets"], ["get", "list"]),
    rule(["apps"], ["*/scale"], ["*"]),
    rule([""], ["nodes"], ["get"], ["a", "b"]),
    urls(["/x/*"], ["get"]),
  ];
  it.each([
    ["covers a subset of the verbs", [rule([""], ["secrets"], ["list"])], ""],
    ["covers a name by an unrestricted rule", [rule([""], ["secrets"], ["get"], ["n"])], ""],
    ["covers any scale subresource by */scale", [rule(["apps"], ["carts/scale"], ["patch"])], ""],
    ["covers a URL by a prefix", [urls(["/x/y"], ["get"])], ""],
    ["covers a subset of the resource names", [rule([""], ["nodes"], ["get"], ["b"])], ""],
    [
      "groups missing verbs by resource, sorted",
      [rule([""], ["secrets", "carts"], ["get", "update", "delete"])],
      [
        '{APIGroups:[""], Resources:["carts"], Verbs:["get" "update" "delete"]}',
        '{APIGroups:[""], Resources:["secrets"], Verbs:["update" "delete"]}',
      ].join("\n"),
    ],
    [
      "reports unrestricted access when only names are held",
      [rule([""], ["nodes"], ["get"])],
      '{APIGroups:[""], Resources:["nodes"], Verbs:["get"]}',
    ],
    [
      "reports a missing resource name",
      [rule([""], ["nodes"], ["get"], ["a", "c"])],
      '{APIGroups:[""], Resources:["nodes"], ResourceNames:["c"], Verbs:["get"]}',
    ],
    [
      "reports wildcards that are not held",
      [rule(["*"], ["*"], ["*"])],
      '{APIGroups:["*"], Resources:["*"], Verbs:["*"]}',
    ],
    [
      "reports each missing URL and verb",
      [urls(["/x", "/x/y"], ["get", "post"])],
      [
        '{NonResourceURLs:["/x"], Verbs:["get"]}',
        '{NonResourceURLs:["/x"], Verbs:["post"]}',
        '{NonResourceURLs:["/x/y"], Verbs:["post"]}',
      ].join("\n"),
    ],
  ])("%s", (_name, wanted, expected) =>
    expect(describeMissingRules(findUncoveredRules(held, wanted as PolicyRule[]))).toBe(expected),
  );
});

describe("RBAC rules: aggregation", () => {
  const of = (name: string, labels: Record<string, string>, ...rules: PolicyRule[]) => ({
    metadata: { name, labels },
    rules,
  });
  const [ruleA, ruleB, ruleC] = [rule([""], ["a"], ["get"]), rule([""], ["b"], ["get"]), rule([""], ["c"], ["get"])];
  const roles = [
    of("a", { set: "x" }, ruleB, ruleA),
    of("b", { set: "x", more: "y" }, { ...ruleA, resourceNames: [] }, ruleC),
    of("sum", { set: "x" }, ruleC),
  ];
  it("collects rules in selector and name order, without duplicates or the role's own", () => {
    const sum = {
      metadata: { name: "sum" },
      aggregationRule: { clusterRoleSelectors: [{ matchLabels: { set: "x" } }, { matchLabels: { more: "y" } }] },
    };
    expect(aggregatedRules(sum as Fixture, roles)).toEqual([ruleB, ruleA, ruleC]);
    const turned = {
      ...sum,
      aggregationRule: { clusterRoleSelectors: [...sum.aggregationRule.clusterRoleSelectors].reverse() },
    };
    expect(aggregatedRules(turned as Fixture, roles).map((r) => r.resources)).toEqual([["a"], ["c"], ["b"]]);
  });
  it("returns no rules when no role matches", () => {
    expect(
      aggregatedRules(
        { metadata: {}, aggregationRule: { clusterRoleSelectors: [{ matchLabels: { set: "none" } }] } },
        roles,
      ),
    ).toEqual([]);
  });
});
