import { describe, expect, it } from "vitest";
import { parseCertificateRequest } from "../../../../api/kinds/certificates/request.js";
import { context, element, oid, sequence, set } from "../../../../api/kinds/certificates/write.js";
import { attribute, requestFor, STRING_TYPES, type StringType, stringValue } from "./build.js";

const O = "2.5.4.10";
const bytes = (hex: string): Buffer => Buffer.from(hex, "hex");
/** The organisations that are read, or why the request is not taken. */
function read(rdns: readonly (readonly Buffer[])[], attributes?: Buffer): readonly string[] | string {
  try {
    return parseCertificateRequest(requestFor(rdns, attributes)).subject.organization;
  } catch (error) {
    return (error as Error).message;
  }
}

describe("the subject of a certificate request, as Go reads it", () => {
  it.each(Object.keys(STRING_TYPES).filter((type) => type !== "NumericString") as StringType[])(
    "an organisation as %s",
    (type) => {
      expect(read([[attribute(O, stringValue(type, "system:masters"))]])).toEqual(
        STRING_TYPES[type][2] ? ["system:masters"] : [],
      );
    },
  );

  it.each<[what: string, value: Buffer, found: readonly string[] | string]>([
    ["digits", stringValue("NumericString", "1 2"), ["1 2"]],
    [
      "letters in a NumericString",
      stringValue("NumericString", "a"),
      "asn1: syntax error: NumericString contains invalid character",
    ],
    ["* and & in a PrintableString", stringValue("PrintableString", "*&"), ["*&"]],
    [
      "@ in a PrintableString",
      stringValue("PrintableString", "a@b"),
      "asn1: syntax error: PrintableString contains invalid character",
    ],
    [
      "Latin-1 in an IA5String",
      stringValue("IA5String", "é"),
      "asn1: syntax error: IA5String contains invalid character",
    ],
    ["Latin-1 in a TeletexString", stringValue("TeletexString", "é"), ["é"]],
    ["Latin-1 in a UTF8String", element(12, [bytes("e9")]), "asn1: invalid UTF-8 string"],
    ["a BMPString with a zero at its end", stringValue("BMPString", "한글\0"), ["한글"]],
    ["half a character", element(30, [bytes("006100")]), "invalid BMPString"],
    ["a surrogate", element(30, [bytes("d83dde00")]), "invalid BMPString"],
    ["what is no character", element(30, [bytes("fdd0")]), "invalid BMPString"],
    ["a string in parts", element(0x2c, [stringValue("UTF8String", "a")]), []],
    ["a number", element(2, [bytes("05")]), []],
    ["a long number", element(2, [bytes("010000000000000000")]), "asn1: structure error: integer too large"],
    ["neither true nor false", element(1, [bytes("01")]), "asn1: syntax error: invalid boolean"],
    ["a time", element(23, [Buffer.from("260102030405Z")]), []],
    ["no time", element(23, [Buffer.from("261302030405Z")]), 'parsing time "261302030405Z": month out of range'],
    [
      "less of a time",
      element(24, [Buffer.from("2026")]),
      'parsing time "2026" as "20060102150405.999999999Z0700": cannot parse "" as "01"',
    ],
  ])("%s", (_what, value, found) => {
    expect(read([[attribute(O, value)]])).toEqual(found);
  });

  it.each<[what: string, type: Buffer, found: readonly string[] | string]>([
    ["with a leading zero", element(6, [bytes("5504800a")]), "asn1: syntax error: integer is not minimally encoded"],
    [
      "too large to be told from it",
      element(6, [bytes("55049080808a0a")]),
      "asn1: structure error: base 128 integer too large",
    ],
    ["cut off", element(6, [bytes("55048a")]), "asn1: syntax error: truncated base 128 integer"],
    ["empty", element(6, []), "asn1: syntax error: zero length OBJECT IDENTIFIER"],
    ["longer by one", oid(`${O}.1`), []],
  ])("an identifier of an organisation that is %s", (_what, type, found) => {
    expect(read([[attribute(type, stringValue("UTF8String", "a"))]])).toEqual(found);
  });

  it("attributes that stand together, apart and twice", () => {
    const of = (text: string): Buffer => attribute(O, stringValue("UTF8String", text));
    expect(
      read([[of("a"), of("b")], [], [attribute("2.5.4.3", stringValue("UTF8String", "x")), of("c")], [of("a")]]),
    ).toEqual(["a", "b", "c", "a"]);
  });

  it.each<[what: string, extensions: Buffer[], fault: string]>([
    ["a name that is no text", [names(context(2, Buffer.from("é")))], "x509: SAN dNSName is malformed"],
    ["an address of no length", [names(context(7, bytes("0a0000")))], "x509: cannot parse IP address of length 3"],
    [
      "a bad URI",
      [names(context(6, Buffer.from("http://a..b/")))],
      'x509: cannot parse URI "http://a..b/": invalid domain',
    ],
    ["names twice", [names(), names()], "x509: certificate request contains duplicate requested extensions"],
  ])("%s", (_what, extensions, fault) => {
    expect(read([], sequence([oid("1.2.840.113549.1.9.14"), set([sequence(extensions)])]))).toBe(fault);
  });
});

function names(...list: Buffer[]): Buffer {
  return sequence([oid("2.5.29.17"), element(4, [sequence(list)])]);
}
