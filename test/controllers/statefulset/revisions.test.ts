import { describe, expect, it } from "vitest";
import type { StatefulSet } from "../../../client/api.js";
import { statefulSetController } from "../../../controllers/statefulset/index.js";
import { startControllers } from "../support/harness.js";

const labels = { app: "db" };
const main = { name: "main", image: "db:1", resources: { requests: { cpu: "500m" } } };
const volumes = [{ name: "scratch", emptyDir: {} }];
const template = (container: object = {}, spec: object = {}, metadata: object = {}) => ({
  metadata: { labels, ...metadata },
  spec: { containers: [{ ...main, ...container }], volumes, ...spec },
});

/** The status of a set that finds a revision with this template, as after restoring a backup. */
async function restored(stored: unknown): Promise<StatefulSet["status"]> {
  const pipeline = await startControllers(statefulSetController);
  await pipeline.create("controllerrevisions/db-restored", {
    metadata: { labels },
    revision: 1,
    data: { spec: { template: stored } },
  });
  await pipeline.create("statefulsets/db", { spec: { selector: { matchLabels: labels }, template: template() } });
  await pipeline.settle();
  pipeline.stop();
  const { status } = pipeline.get("statefulsets/db");
  expect(pipeline.get("pods/db-0").metadata.labels?.["controller-revision-hash"]).toBe(status.updateRevision);
  return status;
}

describe("statefulset: a revision that another version of Kubernetes wrote", () => {
  it.each([
    ["without defaults", template()],
    ["a null creationTimestamp", template({}, {}, { creationTimestamp: null })],
    ["empty and zero values", template({ env: [], tty: false }, { nodeSelector: {}, hostname: "" })],
    ["another spelling of a quantity", template({ resources: { requests: { cpu: 0.5 } } })],
    ["a field that this version lacks", template({ removedField: true })],
  ])("is kept if only its serialization differs: %s", async (_, stored) => {
    expect(await restored({ ...stored, $patch: "replace" })).toMatchObject({ updateRevision: "db-restored" });
  });

  it.each([
    ["another image", template({ image: "db:2" })],
    ["a zero value in a pointer", template({}, { automountServiceAccountToken: false })],
    ["an empty struct in a pointer", template({ securityContext: {} })],
    ["a value of the wrong type", template({}, { containers: "none" })],
    ["no template", undefined],
  ])("is replaced if it has %s", async (_, stored) => {
    expect((await restored(stored && { ...stored, $patch: "replace" }))?.updateRevision).not.toBe("db-restored");
  });
});
