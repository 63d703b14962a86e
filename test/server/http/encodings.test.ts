import { gunzipSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import { createApp, createPipeline } from "../pipeline/test-pipeline.js";

const MAPS = "/api/v1/namespaces/default/configmaps";

/** Creates one large and one small ConfigMap, and returns a request function. */
async function large() {
  const pipeline = await createPipeline();
  await pipeline.create("configmaps/large", { data: { text: "x".repeat(200_000) } });
  await pipeline.create("configmaps/small", { data: { text: "x" } });
  const { app } = createApp(pipeline);
  return (url: string, headers: Record<string, string> = {}, method: "GET" | "DELETE" = "GET") =>
    app.inject({ method, url, headers: { accept: "application/json", ...headers } });
}

describe("response compression", () => {
  it.each([
    ["a large list", MAPS, {}],
    ["a large object", `${MAPS}/large`, {}],
    ["a large object in YAML", `${MAPS}/large`, { accept: "application/yaml" }],
    ["a large object in protobuf", `${MAPS}/large`, { accept: "application/vnd.kubernetes.protobuf" }],
    ["a list in protobuf", MAPS, { accept: "application/vnd.kubernetes.protobuf" }],
  ])("gzips %s", async (_what, url, headers) => {
    const request = await large();
    const whole = await request(url, headers);
    const packed = await request(url, { ...headers, "accept-encoding": "deflate, gzip" });
    expect([packed.statusCode, packed.headers["content-encoding"], packed.headers.vary]).toEqual([
      200,
      "gzip",
      "Accept-Encoding",
    ]);
    expect(packed.headers["content-type"]).toBe(whole.headers["content-type"]);
    expect(packed.rawPayload.length).toBeLessThan(whole.rawPayload.length / 10);
    expect(gunzipSync(packed.rawPayload).equals(whole.rawPayload)).toBe(true);
  });

  it.each([
    ["a small object", `${MAPS}/small`, "gzip"],
    ["without Accept-Encoding", MAPS, ""],
    ["for other encodings", MAPS, "br, deflate"],
    ["for gzip with a q value, like upstream", MAPS, "gzip;q=1.0"],
  ])("does not compress %s", async (_what, url, encoding) => {
    const answer = await (await large())(url, encoding ? { "accept-encoding": encoding } : {});
    expect([answer.statusCode, answer.headers["content-encoding"], answer.headers.vary]).toEqual([
      200,
      undefined,
      undefined,
    ]);
  });
});

describe("endpoints without content negotiation", () => {
  const request = async (url: string, accept: string) =>
    createApp(await createPipeline()).app.inject({ url, headers: { accept } });

  it.each([
    ["/", "application/yaml"],
    ["/", "text/html"],
    ["/", "application/vnd.kubernetes.protobuf"],
    ["/version", "application/json"],
    ["/version", "*/*"],
    ["/version", "application/json;as=Table;g=meta.k8s.io;v=v1"],
    ["/version", "application/yaml, application/json"],
  ])("serves %s as indented JSON for Accept: %s", async (url, accept) => {
    const { statusCode, headers, body, json } = await request(url, accept).then((a) => ({
      ...a,
      json: a.json(),
      headers: a.headers,
      body: a.body,
      statusCode: a.statusCode,
    }));
    expect([statusCode, headers["content-type"]]).toEqual([200, "application/json"]);
    expect(body).toBe(JSON.stringify(json, null, 2));
  });

  it.each([
    ["application/yaml", "application/yaml"],
    ["text/html", "application/json"],
    ["application/*", "application/json"],
  ])("returns 406 for /version with Accept: %s", async (accept, type) => {
    const { statusCode, headers, body } = await request("/version", accept);
    expect([statusCode, headers["content-type"]]).toEqual([406, type]);
    expect(body).toContain("Available representations: application/json");
  });

  it.each([
    ["GET", "/version/x", 404],
    ["POST", "/version", 405],
    ["POST", "/api", 405],
    ["POST", "/apis", 200],
    ["PUT", "/apis/apps", 200],
    ["DELETE", "/apis/apps/v1", 405],
    ["HEAD", "/apis", 200],
    ["HEAD", "/api", 405],
    ["OPTIONS", "/apis/apps", 200],
  ] as const)("answers %s %s with %s", async (method, url, code) => {
    expect((await createApp(await createPipeline()).app.inject({ method, url })).statusCode).toBe(code);
  });
});
