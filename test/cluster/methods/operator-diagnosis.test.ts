import request from "supertest";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { type Cluster, startCluster } from "../../../cluster/index.js";

const SHOPS = "/apis/example.com/v1/namespaces/default/shops";
const SHOP = { apiVersion: "example.com/v1", kind: "Shop", metadata: { name: "books" } };
const sized = { type: "object", properties: { size: { type: "integer" } } };
const definition = (subresources: object) => ({
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: "shops.example.com" },
  spec: {
    group: "example.com",
    scope: "Namespaced",
    names: { plural: "shops", kind: "Shop" },
    versions: [
      {
        name: "v1",
        served: true,
        storage: true,
        subresources,
        schema: { openAPIV3Schema: { type: "object", properties: { spec: sized, status: sized } } },
      },
    ],
  },
});

let origin: Cluster;
let cluster: Cluster;
beforeAll(async () => {
  origin = await startCluster({ nodes: 1, dnsPort: false });
  await origin.apply([definition({ status: {} }), SHOP]);
});
beforeEach(async () => {
  cluster = await origin.fork();
});
afterEach(() => cluster.stop());
afterAll(() => origin.stop());

const patch = (body: object, suffix = "", type = "merge-patch+json") =>
  request(cluster.app).patch(`${SHOPS}/books${suffix}`).type(`application/${type}`).send(JSON.stringify(body));
const WRITES = {
  create: (fields: object) =>
    request(cluster.app)
      .post(SHOPS)
      .send({ ...SHOP, metadata: { name: "toys" }, ...fields }),
  async update(fields: object) {
    const shop = await cluster.get("shop/books");
    return request(cluster.app)
      .put(`${SHOPS}/books?fieldValidation=Ignore`)
      .send({ ...shop, ...fields });
  },
  patch,
};

describe("the report of dropped fields", () => {
  it.each(Object.entries(WRITES))("names the pruned fields and the ignored status of %s", async (verb, write) => {
    expect((await write({ spec: { colour: "red" }, status: { size: 1 } })).ok).toBe(true);
    const prefix = `  ${verb} shops.example.com/${verb === "create" ? "toys" : "books"} in namespace default by admin`;
    expect((await cluster.diagnose()).split("\n")).toEqual([
      "Fields that were not stored:",
      `${prefix}: the API server pruned spec.colour, which the CRD's schema for v1 does not declare`,
      `${prefix}: the API server ignored status.size, because the CRD has a status subresource. Write the status to shops/status`,
    ]);
  });

  it("names the ignored status of a server-side apply, until the status is written", async () => {
    await patch({ ...SHOP, status: { size: 1 } }, "?fieldManager=operator", "apply-patch+yaml").expect(200);
    expect(await cluster.diagnose()).toContain("ignored status.size");
    await patch({ status: { size: 1 } }, "/status").expect(200);
    expect(await cluster.diagnose()).toBe("");
  });

  it("omits an unchanged status, zero values and dry runs", async () => {
    await patch({ status: { size: 1 } }, "/status").expect(200);
    await WRITES.update({ spec: { size: 2 } });
    await WRITES.create({ status: { size: 0 } });
    await patch({ spec: { colour: "red" }, status: { size: 5 } }, "?dryRun=All").expect(200);
    expect(await cluster.diagnose()).toBe("");
  });

  it("shortens a long list of fields", async () => {
    await patch({ status: Object.fromEntries(Array.from({ length: 50 }, (_, i) => [`f${i}`, i])) }, "/status");
    expect(await cluster.diagnose()).toMatch(/pruned status\.f0, .* and 40 more,/);
  });

  it("explains a status write to a CRD without the subresource", async () => {
    await cluster.apply(definition({}));
    await cluster.settle();
    await patch({ status: { size: 1 } }, "/status").expect(404);
    expect(await cluster.diagnose()).toContain("The CRD has no status subresource");
  });
});

describe("the report of collected objects", () => {
  async function createChild(namespace: string, changes: object): Promise<void> {
    const { apiVersion, kind, metadata } = await cluster.get("shop/books");
    const ownerReferences = [{ apiVersion, kind, name: "books", uid: metadata.uid, ...changes }];
    await cluster.apply({ apiVersion: "v1", kind: "Secret", metadata: { name: "key", namespace, ownerReferences } });
    await cluster.settle();
  }

  it.each([
    ["kube-public", {}, "its owner Shop books is in namespace default, and owner references cannot cross namespaces"],
    ["default", { uid: "stale" }, "its owner reference has the UID stale, but Shop books has the UID "],
    ["default", { name: "toys" }, "its owner reference names Shop toys, but has the UID of Shop books"],
    ["default", { apiVersion: "v1", kind: "Service" }, "its owner Service books (v1) was deleted or never existed"],
  ])("explains a child in %s whose reference has %j", async (namespace, changes, cause) => {
    await createChild(namespace, changes);
    await createChild(namespace, changes);
    expect(await cluster.diagnose()).toContain(
      `Deleted by the garbage collector:\n  secret/key in namespace ${namespace}, 2 times: ${cause}`,
    );
    expect(await origin.diagnose()).toBe("");
  });

  it("omits the dependents of built-in controllers", async () => {
    const labels = { app: "web" };
    const template = { metadata: { labels }, spec: { containers: [{ name: "web", image: "nginx" }] } };
    const spec = { selector: { matchLabels: labels }, template };
    await cluster.apply({ apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "web" }, spec });
    await cluster.wait("deploy/web", "ready");
    await cluster.delete("deploy/web");
    await cluster.wait("pods", "deleted", { labels });
    expect(await cluster.diagnose()).toBe("");
  });
});
