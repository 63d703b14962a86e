/**
 * Checks a certificate's structure, with Go's error messages. Source: Go's crypto/x509 parseCertificate, on cryptobyte.
 */

import { resultOrError } from "../../../machinery/unless-throws.js";
import { DerError, DerReader } from "../../certificates/der.js";

/** DER tags. */
const SEQUENCE = 0x30;
const INTEGER = 0x02;
const VERSION = 0xa0;

/** A DER integer is negative if the top bit of its first byte is set. */
const isNegative = (integer: Buffer): boolean => (integer[0] ?? 0) > 0x7f;

/** Reads the next element's content. Throws a "malformed" error if its first byte is not `tagByte`. */
function readElement(reader: DerReader, tagByte: number, description: string): Buffer {
  try {
    const { encoded, content } = reader.readAny();
    if (encoded[0] === tagByte) return content;
  } catch (error) {
    if (!(error instanceof DerError)) throw error;
  }
  throw new DerError(`x509: malformed ${description}`);
}

function assertValidStructure(der: Buffer): void {
  const input = new DerReader(der);
  const outer = new DerReader(readElement(input, SEQUENCE, "certificate"));
  const content = readElement(outer, SEQUENCE, "tbs certificate");
  const toBeSigned = new DerReader(content);

  const hasVersion = content[0] === VERSION;
  if (hasVersion) {
    const versionWrapper = new DerReader(readElement(toBeSigned, VERSION, "version"));
    const version = readElement(versionWrapper, INTEGER, "version");
    if (isNegative(version)) throw new DerError("x509: malformed version");
    // Versions 1 to 3 are stored as 0 to 2.
    if (version.length !== 1 || version[0] > 2) throw new DerError("x509: invalid version");
  }

  const serial = readElement(toBeSigned, INTEGER, "serial number");
  if (isNegative(serial)) throw new DerError("x509: negative serial number");

  const innerAlgorithm = readElement(toBeSigned, SEQUENCE, "signature algorithm identifier");
  if (!innerAlgorithm.equals(readElement(outer, SEQUENCE, "algorithm identifier")))
    throw new DerError("x509: inner and outer signature algorithm identifiers don't match");

  // The third field is the subject, but Go's error message calls it "issuer" too.
  for (const fieldName of ["issuer", "validity", "issuer", "spki"]) readElement(toBeSigned, SEQUENCE, fieldName);
  if (!input.atEnd) throw new DerError("x509: trailing data");
}

/** Returns an error message if a certificate's outer structure is malformed. */
export function validateCertificateStructure(der: Buffer): string | undefined {
  const result = resultOrError(DerError, () => assertValidStructure(der));
  return result instanceof DerError ? result.message : undefined;
}
