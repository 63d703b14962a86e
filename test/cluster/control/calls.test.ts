import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { startTestServer, type TestServer } from "../../support/cluster.js";

const SET = `apiVersion: apps/v1
kind: StatefulSet
metadata: { name: db }
spec:
  replicas: 2
  serviceName: db
  selector: { matchLabels: { app: db } }
  template:
    metadata: { labels: { app: db } }
    spec: { containers: [{ name: db, image: "nginx:1.27" }] }
`;

let server: TestServer;
beforeAll(async () => {
  server = await startTestServer({ nodes: 1, environment: "none" });
  await server.api.request("POST", "/api/v1/namespaces", { body: { metadata: { name: "shop" } } });
});
afterAll(() => server.stop());
const post = (path: string, text = "", type = "application/yaml") =>
  server.api.request("POST", `/mockube/${path}`, text ? { body: text, type } : {});

describe("POST /mockube/load", () => {
  it("applies manifests and lists the objects in input order", async () => {
    const { code, body } = await post(
      "load?namespace=shop",
      `${SET}---\napiVersion: v1\nkind: Namespace\nmetadata: { name: late }\n`,
    );
    expect([code, body]).toEqual([
      200,
      {
        objects: [
          { apiVersion: "apps/v1", kind: "StatefulSet", namespace: "shop", name: "db" },
          { apiVersion: "v1", kind: "Namespace", name: "late" },
        ],
      },
    ]);
  });
  it("accepts JSON regardless of Content-Type", async () => {
    const text = JSON.stringify({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "json" } });
    const { body } = await post("load", text, "application/x-www-form-urlencoded");
    expect(body.objects).toEqual([{ apiVersion: "v1", kind: "ConfigMap", namespace: "default", name: "json" }]);
  });
  it.each([
    ["an empty body", "", /^no objects passed to apply/],
    ["an unknown field", "apiVersion: v1\nkind: ConfigMap\nmetadata: { name: a }\ndate: {}\n", /unknown field "date"/],
    ["an unrendered template", "name: {{ .Values.name }}\n", /this is a template: it contains \{\{ … \}\}/],
    ["invalid YAML", "a: [", /^the text: yaml: /],
  ])("rejects %s", async (_name, text, message) => {
    expect((await post("load", text)).body).toMatchObject({
      kind: "Status",
      code: 400,
      message: expect.stringMatching(message),
    });
  });
});

describe("POST /mockube/objects/list", () => {
  it("returns what the library returns, and is not affected by changes to the library's copies", async () => {
    const copies = await server.cluster.list("nodes");
    const expected = JSON.stringify({ items: copies });
    copies[0].metadata.name = "changed";
    expect((await post("objects/list?kind=nodes")).text).toBe(`${expected}\n`);
  });
  it("responds with about as many bytes as a deeply nested object has", async () => {
    const data = `{"a":${"[".repeat(2000)}${"]".repeat(2000)}}`;
    const created = await server.api.request("POST", "/apis/apps/v1/namespaces/shop/controllerrevisions", {
      body: `{"metadata":{"name":"deep","labels":{"shape":"deep"}},"revision":1,"data":${data}}`,
      type: "application/json",
    });
    expect(created.code).toBe(201);
    const { text } = await post("objects/list?kind=controllerrevisions&namespace=shop&labels=shape%3Ddeep");
    expect(text.length).toBeLessThan(2 * data.length);
    expect(text).toContain(data);
  });
});

describe("POST /mockube/wait", () => {
  it("returns the object once the condition holds", async () => {
    await post("load", SET);
    const { code, body } = await post("wait?object=sts/db&for=ready&within=10s");
    expect([code, body]).toMatchObject([
      200,
      { apiVersion: "apps/v1", kind: "StatefulSet", metadata: { name: "db" }, status: { readyReplicas: 2 } },
    ]);
  });
  it("returns a Status for a deleted object", async () => {
    expect((await post("wait?object=pod/nobody&for=deleted")).body).toMatchObject({
      kind: "Status",
      status: "Success",
    });
  });
  it("returns 504 with an explanation on timeout", async () => {
    await post("load", SET.replace("nginx:1.27", "nginx:0.0.1-never").replaceAll("db", "stuck"));
    const { body } = await post("wait?object=statefulset/stuck&for=ready&within=100ms");
    expect(body).toMatchObject({
      kind: "Status",
      code: 504,
      reason: "Timeout",
      message: expect.stringMatching(/^statefulset\/stuck .* not ready after 0.1 s/),
    });
  });
  it.each([
    ["object=pod/a", "parameter for is required"],
    ["object=pod/&for=ready", "arguments in resource/name form must have a single resource and name"],
    ["object=pod&for=ready", /^a wait for pod needs a name or labels: write pod\/NAME, or use POST wait\/all/],
    ["object=pods&for=ready&caller=javascript", /or use \{ labels: /],
    ["object=pod/a&for=happy", /^cannot wait for a Pod to be "happy". Use ready, /],
    ["object=pod/a&for=ready&within=soon", 'time: invalid duration "soon"'],
  ])("rejects %s", async (query, message) => {
    expect((await post(`wait?${query}`)).body).toMatchObject({
      code: 400,
      message: typeof message === "string" ? message : expect.stringMatching(message),
    });
  });
  it("lets a skipping clock complete an hour-long Job", async () => {
    const skipping = await startTestServer({ nodes: 1, environment: "none", clock: "skipping" });
    try {
      const job = { apiVersion: "batch/v1", kind: "Job", metadata: { name: "slow" } };
      const template = {
        spec: { restartPolicy: "Never", containers: [{ name: "main", image: "busybox", command: ["sleep", "3600"] }] },
      };
      await skipping.api.request("POST", "/mockube/load", { body: { ...job, spec: { template } } });
      const { body } = await skipping.api.request("POST", "/mockube/wait?object=job/slow&for=complete&within=10s");
      expect(body.status).toMatchObject({ succeeded: 1 });
    } finally {
      await skipping.stop();
    }
  });
});
