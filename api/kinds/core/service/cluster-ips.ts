/**
 * Validates a Service's clusterIP, clusterIPs, ipFamilies and ipFamilyPolicy. Source: pkg/apis/core/validation
 * ValidateServiceClusterIPsRelatedFields and the update checks.
 */
import {
  duplicate,
  type FieldError,
  internal,
  invalid,
  notSupported,
  printAsJson,
  required,
} from "../../../machinery/field.js";
import { isIPv6String, isValidIPForLegacyField, parseIPSloppy } from "../../../machinery/ip.js";
import { isHeadless, type PartialServiceSpec } from "./types.js";

const FAMILIES = ["IPv4", "IPv6"];
const POLICIES = ["PreferDualStack", "RequireDualStack", "SingleStack"];
const CLUSTER_IPS_PATH = "spec.clusterIPs";

/** Checks that `clusterIP` is the first entry of `clusterIPs`. */
function validatePrimaryIP(clusterIP: string | undefined, ips: readonly string[]): FieldError[] {
  if (!clusterIP)
    return ips.length > 0 ? [invalid(CLUSTER_IPS_PATH, ips, "must be empty when `clusterIP` is not specified")] : [];
  if (ips.length === 0) return [required(CLUSTER_IPS_PATH)];
  return ips[0] === clusterIP ? [] : [invalid(CLUSTER_IPS_PATH, ips, "first value must match `clusterIP`")];
}

function validateFamiliesAndPolicy(spec: PartialServiceSpec): FieldError[] {
  const errors: FieldError[] = [];
  const families = spec.ipFamilies ?? [];
  for (const [i, family] of families.entries()) {
    if (!FAMILIES.includes(family)) errors.push(notSupported(`spec.ipFamilies[${i}]`, family, FAMILIES));
    if (families.indexOf(family) < i) errors.push(duplicate(`spec.ipFamilies[${i}]`, printAsJson(family)));
  }
  const policy = spec.ipFamilyPolicy;
  if (policy !== undefined && policy !== null && !POLICIES.includes(policy))
    errors.push(notSupported("spec.ipFamilyPolicy", policy, POLICIES));
  return errors;
}

/** Validates the format of each address that is not among `storedIPs`. */
function validateAddresses(ips: readonly string[], storedIPs: readonly string[]): FieldError[] {
  return ips.flatMap((ip, i) => {
    if (i === 0 && ip === "None")
      return ips.length > 1 ? [invalid(CLUSTER_IPS_PATH, ips, "'None' must be the first and only value")] : [];
    return isValidIPForLegacyField(`${CLUSTER_IPS_PATH}[${i}]`, ip, /* strict */ true, storedIPs);
  });
}

/** Checks that a list of several addresses has both IP families. */
function validateDualStack(ips: readonly string[]): FieldError[] {
  if (ips.length <= 1) return [];
  const errors: FieldError[] = [];
  // `validateAddresses` skips the addresses that the stored Service already has, so the list can still contain a value
  // that is not an IP, such as "None".
  const unparsedIndex = ips.findIndex((ip) => !parseIPSloppy(ip));
  if (unparsedIndex >= 0)
    errors.push(
      internal(
        CLUSTER_IPS_PATH,
        `failed to check for dual stack with error:invalid IP[${unparsedIndex}]: ${ips[unparsedIndex]}`,
      ),
    );
  const isDualStack = unparsedIndex < 0 && ips.some(isIPv6String) && !ips.every(isIPv6String);
  if (!isDualStack) errors.push(invalid(CLUSTER_IPS_PATH, ips, "may specify no more than one IP for each IP family"));
  return errors;
}

function validateIPsMatchFamilies(ips: readonly string[], families: readonly string[]): FieldError[] {
  const errors: FieldError[] = [];
  for (const [i, ip] of ips.entries()) {
    const path = `${CLUSTER_IPS_PATH}[${i}]`;
    if (families[i] === "IPv4" && isIPv6String(ip))
      errors.push(invalid(path, ip, `expected an IPv4 value as indicated by \`ipFamilies[${i}]\``));
    if (families[i] === "IPv6" && !isIPv6String(ip))
      errors.push(invalid(path, ip, `expected an IPv6 value as indicated by \`ipFamilies[${i}]\``));
  }
  return errors;
}

