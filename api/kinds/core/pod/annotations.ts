/**
 * Validates well-known pod annotations, most of which have been replaced by fields. Source: pkg/apis/core/validation.
 */
import { type FieldError, forbidden, invalid, quote } from "../../../machinery/field.js";
import type { AppArmorProfile, PodSpec, SeccompProfile, Toleration } from "../../schema/api/core.v1.js";
import { readGoStructs } from "../../validation/go-json-text.js";
import { DELETION_COST_ANNOTATION, isValidDeletionCost, type PodValidationOptions } from "./options.js";
import { validateLocalDescendingPath } from "./paths.js";
import { validateTolerations } from "./scheduling.js";
import { listContainersWithPaths } from "./visit.js";

export const MIRROR_POD_ANNOTATION = "kubernetes.io/config.mirror";
export const SECCOMP_POD_ANNOTATION = "seccomp.security.alpha.kubernetes.io/pod";
export const SECCOMP_CONTAINER_PREFIX = "container.seccomp.security.alpha.kubernetes.io/";
export const APPARMOR_PREFIX = "container.apparmor.security.beta.kubernetes.io/";
const TOLERATIONS = "scheduler.alpha.kubernetes.io/tolerations";

type PodAnnotations = Readonly<Record<string, string>> | undefined;

function validateSeccompValue(value: string, path: string): FieldError[] {
  if (["runtime/default", "docker/default", "unconfined"].includes(value)) return [];
  if (value.startsWith("localhost/")) return validateLocalDescendingPath(value.slice("localhost/".length), path);
  return [invalid(path, value, "must be a valid seccomp profile")];
}

/** The name and type in Go of each field, for decoding errors. */
const TOLERATION_FIELDS = {
  key: ["Key", "string"],
  operator: ["Operator", "core.TolerationOperator"],
  value: ["Value", "string"],
  effect: ["Effect", "core.TaintEffect"],
  tolerationSeconds: ["TolerationSeconds", "int64"],
} as const;

function validateTolerationsAnnotation(value: string, path: string, options: PodValidationOptions): FieldError[] {
  const tolerations = readGoStructs<Toleration>(value, "core.Toleration", TOLERATION_FIELDS);
  // A string is the message of a decoding error.
  if (typeof tolerations === "string") return [invalid(path, TOLERATIONS, tolerations)];
  return validateTolerations(tolerations, `${path}.${TOLERATIONS}`, options);
}

/** Validates the pod annotations at `path`. Source: ValidatePodSpecificAnnotations. */
export function validatePodAnnotations(
  annotations: PodAnnotations,
  spec: PodSpec,
  path: string,
  options: PodValidationOptions,
): FieldError[] {
  const podAnnotations = annotations ?? {};
  const errors: FieldError[] = [];
  if (MIRROR_POD_ANNOTATION in podAnnotations && !spec.nodeName)
    errors.push(
      invalid(
        `${path}[${MIRROR_POD_ANNOTATION}]`,
        podAnnotations[MIRROR_POD_ANNOTATION],
        "must set spec.nodeName if mirror pod annotation is set",
      ),
    );
  if (podAnnotations[TOLERATIONS])
    errors.push(...validateTolerationsAnnotation(podAnnotations[TOLERATIONS], path, options));
  if (!options.allowInvalidPodDeletionCost && !isValidDeletionCost(podAnnotations))
    errors.push(
      invalid(
        `${path}[${DELETION_COST_ANNOTATION}]`,
        podAnnotations[DELETION_COST_ANNOTATION],
        "must be a 32bit integer",
      ),
    );
  if (podAnnotations[SECCOMP_POD_ANNOTATION] !== undefined)
    errors.push(...validateSeccompValue(podAnnotations[SECCOMP_POD_ANNOTATION], `${path}.${SECCOMP_POD_ANNOTATION}`));
  for (const key of sortedKeysWithPrefix(podAnnotations, SECCOMP_CONTAINER_PREFIX))
    errors.push(...validateSeccompValue(podAnnotations[key], `${path}.${key}`));
  return [...errors, ...validateAppArmorAnnotations(podAnnotations, spec, path)];
}

const sortedKeysWithPrefix = (annotations: NonNullable<PodAnnotations>, prefix: string): string[] =>
  Object.keys(annotations)
    .filter((key) => key.startsWith(prefix))
    .sort();

/** Checks that each AppArmor annotation names an existing container and a valid profile. */
function validateAppArmorAnnotations(
  podAnnotations: NonNullable<PodAnnotations>,
  spec: PodSpec,
  path: string,
): FieldError[] {
  const keys = sortedKeysWithPrefix(podAnnotations, APPARMOR_PREFIX);
  if (keys.length === 0) return [];

  const errors: FieldError[] = [];
  const names = new Set(listContainersWithPaths(spec, "").map(([container]) => container.name));
  for (const key of keys) {
    const container = key.slice(APPARMOR_PREFIX.length);
    const profile = podAnnotations[key];
    if (!names.has(container)) errors.push(invalid(`${path}[${key}]`, container, "container not found"));
    if (!["", "runtime/default", "unconfined"].includes(profile) && !profile.startsWith("localhost/"))
      errors.push(invalid(`${path}[${key}]`, profile, `invalid AppArmor profile name: ${quote(profile)}`));
  }
  return errors;
}

