/** Charges PersistentVolumeClaims to quotas. Source: pkg/quota/v1/evaluator/core/persistent_volume_claims.go. */

import { compareQuantity } from "../../../../machinery/quantity.js";
import type { ResourceList } from "../../../resource-list.js";
import type { PersistentVolumeClaim } from "../../../schema/api/core.v1.js";
import { roundUpAmount } from "../../pod/resources.js";
import { storageClassOf } from "../../storage.js";
import { objectCountName, type QuotaEvaluator, type ScopeRequirement, scopeSelects } from "./evaluator.js";

const CLAIMS = "persistentvolumeclaims";
const COUNT = objectCountName("", CLAIMS);
const STORAGE = "requests.storage";
/**
 * Separates the StorageClass from the resource in a quota name such as
 * `gold.storageclass.storage.k8s.io/requests.storage`.
 */
const CLASS_INFIX = ".storageclass.storage.k8s.io/";

/**
 * Returns the storage to charge, in whole bytes. This is the larger of the requested and the allocated storage, which
 * can differ during an expansion.
 */
function storageOf({ spec, status }: PersistentVolumeClaim): string | undefined {
  const requested: string | undefined = spec?.resources?.requests?.storage;
  if (requested === undefined) return undefined;
  const allocated: string | undefined = status?.allocatedResources?.storage;
  const larger = allocated !== undefined && compareQuantity(allocated, requested) > 0 ? allocated : requested;
  return roundUpAmount(larger, 0);
}

function usage(claim: PersistentVolumeClaim): ResourceList {
  const result: Record<string, string> = { [CLAIMS]: "1", [COUNT]: "1" };
  const storage = storageOf(claim);
  if (storage !== undefined) result[STORAGE] = storage;
  const storageClass = storageClassOf(claim);
  if (!storageClass) return result;
  result[storageClass + CLASS_INFIX + CLAIMS] = "1";
  if (storage !== undefined) result[storageClass + CLASS_INFIX + STORAGE] = storage;
  return result;
}

/** Returns the current, requested and target volume attributes classes of a claim. */
export const attributesClasses = ({ spec, status }: Pick<PersistentVolumeClaim, "spec" | "status">): string[] =>
  [
    spec?.volumeAttributesClassName,
    status?.currentVolumeAttributesClassName,
    status?.modifyVolumeStatus?.targetVolumeAttributesClassName,
  ].flatMap((name) => name || []);

function matchesScope(scope: ScopeRequirement, claim: PersistentVolumeClaim): boolean {
  if (scope.scopeName !== "VolumeAttributesClass") return false;
  const classes = attributesClasses(claim);
  return classes.length === 0 ? scopeSelects(scope, undefined) : classes.some((name) => scopeSelects(scope, name));
}

export const claimEvaluator: QuotaEvaluator<PersistentVolumeClaim> = {
  group: "",
  resource: CLAIMS,
  handles: ({ operation, subresource }) => subresource === "" || (subresource === "status" && operation === "UPDATE"),
  matchingResources: (names) =>
    names.filter(
      (name) =>
        name === COUNT ||
        [CLAIMS, STORAGE].some((resource) => name === resource || name.endsWith(CLASS_INFIX + resource)),
    ),
  matchesScope,
  usage,
};
