/**
 * Prepares and validates updates to `pods/ephemeralcontainers` and `pods/resize`.
 *
 * Neither subresource sets `resetFields`, which would exclude the fields that it ignores from field ownership.
 * Upstream's strategies define such a filter, but its storage does not use it. A field manager therefore owns, and can
 * conflict on, every field that it sends. Source: pkg/registry/core/pod strategy.go, pkg/apis/core/validation.
 */

import { EMPTY_PATH, type FieldError, forbidden, quote } from "../../../machinery/field.js";
import type { PrepareContext, ViewSubresource } from "../../kind.js";
import type { Features, Release } from "../../releases/types.js";
import { quantityOf, type ResourceList } from "../../resource-list.js";
import type { Container, Pod, PodSpec, ResourceRequirements, Volume } from "../../schema/api/core.v1.js";
import { resetMetadataForStatus, VIEW_VERBS } from "../../status.js";
import { FieldReport } from "../../validation/field-report.js";
import { validateKubeObjectMetaUpdate } from "../../validation/metadata.js";
import { setOrDelete } from "../optional-fields.js";
import { MIRROR_POD_ANNOTATION, validatePodAnnotationsUpdate } from "./annotations.js";
import { RESIZABLE_RESOURCES } from "./containers.js";
import { defaultPodLevelResources } from "./defaults.js";
import { internalDiff, internalEqual } from "./internal.js";
import { podQOS } from "./resources.js";
import { podValidationOptions } from "./stored-exceptions.js";
import { validatePodAgain } from "./validate.js";
import { isSidecar, listContainersWithPaths } from "./visit.js";

export const ephemeralContainersView: ViewSubresource<Pod> = {
  name: "ephemeralcontainers",
  tableless: true,
  verbs: VIEW_VERBS,
  prepareForUpdate(object, old) {
    const ephemeralContainers = object.spec?.ephemeralContainers;
    object.spec = { ...old.spec, ephemeralContainers };
    if (ephemeralContainers === undefined) delete object.spec.ephemeralContainers;
    object.status = old.status;
    resetMetadataForStatus(object, old);
  },
  validateUpdate(pod, old, release) {
    const options = podValidationOptions(release, true, old.spec, old.metadata);
    if (MIRROR_POD_ANNOTATION in (old.metadata.annotations ?? {}))
      return [forbidden(EMPTY_PATH, "static pods do not support ephemeral containers")];
    const errors = [
      ...validateKubeObjectMetaUpdate(pod.metadata, old.metadata),
      ...validatePodAgain(pod, options),
      ...validatePodAnnotationsUpdate(
        pod.metadata.annotations,
        old.metadata.annotations,
        pod.spec,
        "metadata.annotations",
        options,
      ),
    ];
    for (const before of old.spec.ephemeralContainers ?? []) {
      const after = (pod.spec.ephemeralContainers ?? []).findLast((container) => container.name === before.name);
      const name = quote(before.name ?? "");
      if (!after)
        errors.push(
          forbidden("spec.ephemeralContainers", `existing ephemeral containers ${name} may not be removed\n`),
        );
      else if (!internalEqual("EphemeralContainer", before, after))
        errors.push(
          forbidden(
            "spec.ephemeralContainers",
            `existing ephemeral containers ${name} may not be changed\n${internalDiff("EphemeralContainer", before, after, release)}`,
          ),
        );
    }
    return release.features.ContainerNamesHeldByStatus ? [...errors, ...validateAddedNames(pod, old)] : errors;
  },
};

/** Rejects new ephemeral containers whose names still have a status. Duplicates within the spec have their own error. */
function validateAddedNames({ spec }: Pod, { spec: oldSpec, status = {} }: Pod): FieldError[] {
  const { initContainerStatuses = [], containerStatuses = [], ephemeralContainerStatuses = [] } = status;
  const held = new Set(
    [...initContainerStatuses, ...containerStatuses, ...ephemeralContainerStatuses].map(({ name }) => name),
  );
  for (const [container] of listContainersWithPaths(oldSpec, "")) held.delete(container.name);
  return (spec.ephemeralContainers ?? []).flatMap(({ name }, i) => {
    if (!held.has(name)) return [];
    const detail = `a status for container ${quote(name)} is still present; the name may not be reused until the previous container's status is removed`;
    return [forbidden(`spec.ephemeralContainers[${i}].name`, detail)];
  });
}

const RESIZABLE_LISTS = ["containers", "initContainers"] as const;
type ResizableList = (typeof RESIZABLE_LISTS)[number];

const hasSameLength = (list: ResizableList, spec: PodSpec, old: PodSpec): boolean =>
  (spec[list]?.length ?? 0) === (old[list]?.length ?? 0);

