import { describe, expect, it } from "vitest";
import { readBody, readHeader } from "../../../api/dns-wire/read.js";
import { DIRECTIVE_DEFAULTS } from "../../../dns/plugins/kubernetes/options.js";
import { kubernetes } from "../../../dns/plugins/kubernetes/serve.js";
import { ClusterZone } from "../../../dns/plugins/kubernetes/zone.js";
import type { DnsPlugin } from "../../../dns/plugins/plugin.js";
import { addToZone, namespace, PEER, rootZoneExchange, service, slice, zonePlugin } from "../support.js";

const D = "default.svc.cluster.local";

function query(name: string, id: number, tail = Buffer.alloc(0)): Buffer {
  const labels = [...name.split("."), ""].map((l) => Buffer.concat([Buffer.from([l.length]), Buffer.from(l)]));
  return Buffer.concat([
    Buffer.from([id >> 8, id & 255, 1, 0, 0, 1, 0, 0, 0, 0, 0, tail.length ? 1 : 0]),
    ...labels,
    Buffer.from([0, 1, 0, 1]),
    tail,
  ]);
}

const cluster = (addresses: readonly string[]): ClusterZone =>
  addToZone(
    new ClusterZone(() => 0),
    namespace("default"),
    service("web", { clusterIP: "None", clusterIPs: ["None"] }),
    slice("a", "web", addresses, ["p:80/TCP"]),
  );

/** Plugins that answer from the zone and count the queries that reach them. */
function counted(zone: ClusterZone, shuffle = false): { readonly plugins: readonly DnsPlugin[]; asked: number } {
  const plain = zonePlugin(zone);
  const seen = {
    asked: 0,
    plugins: [
      {
        name: "kubernetes",
        serve: (request, next) => {
          seen.asked++;
          return { ...plain.serve(request, next), isCacheable: true, shuffle };
        },
      } as DnsPlugin,
    ],
  };
  return seen;
}

/** The last octets of the A records of an answer whose names are written in full. */
function octets(reply: Buffer): number[] {
  const count = reply.readUInt16BE(6);
  const name = reply.subarray(12).indexOf(0) + 1;
  const size = name + 14;
  return Array.from({ length: count }, (_, i) => reply[12 + name + 4 + (i + 1) * size - 1]);
}

describe("DNS response cache", () => {
  it("resolves a repeated query once, and gives each response its query's ID", () => {
    const zone = cluster(["10.0.0.1 web-0"]);
    const seen = counted(zone);
    const exchange = rootZoneExchange(zone, seen.plugins);
    const replies = [1, 2, 3].map((id) => exchange(query(`web-0.web.${D}`, id), "udp4", PEER) as Buffer);
    expect(seen.asked).toBe(1);
    expect(replies.map((r) => r.readUInt16BE(0))).toEqual([1, 2, 3]);
    for (const reply of replies) expect(reply.subarray(2)).toEqual(replies[0].subarray(2));
  });

  it("caches separately by letter case, transport and EDNS", () => {
    const zone = cluster(["10.0.0.1 web-0"]);
    const seen = counted(zone);
    const exchange = rootZoneExchange(zone, seen.plugins);
    exchange(query(`web-0.web.${D}`, 1), "udp4", PEER);
    const upper = exchange(query(`WEB-0.web.${D}`, 1), "udp4", PEER) as Buffer;
    exchange(query(`web-0.web.${D}`, 1), "tcp", PEER);
    exchange(query(`web-0.web.${D}`, 1, Buffer.from("00002904d0000000000000", "hex")), "udp4", PEER);
    expect(seen.asked).toBe(4);
    expect(upper.toString("latin1", 13, 18)).toBe("WEB-0");
  });

  it("is invalidated by a zone change", () => {
    const zone = cluster(["10.0.0.1 web-0"]);
    const exchange = rootZoneExchange(zone, counted(zone).plugins);
    const resolve = (): number[] => octets(exchange(query(`web.${D}`, 1), "udp4", PEER) as Buffer);
    expect(resolve()).toEqual([1]);
    addToZone(zone, slice("a", "web", ["10.0.0.2 web-0"], ["p:80/TCP"]));
    expect(resolve()).toEqual([2]);
    zone.removeEndpointSlice(slice("a", "web", []));
    expect(resolve()).toEqual([]);
  });

  it("skips queries with a cookie and uncacheable answers", () => {
    const zone = cluster(["10.0.0.1 web-0"]);
    const seen = counted(zone);
    const exchange = rootZoneExchange(zone, seen.plugins);
    const cookie = Buffer.from("00002904d000000000000c000a00081122334455667788", "hex");
    for (const id of [1, 2]) exchange(query(`web.${D}`, id, cookie), "udp4", PEER);
    expect(seen.asked).toBe(2);
    let asked = 0;
    const plain = zonePlugin(zone);
    const loose = rootZoneExchange(zone, [
      {
        name: "x",
        serve: (request, next) => {
          asked++;
          return plain.serve(request, next);
        },
      },
    ]);
    for (const id of [1, 2]) loose(query(`web.${D}`, id), "udp4", PEER);
    expect(asked).toBe(2);
  });

  it("skips an answer if the zone changed while it was computed", async () => {
    const zone = cluster(["10.0.0.1 web-0"]);
    const plain = zonePlugin(zone);
    let asked = 0;
    const late: DnsPlugin = {
      name: "late",
      serve: async (request, next) => {
        asked++;
        const answer = { ...(await plain.serve(request, next)), isCacheable: true };
        await Promise.resolve();
        return answer;
      },
    };
    const exchange = rootZoneExchange(zone, [late]);
    const first = exchange(query(`web.${D}`, 1), "udp4", PEER);
    addToZone(zone, slice("a", "web", ["10.0.0.2 web-0"], ["p:80/TCP"]));
    await first;
    expect(octets((await exchange(query(`web.${D}`, 2), "udp4", PEER)) as Buffer)).toEqual([2]);
    expect(asked).toBe(2);
  });
});

