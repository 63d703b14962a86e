import { gunzipSync } from "node:zlib";
import Fastify, { type FastifyInstance } from "fastify";
import { describe, expect, it } from "vitest";
import { KindCatalogue } from "../../../../api/kinds/catalogue.js";
import { KINDS } from "../../../../api/kinds/registry.js";
import { openApiHandler } from "../../../../server/http/openapi.js";

function serve(kinds = new KindCatalogue()): FastifyInstance {
  const handler = openApiHandler(kinds);
  const app = Fastify({ exposeHeadRoutes: false });
  app.route({
    method: ["GET", "HEAD"],
    url: "/*",
    handler: async (request, reply) => {
      const { pathname, searchParams } = new URL(request.url, "http://x");
      await handler({
        pathname,
        parts: pathname.split("/").filter((p) => p),
        query: searchParams,
        request,
        reply,
        user: { name: "", groups: [] },
        openStreams: new Set(),
      });
      return reply;
    },
  });
  return app;
}

const app = serve();
const get = (url: string, headers: Record<string, string> = {}) => app.inject({ url, headers });
const urlOf = async (name: string): Promise<string> => (await get("/openapi/v3")).json().paths[name].serverRelativeURL;

describe("openapi over HTTP", () => {
  it("lists the documents with the hash of each", async () => {
    const index = await get("/openapi/v3");
    expect(index.headers["content-type"]).toBe("text/plain; charset=utf-8");
    expect(index.json().paths["apis/apps/v1"].serverRelativeURL).toMatch(
      /^\/openapi\/v3\/apis\/apps\/v1\?hash=[0-9A-F]{128}$/,
    );
  });

  it("marks a hashed URL immutable and redirects from a stale hash", async () => {
    const url = await urlOf("apis/apps/v1");
    const kept = await get(url);
    expect(kept.statusCode).toBe(200);
    expect(kept.headers).toMatchObject({
      "cache-control": "public, immutable",
      vary: "Accept",
      "content-type": "application/json",
    });
    expect(kept.headers.etag).toBe(`"${url.split("hash=")[1]}"`);
    expect(kept.headers.expires).toMatch(/UTC$/);
    expect((await get(url, { "if-none-match": String(kept.headers.etag) })).statusCode).toBe(304);
    const old = await get("/openapi/v3/apis/apps/v1?hash=ABC");
    expect([old.statusCode, old.headers.location, old.body]).toEqual([301, url, ""]);
    expect((await get("/openapi/v3/apis/apps/v1")).headers["cache-control"]).toBeUndefined();
  });

  it.each([
    [undefined, "application/json"],
    ["*/*", "application/json"],
    ["application/*", "application/json"],
    [
      "application/com.github.proto-openapi.spec.vN@v1.0+protobuf",
      "application/com.github.proto-openapi.spec.vN.v1.0+protobuf",
    ],
    [
      "application/com.github.proto-openapi.spec.vN.v1.0+protobuf,application/json;q=0.5",
      "application/com.github.proto-openapi.spec.vN.v1.0+protobuf",
    ],
    ["application/com.github.proto-openapi.spec.vN.v1.0+protobuf;q=0.4,application/json;q=0.5", "application/json"],
    ["application/yaml", undefined],
    ["text/html", undefined],
  ])("negotiates Accept: %s to %s", async (accept, type) => {
    for (const version of ["v2", "v3"]) {
      const headers: Record<string, string> = accept ? { accept: accept.replaceAll("vN", version) } : {};
      const answer = await get(version === "v2" ? "/openapi/v2" : "/openapi/v3/apis/apps/v1", headers);
      expect([answer.statusCode, answer.headers["content-type"]]).toEqual(
        type ? [200, type.replaceAll("vN", version)] : [406, undefined],
      );
      if (!type) expect(answer.body).toBe("");
    }
  });

  it("returns an empty 404 for an unknown document and a text 404 for other paths", async () => {
    for (const url of ["/openapi/v3/apis/nope/v1", "/openapi/v3/"]) {
      const answer = await get(url);
      expect([answer.statusCode, answer.headers["content-type"], answer.body]).toEqual([404, undefined, ""]);
    }
    for (const url of ["/openapi", "/openapi/v2/", "/openapi/v1"])
      expect((await get(url)).body).toBe("404 page not found\n");
  });

  it("supports gzip, Range and HEAD for v2", async () => {
    const whole = await get("/openapi/v2");
    const zipped = await get("/openapi/v2", { "accept-encoding": "gzip" });
    expect(zipped.headers["content-encoding"]).toBe("gzip");
    expect(gunzipSync(zipped.rawPayload).equals(whole.rawPayload)).toBe(true);
    const part = await get("/openapi/v2", { range: "bytes=0-9" });
    expect([part.statusCode, part.body]).toEqual([206, whole.body.slice(0, 10)]);
    const head = await app.inject({ method: "HEAD", url: "/openapi/v2" });
    expect([head.headers["content-length"], head.body]).toEqual([whole.headers["content-length"], ""]);
  });

  it("sends the index to a client that has one from the same second, which may be stale", async () => {
    const since = new Date(Date.now() + 60_000).toUTCString();
    expect((await get("/openapi/v3", { "if-modified-since": since })).statusCode).toBe(200);
  });

  it("updates the index when kinds are added", async () => {
    const kinds = new KindCatalogue(KINDS.filter((k) => k.group === ""));
    const changing = serve(kinds);
    const index = async () => Object.keys((await changing.inject({ url: "/openapi/v3" })).json().paths);
    expect(await index()).not.toContain("apis/apps/v1");
    kinds.change({ added: KINDS.filter((k) => k.group !== "") });
    expect(await index()).toContain("apis/apps/v1");
  });

  it("does not leak one cluster's custom kinds into another's index", async () => {
    const [first, other] = [new KindCatalogue(), new KindCatalogue()];
    const [changing, still] = [serve(first), serve(other)];
    const index = async (app: FastifyInstance) => Object.keys((await app.inject({ url: "/openapi/v3" })).json().paths);
    const before = await index(still);
    expect(await index(changing)).toEqual(before);
    const schema = { builtIn: false, name: "com.example.v1.Widget" } as const;
    first.change({
      added: [
        {
          group: "example.com",
          version: "v1",
          kind: "Widget",
          resource: "widgets",
          singular: "widget",
          namespaced: true,
          schema,
        },
      ],
    });
    expect(await index(changing)).toContain("apis/example.com/v1");
    expect(await index(still)).toEqual(before);
    expect(await index(serve())).toEqual(before);
  });
});
