import { describe, expect, it } from "vitest";
import { skipRecordData } from "../../api/dns-wire/layouts.js";
import { isValidOption } from "../../api/dns-wire/options.js";
import { DnsReader, HEADER_SIZE, MalformedMessage } from "../../api/dns-wire/reader.js";
import { OPAQUE_TYPE, type RecordData, TYPE } from "../../api/dns-wire/records.js";
import { formatRecord } from "../../api/dns-wire/text.js";
import { typeNumber } from "../../api/dns-wire/types.js";

const bytes = (hex: string): Buffer => Buffer.from(hex.replaceAll(" ", ""), "hex");

describe("DNS record data", () => {
  function isValid(type: string, hex: string): boolean {
    const data = bytes(hex);
    // the padding stands for the next record, which a field must not reach into
    const reader = new DnsReader(Buffer.concat([Buffer.alloc(HEADER_SIZE), data, Buffer.alloc(64)]));
    try {
      skipRecordData(reader, typeNumber(type)!, HEADER_SIZE + data.length);
      return true;
    } catch (error) {
      if (error instanceof MalformedMessage) return false;
      throw error;
    }
  }

  it.each([
    ["accepts HINFO with two strings", "HINFO", "01 61 02 6262", true],
    ["accepts HINFO with one string", "HINFO", "01 61", true],
    ["rejects HINFO with an overlong string", "HINFO", "01 61 03 6262", false],
    ["rejects HINFO with three strings", "HINFO", "01 61 01 62 01 63", false],
    ["accepts TXT with several strings", "TXT", "01 61 00 02 6262", true],
    ["rejects TXT with an overlong string", "TXT", "01 61 05 62", false],
    ["accepts ordered NSEC windows", "NSEC", "00 00 01 40 01 01 40", true],
    ["rejects unordered NSEC windows", "NSEC", "00 01 01 40 00 01 40", false],
    ["rejects an empty NSEC window", "NSEC", "00 00 00", false],
    ["accepts a valid NSEC3", "NSEC3", "01 00 0000 02 abcd 01 ef 00 01 40", true],
    ["rejects NSEC3 with an overlong salt", "NSEC3", "01 00 0000 09 abcd", false],
    ["accepts any data for an unknown type", "TYPE65280", "c0ffee", true],
  ])("%s", (_title, type, hex, expected) => {
    expect(isValid(type, hex)).toBe(expected);
  });

  it.each<[string, RecordData]>([
    ["MX 10 mail.example.org.", { type: TYPE.MX, preference: 10, target: "mail.example.org" }],
    [
      "SRV 0 100 80 web-0.example.org.",
      { type: TYPE.SRV, priority: 0, weight: 100, port: 80, target: "web-0.example.org" },
    ],
    ["TYPE65280 \\# 3 c0ffee", { type: OPAQUE_TYPE, actualType: 65280, bytes: bytes("c0ffee") }],
    ["TYPE65280 \\# 0", { type: OPAQUE_TYPE, actualType: 65280, bytes: bytes("") }],
  ])("is printed in zone file format as %s", (text, data) => {
    expect(formatRecord({ name: "example.org", ttl: 5, data })).toBe(`example.org. 5 IN ${text}`);
  });
});

it.each([
  ["update lease", 2, "00000e10", "000e10"],
  ["client subnet", 8, "0001 18 00 c00002", "0001 18"],
  ["expire", 9, "", "0001"],
  ["report channel", 18, "01 61 03 6f7267 00", "01 61 c00c"],
  ["zone version", 19, "02 00 00000001", "02"],
])("validates the EDNS option '%s'", (_, code, valid, invalid) => {
  expect([isValidOption(code, bytes(valid)), isValidOption(code, bytes(invalid))]).toEqual([true, false]);
});
