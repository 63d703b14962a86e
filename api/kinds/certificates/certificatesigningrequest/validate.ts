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
import { flagDuplicates } from "../../../machinery/lists.js";
import type {
  CertificateSigningRequest,
  CertificateSigningRequestCondition,
} from "../../schema/api/certificates.v1.js";
import { validateOneOf } from "../../validation/core.js";
import { isPresent, validateEach } from "../../validation/each.js";
import { validateKubeObjectMeta, validateKubeObjectMetaUpdate } from "../../validation/metadata.js";
import { validateSignerName } from "../../validation/signer-name.js";
import { DerReader } from "../der.js";
import { type PemBlock, pemBlocks } from "../pem.js";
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

function validateUsages(usages: readonly string[] | undefined, path: string): FieldError[] {
  if (!usages?.length) return [required(path)];
  const isRepeat = flagDuplicates(usages);
  return [
    ...validateEach(usages, path, (usage, at) => (USAGES.includes(usage) ? [] : [notSupported(at, usage, USAGES)])),
    ...validateEach(usages, path, (usage, at, i) => (isRepeat[i] ? [duplicate(at, printAsJson(usage))] : [])),
  ];
}

function validateConditionList(object: CertificateSigningRequest): FieldError[] {
  const earlier = new Set<string | undefined>();
  return validateEach(conditionsOf(object), CONDITIONS_PATH, ({ type = "", status }, at) => {
    const statuses = FINAL_CONDITION_TYPES.includes(type) ? ["True"] : ["False", "True", "Unknown"];
    const contradicts = earlier.has(OPPOSITE_CONDITION_TYPES.get(type));
    const isRepeat = earlier.has(type);
    earlier.add(type);
    return [
      ...(type ? [] : [required(`${at}.type`)]),
      ...validateOneOf(status, statuses, `${at}.status`),
      ...(contradicts ? [invalid(CONDITIONS_PATH, type, "Approved and Denied conditions are mutually exclusive")] : []),
      ...(isRepeat ? [duplicate(`${at}.type`, printAsJson(type))] : []),
    ];
  });
}

export function validateCertificateSigningRequest(object: CertificateSigningRequest): FieldError[] {
  const { request, usages, signerName, expirationSeconds } = object.spec ?? {};
  const requestFault = validateCSR(request);
  const isTooBrief = isPresent(expirationSeconds) && expirationSeconds < MIN_EXPIRATION_SECONDS;
  return [
    ...(requestFault === undefined ? [] : [invalid("spec.request", request, requestFault)]),
    ...validateUsages(usages, "spec.usages"),
    ...(signerName === LEGACY_SIGNER
      ? [invalid("spec.signerName", signerName, "the legacy signerName is not allowed via this API version")]
      : validateSignerName(signerName, "spec.signerName")),
    ...(isTooBrief
      ? [
          invalid(
            "spec.expirationSeconds",
            expirationSeconds,
            "may not specify a duration less than 600 seconds (10 minutes)",
          ),
        ]
      : []),
    ...validateConditionList(object),
  ];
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

/** Which protected CSR fields an update may change. This depends on the subresource. */
interface AllowedCsrChanges {
  /** Whether the Approved and Denied conditions may be added. */
  readonly canSetApproval?: boolean;
  /** Whether `status.certificate` may be set. */
  readonly canSetCertificate?: boolean;
}

function blockFault({ type, hasHeaders, bytes }: PemBlock): string | undefined {
  if (type !== "CERTIFICATE") return `only CERTIFICATE PEM blocks are allowed, found ${quote(type)}`;
  if (hasHeaders) return "no PEM block headers are permitted";
  if (bytes.length === 0) return "found CERTIFICATE PEM block containing 0 certificates";
  try {
    const reader = new DerReader(bytes);
    while (!reader.atEnd) new X509Certificate(reader.readAny().encoded);
    return undefined;
  } catch {
    return "x509: malformed certificate";
  }
}

function validateIssuedCertificate(data: string): FieldError[] {
  const blocks = pemBlocks(data);
  let fault = blocks.length === 0 ? "must contain at least one CERTIFICATE PEM block" : undefined;
  for (const block of blocks) fault ??= blockFault(block);
  return fault ? [invalid("status.certificate", "<certificate data>", fault)] : [];
}

/** Returns the types of which `a` has more conditions than `b`. */
function surplusTypes(types: readonly string[], a: CertificateSigningRequest, b: CertificateSigningRequest): string[] {
  const count = (object: CertificateSigningRequest, type: string): number =>
    conditionsOf(object).filter((condition) => condition.type === type).length;
  return types.filter((type) => count(a, type) > count(b, type));
}

export function validateCertificateSigningRequestUpdate(
  object: CertificateSigningRequest,
  old: CertificateSigningRequest,
  { canSetApproval, canSetCertificate }: AllowedCsrChanges,
): FieldError[] {
  const certificate = object.status?.certificate ?? "";
  const issued = old.status?.certificate ?? "";
  const isChanged = certificate !== issued;
  const removed = surplusTypes(FINAL_CONDITION_TYPES, old, object);
  const added = canSetApproval ? [] : surplusTypes(["Approved", "Denied"], object, old);
  const refuse = (path: string, action: string): FieldError => forbidden(path, `updates may not ${action}`);
  return [
    ...validateKubeObjectMeta(object.metadata, false, () => []),
    ...validateCertificateSigningRequest(object),
    ...(isChanged && certificate ? validateIssuedCertificate(certificate) : []),
    ...removed.map((type) => refuse(CONDITIONS_PATH, `remove a condition of type "${type}"`)),
    ...added.map((type) => refuse(CONDITIONS_PATH, `add a condition of type "${type}"`)),
    ...(isChanged && !canSetCertificate ? [refuse("status.certificate", "set certificate content")] : []),
    ...(isChanged && canSetCertificate && issued
      ? [refuse("status.certificate", "modify existing certificate content")]
      : []),
    ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
  ];
}
