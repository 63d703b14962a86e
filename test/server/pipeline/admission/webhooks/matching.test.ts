import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { kindsOf } from "../../../../../api/kinds/apiextensions/kind.js";
import type { CustomResourceDefinition } from "../../../../../api/kinds/schema/api/apiextensions.v1.js";
import type { Fixture } from "../../../../support/fixture.js";
import { createPipeline, rejectionStatus, type TestPipeline } from "../../test-pipeline.js";
import { type Hooks, hooksOf, patchOf, rule } from "./hooks.js";

let pipeline: TestPipeline;
let hooks: Hooks;
beforeAll(async () => {
  pipeline = await createPipeline();
  hooks = await hooksOf(pipeline);
  await pipeline.create("namespaces/red", { metadata: { labels: { colour: "red" } } });
});
afterAll(async () => {
  await pipeline.server.stop();
  await hooks.stop();
  await pipeline.store.close();
});

let count = 0;
/**
 * Which of the writes a webhook hears of: a ConfigMap with the label a=b, a change that takes the label away, another
 * change, one in `red`, and a Namespace.
 */
async function asked(webhook: object): Promise<string> {
  const name = `w${count++}`;
  await hooks.configure("validating", name, { path: name, rules: rule("configmaps,namespaces"), ...webhook });
  const before = hooks.asked.length;
  await pipeline.create(`configmaps/${name}`, { metadata: { labels: { a: "b" } } });
  await pipeline.patch(`configmaps/${name}`, { metadata: { labels: null } });
  await pipeline.patch(`configmaps/${name}`, { data: { a: "b" } });
  await pipeline.create(`red:configmaps/${name}`, {});
  await pipeline.create(`namespaces/${name}`, { metadata: { labels: { colour: "red" } } });
  await pipeline.remove(`validatingwebhookconfigurations/${name}`);
  return hooks.asked
    .slice(before)
    .map(({ request: { operation, namespace, kind } }) =>
      kind.kind === "Namespace" ? "N" : namespace === "red" ? "R" : operation[0],
    )
    .join("");
}

