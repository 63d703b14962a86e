import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { pollUntil, startTestServer, type TestServer } from "../../support/cluster.js";
import { HttpClient, type Json } from "../../support/http.js";

const MAPS = "/api/v1/namespaces/default/configmaps";
const map = (name: string): object => ({ metadata: { name } });

let server: TestServer;
const clients: HttpClient[] = [];
beforeAll(async () => {
  server = await startTestServer({ nodes: 0, environment: "none" });
  await server.api.request("POST", MAPS, { body: map("shared") });
});
afterAll(async () => {
  for (const client of clients) client.close();
  await server.stop();
});

/** Creates a fork over HTTP, and a client for it. */
async function fork(api = server.api, query = ""): Promise<{ readonly result: Json; readonly client: HttpClient }> {
  const { code, body } = await api.request("POST", `/mockube/forks${query}`);
  expect(code).toBe(200);
  const client = new HttpClient(body.url, body);
  clients.push(client);
  return { result: body, client };
}
const ids = async (api = server.api): Promise<string[]> =>
  (await api.get("/mockube/forks")).body.forks.map(({ id }: Json) => id);
const isGone = (client: HttpClient): Promise<unknown> =>
  expect(client.get("/version")).rejects.toThrow(/ECONNREFUSED|ECONNRESET/);

describe("forks over HTTP", () => {
  it("creates, lists and deletes an isolated fork with its connection details", async () => {
    const { result, client } = await fork();
    expect(result).toEqual({
      id: expect.stringMatching(/^fork-\d+$/),
      url: expect.stringMatching(/^https:\/\/127\.0\.0\.1:\d+$/),
      token: server.cluster.token,
      ca: server.cluster.ca,
      kubeconfig: expect.stringContaining(result.url),
    });
    expect((await client.request("POST", MAPS, { body: map("own") })).code).toBe(201);
    expect((await client.get(`${MAPS}/shared`)).code).toBe(200);
    expect((await server.api.get(`${MAPS}/own`)).code).toBe(404);
    expect((await server.api.get("/mockube/forks")).body.forks).toContainEqual(result);
    expect((await server.api.request("DELETE", `/mockube/forks?id=${result.id}`)).body).toEqual({ id: result.id });
    expect(await ids()).not.toContain(result.id);
    await isGone(client);
    expect((await server.api.request("DELETE", `/mockube/forks?id=${result.id}`)).body).toMatchObject({
      code: 404,
      message: `forks.mockube.dev "${result.id}" not found`,
    });
  });
  it("deletes nested forks with their parent", async () => {
    const first = await fork();
    const second = await fork(first.client);
    const third = await fork(second.client);
    expect(await ids(first.client)).toEqual([second.result.id]);
    await server.api.request("DELETE", `/mockube/forks?id=${first.result.id}`);
    await isGone(second.client);
    await isGone(third.client);
  });
  it("stops forks with their cluster", async () => {
    const other = await startTestServer({ nodes: 0, environment: "none" });
    const { client } = await fork(other.api);
    await other.stop();
    await isGone(client);
  });
  it("records requests in a fork even if its origin does not", async () => {
    const other = await startTestServer({ nodes: 0, environment: "none", requests: false });
    const { client } = await fork(other.api);
    await client.get(MAPS);
    expect((await client.get("/mockube/requests/recorded?resource=configmaps")).body.items).toMatchObject([
      { verb: "list" },
    ]);
    expect((await other.api.get("/mockube/requests/recorded")).code).toBe(400);
    await other.stop();
  });
  it("deletes an idle fork unless a client is connected to it or to a nested fork", async () => {
    const watched = await fork(server.api, "?idle=2s");
    const inner = await fork(watched.client, "?idle=2s");
    // once this one has expired, the others would have expired too
    const left = await fork(server.api, "?idle=2500ms");
    // this header would announce Node's idle timeout
    expect((await inner.client.get("/version")).headers["keep-alive"]).toBeUndefined();
    const watch = inner.client.watch(`${MAPS}?watch=1`, (events) =>
      events.some(({ object }) => object.metadata.name === "last"),
    );
    watched.client.close();
    await pollUntil(ids, (there) => !there.includes(left.result.id));
    expect(await ids()).toContain(watched.result.id);
    await inner.client.request("POST", MAPS, { body: map("last") });
    await watch;
    inner.client.close();
    await pollUntil(ids, (there) => !there.includes(watched.result.id));
    await isGone(inner.client);
  });
  it("serves a fork through its origin's port with ?via", async () => {
    const via = server.cluster.url.replace("127.0.0.1", "localhost");
    const { result, client } = await fork(server.api, `?via=${via}/`);
    expect([result.url, result.kubeconfig]).toEqual([
      `${via}/mockube/forks/${result.id}`,
      expect.stringContaining(`server: ${result.url}\n`),
    ]);
    const watch = client.watch(`${MAPS}?watch=1`, (events) =>
      events.some(({ object }) => object.metadata.name === "through"),
    );
    expect((await client.request("POST", MAPS, { body: map("through") })).code).toBe(201);
    await watch;
    expect((await server.api.get(`${MAPS}/through`)).code).toBe(404);
    const inner = await fork(client, `?via=${result.url}`);
    expect(inner.result.url).toBe(`${result.url}/mockube/forks/fork-1`);
    expect((await inner.client.get(`${MAPS}/through`)).code).toBe(200);
    await client.request("DELETE", "/mockube/forks?id=fork-1");
    expect((await inner.client.get(`${MAPS}/through`)).code).toBe(404);
    expect((await server.api.get("/mockube/forks/none/version")).body).toMatchObject({ code: 404, reason: "NotFound" });
  });
  it("limits forks to 200", async () => {
    // with a manual clock, idle forks use no CPU
    const other = await startTestServer({ nodes: 0, environment: "none", clock: "manual" });
    try {
      const codes = await Promise.all(
        Array.from({ length: 201 }, async () => (await other.api.request("POST", "/mockube/forks")).body),
      );
      expect(codes.filter(({ id }) => id)).toHaveLength(200);
      expect(codes.find(({ id }) => !id)).toMatchObject({
        code: 429,
        message: expect.stringMatching(/^the limit of 200 forks has been reached: .*DELETE \/mockube\/forks/),
      });
      const { body } = await other.api.get("/mockube/forks");
      await other.api.request("DELETE", `/mockube/forks?id=${body.forks[0].id}`);
      expect((await other.api.request("POST", "/mockube/forks")).code).toBe(200);
    } finally {
      await other.stop();
    }
  });
  it.each([
    ["?idle=0s", "a fork's lifetime must be greater than zero"],
    ["?idle=soon", 'time: invalid duration "soon"'],
    ["?via=localhost", "via must be the URL of this cluster, such as https://localhost:6443, and not localhost"],
  ])("rejects POST forks%s", async (query, message) => {
    expect((await server.api.request("POST", `/mockube/forks${query}`)).body).toMatchObject({ code: 400, message });
  });
});
