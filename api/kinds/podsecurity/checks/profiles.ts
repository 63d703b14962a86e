/**
 * The Pod Security checks for AppArmor, SELinux and seccomp. Sources: pod-security-admission
 * policy/check_{appArmorProfile,seLinuxOptions,seccompProfile_baseline,seccompProfile_restricted}.go.
 */
import { quote } from "../../../machinery/field.js";
import {
  describeContextOwners,
  formatNames,
  joinQuoted,
  namesOf,
  type PodSecurityCheck,
  type PodSecuritySubject,
  type PodViolation,
  plural,
  type ScopedSecurityContext,
  sortedUnique,
} from "../pod.js";

const isConfined = (type: string | undefined): boolean => type === "RuntimeDefault" || type === "Localhost";

const APPARMOR_ANNOTATION_PREFIX = "container.apparmor.security.beta.kubernetes.io/";
const isAllowedAppArmor = (profile: string): boolean =>
  profile === "" || profile === "runtime/default" || profile.startsWith("localhost/");

export const appArmorProfile: PodSecurityCheck = ({ securityContexts, annotations }) => {
  const violating = securityContexts.filter(
    ({ context }) => context.appArmorProfile && !isConfined(context.appArmorProfile.type),
  );
  const badAnnotations = Object.entries(annotations).filter(
    ([key, value]) => key.startsWith(APPARMOR_ANNOTATION_PREFIX) && !isAllowedAppArmor(value),
  );
  if (violating.length === 0 && badAnnotations.length === 0) return undefined;

  const subjects: string[] = [];
  if (violating.length > 0) subjects.push(describeContextOwners(violating));
  if (badAnnotations.length > 0) subjects.push(plural("annotation", badAnnotations));
  const values = [
    ...sortedUnique(violating.map(({ context }) => context.appArmorProfile?.type ?? "")),
    ...badAnnotations.map(([key, value]) => `${key}=${quote(value)}`).sort(),
  ];
  return {
    reason: plural("forbidden AppArmor profile", values),
    detail: `${subjects.join(" and ")} must not set AppArmor profile type to ${joinQuoted(values)}`,
  };
};

export const SELINUX_TYPES = ["container_t", "container_init_t", "container_kvm_t"];

export const seLinuxOptions =
  (allowed: readonly string[]): PodSecurityCheck =>
  ({ securityContexts }) => {
    const typeOf = ({ context }: ScopedSecurityContext): string => context.seLinuxOptions?.type ?? "";
    const isBadType = (type: string): boolean => type !== "" && !allowed.includes(type);
    const setsUser = ({ context }: ScopedSecurityContext): boolean => Boolean(context.seLinuxOptions?.user);
    const setsRole = ({ context }: ScopedSecurityContext): boolean => Boolean(context.seLinuxOptions?.role);
    const violating = securityContexts.filter(
      (scoped) => isBadType(typeOf(scoped)) || setsUser(scoped) || setsRole(scoped),
    );
    if (violating.length === 0) return undefined;

    const types = sortedUnique(violating.map(typeOf).filter(isBadType));
    const details: string[] = [];
    if (types.length > 0) details.push(formatNames("type", types));
    if (violating.some(setsUser)) details.push("user may not be set");
    if (violating.some(setsRole)) details.push("role may not be set");
    return {
      reason: "seLinuxOptions",
      detail: `${describeContextOwners(violating)} set forbidden securityContext.seLinuxOptions: ${details.join("; ")}`,
    };
  };

const SECCOMP_REASON = "seccompProfile";
const SECCOMP_POD_ANNOTATION = "seccomp.security.alpha.kubernetes.io/pod";
const SECCOMP_CONTAINER_PREFIX = "container.seccomp.security.alpha.kubernetes.io/";
const isAllowedSeccomp = (profile: string): boolean =>
  profile === "runtime/default" || profile === "docker/default" || profile.startsWith("localhost/");

/** Checks the annotations that specified seccomp profiles before Kubernetes 1.19. */
export const seccompAnnotations: PodSecurityCheck = ({ containers, annotations }) => {
  const keys = [SECCOMP_POD_ANNOTATION, ...namesOf(containers).map((name) => SECCOMP_CONTAINER_PREFIX + name)];
  const violating = sortedUnique(
    keys
      .filter((key) => annotations[key] !== undefined && !isAllowedSeccomp(annotations[key]))
      .map((key) => `${key}=${quote(annotations[key])}`),
  );
  return violating.length > 0
    ? { reason: SECCOMP_REASON, detail: `forbidden ${plural("annotation", violating)} ${violating.join(", ")}` }
    : undefined;
};

export function seccompProfile({ securityContexts }: PodSecuritySubject): PodViolation | undefined {
  const violating = securityContexts.filter(
    ({ context }) => context.seccompProfile && !isConfined(context.seccompProfile.type),
  );
  if (violating.length === 0) return undefined;
  const types = sortedUnique(violating.map(({ context }) => context.seccompProfile?.type ?? ""));
  return {
    reason: SECCOMP_REASON,
    detail: `${describeContextOwners(violating)} must not set securityContext.seccompProfile.type to ${joinQuoted(types)}`,
  };
}

/** Checks that each container has an allowed seccomp profile, either its own or one inherited from the pod. */
export const requiredSeccompProfile: PodSecurityCheck = (subject) => {
  const violation = seccompProfile(subject);
  if (violation) return violation;
  if (subject.spec.securityContext?.seccompProfile) return undefined;

  const unset = subject.containers.filter(({ securityContext }) => !securityContext?.seccompProfile);
  if (unset.length === 0) return undefined;
  return {
    reason: SECCOMP_REASON,
    detail: `pod or ${formatNames("container", namesOf(unset))} must set securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost"`,
  };
};