/** Returns an error if the key is that of an AppArmor or mirror pod annotation, which cannot change. */
function forbidIfImmutable(key: string, change: "add" | "remove or update", path: string): FieldError[] {
  if (key.startsWith(APPARMOR_PREFIX)) return [forbidden(`${path}[${key}]`, `may not ${change} AppArmor annotations`)];
  if (key === MIRROR_POD_ANNOTATION) return [forbidden(`${path}[${key}]`, `may not ${change} mirror pod annotation`)];
  return [];
}

/** Validates the annotations of an updated pod. Source: ValidatePodSpecificAnnotationUpdates. */
export function validatePodAnnotationsUpdate(
  annotations: PodAnnotations,
  old: PodAnnotations,
  spec: PodSpec,
  path: string,
  options: PodValidationOptions,
): FieldError[] {
  const errors: FieldError[] = [];
  for (const key of Object.keys(old ?? {}).sort()) {
    if (annotations?.[key] !== old?.[key]) errors.push(...forbidIfImmutable(key, "remove or update", path));
  }
  for (const key of Object.keys(annotations ?? {}).sort()) {
    if (old && key in old) continue;
    errors.push(...forbidIfImmutable(key, "add", path));
  }
  return [...errors, ...validatePodAnnotations(annotations, spec, path, options)];
}

/** Checks that a seccomp or AppArmor annotation names the same profile as the corresponding field. */
function validateProfileMatch(
  annotation: string,
  field: SeccompProfile | AppArmorProfile,
  path: string,
  profileKind: "seccomp" | "apparmor",
): FieldError[] {
  const typeMismatch = [forbidden(`${path}.type`, `${profileKind} type in annotation and field must match`)];
  switch (field.type) {
    case "Unconfined":
      return annotation === "unconfined" ? [] : typeMismatch;
    case "RuntimeDefault":
      return annotation === "runtime/default" || (profileKind === "seccomp" && annotation === "docker/default")
        ? []
        : typeMismatch;
    case "Localhost":
      if (!annotation.startsWith("localhost/")) return typeMismatch;
      if (field.localhostProfile === undefined || annotation.slice("localhost/".length) !== field.localhostProfile)
        return [forbidden(`${path}.localhostProfile`, `${profileKind} profile in annotation and field must match`)];
      return [];
    default:
      return [];
  }
}

/** Checks that the seccomp annotations agree with the spec at `path`. Source: validateSeccompAnnotationsAndFields. */
export function validateSeccompMatch(annotations: PodAnnotations, spec: PodSpec, path: string): FieldError[] {
  const errors: FieldError[] = [];
  if (!annotations) return errors;
  const podAnnotation = annotations[SECCOMP_POD_ANNOTATION];
  if (spec.securityContext?.seccompProfile && podAnnotation !== undefined)
    errors.push(
      ...validateProfileMatch(
        podAnnotation,
        spec.securityContext.seccompProfile,
        `${path}.securityContext.seccompProfile`,
        "seccomp",
      ),
    );
  for (const [container, containerPath] of listContainersWithPaths(spec, path)) {
    const annotation = annotations[SECCOMP_CONTAINER_PREFIX + container.name];
    if (container.securityContext?.seccompProfile && annotation !== undefined)
      errors.push(
        ...validateProfileMatch(
          annotation,
          container.securityContext.seccompProfile,
          `${containerPath}.securityContext.seccompProfile`,
          "seccomp",
        ),
      );
  }
  return errors;
}

/**
 * Checks that each container's AppArmor annotation agrees with its own profile, or else the pod's. Source:
 * validateAppArmorAnnotationsAndFieldsMatchOnCreate.
 */
export function validateAppArmorMatch(annotations: PodAnnotations, spec: PodSpec, path: string): FieldError[] {
  if (!annotations || spec.os?.name === "windows") return [];
  const errors: FieldError[] = [];
  for (const [container, containerPath] of listContainersWithPaths(spec, path)) {
    const profile = container.securityContext?.appArmorProfile ?? spec.securityContext?.appArmorProfile;
    const annotation = annotations[APPARMOR_PREFIX + container.name];
    if (profile && annotation !== undefined)
      errors.push(
        ...validateProfileMatch(annotation, profile, `${containerPath}.securityContext.appArmorProfile`, "apparmor"),
      );
  }
  return errors;
}

/**
 * Converts an AppArmor annotation to a profile, or returns undefined if it names none. Source:
 * podutil.ApparmorFieldForAnnotation.
 */
export function appArmorFromAnnotation(annotation: string): AppArmorProfile | undefined {
  if (annotation === "unconfined") return { type: "Unconfined" };
  if (annotation === "runtime/default") return { type: "RuntimeDefault" };
  if (annotation.startsWith("localhost/") && annotation.length > "localhost/".length)
    return { type: "Localhost", localhostProfile: annotation.slice("localhost/".length) };
  return undefined;
}
