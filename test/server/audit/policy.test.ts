import { describe, expect, it } from "vitest";
import type { PolicyRule } from "../../../api/kinds/schema/api/audit.v1.js";
import type { AuditAttributes, AuditPolicy } from "../../../server/audit/policy.js";
import { readPolicy } from "../../../server/audit/policy-file.js";
import { createAuditSink } from "../../../server/audit/sink.js";

const HEAD = "apiVersion: audit.k8s.io/v1\nkind: Policy\n";

/** `jane,devs get apps/deployments/scale shop/web` or `- get /healthz`. */
function asked(line: string): AuditAttributes {
  const [who = "", verb = "", what = "", where = "/"] = line.split(" ");
  const [name = "", ...groups] = who.split(",");
  const user = who === "-" ? undefined : { name, groups };
  if (what.startsWith("/")) return { user, verb, path: what } as AuditAttributes;
  const [group = "", resource = "", subresource = ""] = what.split("/");
  const [namespace = "", object = ""] = where.split("/");
  return { user, verb, group, resource, subresource, namespace, name: object } as AuditAttributes;
}

const levelOf = (policy: AuditPolicy, line: string): string =>
  createAuditSink(policy, () => 0, []).evaluatePolicy(asked(line)).level;

describe("audit policy evaluation", () => {
  it.each<[name: string, rule: Partial<PolicyRule>, fits: string[], others: string[]]>([
    ["no conditions", {}, ["jane get /pods", "- get /healthz"], []],
    ["users", { users: ["jane"] }, ["jane get /pods"], ["joe get /pods", "- get /pods"]],
    ["userGroups", { userGroups: ["devs", "ops"] }, ["jane,ops get /healthz"], ["jane get /pods", "- get /pods"]],
    ["verbs", { verbs: ["watch"] }, ["jane watch /pods"], ["jane list /pods"]],
    [
      "a namespace",
      { namespaces: ["shop"] },
      ["jane get apps/deployments shop/web"],
      ["jane get apps/deployments other/web", "jane get /healthz", "jane get core/nodes /n"],
    ],
    ["the empty namespace", { namespaces: [""] }, ["jane get core/nodes /n"], ["jane get apps/deployments shop/web"]],
    [
      "an API group",
      { resources: [{ group: "apps" }] },
      ["jane get apps/deployments/scale shop/web"],
      ["jane get batch/jobs shop/web"],
    ],
    [
      "a wildcard group",
      { resources: [{ group: "*", resources: ["deployments"] }] },
      ["jane get apps/deployments shop/web"],
      ["jane get apps/deployments/scale shop/web"],
    ],
    [
      "a wildcard subresource",
      { resources: [{ group: "apps", resources: ["deployments/*"] }] },
      ["jane get apps/deployments shop/web", "jane get apps/deployments/scale shop/web"],
      ["jane get apps/replicasets shop/web"],
    ],
    [
      "a subresource of any resource",
      { resources: [{ group: "apps", resources: ["*/scale"] }] },
      ["jane get apps/deployments/scale shop/web"],
      ["jane get apps/deployments shop/web"],
    ],
    [
      "a wildcard resource",
      { resources: [{ group: "apps", resources: ["*"] }] },
      ["jane get apps/deployments/scale shop/web"],
      ["jane get batch/jobs shop/web"],
    ],
    [
      "resourceNames",
      { resources: [{ group: "apps", resources: ["deployments"], resourceNames: ["web"] }] },
      ["jane get apps/deployments shop/web"],
      ["jane list apps/deployments shop/"],
    ],
    [
      "nonResourceURLs",
      { nonResourceURLs: ["/healthz", "/api*"] },
      ["jane get /healthz", "- get /apis/apps"],
      ["jane get /version", "jane get apps/deployments shop/web"],
    ],
    ["a wildcard nonResourceURL", { nonResourceURLs: ["*"] }, ["jane get /"], ["jane get apps/deployments shop/web"]],
  ])("matches requests against a rule with %s", (_name, rule, fits, others) => {
    const policy: AuditPolicy = { rules: [{ level: "Request", ...rule }] };
    expect(fits.map((line) => levelOf(policy, line))).toEqual(fits.map(() => "Request"));
    expect(others.map((line) => levelOf(policy, line))).toEqual(others.map(() => "None"));
  });

  it("merges omitStages of rule and policy, and lets the rule override omitManagedFields", () => {
    const policy: AuditPolicy = {
      omitStages: ["RequestReceived"],
      omitManagedFields: true,
      rules: [
        { level: "None", users: ["nobody"] },
        { level: "Metadata", omitStages: ["Panic"], omitManagedFields: false },
        { level: "Request" },
      ],
    };
    expect(createAuditSink(policy, () => 0, []).evaluatePolicy(asked("jane get /healthz"))).toEqual({
      level: "Metadata",
      omitStages: ["RequestReceived", "Panic"],
      omitManagedFields: false,
    });
  });
});

