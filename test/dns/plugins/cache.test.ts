import { describe, expect, it } from "vitest";
import { type DnsAnswer, OPAQUE_TYPE, RCODE, type ResourceRecord, TYPE } from "../../../api/dns-wire/records.js";
import { createMetrics } from "../../../dns/metrics.js";
import { classifyResponse } from "../../../dns/plugins/cache/kind.js";
import type { DnsHandler, DnsRequest } from "../../../dns/plugins/plugin.js";
import { addressRecord, buildPlugin, dnsAnswer, formatAnswer, request, setupError } from "../corefile/support.js";
import { question } from "../support.js";

const soa = (ttl: number): ResourceRecord => ({
  name: "example.org",
  ttl,
  data: {
    type: TYPE.SOA,
    primary: "ns.example.org",
    mailbox: "root.example.org",
    serial: 1,
    refresh: 2,
    retry: 3,
    expire: 4,
    minimum: 5,
  },
});
const found = (ttl: number, more: Partial<DnsAnswer> = {}): DnsAnswer =>
  dnsAnswer({
    aa: true,
    answers: [{ ...addressRecord("a.example.org", [10, 0, 0, 1]), ttl }],
    answeredBy: "file",
    ...more,
  });
const denied = (ttl: number): DnsAnswer => dnsAnswer({ rcode: RCODE.NXDOMAIN, authorities: [soa(ttl)] });
const failed = dnsAnswer({ rcode: RCODE.SERVFAIL, error: "no route to host" });

/** A cache plugin with a manual clock and a stub as the next plugin. */
async function cacheOf(lines: string, first: DnsAnswer) {
  const state = { now: 0, next: first, asked: [] as DnsRequest[], metrics: createMetrics() };
  const plugin = await buildPlugin(lines, {
    clock: { now: () => state.now, setTimeout: () => undefined, clearTimeout: () => undefined },
    metrics: state.metrics,
  });
  const next: DnsHandler = (r) => {
    state.asked.push(r);
    return state.next;
  };
  const query = async (text = "a.example.org A", more: Partial<DnsRequest> = {}): Promise<DnsAnswer> =>
    plugin.serve(request(text, more), next);
  return { state, query };
}

const edns = { udpPayloadSize: 1232, ttl: 0x8000 };

