/** Alternative names of a certificate. Sources: crypto/x509 parseCSRExtensions, parseSANExtension, marshalSANs. */
import { quote } from "../../machinery/field.js";
import { parseURL } from "../../machinery/url.js";
import { type DerElement, DerError, DerReader, TAG, withErrorMessage } from "./der.js";
import { context, sequence } from "./write.js";

export interface AlternativeNames {
  readonly dns: readonly string[];
  readonly email: readonly string[];
  /** IP addresses, of 4 or 16 bytes each. */
  readonly ip: readonly Buffer[];
  readonly uri: readonly string[];
}

export const SUBJECT_ALT_NAME_OID = "2.5.29.17";
const EXTENSION_REQUEST = "1.2.840.113549.1.9.14";
/** The context-specific ASN.1 tag for each type of alternative name (X.509's GeneralName). */
export const TAGS = { email: 1, dns: 2, uri: 6, ip: 7 } as const;

/** Returns the value of a PKCS#10 attribute that requests extensions; other and malformed attributes are ignored. */
function readExtensionRequest(attribute: Buffer): Buffer | undefined {
  try {
    const reader = new DerReader(attribute).sequence("").reader;
    const type = reader.oid();
    const [first] = new DerReader(reader.expect(TAG.set, true, "").content).readRemaining();
    return type === EXTENSION_REQUEST ? first?.encoded : undefined;
  } catch (error) {
    if (error instanceof DerError) return undefined;
    throw error;
  }
}

function readRequestedExtension({ content }: DerElement): { readonly type: string; readonly value: Buffer } {
  const reader = new DerReader(content);
  const type = reader.oid();
  // Skip the extension's `critical` flag.
  reader.optionalBoolean();
  return { type, value: reader.octets() };
}

/** Extracts the subject alternative names from a CSR's attributes. Throws DerError. */
export function readAlternativeNames(attributes: readonly Buffer[]): AlternativeNames {
  const extensions = new Map<string, Buffer>();
  for (const attribute of attributes) {
    const requested = readExtensionRequest(attribute);
    if (!requested) continue;
    const elements = new DerReader(requested).sequence("").reader.readRemaining(TAG.sequence);
    for (const { type, value } of elements.map(readRequestedExtension)) {
      if (extensions.has(type)) throw new DerError("x509: certificate request contains duplicate requested extensions");
      extensions.set(type, value);
    }
  }
  return parseGeneralNames(extensions.get(SUBJECT_ALT_NAME_OID));
}

/** Parses the value of a subjectAltName extension, if there is one. Throws DerError. */
export function parseGeneralNames(value: Buffer | undefined): AlternativeNames {
  const result = { dns: [] as string[], email: [] as string[], ip: [] as Buffer[], uri: [] as string[] };
  if (!value) return result;
  const names = withErrorMessage(
    "x509: invalid subject alternative names",
    () => new DerReader(value).sequence("").reader,
  );
  while (!names.atEnd) {
    const name = withErrorMessage("x509: invalid subject alternative name", () => names.readAny());
    // Reject multi-byte tags, and skip all but primitive elements with a context-specific tag (class 2).
    if (name.tag >= 0x1f) throw new DerError("x509: invalid subject alternative name");
    if (name.class !== 2 || name.isCompound) continue;
    if (name.tag === TAGS.email) result.email.push(readAscii(name, "rfc822Name"));
    if (name.tag === TAGS.dns) result.dns.push(readAscii(name, "dNSName"));
    if (name.tag === TAGS.uri) result.uri.push(parseUri(readAscii(name, "uniformResourceIdentifier")));
    if (name.tag === TAGS.ip) result.ip.push(parseAddress(name.content));
  }
  return result;
}

function readAscii({ content }: DerElement, name: string): string {
  if (content.some((byte) => byte > 0x7f)) throw new DerError(`x509: SAN ${name} is malformed`);
  return content.toString("latin1");
}

function parseAddress(bytes: Buffer): Buffer {
  if (bytes.length !== 4 && bytes.length !== 16)
    throw new DerError(`x509: cannot parse IP address of length ${bytes.length}`);
  return bytes;
}

/** Matches "", or non-empty labels of visible ASCII characters, separated by dots. Source: domainNameValid. */
const DOMAIN = /^(?:[!-\-/-~]+(?:\.[!-\-/-~]+)*)?$/;

function parseUri(text: string): string {
  const url = parseURL(text);
  const parseError = (reason: string) => new DerError(`x509: cannot parse URI ${quote(text)}: ${reason}`);
  if ("error" in url) throw parseError(url.error);
  if (!DOMAIN.test(url.host)) throw parseError("invalid domain");
  // Go prints the scheme in lower case, which is how `url.scheme` has it.
  return url.scheme + text.slice(url.scheme.length);
}

const IPV4_MAPPED_PREFIX = Buffer.from("00000000000000000000ffff", "hex");

/**
 * Encodes the subjectAltName extension, or returns undefined if there are no names. IPv4 addresses always use 4 bytes.
 */
export function writeAlternativeNames({ dns, email, ip, uri }: AlternativeNames): Buffer | undefined {
  const encodeTextNames = (kind: "dns" | "email" | "uri", list: readonly string[]) =>
    list.map((name) => context(TAGS[kind], Buffer.from(name, "latin1")));
  const shortenIPv4 = (address: Buffer): Buffer =>
    address.length === 16 && address.subarray(0, 12).equals(IPV4_MAPPED_PREFIX) ? address.subarray(12) : address;
  const generalNames = [
    ...encodeTextNames("dns", dns),
    ...encodeTextNames("email", email),
    ...ip.map((address) => context(TAGS.ip, shortenIPv4(address))),
    ...encodeTextNames("uri", uri),
  ];
  return generalNames.length > 0 ? sequence(generalNames) : undefined;
}