describe("audit policy file parsing", () => {
  const GROUP_RULE =
    "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character (e.g. 'example.com', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')";
  it.each([
    ["no content", "", "unknown group version field audit.k8s.io/__internal, Kind=Policy in policy"],
    [
      "no apiVersion or kind",
      "rules: [{level: None}]",
      "unknown group version field audit.k8s.io/__internal, Kind=Policy in policy",
    ],
    ["no rules", HEAD, "loaded illegal policy with 0 rules"],
    [
      "rules that are not a list",
      `${HEAD}rules: all`,
      "failed decoding: json: cannot unmarshal string into Go struct field Policy.rules of type []v1.PolicyRule",
    ],
    [
      "an unknown level",
      `${HEAD}rules: [{level: All}]`,
      'rules[0].level: Unsupported value: "All": supported values: "None", "Metadata", "Request", "RequestResponse"',
    ],
    ["no level", `${HEAD}rules: [{users: [jane]}]`, "rules[0].level: Required value"],
    [
      "invalid stages and URLs",
      `${HEAD}rules: [{level: None, omitStages: [Now], nonResourceURLs: [/a*b, version]}]`,
      `[rules[0].nonResourceURLs[0]: Invalid value: "/a*b": non-resource URL wildcards '*' must be the final character of the rule, rules[0].nonResourceURLs[1]: Invalid value: "version": non-resource URL rules must begin with a '/' character, rules[0].omitStages[0]: Invalid value: "Now": allowed stages are RequestReceived,ResponseStarted,ResponseComplete,Panic]`,
    ],
    [
      "an invalid group",
      `${HEAD}rules: [{level: None, resources: [{group: apps/v1}]}]`,
      `rules[0].resources.group: Invalid value: "apps/v1": ${GROUP_RULE}`,
    ],
    [
      "resourceNames but no resources",
      `${HEAD}rules: [{level: None, resources: [{resourceNames: [a]}]}]`,
      'rules[0].resources.resourceNames: Invalid value: ["a"]: using resourceNames requires at least one resource',
    ],
    [
      "both namespaces and nonResourceURLs",
      `${HEAD}rules: [{level: None, namespaces: [a], nonResourceURLs: [/a]}]`,
      'rules[0].nonResourceURLs: Invalid value: ["/a"]: rules cannot apply to both regular resources and non-resource URLs',
    ],
    [
      "an unsupported version",
      "apiVersion: audit.k8s.io/v1beta1\nkind: Policy",
      'failed decoding: no kind "Policy" is registered for version "audit.k8s.io/v1beta1" in scheme "pkg/runtime/scheme.go:111"',
    ],
    [
      "the wrong kind",
      "apiVersion: audit.k8s.io/v1\nkind: Event",
      "failed decoding: converting (v1.Event) to (audit.Policy): unknown conversion",
    ],
    [
      "truncated JSON",
      '{"apiVersion":',
      "failed decoding: couldn't get version/kind; json parse error: unexpected end of JSON input",
    ],
  ])("rejects a policy with %s", async (_name, text, message) => {
    await expect(readPolicy(text, () => {})).rejects.toThrow(new Error(message));
  });

  it("ignores unknown fields with a warning", async () => {
    const warnings: string[] = [];
    const policy = await readPolicy(`${HEAD}rules:\r\n- level: Metadata\r\n  verb: [get]\r\n`, (text) =>
      warnings.push(text),
    );
    expect(policy.rules).toEqual([{ level: "Metadata" }]);
    expect(warnings).toEqual([
      'Audit policy contains errors, falling back to lenient decoding: strict decoding error: unknown field "rules[0].verb"',
    ]);
  });
});
