import { describe, expect, it } from "vitest";
import { ipAddress } from "../../../../api/kinds/networking/ipaddress/index.js";
import { serviceCIDR } from "../../../../api/kinds/networking/servicecidr/index.js";
import { createErrors, tableCells, updateErrors } from "../support.js";

const parent = (parentRef: object): Record<string, unknown> => ({ spec: { parentRef } });
const cidrs = (...list: string[]): Record<string, unknown> => ({ spec: { cidrs: list } });

describe("IPAddress", () => {
  it.each([
    ["192.168.0.1", []],
    ["2001:db8::1", []],
    ["192.168.000.1", ["must not have leading 0s"]],
    ["2001:db8:0::1", ['must be in canonical form ("2001:db8::1")']],
    ["::ffff:1.2.3.4", ["must not be an IPv4-mapped IPv6 address"]],
    ["web", ["must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)"]],
  ])("checks whether the name %s is a canonical IP", (name, expected) => {
    expect(ipAddress.validateName?.(name, false)).toEqual(expected);
  });

  it.each([
    ["requires a parentRef", {}, ["spec.parentRef: Required value"]],
    [
      "requires the parent's resource and name",
      parent({}),
      ["spec.parentRef.resource: Required value", "spec.parentRef.name: Required value"],
    ],
    [
      "rejects a slash in the parent's namespace",
      parent({ resource: "services", name: "a", namespace: "b/c" }),
      ["spec.parentRef.namespace: Invalid value: \"b/c\": may not contain '/'"],
    ],
    ["accepts a valid parentRef", parent({ resource: "services", name: "a", namespace: "b" }), []],
  ])("%s", (_title, fields, expected) => {
    expect(createErrors(ipAddress, fields)).toEqual(expected);
  });

  it("rejects a change of parentRef", () => {
    const at = { metadata: { name: "10.0.0.1", resourceVersion: "1" } };
    expect(
      updateErrors(
        ipAddress,
        { ...parent({ resource: "services", name: "a" }), ...at },
        { ...parent({ resource: "services", name: "b" }), ...at },
      ),
    ).toEqual([
      'spec.parentRef: Invalid value: {"Group":"","Resource":"services","Namespace":"","Name":"b"}: field is immutable',
    ]);
  });

  it("prints its parent, and an age that has no column", () => {
    expect(tableCells(ipAddress, parent({ group: "G.h", resource: "things", name: "t" }))).toEqual([
      "x",
      "things.g.h/t",
      "4m",
    ]);
    expect(tableCells(ipAddress, parent({ resource: "services", namespace: "n", name: "t" }))).toEqual([
      "x",
      "services/n/t",
      "4m",
    ]);
  });
});

describe("ServiceCIDR", () => {
  it.each([
    ["requires a CIDR", {}, ["spec.cidrs: Required value: at least one CIDR required"]],
    [
      "rejects three CIDRs",
      cidrs("10.0.0.0/8", "11.0.0.0/8", "12.0.0.0/8"),
      ['spec.cidrs: Invalid value: {"CIDRs":["10.0.0.0/8","11.0.0.0/8","12.0.0.0/8"]}: may only hold up to 2 values'],
    ],
    [
      "rejects two CIDRs of one family",
      cidrs("10.0.0.0/8", "11.0.0.0/8"),
      [
        'spec.cidrs: Invalid value: ["10.0.0.0/8","11.0.0.0/8"]: may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and 2001:db8::/64',
      ],
    ],
    [
      "rejects host bits",
      cidrs("10.0.0.1/8"),
      ['spec.cidrs[0]: Invalid value: "10.0.0.1/8": must not have bits set beyond the prefix length'],
    ],
    [
      "rejects a non-canonical IPv6 CIDR",
      cidrs("10.0.0.0/8", "2001:db8:0::/64"),
      ['spec.cidrs[1]: Invalid value: "2001:db8:0::/64": must be in canonical form ("2001:db8::/64")'],
    ],
  ])("%s", (_title, fields, expected) => {
    expect(createErrors(serviceCIDR, fields)).toEqual(expected);
  });

  it.each([
    [
      "rejects a changed CIDR",
      ["10.0.0.0/8"],
      ["11.0.0.0/8"],
      ['spec.cidrs[0]: Invalid value: "11.0.0.0/8": field is immutable'],
    ],
    ["allows adding a second family", ["10.0.0.0/8"], ["10.0.0.0/8", "2001:db8::/64"], []],
    ["rejects adding a CIDR of the same family", ["10.0.0.0/8"], ["10.0.0.0/8", "11.0.0.0/8"], 1],
    [
      "rejects a new primary CIDR",
      ["10.0.0.0/8"],
      ["2001:db8::/64", "10.0.0.0/8"],
      ['spec.cidrs[0]: Invalid value: "2001:db8::/64": field is immutable'],
    ],
    [
      "rejects removing the second family",
      ["10.0.0.0/8", "2001:db8::/64"],
      ["10.0.0.0/8"],
      ['spec.cidrs: Invalid value: ["10.0.0.0/8"]: field is immutable'],
    ],
  ])("%s", (_title, old, now, expected) => {
    const found = updateErrors(serviceCIDR, cidrs(...old), cidrs(...now));
    if (typeof expected === "number") expect(found).toHaveLength(expected);
    else expect(found).toEqual(expected);
  });
});
