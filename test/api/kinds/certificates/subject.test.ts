import { describe, expect, it } from "vitest";
import { parseCertificateRequest } from "../../../../api/kinds/certificates/request.js";
import { context, element, oid, sequence, set } from "../../../../api/kinds/certificates/write.js";
import { attribute, requestFor, STRING_TYPES, type StringType, stringValue } from "./build.js";

const O = "2.5.4.10";
const bytes = (hex: string): Buffer => Buffer.from(hex, "hex");
/** The parsed organizations, or the parse error. */
function read(rdns: readonly (readonly Buffer[])[], attributes?: Buffer): readonly string[] | string {
  try {
    return parseCertificateRequest(requestFor(rdns, attributes)).subject.organization;
  } catch (error) {
    return (error as Error).message;
  }
}

describe("the CSR subject parser", () => {
  it.each(Object.keys(STRING_TYPES).filter((type) => type !== "NumericString") as StringType[])(
    "treats an organization encoded as %s as Go does",
    (type) => {
      expect(read([[attribute(O, stringValue(type, "system:masters"))]])).toEqual(
        STRING_TYPES[type][2] ? ["system:masters"] : [],
      );
    },
  );

  it.each<[what: string, value: Buffer, found: readonly string[] | string]>([
    ["accepts digits in a NumericString", stringValue("NumericString", "1 2"), ["1 2"]],
    [
      "rejects letters in a NumericString",
      stringValue("NumericString", "a"),
      "asn1: syntax error: NumericString contains invalid character",
    ],
    ["accepts * and & in a PrintableString", stringValue("PrintableString", "*&"), ["*&"]],
    [
      "rejects @ in a PrintableString",
      stringValue("PrintableString", "a@b"),
      "asn1: syntax error: PrintableString contains invalid character",
    ],
    [
      "rejects Latin-1 in an IA5String",
      stringValue("IA5String", "é"),
      "asn1: syntax error: IA5String contains invalid character",
    ],
    ["accepts Latin-1 in a TeletexString", stringValue("TeletexString", "é"), ["é"]],
    ["rejects Latin-1 in a UTF8String", element(12, [bytes("e9")]), "asn1: invalid UTF-8 string"],
    ["strips a BMPString's trailing NUL", stringValue("BMPString", "한글\0"), ["한글"]],
    ["rejects a BMPString of odd length", element(30, [bytes("006100")]), "invalid BMPString"],
    ["rejects surrogates in a BMPString", element(30, [bytes("d83dde00")]), "invalid BMPString"],
    ["rejects a noncharacter in a BMPString", element(30, [bytes("fdd0")]), "invalid BMPString"],
    ["ignores a constructed string", element(0x2c, [stringValue("UTF8String", "a")]), []],
    ["ignores an integer", element(2, [bytes("05")]), []],
    [
      "rejects an oversized integer",
      element(2, [bytes("010000000000000000")]),
      "asn1: structure error: integer too large",
    ],
    ["rejects an invalid boolean", element(1, [bytes("01")]), "asn1: syntax error: invalid boolean"],
    ["ignores a UTCTime", element(23, [Buffer.from("260102030405Z")]), []],
    [
      "rejects an invalid UTCTime",
      element(23, [Buffer.from("261302030405Z")]),
      'parsing time "261302030405Z": month out of range',
    ],
    [
      "rejects a truncated GeneralizedTime",
      element(24, [Buffer.from("2026")]),
      'parsing time "2026" as "20060102150405.999999999Z0700": cannot parse "" as "01"',
    ],
  ])("%s", (_what, value, found) => {
    expect(read([[attribute(O, value)]])).toEqual(found);
  });

  it.each<[what: string, type: Buffer, found: readonly string[] | string]>([
    [
      "rejects a non-minimal OID",
      element(6, [bytes("5504800a")]),
      "asn1: syntax error: integer is not minimally encoded",
    ],
    [
      "rejects an overflowing OID",
      element(6, [bytes("55049080808a0a")]),
      "asn1: structure error: base 128 integer too large",
    ],
    ["rejects a truncated OID", element(6, [bytes("55048a")]), "asn1: syntax error: truncated base 128 integer"],
    ["rejects an empty OID", element(6, []), "asn1: syntax error: zero length OBJECT IDENTIFIER"],
    ["ignores an OID below the organization's", oid(`${O}.1`), []],
  ])("%s", (_what, type, found) => {
    expect(read([[attribute(type, stringValue("UTF8String", "a"))]])).toEqual(found);
  });

  it("collects organizations from multi-valued and repeated RDNs", () => {
    const of = (text: string): Buffer => attribute(O, stringValue("UTF8String", text));
    expect(
      read([[of("a"), of("b")], [], [attribute("2.5.4.3", stringValue("UTF8String", "x")), of("c")], [of("a")]]),
    ).toEqual(["a", "b", "c", "a"]);
  });

  it.each<[what: string, extensions: Buffer[], fault: string]>([
    ["rejects a non-ASCII DNS SAN", [names(context(2, Buffer.from("é")))], "x509: SAN dNSName is malformed"],
    [
      "rejects an IP SAN of the wrong length",
      [names(context(7, bytes("0a0000")))],
      "x509: cannot parse IP address of length 3",
    ],
    [
      "rejects an invalid URI SAN",
      [names(context(6, Buffer.from("http://a..b/")))],
      'x509: cannot parse URI "http://a..b/": invalid domain',
    ],
    [
      "rejects duplicate extensions",
      [names(), names()],
      "x509: certificate request contains duplicate requested extensions",
    ],
  ])("%s", (_what, extensions, fault) => {
    expect(read([], sequence([oid("1.2.840.113549.1.9.14"), set([sequence(extensions)])]))).toBe(fault);
  });
});

function names(...list: Buffer[]): Buffer {
  return sequence([oid("2.5.29.17"), element(4, [sequence(list)])]);
}