/** Validates the cluster IP fields. The IP allocator also calls it, before setting the IP families. */
export function validateClusterIPFields(spec: PartialServiceSpec, old?: PartialServiceSpec): FieldError[] {
  if (spec.type === "ExternalName") return [];
  const ips = spec.clusterIPs ?? [];
  const addressErrors = validateAddresses(ips, old?.clusterIPs ?? []);
  const errors = [...validatePrimaryIP(spec.clusterIP, ips), ...validateFamiliesAndPolicy(spec), ...addressErrors];
  if (ips.length > 2) errors.push(invalid(CLUSTER_IPS_PATH, ips, "may only hold up to 2 values"));
  // After an invalid address, further checks would only add confusing errors.
  if (addressErrors.length > 0) return errors;

  const familyErrors = isHeadless(spec) ? [] : validateIPsMatchFamilies(ips, spec.ipFamilies ?? []);
  return [...errors, ...validateDualStack(ips), ...familyErrors];
}

const IMMUTABLE_MESSAGE = "may not change once set";

/** Checks that an update that drops the second IP or family also sets the policy to SingleStack. */
function validateSecondaryRelease(spec: PartialServiceSpec, description: string): FieldError[] {
  if (spec.ipFamilyPolicy === "SingleStack") return [];
  return [
    invalid(
      "spec.ipFamilyPolicy",
      spec.ipFamilyPolicy && printAsJson(spec.ipFamilyPolicy),
      `must be set to 'SingleStack' when releasing the secondary ${description}`,
    ),
  ];
}

/**
 * Checks that an update does not replace a cluster IP. An update may add a second IP, or remove the second IP if the
 * policy is SingleStack.
 */
export function validateClusterIPsUpdate(old: PartialServiceSpec, spec: PartialServiceSpec): FieldError[] {
  if (spec.type === "ExternalName" || old.type === "ExternalName" || (isHeadless(old) && isHeadless(spec))) return [];
  const before = old.clusterIPs ?? [];
  const after = spec.clusterIPs ?? [];
  if (before.length === after.length)
    return before.flatMap((ip, i) =>
      ip === after[i] ? [] : [invalid(`spec.clusterIPs[${i}]`, after, IMMUTABLE_MESSAGE)],
    );

  const errors: FieldError[] = [];
  if (after.length === 0) errors.push(invalid("spec.clusterIPs[0]", after, "primary clusterIP can not be unset"));
  if (before.length > 0 && after.length > 0 && before[0] !== after[0])
    errors.push(invalid("spec.clusterIPs[0]", after, IMMUTABLE_MESSAGE));
  if (before.length > after.length && after.length === 1) errors.push(...validateSecondaryRelease(spec, "clusterIP"));
  return errors;
}

export function validateIPFamiliesUpdate(old: PartialServiceSpec, spec: PartialServiceSpec): FieldError[] {
  if (spec.type === "ExternalName" || old.type === "ExternalName" || isHeadless(old) || isHeadless(spec)) return [];
  const before = old.ipFamilies ?? [];
  const after = spec.ipFamilies ?? [];
  if (before.length === after.length)
    return before.flatMap((family, i) =>
      family === after[i] ? [] : [invalid("spec.ipFamilies[0]", after, IMMUTABLE_MESSAGE)],
    );

  const errors: FieldError[] = [];
  if (before.length > after.length && !spec.clusterIPs?.length)
    errors.push(invalid("spec.ipFamilies[0]", after, "primary ipFamily can not be unset"));
  // Upstream's error shows clusterIPs as the value by mistake.
  if (before.length > 0 && after.length > 0 && before[0] !== after[0])
    errors.push(invalid("spec.ipFamilies[0]", spec.clusterIPs ?? null, IMMUTABLE_MESSAGE));
  if (before.length > after.length && after.length === 1) errors.push(...validateSecondaryRelease(spec, "ipFamily"));
  return errors;
}
