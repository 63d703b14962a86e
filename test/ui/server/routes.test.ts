import type { IncomingMessage, ServerResponse } from "node:http";
import { Readable } from "node:stream";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { UserError } from "../../../host/user-error.js";
import { badRequest } from "../../../server/errors.js";
import { createPageApi } from "../../../ui/requests/api.js";
import { createSiteLookup, type PageServer, startPageServer } from "../../../ui/server/server.js";
import type { PageSite } from "../../../ui/server/site.js";

const BODY_LIMIT = 64 * 1024;
const stream = new Readable({ read() {} });
const slowRoute = vi.fn<() => Promise<object>>();
const site: PageSite = {
  routes: {
    "POST echo": (query, body) => ({ name: query.get("name"), bytes: body.length }),
    async "GET slow"() {
      await Promise.resolve();
      vi.advanceTimersByTime(50_000);
      return slowRoute();
    },
    "GET stream": () => stream,
    "GET user-error": () => Promise.reject(new UserError("not now")),
    "GET api-error": () => Promise.reject(badRequest("no name")),
    "GET bug": () => Promise.reject(new Error("broken")),
  },
  cluster: {
    token: "admin",
    app(request, response) {
      const { url, headers } = request as IncomingMessage;
      (response as ServerResponse).end(`${url} ${headers.authorization}`);
    },
  },
};

let server: PageServer;
beforeAll(async () => {
  server = await startPageServer("127.0.0.1", 0, createSiteLookup([["token", () => site]]));
});
afterAll(() => server.close());

const request = (
  method: string,
  path: string,
  body?: string,
  headers: Record<string, string> = {},
): Promise<Response> =>
  fetch(`http://127.0.0.1:${server.port}${path}`, {
    method,
    body,
    headers: { authorization: "Bearer token", ...headers },
  });

describe("web UI routes", () => {
  it("keeps a slow response alive, and still delivers its result or failure", async () => {
    vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
    onTestFinished(() => void vi.useRealTimers());
    let finish = (_result: object): void => {};
    slowRoute.mockReturnValueOnce(new Promise((resolve) => (finish = resolve)));
    const response = await request("GET", "/slow");
    finish({ missing: [] });
    expect(await response.text()).toBe('\n\n{"missing":[]}');

    slowRoute.mockRejectedValueOnce(new UserError("not done"));
    const page = createPageApi("token", `http://127.0.0.1:${server.port}`);
    await expect(page.request("/slow")).rejects.toMatchObject({ code: 409, message: "not done" });
  });
  it.each([
    ["GET", "/user-error", 409, "not now"],
    ["GET", "/api-error", 400, "no name"],
    ["GET", "/bug", 500, "broken"],
    ["GET", "/echo", 404, "there is nothing here"],
    ["GET", "/%zz", 404, "there is nothing here"],
    ["PROPFIND", "/echo", 404, "there is nothing here"],
    ["DELETE", "/api/v1/pods", 405, "the web UI is read-only here"],
  ])("answers %s %s with %i, or 401 without a token", async (method, path, status, message) => {
    const response = await request(method, path);
    expect(response.status).toBe(status);
    expect(response.headers.get("content-type")).toBe("application/json");
    expect(response.headers.get("x-content-type-options")).toBe("nosniff");
    expect(await response.json()).toMatchObject({ message });
    expect((await request(method, path, undefined, { authorization: "" })).status).toBe(401);
  });

  it.each(["application/json", "text/plain", "malformed"])("passes on a body of type %s unparsed", async (type) => {
    const response = await request("POST", "/echo?name=a%20b", "x".repeat(BODY_LIMIT), { "content-type": type });
    expect(await response.json()).toEqual({ name: "a b", bytes: BODY_LIMIT });
  });

  it("rejects a body over the limit, after checking the token", async () => {
    const body = "x".repeat(BODY_LIMIT + 1);
    expect((await request("POST", "/echo", body, { authorization: "" })).status).toBe(401);
    expect((await request("POST", "/echo", body)).status).toBe(413);
  });

  it("forwards API reads with the original URL and the cluster's token", async () => {
    const response = await request("GET", "/apis/a%3Ab?limit=1");
    expect(await response.text()).toBe("/apis/a%3Ab?limit=1 Bearer admin");
  });

  it("destroys a stream when the client disconnects", async () => {
    stream.push("{}\n");
    const response = await request("GET", "/stream");
    expect(response.headers.get("content-type")).toBe("application/x-ndjson");
    await response.body?.cancel();
    await expect.poll(() => stream.destroyed).toBe(true);
  });
});
