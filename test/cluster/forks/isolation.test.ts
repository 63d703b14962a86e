import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { AuditEvent, Cluster } from "../../../cluster/index.js";
import { startTestServer, type TestServer } from "../../support/cluster.js";
import { HttpClient } from "../../support/http.js";

const MAPS = "/api/v1/namespaces/default/configmaps";
const FORK = "mockube.dev/fork";

let server: TestServer;
let fork: Cluster;
let api: HttpClient;
const events: AuditEvent[] = [];
beforeEach(async () => {
  events.length = 0;
  server = await startTestServer({
    nodes: 0,
    environment: "none",
    clock: "manual",
    audit: { onEvent: (event) => events.push(event) },
  });
  await server.api.get(`${MAPS}/before`);
  fork = await server.cluster.fork();
  api = new HttpClient(fork.url, fork);
});
afterEach(async () => {
  api.close();
  await fork.stop();
  await server.stop();
});

describe("a fork and its origin", () => {
  it("have separate faults", async () => {
    const [here, there] = [
      server.cluster.fault({ resource: "secrets", error: 503 }),
      fork.fault({ resource: "events", error: 500 }),
    ];
    const codes = (client: HttpClient) =>
      Promise.all(["secrets", "events"].map(async (name) => (await client.get(`/api/v1/${name}`)).code));
    expect([await codes(server.api), await codes(api)]).toEqual([
      [503, 200],
      [200, 500],
    ]);
    expect([here.hits, there.hits]).toEqual([1, 1]);
    await Promise.all([here.end(), there.end()]);
  });
  it("record requests separately", async () => {
    const names = (cluster: Cluster) =>
      cluster.requests({ resource: "configmaps", verb: "get" }).map(({ objectRef }) => objectRef?.name);
    await server.api.get(`${MAPS}/here`);
    await api.get(`${MAPS}/there`);
    expect([names(server.cluster), names(fork)]).toEqual([["before", "here"], ["there"]]);
  });
  it("share an audit log whose events carry the fork's URL and time", async () => {
    await fork.time?.advance(3_600_000);
    const inner = await fork.fork();
    const client = new HttpClient(inner.url, inner);
    await server.api.get(`${MAPS}/a`);
    await api.get(`${MAPS}/b`);
    await client.get(`${MAPS}/c`);
    client.close();
    await inner.stop();
    const auditEntries = events
      .filter(({ objectRef }) => /^[abc]$/.test(objectRef?.name ?? ""))
      .map(({ objectRef, annotations }) => [objectRef?.name, annotations?.[FORK]]);
    expect(auditEntries).toEqual([
      ["a", undefined],
      ["b", fork.url],
      ["c", inner.url],
    ]);
    const at = (name: string) =>
      Date.parse(events.find(({ objectRef }) => objectRef?.name === name)?.stageTimestamp ?? "");
    expect(at("b") - at("a")).toBeGreaterThanOrEqual(3_600_000);
  });
});
