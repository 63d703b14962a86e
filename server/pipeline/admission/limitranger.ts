/** The LimitRanger admission plugin. */
import { internalEqual } from "../../../api/kinds/core/pod/internal.js";
import { aggregateContainerResources } from "../../../api/kinds/core/pod/requirements.js";
import { isHugePageName } from "../../../api/kinds/core/pod/resources.js";
import type { Features } from "../../../api/kinds/releases/types.js";
import { quantityOf, type ResourceListLike, sortedQuantities } from "../../../api/kinds/resource-list.js";
import { LIMIT_RANGES, PERSISTENT_VOLUME_CLAIMS, PODS } from "../../../api/kinds/resources.js";
import type {
  Container,
  LimitRange,
  LimitRangeItem,
  PersistentVolumeClaim,
  Pod,
  PodSpec,
} from "../../../api/kinds/schema/api/core.v1.js";
import {
  canonicalQuantity,
  compareQuantity,
  isZeroQuantity,
  parseQuantity,
  quantityMilliValue,
  quantityValue,
} from "../../../api/machinery/quantity.js";
import type { AdmissionAttributes, AdmissionPlugin } from "../contracts/admission.js";
import type { DecisionServices } from "../contracts/types.js";
import { admissionForbidden } from "./errors.js";
import { lookupObjects } from "./lookup.js";
import { isWriteOf } from "./request.js";

const ANNOTATION = "kubernetes.io/limit-ranger";
const SIDES = ["request", "limit"] as const;
/** Quantities up to this value are compared as milli-values. Larger ones would overflow 64 bits. */
const MAX_MILLI = Number((1n << 63n) / 1000n);

/**
 * Applies the defaults of a namespace's LimitRanges to pods, and enforces their bounds on pods and claims. Source:
 * plugin/pkg/admission/limitranger.
 */
export const limitRanger: AdmissionPlugin = {
  name: "LimitRanger",
  operations: ["CREATE", "UPDATE"],
  admit(attributes, _ctx, services) {
    if (!isSubjectToLimits(attributes) || !isWriteOf(attributes, PODS, attributes.subresource)) return;
    const { object, oldObject } = attributes;
    for (const range of listLimitRanges(attributes, services)) setDefaults(object, itemsOf(range));
    if (!oldObject || !object.metadata.annotations || !services.kinds.release.features.RevisedLimitRanger) return;
    // The annotation describes the pod's creation, so a resize keeps it.
    const note = oldObject.metadata.annotations?.[ANNOTATION];
    if (note === undefined) delete object.metadata.annotations[ANNOTATION];
    else object.metadata.annotations[ANNOTATION] = note;
  },
  validate(attributes, _ctx, services) {
    if (!attributes.object || !isSubjectToLimits(attributes)) return;
    for (const range of listLimitRanges(attributes, services)) {
      const errors = [
        ...new Set(itemsOf(range).flatMap((item) => validateLimits(item, attributes, services.kinds.release.features))),
      ];
      if (errors.length === 0) continue;
      const text = errors.length === 1 ? errors[0] : `[${errors.join(", ")}]`;
      throw admissionForbidden(attributes, text);
    }
  },
};

/** Whether a LimitRange would neither refuse a new pod nor add defaults to it. */
export function admitsUnchanged(range: LimitRange, { spec }: Pod, features: Features): boolean {
  const defaulted: Pod = { metadata: {}, spec: structuredClone(spec) };
  setDefaults(defaulted, itemsOf(range));
  if (defaulted.metadata.annotations) return false;
  return itemsOf(range).every((item) => validatePodLimits(item, spec, undefined, features).length === 0);
}

export const admitsClaim = (range: LimitRange, claim: PersistentVolumeClaim): boolean =>
  itemsOf(range).every((item) => validateClaimLimits(item, claim).length === 0);

function validateLimits(item: LimitRangeItem, attributes: AdmissionAttributes, features: Features): string[] {
  const storedIfSkipped = <T>(old: T): T | undefined => (features.AdmissionSkipsUnchangedResources ? old : undefined);
  if (isWriteOf(attributes, PODS, attributes.subresource))
    return validatePodLimits(item, attributes.object.spec, storedIfSkipped(attributes.oldObject)?.spec, features);
  if (!isWriteOf(attributes, PERSISTENT_VOLUME_CLAIMS)) return [];
  return validateClaimLimits(item, attributes.object, storedIfSkipped(attributes.oldObject));
}

