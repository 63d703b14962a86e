/** Validates Nodes and their updates. Source: pkg/apis/core/validation ValidateNode, ValidateNodeUpdate. */

import { compareValues } from "../../../machinery/compare.js";
import { duplicate, type FieldError, forbidden, internal, invalid, quote } from "../../../machinery/field.js";
import { isIPv6String, isValidCIDRForLegacyField, parseCIDRSloppy } from "../../../machinery/ip.js";
import { flagDuplicates } from "../../../machinery/lists.js";
import { byteLength, isQualifiedName, nameIsDNSSubdomain } from "../../../machinery/names.js";
import { reworded, withFeatureRevision } from "../../releases/revised-errors.js";
import { sortedQuantities } from "../../resource-list.js";
import type { Node, Taint } from "../../schema/api/core.v1.js";
import { errorsOfItems, withErrorDetail } from "../../validation/field-report.js";
import { validateKubeObjectMeta, validateKubeObjectMetaUpdate } from "../../validation/metadata.js";
import { showInternal } from "../pod/internal.js";
import { validateResourceQuantity } from "../pod/resources.js";
import { TAINT_EFFECTS, taintValueFormat } from "../pod/scheduling.js";
import { validateNodeAnnotations } from "./annotations.js";

const FEATURE = /^[A-Z][a-zA-Z0-9]*(\/[a-zA-Z][a-zA-Z0-9]*)*$/;

/** Validates a list of taints. Upstream reports those in the spec under `metadata`. */
function validateTaints(taints: readonly Taint[], listPath = "metadata.taints"): FieldError[] {
  const isRepeated = flagDuplicates(taints.map(({ key = "", effect = "" }) => JSON.stringify([key, effect])));
  return errorsOfItems(listPath, taints, (taint, report, i) => {
    report.checkFormat("key", taint.key ?? "", isQualifiedName);
    report.checkFormat("value", taint.value, taintValueFormat);
    report.checkRequiredEnum("effect", taint.effect, TAINT_EFFECTS);
    if (!isRepeated[i]) return;
    const error = duplicate(report.path(), showInternal("Taint", taint));
    report.add(withErrorDetail(error, "taints must be unique by key and effect pair"));
  });
}

function validateAmounts(object: Node): FieldError[] {
  return (["capacity", "allocatable"] as const).flatMap((list) =>
    sortedQuantities(object.status?.[list]).flatMap(([name, quantity]) =>
      validateResourceQuantity(name, quantity, `status.${list}.${name}`),
    ),
  );
}

function featureNameProblem(name: string): string | undefined {
  if (byteLength(name) > 253) return "must be no more than 253 characters";
  if (FEATURE.test(name)) return undefined;
  return "must start with an UpperCamelCase segment, with subsequent segments separated by '/' (e.g., MyFeature or MyFeature/mySubFeature), and contain only alphanumeric characters and slashes";
}

function validateDeclaredFeatures(features: readonly string[]): FieldError[] {
  return errorsOfItems("status.declaredFeatures", features, (name, report, i) => {
    const order = i === 0 ? 1 : compareValues(name, features[i - 1]);
    if (order === 0) report.duplicate("", name);
    if (order < 0) report.invalid("", name, "list must be sorted alphabetically");
    const problem = featureNameProblem(name);
    if (problem) report.invalid("", name, `invalid feature name ${quote(name)}: ${problem}`);
  });
}

const podCIDRsOf = (object: Node): string[] => object.spec?.podCIDRs ?? [];

export function validateNode(object: Node): FieldError[] {
  const errors = [
    ...validateNodeAnnotations(object.metadata.annotations ?? {}, validateTaints),
    ...validateTaints(object.spec?.taints ?? []),
    ...validateAmounts(object),
  ];
  const swap = object.status?.nodeInfo?.swap?.capacity;
  if (swap !== undefined && swap <= 0)
    errors.push(invalid("metadata.nodeSwapStatus.capacity", swap, "must be greater than zero"));
  errors.push(...validateDeclaredFeatures(object.status?.declaredFeatures ?? []));
  return [...errors, ...validatePodCIDRs(podCIDRsOf(object))];
}

