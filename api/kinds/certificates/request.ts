/**
 * Parses PKCS#10 certificate requests. Validation and signing share this parser, so they always see the same values.
 * Source: Go's crypto/x509 ParseCertificateRequest.
 */
import type { KeyObject } from "node:crypto";
import { resultOrError } from "../../machinery/unless-throws.js";
import { DerError, DerReader } from "./der.js";
import { readAlgorithm, readPublicKey } from "./key.js";
import { type AlternativeNames, readAlternativeNames } from "./names.js";
import { pemBlocks } from "./pem.js";
import { type SignedContent, verifySignature } from "./signature.js";
import { type CertificateSubject, readSubject } from "./subject.js";

/** Thrown for an invalid certificate request. The message matches Go's. */
export class CertificateRequestError extends Error {}

export interface CertificateRequest extends SignedContent {
  readonly subject: CertificateSubject;
  readonly alternativeNames: AlternativeNames;
  /** Absent for a key that cannot sign. */
  readonly key?: KeyObject;
}

/** A request whose signature was checked, so it has a key that can sign. */
type SignedRequest = CertificateRequest & { readonly key: KeyObject };

/**
 * Parses a certificate request from the first PEM block in the base64-encoded `data`. Throws CertificateRequestError
 * if it is invalid.
 */
export function parseCertificateRequest(data: string | undefined): CertificateRequest {
  const [block] = pemBlocks(data);
  if (block?.type !== "CERTIFICATE REQUEST")
    throw new CertificateRequestError("PEM block type must be CERTIFICATE REQUEST");
  try {
    return parse(block.bytes);
  } catch (error) {
    throw error instanceof DerError ? new CertificateRequestError(error.message) : error;
  }
}

/** Parses a request in DER. Returns undefined if it is malformed. */
export function tryParseDerRequest(der: Buffer): CertificateRequest | undefined {
  const request = resultOrError(DerError, () => parse(der));
  return request instanceof DerError ? undefined : request;
}

function parse(bytes: Buffer): CertificateRequest {
  const outer = new DerReader(bytes);
  const request = outer.sequence("certificateRequest").reader;
  const { reader: toBeSigned, encoded: signed } = request.sequence("tbsCertificateRequest");

  // Skip the version.
  toBeSigned.int64("int");
  const name = toBeSigned.readAny().encoded;
  const info = toBeSigned.sequence("publicKeyInfo").reader;
  const keyAlgorithm = readAlgorithm(info);
  const keyBits = info.bits();
  const attributes = toBeSigned
    .contextSpecific(0)
    .readRemaining()
    .map((attribute) => attribute.encoded);

  const algorithm = readAlgorithm(request);
  const signature = request.bits();
  if (!outer.atEnd) throw new DerError("asn1: syntax error: trailing data");

  // Parse the key only after the request's structure, so that errors occur in the same order as in Go.
  const key = readPublicKey(keyAlgorithm, keyBits);
  return {
    subject: readSubject(name),
    alternativeNames: readAlternativeNames(attributes),
    signedBytes: signed,
    signature,
    algorithm,
    ...(key ? { key } : {}),
  };
}

/** Throws CertificateRequestError unless the request is signed with its own key. */
export function checkSignature(request: CertificateRequest): asserts request is SignedRequest {
  const error = verifySignature(request, request.key, "sha1");
  if (error !== undefined) throw new CertificateRequestError(error);
}
