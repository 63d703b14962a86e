/**
 * The subject of a certificate, as Go reads and writes it. Attributes that Go ignores are not written. Source:
 * crypto/x509/pkix Name.
 */
import { DerError, DerReader, TAG } from "./der.js";
import { decodeDerString } from "./value.js";
import { element, oid, sequence, set } from "./write.js";

/** Multi-valued attributes, in encoding order. Each is encoded as one set. */
const MULTI_VALUED = {
  country: "2.5.4.6",
  province: "2.5.4.8",
  locality: "2.5.4.7",
  streetAddress: "2.5.4.9",
  postalCode: "2.5.4.17",
  organization: "2.5.4.10",
  organizationalUnit: "2.5.4.11",
} as const;
/** Single-valued attributes. The last value wins, and empty values are omitted. */
const SINGLE_VALUED = { commonName: "2.5.4.3", serialNumber: "2.5.4.5" } as const;

type MultiValuedAttribute = keyof typeof MULTI_VALUED;
type SingleValuedAttribute = keyof typeof SINGLE_VALUED;
/**
 * The attributes of a certificate's subject. In a client certificate, the common name is the user's name and the
 * organizations are the user's groups.
 */
export type CertificateSubject = Readonly<Record<MultiValuedAttribute, readonly string[]>> &
  Readonly<Record<SingleValuedAttribute, string>>;

const entries = <K extends string>(attributes: Readonly<Record<K, string>>): readonly (readonly [K, string])[] =>
  Object.entries(attributes) as [K, string][];

/** The string values of an X.509 distinguished name, keyed by the attribute's OID. */
export type NameAttributes = ReadonlyMap<string, readonly string[]>;

/** Reads the subject of a request. Throws DerError. */
export function readSubject(name: Buffer): CertificateSubject {
  return subjectOf(readAttributes(name, "skip"));
}

/** Builds a subject from the attributes of a distinguished name. Source: FillFromRDNSequence. */
export function subjectOf(texts: NameAttributes): CertificateSubject {
  return Object.fromEntries([
    ...entries(MULTI_VALUED).map(([key, type]) => [key, texts.get(type) ?? []]),
    ...entries(SINGLE_VALUED).map(([key, type]) => [key, texts.get(type)?.at(-1) ?? ""]),
  ]);
}

/**
 * Parses the attributes of a distinguished name. CSRs skip non-string values, while certificates reject them. Throws
 * DerError. Sources: encoding/asn1 on RDNSequence, crypto/x509 parseName.
 */
export function readAttributes(name: Buffer, onOtherTypes: "skip" | "refuse"): NameAttributes {
  const texts = new Map<string, string[]>();
  // A name is a sequence of sets. Each member of a set is an attribute's OID followed by its value.
  for (const values of new DerReader(name).sequence("RDNSequence").reader.readRemaining(TAG.set)) {
    for (const { content } of new DerReader(values.content).readRemaining(TAG.sequence)) {
      const attribute = new DerReader(content);
      const type = attribute.oid();
      const text = decodeDerString(attribute.readAny());
      if (text === undefined) {
        if (onOtherTypes === "skip") continue;
        throw new DerError("x509: invalid RDNSequence: invalid attribute value: unsupported string type");
      }
      const list = texts.get(type);
      if (list) list.push(text);
      else texts.set(type, [text]);
    }
  }
  return texts;
}

/** Encodes text as a PrintableString if possible, or else as a UTF8String. Source: encoding/asn1 makeField. */
const textElement = (text: string): Buffer =>
  element(/^[A-Za-z0-9 '()+,\-./:=?]*$/.test(text) ? TAG.printable : TAG.utf8, [Buffer.from(text, "utf8")]);

const encodeAttribute = (type: string, values: readonly string[]): Buffer =>
  set(values.map((value) => sequence([oid(type), textElement(value)])));

/** Encodes a subject in DER, leaving out empty attributes. Source: ToRDNSequence. */
export function writeSubject(subject: CertificateSubject): Buffer {
  const attributes = [
    ...entries(MULTI_VALUED).map(([key, type]) => ({ type, values: subject[key] })),
    ...entries(SINGLE_VALUED).map(([key, type]) => ({ type, values: subject[key] === "" ? [] : [subject[key]] })),
  ];
  const presentAttributes = attributes.filter(({ values }) => values.length > 0);
  return sequence(presentAttributes.map(({ type, values }) => encodeAttribute(type, values)));
}