function validatePodCIDRs(cidrs: string[]): FieldError[] {
  const path = "spec.podCIDRs";
  const errors = cidrs.flatMap((cidr, i) => isValidCIDRForLegacyField(`${path}[${i}]`, cidr));
  if (cidrs.length < 2) return errors;

  const malformed = cidrs.findIndex((cidr) => !parseCIDRSloppy(cidr));
  if (malformed >= 0) {
    const cause = `invalid CIDR[${malformed}]: <nil> (invalid CIDR address: ${cidrs[malformed]})`;
    errors.push(internal(path, `invalid PodCIDRs. failed to check with dual stack with error:${cause}`));
  }
  const families = new Set(cidrs.map((cidr) => isIPv6String(cidr.split("/")[0])));
  if (malformed >= 0 || families.size < cidrs.length)
    errors.push(invalid(path, cidrs, "may specify no more than one CIDR for each IP family"));
  return errors;
}

function validateUniqueAddresses(object: Node): FieldError[] {
  const errors: FieldError[] = [];
  const seen = new Set<string>();
  for (const [i, entry] of (object.status?.addresses ?? []).entries()) {
    const key = `${entry.type}/${entry.address}`;
    if (seen.has(key))
      errors.push(duplicate(`status.addresses[${i}]`, { Type: entry.type ?? "", Address: entry.address ?? "" }));
    seen.add(key);
  }
  return errors;
}

/**
 * Checks that the pod CIDRs do not change once they are set. Reports one error if their number changed, or else one
 * error for each changed CIDR.
 */
function validatePodCIDRsUpdate(cidrs: readonly string[], oldCIDRs: readonly string[]): FieldError[] {
  if (oldCIDRs.length === 0) return [];
  const changeError = (): FieldError =>
    forbidden("spec.podCIDRs", 'node updates may not change podCIDR except from "" to valid');
  if (cidrs.length === 0)
    return [reworded(changeError(), () => invalid("spec.podCIDRs", null, "field cannot be cleared once set"))];
  if (oldCIDRs.length !== cidrs.length) return [changeError()];
  return oldCIDRs.filter((cidr, i) => cidr !== cidrs[i]).map(changeError);
}

/**
 * Checks that the provider ID does not change once it is set. The error's wording depends on the Kubernetes version.
 */
function validateProviderIDUpdate(id: string | undefined, oldID: string | undefined): FieldError[] {
  if (!oldID || oldID === id) return [];
  return [
    withFeatureRevision(
      "CorrectedValidationErrors",
      forbidden("spec.providerID", 'node updates may not change providerID except from "" to valid'),
      () => invalid("spec.providerID", null, `field cannot be ${id ? "modified" : "cleared"} once set`),
    ),
  ];
}

/** Runs the checks shared by node updates and status updates. Status updates have no other checks. */
export function validateNodeChange(object: Node, old: Node): FieldError[] {
  const errors = [
    ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
    ...validateNodeAnnotations(object.metadata.annotations ?? {}, validateTaints),
    ...validateAmounts(object),
    ...validateDeclaredFeatures(object.status?.declaredFeatures ?? []),
    ...validateUniqueAddresses(object),
    ...validatePodCIDRsUpdate(podCIDRsOf(object), podCIDRsOf(old)),
    ...validateProviderIDUpdate(object.spec?.providerID, old.spec?.providerID),
    ...validateTaints(object.spec?.taints ?? []),
  ];
  if ((object.spec?.externalID ?? "") !== (old.spec?.externalID ?? ""))
    errors.push(forbidden("spec.externalID", "may not be updated"));
  return errors;
}

export const validateNodeUpdate = (object: Node, old: Node): FieldError[] => [
  ...validateKubeObjectMeta(object.metadata, false, nameIsDNSSubdomain),
  ...validateNode(object),
  ...validateNodeChange(object, old),
];