/** Returns the positions at which two lists of equal length have different names. */
const renamedPositions = (containers: readonly Container[] = [], old: readonly Container[] = []): number[] =>
  containers.flatMap(({ name }, i) => (name === old[i].name ? [] : i));

/** Applies the requested sizes to the stored containers. A list with other names is kept, for validation to reject. */
function resizeContainers(stored: Container[] = [], requested: Container[] = []): Container[] {
  if (renamedPositions(requested, stored).length > 0) return requested;
  return requested.map(({ resources = {}, resizePolicy }, i) => {
    const container = { ...stored[i], resources };
    setOrDelete(container, "resizePolicy", resizePolicy);
    return container;
  });
}

/** Discards everything but the new sizes from a request, unless it adds or removes containers. */
function prepareResize(object: Pod, old: Pod, { release: { features } }: PrepareContext): void {
  const requested = object.spec;
  if (RESIZABLE_LISTS.every((list) => hasSameLength(list, requested, old.spec))) {
    const spec = { ...old.spec, containers: resizeContainers(old.spec.containers, requested.containers) };
    spec.initContainers &&= resizeContainers(spec.initContainers, requested.initContainers);
    setOrDelete(spec, "resources", requested.resources);
    if (features.InPlacePodVerticalScalingMemoryBackedVolumes) setOrDelete(spec, "volumes", requested.volumes);
    object.spec = spec;
    object.status = old.status;
    resetMetadataForStatus(object, old);
  }
  if (!features.PodLevelResourcesFixDefaulting) return;
  if (old.spec.resources) object.spec.resources ??= old.spec.resources;
  defaultPodLevelResources(object.spec, features);
}

const forbidRestartingResize = (container: Container, path: string): FieldError[] =>
  (isSidecar(container) ? [] : (container.resizePolicy ?? []))
    .filter(({ restartPolicy }) => restartPolicy === "RestartContainer")
    .map(() =>
      forbidden(path, "non-sidecar init containers with a resize policy of RestartContainer cannot be resized"),
    );

const sizeLimitOf = (volume: Volume | undefined): string | undefined => volume?.emptyDir?.sizeLimit;

function validateSizeLimits(volumes: readonly Volume[], oldVolumes: readonly Volume[]): FieldError[] {
  if (volumes.length !== oldVolumes.length) return [];
  return volumes.flatMap(({ name, emptyDir }, i) => {
    const old = oldVolumes[i];
    if (name !== old.name || !emptyDir || !old.emptyDir || emptyDir.medium === "Memory") return [];
    if (internalEqual("?q", emptyDir.sizeLimit, sizeLimitOf(old))) return [];
    const path = `spec.volumes[${i}].emptyDir.sizeLimit`;
    return [forbidden(path, "sizeLimit is only mutable for memory-backed emptyDir volumes")];
  });
}

function validateVolumesOnlyResized(volumes: readonly Volume[], oldVolumes: readonly Volume[]): FieldError[] {
  if (volumes.length !== oldVolumes.length)
    return [forbidden("spec.volumes", "volumes may not be added or removed on resize")];
  return volumes.flatMap((volume, i) => {
    const path = `spec.volumes[${i}]`;
    const old = oldVolumes[i];
    if (volume.name !== old.name)
      return [forbidden(`${path}.name`, "volumes may not be renamed or reordered on resize")];
    const emptyDir = volume.emptyDir && { ...volume.emptyDir, sizeLimit: sizeLimitOf(old) };
    if (internalEqual("Volume", { ...volume, emptyDir }, old)) return [];
    return [forbidden(path, "only sizeLimit of memory-backed emptyDir volumes is mutable on resize")];
  });
}

const AMOUNT_LISTS = ["requests", "limits"] as const;

/** Reports each of `requests` and `limits` that has lost a resource. */
function forbidRemovals(
  next: PodSpec | Container,
  old: PodSpec | Container,
  subject: string,
  report: FieldReport,
): void {
  for (const list of AMOUNT_LISTS) {
    const isRemoved = (name: string): boolean => quantityOf(next.resources?.[list], name) === undefined;
    if (Object.keys(old.resources?.[list] ?? {}).some(isRemoved))
      report.forbidden(`resources.${list}`, `${subject} ${list} cannot be removed`);
  }
}

/** Returns the part of the resources that no resize may change. */
function fixedResources(resources: ResourceRequirements | undefined, withClaims: boolean): ResourceRequirements {
  const fixed = (amounts: ResourceList = {}): ResourceList =>
    Object.fromEntries(Object.entries(amounts).filter(([name]) => !RESIZABLE_RESOURCES.includes(name)));
  return {
    requests: fixed(resources?.requests),
    limits: fixed(resources?.limits),
    claims: withClaims ? resources?.claims : undefined,
  };
}

