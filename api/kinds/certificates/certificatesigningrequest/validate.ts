/**
 * Validation of CertificateSigningRequests. Source: pkg/apis/certificates/validation. Upstream tolerates some errors
 * for objects of older API versions; mockube serves no such version, so it does not.
 */
import { X509Certificate } from "node:crypto";
import {
  duplicate,
  type FieldError,
  forbidden,
  invalid,
  notSupported,
  printAsJson,
  quote,
  required,
} from "../../../machinery/field.js";
import type {
  CertificateSigningRequest,
  CertificateSigningRequestCondition,
} from "../../schema/api/certificates.v1.js";
import { validateOneOf } from "../../validation/core.js";
import { validateKubeObjectMeta, validateKubeObjectMetaUpdate } from "../../validation/metadata.js";
import { validateSignerName } from "../../validation/signer-name.js";
import { DerReader } from "../der.js";
import { pemBlocks } from "../pem.js";
import { CertificateRequestError, checkSignature, parseCertificateRequest } from "../request.js";

/** The valid key usages, sorted as the error message lists them. */
const USAGES = [
  "any",
  "cert sign",
  "client auth",
  "code signing",
  "content commitment",
  "crl sign",
  "data encipherment",
  "decipher only",
  "digital signature",
  "email protection",
  "encipher only",
  "ipsec end system",
  "ipsec tunnel",
  "ipsec user",
  "key agreement",
  "key encipherment",
  "microsoft sgc",
  "netscape sgc",
  "ocsp signing",
  "s/mime",
  "server auth",
  "signing",
  "timestamping",
];
const LEGACY_SIGNER = "kubernetes.io/legacy-unknown";
const MIN_EXPIRATION_SECONDS = 600;
const CONDITIONS_PATH = "status.conditions";
/** The condition types whose status must be "True", and which cannot be removed once they are set. */
const FINAL_CONDITION_TYPES = ["Approved", "Denied", "Failed"];
const OPPOSITE_CONDITION_TYPES = new Map([
  ["Approved", "Denied"],
  ["Denied", "Approved"],
]);

const conditionsOf = (object: CertificateSigningRequest): readonly Partial<CertificateSigningRequestCondition>[] =>
  object.status?.conditions ?? [];
const countConditions = (object: CertificateSigningRequest, type: string): number =>
  conditionsOf(object).filter((condition) => condition.type === type).length;

function validateUsages(usages: readonly string[]): FieldError[] {
  if (usages.length === 0) return [required("spec.usages")];
  const errors: FieldError[] = [];
  for (const [i, usage] of usages.entries()) {
    if (!USAGES.includes(usage)) errors.push(notSupported(`spec.usages[${i}]`, usage, USAGES));
  }

  const seen = new Set<string>();
  for (const [i, usage] of usages.entries()) {
    if (seen.has(usage)) errors.push(duplicate(`spec.usages[${i}]`, printAsJson(usage)));
    seen.add(usage);
  }
  return errors;
}

export function validateCertificateSigningRequest(object: CertificateSigningRequest): FieldError[] {
  const { request, usages, signerName, expirationSeconds } = object.spec ?? {};
  const requestError = validateCSR(request);
  const errors = [
    ...(requestError ? [invalid("spec.request", request, requestError)] : []),
    ...validateUsages(usages ?? []),
  ];
  if (signerName === LEGACY_SIGNER)
    errors.push(invalid("spec.signerName", signerName, "the legacy signerName is not allowed via this API version"));
  else errors.push(...validateSignerName(signerName, "spec.signerName"));
  if (typeof expirationSeconds === "number" && expirationSeconds < MIN_EXPIRATION_SECONDS)
    errors.push(
      invalid(
        "spec.expirationSeconds",
        expirationSeconds,
        "may not specify a duration less than 600 seconds (10 minutes)",
      ),
    );
  return [...errors, ...validateConditions(conditionsOf(object))];
}

/** Returns an error message unless `request` is a certificate request with a valid signature. */
function validateCSR(request: string | undefined): string | undefined {
  try {
    checkSignature(parseCertificateRequest(request));
    return undefined;
  } catch (error) {
    if (error instanceof CertificateRequestError) return error.message;
    throw error;
  }
}

