/**
 * Validates the resource requests and limits of pods and containers, and computes a pod's quality-of-service class.
 * Source: pkg/apis/core/validation, helper, qos; component-helpers/resource.
 */

import { type FieldError, forbidden, invalid, notFound, notSupported, printAsJson } from "../../../machinery/field.js";
import { isDNS1123Label, isQualifiedName, NEGATIVE_VALUE_MESSAGE } from "../../../machinery/names.js";
import {
  addQuantity,
  canonicalQuantity,
  compareQuantity,
  formatQuantity,
  int64Value,
  isZeroQuantity,
  parseQuantity,
  type Quantity,
  scaledBigInt,
  signQuantity,
} from "../../../machinery/quantity.js";
import { DEFAULT_RELEASE } from "../../releases/index.js";
import { onlyWithFeature, withFeatureRevision } from "../../releases/revised-errors.js";
import { quantityOf, sortedQuantities } from "../../resource-list.js";
import type { PodSpec, ResourceClaim, ResourceRequirements } from "../../schema/api/core.v1.js";
import { errorsAt, type FieldReport } from "../../validation/field-report.js";
import type { PodValidationOptions } from "./options.js";
import { aggregateContainerResources } from "./requirements.js";

/** Quantities by resource name. */
type ResourceAmounts = Readonly<Record<string, string>>;

const HUGE_PAGES_PREFIX = "hugepages-";
/** The decimal exponent of thousandths. */
const MILLI_SCALE = -3;
/** Resources that count objects. */
const OBJECT_COUNT_RESOURCES = new Set([
  "pods",
  "resourcequotas",
  "services",
  "replicationcontrollers",
  "secrets",
  "configmaps",
  "persistentvolumeclaims",
  "services.nodeports",
  "services.loadbalancers",
]);
const STANDARD_RESOURCES = new Set([
  ...["cpu", "memory", "ephemeral-storage"].flatMap((name) => [name, `requests.${name}`, `limits.${name}`]),
  "storage",
  "requests.storage",
  ...OBJECT_COUNT_RESOURCES,
]);

export const isHugePageName = (name: string): boolean => name.startsWith(HUGE_PAGES_PREFIX);
/** Whether a resource name is unprefixed or in the kubernetes.io domain. */
export const isNativeResource = (name: string): boolean => !name.includes("/") || name.includes("kubernetes.io/");
/** Whether requests may be less than limits. */
export const isOvercommitAllowed = (name: string): boolean => isNativeResource(name) && !isHugePageName(name);
export const isExtendedResource = (name: string): boolean =>
  !isNativeResource(name) && !name.startsWith("requests.") && isQualifiedName(`requests.${name}`).length === 0;
const isStandardResource = (name: string): boolean =>
  STANDARD_RESOURCES.has(name) || isHugePageName(name) || name.startsWith("requests.hugepages-");
export const isCountedResource = (name: string): boolean => OBJECT_COUNT_RESOURCES.has(name);
const isIntegerResource = (name: string): boolean => isCountedResource(name) || isExtendedResource(name);
const isContainerResource = (name: string): boolean =>
  ["cpu", "memory", "ephemeral-storage"].includes(name) || isHugePageName(name);
export const isPodLevelResource = (name: string): boolean => ["cpu", "memory"].includes(name) || isHugePageName(name);

export const isNegativeAmount = (quantity: string): boolean => compareQuantity(String(quantity), "0") < 0;
const isPositive = (quantity: string): boolean => signQuantity(quantity) > 0;

/**
 * Rounds a quantity up to a multiple of 10^scale, away from zero; a value that needs no rounding keeps its text.
 * Source: Quantity.RoundUp.
 */
export function roundUpAmount(text: string, scale: number): string {
  const quantity = parseQuantity(text);
  return quantity.scale >= scale
    ? text
    : formatQuantity({ unscaled: scaledBigInt(quantity, scale), scale, format: quantity.format });
}

/** Rounds quantities up to thousandths, the stored precision, in place. Source: SetDefaults_ResourceList. */
export function roundUpQuantities(list: Record<string, string> | null | undefined): void {
  for (const [name, text] of Object.entries(list ?? {}))
    (list as Record<string, string>)[name] = roundUpAmount(String(text), MILLI_SCALE);
}

/**
 * Whether a quantity is a whole number. As upstream, the check uses thousandths in an int64, so a value such as
 * "9000Ti" overflows and fails. Source: Quantity.MilliValue.
 */
