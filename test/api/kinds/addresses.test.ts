import { describe, expect, it } from "vitest";
import { parseAddress, parsePrefix } from "../../../api/machinery/addresses.js";
import { warningsForCIDR } from "../../../api/machinery/ip.js";
import { parseURL } from "../../../api/machinery/url.js";

const errorOf = (result: object): unknown => ("error" in result ? result.error : undefined);

describe("addresses and URLs", () => {
  it.each([
    ["web", 'ParseAddr("web"): unable to parse IP'],
    ["10.07.0.4", 'ParseAddr("10.07.0.4"): IPv4 field has octet with leading zero'],
    ["10..4", 'ParseAddr("10..4"): IPv4 field must have at least one digit (at ".4")'],
    ["10.7.0.4.5", 'ParseAddr("10.7.0.4.5"): IPv4 address too long'],
    ["10.7.x", 'ParseAddr("10.7.x"): unexpected character (at "x")'],
    ["fd07::%", 'ParseAddr("fd07::%"): zone must be a non-empty string'],
    ["fd007::", 'ParseAddr("fd007::"): each group must have 4 or less digits (at "fd007::")'],
    ["fd07:4:", 'ParseAddr("fd07:4:"): colon must be followed by more characters (at ":")'],
    ["fd07:4", 'ParseAddr("fd07:4"): address string too short'],
    [
      "fd07:10.7.0.4",
      'ParseAddr("fd07:10.7.0.4"): embedded IPv4 address must replace the final 2 fields of the address (at "10.7.0.4")',
    ],
    ["7:7:7:7::7:7:7:7", 'ParseAddr("7:7:7:7::7:7:7:7"): the :: must expand to at least one field of zeros'],
    ["7:7:7:7:7:7:7:7:x", 'ParseAddr("7:7:7:7:7:7:7:7:x"): trailing garbage after address (at "x")'],
  ])("rejects the address %s", (text, expected) => {
    expect(errorOf(parseAddress(text))).toBe(expected);
  });

  it.each([
    ["10.7.0.0", "netip.ParsePrefix(\"10.7.0.0\"): no '/'"],
    ["10.7.0.0/016", 'netip.ParsePrefix("10.7.0.0/016"): bad bits after slash: "016"'],
    ["fd07::%net/64", 'netip.ParsePrefix("fd07::%net/64"): IPv6 zones cannot be present in a prefix'],
  ])("rejects the prefix %s", (text, expected) => {
    expect(errorOf(parsePrefix(text))).toBe(expected);
  });

  it.each([
    [
      "10.07.0.4/16",
      'f: CIDR value "10.07.0.4/16" is ambiguous in this context (should be "10.7.0.0/16" or "10.7.0.4/32"?)\nf: non-standard CIDR value "10.07.0.4/16" is invalid: use "10.7.0.0/16"',
    ],
    ["FD07::/64", 'f: IPv6 CIDR value "FD07::/64" should be in RFC 5952 canonical format ("fd07::/64")'],
  ])("warns about the CIDR %s", (text, expected) => {
    expect(warningsForCIDR("f", text).join("\n")).toBe(expected);
  });

  it.each([
    [":web#top", 'parse ":web": missing protocol scheme'],
    ["4:web", 'parse "4:web": first path segment in URL cannot contain colon'],
    ["//[fd07::", "parse \"//[fd07::\": missing ']' in host"],
    ["//[10.7.0.4]", 'parse "//[10.7.0.4]": invalid IP-literal'],
    ["http://web:4:5", 'parse "http://web:4:5": invalid port ":4:5" after host'],
    ["//w%65b", 'parse "//w%65b": invalid URL escape "%65"'],
    ["//a^b@web", 'parse "//a^b@web": net/url: invalid userinfo'],
    ["/web#%4", 'parse "/web#%4": invalid URL escape "%4"'],
  ])("rejects the URL %s", (text, expected) => {
    expect(errorOf(parseURL(text))).toBe(expected);
  });
});