function validateConditions(conditions: readonly Partial<CertificateSigningRequestCondition>[]): FieldError[] {
  const errors: FieldError[] = [];
  const seen = new Set<string>();
  for (const [i, { type = "", status = "" }] of conditions.entries()) {
    const path = `${CONDITIONS_PATH}[${i}]`;
    if (type === "") errors.push(required(`${path}.type`));
    const allowed = FINAL_CONDITION_TYPES.includes(type) ? ["True"] : ["False", "True", "Unknown"];
    errors.push(...validateOneOf(status, allowed, `${path}.status`));

    const oppositeType = OPPOSITE_CONDITION_TYPES.get(type);
    if (oppositeType && seen.has(oppositeType))
      errors.push(invalid(CONDITIONS_PATH, type, "Approved and Denied conditions are mutually exclusive"));
    if (seen.has(type)) errors.push(duplicate(`${path}.type`, printAsJson(type)));
    seen.add(type);
  }
  return errors;
}

/**
 * Returns an error message if `status.certificate` is set to anything but valid PEM certificates. Source:
 * validateCertificate.
 */
function validateCertificate(certificate: string | undefined): string | undefined {
  if (!certificate) return undefined;
  const blocks = pemBlocks(certificate);
  for (const { type, hasHeaders, bytes } of blocks) {
    if (type !== "CERTIFICATE") return `only CERTIFICATE PEM blocks are allowed, found ${quote(type)}`;
    if (hasHeaders) return "no PEM block headers are permitted";
    try {
      const reader = new DerReader(bytes);
      if (reader.atEnd) return "found CERTIFICATE PEM block containing 0 certificates";
      // The constructor throws if a certificate is malformed.
      while (!reader.atEnd) new X509Certificate(reader.readAny().encoded);
    } catch {
      return "x509: malformed certificate";
    }
  }
  return blocks.length ? undefined : "must contain at least one CERTIFICATE PEM block";
}

/** Which protected CSR fields an update may change. This depends on the subresource. */
interface AllowedCsrChanges {
  /** Whether the Approved and Denied conditions may be added. */
  readonly canSetApproval?: boolean;
  /** Whether `status.certificate` may be set. */
  readonly canSetCertificate?: boolean;
}

function validateConditionsUpdate(
  object: CertificateSigningRequest,
  old: CertificateSigningRequest,
  allowed: AllowedCsrChanges,
): FieldError[] {
  const errors: FieldError[] = [];
  for (const type of FINAL_CONDITION_TYPES) {
    if (countConditions(object, type) < countConditions(old, type))
      errors.push(forbidden(CONDITIONS_PATH, `updates may not remove a condition of type "${type}"`));
  }
  if (allowed.canSetApproval) return errors;

  // Only the approval subresource may add these conditions. Edits to existing ones need no check, because
  // `preserveConditions` has already reverted them.
  for (const type of ["Approved", "Denied"]) {
    if (countConditions(object, type) > countConditions(old, type))
      errors.push(forbidden(CONDITIONS_PATH, `updates may not add a condition of type "${type}"`));
  }
  return errors;
}

export function validateCertificateSigningRequestUpdate(
  object: CertificateSigningRequest,
  old: CertificateSigningRequest,
  allowed: AllowedCsrChanges,
): FieldError[] {
  const errors = [
    ...validateKubeObjectMeta(object.metadata, false, () => []),
    ...validateCertificateSigningRequest(object),
  ];

  const certificate = object.status?.certificate ?? "";
  const oldCertificate = old.status?.certificate ?? "";
  // An unchanged certificate is not validated again.
  const error = certificate === oldCertificate ? undefined : validateCertificate(certificate);
  if (error) errors.push(invalid("status.certificate", "<certificate data>", error));

  errors.push(...validateConditionsUpdate(object, old, allowed));
  if (certificate !== oldCertificate) {
    if (!allowed.canSetCertificate)
      errors.push(forbidden("status.certificate", "updates may not set certificate content"));
    else if (oldCertificate !== "")
      errors.push(forbidden("status.certificate", "updates may not modify existing certificate content"));
  }
  return [...errors, ...validateKubeObjectMetaUpdate(object.metadata, old.metadata)];
}
