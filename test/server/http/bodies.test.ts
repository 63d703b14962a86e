import https from "node:https";
import { describe, expect, it } from "vitest";
import { CORE_DEFAULT, useTestServer } from "./support.js";

const server = useTestServer();

/** The status code for a request that declares a Content-Length but never sends its body. */
function announce(token: string, path: string): Promise<number | undefined> {
  return new Promise((resolve, reject) => {
    const { ca, url } = server.cluster;
    const headers = {
      authorization: `Bearer ${token}`,
      "content-type": "application/yaml",
      "content-length": "3000000",
    };
    const request = https.request(url + path, { method: "POST", ca, agent: false, headers }, (response) => {
      resolve(response.statusCode);
      request.destroy();
    });
    request.on("error", reject);
    request.flushHeaders();
  });
}

describe("large request bodies", () => {
  it("returns 401 or 403 without waiting for the body", async () => {
    await server.create(`${CORE_DEFAULT}/serviceaccounts`, { metadata: { name: "guest" } });
    const { status } = await server.create(`${CORE_DEFAULT}/serviceaccounts/guest/token`, { spec: {} });
    expect(await announce("nobody's", `${CORE_DEFAULT}/configmaps`)).toBe(401);
    expect(await announce(status.token, `${CORE_DEFAULT}/configmaps`)).toBe(403);
  });

  it("enforces the size limit on chunked bodies", async () => {
    const { ca, url, token } = server.cluster;
    const post = (name: string, spaces: number): Promise<unknown> =>
      new Promise((resolve, reject) => {
        const headers = { authorization: `Bearer ${token}`, "content-type": "Application/JSON; charset=utf-8" };
        const request = https.request(
          `${url}${CORE_DEFAULT}/configmaps`,
          { method: "POST", ca, agent: false, headers },
          (response) => {
            resolve(response.statusCode);
            request.destroy();
          },
        );
        request.on("error", reject).write(`{"metadata":${" ".repeat(spaces)}`);
        request.end(`{"name":"${name}"}}`);
      });
    expect([await post("short", 100_000), await post("long", 3 * 1024 * 1024)]).toEqual([201, 413]);
  });
});
