/**
 * Selects the checks for a Pod Security level and version, and runs them on a pod. Sources: pod-security-admission
 * policy/{registry,checks}.go.
 */
import type { ObjectMeta } from "../object.js";
import type { Features, Release } from "../releases/types.js";
import type { PodSpec } from "../schema/api/core.v1.js";
import { hostNamespaces, hostPathVolumes, hostPorts, probeHosts, windowsHostProcess } from "./checks/host.js";
import { procMount, sysctls } from "./checks/kernel.js";
import {
  nonDefaultCapabilities,
  privileged,
  privilegeEscalation,
  unrestrictedCapabilities,
} from "./checks/privileges.js";
import {
  appArmorProfile,
  requiredSeccompProfile,
  SELINUX_TYPES,
  seccompAnnotations,
  seccompProfile,
  seLinuxOptions,
} from "./checks/profiles.js";
import { runAsNonRoot, runAsRoot } from "./checks/users.js";
import { restrictedVolumes } from "./checks/volumes.js";
import {
  isForWindows,
  isInUserNamespace,
  type PodSecurityCheck,
  type PodSecuritySubject,
  type PodViolation,
  toSubject,
} from "./pod.js";
import { LATEST, type PodSecurityStandard } from "./standards.js";

/**
 * The checks by name, in the order in which violations are reported. A check can have several variants, each keyed by
 * the first Kubernetes minor version to which it applies.
 */
type PodSecurityChecks = Readonly<Record<string, Readonly<Record<number, PodSecurityCheck>>>>;

const unless =
  (isExempt: (subject: PodSecuritySubject) => boolean, check: PodSecurityCheck): PodSecurityCheck =>
  (subject) =>
    isExempt(subject) ? undefined : check(subject);

const BASELINE: PodSecurityChecks = {
  appArmorProfile: { 0: appArmorProfile },
  capabilities: { 0: nonDefaultCapabilities },
  hostNamespaces: { 0: hostNamespaces },
  volumes: { 0: hostPathVolumes },
  hostPorts: { 0: hostPorts },
  probeHosts: { 34: probeHosts },
  privileged: { 0: privileged },
  procMount: { 0: procMount, 35: unless(isInUserNamespace, procMount) },
  seLinuxOptions: { 0: seLinuxOptions(SELINUX_TYPES), 31: seLinuxOptions([...SELINUX_TYPES, "container_engine_t"]) },
  seccompProfile: { 0: seccompAnnotations, 19: seccompProfile },
  sysctls: { 0: sysctls(0), 27: sysctls(27), 29: sysctls(29), 32: sysctls(32), 37: sysctls(37) },
  windowsHostProcess: { 0: windowsHostProcess },
};

/** The restricted level's checks. They run after the baseline checks, and override baseline checks of the same name. */
const RESTRICTED: PodSecurityChecks = {
  privilegeEscalation: { 8: privilegeEscalation, 25: unless(isForWindows, privilegeEscalation) },
  capabilities: { 22: unrestrictedCapabilities, 25: unless(isForWindows, unrestrictedCapabilities) },
  procMount: { 35: procMount },
  volumes: { 0: restrictedVolumes },
  runAsNonRoot: { 0: runAsNonRoot, 35: unless(isInUserNamespace, runAsNonRoot) },
  runAsRoot: { 23: runAsRoot, 35: unless(isInUserNamespace, runAsRoot) },
  seccompProfile: { 19: requiredSeccompProfile, 25: unless(isForWindows, requiredSeccompProfile) },
};

/** Returns the minor versions in which a check's variants were introduced, in ascending order. */
const minorsOf = (variants: PodSecurityChecks[string]): number[] => Object.keys(variants).map(Number);

/**
 * The newest Kubernetes minor version that changed a check. All later versions, including `latest`, use the checks of
 * this version.
 */
const NEWEST_MINOR = Math.max(
  ...Object.values(BASELINE).flatMap(minorsOf),
  ...Object.values(RESTRICTED).flatMap(minorsOf),
);

/** Picks each check's newest variant that applies to a minor version. Checks that were added later are left out. */
function checksForVersion(checks: PodSecurityChecks, version: number): Map<string, PodSecurityCheck> {
  const selected = new Map<string, PodSecurityCheck>();
  for (const [name, variants] of Object.entries(checks)) {
    const since = minorsOf(variants).findLast((minor) => minor <= version);
    if (since !== undefined) selected.set(name, variants[since]);
  }
  return selected;
}

function composeChecks(level: PodSecurityStandard["level"], version: number): readonly PodSecurityCheck[] {
  const baseline = checksForVersion(BASELINE, version);
  if (level === "baseline") return [...baseline.values()];

  const restricted = checksForVersion(RESTRICTED, version);
  for (const overriddenName of restricted.keys()) baseline.delete(overriddenName);
  return [...baseline.values(), ...restricted.values()];
}

const checksCache = new Map<string, readonly PodSecurityCheck[]>();

function selectChecks({ level, version }: PodSecurityStandard, features: Features): readonly PodSecurityCheck[] {
  if (level === "privileged") return [];
  // A release without this feature does not know the sysctls that 1.37 allows, so the newest checks that it can use are
  // those of 1.36.
  const newest = features.PodSecurityTCPSysctls ? NEWEST_MINOR : 36;
  const minor = version === LATEST ? newest : Math.min(Number(version.slice("v1.".length)), newest);
  const key = `${level}:${minor}`;
  return checksCache.getOrInsertComputed(key, () => composeChecks(level, minor));
}

/** Returns the violations of a standard in a pod or a pod template. */
export function evaluatePodSecurity(
  standard: PodSecurityStandard,
  metadata: Pick<ObjectMeta, "annotations">,
  spec: PodSpec,
  { features }: Release,
): readonly PodViolation[] {
  const checks = selectChecks(standard, features);
  if (checks.length === 0) return [];
  const subject = toSubject(metadata, spec);
  return checks.map((check) => check(subject)).filter((violation) => violation !== undefined);
}

/** Joins the reasons of violations, as in `host namespaces, privileged`. */
export const formatViolationReasons = (violations: readonly PodViolation[]): string =>
  violations.map(({ reason }) => reason).join(", ");

/** Joins the reasons of violations with their details, as in `host namespaces (hostPID=true)`. */
export const formatViolationDetails = (violations: readonly PodViolation[]): string =>
  violations.map(({ reason, detail }) => `${reason} (${detail})`).join(", ");