/** Limits apply to every write of a claim and to the creation and resize of a pod, unless the object is terminating. */
function isSubjectToLimits({ kind, operation, subresource, oldObject }: AdmissionAttributes): boolean {
  if (kind.group !== "" || oldObject?.metadata.deletionTimestamp) return false;
  if (kind.resource === "persistentvolumeclaims") return subresource === "";
  if (kind.resource !== "pods") return false;
  return operation === "CREATE" ? subresource === "" : subresource === "resize";
}

const listLimitRanges = (attributes: AdmissionAttributes, services: DecisionServices): LimitRange[] =>
  lookupObjects(services, LIMIT_RANGES, attributes.namespace);
const itemsOf = (range: LimitRange): LimitRangeItem[] => range.spec?.limits ?? [];

/** Sets missing requests and limits to their defaults, and records this in an annotation. */
function setDefaults(pod: Pod, items: readonly LimitRangeItem[]): void {
  const containerItems = items.filter(({ type }) => type === "Container");
  const defaults = {
    request: Object.fromEntries(containerItems.flatMap((item) => sortedQuantities(item.defaultRequest))),
    limit: Object.fromEntries(containerItems.flatMap((item) => sortedQuantities(item.default))),
  };
  const notes: string[] = [];
  for (const [i, container] of containersOf(pod.spec).entries()) {
    const role = i < (pod.spec.containers?.length ?? 0) ? "container" : "init container";
    for (const side of SIDES) {
      const given = container.resources?.[`${side}s`];
      const missing = sortedQuantities(defaults[side]).filter(([name]) => quantityOf(given, name) === undefined);
      if (missing.length === 0) continue;
      container.resources = { ...container.resources, [`${side}s`]: { ...given, ...Object.fromEntries(missing) } };
      notes.push(`${missing.map(([name]) => name).join(", ")} ${side} for ${role} ${container.name}`);
    }
  }
  if (notes.length > 0)
    pod.metadata.annotations = {
      ...pod.metadata.annotations,
      [ANNOTATION]: `LimitRanger plugin set: ${notes.join("; ")}`,
    };
}

type Requirements = Partial<Record<"requests" | "limits", ResourceListLike>>;

const containersOf = (spec: PodSpec | undefined): Container[] => [
  ...(spec?.containers ?? []),
  ...(spec?.initContainers ?? []),
];

/** Values that equal those in `old` are not checked. */
function validatePodLimits(
  item: LimitRangeItem,
  spec: PodSpec,
  old: PodSpec | undefined,
  features: Features,
): string[] {
  const check = ({ requests, limits }: Requirements, before: Requirements | undefined): string[] =>
    findViolations(item, features.RevisedLimitRanger ? POD_BOUNDS : POD_BOUNDS_WITH_FLOAT_RATIO, (name) => {
      if (before && isSameAmount(requests, before.requests, name) && isSameAmount(limits, before.limits, name))
        return undefined;
      return { request: canonicalAmount(requests, name), limit: canonicalAmount(limits, name) };
    });
  if (item.type === "Pod") return check(sumPodResources(spec, features), old && sumPodResources(old, features));
  if (item.type !== "Container") return [];
  const oldResources = new Map(containersOf(old).map(({ name, resources }) => [name, resources ?? {}]));
  return containersOf(spec).flatMap(({ name, resources }) => check(resources ?? {}, oldResources.get(name)));
}

function canonicalAmount(list: ResourceListLike, name: string): string | undefined {
  const amount = quantityOf(list, name);
  return amount === undefined ? undefined : canonicalQuantity(amount);
}

/** Sums a pod's resources without overhead. Pod-level values override the containers' sums. Source: podRequests. */
function sumPodResources(spec: PodSpec, features: Features): Requirements {
  const sum = (field: "requests" | "limits"): ResourceListLike => {
    const podLevel = Object.entries(spec.resources?.[field] ?? {}).filter(
      ([name]) => name === "cpu" || name === "memory" || (features.RevisedLimitRanger && isHugePageName(name)),
    );
    return { ...aggregateContainerResources(spec, field), ...Object.fromEntries(podLevel) };
  };
  return { requests: sum("requests"), limits: sum("limits") };
}

const isSameAmount = (list: ResourceListLike, old: ResourceListLike, name: string): boolean =>
  internalEqual("?q", quantityOf(list, name), quantityOf(old, name));

