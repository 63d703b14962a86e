/** Decodes attribute values in distinguished names. Source: encoding/asn1 parseField on `any`. */
import {
  type DerElement,
  DerError,
  parseBitString,
  parseBoolean,
  parseInt64,
  parseOid,
  syntaxError,
  TAG,
} from "./der.js";
import { checkGeneralizedTime, checkUTCTime } from "./time.js";

const UNIVERSAL_CLASS = 0;

const latin1 = (content: Buffer): string => content.toString("latin1");

/** Creates a decoder for strings with a restricted character set. Go also accepts * and & in a PrintableString. */
const restrictedStringDecoder =
  (name: string, characters: RegExp) =>
  (content: Buffer): string => {
    const text = latin1(content);
    if (!characters.test(text)) throw syntaxError(`${name} contains invalid character`);
    return text;
  };

function decodeUtf8(content: Buffer): string {
  const text = content.toString("utf8");
  // Detect invalid UTF-8 by a round trip: decoding replaces invalid bytes, so they do not encode back to the same
  // content.
  if (!Buffer.from(text, "utf8").equals(content)) throw new DerError("asn1: invalid UTF-8 string");
  return text;
}

/**
 * Decodes a BMPString, which has two bytes per character. Rejects surrogates and noncharacters, and drops one trailing
 * NUL. Source: parseBMPString.
 */
function decodeBmpString(content: Buffer): string {
  const invalidError = new DerError("invalid BMPString");
  if (content.length % 2 !== 0) throw invalidError;
  const text = Buffer.from(content).swap16().toString("utf16le").replace(/\0$/, "");
  if (/[\ud800-\udfff\ufdd0-\ufdef\ufffe\uffff]/.test(text)) throw invalidError;
  return text;
}

const STRING_DECODERS: Readonly<Record<number, (content: Buffer) => string>> = {
  [TAG.utf8]: decodeUtf8,
  [TAG.numeric]: restrictedStringDecoder("NumericString", /^[0-9 ]*$/),
  [TAG.printable]: restrictedStringDecoder("PrintableString", /^[A-Za-z0-9 '()+,\-./:=?*&]*$/),
  // T.61 is decoded as Latin-1.
  [TAG.t61]: latin1,
  // biome-ignore lint/suspicious/noControlCharactersInRegex: an IA5String may contain any ASCII character
  [TAG.ia5]: restrictedStringDecoder("IA5String", /^[\x00-\x7f]*$/),
  [TAG.bmp]: decodeBmpString,
};
/** Validators for the non-string types. Their values are not used, but a malformed one is still an error. */
const NON_STRING_VALIDATORS: Readonly<Record<number, (content: Buffer) => unknown>> = {
  [TAG.boolean]: parseBoolean,
  [TAG.integer]: parseInt64,
  [TAG.bitString]: parseBitString,
  [TAG.oid]: parseOid,
  [TAG.utcTime]: (content) => checkUTCTime(latin1(content)),
  [TAG.generalizedTime]: (content) => checkGeneralizedTime(latin1(content)),
};

/**
 * Decodes a DER string. Returns undefined for non-strings and for types that Go does not support (UniversalString,
 * VisibleString, GeneralString).
 */
export function decodeDerString({ class: tagClass, isCompound, tag, content }: DerElement): string | undefined {
  // Only primitive elements of the universal class can be strings.
  if (tagClass !== UNIVERSAL_CLASS || isCompound) return undefined;
  NON_STRING_VALIDATORS[tag]?.(content);
  return STRING_DECODERS[tag]?.(content);
}
