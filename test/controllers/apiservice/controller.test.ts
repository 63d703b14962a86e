import { expect, it, onTestFinished, vi } from "vitest";
import { API_SERVICES, SERVICES } from "../../../client/api.js";
import { createControllerContext, silentLog } from "../../../client/controller/context.js";
import { createClient, createInformers } from "../../../client/index.js";
import { createAvailabilityController } from "../../../controllers/apiservice/index.js";
import { createPipeline } from "../../server/pipeline/test-pipeline.js";

it("the availability controller stops watching Services when it stops", async () => {
  const { services, clock } = await createPipeline();
  const client = createClient(services);
  const informers = createInformers(services);
  onTestFinished(() => informers.stop());
  const ctx = createControllerContext({ client, informers, clock, log: silentLog, random: () => 0.5 });
  const unsubscribe = vi.fn();
  const isWatching = new Promise<void>((resolve) => {
    vi.spyOn(informers.informer(SERVICES), "handle").mockImplementation(() => {
      resolve();
      return unsubscribe;
    });
  });

  const running = createAvailabilityController({ isExternal: () => false, check: async () => undefined }).start(ctx);
  await client.resource(API_SERVICES).create("", {
    metadata: { name: "v1.pets.example.com" },
    spec: {
      group: "pets.example.com",
      version: "v1",
      groupPriorityMinimum: 1,
      versionPriority: 1,
      service: { namespace: "default", name: "pets" },
    },
  });
  await isWatching;
  running.stop();
  expect(unsubscribe).toHaveBeenCalledOnce();
});
