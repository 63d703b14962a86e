import { afterEach, describe, expect, it } from "vitest";
import { clusterRoleAggregationController } from "../../../controllers/clusterroleaggregation/index.js";
import { ensureRbacPolicy } from "../../../server/bootstrap/rbac.js";
import { type ControllerHarness, startControllers } from "../support/harness.js";

const rule = (resource: string) => ({ verbs: ["get"], apiGroups: [""], resources: [resource] });
const part = (resource: string, label = "sum") => ({
  metadata: { labels: { [label]: "yes" } },
  rules: [rule(resource)],
});
const gathering = (label: string) => ({
  aggregationRule: { clusterRoleSelectors: [{ matchLabels: { [label]: "yes" } }] },
});

describe("ClusterRole aggregation controller", () => {
  let pipeline: ControllerHarness;
  afterEach(() => pipeline.stop());
  const resources = (name: string): string[] | null =>
    pipeline.get(`clusterroles/${name}`).rules?.map((r: { resources: string[] }) => r.resources[0]) ?? null;

  it("propagates created, updated and deleted source roles through nested aggregation", async () => {
    pipeline = await startControllers(clusterRoleAggregationController);
    await pipeline.create("clusterroles/sum", { ...gathering("sum"), metadata: { labels: { total: "yes" } } });
    await pipeline.create("clusterroles/all", gathering("total"));
    await pipeline.create("clusterroles/b", part("b"));
    await pipeline.create("clusterroles/a", part("a"));
    await pipeline.settle();
    expect([resources("sum"), resources("all")]).toEqual([
      ["a", "b"],
      ["a", "b"],
    ]);
    expect(pipeline.get("clusterroles/sum").metadata.managedFields?.[0]).toMatchObject({
      manager: "clusterrole-aggregation-controller",
      operation: "Apply",
    });
    await pipeline.patch("clusterroles/a", { rules: [rule("c")] });
    await pipeline.remove("clusterroles/b");
    await pipeline.settle();
    expect(resources("all")).toEqual(["c"]);
    // manual changes to the rules are reverted
    await pipeline.patch("clusterroles/sum", { rules: [rule("x")] });
    await pipeline.settle();
    expect(resources("sum")).toEqual(["c"]);
    await pipeline.patch("clusterroles/a", { metadata: { labels: { sum: null } } });
    await pipeline.settle();
    expect([resources("sum"), resources("all")]).toEqual([null, null]);
  });

  it("does not rewrite the bootstrap roles of a new cluster", async () => {
    pipeline = await startControllers();
    await ensureRbacPolicy(pipeline.services, true);
    const before = pipeline.store.revision;
    pipeline.stop();
    const again = await startControllers(clusterRoleAggregationController);
    await ensureRbacPolicy(again.services, true);
    await again.settle();
    expect(again.store.revision).toBe(before);
    pipeline = again;
  });
});
