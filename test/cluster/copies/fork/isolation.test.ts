import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { AuditEvent, Cluster } from "../../../../cluster/index.js";
import { type Wired, wire } from "../../../support/cluster.js";
import { Api } from "../../../support/http.js";

const MAPS = "/api/v1/namespaces/default/configmaps";
const FORK = "mockube.dev/fork";

let wired: Wired;
let fork: Cluster;
let api: Api;
const events: AuditEvent[] = [];
beforeAll(async () => {
  wired = await wire({
    nodes: 0,
    environment: "none",
    clock: "manual",
    audit: { onEvent: (event) => events.push(event) },
  });
  await wired.api.get(`${MAPS}/before`);
  fork = await wired.cluster.fork();
  api = new Api(fork.url, fork);
});
afterAll(async () => {
  api.close();
  await fork.stop();
  await wired.stop();
});

describe("a fork and its origin", () => {
  it("have separate faults", async () => {
    const [here, there] = [
      wired.cluster.fault({ resource: "secrets", error: 503 }),
      fork.fault({ resource: "events", error: 500 }),
    ];
    const codes = (client: Api) =>
      Promise.all(["secrets", "events"].map(async (name) => (await client.get(`/api/v1/${name}`)).code));
    expect([await codes(wired.api), await codes(api)]).toEqual([
      [503, 200],
      [200, 500],
    ]);
    expect([here.hits, there.hits]).toEqual([1, 1]);
    await Promise.all([here.end(), there.end()]);
  });
  it("record requests separately", async () => {
    const names = (cluster: Cluster) =>
      cluster.requests({ resource: "configmaps", verb: "get" }).map(({ objectRef }) => objectRef?.name);
    await wired.api.get(`${MAPS}/here`);
    await api.get(`${MAPS}/there`);
    expect([names(wired.cluster), names(fork)]).toEqual([["before", "here"], ["there"]]);
  });
  it("share an audit log whose events carry the fork's URL and time", async () => {
    await fork.time?.advance(3_600_000);
    const inner = await fork.fork();
    const client = new Api(inner.url, inner);
    await wired.api.get(`${MAPS}/a`);
    await api.get(`${MAPS}/b`);
    await client.get(`${MAPS}/c`);
    client.close();
    await inner.stop();
    const told = events
      .filter(({ objectRef }) => /^[abc]$/.test(objectRef?.name ?? ""))
      .map(({ objectRef, annotations }) => [objectRef?.name, annotations?.[FORK]]);
    expect(told).toEqual([
      ["a", undefined],
      ["b", fork.url],
      ["c", inner.url],
    ]);
    const at = (name: string) =>
      Date.parse(events.find(({ objectRef }) => objectRef?.name === name)?.stageTimestamp ?? "");
    expect(at("b") - at("a")).toBeGreaterThanOrEqual(3_600_000);
  });
});