export function isWholeAmount(quantity: string): boolean {
  const text = String(quantity);
  // An integer of up to 15 digits cannot overflow.
  return /^-?\d{1,15}$/.test(text) || int64Value(text, MILLI_SCALE) % 1000n === 0n;
}

/** Like `isWholeAmount`, but without overflow. */
export const isExactInteger = (quantity: string): boolean =>
  compareQuantity(roundUpAmount(String(quantity), 0), String(quantity)) === 0;

/** Whether a quantity of huge pages is a multiple of the page size in the resource's name. */
export function isHugePageDivisible(name: string, quantity: string): boolean {
  try {
    const size = scaledBigInt(parseQuantity(name.slice(HUGE_PAGES_PREFIX.length)), 0);
    return size > 0n && scaledBigInt(parseQuantity(String(quantity)), 0) % size === 0n;
  } catch {
    return false;
  }
}

function resourceNameFormat(name: string): string[] {
  const messages = isQualifiedName(name);
  const isUnknown = messages.length === 0 && !name.includes("/") && !isStandardResource(name);
  return isUnknown ? ["must be a standard resource type or fully qualified"] : messages;
}

function containerResourceFormat(name: string): string[] {
  const messages = resourceNameFormat(name);
  if (!name.includes("/") && !isContainerResource(name))
    return [...messages, "must be a standard resource for containers"];
  if (isNativeResource(name) || isExtendedResource(name)) return messages;
  return [...messages, "doesn't follow extended resource name standard"];
}

export function validateResourceName(name: string, path: string): FieldError[] {
  return resourceNameFormat(name).map((text) => invalid(path, printAsJson(name), text));
}

export function validateContainerResourceName(name: string, path: string): FieldError[] {
  return containerResourceFormat(name).map((text) => invalid(path, printAsJson(name), text));
}

/**
 * Checks that a quantity is not negative, and is a whole number for countable resources. Source:
 * ValidateResourceQuantityValue.
 */
export function validateResourceQuantity(name: string, quantity: string, path: string): FieldError[] {
  const errors = isNegativeAmount(quantity) ? [invalid(path, canonicalQuantity(quantity), NEGATIVE_VALUE_MESSAGE)] : [];
  if (isIntegerResource(name) && !isWholeAmount(quantity)) errors.push(notAnInteger(quantity, path));
  return errors;
}

function notAnInteger(quantity: string, path: string): FieldError {
  const error = invalid(path, canonicalQuantity(quantity), "must be an integer");
  return isExactInteger(quantity) ? withFeatureRevision("ExactQuantityChecks", error, () => []) : error;
}

/** Rejects a negative amount of storage. Source: validateBasicResource. */
export function validateBasicResource(quantity: string, path: string): FieldError[] {
  const errorWith = (value: unknown): FieldError => invalid(path, value, "must be a valid resource quantity");
  const exactErrors = (): FieldError[] => (isNegativeAmount(quantity) ? [errorWith(canonicalQuantity(quantity))] : []);
  // Older versions check the value as an int64, which can overflow.
  const integer = int64Value(quantity, 0);
  if (integer < 0) return [withFeatureRevision("ExactQuantityChecks", errorWith(integer), exactErrors)];
  return onlyWithFeature("ExactQuantityChecks", exactErrors());
}

function unknownClaimError(name: string, podClaims: ReadonlySet<string>, path: string): FieldError {
  const claimList = podClaims.size === 0 ? " which is empty" : `: ${[...podClaims].sort().join(", ")}`;
  const error = notFound(path, name);
  return {
    ...error,
    message: `${error.message}: must be one of the names in pod.spec.resourceClaims${claimList}`,
  };
}

/** Checks that each entry names a claim of the pod, and overlaps with no earlier entry. */
function checkClaimUses(
  claims: readonly ResourceClaim[] | undefined,
  podClaims: ReadonlySet<string>,
  report: FieldReport,
): void {
  if (!claims) return;
  // The earlier entries as `name` or `name/request`, grouped by the text before their first slash.
  const groups = new Map<string, Set<string>>();
  report.each("claims", claims, ({ name, request }, item) => {
    if (!name) return item.required("");
    const [groupName] = name.split("/", 1);
    const earlier = groups.getOrInsertComputed(groupName, () => new Set());
    checkClaimOverlap(name, request, earlier, item);
    if (!podClaims.has(name)) item.add(unknownClaimError(name, podClaims, item.path()));
  });
}

