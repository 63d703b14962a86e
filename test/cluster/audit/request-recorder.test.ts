import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { ClusterOptions, RequestSelection } from "../../../cluster/index.js";
import { startTestServer, type TestServer } from "../../support/cluster.js";

const HOME = "/api/v1/namespaces/default";
const small: ClusterOptions = { controllers: false };
const config = (name: string) => ({ apiVersion: "v1", kind: "ConfigMap", metadata: { name } });

/** A cluster for the tests of a block. */
function started(options: ClusterOptions): { readonly now: TestServer } {
  let server: TestServer | undefined;
  beforeAll(async () => {
    server = await startTestServer(options);
  });
  afterAll(() => server?.stop());
  return {
    get now() {
      return server as TestServer;
    },
  };
}

describe("cluster.requests()", () => {
  const server = started(small);
  const lines = (selection?: RequestSelection) =>
    server.now.cluster
      .requests(selection)
      .map(
        ({ verb, objectRef, responseStatus }) =>
          `${verb} ${objectRef?.resource}/${objectRef?.name ?? ""} ${responseStatus?.code}`,
      );

  it("records completed client requests and filters them by verb, resource and user", async () => {
    const { request, cluster } = server.now;
    cluster.requests.clear();
    await request("post", `${HOME}/configmaps`).send(config("a"));
    await request("get", `${HOME}/configmaps/b`);
    await request("get", `${HOME}/secrets`);
    await request("get", "/version");
    await cluster.client.resource({ group: "", version: "v1", resource: "configmaps" }).get("default", "a");
    expect(lines()).toEqual(["create configmaps/a 201", "get configmaps/b 404", "list secrets/ 200"]);
    expect(lines({ resource: "configmaps" })).toEqual(["create configmaps/a 201", "get configmaps/b 404"]);
    expect(lines({ verb: ["list", "patch"] })).toEqual(["list secrets/ 200"]);
    expect(lines({ user: "nobody" })).toEqual([]);
    cluster.requests.clear();
    expect(lines()).toEqual([]);
  });

  it("records a watch as a single request", async () => {
    const { api, cluster } = server.now;
    cluster.requests.clear();
    const open = api.watch(`${HOME}/configmaps?watch=1&timeoutSeconds=1`, () => false);
    await open;
    expect(cluster.requests({ verb: "watch" }).map(({ stage }) => stage)).toEqual(["ResponseComplete"]);
  });

  it("rejects an unknown verb or option", () => {
    const { requests } = server.now.cluster;
    expect(() => requests({ verb: "read" as never })).toThrow("there is no verb read, only get, list,");
    expect(() => requests({ kind: "Pod" } as never)).toThrow(
      "there is no option kind, only verb, resource, subresource, namespace, name or user",
    );
  });
});

describe("resource names in faults and request filters", () => {
  const server = started({ ...small, requests: true });
  const widgets = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: widgets.example.com }
spec:
  group: example.com
  scope: Namespaced
  names: { plural: widgets, singular: widget, kind: Widget, shortNames: [wd] }
  versions: [{ name: v1, served: true, storage: true, schema: { openAPIV3Schema: { type: object } } }]
`;

  it("accepts kubectl's singular and short names", async () => {
    const { cluster, request } = server.now;
    const storm = cluster.fault({ verb: "get", resource: "configmap", error: 500 });
    expect((await request("get", `${HOME}/configmaps/a`)).status).toBe(500);
    expect([storm.hits, cluster.requests({ resource: "cm" }).length]).toEqual([1, 1]);
    await storm.end();
  });

  it("applies faults and recording to library calls with requests: true", async () => {
    const { cluster } = server.now;
    cluster.requests.clear();
    const storm = cluster.fault({ verb: "get", resource: "secret", error: 503, times: 1 });
    await expect(cluster.get("secret/a")).rejects.toThrow("apiserver is shutting down");
    await expect(cluster.get("secret/a")).rejects.toThrow('secrets "a" not found');
    expect(
      cluster.requests({ resource: "Secret" }).map(({ user, responseStatus }) => [user.username, responseStatus?.code]),
    ).toEqual([
      ["admin", 503],
      ["admin", 404],
    ]);
    expect(storm.hits).toBe(1);
  });

  it("matches the short name of a CRD that is created after the fault", async () => {
    const { cluster, request } = server.now;
    const fault = cluster.fault({ resource: "wd", error: 500, times: 1 });
    await cluster.apply(widgets);
    expect((await request("get", "/apis/example.com/v1/widgets")).status).toBe(500);
    expect((await request("get", "/apis/example.com/v1/widgets")).status).toBe(200);
    expect([fault.hits, cluster.requests({ resource: "widget.example.com" }).length]).toEqual([1, 2]);
  });

  it.each(["faults?error=500&", "requests/recorded?", "requests?"])(
    "rejects a misspelt resource at /mockube/%s",
    async (path) => {
      const { body, status } = await server.now.request(
        path.startsWith("faults") ? "post" : "get",
        `/mockube/${path}resource=configmpas`,
      );
      expect([status, body.message]).toEqual([
        400,
        expect.stringContaining('the server doesn\'t have a resource type "configmpas". Did you mean "configmaps"?'),
      ]);
    },
  );
});

describe("request recording options", () => {
  const server = started({ ...small, requests: { keep: 3, objects: true, controllers: true } });

  it("honours keep, objects and controllers", async () => {
    const { cluster, request } = server.now;
    cluster.requests.clear();
    await cluster.client
      .resource({ group: "", version: "v1", resource: "configmaps" })
      .get("default", "kube-root-ca.crt")
      .catch(() => {});
    for (const name of ["a", "b", "c"]) await request("post", `${HOME}/configmaps`).send(config(name));
    const brought = cluster
      .requests()
      .map(({ requestObject }) => (requestObject as unknown as ReturnType<typeof config>).metadata.name);
    expect([brought, cluster.requests.dropped]).toEqual([["a", "b", "c"], 1]);
  });
});

describe("requests: false", () => {
  const server = started({ ...small, requests: false });

  it("makes requests() throw until recording is started", async () => {
    const { cluster, request } = server.now;
    expect(() => cluster.requests()).toThrow("this cluster is not recording requests: to start, call clear()");
    const recorded = (method: "get" | "post", query = "") => request(method, `/mockube/requests/recorded${query}`);
    expect((await recorded("get")).status).toBe(400);
    await recorded("post");
    await request("get", `${HOME}/pods`);
    await request("get", `${HOME}/secrets`);
    expect(cluster.requests({ resource: "pods" })).toHaveLength(1);
    const { body } = await recorded("get", "?verb=list&verb=get&resource=secrets");
    expect([body.items.map(({ requestURI }: { requestURI: string }) => requestURI), body.dropped]).toEqual([
      [`${HOME}/secrets`],
      0,
    ]);
  });
});
