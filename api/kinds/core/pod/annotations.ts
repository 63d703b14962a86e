/**
 * Validates well-known pod annotations, most of which have been replaced by fields. Source: pkg/apis/core/validation.
 */

import { type FieldError, forbidden, quote } from "../../../machinery/field.js";
import type { AppArmorProfile, Container, PodSpec, SeccompProfile, Toleration } from "../../schema/api/core.v1.js";
import { FieldReport } from "../../validation/field-report.js";
import { readGoStructs } from "../../validation/go-json-text.js";
import { DELETION_COST_ANNOTATION, isValidDeletionCost, type PodValidationOptions } from "./options.js";
import { subPathFormat } from "./paths.js";
import { validateTolerations } from "./scheduling.js";
import { PROFILE_TYPES } from "./security.js";
import { listAllContainers, listContainersWithPaths } from "./visit.js";

export const MIRROR_POD_ANNOTATION = "kubernetes.io/config.mirror";
export const SECCOMP_POD_ANNOTATION = "seccomp.security.alpha.kubernetes.io/pod";
export const SECCOMP_CONTAINER_PREFIX = "container.seccomp.security.alpha.kubernetes.io/";
export const APPARMOR_PREFIX = "container.apparmor.security.beta.kubernetes.io/";
const TOLERATIONS = "scheduler.alpha.kubernetes.io/tolerations";

type PodAnnotations = Readonly<Record<string, string>> | undefined;

/** The name and type in Go of each field, for decoding errors. */
const TOLERATION_FIELDS = {
  key: ["Key", "string"],
  operator: ["Operator", "core.TolerationOperator"],
  value: ["Value", "string"],
  effect: ["Effect", "core.TaintEffect"],
  tolerationSeconds: ["TolerationSeconds", "int64"],
} as const;

const LOCALHOST = "localhost/";

/** A kind of profile that a pod can choose both in an annotation and in a field. */
interface AnnotatedProfileKind {
  readonly title: string;
  readonly field: "seccompProfile" | "appArmorProfile";
  /** The annotation values that mean RuntimeDefault. */
  readonly defaults: readonly string[];
}

const SECCOMP: AnnotatedProfileKind = {
  title: "seccomp",
  field: "seccompProfile",
  defaults: ["runtime/default", "docker/default"],
};
const APPARMOR: AnnotatedProfileKind = { title: "apparmor", field: "appArmorProfile", defaults: ["runtime/default"] };

/** Returns the field value that an annotation stands for, if any. */
function parseProfile(kind: AnnotatedProfileKind, annotation: string): AppArmorProfile | undefined {
  if (annotation.startsWith(LOCALHOST))
    return { type: "Localhost", localhostProfile: annotation.slice(LOCALHOST.length) };
  if (kind.defaults.includes(annotation)) return { type: "RuntimeDefault" };
  return annotation === "unconfined" ? { type: "Unconfined" } : undefined;
}

const keysWithPrefix = (annotations: PodAnnotations, prefix: string): string[] =>
  Object.keys(annotations ?? {})
    .filter((key) => key.startsWith(prefix))
    .sort();

function checkProfileAnnotations(annotations: NonNullable<PodAnnotations>, spec: PodSpec, report: FieldReport): void {
  for (const key of [SECCOMP_POD_ANNOTATION, ...keysWithPrefix(annotations, SECCOMP_CONTAINER_PREFIX)]) {
    const value = annotations[key];
    if (value === undefined) continue;
    const profile = parseProfile(SECCOMP, value);
    if (profile) report.checkFormat(key, profile.localhostProfile, subPathFormat);
    else report.invalid(key, value, "must be a valid seccomp profile");
  }

  const appArmorKeys = keysWithPrefix(annotations, APPARMOR_PREFIX);
  if (appArmorKeys.length === 0) return;
  const containerNames = new Set(listAllContainers(spec).map(({ name }) => name ?? ""));
  for (const key of appArmorKeys) {
    const entry = report.at("", key);
    const name = key.slice(APPARMOR_PREFIX.length);
    const value = annotations[key];
    if (!containerNames.has(name)) entry.invalid("", name, "container not found");
    if (value && !parseProfile(APPARMOR, value))
      entry.invalid("", value, `invalid AppArmor profile name: ${quote(value)}`);
  }
}

