/**
 * Chooses the IP families of a Service, before addresses are allocated, on create and on update. Source:
 * pkg/registry/core/service/storage/alloc.go initIPFamilyFields.
 */
import { type FieldError, invalid } from "../../../machinery/field.js";
import { isIPv4String, isIPv6String } from "../../../machinery/ip.js";
import type { Service } from "../../schema/api/core.v1.js";
import { validateClusterIPFields } from "./cluster-ips.js";
import { type PartialServiceSpec, sameStrings } from "./types.js";

/** "IPv4" or "IPv6". */
export type IPFamily = string;

const POLICY_PATH = "spec.ipFamilyPolicy";
const otherFamily = (family: IPFamily): IPFamily => (family === "IPv4" ? "IPv6" : "IPv4");
const familyOf = (ip: string): IPFamily => {
  if (isIPv4String(ip)) return "IPv4";
  return isIPv6String(ip) ? "IPv6" : "unknown";
};
/** Whether a list has become shorter, but not empty. */
const hasShrunk = (after: readonly string[] | undefined, before: readonly string[] | undefined): boolean =>
  (after?.length ?? 0) > 0 && (after?.length ?? 0) < (before?.length ?? 0);

/** Whether an update leaves the families of a PreferDualStack Service unchanged. */
function keepsFamilies(spec: PartialServiceSpec, before: PartialServiceSpec | undefined): boolean {
  return (
    before !== undefined &&
    spec.ipFamilyPolicy === "PreferDualStack" &&
    (before.ipFamilyPolicy ?? "PreferDualStack") === "PreferDualStack" &&
    before.type === spec.type &&
    ["ClusterIP", "NodePort", "LoadBalancer"].includes(spec.type ?? "") &&
    sameStrings(before.clusterIPs, spec.clusterIPs) &&
    sameStrings(before.ipFamilies, spec.ipFamilies)
  );
}

/**
 * Handles an update from dual-stack to single-stack. If the new policy is SingleStack, removes the second entry of
 * `clusterIPs` and of `ipFamilies`, unless the client has edited that list. For any other policy, returns errors if the
 * client has removed a second entry.
 */
function releaseSecondary(spec: PartialServiceSpec, before: PartialServiceSpec): FieldError[] {
  if (spec.ipFamilyPolicy !== "SingleStack") {
    return [
      ...(hasShrunk(spec.clusterIPs, before.clusterIPs)
        ? [invalid(POLICY_PATH, spec.ipFamilyPolicy, "must be 'SingleStack' to release the secondary cluster IP")]
        : []),
      ...(hasShrunk(spec.ipFamilies, before.ipFamilies)
        ? [invalid(POLICY_PATH, spec.ipFamilyPolicy, "must be 'SingleStack' to release the secondary IP family")]
        : []),
    ];
  }
  if (sameStrings(before.clusterIPs, spec.clusterIPs)) spec.clusterIPs = spec.clusterIPs?.slice(0, 1);
  if (sameStrings(before.ipFamilies, spec.ipFamilies)) spec.ipFamilies = spec.ipFamilies?.slice(0, 1);
  return [];
}

/** Rejects a second cluster IP or family if the policy is SingleStack. */
function validateSingleStack(spec: PartialServiceSpec): FieldError[] {
  if (spec.ipFamilyPolicy !== "SingleStack") return [];
  const errors: FieldError[] = [];
  const needsDualStackMessage = (what: string): string =>
    `must be 'RequireDualStack' or 'PreferDualStack' when multiple ${what} are specified`;
  if (spec.clusterIPs?.length === 2)
    errors.push(invalid(POLICY_PATH, spec.ipFamilyPolicy, needsDualStackMessage("cluster IPs")));
  if (spec.ipFamilies?.length === 2)
    errors.push(invalid(POLICY_PATH, spec.ipFamilyPolicy, needsDualStackMessage("IP families")));
  return errors;
}

/** Extends a copy of `ipFamilies` with the family of each cluster IP that has no entry there. */
function inferFamilies(
  spec: PartialServiceSpec,
  clusterFamilies: readonly IPFamily[],
): { families: IPFamily[]; errors: FieldError[] } {
  const errors: FieldError[] = [];
  const families = [...(spec.ipFamilies ?? [])];
  for (const [i, ip] of (spec.clusterIPs ?? []).entries()) {
    if (ip === "None") break;
    if (i < families.length) continue;
    const family = familyOf(ip);
    if (clusterFamilies.includes(family)) families.push(family);
    else errors.push(invalid(`spec.clusterIPs[${i}]`, spec.clusterIPs, `${family} is not configured on this cluster`));
  }
  return { families, errors };
}

/** Checks that the cluster has the families that the Service asks for. */
function validateClusterSupport(
  spec: PartialServiceSpec,
  families: readonly IPFamily[],
  clusterFamilies: readonly IPFamily[],
): FieldError[] {
  const errors: FieldError[] = [];
  if (spec.ipFamilyPolicy === "RequireDualStack" && clusterFamilies.length < 2)
    errors.push(invalid(POLICY_PATH, spec.ipFamilyPolicy, "this cluster is not configured for dual-stack services"));
  for (const [i, family] of families.entries()) {
    if (!clusterFamilies.includes(family))
      errors.push(invalid(`spec.ipFamilies[${i}]`, family, "not configured on this cluster"));
  }
  return errors;
}

/** Defaults the first family to the cluster's primary one, and the second family of a dual-stack Service. */
function completeFamilies(requested: readonly IPFamily[], primary: IPFamily, isDualStack: boolean): IPFamily[] {
  const families = requested.length > 0 ? [...requested] : [primary];
  if (isDualStack && families.length === 1) families.push(otherFamily(families[0]));
  return families;
}

/**
 * Fills in `ipFamilyPolicy` and `ipFamilies`, in place. `clusterFamilies` lists the cluster's IP families, with the
 * primary one first. If this function returns errors, the request fails with a 422 before any further validation.
 */
export function initIPFamilies(
  object: Service,
  old: Service | undefined,
  clusterFamilies: readonly IPFamily[],
): FieldError[] {
  const spec: PartialServiceSpec = object.spec ?? {};
  const before: PartialServiceSpec | undefined = old?.spec;
  if (spec.type === "ExternalName" || keepsFamilies(spec, before)) return [];

  const headlessWithoutSelector = spec.clusterIP === "None" && Object.keys(spec.selector ?? {}).length === 0;
  spec.ipFamilyPolicy ??= before?.ipFamilyPolicy ?? (headlessWithoutSelector ? "RequireDualStack" : "SingleStack");
  const fieldErrors = validateClusterIPFields(spec, before);
  if (fieldErrors.length > 0) return fieldErrors;

  const releaseErrors = before ? releaseSecondary(spec, before) : [];
  const inferred = inferFamilies(spec, clusterFamilies);
  const errors = [...releaseErrors, ...validateSingleStack(spec), ...inferred.errors];
  if (errors.length > 0) return errors;

  // A headless Service without a selector may use both families even in a single-stack cluster, because the cluster
  // does not manage its endpoints.
  if (!headlessWithoutSelector) {
    const supportErrors = validateClusterSupport(spec, inferred.families, clusterFamilies);
    if (supportErrors.length > 0) return supportErrors;
  }
  const mayUseBothFamilies = headlessWithoutSelector || clusterFamilies.length === 2;
  const isDualStack = mayUseBothFamilies && spec.ipFamilyPolicy !== "SingleStack";
  spec.ipFamilies = completeFamilies(inferred.families, clusterFamilies[0], isDualStack);
  return [];
}
