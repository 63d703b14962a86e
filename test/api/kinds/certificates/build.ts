/** Certificate requests with any subject, signed by a key that is made for the run. */
import { generateKeyPairSync, sign } from "node:crypto";
import { bitString, context, element, oid, sequence, set, unsigned } from "../../../../api/kinds/certificates/write.js";
import { pem } from "./samples.js";

const keys = generateKeyPairSync("ec", { namedCurve: "P-256" });
/** PEM of the key behind all requests. */
export const requestKey = keys.privateKey.export({ type: "pkcs8", format: "pem" }).toString();

/** DER of one attribute. */
export const attribute = (type: string | Buffer, value: Buffer): Buffer =>
  sequence([typeof type === "string" ? oid(type) : type, value]);

/**
 * A request as it stands in the API's objects; `rdns` are sets of attributes, `attributes` those of the request itself.
 */
export function requestFor(rdns: readonly (readonly Buffer[])[], attributes: Buffer = Buffer.alloc(0)): string {
  const key = keys.publicKey.export({ type: "spki", format: "der" });
  const tbs = sequence([unsigned(Buffer.from([0])), sequence(rdns.map(set)), key, context(0, attributes, true)]);
  return pem(sequence([tbs, sequence([oid("1.2.840.10045.4.3.2")]), bitString(sign("sha256", tbs, keys.privateKey))]));
}

const wide = (text: string): Buffer => Buffer.from(text, "utf16le").swap16();
const wider = (text: string): Buffer => Buffer.from([...text].flatMap((char) => [0, 0, 0, char.codePointAt(0) ?? 0]));
const narrow = (text: string): Buffer => Buffer.from(text, "latin1");

/** The string types of ASN.1: tag, how they are written, and whether Go's crypto/x509 reads them. */
export const STRING_TYPES = {
  UTF8String: [12, (text: string) => Buffer.from(text, "utf8"), true],
  NumericString: [18, narrow, true],
  PrintableString: [19, narrow, true],
  TeletexString: [20, narrow, true],
  VideotexString: [21, narrow, false],
  IA5String: [22, narrow, true],
  GraphicString: [25, narrow, false],
  VisibleString: [26, narrow, false],
  GeneralString: [27, narrow, false],
  UniversalString: [28, wider, false],
  BMPString: [30, wide, true],
} as const;
export type StringType = keyof typeof STRING_TYPES;

export function stringValue(type: StringType, text: string): Buffer {
  const [tag, write] = STRING_TYPES[type];
  return element(tag, [write(text)]);
}