export function validatePodAnnotations(
  annotations: PodAnnotations,
  spec: PodSpec,
  path: string,
  options: PodValidationOptions,
): FieldError[] {
  if (!annotations) return [];
  const report = new FieldReport(path);
  const reject = (key: string, detail: string): void => report.at("", key).invalid("", annotations[key], detail);
  if (MIRROR_POD_ANNOTATION in annotations && !spec.nodeName)
    reject(MIRROR_POD_ANNOTATION, "must set spec.nodeName if mirror pod annotation is set");
  if (annotations[TOLERATIONS]) {
    const parsed = readGoStructs<Toleration>(annotations[TOLERATIONS], "core.Toleration", TOLERATION_FIELDS);
    if (typeof parsed === "string") report.invalid("", TOLERATIONS, parsed);
    else report.add(validateTolerations(parsed, report.path(TOLERATIONS), options));
  }
  if (!options.allowInvalidPodDeletionCost && !isValidDeletionCost(annotations))
    reject(DELETION_COST_ANNOTATION, "must be a 32bit integer");
  checkProfileAnnotations(annotations, spec, report);
  return report.errors;
}

/** Returns the sorted keys of the annotations that are fixed when a pod is created. */
function immutableKeys(annotations: PodAnnotations): string[] {
  if (!annotations) return [];
  const keys = keysWithPrefix(annotations, APPARMOR_PREFIX);
  return MIRROR_POD_ANNOTATION in annotations ? [...keys, MIRROR_POD_ANNOTATION] : keys;
}

export function validatePodAnnotationsUpdate(
  annotations: PodAnnotations,
  old: PodAnnotations,
  spec: PodSpec,
  path: string,
  options: PodValidationOptions,
): FieldError[] {
  const changed = immutableKeys(old).filter((key) => annotations?.[key] !== old?.[key]);
  const added = immutableKeys(annotations).filter((key) => old?.[key] === undefined);
  const forbid = (verb: string, key: string): FieldError => {
    const subject = key === MIRROR_POD_ANNOTATION ? "mirror pod annotation" : "AppArmor annotations";
    return forbidden(`${path}[${key}]`, `may not ${verb} ${subject}`);
  };
  return [
    ...changed.map((key) => forbid("remove or update", key)),
    ...added.map((key) => forbid("add", key)),
    ...validatePodAnnotations(annotations, spec, path, options),
  ];
}

/** Compares an annotation with the profile of the pod or container at `ownerPath`. */
function validateAgreement(
  kind: AnnotatedProfileKind,
  annotation: string | undefined,
  profile: SeccompProfile | AppArmorProfile | undefined,
  ownerPath: string,
): FieldError[] {
  if (annotation === undefined || !profile || !PROFILE_TYPES.includes(profile.type)) return [];
  const mismatch = (field: string, subject: string): FieldError[] => [
    forbidden(
      `${ownerPath}.securityContext.${kind.field}.${field}`,
      `${kind.title} ${subject} in annotation and field must match`,
    ),
  ];
  const annotated = parseProfile(kind, annotation);
  if (annotated?.type !== profile.type) return mismatch("type", "type");
  const namesDiffer = profile.type === "Localhost" && annotated.localhostProfile !== profile.localhostProfile;
  return namesDiffer ? mismatch("localhostProfile", "profile") : [];
}

/** Checks that seccomp annotations agree with the fields at the same level. */
export function validateSeccompMatch(annotations: PodAnnotations, spec: PodSpec, path: string): FieldError[] {
  if (!annotations) return [];
  const profileOf = (owner: PodSpec | Container): SeccompProfile | undefined => owner.securityContext?.seccompProfile;
  return [
    ...validateAgreement(SECCOMP, annotations[SECCOMP_POD_ANNOTATION], profileOf(spec), path),
    ...listContainersWithPaths(spec, path, profileOf).flatMap(([container, containerPath]) => {
      const annotation = annotations[SECCOMP_CONTAINER_PREFIX + (container.name ?? "")];
      return validateAgreement(SECCOMP, annotation, profileOf(container), containerPath);
    }),
  ];
}

/** Checks that AppArmor annotations agree with each container's own or inherited profile. */
export function validateAppArmorMatch(annotations: PodAnnotations, spec: PodSpec, path: string): FieldError[] {
  if (!annotations || spec.os?.name === "windows") return [];
  const profileOf = (container: Container): AppArmorProfile | undefined =>
    container.securityContext?.appArmorProfile ?? spec.securityContext?.appArmorProfile;
  return listContainersWithPaths(spec, path, profileOf).flatMap(([container, containerPath]) => {
    const annotation = annotations[APPARMOR_PREFIX + (container.name ?? "")];
    return validateAgreement(APPARMOR, annotation, profileOf(container), containerPath);
  });
}

/**
 * Converts an AppArmor annotation to a profile, or returns undefined if it names none. Source:
 * podutil.ApparmorFieldForAnnotation.
 */
export function appArmorFromAnnotation(annotation: string): AppArmorProfile | undefined {
  return annotation === LOCALHOST ? undefined : parseProfile(APPARMOR, annotation);
}
