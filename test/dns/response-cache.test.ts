import { describe, expect, it } from "vitest";
import { readMessage } from "../../api/dns-wire/read.js";
import { splitLabels, TYPE } from "../../api/dns-wire/records.js";
import { encodeMessage } from "../../api/dns-wire/write.js";
import { createMetrics } from "../../dns/metrics.js";
import { ClusterZone } from "../../dns/plugins/kubernetes/zone.js";
import type { DnsPlugin } from "../../dns/plugins/plugin.js";
import { buildPlugins } from "./corefile/support.js";
import { addToZone, namespace, PEER, rootZoneExchange, service, slice } from "./support.js";

const COUNT = 5;
const NAME = "web.default.svc.cluster.local";
const ADDRESSES = Array.from({ length: COUNT }, (_, i) => `10.0.0.${i + 1} web-${i}`);

/**
 * A responder with these lines before `kubernetes`, a manual clock, and a count of queries that reach the last plugin.
 */
async function responder(lines: string) {
  const zone = addToZone(
    new ClusterZone(() => 0),
    namespace("default"),
    service("web", { clusterIP: "None", clusterIPs: ["None"] }),
    slice("a", "web", ADDRESSES, ["p:80/TCP"]),
  );
  zone.synced = true;
  const lined: string[] = [];
  const state = { now: 0, reached: 0, metrics: createMetrics(), lined };
  const clock = { now: () => state.now, setTimeout: () => undefined, clearTimeout: () => undefined };
  const plugins = await buildPlugins(`. {\n${lines}\nkubernetes cluster.local\n}`, {
    clusterZone: zone,
    clock,
    metrics: state.metrics,
    print: (_, line) => lined.push(line),
  });
  const last = plugins.at(-1) as DnsPlugin;
  const seen: DnsPlugin = {
    name: last.name,
    serve(request, next) {
      state.reached++;
      return last.serve(request, next);
    },
  };
  let n = 0;
  const exchange = rootZoneExchange(zone, [...plugins.slice(0, -1), seen], () => (n = (n + 0.37) % 1));
  let id = 0;
  const query = (name = NAME, type: number = TYPE.A) => {
    const asked = {
      id: ++id,
      flags: 0x0100,
      question: { labels: splitLabels(name), type, class: 1 },
      edns: { udpPayloadSize: 1232, ttl: 0 },
    };
    const reading = readMessage(exchange(encodeMessage(asked, 65_535), "udp4", PEER) as Buffer);
    if (!reading) throw new Error("the answer cannot be read");
    expect(reading.header.id).toBe(id);
    const records = [...reading.answers, ...reading.authorities, ...reading.additionals];
    return { ttls: records.map(({ ttl }) => ttl), reading };
  };
  return { state, zone, query };
}

describe("DNS response cache with the cache plugin", () => {
  it.each([
    ["A records", NAME, TYPE.A, COUNT],
    ["SRV records and their additionals", `_p._tcp.${NAME}`, TYPE.SRV, COUNT * 2],
    ["an NXDOMAIN response", `no.${NAME}`, TYPE.A, 1],
    ["a NODATA response", `web-0.${NAME}`, TYPE.AAAA, 1],
  ])("counts down the TTL of %s until it expires", async (_, name, type, count) => {
    const { state, query } = await responder("loadbalance\ncache 30");
    const all = (ttl: number) => Array.from({ length: count }, () => ttl);
    expect(query(name, type).ttls).toEqual(all(5));
    for (const [now, ttl] of [
      [0, 5],
      [999, 5],
      [1000, 4],
      [4000, 1],
      [1500, 4],
      [4999, 1],
    ]) {
      state.now = now;
      for (let times = 0; times < 3; times++) expect(query(name, type).ttls).toEqual(all(ttl));
    }
    expect(state.reached).toBe(1);
    state.now = 5000;
    expect(query(name, type).ttls).toEqual(all(5));
    expect(state.reached).toBe(2);
    expect(state.metrics.text()).toMatch(/coredns_cache_hits_total\{.*\} 18\n/);
    expect(state.metrics.text()).toMatch(/coredns_cache_requests_total\{.*\} 20\n/);
  });

  it("keeps TTLs within `rewrite ttl` bounds, and counts them down for rewritten names", async () => {
    const bounded = await responder(`rewrite ttl exact ${NAME} 30-60\ncache 30`);
    for (const now of [0, 0, 1000, 4000]) {
      bounded.state.now = now;
      expect(bounded.query().ttls[0]).toBe(30);
    }
    const renamed = await responder(`rewrite name suffix .test .${NAME} answer auto\ncache 30`);
    for (const [now, ttl] of [
      [0, 5],
      [1000, 4],
      [3000, 2],
    ]) {
      renamed.state.now = now;
      const { reading, ttls } = renamed.query("web-0.test");
      expect(ttls).toEqual([ttl]);
      expect(reading.answers[0].name).toBe("web-0.test");
    }
    expect(renamed.state.reached).toBe(1);
  });

  it("shows a zone change only after the TTL expires", async () => {
    const { state, zone, query } = await responder("cache 30");
    for (let times = 0; times < 3; times++) query();
    addToZone(zone, slice("a", "web", ["10.0.0.9 web-0"], ["p:80/TCP"]));
    expect(query().reading.answers).toHaveLength(COUNT);
    state.now = 5000;
    expect(query().reading.answers).toHaveLength(1);
  });

  it("still logs every query", async () => {
    const { state, query } = await responder("log\ncache 30");
    for (let times = 0; times < 4; times++) query();
    expect(state.lined).toHaveLength(4);
    expect(state.reached).toBe(1);
  });

  it("honours `keepttl`, and counts cached queries for `prefetch`", async () => {
    const keeping = await responder("cache 30 {\nkeepttl\n}");
    keeping.query();
    keeping.state.now = 3000;
    for (let times = 0; times < 3; times++) expect(keeping.query(`web-0.${NAME}`).ttls).toEqual([5]);
    const fetching = await responder("cache 30 {\nprefetch 3 1m 50%\n}");
    fetching.query();
    fetching.state.now = 4000;
    for (let times = 0; times < 4; times++) fetching.query();
    await new Promise(setImmediate);
    expect(fetching.state.reached).toBe(2);
    expect(fetching.query().ttls[0]).toBe(5);
  });
});
