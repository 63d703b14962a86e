/**
 * Validates a Service's clusterIP, clusterIPs, ipFamilies and ipFamilyPolicy. Source: pkg/apis/core/validation
 * ValidateServiceClusterIPsRelatedFields and the update checks.
 */

import { type FieldError, internal, invalid, printAsJson } from "../../../machinery/field.js";
import { isIPv6String, isValidIPForLegacyField, parseIPSloppy } from "../../../machinery/ip.js";
import { flagDuplicates } from "../../../machinery/lists.js";
import { errorsAt, errorsOfItems, FieldReport } from "../../validation/field-report.js";
import { isHeadless, needsClusterIP, type PartialServiceSpec } from "./types.js";

const FAMILIES = ["IPv4", "IPv6"];
const FAMILY_POLICIES = ["PreferDualStack", "RequireDualStack", "SingleStack"];
export const SET_ONCE = "may not change once set";

/** Checks that `clusterIP` mirrors the first of `clusterIPs`. */
function checkPrimaryIP(primary: string | undefined, ips: readonly string[], list: FieldReport): void {
  if (ips.length === 0) {
    if (primary) list.required("");
  } else if (!primary) {
    list.invalid("", ips, "must be empty when `clusterIP` is not specified");
  } else if (primary !== ips[0]) {
    list.invalid("", ips, "first value must match `clusterIP`");
  }
}

/** Checks that the addresses are of different families, and of the declared ones. */
function checkAddressFamilies(ips: readonly string[], declared: readonly string[], list: FieldReport): void {
  const actual = ips.map((ip) => (isIPv6String(ip) ? "IPv6" : "IPv4"));
  if (ips.length > 1) {
    // A stored address is exempt from the format check, and so may still be malformed.
    const malformed = ips.findIndex((ip) => !parseIPSloppy(ip));
    if (malformed >= 0)
      list.add(
        internal(list.path(), `failed to check for dual stack with error:invalid IP[${malformed}]: ${ips[malformed]}`),
      );
    if (malformed >= 0 || new Set(actual).size === 1)
      list.invalid("", ips, "may specify no more than one IP for each IP family");
  }
  list.each("", ips, (ip, item, i) => {
    if (FAMILIES.includes(declared[i]) && declared[i] !== actual[i])
      item.invalid("", ip, `expected an ${declared[i]} value as indicated by \`ipFamilies[${i}]\``);
  });
}

/** Validates the four fields and their agreement. Addresses that `old` has may stay in a legacy format. */
export function validateClusterIPFields(spec: PartialServiceSpec, old?: PartialServiceSpec): FieldError[] {
  if (!needsClusterIP(spec)) return [];
  const ips = spec.clusterIPs ?? [];
  const families = spec.ipFamilies ?? [];
  const report = new FieldReport("spec");
  const list = report.at("clusterIPs");
  checkPrimaryIP(spec.clusterIP, ips, list);

  const isRepeated = flagDuplicates(families);
  report.each("ipFamilies", families, (family, item, i) => {
    item.checkEnum("", family, FAMILIES);
    if (isRepeated[i]) item.duplicate("", printAsJson(family));
  });
  report.checkEnum("ipFamilyPolicy", spec.ipFamilyPolicy, FAMILY_POLICIES);
  if (isHeadless(spec)) return report.errors;

  const formatErrors = errorsOfItems("spec.clusterIPs", ips, (ip, item, i) => {
    if (i === 0 && ip === "None") item.add(invalid("spec.clusterIPs", ips, "'None' must be the first and only value"));
    else item.add(isValidIPForLegacyField(item.path(), ip, old?.clusterIPs));
  });
  report.add(formatErrors);
  if (ips.length > 2) list.invalid("", ips, "may only hold up to 2 values");
  if (formatErrors.length === 0) checkAddressFamilies(ips, families, list);
  return report.errors;
}

/** Checks that an update at most adds or releases a list's secondary entry. */
function checkListUpdate(
  field: "clusterIPs" | "ipFamilies",
  spec: PartialServiceSpec,
  old: PartialServiceSpec,
  report: FieldReport,
): void {
  const after = spec[field] ?? [];
  const before = old[field] ?? [];
  const primary = report.at(field, 0);
  if (after.length === before.length) {
    report.each(field, after, (value, item, i) => {
      // Upstream reports every changed family at the first one.
      if (value !== before[i]) (field === "ipFamilies" ? primary : item).invalid("", after, SET_ONCE);
    });
    return;
  }

  // For both lists, upstream tests and shows `clusterIPs` here.
  const noun = field === "clusterIPs" ? "clusterIP" : "ipFamily";
  const isShortened = after.length < before.length;
  if (isShortened && !spec.clusterIPs?.length) primary.invalid("", after, `primary ${noun} can not be unset`);
  if (after.length > 0 && before.length > 0 && after[0] !== before[0]) primary.invalid("", spec.clusterIPs, SET_ONCE);
  const policy = spec.ipFamilyPolicy;
  if (isShortened && after.length === 1 && policy !== "SingleStack")
    report.invalid(
      "ipFamilyPolicy",
      policy && printAsJson(policy),
      `must be set to 'SingleStack' when releasing the secondary ${noun}`,
    );
}

/** Validates changes to `clusterIPs` and `ipFamilies`. A headless Service may change its families freely. */
export function validateIPListsUpdate(spec: PartialServiceSpec, old: PartialServiceSpec): FieldError[] {
  if (!needsClusterIP(spec) || !needsClusterIP(old)) return [];
  return errorsAt("spec", (report) => {
    checkListUpdate("clusterIPs", spec, old, report);
    if (!isHeadless(spec) && !isHeadless(old)) checkListUpdate("ipFamilies", spec, old, report);
  });
}