function checkPodLevelResize(spec: PodSpec, old: PodSpec, report: FieldReport): void {
  const hasAmounts = ({ resources }: PodSpec): boolean =>
    AMOUNT_LISTS.some((list) => Object.keys(resources?.[list] ?? {}).length > 0);
  if (!hasAmounts(spec) && !hasAmounts(old)) return;
  if (!spec.resources) {
    report.forbidden("resources", "pod-level resources cannot be removed");
    return;
  }
  forbidRemovals(spec, old, "pod-level resource", report);
  const [after, before] = [spec, old].map(({ resources }) => fixedResources(resources, old.resources !== undefined));
  if (!internalEqual("ResourceRequirements", after, before))
    report.forbidden("", "only cpu and memory resources are mutable at pod-level");
}

function validateSameContainers(list: ResizableList, spec: PodSpec, old: PodSpec): FieldError[] {
  if (!hasSameLength(list, spec, old))
    return [forbidden(`spec.${list}`, `${list} may not be added or removed on resize`)];
  return renamedPositions(spec[list], old[list]).map((i) =>
    forbidden(`spec.${list}[${i}].name`, `${list} may not be renamed or reordered on resize`),
  );
}

interface ContainerResize {
  readonly after: Container;
  readonly before: Container;
  readonly item: FieldReport;
  /** Whether more has changed than the amounts of CPU and memory. */
  readonly oversteps: boolean;
}

/** Checks the containers and volumes of two specs that have the same container names. */
function checkResizedParts(spec: PodSpec, old: PodSpec, features: Features, report: FieldReport): void {
  const [regular, init] = RESIZABLE_LISTS.map((list) =>
    (spec[list] ?? []).map((after, i): ContainerResize => {
      const before = (old[list] ?? [])[i];
      const oversteps = !internalEqual(
        "Container",
        { ...after, resources: fixedResources(after.resources, features.ResizeKeepsClaims) },
        { ...before, resources: fixedResources(before.resources, true) },
      );
      return { after, before, item: report.at(list, i), oversteps };
    }),
  );
  const isRevised = features.RevisedResizeValidation;

  for (const { after, before, item } of [...init, ...regular]) forbidRemovals(after, before, "resource", item);
  for (const { after, before, item } of init) {
    if (isRevised && !internalEqual("ResourceRequirements", after.resources, before.resources))
      report.add(forbidRestartingResize(after, item.path()));
  }
  report.add(validateSizeLimits(spec.volumes ?? [], old.volumes ?? []));
  if (isRevised && report.errors.length > 0) return;

  forbidOtherChanges(regular, init, isRevised, report);
  report.add(validateVolumesOnlyResized(spec.volumes ?? [], old.volumes ?? []));
}

function forbidOtherChanges(
  regular: ContainerResize[],
  init: ContainerResize[],
  isRevised: boolean,
  report: FieldReport,
): void {
  for (const { oversteps } of regular) {
    if (oversteps) report.forbidden("", "only cpu and memory resources are mutable");
  }
  for (const { after, before, item, oversteps } of init) {
    if (oversteps) item.forbidden("", "only cpu and memory resources for init or sidecar containers are mutable");
    if (!isRevised && !internalEqual("Container", after, before))
      report.add(forbidRestartingResize(after, item.path()));
  }
}

function validateResize(pod: Pod, old: Pod, release: Release): FieldError[] {
  if (MIRROR_POD_ANNOTATION in (old.metadata.annotations ?? {}))
    return [forbidden(EMPTY_PATH, "static pods cannot be resized")];
  if (old.spec.os?.name === "windows") return [forbidden(EMPTY_PATH, "windows pods cannot be resized")];

  const { features } = release;
  const report = new FieldReport("spec");
  report.add(validateKubeObjectMetaUpdate(pod.metadata, old.metadata));
  report.add(validatePodAgain(pod, podValidationOptions(release, true, old.spec, old.metadata)));
  if (podQOS(pod.spec, features) !== (old.status?.qosClass || podQOS(old.spec, features)))
    report.invalid("", pod.status?.qosClass ?? "", "Pod QOS Class may not change as a result of resizing");

  // A kubelet that can resize containers reports their resources.
  const running = old.status?.containerStatuses?.find(({ state }) => state?.running);
  if (!features.RevisedResizeValidation && running && !running.resources)
    report.forbidden("", "Pod running on node without support for resize");
  checkPodLevelResize(pod.spec, old.spec, report);

  const mismatches = RESIZABLE_LISTS.flatMap((list) => validateSameContainers(list, pod.spec, old.spec));
  if (mismatches.length > 0) report.add(mismatches);
  else checkResizedParts(pod.spec, old.spec, features, report);
  return report.errors;
}

export const resizeView: ViewSubresource<Pod> = {
  name: "resize",
  verbs: VIEW_VERBS,
  tableless: true,
  prepareForUpdate: prepareResize,
  validateUpdate: validateResize,
};
