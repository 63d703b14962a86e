/** What subresources do with the fields of a request that they cannot change. */
import { beforeAll, describe, expect, it } from "vitest";
import type { Json } from "../../support/http.js";
import { APPLY, APPS_DEFAULT, CORE_DEFAULT, deployment, MERGE, STRATEGIC, useTestServer } from "./support.js";

const { request, create } = useTestServer();
const containers = [{ name: "main", image: "shop/api:3" }];
const patch = (path: string, body: object, type = MERGE) => request("patch", path, { body, type });

describe("/scale", () => {
  const SCALE = `${APPS_DEFAULT}/deployments/web/scale`;
  beforeAll(async () => {
    await create(`${APPS_DEFAULT}/deployments`, deployment("web"));
  });

  it.each([
    ["labels", { labels: { "a/": "" } }, "metadata.labels"],
    ["finalizers", { finalizers: ["cleanup"] }, "metadata.finalizers[0]"],
    [
      "ownerReferences",
      { ownerReferences: [{ apiVersion: "v1", kind: "Pod", uid: "1" }] },
      "metadata.ownerReferences.name",
    ],
  ])("rejects invalid %s", async (_name, metadata, field) => {
    const { code, body } = await patch(SCALE, { metadata });
    expect([code, body.details?.kind, body.details?.causes[0].field]).toEqual([422, "Scale", field]);
  });

  it.each([STRATEGIC, APPLY])("wraps replicas beyond int32 as Go does, with %s", async (type) => {
    const scale = { apiVersion: "autoscaling/v1", kind: "Scale", spec: { replicas: 2 ** 31 } };
    const { body } = await patch(`${SCALE}?fieldManager=a${type === APPLY ? "&force=true" : ""}`, scale, type);
    expect(body.message).toContain("spec.replicas: Invalid value: -2147483648");
  });
});

describe.each(["resize", "ephemeralcontainers"])("pods/%s", (subresource) => {
  const path = `${CORE_DEFAULT}/pods/${subresource}/${subresource}`;
  beforeAll(async () => {
    await request("post", `${CORE_DEFAULT}/serviceaccounts`, { body: { metadata: { name: "default" } } });
    await create(`${CORE_DEFAULT}/pods`, {
      metadata: { name: subresource, labels: { tier: "web" } },
      spec: { containers },
    });
  });
  const apply = (labels: object) =>
    patch(`${path}?fieldManager=tuner`, { apiVersion: "v1", kind: "Pod", metadata: { labels } }, APPLY);

  it("reports conflicts on fields that it would not change", async () => {
    const { code, body } = await apply({ tier: "db" });
    expect([code, body.details?.causes[0].field]).toEqual([409, ".metadata.labels.tier"]);
  });

  it("records ownership of applied fields that it does not change", async () => {
    const { metadata } = (await apply({ tier: "web" })).body;
    expect(metadata.managedFields.find((entry: Json) => entry.manager === "tuner")).toMatchObject({
      subresource,
      fieldsV1: { "f:metadata": { "f:labels": { "f:tier": {} } } },
    });
  });

  it("does not reset deletionGracePeriodSeconds, which is immutable", async () => {
    const { body } = await patch(path, { metadata: { deletionGracePeriodSeconds: 5 } });
    expect(body.message).toContain("metadata.deletionGracePeriodSeconds: Invalid value: 5: field is immutable");
  });
});

describe("/status applies the defaults that depend on the stored spec", () => {
  const template = (restartPolicy: string) => ({
    metadata: { labels: { app: "work" } },
    spec: { containers, restartPolicy },
  });

  it.each([
    ["/apis/batch/v1/namespaces/default/jobs", "Never"],
    [`${CORE_DEFAULT}/replicationcontrollers`, "Always"],
  ])("keeps the template's labels on %s", async (collection, restartPolicy) => {
    await create(collection, { metadata: { name: "task" }, spec: { template: template(restartPolicy) } });
    const { body } = await request("put", `${collection}/task/status`, { body: { metadata: { name: "task" } } });
    expect(body.metadata.labels).toMatchObject({ app: "work" });
  });
});

describe("fields that a write drops", () => {
  it("increments an EndpointSlice's generation when deprecatedTopology changes", async () => {
    const slices = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices";
    const addresses = ["192.0.2.4"];
    await create(slices, { metadata: { name: "web" }, addressType: "IPv4", endpoints: [{ addresses }] });
    const change = async (deprecatedTopology: object) =>
      (await patch(`${slices}/web`, { endpoints: [{ addresses, deprecatedTopology }] })).body.metadata.generation;
    expect([await change({}), await change({ rack: "a" })]).toEqual([1, 2]);
  });

  it("validates and then drops internalTrafficPolicy of an ExternalName Service", async () => {
    const spec = { type: "ExternalName", externalName: "db.example.com", internalTrafficPolicy: "Local" };
    const service = await create(`${CORE_DEFAULT}/services`, { metadata: { name: "db" }, spec });
    expect(service.spec.internalTrafficPolicy).toBeUndefined();
    expect((await patch(`${CORE_DEFAULT}/services/db`, { spec: { internalTrafficPolicy: "Near" } })).code).toBe(422);
  });

  it("echoes a TokenReview's submitted status, but not its authenticated flag", async () => {
    const { status } = await create("/apis/authentication.k8s.io/v1/tokenreviews", {
      spec: { token: "wrong" },
      status: { authenticated: true, user: { username: "ana" } },
    });
    expect(status).toEqual({ user: { username: "ana" }, error: expect.any(String) });
  });
});
