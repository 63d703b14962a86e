/**
 * Rules that all workloads with a pod template share. Source: the strategies under pkg/registry/apps and
 * pkg/apis/apps/validation.
 */
import { type FieldError, forbidden, invalid, notSupported } from "../../../machinery/field.js";
import { isDNS1123Label } from "../../../machinery/names.js";
import { unlessThrows } from "../../../machinery/unless-throws.js";
import type { Kind } from "../../kind.js";
import { labelSelectorAsSelector, type Selector } from "../../labels.js";
import type { ApiObject } from "../../object.js";
import { containerCells } from "../../printing.js";
import type { Release } from "../../releases/types.js";
import type { DaemonSet, Deployment, ReplicaSet, StatefulSet } from "../../schema/api/apps.v1.js";
import type { Job } from "../../schema/api/batch.v1.js";
import type { PodTemplateSpec, ReplicationController } from "../../schema/api/core.v1.js";
import type { LabelSelector } from "../../schema/api/meta.v1.js";
import { keepStatus } from "../../status.js";
import { sortedMap } from "../../validation/equality.js";
import { FIELD_IS_IMMUTABLE } from "../../validation/metadata.js";
import { internalEqual, selectorsEqual, showSelector } from "../pod/internal.js";
import type { PodValidationOptions } from "../pod/options.js";
import { validatePodTemplateSpec } from "../pod/spec.js";
import { podValidationOptions } from "../pod/stored-exceptions.js";

/**
 * Returns the validation options for a pod template. `old` is the stored template on updates. Source:
 * GetValidationOptionsFromPodTemplate.
 */
export const templateValidationOptions = (release: Release, old?: PodTemplateSpec): PodValidationOptions =>
  podValidationOptions(release, false, old?.spec, old?.metadata);

/** Whether two templates are semantically equal: quantities compare by value, missing lists equal empty ones. */
export const templateEqual = (a: PodTemplateSpec | undefined, b: PodTemplateSpec | undefined): boolean =>
  internalEqual("PodTemplateSpec", a, b);

/** Returns the create and update hooks that workloads share. `status` is the initial status. */
export const workloadStrategy = <T extends TemplateOwner>(
  status: T["status"],
): Pick<Kind<T>, "prepareForCreate" | "prepareForUpdate"> => ({
  prepareForCreate(object) {
    object.metadata.generation = 1;
    object.status = { ...status };
  },
  prepareForUpdate(object, old) {
    keepStatus(object, old);
  },
});

/** Compiles a selector, or returns undefined if it is malformed. A missing selector matches nothing. */
export const compileSelector = (selector: LabelSelector | undefined): Selector | undefined =>
  unlessThrows(() => labelSelectorAsSelector(selector));

/** Rejects a change of the selector, which decides which pods belong to the workload. */
export const validateImmutableSelector = (object: TemplateOwner, old: TemplateOwner): FieldError[] =>
  selectorsEqual(object.spec?.selector, old.spec?.selector)
    ? []
    : [invalid("spec.selector", showSelector(object.spec?.selector), FIELD_IS_IMMUTABLE)];

/** Checks that `selector` matches the labels of the template at `path`. */
export function validateTemplateLabels(
  template: PodTemplateSpec | undefined,
  selector: Selector,
  path: string,
): FieldError[] {
  const labels = template?.metadata?.labels;
  if (selector.isEmpty || selector.matches(labels ?? {})) return [];
  return [invalid(`${path}.metadata.labels`, sortedMap(labels), "`selector` does not match template `labels`")];
}

/**
 * Checks that the template at `path` has restart policy Always and no deadline. `kind` names the workload in errors.
 */
export function validateLongRunningTemplate(
  template: PodTemplateSpec | undefined,
  kind: string,
  path: string,
): FieldError[] {
  const restart = template?.spec?.restartPolicy ?? "";
  const errors: FieldError[] = [];
  if (restart !== "Always") errors.push(notSupported(`${path}.spec.restartPolicy`, restart, ["Always"]));
  if (template?.spec?.activeDeadlineSeconds !== undefined)
    errors.push(forbidden(`${path}.spec.activeDeadlineSeconds`, `activeDeadlineSeconds in ${kind} is not Supported`));
  return errors;
}

/** Validates the pod template of a Deployment or ReplicaSet. Source: ValidatePodTemplateSpecForReplicaSet. */
export function validateReplicaTemplate(
  template: PodTemplateSpec,
  selector: Selector,
  path: string,
  options: PodValidationOptions,
): FieldError[] {
  return [
    ...validateTemplateLabels(template, selector, path),
    ...validatePodTemplateSpec(template, path, options),
    ...validateLongRunningTemplate(template, "ReplicaSet", path),
  ];
}

type ReplicaCounter = "replicas" | `${"ready" | "available" | "current" | "updated" | "fullyLabeled"}Replicas`;

/**
 * Checks that no counter in `fields` exceeds `status.replicas`, and that `availableReplicas` does not exceed
 * `readyReplicas`. `readyName` is how the error message refers to `readyReplicas`.
 */
export function validateReplicaCounters(
  status: Partial<Record<ReplicaCounter, number>>,
  fields: readonly ReplicaCounter[],
  readyName = "readyReplicas",
): FieldError[] {
  const getCount = (field: ReplicaCounter): number => Number(status[field] ?? 0);
  const errors = fields
    .filter((field) => getCount(field) > getCount("replicas"))
    .map((field) => invalid(`status.${field}`, getCount(field), "cannot be greater than status.replicas"));
  if (getCount("availableReplicas") > getCount("readyReplicas"))
    errors.push(
      invalid("status.availableReplicas", getCount("availableReplicas"), `cannot be greater than ${readyName}`),
    );
  return errors;
}

/** Checks that collisionCount does not decrease. It is an input to the hash in generated names. */
export function validateCollisionCount(
  status: { collisionCount?: number } | undefined,
  old: { collisionCount?: number } | undefined,
): FieldError[] {
  const next = status?.collisionCount;
  const before = old?.collisionCount;
  if (before === undefined) return [];
  const hasDecreased = next === undefined || next < before;
  return hasDecreased ? [invalid("status.collisionCount", next ?? 0, "cannot be decremented")] : [];
}

/**
 * Returns a workload's warnings. On create, it checks the template and the name, from which pod names are derived. On
 * update, it checks only the template, and only if the generation changed.
 */
export function workloadWarnings(
  object: ApiObject,
  old: ApiObject | undefined,
  getTemplateWarnings: () => string[],
): string[] {
  if (old) return object.metadata.generation === old.metadata.generation ? [] : getTemplateWarnings();
  const messages = isDNS1123Label(object.metadata.name ?? "");
  if (messages.length === 0) return getTemplateWarnings();
  const nameWarning =
    "metadata.name: this is used in Pod names and hostnames, which can result in surprising behavior; a DNS label is recommended";
  return [`${nameWarning}: [${messages.join(" ")}]`, ...getTemplateWarnings()];
}

/** Returns the names and images of a template's containers, for the wide table. */
export const templateCells = (object: TemplateOwner): [string, string] => containerCells(object.spec?.template?.spec);

/** The kinds that have a pod template in `spec.template`. */
export type TemplateOwner = StatefulSet | Deployment | DaemonSet | ReplicaSet | ReplicationController | Job;
