import { describe, expect, it } from "vitest";
import { planAggregation } from "../../../controllers/clusterroleaggregation/plan.js";

const rule = (resource: string) => ({ verbs: ["get"], apiGroups: [""], resources: [resource] });
const part = (name: string, resource: string) => ({
  metadata: { name, labels: { sum: "yes" } },
  rules: [rule(resource)],
});
const sum = (rules: object[] | null, metadata: object = {}) => ({
  metadata: { name: "sum", ...metadata },
  aggregationRule: { clusterRoleSelectors: [{ matchLabels: { sum: "yes" } }] },
  rules,
});

describe("planAggregation", () => {
  it.each([
    [
      "fills in the rules of a new aggregated ClusterRole",
      [part("a", "x"), sum(null)],
      [{ name: "sum", rules: [rule("x")] }],
    ],
    [
      "removes the rules of a deleted source role",
      [part("a", "x"), sum([rule("x"), rule("y")])],
      [{ name: "sum", rules: [rule("x")] }],
    ],
    ["clears the rules when no source role remains", [sum([rule("x")])], [{ name: "sum", rules: [] }]],
    ["skips an up-to-date role", [part("a", "x"), sum([rule("x")])], []],
    ["skips an empty role without source roles", [sum(null)], []],
    ["skips a terminating role", [part("a", "x"), sum(null, { deletionTimestamp: "2026-01-01T00:00:00Z" })], []],
    ["skips roles without an aggregationRule", [part("a", "x")], []],
  ])("%s", (_name, roles, expected) => expect(planAggregation(roles as never)).toEqual(expected));
});