describe("admission webhook matching", () => {
  it.each<[string, object, string]>([
    ["named resources", {}, "CUURN"],
    ["a wildcard resource", { rules: rule("*") }, "CUURN"],
    ["operation", { rules: rule("*/*", "CREATE") }, "CRN"],
    ["subresource", { rules: rule("*/status") }, ""],
    ["API group", { rules: rule("*", "*", "apps") }, ""],
    ["Cluster scope", { rules: rule("*").map((each) => ({ ...each, scope: "Cluster" })) }, "N"],
    ["Namespaced scope", { rules: rule("*").map((each) => ({ ...each, scope: "Namespaced" })) }, "CUUR"],
    ["namespaceSelector labels", { namespaceSelector: { matchLabels: { colour: "red" } } }, "RN"],
    [
      "namespaceSelector expressions",
      { namespaceSelector: { matchExpressions: [{ key: "colour", operator: "DoesNotExist" }] } },
      "CUU",
    ],
    ["objectSelector", { objectSelector: { matchLabels: { a: "b" } } }, "CU"],
    [
      "a matchCondition on oldObject",
      { matchConditions: [{ name: "a", expression: "oldObject != null && !has(oldObject.data)" }] },
      "UU",
    ],
    [
      "a matchCondition on the request",
      { matchConditions: [{ name: "a", expression: "request.namespace == 'red'" }] },
      "R",
    ],
    [
      "a failing matchCondition with failurePolicy Ignore",
      { failurePolicy: "Ignore", matchConditions: [{ name: "a", expression: "object.data.a == 'b'" }] },
      "U",
    ],
    [
      "a false matchCondition next to a failing one",
      {
        matchConditions: [
          { name: "a", expression: "object.data.a == 'b'" },
          { name: "b", expression: "request.operation == 'DELETE'" },
        ],
      },
      "",
    ],
    [
      "authorizer.requestResource",
      { matchConditions: [{ name: "a", expression: "authorizer.requestResource.check('get').allowed()" }] },
      "CUURN",
    ],
    [
      "authorizer.serviceAccount",
      {
        matchConditions: [
          {
            name: "a",
            expression: "authorizer.serviceAccount('a', 'b').group('').resource('pods').check('get').allowed()",
          },
        ],
      },
      "",
    ],
  ])("selects requests by %s", async (_name, webhook, expected) => {
    expect(await asked(webhook)).toBe(expected);
  });

  it.each<[string, string[], string]>([
    [
      "fail to evaluate",
      ["object.data.a == 'b'"],
      "expression 'object.data.a == 'b'' resulted in error: no such key: data",
    ],
    [
      "have several errors",
      ["object.x == 1", "true", "object.y == 1"],
      "[expression 'object.x == 1' resulted in error: no such key: x, expression 'object.y == 1' resulted in error: no such key: y]",
    ],
    [
      "misuse the authorizer",
      ["authorizer.group('').resource(' ').check('get').allowed()"],
      "expression 'authorizer.group('').resource(' ').check('get').allowed()' resulted in error: resource must not be empty",
    ],
    [
      "exceed the cost budget",
      Array(4).fill("authorizer.path('/a').check('get').allowed() && authorizer.path('/b').check('get').allowed()"),
      "validation failed due to running out of cost budget, no further validation rules will be run",
    ],
  ])("denies the request if matchConditions %s", async (_name, expressions, why) => {
    const matchConditions = expressions.map((expression, i) => ({ name: `c${i}`, expression }));
    await hooks.configure("validating", "broken", { path: "broken", matchConditions });
    expect(await rejectionStatus(pipeline.create("configmaps/x", {}))).toMatchObject({
      code: 403,
      message: `configmaps "x" is forbidden: ${why}`,
    });
    await pipeline.remove("validatingwebhookconfigurations/broken");
  });

  it.each<[string, string[]]>([
    ["Equivalent", ["autoscaling/v1", "autoscaling/v1"]],
    ["Exact", ["autoscaling/v1"]],
  ])("honours matchPolicy %s for an object of another version", async (matchPolicy, versions) => {
    await hooks.configure("mutating", "versions", {
      path: "versions",
      matchPolicy,
      rules: rule("horizontalpodautoscalers", "CREATE", "autoscaling", "v1"),
    });
    hooks.on("versions", () => patchOf({ op: "add", path: "/spec/targetCPUUtilizationPercentage", value: 7 }));
    const before = hooks.asked.length;
    const kinds = ["v1", "v2"].map((version) =>
      pipeline.services.kinds.find("autoscaling", version, "horizontalpodautoscalers"),
    );
    const { create } = await import("../../../../../server/pipeline/verbs/create.js");
    const metrics: unknown[] = [];
    for (const kind of kinds) {
      if (!kind) throw new Error("not served");
      const object = {
        metadata: { name: `${kind.version}-${matchPolicy.toLowerCase()}` },
        spec: { maxReplicas: 3, scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "d" } },
      };
      const target = { kind, namespace: "default", name: "", subresource: "" };
      const answer = (await create(pipeline.services, pipeline.ctx(), target, object)).object;
      metrics.push(
        (answer as Fixture).spec.targetCPUUtilizationPercentage ??
          (answer as Fixture).spec.metrics?.[0].resource.target.averageUtilization,
      );
    }
    expect(hooks.asked.slice(before).map(({ request: { object } }) => object?.apiVersion)).toEqual(versions);
    expect(metrics).toEqual([7, matchPolicy === "Exact" ? 80 : 7]);
    await pipeline.remove("mutatingwebhookconfigurations/versions");
  });

  it("converts a custom resource to the rule's version, even if that is not served", async () => {
    const schema = {
      openAPIV3Schema: {
        type: "object",
        properties: { spec: { type: "object", properties: { size: { type: "integer", default: 1 } } } },
      },
    };
    const version = (name: string, served: boolean, storage: boolean) => ({ name, served, storage, schema });
    const definition = {
      metadata: { name: "things.example.com" },
      spec: {
        group: "example.com",
        scope: "Namespaced",
        names: { plural: "things", kind: "Thing" },
        versions: [version("v1", true, true), version("v0", false, false)],
      },
    } as CustomResourceDefinition;
    pipeline.services.kinds.change({ added: kindsOf(definition) });
    await hooks.configure("mutating", "custom", { path: "custom", rules: rule("things", "*", "example.com", "v0") });
    hooks.on("custom", () =>
      patchOf({ op: "add", path: "/spec/size", value: 5 }, { op: "add", path: "/spec/odd", value: 5 }),
    );
    const thing = await pipeline.create("things/a", { apiVersion: "example.com/v1", kind: "Thing", spec: {} });
    expect([thing.apiVersion, thing.spec, hooks.asked.at(-1)?.request.object?.apiVersion]).toEqual([
      "example.com/v1",
      { size: 5 },
      "example.com/v0",
    ]);
  });
});
