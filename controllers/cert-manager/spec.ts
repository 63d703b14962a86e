/** Checks the spec of a Certificate and applies its defaults. No webhook has validated it. */
import { writeAlternativeNames } from "../../api/kinds/certificates/names.js";
import { writeSubject } from "../../api/kinds/certificates/subject.js";
import { parseDuration } from "../../api/kinds/time.js";
import { validateAnnotations, validateLabels } from "../../api/kinds/validation/metadata.js";
import { tryParseAddress } from "../../api/machinery/addresses.js";
import { isDNS1123Subdomain } from "../../api/machinery/names.js";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { CURVES, type KeyParameters } from "./keys.js";
import {
  ANNOTATION_PREFIX,
  CERT_MANAGER_GROUP,
  type CertificateContents,
  type CertificateSpec,
  IssuanceProblem,
  notSimulated,
} from "./types.js";

/** The part of a spec whose change calls for a new certificate. */
export interface DesiredCertificate extends CertificateContents {
  readonly key: KeyParameters;
  readonly durationMs: number;
  readonly issuer: ReturnType<typeof issuerRefOf>;
}

const MIN_DURATION_MS = 3_600_000;
const MIN_RENEW_BEFORE_MS = 300_000;
const DEFAULT_DURATION = "2160h";
/** RFC 5322's addr-spec, without quotes, comments and a display name. */
const EMAIL_ADDRESS = /^[\w!#$%&'*+/=?^`{|}~.-]+@([\w!#$%&'*+/=?^`{|}~.-]+|\[[\da-fA-F:.]+\])$/;
const MISPLACED_DOT = /(^|[.@])\.|\.(@|$)/;
export const DEFAULT_USAGES = ["digital signature", "key encipherment"];

export const ISSUER_KINDS = ["Issuer", "ClusterIssuer"];

export const issuerRefOf = ({ issuerRef }: CertificateSpec = {}) => ({
  name: issuerRef?.name ?? "",
  kind: issuerRef?.kind || "Issuer",
  group: issuerRef?.group || CERT_MANAGER_GROUP,
});

/** Returns NaN for a malformed duration. */
function toMilliseconds(duration: string): number {
  return unlessThrows(() => parseDuration(duration)) ?? Number.NaN;
}

/** How long before its end a certificate with this lifetime is renewed. */
export function renewBeforeMs({ renewBefore, renewBeforePercentage }: CertificateSpec, lifetimeMs: number): number {
  if (renewBefore !== undefined) return toMilliseconds(renewBefore);
  return renewBeforePercentage === undefined ? lifetimeMs / 3 : (lifetimeMs * renewBeforePercentage) / 100;
}

function keyParameters({ privateKey }: CertificateSpec): KeyParameters {
  const algorithm = privateKey?.algorithm || "RSA";
  if (algorithm === "Ed25519") return { algorithm, size: 0 };
  return { algorithm, size: privateKey?.size || (algorithm === "RSA" ? 2048 : 256) };
}

function* unsimulatedFields(spec: CertificateSpec): Iterable<string> {
  if (Object.values(spec.keystores ?? {}).some(({ create }) => create)) yield "spec.keystores";
  if (spec.literalSubject) yield "spec.literalSubject";
  if (spec.otherNames?.length) yield "spec.otherNames";
  if (spec.nameConstraints) yield "spec.nameConstraints";
  if (spec.renewal?.windows?.length) yield "spec.renewal.windows";
}

function* nameErrors(spec: CertificateSpec): Iterable<string> {
  const { commonName = "", dnsNames = [], ipAddresses = [], uris = [], emailAddresses = [] } = spec;
  const names = [...dnsNames, ...ipAddresses, ...uris, ...emailAddresses];
  if (!commonName && names.length === 0)
    yield "spec needs one of commonName, dnsNames, ipAddresses, uris and emailAddresses";
  if (Buffer.byteLength(commonName) > 64) yield "spec.commonName may not be more than 64 bytes";
  for (const name of names) if (/\P{ASCII}/u.test(name)) yield `the name ${JSON.stringify(name)} is not ASCII`;
  for (const address of ipAddresses)
    if (!tryParseAddress(address)) yield `spec.ipAddresses: ${JSON.stringify(address)} is not an IP address`;
  for (const address of emailAddresses)
    if (!EMAIL_ADDRESS.test(address) || MISPLACED_DOT.test(address))
      yield `spec.emailAddresses: ${JSON.stringify(address)} is not a plain email address`;
}

function* secretErrors(spec: CertificateSpec): Iterable<string> {
  const { secretName = "", secretTemplate: { labels, annotations = {} } = {}, additionalOutputFormats = [] } = spec;
  if (!secretName) yield "spec.secretName must be set";
  for (const error of isDNS1123Subdomain(secretName)) yield `spec.secretName: ${error}`;
  for (const { field, message } of [
    ...validateLabels(labels, "labels"),
    ...validateAnnotations(annotations, "annotations"),
  ])
    yield `spec.secretTemplate.${field}: ${message}`;
  for (const key of Object.keys(annotations))
    if (key.startsWith(ANNOTATION_PREFIX) && key !== "cert-manager.io/allow-direct-injection")
      yield `spec.secretTemplate.annotations has ${key}, but cert-manager.io/* annotations are not allowed`;
  if (new Set(additionalOutputFormats.map(({ type }) => type)).size < additionalOutputFormats.length)
    yield "spec.additionalOutputFormats lists a type twice";
}

function* issuanceErrors(spec: CertificateSpec): Iterable<string> {
  const { name, kind, group } = issuerRefOf(spec);
  if (!name) yield "spec.issuerRef.name must be set";
  if (group === CERT_MANAGER_GROUP && !ISSUER_KINDS.includes(kind))
    yield "spec.issuerRef.kind must be Issuer or ClusterIssuer";
  if ((spec.revisionHistoryLimit ?? 1) < 1) yield "spec.revisionHistoryLimit must not be less than 1";
  if (spec.renewal && !spec.renewal.policy) yield "spec.renewal.policy must be set";
  // The webhook checks a keystore even if it is not to be created.
  for (const [format, { password, passwordSecretRef }] of Object.entries(spec.keystores ?? {}))
    if (password === "" || Boolean(password) === Boolean(passwordSecretRef?.name))
      yield `spec.keystores.${format} needs exactly one of password and passwordSecretRef`;
}

function* specErrors(spec: CertificateSpec, durationMs: number): Iterable<string> {
  yield* secretErrors(spec);
  yield* nameErrors(spec);
  yield* issuanceErrors(spec);
  const { algorithm, size } = keyParameters(spec);
  if (algorithm === "RSA" && (size < 2048 || size > 8192 || size % 8 !== 0))
    yield "spec.privateKey.size must be a multiple of 8 from 2048 to 8192 for RSA";
  if (algorithm === "ECDSA" && !CURVES[size]) yield "spec.privateKey.size must be 256, 384 or 521 for ECDSA";
  if (spec.signatureAlgorithm && !spec.signatureAlgorithm.includes(algorithm))
    yield `spec.signatureAlgorithm ${spec.signatureAlgorithm} does not fit a key of type ${algorithm}`;

  if (!(durationMs >= MIN_DURATION_MS)) yield "spec.duration must be at least 1h, in the units h, m and s";
  if (spec.renewBefore !== undefined && spec.renewBeforePercentage !== undefined)
    yield "spec.renewBefore and spec.renewBeforePercentage cannot both be set";
  const beforeMs = renewBeforeMs(spec, durationMs);
  const field = spec.renewBefore === undefined ? "renewBeforePercentage" : "renewBefore";
  // Times are whole seconds, so a smaller difference would make a new certificate due at once.
  if (!(beforeMs >= MIN_RENEW_BEFORE_MS && beforeMs <= durationMs - 1000))
    yield `spec.${field} must amount to at least 5m, and to less than the duration`;
  // The webhook applies its minimum to the other part of an explicit duration.
  if (spec.duration && spec.renewBeforePercentage && durationMs - beforeMs < MIN_RENEW_BEFORE_MS)
    yield "spec.renewBeforePercentage must leave at least 5m of the duration";
}

const encodeSubject = ({ subject = {}, commonName = "" }: CertificateSpec): Buffer =>
  writeSubject({
    commonName,
    country: subject.countries ?? [],
    province: subject.provinces ?? [],
    locality: subject.localities ?? [],
    streetAddress: subject.streetAddresses ?? [],
    postalCode: subject.postalCodes ?? [],
    organization: subject.organizations ?? [],
    organizationalUnit: subject.organizationalUnits ?? [],
    serialNumber: subject.serialNumber ?? "",
  });

export function resolveSpec(spec: CertificateSpec): DesiredCertificate | IssuanceProblem {
  const [field] = unsimulatedFields(spec);
  if (field) return notSimulated(field);
  const durationMs = toMilliseconds(spec.duration ?? DEFAULT_DURATION);
  const [error] = specErrors(spec, durationMs);
  if (error) return new IssuanceProblem("InvalidSpec", error);

  const { isCA = false } = spec;
  return {
    subject: encodeSubject(spec),
    alternativeNames: writeAlternativeNames({
      dns: spec.dnsNames ?? [],
      email: spec.emailAddresses ?? [],
      ip: (spec.ipAddresses ?? []).map((address) => Buffer.from(tryParseAddress(address) ?? [])),
      uri: spec.uris ?? [],
    }),
    usages: [...(spec.usages?.length ? spec.usages : DEFAULT_USAGES), ...(isCA ? ["cert sign"] : [])],
    isCA,
    digest: spec.signatureAlgorithm?.match(/SHA\d+/)?.[0].toLowerCase(),
    key: keyParameters(spec),
    durationMs,
    issuer: issuerRefOf(spec),
  };
}
