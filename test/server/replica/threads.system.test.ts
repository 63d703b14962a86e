import path from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Cluster } from "../../../cluster/index.js";
import { buildPackage } from "../../support/built.js";
import { HttpClient } from "../../support/http.js";

// worker threads need JavaScript files, so this uses the built library
let cluster: Cluster;
let api: HttpClient;
beforeAll(async () => {
  const { startCluster }: typeof import("../../../cluster/index.js") = await import(
    pathToFileURL(path.resolve(buildPackage().library)).href
  );
  cluster = await startCluster({ dnsPort: false, pace: "instant" });
  api = new HttpClient(cluster.url, cluster);
}, 180_000);
afterAll(async () => {
  api.close();
  await cluster.stop();
});

/** The machine may have other work. */
const PATIENTLY = { timeoutMs: 60_000 };
const MAPS = "/api/v1/namespaces/default/configmaps";
const many = <T>(count: number, make: (i: number) => T): T[] => Array.from({ length: count }, (_, i) => make(i));

describe("expensive writes in a worker thread", () => {
  it("do not block other requests", async () => {
    const data = Object.fromEntries(many(60_000, (i) => [`k${i}`, "v"]));
    const answered: string[] = [];
    const long = api
      .request("POST", MAPS, { body: { metadata: { name: "long" }, data } })
      .then(({ code }) => answered.push(`long ${code}`));
    for (let i = 0; i < 5; i++)
      await api.get("/api/v1/namespaces/default").then(({ code }) => answered.push(`short ${code}`));
    await long;
    expect(answered).toEqual([...many(5, () => "short 200"), "long 201"]);
    expect(
      cluster
        .requests({ resource: "configmaps", verb: "create" })
        .map(({ objectRef, responseStatus }) => [objectRef?.name, responseStatus?.code]),
    ).toContainEqual(["long", 201]);
    // a patch of a large object is expensive too
    const type = "application/merge-patch+json";
    const { body } = await api.request("PATCH", `${MAPS}/long`, { body: { data: { k0: "w" } }, type });
    expect([body.data.k0, body.data.k59999]).toEqual(["w", "v"]);
    expect((await api.request("DELETE", `${MAPS}/long`)).body.status).toBe("Success");
    expect((await api.get(`${MAPS}/long`)).code).toBe(404);
  });

  it("are aborted at the client's timeout, without affecting the next one", async () => {
    const data = Object.fromEntries(many(60_000, (i) => [`k${i}`, "v"]));
    const { code, body } = await api.request("POST", `${MAPS}?timeout=1ms`, {
      body: { metadata: { name: "late" }, data },
    });
    expect([code, body.message]).toEqual([504, "Timeout: request did not complete within the allotted timeout"]);
    expect((await api.get(`${MAPS}/late`)).code).toBe(404);
    const next = await api.request("POST", MAPS, {
      body: { metadata: { name: "next" }, data: Object.fromEntries(many(5000, (i) => [`k${i}`, "v"])) },
    });
    expect(next.code).toBe(201);
  });

  it("let controllers create, update and delete large pods", async () => {
    const env = many(5000, (i) => ({ name: `E${i}`, value: "v" }));
    const template = {
      metadata: { labels: { app: "web" } },
      spec: { terminationGracePeriodSeconds: 0, containers: [{ name: "web", image: "nginx", env }] },
    };
    await cluster.apply({
      apiVersion: "apps/v1",
      kind: "StatefulSet",
      metadata: { name: "web", namespace: "default" },
      spec: { serviceName: "web", replicas: 1, selector: { matchLabels: { app: "web" } }, template },
    });
    const pod = await cluster.wait("pod/web-0", "ready", PATIENTLY);
    expect(pod.spec?.containers[0]?.env).toHaveLength(5000);
    const managers = pod.metadata.managedFields?.map(({ manager, subresource = "" }) =>
      `${manager} ${subresource}`.trim(),
    );
    expect(managers).toEqual(["kube-controller-manager", "kubelet status"]);
    await cluster.get("statefulset/web");
    expect((await api.request("DELETE", "/apis/apps/v1/namespaces/default/statefulsets/web")).code).toBe(200);
    await cluster.wait("pod/web-0", "deleted", PATIENTLY);
  });
});
