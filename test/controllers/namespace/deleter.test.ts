import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { servedResources } from "../../../cluster/assembly/controllers.js";
import { createNamespaceController } from "../../../controllers/namespace/index.js";
import { createPipeline, podSpec } from "../../server/pipeline/test-pipeline.js";
import { type ControllerHarness, runControllers } from "../support/harness.js";

let cluster: ControllerHarness;
beforeEach(async () => {
  const pipeline = await createPipeline();
  cluster = runControllers(
    pipeline,
    createNamespaceController(servedResources(pipeline.services.kinds), { delayMs: 0 }),
  );
  await cluster.create("namespaces/doomed", {});
  await cluster.create("doomed:serviceaccounts/default", {});
});
afterEach(() => cluster.stop());

async function forbidDeletionOf(...resources: string[]): Promise<void> {
  const resourceRules = [{ apiGroups: [""], apiVersions: ["v1"], operations: ["DELETE"], resources }];
  await cluster.create("validatingadmissionpolicies/keep", {
    spec: { matchConstraints: { resourceRules }, validations: [{ expression: "false", message: "protected" }] },
  });
  await cluster.create("validatingadmissionpolicybindings/keep", {
    spec: { policyName: "keep", validationActions: ["Deny"] },
  });
}

async function deleteNamespace(): Promise<void> {
  await cluster.remove("namespaces/doomed");
  await cluster.settle();
}

const problems = (): string[] =>
  cluster
    .get("namespaces/doomed")
    .status.conditions.flatMap(({ status, message }: Record<string, string>) => (status === "True" ? [message] : []));

describe("deletion of a namespace's content", () => {
  it("reports one failure for each resource, and does not count its objects as remaining", async () => {
    for (const path of ["configmaps/a", "configmaps/b", "configmaps/c", "secrets/a", "secrets/b"])
      await cluster.create(`doomed:${path}`, {});
    await forbidDeletionOf("configmaps", "secrets");
    await deleteNamespace();
    expect(problems()).toEqual([
      expect.stringMatching(/^Failed to delete all resource types, 2 remaining: configmaps [^,]*, secrets [^,]*$/),
    ]);
  });

  it("goes on to other resources if pods cannot be deleted", async () => {
    await cluster.create("doomed:pods/a", { spec: podSpec });
    await cluster.create("doomed:configmaps/a", {});
    await forbidDeletionOf("pods");
    await deleteNamespace();
    expect(cluster.has("doomed:configmaps/a")).toBe(false);
    expect(problems()).toEqual([expect.stringMatching(/^Failed to delete all resource types, 1 remaining: pods /)]);
  });

  it.each(["Foreground", "Orphan"])("ends an unfinished %s deletion", async (propagationPolicy) => {
    await cluster.create("doomed:configmaps/a", {});
    await cluster.remove("doomed:configmaps/a", { propagationPolicy });
    await deleteNamespace();
    expect(cluster.has("namespaces/doomed")).toBe(false);
  });
});
