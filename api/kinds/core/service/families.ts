/**
 * Chooses the IP families of a Service, before addresses are allocated, on create and on update. Source:
 * pkg/registry/core/service/storage/alloc.go initIPFamilyFields.
 */

import { type FieldError, invalid } from "../../../machinery/field.js";
import { isIPv4String, isIPv6String } from "../../../machinery/ip.js";
import type { Service } from "../../schema/api/core.v1.js";
import { errorsAt } from "../../validation/field-report.js";
import { validateClusterIPFields } from "./cluster-ips.js";
import { hasProxiedType, needsClusterIP, type PartialServiceSpec, sameStrings } from "./types.js";

/** "IPv4" or "IPv6". */
export type IPFamily = string;

const POLICY_PATH = "spec.ipFamilyPolicy";
const STACK_LISTS = [
  { field: "clusterIPs", singular: "cluster IP", plural: "cluster IPs" },
  { field: "ipFamilies", singular: "IP family", plural: "IP families" },
] as const;

/** What a Service asks for, once the policy is defaulted and applied to its lists. */
interface IPStackRequest {
  readonly policy: string;
  readonly clusterIPs: string[];
  readonly ipFamilies: IPFamily[];
  /** The families of the cluster IPs that have no entry in `ipFamilies`. */
  readonly implied: readonly IPFamily[];
  /** Headless and without a selector. The cluster provides no address, so its own families do not matter. */
  readonly isUnmanaged: boolean;
}

function familyOf(ip: string): IPFamily {
  if (isIPv4String(ip)) return "IPv4";
  return isIPv6String(ip) ? "IPv6" : "unknown";
}

function readRequest(spec: PartialServiceSpec, old: PartialServiceSpec | undefined): IPStackRequest {
  const isUnmanaged = spec.clusterIP === "None" && Object.keys(spec.selector ?? {}).length === 0;
  const policy = spec.ipFamilyPolicy ?? old?.ipFamilyPolicy ?? (isUnmanaged ? "RequireDualStack" : "SingleStack");
  // Setting SingleStack is enough to release the secondary entry of a list that the client left alone.
  const [clusterIPs, ipFamilies] = STACK_LISTS.map(({ field }) => {
    const list = spec[field] ?? [];
    return policy === "SingleStack" && sameStrings(list, old?.[field]) ? list.slice(0, 1) : list;
  });
  const none = clusterIPs.indexOf("None");
  const implied = clusterIPs.slice(ipFamilies.length, none < 0 ? undefined : none).map(familyOf);
  return { policy, clusterIPs, ipFamilies, implied, isUnmanaged };
}

function validateListLengths(request: IPStackRequest, old: PartialServiceSpec | undefined): FieldError[] {
  const { policy } = request;
  return STACK_LISTS.flatMap(({ field, singular, plural }) => {
    const { length } = request[field];
    if (policy === "SingleStack" && length === 2)
      return invalid(
        POLICY_PATH,
        policy,
        `must be 'RequireDualStack' or 'PreferDualStack' when multiple ${plural} are specified`,
      );
    if (policy !== "SingleStack" && length > 0 && length < (old?.[field]?.length ?? 0))
      return invalid(POLICY_PATH, policy, `must be 'SingleStack' to release the secondary ${singular}`);
    return [];
  });
}

function validateImpliedFamilies(
  { implied, clusterIPs, ipFamilies }: IPStackRequest,
  available: readonly IPFamily[],
): FieldError[] {
  return implied.flatMap((family, i) =>
    available.includes(family)
      ? []
      : invalid(`spec.clusterIPs[${ipFamilies.length + i}]`, clusterIPs, `${family} is not configured on this cluster`),
  );
}

function validateClusterSupport(
  { policy, ipFamilies, isUnmanaged }: IPStackRequest,
  available: readonly IPFamily[],
): FieldError[] {
  if (isUnmanaged) return [];
  return errorsAt("spec", (report) => {
    if (policy === "RequireDualStack" && available.length < 2)
      report.invalid("ipFamilyPolicy", policy, "this cluster is not configured for dual-stack services");
    report.each("ipFamilies", ipFamilies, (family, item) => {
      if (!available.includes(family)) item.invalid("", family, "not configured on this cluster");
    });
  });
}

function chooseFamilies(
  { policy, ipFamilies, implied, isUnmanaged }: IPStackRequest,
  available: readonly IPFamily[],
): IPFamily[] {
  const [primary = available[0], secondary] = [...ipFamilies, ...implied];
  if (secondary) return [primary, secondary];
  const isDualStack = policy !== "SingleStack" && (isUnmanaged || available.length === 2);
  return isDualStack ? [primary, primary === "IPv4" ? "IPv6" : "IPv4"] : [primary];
}

/** An unrelated update does not adapt a PreferDualStack Service to a cluster whose families have changed. */
const keepsPreference = (spec: PartialServiceSpec, old: PartialServiceSpec): boolean =>
  spec.ipFamilyPolicy === "PreferDualStack" &&
  (old.ipFamilyPolicy ?? "PreferDualStack") === "PreferDualStack" &&
  hasProxiedType(spec) &&
  spec.type === old.type &&
  STACK_LISTS.every(({ field }) => sameStrings(spec[field], old[field]));

/** Sets the Service's policy and families in place, or returns why the cluster cannot provide them. */
export function initIPFamilies(
  object: Service,
  old: Service | undefined,
  clusterFamilies: readonly IPFamily[],
): FieldError[] {
  const { spec } = object;
  const stored = old?.spec;
  if (!needsClusterIP(spec) || (stored && keepsPreference(spec, stored))) return [];

  const request = readRequest(spec, stored);
  spec.ipFamilyPolicy = request.policy;
  let errors = validateClusterIPFields(spec, stored);
  if (errors.length === 0)
    errors = [...validateListLengths(request, stored), ...validateImpliedFamilies(request, clusterFamilies)];
  if (errors.length === 0) errors = validateClusterSupport(request, clusterFamilies);
  if (errors.length > 0) return errors;

  spec.clusterIPs &&= request.clusterIPs;
  spec.ipFamilies = chooseFamilies(request, clusterFamilies);
  return [];
}
