import { describe, expect, it } from "vitest";
import type { PolicyRule } from "../../../api/kinds/schema/api/audit.v1.js";
import { type AuditPolicy, createAuditSink, readPolicy } from "../../../server/audit/index.js";
import type { AuditAttributes } from "../../../server/audit/policy.js";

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

describe("the first rule of an audit policy that fits a request decides", () => {
  it.each<[rule: Partial<PolicyRule>, fits: string[], others: string[]]>([
    [{}, ["jane get /pods", "- get /healthz"], []],
    [{ users: ["jane"] }, ["jane get /pods"], ["joe get /pods", "- get /pods"]],
    [{ userGroups: ["devs", "ops"] }, ["jane,ops get /healthz"], ["jane get /pods", "- get /pods"]],
    [{ verbs: ["watch"] }, ["jane watch /pods"], ["jane list /pods"]],
    [
      { namespaces: ["shop"] },
      ["jane get apps/deployments shop/web"],
      ["jane get apps/deployments other/web", "jane get /healthz", "jane get core/nodes /n"],
    ],
    [{ namespaces: [""] }, ["jane get core/nodes /n"], ["jane get apps/deployments shop/web"]],
    [
      { resources: [{ group: "apps" }] },
      ["jane get apps/deployments/scale shop/web"],
      ["jane get batch/jobs shop/web"],
    ],
    [
      { resources: [{ group: "*", resources: ["deployments"] }] },
      ["jane get apps/deployments shop/web"],
      ["jane get apps/deployments/scale shop/web"],
    ],
    [
      { resources: [{ group: "apps", resources: ["deployments/*"] }] },
      ["jane get apps/deployments shop/web", "jane get apps/deployments/scale shop/web"],
      ["jane get apps/replicasets shop/web"],
    ],
    [
      { resources: [{ group: "apps", resources: ["*/scale"] }] },
      ["jane get apps/deployments/scale shop/web"],
      ["jane get apps/deployments shop/web"],
    ],
    [
      { resources: [{ group: "apps", resources: ["*"] }] },
      ["jane get apps/deployments/scale shop/web"],
      ["jane get batch/jobs shop/web"],
    ],
    [
      { resources: [{ group: "apps", resources: ["deployments"], resourceNames: ["web"] }] },
      ["jane get apps/deployments shop/web"],
      ["jane list apps/deployments shop/"],
    ],
    [
      { nonResourceURLs: ["/healthz", "/api*"] },
      ["jane get /healthz", "- get /apis/apps"],
      ["jane get /version", "jane get apps/deployments shop/web"],
    ],
    [{ nonResourceURLs: ["*"] }, ["jane get /"], ["jane get apps/deployments shop/web"]],
  ])("%j", (rule, fits, others) => {
    const policy: AuditPolicy = { rules: [{ level: "Request", ...rule }] };
    expect(fits.map((line) => levelOf(policy, line))).toEqual(fits.map(() => "Request"));
    expect(others.map((line) => levelOf(policy, line))).toEqual(others.map(() => "None"));
  });

  it("puts what a rule and the policy leave out together", () => {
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

describe("the file of an audit policy is read as kube-apiserver reads it", () => {
  const GROUP_RULE =
    "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character (e.g. 'example.com', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')";
  it.each([
    ["", "unknown group version field audit.k8s.io/__internal, Kind=Policy in policy"],
    ["rules: [{level: None}]", "unknown group version field audit.k8s.io/__internal, Kind=Policy in policy"],
    [HEAD, "loaded illegal policy with 0 rules"],
    [
      `${HEAD}rules: all`,
      "failed decoding: json: cannot unmarshal string into Go struct field Policy.rules of type []v1.PolicyRule",
    ],
    [
      `${HEAD}rules: [{level: All}]`,
      'rules[0].level: Unsupported value: "All": supported values: "None", "Metadata", "Request", "RequestResponse"',
    ],
    [`${HEAD}rules: [{users: [jane]}]`, "rules[0].level: Required value"],
    [
      `${HEAD}rules: [{level: None, omitStages: [Now], nonResourceURLs: [/a*b, version]}]`,
      `[rules[0].nonResourceURLs[0]: Invalid value: "/a*b": non-resource URL wildcards '*' must be the final character of the rule, rules[0].nonResourceURLs[1]: Invalid value: "version": non-resource URL rules must begin with a '/' character, rules[0].omitStages[0]: Invalid value: "Now": allowed stages are RequestReceived,ResponseStarted,ResponseComplete,Panic]`,
    ],
    [
      `${HEAD}rules: [{level: None, resources: [{group: apps/v1}]}]`,
      `rules[0].resources.group: Invalid value: "apps/v1": ${GROUP_RULE}`,
    ],
    [
      `${HEAD}rules: [{level: None, resources: [{resourceNames: [a]}]}]`,
      'rules[0].resources.resourceNames: Invalid value: ["a"]: using resourceNames requires at least one resource',
    ],
    [
      `${HEAD}rules: [{level: None, namespaces: [a], nonResourceURLs: [/a]}]`,
      'rules[0].nonResourceURLs: Invalid value: ["/a"]: rules cannot apply to both regular resources and non-resource URLs',
    ],
    [
      "apiVersion: audit.k8s.io/v1beta1\nkind: Policy",
      'failed decoding: no kind "Policy" is registered for version "audit.k8s.io/v1beta1" in scheme "pkg/runtime/scheme.go:111"',
    ],
    [
      "apiVersion: audit.k8s.io/v1\nkind: Event",
      "failed decoding: converting (v1.Event) to (audit.Policy): unknown conversion",
    ],
    ['{"apiVersion":', "failed decoding: couldn't get version/kind; json parse error: unexpected end of JSON input"],
  ])("%j", async (text, message) => {
    await expect(readPolicy(text, () => {})).rejects.toThrow(new Error(message));
  });

  it("passes over what it does not know, with a warning", async () => {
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
