import dns2 from "dns2";
import { describe, expect, it } from "vitest";
import type { Transport } from "../../api/dns-wire/message.js";
import { readMessage } from "../../api/dns-wire/read.js";
import { seededRandom } from "../../cluster/randomness/random.js";
import { createMetrics } from "../../dns/metrics.js";
import { DIRECTIVE_DEFAULTS } from "../../dns/plugins/kubernetes/options.js";
import { kubernetes } from "../../dns/plugins/kubernetes/serve.js";
import { ClusterZone } from "../../dns/plugins/kubernetes/zone.js";
import { loadbalance } from "../../dns/plugins/loadbalance/serve.js";
import { longRunCount } from "../support/long.js";
import { buildPlugins } from "./corefile/support.js";
import { addToZone, namespace, PEER, rootZoneExchange, service, slice } from "./support.js";

const PACKETS = Math.max(longRunCount(5_000_000), 30_000);
const D = "default.svc.cluster.local";

function cluster(): ClusterZone {
  const zone = addToZone(
    new ClusterZone(() => 0),
    namespace("default"),
    service("web", { clusterIP: "None", clusterIPs: ["None"], ports: [{ name: "p", port: 80, protocol: "TCP" }] }),
    slice(
      "web-a",
      "web",
      Array.from({ length: 80 }, (_, i) => `10.0.0.${i + 1} web-${i}`),
      ["p:80/TCP"],
    ),
    slice("web-b", "web", ["2001:db8::1 six"], ["p:80/TCP"]),
    service("api", {
      clusterIP: "10.96.0.10",
      clusterIPs: ["10.96.0.10"],
      ports: [{ name: "h", port: 80, protocol: "TCP" }],
    }),
    service("out", { type: "ExternalName", externalName: `api.${D}` }),
  );
  zone.synced = true;
  return zone;
}

const NAMES = [
  "",
  "cluster.local",
  `web.${D}`,
  `web-1.web.${D}`,
  `_p._tcp.web.${D}`,
  `api.${D}`,
  `out.${D}`,
  `gone.${D}`,
  "1.0.0.10.in-addr.arpa",
  "example.com",
];
const ENCODED = NAMES.map((name) =>
  Buffer.concat([...name.split(".").filter(Boolean), ""].map((l) => Buffer.from([l.length, ...Buffer.from(l)]))),
);
const TYPES = [1, 28, 33, 12, 16, 5, 6, 2, 15, 43, 255, 252, 251, 41, 0, 65535];
const TRANSPORTS: readonly Transport[] = ["udp4", "udp6", "tcp"];

/** Generates valid and malformed queries. */
function packets(random: () => number): () => Buffer {
  const below = (n: number): number => Math.floor(random() * n);
  const pick = <T>(list: readonly T[]): T => list[below(list.length)];
  const whole = (): Buffer => {
    const name = pick(ENCODED);
    const edns = random() < 0.4;
    const options = random() < 0.2 ? Buffer.from("000a00081122334455667788", "hex") : Buffer.alloc(0);
    const opt = Buffer.concat([
      Buffer.from([
        0,
        0,
        41,
        below(256),
        below(256),
        0,
        random() < 0.1 ? 1 : 0,
        random() < 0.5 ? 0x80 : 0,
        0,
        0,
        options.length,
      ]),
      options,
    ]);
    const header = [
      below(256),
      below(256),
      random() < 0.8 ? 1 : below(256),
      random() < 0.8 ? 0 : below(256),
      0,
      1,
      0,
      0,
      0,
      0,
      0,
      edns ? 1 : 0,
    ];
    const type = pick(TYPES);
    return Buffer.concat([
      Buffer.from(header),
      name,
      Buffer.from([type >> 8, type & 255, 0, random() < 0.9 ? 1 : below(256)]),
      ...(edns ? [opt] : []),
    ]);
  };
  const broken = (packet: Buffer): Buffer => {
    switch (below(6)) {
      case 0: // some bits
        for (let i = 0; i <= below(4); i++) packet[below(packet.length)] ^= 1 << below(8);
        return packet;
      case 1: // cut short
        return packet.subarray(0, below(packet.length + 1));
      case 2: // goes on
        return Buffer.concat([packet, Buffer.from(Array.from({ length: below(600) }, () => below(256)))]);
      case 3: // counts that lie
        packet[4 + below(8)] = below(256);
        return packet;
      case 4: // a pointer somewhere, to anywhere
        packet[12 + below(packet.length - 12)] = 0xc0 | below(64);
        return packet;
      default: // noise
        return Buffer.from(Array.from({ length: below(120) }, () => below(256)));
    }
  };
  return () => {
    const packet = whole();
    return random() < 0.7 ? broken(packet) : packet;
  };
}

