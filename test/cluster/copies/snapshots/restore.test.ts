import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { pollUntil, startTestServer, type TestServer } from "../../../support/cluster.js";

const NAMESPACE = "/api/v1/namespaces/default";
const WHEELS = "/apis/example.org/v1/namespaces/default/wheels";
const definition = {
  metadata: { name: "wheels.example.org" },
  spec: {
    group: "example.org",
    names: { plural: "wheels", kind: "Wheel" },
    scope: "Namespaced",
    versions: [
      {
        name: "v1",
        served: true,
        storage: true,
        schema: { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } },
      },
    ],
  },
};
const pod = {
  metadata: { name: "web" },
  spec: {
    containers: [
      {
        name: "main",
        image: "busybox:1.36",
        command: ["sleep", "infinity"],
        volumeMounts: [{ name: "data", mountPath: "/data" }],
      },
    ],
    volumes: [{ name: "data", emptyDir: {} }],
  },
};

let server: TestServer;
beforeAll(async () => {
  server = await startTestServer({ nodes: 1, environment: "kind" });
  const { api, cluster } = server;
  await api.request("POST", `${NAMESPACE}/configmaps`, {
    body: { metadata: { name: "kept" }, data: { text: "first" } },
  });
  await api.request("POST", `${NAMESPACE}/pods`, { body: pod });
  await api.request("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", { body: definition });
  await cluster.settle();
  await api.request("POST", WHEELS, {
    body: { apiVersion: "example.org/v1", kind: "Wheel", metadata: { name: "front" }, size: 28 },
  });
  await cluster.exec("pod/web", ["sh", "-c", "echo first > /data/file"]);
  await cluster.settle();
});
afterAll(() => server.stop());

describe("snapshots", () => {
  it("restores the state repeatedly, notifying watchers and increasing revisions", async () => {
    const { api, cluster } = server;
    const snapshot = await cluster.snapshot();
    for (const round of [1, 2]) {
      const heard: string[] = [];
      const informer = cluster.informers.informer({ group: "", version: "v1", resource: "configmaps" });
      const leave = informer.handle({
        update: ({ metadata, data }) => void heard.push(`${metadata.name} ${data?.text}`),
        delete: ({ metadata }) => void heard.push(`${metadata.name} gone`),
      });
      await api.request("PUT", `${NAMESPACE}/configmaps/kept`, {
        body: { metadata: { name: "kept" }, data: { text: "second" } },
      });
      await api.request("POST", `${NAMESPACE}/configmaps`, { body: { metadata: { name: "new" } } });
      await cluster.exec("pod/web", ["sh", "-c", "echo second > /data/file"]);
      await api.request("DELETE", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/wheels.example.org");
      await api.request("DELETE", `${NAMESPACE}/pods/web?gracePeriodSeconds=0`);
      await pollUntil(
        async () => (await api.get(WHEELS)).code,
        (code) => code === 404,
      );
      const before = Number((await api.get(NAMESPACE.slice(0, -8))).body.metadata.resourceVersion);

      await cluster.restore(snapshot);
      leave();
      expect(heard).toEqual(["kept second", "kept first", "new gone"]);
      const { body } = await api.get(`${NAMESPACE}/configmaps/kept`);
      expect([round, body.data, Number(body.metadata.resourceVersion) > before]).toEqual([
        round,
        { text: "first" },
        true,
      ]);
      expect((await api.get(`${NAMESPACE}/configmaps/new`)).code).toBe(404);
      expect((await api.get(`${WHEELS}/front`)).body).toMatchObject({ kind: "Wheel", size: 28 });
      expect((await cluster.exec("pod/web", ["cat", "/data/file"])).stdout).toBe("first\n");
    }
  });
});