describe("DNS: round robin", () => {
  const addresses = Array.from({ length: 5 }, (_, i) => `10.0.0.${i + 1} web-${i}`);
  it("shuffles the addresses of every response, even a cached one", () => {
    const zone = cluster(addresses);
    let n = 0;
    const exchange = rootZoneExchange(zone, counted(zone, true).plugins, () => (n = (n + 0.37) % 1));
    const orders = Array.from({ length: 20 }, (_, id) =>
      octets(exchange(query(`web.${D}`, id), "udp4", PEER) as Buffer),
    );
    for (const order of orders) expect(order.toSorted()).toEqual([1, 2, 3, 4, 5]);
    expect(new Set(orders.map((o) => o.join())).size).toBeGreaterThan(5);
  });

  it("rebuilds a truncated response each time, so that the addresses rotate", () => {
    const zone = cluster(Array.from({ length: 100 }, (_, i) => `10.0.0.${i + 1} web-${i}`));
    const seen = counted(zone, true);
    let n = 0;
    const exchange = rootZoneExchange(zone, seen.plugins, () => (n = (n + 0.37) % 1));
    const replies = [1, 2].map((id) => exchange(query(`web.${D}`, id), "udp4", PEER) as Buffer);
    expect(seen.asked).toBe(2);
    for (const reply of replies) expect(reply[2] & 2).toBe(2);
    expect(replies[0].subarray(2)).not.toEqual(replies[1].subarray(2));
  });
});

describe("DNS: before the first sync", () => {
  it("answers known names, and returns SERVFAIL instead of NXDOMAIN", () => {
    const zone = cluster(["10.0.0.1 web-0"]);
    const blocked = rootZoneExchange(zone, [
      kubernetes({ ...DIRECTIVE_DEFAULTS }, { clusterZone: zone, resolve: () => expect.fail("nothing to look up") }),
    ]);
    const rcode = (name: string): number => (blocked(query(name, 1), "udp4", PEER) as Buffer)[3] & 15;
    expect([rcode(`web.${D}`), rcode(`gone.${D}`)]).toEqual([0, 2]);
    zone.synced = true;
    zone.generation++;
    expect(rcode(`gone.${D}`)).toBe(3);
  });
});

it("the query builder of these tests produces a parseable DNS message", () => {
  const bytes = query("a.b", 7);
  const header = readHeader(bytes);
  expect(header && readBody(bytes, header).question?.labels).toEqual(["a", "b"]);
});
