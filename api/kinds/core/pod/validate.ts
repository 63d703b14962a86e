/** Validation of creates and updates of pods. Source: pkg/apis/core/validation ValidatePodCreate, ValidatePodUpdate. */

import { type FieldError, forbidden } from "../../../machinery/field.js";
import { nameIsDNSSubdomain } from "../../../machinery/names.js";
import type { Release } from "../../releases/types.js";
import type { Pod, PodSpec } from "../../schema/api/core.v1.js";
import { memoizePerSchema } from "../../schema/schema.js";
import { validateKubeObjectMeta, validateKubeObjectMetaUpdate } from "../../validation/metadata.js";
import {
  validateAppArmorMatch,
  validatePodAnnotations,
  validatePodAnnotationsUpdate,
  validateSeccompMatch,
} from "./annotations.js";
import { validateImageSpaces } from "./containers.js";
import type { PodValidationOptions } from "./options.js";
import { validatePodSpec } from "./spec.js";
import { cacheBySpec } from "./spec-cache.js";
import { validatePodSpecChange } from "./spec-update.js";
import { podValidationOptions } from "./stored-exceptions.js";

/** Forbids projected service account tokens in a pod without a service account. */
function validateTokenProjections(spec: PodSpec): FieldError[] {
  if (spec.serviceAccountName) return [];
  const errors: FieldError[] = [];
  for (const [i, volume] of (spec.volumes ?? []).entries()) {
    for (const [j, source] of (volume.projected?.sources ?? []).entries()) {
      if (!source.serviceAccountToken) continue;
      const path = `spec.volumes[${i}].projected.sources[${j}].serviceAccountToken`;
      errors.push(forbidden(path, "must not be specified when serviceAccountName is not set"));
    }
  }
  return errors;
}

/** Validates everything except metadata, for creates and updates. */
function validatePodContent(pod: Pod, options: PodValidationOptions): FieldError[] {
  const { metadata: meta, spec } = pod;
  return [
    ...validatePodAnnotations(meta.annotations, spec, "metadata.annotations", options),
    ...validatePodSpec(spec, meta, "spec", options),
    ...validateTokenProjections(spec),
    ...(spec.containers ?? []).flatMap((container, i) => validateImageSpaces(container, `spec.containers[${i}]`)),
    ...(spec.initContainers ?? []).flatMap((container, i) =>
      validateImageSpaces(container, `spec.initContainers[${i}]`),
    ),
  ];
}

export const validatePod = (pod: Pod, release: Release): FieldError[] => getCachedChecks(release).create(pod, release);

function validateNewPod(pod: Pod, release: Release): FieldError[] {
  const spec = pod.spec;
  const errors = validatePodContent(pod, podValidationOptions(release, true));
  if (spec.ephemeralContainers?.length) errors.push(forbidden("spec.ephemeralContainers", "cannot be set on create"));
  if (spec.nodeName && spec.schedulingGates?.length)
    errors.push(forbidden("spec.nodeName", "cannot be set until all schedulingGates have been cleared"));
  const annotations = pod.metadata.annotations;
  return [
    ...errors,
    ...validateSeccompMatch(annotations, spec, "spec"),
    ...validateAppArmorMatch(annotations, spec, "spec"),
  ];
}

/**
 * Validates the whole pod during an update. As upstream, this checks the metadata a second time, so its errors appear
 * twice.
 */
export const validatePodAgain = (object: Pod, options: PodValidationOptions): FieldError[] => [
  ...validateKubeObjectMeta(object.metadata, true, nameIsDNSSubdomain, "metadata"),
  ...validatePodContent(object, options),
];

/**
 * Validates an update. The result can come from a cache if the spec is the same object as before, the metadata is
 * valid, and there are no annotations.
 */
export function validatePodUpdate(object: Pod, old: Pod, release: Release): FieldError[] {
  if (object.spec !== old.spec || old.metadata.annotations) return validateUpdateUncached(object, old, release);
  const metadataErrors = [
    ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
    ...validateKubeObjectMeta(object.metadata, true, nameIsDNSSubdomain, "metadata"),
  ];
  return metadataErrors.length > 0
    ? validateUpdateUncached(object, old, release)
    : getCachedChecks(release).unchangedSpec(object, old, release);
}

function validateUpdateUncached(pod: Pod, old: Pod, release: Release): FieldError[] {
  const options = podValidationOptions(release, true, old.spec, old.metadata);
  const { metadata, spec } = pod;
  return [
    ...validateKubeObjectMetaUpdate(metadata, old.metadata),
    ...validatePodAgain(pod, options),
    ...validatePodAnnotationsUpdate(
      metadata.annotations,
      old.metadata.annotations,
      spec,
      "metadata.annotations",
      options,
    ),
    ...validatePodSpecChange(spec, old.spec, options),
  ];
}

/**
 * Returns the cached validators of a release. Releases do not share caches, because a spec that is valid in one may be
 * invalid in another.
 */
const getCachedChecks = memoizePerSchema((_release: Release) => ({
  create: cacheBySpec(validateNewPod),
  // This is used only if the old and new spec are the same object. The validation options come from the old spec, so
  // the result can still be cached by spec.
  unchangedSpec: cacheBySpec(validateUpdateUncached),
}));
