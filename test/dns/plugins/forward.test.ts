import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import * as other from "dns-packet";
import { afterEach, describe, expect, it } from "vitest";
import type { Transport } from "../../../api/dns-wire/message.js";
import { readHeader, readMessage } from "../../../api/dns-wire/read.js";
import { type DnsAnswer, RCODE, TYPE } from "../../../api/dns-wire/records.js";
import { formatRecord } from "../../../api/dns-wire/text.js";
import { encodeMessage } from "../../../api/dns-wire/write.js";
import { createMetrics } from "../../../dns/metrics.js";
import { createServerOrder } from "../../../dns/plugins/forward/serve.js";
import { ClusterZone } from "../../../dns/plugins/kubernetes/zone.js";
import type { DnsPlugin, DnsRequest } from "../../../dns/plugins/plugin.js";
import type { DnsExchange, DnsPeer } from "../../../dns/server/exchange.js";
import { type DnsListener, listen } from "../../../dns/transports/responder.js";
import { buildPlugin, formatAnswer, request, setupError, stubNext } from "../corefile/support.js";
import { PEER, rootZoneExchange } from "../support.js";

const ends: (() => unknown)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end();
});

interface Asked {
  readonly query: other.DecodedPacket;
  readonly transport: Transport;
  readonly peer: DnsPeer;
}

/** Starts an upstream server that responds with the result of `reply`, if any. */
async function server(reply: (asked: Asked) => Partial<other.Packet> | Buffer | undefined) {
  const asked: Asked[] = [];
  const exchange: DnsExchange = (bytes, transport, peer) => {
    const received = { query: other.decode(bytes), transport, peer };
    asked.push(received);
    const answer = reply(received);
    if (!answer || Buffer.isBuffer(answer)) return answer;
    return other.encode({ type: "response", id: received.query.id, questions: received.query.questions, ...answer });
  };
  const listening: DnsListener = await listen("127.0.0.1", 0, exchange);
  let stopped: Promise<void> | undefined;
  const stop = (): Promise<void> => {
    stopped ??= listening.stop();
    return stopped;
  };
  ends.push(stop);
  return { asked, at: `127.0.0.1:${listening.port}`, stop };
}

async function forwardOf(lines: string, random?: () => number) {
  const metrics = createMetrics();
  const plugin: DnsPlugin = await buildPlugin(lines, { metrics, random: random ?? (() => 0) });
  ends.push(() => plugin.stop?.());
  const next = stubNext();
  const query = async (text = "a.example.org A", more: Partial<DnsRequest> = {}): Promise<DnsAnswer> =>
    plugin.serve(request(text, more), next);
  return { query, metrics, next };
}

const address = (data: string): Partial<other.Packet> => ({
  answers: [{ type: "A", name: "a.example.org", ttl: 60, data }],
});
const rcode = (code: number): Partial<other.Packet> => ({ flags: code });