describe("DNS cache plugin", () => {
  it("serves a cached answer with its remaining TTL until it expires", async () => {
    const { state, query } = await cacheOf("cache", found(30));
    expect(formatAnswer(await query())).toEqual(["a.example.org. 30 A 10.0.0.1"]);
    state.now = 29_999;
    const kept = await query("A.EXAMPLE.org A");
    expect(formatAnswer(kept)).toEqual(["a.example.org. 1 A 10.0.0.1"]);
    expect(kept).toMatchObject({ aa: true, answeredBy: "cache" });
    state.now = 30_000;
    await query();
    expect(state.asked).toHaveLength(2);
  });

  it.each([
    ["caps the TTL at the configured maximum", "cache 10", found(30), 10],
    ["caps the TTL at one hour by default", "cache", found(7200), 3600],
    ["raises the TTL to five seconds by default", "cache", found(1), 5],
    ["raises the TTL to the configured minimum", "cache {\nsuccess 100 60 20\n}", found(1), 20],
    ["caps a negative TTL at the configured maximum", "cache {\ndenial 100 600 20\n}", denied(3600), 600],
    ["caps a negative TTL at 30 minutes by default", "cache", denied(3600), 1800],
    [
      "caches SERVFAIL with a SOA for the servfail duration",
      "cache {\nservfail 7s\n}",
      dnsAnswer({ rcode: RCODE.SERVFAIL, isFromUpstream: true, authorities: [soa(90)] }),
      7,
    ],
    [
      "caches SERVFAIL without a SOA for the servfail duration",
      "cache {\nservfail 7s\n}",
      dnsAnswer({ rcode: RCODE.SERVFAIL, isFromUpstream: true }),
      7,
    ],
  ])("%s", async (_title, lines, answer, seconds) => {
    const { state, query } = await cacheOf(lines, answer);
    const { answers, authorities } = await query();
    for (const { ttl } of [...answers, ...authorities]) expect(ttl).toBe(seconds);
    state.now = seconds * 1000 - 1;
    await query();
    expect(state.asked).toHaveLength(1);
    state.now = seconds * 1000;
    await query();
    expect(state.asked).toHaveLength(2);
  });

  it("caches SERVFAIL briefly, without hiding a later successful answer", async () => {
    const { state, query } = await cacheOf("cache", failed);
    expect(await query()).toMatchObject({ rcode: RCODE.SERVFAIL, error: "no route to host" });
    expect(await query()).toMatchObject({ rcode: RCODE.SERVFAIL, answeredBy: "cache" });
    expect(state.asked).toHaveLength(1);
    state.now = 5000;
    state.next = found(60);
    await query();
    state.now = 6000;
    expect(formatAnswer(await query())).toEqual(["a.example.org. 59 A 10.0.0.1"]);
  });

  it.each([
    ["a truncated response", found(60, { tc: true })],
    ["REFUSED", dnsAnswer({ rcode: RCODE.REFUSED, isFromUpstream: true })],
    ["NXDOMAIN without a SOA", dnsAnswer({ rcode: RCODE.NXDOMAIN })],
    [
      "a dangling CNAME without a SOA",
      dnsAnswer({ answers: [{ name: "a.example.org", ttl: 60, data: { type: TYPE.CNAME, target: "b.example.org" } }] }),
    ],
    [
      "two CNAMEs for one name",
      dnsAnswer({
        answers: ["b", "c"].map((target) => ({ name: "a.example.org", ttl: 60, data: { type: TYPE.CNAME, target } })),
      }),
    ],
  ])("does not cache %s", async (_, answer) => {
    const { state, query } = await cacheOf("cache", answer);
    await query();
    await query();
    expect(state.asked).toHaveLength(2);
  });

  it("keys entries by DO bit, CD bit and type, ignoring letter case", async () => {
    const { state, query } = await cacheOf("cache", found(60));
    await query();
    await query("a.example.org A", { edns });
    await query("a.example.org A", { flags: 0x0110 });
    await query("a.example.org TXT");
    expect(state.asked).toHaveLength(4);
    await query("A.example.ORG A", { edns: { udpPayloadSize: 4096, ttl: 0x8000 } });
    expect(state.asked).toHaveLength(4);
  });

  it("sets AD only for queries that request it", async () => {
    const { state, query } = await cacheOf("cache", found(60, { ad: true }));
    expect((await query()).ad).toBe(false);
    expect(state.asked[0].flags & 0x20).toBe(0x20);
    expect((await query("a.example.org A", { flags: 0x0120 })).ad).toBe(true);
    expect((await query()).ad).toBe(false);
  });

  it("skips other zones and disabled response types", async () => {
    const { state, query } = await cacheOf("cache 30 example.org {\ndisable denial\n}", denied(60));
    await query();
    await query();
    state.next = found(60);
    await query("b.example.net A");
    await query("b.example.net A");
    expect(state.asked).toHaveLength(4);
  });

  it("prefetches a popular answer before it expires", async () => {
    const { state, query } = await cacheOf("cache {\nprefetch 2 1m 20%\n}", found(100));
    await query();
    state.now = 70_000;
    await query();
    state.now = 79_000;
    await query();
    expect(state.asked).toHaveLength(1);
    state.now = 81_000;
    expect(formatAnswer(await query())).toEqual(["a.example.org. 19 A 10.0.0.1"]);
    await new Promise(setImmediate);
    expect(state.asked).toHaveLength(2);
    expect(formatAnswer(await query())).toEqual(["a.example.org. 100 A 10.0.0.1"]);
  });

  it("serves stale answers during a refresh or upstream failure with serve_stale", async () => {
    const { state, query } = await cacheOf("cache {\nserve_stale 1h\n}", found(60));
    await query();
    state.now = 100_000;
    state.next = failed;
    expect(formatAnswer(await query())).toEqual(["a.example.org. 0 A 10.0.0.1"]);
    await new Promise(setImmediate);
    expect(formatAnswer(await query())).toEqual(["a.example.org. 0 A 10.0.0.1"]);
    state.now = 60_000 + 3_600_000;
    expect(formatAnswer(await query())).toEqual(["SERVFAIL"]);

    const verifying = await cacheOf("cache {\nserve_stale 1h verify\n}", found(60));
    await verifying.query();
    verifying.state.now = 100_000;
    expect(formatAnswer(await verifying.query())).toEqual(["a.example.org. 60 A 10.0.0.1"]);
    verifying.state.now = 200_000;
    verifying.state.next = failed;
    expect(formatAnswer(await verifying.query())).toEqual(["a.example.org. 0 A 10.0.0.1"]);
  });

  it("evicts the oldest of at least 1024 entries, and exports CoreDNS's metrics", async () => {
    const { state, query } = await cacheOf("cache example.org {\nsuccess 1\n}", found(60));
    await query();
    for (let i = 0; i < 1024; i++) {
      const name = `b-${i}.example.org`;
      state.next = dnsAnswer({ answers: [addressRecord(name, [10, 0, 0, 2])] });
      await query(`${name} A`);
    }
    state.next = found(60);
    await query();
    expect(state.asked).toHaveLength(1026);
    await query();
    const text = state.metrics.text();
    const labels = 'server="dns://:53",view="",zones="example.org."';
    expect(text).toContain(`coredns_cache_requests_total{${labels}} 1027`);
    expect(text).toContain(
      'coredns_cache_hits_total{server="dns://:53",type="success",view="",zones="example.org."} 1',
    );
    expect(text).toContain(
      'coredns_cache_evictions_total{server="dns://:53",type="success",view="",zones="example.org."} 2',
    );
    expect(text).toContain("# TYPE coredns_cache_entries gauge\n");
    expect(text).toContain(
      'coredns_cache_entries{server="dns://:53",type="success",view="",zones="example.org."} 1024',
    );
  });

  it("treats a DNSSEC answer outside its signature's validity as uncacheable", () => {
    const bytes = Buffer.alloc(40);
    bytes.writeUInt32BE(2000, 8);
    bytes.writeUInt32BE(1000, 12);
    const signed = found(60, {
      answers: [
        ...found(60).answers,
        { name: "a.example.org", ttl: 60, data: { type: OPAQUE_TYPE, actualType: 46, bytes } },
      ],
    });
    const kind = (now: number, wanted: boolean): string =>
      classifyResponse(signed, "a.example.org", question("a.example.org A"), now, wanted);
    expect([kind(1500, true), kind(2001, true), kind(999, true), kind(2001, false)]).toEqual([
      "success",
      "other",
      "other",
      "success",
    ]);
  });

  it.each([
    ["1: plugin/cache: cache TTL can not be zero or negative: 0", "cache 0"],
    ["2: plugin/cache: Wrong argument count or unexpected line ending after 'success'", "cache {\nsuccess\n}"],
    ['2: plugin/cache: strconv.Atoi: parsing "a": invalid syntax', "cache {\nsuccess a\n}"],
    ["2: plugin/cache: percentage should fall in range [10, 90]: 5", "cache {\nprefetch 1 1m 5%\n}"],
    ["2: plugin/cache: last character of percentage should be `%`, but is: '0'", "cache {\nprefetch 1 1m 50\n}"],
    ["2: plugin/cache: caching SERVFAIL responses over 5 minutes is not permitted", "cache {\nservfail 6m\n}"],
    ["2: plugin/cache: invalid value for serve_stale refresh mode: later", "cache {\nserve_stale 1h later\n}"],
    ["2: plugin/cache: serve_stale_policy is not supported", "cache {\nserve_stale_policy prefer_positive\n}"],
    ['2: plugin/cache: cache type for disable must be "success" or "denial"', "cache {\ndisable all\n}"],
    ["2: plugin/cache: Wrong argument count or unexpected line ending after 'keep'", "cache {\nkeep\n}"],
    ["2: plugin/cache: this plugin can only be used once per Server Block", "cache\ncache"],
  ])("reports the error at line %s", async (message, lines) => {
    expect(await setupError(lines)).toBe(message);
  });
});
