import { afterEach, describe, expect, it } from "vitest";
import { startCluster } from "../../../cluster/index.js";
import { customResourceDefinitionController } from "../../../controllers/customresourcedefinition/index.js";
import { createStorageVersionMigrator } from "../../../controllers/storageversionmigrator/index.js";
import { crdStatusAtFinish } from "../../../controllers/storageversionmigrator/plan.js";
import { createPipeline } from "../../server/pipeline/test-pipeline.js";
import type { Fixture } from "../../support/fixture.js";
import { type ControllerHarness, runControllers } from "../support/harness.js";

const CRD = "customresourcedefinitions/widgets.example.com";

const versions = (stored: string) =>
  ["v1", "v2"].map((name) => ({
    name,
    served: true,
    storage: name === stored,
    schema: { openAPIV3Schema: { type: "object" } },
  }));

function definition(kind: string, group: string) {
  const plural = `${kind.toLowerCase()}s`;
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${plural}.${group}`, annotations: { "api-approved.kubernetes.io": "unapproved" } },
    spec: { group, scope: "Cluster", names: { plural, kind }, versions: versions("v1") },
  };
}

describe("storage version migrator", () => {
  let pipeline: ControllerHarness;
  afterEach(() => pipeline.stop());

  async function start(): Promise<void> {
    const base = await createPipeline({ kubernetesVersion: "1.37" });
    pipeline = runControllers(
      base,
      customResourceDefinitionController,
      createStorageVersionMigrator(base.services.kinds),
    );
  }
  async function create(resource: string, object: Record<string, unknown>): Promise<void> {
    await pipeline.create(resource, object);
    await pipeline.settle();
  }
  const migrate = (name: string, resource = "widgets", group = "example.com") =>
    create("storageversionmigrations", { metadata: { name }, spec: { resource: { group, resource } } });
  const conditionsOf = (name: string) => pipeline.get(`storageversionmigrations/${name}`).status.conditions;
  const storedApiVersions = () =>
    pipeline.store
      .list("/registry/example.com/widgets/")
      .entries.map(({ bytes }) => JSON.parse(Buffer.from(bytes).toString()).apiVersion);

  it("rewrites custom objects in the storage version, and trims storedVersions", async () => {
    await start();
    await create("customresourcedefinitions", definition("Widget", "example.com"));
    const apiVersion = `example.com/${pipeline.target("widgets").kind.version}`;
    await create("widgets", { apiVersion, kind: "Widget", metadata: { name: "a" } });
    await pipeline.patch(CRD, { spec: { versions: versions("v2") } });
    await pipeline.settle();
    expect(storedApiVersions()).toEqual(["example.com/v1"]);

    await migrate("m");
    expect(storedApiVersions()).toEqual(["example.com/v2"]);
    expect(pipeline.get("widgets/a").metadata.generation).toBe(1);
    expect(conditionsOf("m")).toMatchObject([
      { type: "Running", status: "False" },
      { type: "Succeeded", status: "True" },
    ]);
    expect(pipeline.get(CRD).status.storedVersions).toEqual(["v2"]);
    expect(pipeline.get(CRD).status.conditions).toContainEqual(
      expect.objectContaining({ type: "StorageMigrating", status: "False", reason: "MigrationSucceeded" }),
    );

    const changedMeanwhile = await pipeline.patch(CRD, { spec: { versions: versions("v1") } });
    expect(
      crdStatusAtFinish(pipeline.get("storageversionmigrations/m") as Fixture, changedMeanwhile as Fixture)
        .storedVersions,
    ).toBeUndefined();
  });

  it("runs one migration per resource at a time, and waits for the resource to be served", async () => {
    await start();
    await migrate("first");
    await migrate("second");
    expect([conditionsOf("first"), conditionsOf("second")]).toMatchObject([[{ type: "Running" }], undefined]);
    await create("customresourcedefinitions", definition("Widget", "example.com"));
    expect([conditionsOf("first")[1].type, conditionsOf("second")[1].type]).toEqual(["Succeeded", "Succeeded"]);
  });

  it.each([
    ["serviceaccounts", "Succeeded", "Migration completed"],
    ["nothings", "Failed", "resource does not exist in discovery"],
    [
      "bindings",
      "Failed",
      'resource "/v1, Resource=bindings" does not support discovery operations: [update patch list]',
    ],
  ])("ends a migration of %s as %s", async (resource, type, message) => {
    await start();
    await migrate("m", resource, "");
    pipeline.clock.advance(60_000);
    await pipeline.settle();
    expect(conditionsOf("m")).toMatchObject([{ status: "False" }, { type, message }]);
    await expect(pipeline.patch("storageversionmigrations/m/status", { status: { conditions: null } })).rejects.toThrow(
      "cannot be set to false once it is true",
    );
  });
});

describe("a CRD called storageversionmigrations on Kubernetes 1.36", () => {
  it.each(["migration.k8s.io", "storagemigration.k8s.io"])("is an ordinary custom resource in %s", async (group) => {
    const cluster = await startCluster({ nodes: 0, dnsPort: false });
    try {
      await cluster.apply(definition("StorageVersionMigration", group));
      await cluster.apply({ apiVersion: `${group}/v1`, kind: "StorageVersionMigration", metadata: { name: "a" } });
      await cluster.settle();
      expect((await cluster.get("storageversionmigration/a")).apiVersion).toBe(`${group}/v2`);
      expect((await cluster.get(`apiservice/v1.${group}`)).spec.groupPriorityMinimum).toBe(1000);
    } finally {
      await cluster.stop();
    }
  });
});