describe("DNS forward plugin", () => {
  it("relays the upstream's flags, sections, unknown record types and EDNS options", async () => {
    const { at, asked } = await server(() => ({
      flags: other.AUTHORITATIVE_ANSWER | other.RECURSION_AVAILABLE | other.AUTHENTIC_DATA,
      answers: [
        { type: "MX", name: "a.example.org", ttl: 60, data: { preference: 10, exchange: "mail.example.org" } },
        { type: "CAA", name: "a.example.org", ttl: 61, data: { flags: 0, tag: "issue", value: "ca.example.net" } },
        { type: "RP", name: "a.example.org", ttl: 62, data: { mbox: "root.example.org", txt: "a.example.org" } },
      ],
      authorities: [{ type: "NS", name: "example.org", ttl: 63, data: "ns.example.org" }],
      additionals: [
        { type: "AAAA", name: "mail.example.org", ttl: 64, data: "2001:db8::1" },
        {
          type: "OPT",
          name: ".",
          udpPayloadSize: 1232,
          extendedRcode: 0,
          ednsVersion: 0,
          flags: 0,
          flag_do: false,
          options: [{ code: 15, data: Buffer.from([0, 3]) }],
        },
      ] as other.Answer[],
    }));
    const { query: resolve } = await forwardOf(`forward . ${at}`);
    const answer = await resolve("a.example.org MX", {
      flags: 0x0130,
      edns: { udpPayloadSize: 1232, ttl: 0x8000, options: Buffer.from([0, 10, 0, 2, 1, 2]) },
    });
    expect(answer).toMatchObject({
      rcode: 0,
      aa: true,
      ra: true,
      ad: true,
      tc: false,
      isFromUpstream: true,
      answeredBy: "forward",
      ednsOptions: Buffer.from([0, 15, 0, 2, 0, 3]),
    });
    expect(formatAnswer(answer).slice(0, 1)).toEqual(["a.example.org. 60 MX 10 mail.example.org."]);
    expect(answer.answers.map(({ ttl }) => ttl)).toEqual([60, 61, 62]);
    expect(formatAnswer({ ...answer, answers: [...answer.authorities, ...answer.additionals] })).toEqual([
      "example.org. 63 NS ns.example.org.",
      "mail.example.org. 64 AAAA 2001:db8::1",
    ]);
    const [{ query }] = asked;
    expect([query.flag_rd, query.flag_ad, query.flag_cd, query.id === 7]).toEqual([true, true, true, false]);
    expect(query.additionals).toMatchObject([
      { type: "OPT", udpPayloadSize: 1232, flag_do: true, options: [{ code: 10, data: Buffer.from([1, 2]) }] },
    ]);
  });

  it("uses the client's transport, unless force_tcp or prefer_udp is set", async () => {
    const { at, asked } = await server(({ transport }) =>
      transport === "tcp" ? address("10.0.0.2") : { ...address("10.0.0.1"), flags: other.TRUNCATED_RESPONSE },
    );
    const plain = await forwardOf(`forward . ${at}`);
    expect(await plain.query()).toMatchObject({ tc: true });
    expect(formatAnswer(await plain.query("a.example.org A", { transport: "tcp" }))).toEqual([
      "a.example.org. 60 A 10.0.0.2",
    ]);
    const forced = await forwardOf(`forward . ${at} {\nforce_tcp\n}`);
    expect(formatAnswer(await forced.query())).toEqual(["a.example.org. 60 A 10.0.0.2"]);
    const preferring = await forwardOf(`forward . ${at} {\nprefer_udp\n}`);
    expect(formatAnswer(await preferring.query("a.example.org A", { transport: "tcp" }))).toEqual([
      "a.example.org. 60 A 10.0.0.2",
    ]);
    expect(asked.map(({ transport }) => transport)).toEqual(["udp4", "tcp", "tcp", "udp4", "tcp"]);
  });

  it("reuses an idle socket, and opens another for a concurrent query", async () => {
    const { at, asked } = await server(() => address("10.0.0.1"));
    const { query, metrics } = await forwardOf(`forward . ${at}`);
    await query();
    await query();
    await Promise.all([query(), query()]);
    const ports = asked.map(({ peer }) => peer.port);
    expect(ports[1]).toBe(ports[0]);
    expect(new Set(ports.slice(2)).size).toBe(2);
    const labels = `proto="udp",proxy_name="forward",to="${at}"`;
    expect(metrics.text()).toContain(`coredns_proxy_conn_cache_hits_total{${labels}} 2`);
    expect(metrics.text()).toContain(`coredns_proxy_conn_cache_misses_total{${labels}} 2`);
  });

  it("reconnects when the upstream has closed a pooled connection", async () => {
    const first = await server(() => address("10.0.0.1"));
    const { query } = await forwardOf(`forward . ${first.at} {\nforce_tcp\nmax_fails 0\n}`);
    await query();
    await query();
    expect(first.asked[1].peer.port).toBe(first.asked[0].peer.port);
    await first.stop();
    const again = await listen("127.0.0.1", Number(first.at.split(":")[1]), (bytes) => {
      const query = other.decode(bytes);
      return other.encode({ type: "response", id: query.id, questions: query.questions, ...address("10.0.0.9") });
    });
    ends.push(() => again.stop());
    expect(formatAnswer(await query())).toEqual(["a.example.org. 60 A 10.0.0.9"]);
  });

  it("returns SERVFAIL after two timeouts", async () => {
    const { at, asked } = await server(() => undefined);
    const { query } = await forwardOf(`forward . ${at} {\nread_timeout 10ms\nmax_fails 0\n}`);
    expect(await query()).toMatchObject({ rcode: RCODE.SERVFAIL, error: `read udp ${at}: i/o timeout` });
    expect(asked).toHaveLength(2);
  });

  it("fails over from an unreachable upstream, and skips it until it is healthy", async () => {
    const gone = await server(() => undefined);
    await gone.stop();
    const { at, asked } = await server(() => address("10.0.0.1"));
    const { query, metrics } = await forwardOf(
      `forward . ${gone.at} ${at} {\npolicy sequential\nmax_fails 1\nhealth_check 1ms\n}`,
    );
    for (let i = 0; i < 3; i++) expect(formatAnswer(await query())).toEqual(["a.example.org. 60 A 10.0.0.1"]);
    expect(asked).toHaveLength(3);
    const back = await listen("127.0.0.1", Number(gone.at.split(":")[1]), (bytes) => {
      const query = other.decode(bytes);
      return other.encode({ type: "response", id: query.id, questions: query.questions, ...address("10.0.0.2") });
    });
    ends.push(() => back.stop());
    await expect
      .poll(async () => formatAnswer(await query()), { interval: 2 })
      .toEqual(["a.example.org. 60 A 10.0.0.2"]);
    expect(metrics.text()).toMatch(
      new RegExp(`coredns_proxy_healthcheck_failures_total\\{proxy_name="forward",to="${gone.at}"\\} [1-9]`),
    );
  });

  it("rejects mismatched and malformed responses, but relays a short UDP response as truncated", async () => {
    const wrong = await server(() => ({ questions: [{ type: "A", name: "b.example.org" }] }));
    expect((await (await forwardOf(`forward . ${wrong.at}`)).query()).rcode).toBe(RCODE.FORMERR);
    const half = await server(({ query }) => {
      const whole = other.encode({
        type: "response",
        id: query.id,
        questions: query.questions,
        ...address("10.0.0.1"),
      });
      return Buffer.from(whole.subarray(0, -2));
    });
    expect(await (await forwardOf(`forward . ${half.at}`)).query()).toMatchObject({ rcode: 0, tc: true, answers: [] });
    const error = { rcode: RCODE.SERVFAIL, error: "dns: bad answer" };
    expect(await (await forwardOf(`forward . ${half.at} {\nforce_tcp\n}`)).query()).toMatchObject(error);
    const preferring = await forwardOf(`forward . ${half.at} {\nprefer_udp\n}`);
    half.asked.length = 0;
    expect(await preferring.query()).toMatchObject(error);
    // ignore health checks
    const questions = half.asked.filter(({ query }) => query.questions?.[0]?.name === "a.example.org");
    expect(questions.slice(0, 2).map(({ transport }) => transport)).toEqual(["udp4", "tcp"]);
    const odd = await server(({ query }) => {
      const whole = other.encode({
        type: "response",
        id: query.id,
        questions: query.questions,
        ...address("10.0.0.1"),
      });
      // the length of an address
      whole[whole.length - 5] = 3;
      return Buffer.from(whole);
    });
    expect(await (await forwardOf(`forward . ${odd.at}`)).query()).toMatchObject(error);
  });

  it("forwards queries of classes other than IN", async () => {
    const { at, asked } = await server(() => ({
      answers: [{ type: "TXT", class: "CH", name: "version.bind", ttl: 0, data: "other" }],
    }));
    const query = (id: number): Buffer => {
      const labels = ["version", "bind"];
      return encodeMessage({ id, flags: 0x0100, question: { labels, type: TYPE.TXT, class: 3 } }, 512);
    };
    const plugin = await buildPlugin(`forward . ${at}`);
    ends.push(() => plugin.stop?.());
    const zone = new ClusterZone(() => 0);
    const reply = (await rootZoneExchange(zone, [plugin])(query(1), "udp4", PEER)) as Buffer;
    expect(readMessage(reply)?.answers.map(formatRecord)).toEqual(['version.bind. 0 CH TXT "other"']);
    expect(asked.map(({ query: sent }) => sent.questions?.[0])).toEqual([
      { name: "version.bind", type: "TXT", class: "CH" },
    ]);
    const refusing = rootZoneExchange(zone, [{ ...plugin, name: "file" }]);
    expect(readHeader((await refusing(query(2), "udp4", PEER)) as Buffer)?.flags).toBe(0x8105);
  });

  it("tries the next upstream with `failover`, and the next directive with `next`", async () => {
    const refusing = await server(() => rcode(5));
    const knowing = await server(() => address("10.0.0.1"));
    const over = await forwardOf(`forward . ${refusing.at} ${knowing.at} {\npolicy sequential\nfailover REFUSED\n}`);
    expect(formatAnswer(await over.query())).toEqual(["a.example.org. 60 A 10.0.0.1"]);
    const chained = await forwardOf(`forward . ${refusing.at} {\nnext refused\n}\nforward example.org ${knowing.at}`);
    expect(formatAnswer(await chained.query())).toEqual(["a.example.org. 60 A 10.0.0.1"]);
    const alone = await forwardOf(`forward . ${refusing.at} {\nnext REFUSED\n}`);
    expect((await alone.query()).rcode).toBe(RCODE.REFUSED);
    const empty = await server(() => ({}));
    const nodata = await forwardOf(`forward . ${empty.at} {\nnext_on_nodata\n}\nforward . ${knowing.at}`);
    expect(formatAnswer(await nodata.query())).toEqual(["a.example.org. 60 A 10.0.0.1"]);
  });

  it("passes on excluded names, and enforces max_concurrent", async () => {
    const { at, asked } = await server(() => address("10.0.0.1"));
    const { query, next, metrics } = await forwardOf(
      `forward example.org ${at} {\nexcept in.example.org\nmax_concurrent 1\n}`,
    );
    await query("a.in.example.org A");
    await query("a.example.net A");
    expect(next.asked).toEqual(["a.in.example.org", "a.example.net"]);
    const [first, second] = await Promise.all([query(), query()]);
    expect(first.rcode).toBe(RCODE.NOERROR);
    expect(second).toMatchObject({ rcode: RCODE.REFUSED, error: "concurrent queries exceeded maximum 1" });
    expect(asked).toHaveLength(1);
    expect(metrics.text()).toContain("coredns_forward_max_concurrent_rejects_total 1");
  });

  it("orders upstreams by the round_robin, sequential and random policies", () => {
    const all = ["a", "b", "c"].map((name) => ({ upstream: { address: name }, health: {} })) as never as Parameters<
      typeof createServerOrder
    >[1];
    const names = (list: ReturnType<ReturnType<typeof createServerOrder>>): string =>
      list.map(({ upstream }) => upstream.address).join("");
    const robin = createServerOrder("round_robin", all, () => 0);
    expect([names(robin()), names(robin()), names(robin())]).toEqual(["bac", "cab", "abc"]);
    expect(names(createServerOrder("sequential", all, () => 0)())).toBe("abc");
    const draws = [0, 0, 0.99, 0.99, 0, 0.99, 0.5, 0.99, 0.99, 0, 0.5, 0];
    const random = createServerOrder("random", all, () => draws.shift() ?? 0);
    expect(new Set(Array.from({ length: 6 }, () => names(random()))).size).toBe(6);
  });

  it("reads servers from a file like resolv.conf", async () => {
    const { at } = await server(() => address("10.0.0.1"));
    const folder = mkdtempSync(path.join(os.tmpdir(), "mockube-forward-"));
    const file = path.join(folder, "resolv.conf");
    writeFileSync(file, "# nobody\nsearch example.org\nnameserver 127.0.0.1\nnameserver ::1\n");
    expect(await setupError(`forward . ${file} ${at}`)).toBe("no error");
    writeFileSync(file, "search example.org\n");
    expect(await setupError(`forward . ${file}`)).toBe("1: plugin/forward: no valid upstream addresses found");
    rmSync(folder, { recursive: true });
  });

  it.each([
    ["1: plugin/forward: Wrong argument count or unexpected line ending after '.'", "forward ."],
    [
      `1: plugin/forward: names of servers are not supported: write the address of "dns.example.org"`,
      "forward . dns.example.org",
    ],
    [
      "1: plugin/forward: 'tls' is not supported as a destination protocol in forward: tls://127.0.0.1",
      "forward . tls://127.0.0.1",
    ],
    [
      '1: plugin/forward: not an IP address or file "/nowhere/resolv.conf": failed to open file "/nowhere/resolv.conf": "open /nowhere/resolv.conf: no such file or directory"',
      "forward . /nowhere/resolv.conf",
    ],
    [
      "1: plugin/forward: more than 15 TOs configured: 16",
      `forward . ${Array.from({ length: 16 }, (_, i) => `127.0.0.${i + 1}`).join(" ")}`,
    ],
    [
      "2: plugin/forward: Wrong argument count or unexpected line ending after 'except'",
      "forward . 127.0.0.1 {\nexcept\n}",
    ],
    ["2: plugin/forward: unknown policy 'best'", "forward . 127.0.0.1 {\npolicy best\n}"],
    ['2: plugin/forward: strconv.ParseUint: parsing "-1": invalid syntax', "forward . 127.0.0.1 {\nmax_fails -1\n}"],
    ["2: plugin/forward: expire can't be negative: -1s", "forward . 127.0.0.1 {\nexpire -1s\n}"],
    ["2: plugin/forward: read_timeout must be positive: 0s", "forward . 127.0.0.1 {\nread_timeout 0s\n}"],
    ["2: plugin/forward: health_check: unknown option often", "forward . 127.0.0.1 {\nhealth_check 1s often\n}"],
    ["2: plugin/forward: NOPE is not a valid rcode", "forward . 127.0.0.1 {\nnext NOPE\n}"],
    ["2: plugin/forward: NoError cannot be used in failover", "forward . 127.0.0.1 {\nfailover NOERROR\n}"],
    [
      "2: plugin/forward: Wrong argument count or unexpected line ending after 'now'",
      "forward . 127.0.0.1 {\nforce_tcp now\n}",
    ],
    [
      "2: plugin/forward: tls is not supported; other servers are asked over UDP and TCP",
      "forward . 127.0.0.1 {\ntls\n}",
    ],
    ["2: plugin/forward: unknown property 'fast'", "forward . 127.0.0.1 {\nfast\n}"],
  ])("reports the error at line %s", async (message, lines) => {
    expect(await setupError(lines)).toBe(message);
  });
});
