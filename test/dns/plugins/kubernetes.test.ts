import { describe, expect, it } from "vitest";
import { DIRECTIVE_DEFAULTS } from "../../../dns/plugins/kubernetes/options.js";
import { kubernetes } from "../../../dns/plugins/kubernetes/serve.js";
import { ClusterZone } from "../../../dns/plugins/kubernetes/zone.js";
import type { DnsHandler } from "../../../dns/plugins/plugin.js";
import { addressRecord, dnsAnswer, formatAnswer, request } from "../corefile/support.js";
import { addToZone, namespace, service, slice } from "../support.js";

const D = "default.svc.cluster.local";
const ADDRESSES: Readonly<Record<string, readonly [number, number, number, number]>> = {
  "a.example.com": [192, 0, 2, 1],
  "b.example.com": [192, 0, 2, 2],
};

const zone = addToZone(
  new ClusterZone(() => 0),
  namespace("default"),
  service("named", { clusterIP: "None", clusterIPs: ["None"] }),
  slice("named-1", "named", ["a.example.com", "gone.example.com", "b.example.com"], ["p:80/TCP"]),
);
zone.synced = true;

const elsewhere: DnsHandler = ({ name }) => {
  const address = ADDRESSES[name];
  return dnsAnswer({ answers: address ? [addressRecord(name, address)] : [], isCacheable: name !== "b.example.com" });
};

describe("DNS kubernetes plugin with external CNAME targets", () => {
  const expected = [
    `named.${D}. 5 CNAME a.example.com.`,
    "a.example.com. 5 A 192.0.2.1",
    `named.${D}. 5 CNAME gone.example.com.`,
    `named.${D}. 5 CNAME b.example.com.`,
    "b.example.com. 5 A 192.0.2.2",
  ];
  it.each<readonly [string, DnsHandler]>([
    ["synchronously", elsewhere],
    ["asynchronously", async (asked) => elsewhere(asked)],
    [
      "partly asynchronously",
      (asked) => (asked.name === "gone.example.com" ? Promise.resolve(elsewhere(asked)) : elsewhere(asked)),
    ],
  ])("puts each address after its CNAME when targets resolve %s", async (_, resolve) => {
    const answer = await kubernetes({ ...DIRECTIVE_DEFAULTS }, { clusterZone: zone, resolve }).serve(
      request(`named.${D} A`),
      elsewhere,
    );
    expect(formatAnswer(answer)).toEqual(expected);
    // one uncacheable part makes the whole answer uncacheable
    expect(answer.isCacheable).toBe(false);
  });

  it("does not resolve targets for CNAME, SRV and MX queries", () => {
    const plugin = kubernetes(
      { ...DIRECTIVE_DEFAULTS },
      { clusterZone: zone, resolve: () => expect.fail("nothing to look up") },
    );
    for (const type of ["CNAME", "SRV", "MX"])
      expect(plugin.serve(request(`named.${D} ${type}`), elsewhere)).toMatchObject({ rcode: 0, isCacheable: true });
  });
});
