import { describe, expect, it } from "vitest";
import type { KubeObject } from "../../../api/kinds/object.js";
import { createClient } from "../../../client/index.js";
import type { PipelineReplicas } from "../../../server/pipeline/contracts/types.js";
import { createPipeline, type TestPipeline } from "../../server/pipeline/test-pipeline.js";
import { replicaOf } from "../../server/replica/direct.js";
import type { Fixture } from "../../support/fixture.js";

/** A client that offloads every write. */
function clientOf(pipeline: TestPipeline, accepted: string[] = []) {
  const replica = replicaOf(pipeline);
  const replicas: PipelineReplicas = {
    isLargeEntry: () => true,
    isLargeObject: () => true,
    async write({ method, url, contentType: type, body, needsFullResponse: isWhole, user, userAgent }) {
      accepted.push(isWhole ? "all" : "metadata");
      const headers = { "content-type": type, "user-agent": userAgent };
      const answer = await replica.handle({ method, url, headers, body: Buffer.from(body), user, trusted: true });
      expect(answer.code, Buffer.from(answer.body).toString()).toBeLessThan(300);
      return JSON.parse(Buffer.from(answer.body).toString()) as KubeObject;
    },
  };
  return createClient({ ...pipeline.services, replicas }, "system:apiserver", "manager");
}

describe("an offloaded controller write", () => {
  it("is stored with the controller's field manager", async () => {
    const pipeline = await createPipeline();
    const maps = clientOf(pipeline).resource<KubeObject>({ group: "", version: "v1", resource: "configmaps" });
    await maps.create("default", { metadata: { name: "a" }, data: { a: "1", b: "2" } });
    const changed = await maps.modify("default", "a", (current) => ({ ...current, data: { b: "3" } }));
    expect(changed).toBe(pipeline.get("configmaps/a"));
    expect([changed.data, changed.metadata.managedFields?.map(({ manager }) => manager)]).toEqual([
      { b: "3" },
      ["manager"],
    ]);
  });

  it("resolves when removing the last finalizer deletes the object", async () => {
    const pipeline = await createPipeline();
    const maps = clientOf(pipeline).resource<KubeObject>({ group: "", version: "v1", resource: "configmaps" });
    await maps.create("default", { metadata: { name: "a", finalizers: ["a.com/b"] } });
    await maps.delete("default", "a");
    const last = await maps.modify("default", "a", (current) => ({
      ...current,
      metadata: { ...current.metadata, finalizers: undefined },
    }));
    expect([last.metadata.name, pipeline.has("configmaps/a")]).toEqual(["a", false]);
  });

  it("returns the full response of a subresource", async () => {
    const pipeline = await createPipeline();
    await pipeline.create("pods/web", { spec: { containers: [{ name: "web", image: "nginx" }] } });
    const accepted: string[] = [];
    const pods = clientOf(pipeline, accepted).resource<KubeObject>({ group: "", version: "v1", resource: "pods" });
    const binding = {
      apiVersion: "v1",
      kind: "Binding",
      metadata: { name: "web" },
      target: { kind: "Node", name: "node-0" },
    };
    expect(((await pods.createSubresource("default", "web", "binding", binding)) as Fixture).status).toBe("Success");
    expect([accepted, pipeline.get("pods/web").spec?.nodeName]).toEqual([["all"], "node-0"]);
  });
});
