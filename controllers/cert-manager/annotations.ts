/** The annotations that describe a certificate: those of its Secret, and those that ask for one on an Ingress. */
import { parse } from "csv-parse/sync";
import { stringify } from "csv-stringify/sync";
import type { Certificate } from "../../api/kinds/certificates/certificate.js";
import { readSubject } from "../../api/kinds/certificates/subject.js";
import { addressName } from "../../api/kinds/networking/ipaddress/allocation.js";
import { formatDuration, parseDuration } from "../../api/kinds/time.js";
import { isRecord } from "../../api/machinery/exact.js";
import { ANNOTATION_PREFIX, type CertificateSpec } from "./types.js";

export type CertificateAnnotations = Readonly<Record<string, string>>;

/** A mistake in an Ingress or a Gateway that asks for certificates. */
export class ShimConfigError extends Error {}

/** The lists of `spec.subject`, with their attributes in a certificate. */
const SUBJECT_LISTS = {
  countries: "country",
  localities: "locality",
  organizationalUnits: "organizationalUnit",
  organizations: "organization",
  postalCodes: "postalCode",
  provinces: "province",
  streetAddresses: "streetAddress",
} as const;

const subjectAnnotation = (field: string): string => `subject-${field.toLowerCase()}`;
const toCsv = (values: readonly string[] = []): string => stringify([[...values]], { eof: false, quoted_match: /^\s/ });

/** The names in a certificate, as its Secret lists them. Four annotations are there even if they are empty. */
export function describeNames(spec: CertificateSpec, certificate: Certificate): CertificateAnnotations {
  const subject = readSubject(certificate.subject);
  const optional = [
    ...Object.entries(SUBJECT_LISTS).map(([field, attribute]) => [subjectAnnotation(field), toCsv(subject[attribute])]),
    ["subject-serialnumber", subject.serialNumber],
    ["email-sans", toCsv(spec.emailAddresses)],
  ];
  const entries = [
    ["common-name", subject.commonName],
    ["alt-names", toCsv(spec.dnsNames)],
    ["ip-sans", toCsv(spec.ipAddresses?.map(addressName))],
    ["uri-sans", toCsv(spec.uris)],
    ...optional.filter(([, value]) => value),
  ];
  return Object.fromEntries(entries.map(([name, value]) => [ANNOTATION_PREFIX + name, value]));
}

const splitNames = (text: string): string[] => (text ? text.split(",") : []);
const trimEach = (values: readonly string[]): string[] => values.map((value) => value.trim());
const toDuration = (text: string): string => formatDuration(parseDuration(text));

function fromCsv(text: string): string[] {
  const rows: string[][] = parse(text);
  if (rows.length !== 1) throw new Error("expected one line of comma-separated values");
  return rows[0];
}

function toInteger(text: string): number {
  if (!/^[-+]?\d{1,9}$/.test(text)) throw new Error(`${JSON.stringify(text)} is not a whole number`);
  return Number(text);
}

function toSecretTemplate(text: string): CertificateSpec["secretTemplate"] {
  const template: unknown = JSON.parse(text);
  const isField = ([name, map]: [string, unknown]): boolean =>
    (name === "labels" || name === "annotations") &&
    isRecord(map) &&
    Object.values(map).every((value) => typeof value === "string");
  if (!isRecord(template) || !Object.entries(template).every(isField))
    throw new Error("expected a JSON object with labels and annotations");
  if (Object.keys(template.annotations ?? {}).some((key) => key.startsWith(ANNOTATION_PREFIX)))
    throw new Error("secretTemplate must not have cert-manager.io/ annotations");
  return template;
}

/** Removes the fields that are unset or empty. */
export function compact<T extends object>(fields: T): Partial<T> {
  const isSet = (value: unknown): boolean =>
    typeof value === "object" ? Object.keys(value ?? {}).length > 0 : value !== undefined && value !== "";
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => isSet(value))) as Partial<T>;
}

/** Returns the fields that an Ingress or a Gateway sets for its Certificates. Throws for a malformed annotation. */
export function readRequestedSpec(annotations: CertificateAnnotations): CertificateSpec {
  const read = <T>(name: string, convert: (text: string) => T): T | undefined => {
    const key = ANNOTATION_PREFIX + name;
    try {
      return key in annotations ? convert(annotations[key]) : undefined;
    } catch (error) {
      throw new ShimConfigError(`invalid ingress annotation "${key}": ${(error as Error).message}`);
    }
  };
  const subjectLists = Object.keys(SUBJECT_LISTS).map((field) => [field, read(subjectAnnotation(field), fromCsv)]);
  return compact({
    commonName: read("common-name", String),
    dnsNames: read("alt-names", splitNames),
    duration: read("duration", toDuration),
    emailAddresses: read("email-sans", (text) => trimEach(text.split(","))),
    ipAddresses: read("ip-sans", (text) => trimEach(splitNames(text))),
    privateKey: compact({
      algorithm: read("private-key-algorithm", String),
      encoding: read("private-key-encoding", String),
      rotationPolicy: read("private-key-rotation-policy", String),
      size: read("private-key-size", toInteger),
    }),
    renewBefore: read("renew-before", toDuration),
    renewBeforePercentage: read("renew-before-percentage", toInteger),
    revisionHistoryLimit: read("revision-history-limit", toInteger),
    secretTemplate: read("secret-template", toSecretTemplate),
    subject: compact({ ...Object.fromEntries(subjectLists), serialNumber: read("subject-serialnumber", String) }),
    usages: read("usages", (text) => trimEach(text.split(","))),
  });
}
