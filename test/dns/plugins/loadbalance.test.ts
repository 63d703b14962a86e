import { describe, expect, it } from "vitest";
import { parseAddress } from "../../../api/dns-wire/address.js";
import { type DnsAnswer, type ResourceRecord, TYPE } from "../../../api/dns-wire/records.js";
import { loadbalance, shuffleSection } from "../../../dns/plugins/loadbalance/serve.js";
import { setup } from "../../../dns/plugins/loadbalance/setup.js";

const a = (text: string): ResourceRecord => ({
  name: "x",
  ttl: 5,
  data: { type: TYPE.A, address: parseAddress(text)! },
});
const cname = (target: string): ResourceRecord => ({ name: "x", ttl: 5, data: { type: TYPE.CNAME, target } });
const txt: ResourceRecord = { name: "x", ttl: 5, data: { type: TYPE.TXT, texts: ["t"] } };

describe("DNS loadbalance plugin", () => {
  it("puts CNAMEs first, then other records, then the shuffled addresses", () => {
    const records = [a("10.0.0.1"), txt, a("10.0.0.2"), cname("y"), a("10.0.0.3")];
    expect(shuffleSection(records, () => 0)).toEqual([cname("y"), txt, a("10.0.0.1"), a("10.0.0.2"), a("10.0.0.3")]);
    expect(shuffleSection(records, () => 0.99)).toEqual([cname("y"), txt, a("10.0.0.3"), a("10.0.0.1"), a("10.0.0.2")]);
  });

  it("produces every permutation with equal probability", () => {
    const seen = new Set<string>();
    for (let i = 0; i < 6; i++) {
      const draws = [Math.floor(i / 2) / 3, (i % 2) / 2];
      seen.add(JSON.stringify(shuffleSection([a("10.0.0.1"), a("10.0.0.2"), a("10.0.0.3")], () => draws.shift() ?? 0)));
    }
    expect(seen.size).toBe(6);
  });

  it("marks only successful answers for shuffling", () => {
    const plugin = loadbalance();
    const request = { question: { labels: ["x"], type: TYPE.A, class: 1 } } as never;
    const answer: DnsAnswer = { rcode: 0, aa: true, answers: [], authorities: [], additionals: [] };
    expect(plugin.serve(request, () => answer)).toEqual({ ...answer, shuffle: true });
    expect(plugin.serve(request, () => ({ ...answer, rcode: 3 }))).toEqual({ ...answer, rcode: 3 });
  });

  it.each([
    ["an unknown policy", ["least"], "unknown policy: least"],
    ["an extra argument", ["round_robin", "x"], "unknown property for round_robin"],
    ["the weighted policy", ["weighted", "f"], "the policy weighted is not supported; round_robin is"],
  ])("rejects %s", (_title, args, message) => {
    const directive = { name: "loadbalance", args, line: 7, block: undefined };
    expect(() => setup(directive, {} as never, [directive])).toThrow(`Corefile:7: ${message}`);
  });
});
