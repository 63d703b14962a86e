import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import type { KubeObject } from "../../../api/kinds/object.js";
import { isAlreadyExists, isConflict, isNotFound, type ResourceClient } from "../../../client/index.js";
import { createRemoteClient } from "../../../client/remote/index.js";
import { createTransport, type RestTransport } from "../../../client/remote/transport.js";
import { rejectionStatus } from "../../server/pipeline/test-pipeline.js";
import type { Fixture } from "../../support/fixture.js";
import { cut, type FakeServer, fakeServer, json, list, map, status, text } from "./fake.js";

const MAPS = { group: "", version: "v1", resource: "configmaps" };
const ROLES = { group: "rbac.authorization.k8s.io", version: "v1", resource: "clusterroles" };

describe("the remote client", () => {
  let fake: FakeServer;
  let server: RestTransport;
  let maps: ResourceClient;
  const pauses: number[] = [];
  const pause = async (ms: number): Promise<void> => void pauses.push(ms);
  beforeAll(async () => {
    fake = await fakeServer();
    server = createTransport({ url: fake.url, proxy: false });
    maps = createRemoteClient(server, { sleep: pause }).as("anybody", "tester").resource<Fixture>(MAPS);
  });
  beforeEach(() => {
    pauses.length = 0;
    fake.asked.length = 0;
  });
  afterAll(async () => {
    server.close();
    await fake.stop();
  });
  const asked = (): string[] => fake.asked.map(({ method, path }) => `${method} ${path}`);

  it("sends the user agent, field manager, escaped path and delete options", async () => {
    fake.next(json(map("a", 2)), json({ kind: "Status", metadata: {}, status: "Success" }));
    await maps.create("default", { metadata: { name: "a" } });
    await createRemoteClient(server)
      .resource<Fixture>(ROLES)
      .delete("", "system:a b", { dryRun: true, gracePeriodSeconds: 0 });
    const [created, deleted] = fake.asked;
    expect([
      created.headers["user-agent"],
      created.headers["impersonate-user"],
      created.query.get("fieldManager"),
    ]).toEqual(["tester", undefined, "tester"]);
    expect(asked()).toEqual([
      "POST /api/v1/namespaces/default/configmaps",
      "DELETE /apis/rbac.authorization.k8s.io/v1/clusterroles/system%3Aa%20b",
    ]);
    expect([deleted.query.get("dryRun"), deleted.body]).toEqual([
      "All",
      { kind: "DeleteOptions", apiVersion: "v1", gracePeriodSeconds: 0 },
    ]);
  });

  it("rejects an empty or invalid name without sending a request", async () => {
    await expect(maps.delete("default", "")).rejects.toThrow("resource name may not be empty");
    await expect(maps.get("default", "..")).rejects.toThrow(`invalid resource name "..": [may not be '..']`);
    await expect(maps.modify("default", "a/b", () => undefined)).rejects.toThrow(
      `invalid resource name "a/b": [may not contain '/']`,
    );
    expect(asked()).toEqual([]);
  });

  it("honours Retry-After for reads and writes, up to ten retries", async () => {
    const busy = status(429, "TooManyRequests", { "retry-after": "2" });
    fake.next(busy, status(503, "ServiceUnavailable", { "retry-after": "1" }), json(map("a", 2)));
    expect((await maps.create("default", { metadata: { name: "a" } })).metadata.resourceVersion).toBe("2");
    expect(pauses.splice(0)).toEqual([2000, 1000]);
    fake.next(...Array.from({ length: 11 }, () => busy));
    await expect(maps.get("default", "a")).rejects.toThrow("it is TooManyRequests");
    expect(pauses).toHaveLength(10);
  });

  it("retries reads but not writes after a connection reset", async () => {
    fake.next(
      cut,
      (_, response) => void response.writeHead(200, { "content-length": 99 }).write('{"meta', () => response.destroy()),
      json(map("a", 2)),
    );
    expect((await maps.get("default", "a")).metadata.name).toBe("a");
    expect(pauses.splice(0)).toEqual([1000, 1000]);
    fake.next(cut);
    await expect(maps.create("default", { metadata: { name: "a" } })).rejects.toMatchObject({ code: "ECONNRESET" });
    expect(pauses).toEqual([]);
  });

  it("decodes a response split inside a multi-byte character", async () => {
    const bytes = Buffer.from(JSON.stringify(map("a", 2, { data: { k: "한" } })));
    const middle = bytes.indexOf("한") + 1;
    fake.next(
      (_, response) =>
        void response.write(bytes.subarray(0, middle), () => setImmediate(() => response.end(bytes.subarray(middle)))),
    );
    expect(((await maps.get("default", "a")) as Fixture).data.k).toBe("한");
  });

  it("rejects with the server's Status, or else with client-go's generic error", async () => {
    fake.next(
      status(404, "NotFound"),
      text("404 page not found\n", 404),
      text("oh", 500),
      text("there", 409),
      text("<html>", 200),
      json(null, 502),
    );
    await expect(maps.get("default", "a")).rejects.toThrow("it is NotFound");
    const unknown = await rejectionStatus(maps.get("default", "a"));
    expect(unknown).toMatchObject({
      message: "the server could not find the requested resource (get configmaps a)",
      code: 404,
      details: {
        name: "a",
        kind: "configmaps",
        causes: [{ reason: "UnexpectedServerResponse", message: "404 page not found" }],
      },
    });
    expect(await rejectionStatus(maps.list("default"))).toMatchObject({
      message: 'an error on the server ("oh") has prevented the request from succeeding (get configmaps)',
      code: 500,
    });
    await expect(maps.create("default", { metadata: { name: "a" } })).rejects.toThrow("the server reported a conflict");
    await expect(maps.get("default", "a")).rejects.toThrow(
      "the server responded with the status code 200 but did not return more information",
    );
    await expect(maps.get("default", "a")).rejects.toMatchObject({ code: 502 });
  });

  it("does not mistake a gateway's response for NotFound, Conflict or success", async () => {
    fake.next(
      text("404 page not found", 404),
      json({ message: "no route" }, 404),
      text("locked", 409),
      text("locked", 409),
    );
    await expect(maps.get("default", "a")).rejects.not.toSatisfy(isNotFound);
    await expect(maps.delete("default", "a")).rejects.not.toSatisfy(isNotFound);
    await expect(maps.update("default", map("a", 2))).rejects.not.toSatisfy(isConflict);
    await expect(maps.create("default", map("a", 2))).rejects.not.toSatisfy(isAlreadyExists);
    fake.next(json({ status: "ok" }), json({ status: "ok" }));
    await expect(maps.update("default", map("a", 2))).rejects.toMatchObject({ code: 200 });
    await expect(maps.list("default")).rejects.toMatchObject({ code: 200 });
  });

  it("uses a ten-second timeout for heartbeats", async () => {
    const timeouts: unknown[] = [];
    const client = createRemoteClient({
      request(method, path, options) {
        timeouts.push(options?.timeoutMs);
        return server.request(method, path, options);
      },
    });
    const [leases, nodes] = [
      { ...MAPS, group: "coordination.k8s.io", resource: "leases" },
      { ...MAPS, resource: "nodes" },
    ].map((ref) => client.resource<Fixture>(ref));
    fake.next(json(map("a", 3)), json(map("a", 3)), json(map("a", 3)), list(3, []));
    await leases.update("default", map("a", 2));
    await nodes.updateStatus("", map("a", 2));
    await nodes.create("", map("a", 2));
    await leases.list("default");
    expect(timeouts).toEqual([10_000, 10_000, 70_000, 70_000]);
  });

  it("retries modify on the latest object after a conflict, up to five attempts", async () => {
    const more = (now: KubeObject): KubeObject => ({ ...now, data: { n: `${now.data?.n ?? ""}+` } });
    const conflict = status(409, "Conflict");
    fake.next(json(map("a", 2)), conflict, json(map("a", 3, { data: { n: "1" } })), json(map("a", 4)));
    await maps.modify("default", "a", more);
    expect(
      fake.asked
        .filter(({ method }) => method === "PUT")
        .map(({ body }) => [body.metadata.resourceVersion, body.data.n]),
    ).toEqual([
      ["2", "+"],
      ["3", "1+"],
    ]);
    fake.asked.length = 0;
    fake.next(...Array.from({ length: 5 }, () => [json(map("a", 2)), conflict]).flat());
    await expect(maps.modify("default", "a", more)).rejects.toSatisfy(isConflict);
    expect([asked().length, pauses]).toEqual([10, [10, 10, 10]]);
  });

  it("limits concurrent requests, with a separate limit for Events", async () => {
    const few = createRemoteClient(server, { atOnce: 2 });
    const names = ["a", "b", "c"];
    const answers = [{ ...MAPS, resource: "events" }, MAPS].flatMap((ref) =>
      names.map((name) => few.resource<Fixture>(ref).get("default", name)),
    );
    while (fake.asked.length < 3) await new Promise(setImmediate);
    // a fourth request would have come by the time that another client's is there
    answers.push(maps.get("default", "d"));
    while (fake.asked.length < 4) await new Promise(setImmediate);
    const resources = asked().map((path) => path.split("/").slice(-2).join("/"));
    expect(resources.sort()).toEqual(["configmaps/a", "configmaps/b", "configmaps/d", "events/a"]);
    fake.next(...answers.map(() => json(map("a", 2))));
    await Promise.all(answers);
    expect(asked()).toHaveLength(7);
  });

  it("paginates lists, and relists when the continue token expires", async () => {
    fake.next(list(5, [map("a", 2)], "more"), list(5, [map("b", 3)]));
    expect(await maps.list("default", { labelSelector: "a=b" })).toEqual({
      items: [map("a", 2), map("b", 3)].map((item) => ({ kind: "ConfigMap", apiVersion: "v1", ...item })),
      resourceVersion: "5",
    });
    expect(fake.asked.map(({ query }) => String(query))).toEqual([
      "labelSelector=a%3Db&limit=500",
      "labelSelector=a%3Db&limit=500&continue=more",
    ]);
    fake.next(list(5, [map("a", 2)], "more"), status(410, "Expired"), list(9, [map("c", 8)]));
    expect((await maps.list("default")).items.map(({ metadata }) => metadata.name)).toEqual(["c"]);
    fake.next(status(410, "Expired"));
    await expect(maps.list("default")).rejects.not.toSatisfy(isNotFound);
  });
});