/** Reports how one use of a claim overlaps with `earlier` ones, and adds it to them. */
function checkClaimOverlap(name: string, request: string | undefined, earlier: Set<string>, report: FieldReport): void {
  if (earlier.has(name)) {
    report.duplicate("", name);
  } else if (request) {
    const use = `${name}/${request}`;
    report.checkFormat("request", request, isDNS1123Label);
    if (earlier.has(use)) report.duplicate("", use);
    earlier.add(use);
  } else {
    // The whole claim overlaps with each of its requests.
    const prefix = `${name}/`;
    for (const use of earlier) {
      if (use.startsWith(prefix)) report.duplicate("", name);
    }
    earlier.add(name);
  }
}

function checkAgainstLimit(name: string, request: string, limit: string | undefined, report: FieldReport): void {
  const mayBeLess = isOvercommitAllowed(name);
  if (limit === undefined) {
    if (!mayBeLess) report.required("limits", "Limit must be set for non overcommitable resources");
    return;
  }
  const order = compareQuantity(request, limit);
  if (order === 0 || (order < 0 && mayBeLess)) return;
  const relation = mayBeLess ? "less than or equal to" : "equal to";
  report.invalid(
    "requests",
    canonicalQuantity(request),
    `must be ${relation} ${name} limit of ${canonicalQuantity(limit)}`,
  );
}

/** Checks the name and amount of one request or limit. */
function checkEntry(name: string, amount: string, level: "pod" | "container", report: FieldReport): void {
  if (level === "container") report.checkFormat("", name, containerResourceFormat, printAsJson);
  else if (report.checkFormat("", name, resourceNameFormat, printAsJson) && !isPodLevelResource(name))
    report.add(notSupported(report.path(), name, ["cpu", HUGE_PAGES_PREFIX, "memory"]));
  if (isIntegerResource(name) || isNegativeAmount(amount))
    report.add(validateResourceQuantity(name, amount, report.path()));
}

const AMOUNT_LISTS = ["limits", "requests"] as const;

function checkAmounts(
  resources: ResourceRequirements,
  level: "pod" | "container",
  allowPartialPages: boolean,
  report: FieldReport,
): void {
  const names: string[] = [];
  for (const list of AMOUNT_LISTS) {
    if (!resources[list]) continue;
    for (const [name, amount] of sortedQuantities(resources[list])) {
      names.push(name);
      const entry = report.at(list, name);
      checkEntry(name, amount, level, entry);
      if (list === "requests") checkAgainstLimit(name, amount, quantityOf(resources.limits, name), report);
      if (isHugePageName(name) && !allowPartialPages && !isHugePageDivisible(name, amount)) {
        const shown = canonicalQuantity(amount);
        entry.invalid("", shown, `${shown} is not positive integer multiple of ${name}`);
      }
    }
  }
  if (names.some(isHugePageName) && !names.includes("cpu") && !names.includes("memory"))
    report.forbidden("", "HugePages require cpu or memory");
}

export function checkContainerResources(
  resources: ResourceRequirements | undefined,
  podClaims: ReadonlySet<string>,
  container: FieldReport,
  options: PodValidationOptions,
): void {
  if (!resources) return;
  const report = container.at("resources");
  checkAmounts(resources, "container", options.allowIndivisibleHugePagesValues, report);
  checkClaimUses(resources.claims, podClaims, report);
}

/** Validates a pod's overhead, which follows the rules for a container's limits. */
export const validateOverhead = (
  overhead: ResourceAmounts | undefined,
  path: string,
  allowIndivisibleHugePages = false,
): FieldError[] => {
  if (!overhead) return [];
  return errorsAt(path, (report) => checkAmounts({ limits: overhead }, "container", allowIndivisibleHugePages, report));
};

/** Validates pod-level resources, and that the containers fit into them. */
export function validatePodResources(
  spec: PodSpec,
  podClaims: ReadonlySet<string>,
  specPath: string,
  options: PodValidationOptions,
): FieldError[] {
  const { resources } = spec;
  if (!resources) return [];
  const path = `${specPath}.resources`;
  if (spec.os?.name === "windows") return [forbidden(path, "may not be set for a windows pod")];
  return errorsAt(path, (report) => {
    if (resources.claims) report.forbidden("claims", "claims may not be set for Resources at pod-level");
    checkAmounts(resources, "pod", options.allowIndivisibleHugePagesValues, report);
    checkClaimUses(resources.claims, podClaims, report);

    report.add(validateContainerSums(spec, "requests", path));
    report.add(validateContainerSums(spec, "limits", path));
    report.add(validateLimitsWithinPod(spec, "containers", (i, name) => `${path}.containers[${i}][${name}].limits`));
    if (!options.allowInitContainerLimitsExceedingPodLimits) report.add(validateInitContainerLimits(spec, specPath));
  });
}

