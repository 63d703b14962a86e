import { describe, expect, it } from "vitest";
import type { NetworkAttempt } from "../../../../containers/contract/index.js";
import { parseListeners } from "../../../../runtimes/oci/network/listeners.js";
import { LookupRecorder } from "../../../../runtimes/oci/network/lookups.js";
import { encodeQuestion } from "../../../../simulation/lib/dns/message.js";

const SEARCH = { searchDomains: ["shop.svc.cluster.local", "svc.cluster.local", "cluster.local"], ndots: 5 };
const EXISTING = "db.shop.svc.cluster.local";
const LONG = `db-9.${EXISTING}`;
const inDomains = (name: string): string[] => SEARCH.searchDomains.map((domain) => `${name}.${domain}`);
const search = (name: string): string[] => [...inDomains(name), name];

describe("the lookups of a real pod", () => {
  it.each<[string, string[], string[]]>([
    ["one failure for a whole search", search("bd"), ["bd"]],
    ["each repeated search", [...search("bd"), ...search("bd")], ["bd", "bd"]],
    ["a search without the bare name", inDomains("bd"), ["bd"]],
    ["a name without the search path", ["db"], ["db."]],
    ["that name although a search finds it", [EXISTING, "db", EXISTING], ["db."]],
    ["a long name once", [LONG, ...inDomains(LONG)], [LONG]],
    ["nothing for a full name", search(EXISTING), []],
    ["nothing for queries in all domains at once", inDomains("db"), []],
    ["nothing for two spellings of a name", [...search(EXISTING), ...inDomains("db.shop").slice(0, 2)], []],
  ])("records %s", (_, queries, expected) => {
    let failed: (string | undefined)[] = [];
    const onAttempt = ({ host, refusal }: NetworkAttempt): void => {
      failed = refusal ? [...failed, host] : failed.filter((other) => other !== host);
    };
    const recorder = new LookupRecorder(SEARCH, onAttempt, () => 0);
    for (const query of queries) recorder.record(query, query === EXISTING);
    expect(failed).toEqual(expected);
  });

  it.each<[string, (number | undefined)[], object]>([
    ["SERVFAIL before three NXDOMAINs", [2, 3, 3, 3], { reason: "dnsError", rcode: "SERVFAIL" }],
    ["REFUSED for the bare name", [3, 3, 3, 5], { reason: "dnsError", rcode: "REFUSED" }],
    ["SERVFAIL that ends the search", [3, 2], { reason: "dnsError", rcode: "SERVFAIL" }],
    ["a timeout before three NXDOMAINs", [undefined, 3, 3, 3], { reason: "noAnswer" }],
    ["four NXDOMAINs", [3, 3, 3, 3], { reason: "noName" }],
  ])("names the cause of a lookup with %s", async (_, rcodes, refusal) => {
    const failures = new Map<string | undefined, NetworkAttempt["refusal"]>();
    const recorder = new LookupRecorder(SEARCH, (attempt) => failures.set(attempt.host, attempt.refusal));
    for (const [i, rcode] of rcodes.entries()) {
      const query = encodeQuestion(i, search("db")[i], "A");
      await recorder.observe(query, async () =>
        rcode === undefined ? undefined : Uint8Array.from(query).fill(rcode, 3, 4),
      );
    }
    expect([...failures].filter(([, failure]) => failure)).toEqual([["db", refusal]]);
  });

  it("records the policy that drops a query, and survives an invalid response", async () => {
    const attempts: NetworkAttempt[] = [];
    const recorder = new LookupRecorder(SEARCH, (attempt) => attempts.push(attempt));
    const endpoint = { address: "10.96.0.10", port: 53 };
    const refusal = { reason: "policy", direction: "Egress", policies: ["out"], endpoint } as const;
    await recorder.observe(encodeQuestion(1, "db", "A"), async (onDenied) => void onDenied(refusal));
    await recorder.observe(encodeQuestion(2, "db", "A"), async () => new Uint8Array(3));
    expect(attempts).toEqual([{ refusal }, {}]);
  });
});

it("tells a real pod's listeners on loopback from the others", () => {
  const rows = [
    "0: 0100007F:0051 00000000:0000 0A ",
    "1: 00000000:0050 00000000:0000 0A ",
    "2: 0100007F:0053 0100007F:0051 01 ",
    `0: ${"0".repeat(24)}01000000:0052 ${"0".repeat(32)}:0000 0A `,
  ].map((start) => `${start}00000000:00000000 00:00000000 00000000  1000        0 4711 1`);
  const listeners = parseListeners(rows.join("\n")).map(({ address, port }) => `${address}:${port}`);
  expect(listeners).toEqual(["0.0.0.0:80", "127.0.0.1:81", "127.0.0.1:82"]);
});
