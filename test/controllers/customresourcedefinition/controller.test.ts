import { afterEach, describe, expect, it } from "vitest";
import type { KubeObject } from "../../../api/kinds/object.js";
import { createControllerContext, silentLog } from "../../../client/controller/context.js";
import { createClient, createInformers } from "../../../client/index.js";
import { customResourceDefinitionController } from "../../../controllers/customresourcedefinition/index.js";
import { createPipeline, type TestPipeline } from "../../server/pipeline/test-pipeline.js";

const GROUP = "toys.example.com";
const crd = (plural: string, kind = "Ball", versions: object = { served: true }): Record<string, unknown> => ({
  metadata: { name: `${plural}.${GROUP}` },
  spec: {
    group: GROUP,
    scope: "Namespaced",
    names: { plural, singular: plural, kind, listKind: `${plural}List` },
    versions: [{ name: "v1", storage: true, schema: { openAPIV3Schema: { type: "object" } }, ...versions }],
  },
});
const ball = (name: string, metadata: object = {}): Record<string, unknown> => ({
  apiVersion: `${GROUP}/v1`,
  kind: "Ball",
  metadata: { name, ...metadata },
});

describe("CRD controller", () => {
  const stops: (() => void | Promise<void>)[] = [];
  afterEach(async () => {
    for (const stop of stops.splice(0)) await stop();
  });

  const begin = async () => {
    const pipeline: TestPipeline = await createPipeline();
    const { services, clock } = pipeline;
    const informers = createInformers(services);
    const context = createControllerContext({
      client: createClient(services),
      informers,
      clock,
      log: silentLog,
      random: services.random,
    });
    let running = customResourceDefinitionController.start(context);
    const restart = async (): Promise<void> => {
      await running.stop();
      running = customResourceDefinitionController.start(context);
      await context.activity.whenIdle();
    };
    stops.push(
      () => running.stop(),
      () => informers.stop(),
      () => pipeline.server.stop(),
    );
    const define = async (...given: Parameters<typeof crd>): Promise<void> => {
      await pipeline.create(`customresourcedefinitions/${given[0]}.${GROUP}`, crd(...given));
      await context.activity.whenIdle();
    };
    const undefine = async (plural: string): Promise<KubeObject> => {
      const answer = await pipeline.remove(`customresourcedefinitions/${plural}.${GROUP}`);
      await context.activity.whenIdle();
      return answer;
    };
    const conditions = (plural: string): string[] =>
      pipeline
        .get(`customresourcedefinitions/${plural}.${GROUP}`)
        .status.conditions.map(({ type, status, reason }: Record<string, string>) => `${type}=${status} ${reason}`);
    const exists = (plural: string): boolean => pipeline.has(`customresourcedefinitions/${plural}.${GROUP}`);
    return { pipeline, restart, idle: () => context.activity.whenIdle(), define, undefine, conditions, exists };
  };

  it("accepts a conflicting CRD name after its owner is deleted", async () => {
    const { pipeline, define, undefine, conditions, exists } = await begin();
    await define("balls");
    await define("bullets");
    expect(conditions("balls")).toEqual(["NamesAccepted=True NoConflicts", "Established=True InitialNamesAccepted"]);
    expect(conditions("bullets")).toEqual(["NamesAccepted=False KindConflict", "Established=False NotAccepted"]);
    await pipeline.create("balls/red", ball("red"));
    await undefine("balls");
    expect(exists("balls")).toBe(false);
    expect(conditions("bullets")).toEqual(["NamesAccepted=True NoConflicts", "Established=True InitialNamesAccepted"]);
  });

  it("resolves a name conflict that began before a restart", async () => {
    const { define, undefine, conditions, restart } = await begin();
    await define("balls");
    await define("bullets");
    await restart();
    await undefine("balls");
    expect(conditions("bullets")[0]).toBe("NamesAccepted=True NoConflicts");
  });

  it("accepts only one of several conflicting CRDs created concurrently", async () => {
    const { pipeline, idle, conditions } = await begin();
    const plurals = ["balls", "beads", "bullets"];
    await Promise.all(
      plurals.map((plural) => pipeline.create(`customresourcedefinitions/${plural}.${GROUP}`, crd(plural))),
    );
    await idle();
    expect(plurals.map((plural) => conditions(plural)[0])).toEqual([
      "NamesAccepted=True NoConflicts",
      "NamesAccepted=False KindConflict",
      "NamesAccepted=False KindConflict",
    ]);
  });

  it("keeps a terminating CRD until its last custom resource is deleted", async () => {
    const { pipeline, idle, define, undefine, conditions, exists } = await begin();
    await define("balls");
    await pipeline.create("balls/red", ball("red"));
    await pipeline.create("balls/held", ball("held", { finalizers: ["example.com/held"] }));
    await undefine("balls");
    expect([pipeline.has("balls/red"), conditions("balls").at(-1)]).toEqual([
      false,
      "Terminating=True InstanceDeletionInProgress",
    ]);
    await pipeline.patch("balls/held", { metadata: { finalizers: null } }, "application/merge-patch+json");
    await idle();
    expect(exists("balls")).toBe(false);
  });

  it.each([
    ["has no served version", { served: false }],
    ["was never established because of a name conflict", { served: true }],
  ])("finalizes a deleted CRD that %s", async (_, versions) => {
    const { define, undefine, exists } = await begin();
    await define("balls");
    await define("bullets", versions.served ? "Ball" : "Bullet", versions);
    await undefine("bullets");
    expect(exists("bullets")).toBe(false);
  });
});
