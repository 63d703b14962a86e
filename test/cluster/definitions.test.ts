import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, it } from "vitest";
import { pollUntil, startTestServer } from "../support/cluster.js";

const DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
const DEFINITION = `${DEFINITIONS}/cars.traffic.example.com`;
const MERGE = "application/merge-patch+json";

const definition = (version: string) => ({
  metadata: { name: "cars.traffic.example.com" },
  spec: {
    group: "traffic.example.com",
    scope: "Namespaced",
    names: { plural: "cars", kind: "Car" },
    versions: [{ name: version, served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }],
  },
});
const cars = (version: string) => `/apis/traffic.example.com/${version}/namespaces/default/cars`;

it("keeps running and restarts with objects stored in a version removed from their CRD", async () => {
  const state = await mkdtemp(path.join(tmpdir(), "mockube-lost-"));
  const lost = { code: 500, message: "request to convert CR from an invalid group/version: traffic.example.com/v1" };
  let server = await startTestServer({ state, nodes: 0 });
  try {
    await server.api.request("POST", DEFINITIONS, { body: definition("v1") });
    await pollUntil(
      async () => (await server.api.get(cars("v1"))).code,
      (code) => code === 200,
    );
    expect(
      (
        await server.api.request("POST", cars("v1"), {
          body: { apiVersion: "traffic.example.com/v1", kind: "Car", metadata: { name: "old" } },
        })
      ).code,
    ).toBe(201);

    // like a user who forgets to migrate the stored objects
    await server.api.request("PATCH", `${DEFINITION}/status`, {
      type: MERGE,
      body: { status: { storedVersions: ["v2"] } },
    });
    expect(
      (await server.api.request("PATCH", DEFINITION, { type: MERGE, body: { spec: definition("v2").spec } })).code,
    ).toBe(200);
    expect((await server.api.get(cars("v2"))).body).toMatchObject(lost);
    await server.stop();

    server = await startTestServer({ state });
    expect((await server.api.get(cars("v2"))).body).toMatchObject(lost);
    // restoring the version makes the object readable again
    const versions = [...definition("v2").spec.versions, { ...definition("v1").spec.versions[0], storage: false }];
    await server.api.request("PATCH", DEFINITION, { type: MERGE, body: { spec: { versions } } });
    expect((await server.api.get(cars("v2"))).body.items).toMatchObject([
      { apiVersion: "traffic.example.com/v2", metadata: { name: "old" } },
    ]);
  } finally {
    await server.stop();
    await rm(state, { recursive: true, force: true });
  }
});