/**
 * Checks that the containers' total requests or limits do not exceed the pod's. Of the limits, only huge pages are
 * checked.
 */
function validateContainerSums(spec: PodSpec, list: "requests" | "limits", path: string): FieldError[] {
  const errors: FieldError[] = [];
  for (const [name, sum] of sortedQuantities(aggregateContainerResources(spec, list))) {
    if (list === "limits" && !isHugePageName(name)) continue;
    const podAmount = quantityOf(spec.resources?.[list] as ResourceAmounts, name);
    if (podAmount !== undefined && compareQuantity(sum, podAmount) > 0) {
      const message = `must be greater than or equal to aggregate container ${list} of ${canonicalQuantity(sum)}`;
      errors.push(invalid(`${path}.${list}[${name}]`, canonicalQuantity(podAmount), message));
    }
  }
  return errors;
}

export const validateInitContainerLimits = (spec: PodSpec, path: string): FieldError[] =>
  validateLimitsWithinPod(
    spec,
    "initContainers",
    (i, name) => `${path}.initContainers[${i}].resources.limits[${name}]`,
  );

function validateLimitsWithinPod(
  spec: PodSpec,
  list: "containers" | "initContainers",
  pathOf: (index: number, resource: string) => string,
): FieldError[] {
  const errors: FieldError[] = [];
  for (const [i, container] of (spec[list] ?? []).entries()) {
    for (const [name, limit] of sortedQuantities(container.resources?.limits as ResourceAmounts)) {
      const podAmount = quantityOf(spec.resources?.limits as ResourceAmounts, name);
      if (podAmount !== undefined && compareQuantity(limit, podAmount) > 0) {
        const message = `must be less than or equal to pod limits of ${canonicalQuantity(podAmount)}`;
        errors.push(invalid(pathOf(i, name), canonicalQuantity(limit), message));
      }
    }
  }
  return errors;
}

type QOSClass = "BestEffort" | "Burstable" | "Guaranteed";

/** Returns a pod's quality-of-service class. Source: pkg/apis/core/helper/qos ComputePodQOS. */
export function podQOS(spec: PodSpec, features = DEFAULT_RELEASE.features): QOSClass {
  if (!features.PerContainerQOS) return qosOfSums(spec);
  const { resources } = spec;
  const isPodLevel =
    resources &&
    (!features.PodLevelResourcesFixKubeletQOSClass ||
      Object.keys({ ...resources.requests, ...resources.limits }).some(isPodLevelResource));
  const consumers = isPodLevel ? [spec] : [...(spec.initContainers ?? []), ...(spec.containers ?? [])];
  const [firstClass = "BestEffort", ...otherClasses] = consumers.flatMap((consumer) =>
    ["cpu", "memory"].map((name) => qosOfResource(consumer.resources, name)),
  );
  // The pod is BestEffort or Guaranteed only if every CPU and memory setting has that class. Any mix is Burstable.
  return otherClasses.every((other) => other === firstClass) ? firstClass : "Burstable";
}

function qosOfResource(resources: ResourceRequirements | undefined, name: string): QOSClass {
  const request = resources?.requests?.[name] ?? "0";
  if (compareQuantity(request, resources?.limits?.[name] ?? "0") !== 0) return "Burstable";
  return isZeroQuantity(request) ? "BestEffort" : "Guaranteed";
}

/**
 * Computes the QoS class as older Kubernetes versions do, by comparing the pod's total requests with its total limits.
 */
function qosOfSums(spec: PodSpec): QOSClass {
  const consumers = spec.resources ? [spec] : [...(spec.containers ?? []), ...(spec.initContainers ?? [])];
  const positiveAmounts = (list: "requests" | "limits", name: string): string[] =>
    consumers.map(({ resources }) => String(resources?.[list]?.[name] ?? "0")).filter(isPositive);
  const classOf = (name: string): QOSClass => {
    const requests = positiveAmounts("requests", name);
    const limits = positiveAmounts("limits", name);
    if (requests.length === 0 && limits.length === 0) return "BestEffort";
    if (requests.length === 0 || limits.length < consumers.length) return "Burstable";
    return compareQuantity(sumOf(requests), sumOf(limits)) === 0 ? "Guaranteed" : "Burstable";
  };
  const cpuClass = classOf("cpu");
  return cpuClass === classOf("memory") ? cpuClass : "Burstable";
}

/** Adds up a list of quantities, which must not be empty. */
const sumOf = (amounts: readonly string[]): Quantity => amounts.map(parseQuantity).reduce(addQuantity);
