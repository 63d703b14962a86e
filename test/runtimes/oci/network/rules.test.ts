import { describe, expect, it } from "vitest";
import { createReportParser } from "../../../../runtimes/oci/network/reports.js";
import { NO_RULES, planRules, planUpdate, toBatches } from "../../../../runtimes/oci/network/rules.js";
import type { RouterState } from "../../../../runtimes/oci/network/state.js";

/** Each pod accepts all others on one port. */
function stateOf(count: number, port: number): RouterState {
  const addresses = Array.from({ length: count }, (_, index) => `10.244.${index >> 8}.${index & 255}`);
  const ingress = [{ addresses, ports: { protocol: "TCP", first: port, last: port } }];
  const pods = addresses.map((address) => ({ address, ingress, egress: undefined, realPorts: undefined }));
  return { pods, frontends: [], hosts: addresses, udpPorts: [] };
}
const rulesOf = (count: number, port = 80) => planRules(stateOf(count, port), true);

describe("the router's rules", () => {
  it("need no update for an equal state", () => {
    expect(planUpdate(rulesOf(3), rulesOf(3))).toEqual([]);
  });

  it("switch in one step, between the additions and the removals", () => {
    const steps = planUpdate(rulesOf(3), rulesOf(3, 81));
    const kinds = steps.map((step) => (step.includes("delete ") ? "-" : step.startsWith("add ") ? "+" : "!"));
    expect(kinds.join("")).toMatch(/^\++!-+$/);
  });

  it("grow with the number of pods and not of pairs, in bounded batches", () => {
    const [small, large] = [100, 400].map((count) => toBatches(planUpdate(NO_RULES, rulesOf(count))));
    expect(large.join("").length).toBeLessThan(5 * small.join("").length);
    for (const batch of large) expect(batch.length).toBeLessThanOrEqual(20_000);
  });
});

describe("the parser of traces", () => {
  const headers = (protocol: string) =>
    `packet: iif "pod2" ip saddr 10.244.0.3 ip daddr 10.244.0.2 ip ttl 63 ip length 40 ${protocol} sport 81 ${protocol} dport 5828`;
  const source = { address: "10.244.0.3", port: 81 };
  const destination = { address: "10.244.0.2", port: 5828 };

  it("joins the lines of each packet, and skips all others", () => {
    const lines = [
      `trace id 0a ip mockube report_closed ${headers("tcp")}`,
      `trace id 0b ip mockube report_relay ${headers("udp")}`,
      "# events were lost",
      "trace id 0c ip mockube check_egress policy drop meta mark 0x00000007 ",
      "trace id 0a ip mockube report_closed rule meta mark set ct mark meta nftrace set 1 (verdict continue)",
      "trace id 0a ip mockube allowed policy accept meta mark 0x00000010 ",
    ];
    expect(lines.map(createReportParser()).filter(Boolean)).toEqual([
      { kind: "relay", protocol: "UDP", client: source, server: destination, mark: 0 },
      { kind: "closed", protocol: "TCP", client: destination, server: source, mark: 16 },
    ]);
  });
});
