/** A self-signed certificate for localhost, like the one that agnhost contains. */
import { generateKeyPairSync, sign } from "node:crypto";
import { TAG } from "../../../api/kinds/certificates/der.js";
import { bitString, context, element, oid, sequence, set, unsigned } from "../../../api/kinds/certificates/write.js";
import type { TlsIdentity } from "../../kernel/secure.js";

const ECDSA_WITH_SHA256 = sequence([oid("1.2.840.10045.4.3.2")]);
const ORGANIZATION = "2.5.4.10";
const ALTERNATIVE_NAMES = "2.5.29.17";
// The tags of a GeneralName (RFC 5280).
const DNS_NAME = 2;
const ADDRESS = 7;

// The tags of the optional fields of a TBSCertificate (RFC 5280).
const VERSION_TAG = 0;
const EXTENSIONS_TAG = 3;

const X509_V3 = 2;
const UTF8_STRING_TAG = 12;

const text = (tag: number, value: string): Buffer => element(tag, [Buffer.from(value)]);

export function selfSignedIdentity(): TlsIdentity {
  const { publicKey, privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const name = sequence([set([sequence([oid(ORGANIZATION), text(UTF8_STRING_TAG, "Acme Co")])])]);
  const alternativeNames = sequence([
    ...["localhost", "example.com"].map((name) => context(DNS_NAME, Buffer.from(name))),
    context(ADDRESS, Buffer.from([127, 0, 0, 1])),
  ]);
  const extensions = sequence([sequence([oid(ALTERNATIVE_NAMES), element(TAG.octetString, [alternativeNames])])]);
  const serialNumber = unsigned(Buffer.from([1]));
  const validity = sequence([text(TAG.utcTime, "700101000000Z"), text(TAG.generalizedTime, "20840129160000Z")]);

  const toBeSigned = sequence([
    context(VERSION_TAG, unsigned(Buffer.from([X509_V3])), /* compound */ true),
    serialNumber,
    ECDSA_WITH_SHA256,
    name, // issuer
    validity,
    name, // subject
    publicKey.export({ format: "der", type: "spki" }),
    context(EXTENSIONS_TAG, extensions, /* compound */ true),
  ]);

  const der = sequence([toBeSigned, ECDSA_WITH_SHA256, bitString(sign("sha256", toBeSigned, privateKey))]);
  const lines = der.toString("base64").match(/.{1,64}/g) ?? [];
  return {
    cert: `-----BEGIN CERTIFICATE-----\n${lines.join("\n")}\n-----END CERTIFICATE-----\n`,
    key: privateKey.export({ type: "pkcs8", format: "pem" }),
  };
}
