import { describe, expect, it } from "vitest";
import { networkPolicy } from "../../../../api/kinds/networking/networkpolicy/index.js";
import { createErrors, defaultedObject, updateErrors } from "../support.js";

const rule = (r: object): Record<string, unknown> => ({ spec: { ingress: [r] } });
const ports = (...list: object[]): Record<string, unknown> => rule({ ports: list });
const PORT = "spec.ingress[0].ports[0]";
const PEER = "spec.ingress[0].from[0]";
const block = (ipBlock: object): Record<string, unknown> => rule({ from: [{ ipBlock }] });

describe("NetworkPolicy", () => {
  it("defaults policyTypes from its rules, and the protocol to TCP", () => {
    const types = (spec: object): unknown => defaultedObject(networkPolicy, { spec }).spec.policyTypes;
    expect(types({})).toEqual(["Ingress"]);
    expect(types({ egress: [{}] })).toEqual(["Ingress", "Egress"]);
    expect(types({ policyTypes: ["Egress"] })).toEqual(["Egress"]);
    expect(defaultedObject(networkPolicy, ports({ port: 1 })).spec.ingress[0].ports).toEqual([
      { port: 1, protocol: "TCP" },
    ]);
  });

  it.each([
    ["accepts an empty spec", {}, []],
    [
      "rejects an unknown protocol",
      ports({ protocol: "ICMP" }),
      [`${PORT}.protocol: Unsupported value: "ICMP": supported values: "TCP", "UDP", "SCTP"`],
    ],
    [
      "rejects an out-of-range port",
      ports({ port: 70000 }),
      [`${PORT}.port: Invalid value: 70000: must be between 1 and 65535, inclusive`],
    ],
    [
      "rejects endPort below port",
      ports({ port: 9, endPort: 5 }),
      [`${PORT}.endPort: Invalid value: 9: must be greater than or equal to \`port\``],
    ],
    [
      "rejects endPort without port",
      ports({ endPort: 5 }),
      [`${PORT}.endPort: Invalid value: 5: may not be specified when \`port\` is not specified`],
    ],
    [
      "rejects endPort with a named port",
      ports({ port: "web", endPort: 5 }),
      [`${PORT}.endPort: Invalid value: 5: may not be specified when \`port\` is non-numeric`],
    ],
    [
      "rejects a numeric port name",
      ports({ port: "9" }),
      [`${PORT}.port: Invalid value: "9": must contain at least one letter (a-z)`],
    ],
    ["rejects an empty peer", rule({ from: [{}] }), [`${PEER}: Required value: must specify a peer`]],
    [
      "rejects ipBlock with a selector",
      rule({ from: [{ podSelector: {}, ipBlock: { cidr: "10.0.0.0/8" } }] }),
      [`${PEER}: Forbidden: may not specify both ipBlock and another peer`],
    ],
    [
      "rejects an invalid podSelector",
      rule({ from: [{ podSelector: { matchExpressions: [{ key: "a", operator: "In" }] } }] }),
      [
        `${PEER}.podSelector.matchExpressions[0].values: Required value: must be specified when \`operator\` is 'In' or 'NotIn'`,
      ],
    ],
    ["requires a CIDR in ipBlock", block({}), [`${PEER}.ipBlock.cidr: Required value`]],
    [
      "rejects host bits in a CIDR",
      block({ cidr: "10.0.0.1/8" }),
      [`${PEER}.ipBlock.cidr: Invalid value: "10.0.0.1/8": must not have bits set beyond the prefix length`],
    ],
    [
      "rejects except ranges that are not strict subsets",
      block({ cidr: "10.0.0.0/8", except: ["11.0.0.0/16", "10.0.0.0/8", "10.1.0.0/16", "x"] }),
      [
        `${PEER}.ipBlock.except[0]: Invalid value: "11.0.0.0/16": must be a strict subset of \`cidr\``,
        `${PEER}.ipBlock.except[1]: Invalid value: "10.0.0.0/8": must be a strict subset of \`cidr\``,
        `${PEER}.ipBlock.except[3]: Invalid value: "x": must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)`,
      ],
    ],
    [
      "rejects three policyTypes",
      { spec: { policyTypes: ["Ingress", "Egress", "Other"] } },
      ['spec.policyTypes: Invalid value: ["Ingress","Egress","Other"]: may not specify more than two policyTypes'],
    ],
    [
      "rejects an unknown policy type",
      { spec: { policyTypes: ["Other"] } },
      ['spec.policyTypes[0]: Unsupported value: "Other": supported values: "Ingress", "Egress"'],
    ],
  ])("%s", (_title, fields, expected) => {
    expect(createErrors(networkPolicy, fields)).toEqual(expected);
  });

  it("allows a stored invalid CIDR, even in another rule", () => {
    expect(
      updateErrors(networkPolicy, block({ cidr: "10.0.0.1/8" }), {
        spec: { egress: [{ to: [{ ipBlock: { cidr: "10.0.0.1/8" } }] }] },
      }),
    ).toEqual([]);
  });

  it("warns about a non-canonical CIDR", () => {
    expect(networkPolicy.warnings?.(defaultedObject(networkPolicy, block({ cidr: "2001:DB8::/32" })))).toEqual([
      `${PEER}.ipBlock.cidr: IPv6 CIDR value "2001:DB8::/32" should be in RFC 5952 canonical format ("2001:db8::/32")`,
    ]);
  });
});
