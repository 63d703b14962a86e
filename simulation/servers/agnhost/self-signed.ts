/** Certificates that simulated programs make for themselves. */

import { generateKeyPairSync, type KeyObject, sign } from "node:crypto";
import { TAG } from "../../../api/kinds/certificates/der.js";
import {
  bitString,
  context,
  element,
  oid,
  sequence,
  set,
  TRUE,
  unsigned,
} from "../../../api/kinds/certificates/write.js";
import { tryParseAddress } from "../../../api/machinery/addresses.js";
import type { TlsIdentity } from "../../kernel/network/secure.js";

const ECDSA_WITH_SHA256 = sequence([oid("1.2.840.10045.4.3.2")]);
const ORGANIZATION = "2.5.4.10";
const ALTERNATIVE_NAMES = "2.5.29.17";
const BASIC_CONSTRAINTS = "2.5.29.19";
// The tags of a GeneralName (RFC 5280).
const DNS_NAME = 2;
const ADDRESS = 7;

// The tags of the optional fields of a TBSCertificate (RFC 5280).
const VERSION_TAG = 0;
const EXTENSIONS_TAG = 3;

const X509_V3 = 2;
const UTF8_STRING_TAG = 12;

const text = (tag: number, value: string): Buffer => element(tag, [Buffer.from(value)]);

interface CertifiedParty {
  readonly name: Buffer;
  readonly publicKey: KeyObject;
  readonly privateKey: KeyObject;
}

const createParty = (organization: string): CertifiedParty => ({
  name: sequence([set([sequence([oid(ORGANIZATION), text(UTF8_STRING_TAG, organization)])])]),
  ...generateKeyPairSync("ec", { namedCurve: "P-256" }),
});

function alternativeNames(hosts: readonly string[]): Buffer {
  const names = hosts.map((host) => {
    const address = tryParseAddress(host);
    return address ? context(ADDRESS, Buffer.from(address)) : context(DNS_NAME, Buffer.from(host));
  });
  return sequence([oid(ALTERNATIVE_NAMES), element(TAG.octetString, [sequence(names)])]);
}

/** Returns PEM. The dates are fixed, so that it is valid on the cluster's clock and on the machine's. */
function certify(subject: CertifiedParty, issuer: CertifiedParty, extension: Buffer): string {
  const serialNumber = unsigned(Buffer.from([subject === issuer ? 1 : 2]));
  const validity = sequence([text(TAG.utcTime, "700101000000Z"), text(TAG.generalizedTime, "20840129160000Z")]);

  const toBeSigned = sequence([
    context(VERSION_TAG, unsigned(Buffer.from([X509_V3])), /* compound */ true),
    serialNumber,
    ECDSA_WITH_SHA256,
    issuer.name,
    validity,
    subject.name,
    subject.publicKey.export({ format: "der", type: "spki" }),
    context(EXTENSIONS_TAG, sequence([extension]), /* compound */ true),
  ]);

  const der = sequence([toBeSigned, ECDSA_WITH_SHA256, bitString(sign("sha256", toBeSigned, issuer.privateKey))]);
  const lines = der.toString("base64").match(/.{1,64}/g) ?? [];
  return `-----BEGIN CERTIFICATE-----\n${lines.join("\n")}\n-----END CERTIFICATE-----\n`;
}

/** For localhost, like the certificate that agnhost contains. */
export function selfSignedIdentity(): TlsIdentity {
  const server = createParty("Acme Co");
  return {
    cert: certify(server, server, alternativeNames(["localhost", "example.com", "127.0.0.1"])),
    key: server.privateKey.export({ type: "pkcs8", format: "pem" }),
  };
}

/** A server's certificate and key, and the new CA that has signed it. */
export function identityWithOwnCa(hosts: readonly string[]): Record<"ca" | "cert" | "key", string> {
  const [authority, server] = [createParty("mockube certgen CA"), createParty("mockube certgen")];
  const isCa = sequence([oid(BASIC_CONSTRAINTS), TRUE, element(TAG.octetString, [sequence([TRUE])])]);
  return {
    ca: certify(authority, authority, isCa),
    cert: certify(server, authority, alternativeNames(hosts)),
    key: String(server.privateKey.export({ type: "sec1", format: "pem" })),
  };
}