/** Only the requests of a claim are checked. */
function validateClaimLimits(
  item: LimitRangeItem,
  claim: PersistentVolumeClaim,
  old?: PersistentVolumeClaim,
): string[] {
  if (item.type !== "PersistentVolumeClaim") return [];
  const requests = claim.spec?.resources?.requests;
  return findViolations(item, CLAIM_BOUNDS, (name) => {
    const request = quantityOf(requests, name);
    const isUnchanged = old && request !== undefined && isSameAmount(requests, old.spec?.resources?.requests, name);
    return isUnchanged ? undefined : { request };
  });
}

/** What a pod, container or claim asks for of one resource. */
interface RequestAndLimit {
  readonly request?: string;
  readonly limit?: string;
}

/** One kind of bound in a LimitRange item. */
interface LimitBoundRule {
  readonly field: "min" | "max" | "maxLimitRequestRatio";
  title(resource: string): string;
  /** Returns the end of the message if the bound is violated. */
  objection(amounts: RequestAndLimit, bound: string): string | undefined;
}

/** A bound on each of `sides`, the first of which must be specified. */
const usageRule = (field: "min" | "max", sides: readonly (keyof RequestAndLimit)[]): LimitBoundRule => ({
  field,
  title: (resource) => `${field === "min" ? "minimum" : "maximum"} ${resource} usage`,
  objection(amounts, bound) {
    if (amounts[sides[0]] === undefined) return `.  No ${sides[0]} is specified`;
    const outwards = field === "min" ? -1 : 1;
    const outlier = sides.find((side) => compareQuantity(amounts[side] ?? bound, bound) * outwards > 0);
    return outlier && `, but ${outlier} is ${amounts[outlier]}`;
  },
});

const ratioRule = (exceeds: typeof exceedsRatioExactly): LimitBoundRule => ({
  field: "maxLimitRequestRatio",
  title: (resource) => `${resource} max limit to request ratio`,
  objection({ request = "0", limit = "0" }, bound) {
    const unset = SIDES.find((side) => isZeroQuantity(side === "request" ? request : limit));
    if (unset) return `, but no ${unset} is specified or ${unset} is 0`;
    if (!exceeds(limit, request, bound)) return undefined;
    return `, but provided ratio is ${floatRatio(limit, request, bound).toFixed(6)}`;
  },
});

const CLAIM_BOUNDS = [usageRule("min", ["request"]), usageRule("max", ["request"])];
const POD_USAGE_BOUNDS = [usageRule("min", ["request", "limit"]), usageRule("max", ["limit", "request"])];
const POD_BOUNDS = [...POD_USAGE_BOUNDS, ratioRule(exceedsRatioExactly)];
const POD_BOUNDS_WITH_FLOAT_RATIO = [...POD_USAGE_BOUNDS, ratioRule(exceedsFloatRatio)];

/** Checks one subject against an item. `amountsOf` returns undefined for a resource that is not to be checked. */
function findViolations(
  item: LimitRangeItem,
  rules: readonly LimitBoundRule[],
  amountsOf: (resource: string) => RequestAndLimit | undefined,
): string[] {
  return rules.flatMap((rule) =>
    sortedQuantities(item[rule.field]).flatMap(([resource, bound]) => {
      const amounts = amountsOf(resource);
      const objection = amounts && rule.objection(amounts, bound);
      return objection ? `${rule.title(resource)} per ${item.type} is ${canonicalQuantity(bound)}${objection}` : [];
    }),
  );
}

const fitsMilli = (quantity: string): boolean => quantityValue(quantity) <= MAX_MILLI;

function floatRatio(limit: string, request: string, bound: string): number {
  const toNumber = [limit, request, bound].every(fitsMilli) ? quantityMilliValue : quantityValue;
  return toNumber(limit) / toNumber(request);
}

function exceedsFloatRatio(limit: string, request: string, bound: string): boolean {
  const ratio = floatRatio(limit, request, bound);
  return fitsMilli(bound) ? ratio * 1000 > quantityMilliValue(bound) : ratio > quantityValue(bound);
}

function exceedsRatioExactly(limit: string, request: string, ratio: string): boolean {
  const [a, b] = [parseQuantity(request), parseQuantity(ratio)];
  return compareQuantity(limit, { unscaled: a.unscaled * b.unscaled, scale: a.scale + b.scale, format: a.format }) > 0;
}
