import https from "node:https";
import { describe, expect, it } from "vitest";
import { HOME, wired } from "./support.js";

const server = wired();

/** What comes back for a body that is announced and never sent. */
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

describe("wire: large bodies", () => {
  it("are not waited for where the client may not send them", async () => {
    await server.make(`${HOME}/serviceaccounts`, { metadata: { name: "guest" } });
    const { status } = await server.make(`${HOME}/serviceaccounts/guest/token`, { spec: {} });
    expect(await announce("nobody's", `${HOME}/configmaps`)).toBe(401);
    expect(await announce(status.token, `${HOME}/configmaps`)).toBe(403);
  });

  it("are refused at the limit if their length is not announced, and read in pieces below it", async () => {
    const { ca, url, token } = server.cluster;
    const post = (name: string, spaces: number): Promise<unknown> =>
      new Promise((resolve, reject) => {
        const headers = { authorization: `Bearer ${token}`, "content-type": "Application/JSON; charset=utf-8" };
        const request = https.request(
          `${url}${HOME}/configmaps`,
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