/** The largest response that the packet can allow: 512 bytes, or its EDNS buffer size. */
const asked = (packet: Buffer): number => {
  const sizes = [512];
  // consider every offset at which an OPT record could start
  for (let i = 12; i + 5 <= packet.length; i++)
    if (packet.readUInt16BE(i) === 41) sizes.push(packet.readUInt16BE(i + 2));
  return Math.max(...sizes);
};

describe("DNS fuzzing", () => {
  it(`drops or answers ${PACKETS} random packets within their size limit`, {
    timeout: 600_000,
  }, () => {
    const random = seededRandom(6);
    const zone = cluster();
    const options = {
      ...DIRECTIVE_DEFAULTS,
      zones: ["cluster.local", "in-addr.arpa", "ip6.arpa"],
      pods: "insecure",
    } as const;
    const exchange = rootZoneExchange(
      zone,
      [loadbalance(), kubernetes(options, { clusterZone: zone, resolve: () => expect.fail("nothing to look up") })],
      random,
    );
    const next = packets(random);
    const rcodes = new Map<number, number>();
    let silent = 0;
    for (let i = 0; i < PACKETS; i++) {
      const packet = next();
      const transport = TRANSPORTS[i % 3];
      const before = Buffer.from(packet);
      const reply = exchange(packet, transport, PEER) as Buffer | undefined;
      if (reply === undefined) {
        silent++;
        continue;
      }
      const fine =
        reply.length >= 12 &&
        reply.readUInt16BE(0) === packet.readUInt16BE(0) &&
        (reply[2] & 0x80) !== 0 &&
        reply.length <= (transport === "tcp" ? 65_535 : asked(packet)) &&
        packet.equals(before);
      if (!fine)
        expect.fail(
          `packet ${i} over ${transport}: ${before.toString("hex")} was answered with ${reply.toString("hex")}`,
        );
      // an independent decoder can parse it
      if (i % 10 === 0) dns2.Packet.parse(reply);
      rcodes.set(reply[3] & 15, (rcodes.get(reply[3] & 15) ?? 0) + 1);
    }
    // the packets were varied enough to produce every rcode
    expect([...rcodes.keys()].sort((a, b) => a - b)).toEqual([0, 1, 2, 3, 4, 5]);
    expect(silent).toBeGreaterThan(0);
  });

  it(`handles ${PACKETS} random packets in rewrite, template, cache and hosts with a bounded cache`, {
    timeout: 600_000,
  }, async () => {
    const random = seededRandom(7);
    const zone = cluster();
    const metrics = createMetrics();
    const lines = `. {
      rewrite name regex (.*)\\.out\\.(.*) {1}.api.{2} answer auto
      rewrite ttl suffix .com 7
      template IN ANY com {
        answer "{{ .Name }} 60 IN TXT \\"{{ .Type }}\\""
      }
      cache 30 {
        success 500
        denial 500
      }
      hosts /dev/null {
        10.0.0.1 a.example.org
        fallthrough
      }
      kubernetes cluster.local in-addr.arpa ip6.arpa
    }`;
    const plugins = await buildPlugins(lines, { clusterZone: zone, metrics, random });
    const exchange = rootZoneExchange(zone, plugins, random);
    const next = packets(random);
    const rcodes = new Set<number>();
    for (let i = 0; i < PACKETS; i++) {
      const packet = next();
      const transport = TRANSPORTS[i % 3];
      const reply = await exchange(packet, transport, PEER);
      if (!reply) continue;
      if (reply.length > (transport === "tcp" ? 65_535 : asked(packet)))
        expect.fail(`packet ${i} over ${transport}: ${packet.toString("hex")}`);
      rcodes.add(reply[3] & 15);
      // parse it as an upstream response, first intact and then corrupted
      if (readMessage(reply)?.malformed !== false)
        expect.fail(`${packet.toString("hex")} was answered with ${reply.toString("hex")}, which cannot be read`);
      // a copy, because the response is cached
      const other = Buffer.from(reply);
      for (let bit = 0; bit < 3; bit++) other[Math.floor(random() * other.length)] ^= 1 << Math.floor(random() * 8);
      readMessage(other);
    }
    expect([...rcodes].sort((a, b) => a - b)).toEqual([0, 1, 2, 3, 4, 5]);
    const kept = [...metrics.text().matchAll(/^coredns_cache_entries.* (\d+)$/gm)].map((match) => Number(match[1]));
    expect(kept.length).toBe(2);
    for (const count of kept) expect(count).toBeLessThanOrEqual(1024);
    expect(metrics.text()).toMatch(/^coredns_panics_total 0$/m);
  });
});
