/**
 * Checks for privileges. Sources: pod-security-admission
 * policy/check_{privileged,allowPrivilegeEscalation,capabilities_baseline,capabilities_restricted}.go.
 */
import type { Container } from "../../schema/api/core.v1.js";
import { formatNames, joinQuoted, namesOf, type PodSecurityCheck, sortedUnique } from "../pod.js";

export const privileged: PodSecurityCheck = ({ containers }) => {
  const violating = containers.filter(({ securityContext }) => securityContext?.privileged);
  if (violating.length === 0) return undefined;
  return {
    reason: "privileged",
    detail: `${formatNames("container", namesOf(violating))} must not set securityContext.privileged=true`,
  };
};

export const privilegeEscalation: PodSecurityCheck = ({ containers }) => {
  const violating = containers.filter(({ securityContext }) => securityContext?.allowPrivilegeEscalation !== false);
  if (violating.length === 0) return undefined;
  return {
    reason: "allowPrivilegeEscalation != false",
    detail: `${formatNames("container", namesOf(violating))} must set securityContext.allowPrivilegeEscalation=false`,
  };
};

const DEFAULT_CAPABILITIES = [
  "AUDIT_WRITE",
  "CHOWN",
  "DAC_OVERRIDE",
  "FOWNER",
  "FSETID",
  "KILL",
  "MKNOD",
  "NET_BIND_SERVICE",
  "SETFCAP",
  "SETGID",
  "SETPCAP",
  "SETUID",
  "SYS_CHROOT",
];

/** Describes the containers that add forbidden capabilities, if there are any. */
function describeForbiddenCapabilities(
  containers: readonly Container[],
  allowed: readonly string[],
): string | undefined {
  const forbiddenOf = ({ securityContext }: Container): string[] =>
    (securityContext?.capabilities?.add ?? []).filter((name) => !allowed.includes(name));
  const violating = containers.filter((container) => forbiddenOf(container).length > 0);
  if (violating.length === 0) return undefined;
  return `${formatNames("container", namesOf(violating))} must not include ${joinQuoted(sortedUnique(violating.flatMap(forbiddenOf)))} in securityContext.capabilities.add`;
}

export const nonDefaultCapabilities: PodSecurityCheck = ({ containers }) => {
  const detail = describeForbiddenCapabilities(containers, DEFAULT_CAPABILITIES);
  return detail ? { reason: "non-default capabilities", detail } : undefined;
};

export const unrestrictedCapabilities: PodSecurityCheck = ({ containers }) => {
  const notDroppingAll = containers.filter(
    ({ securityContext }) => !securityContext?.capabilities?.drop?.includes("ALL"),
  );
  const details: string[] = [];
  if (notDroppingAll.length > 0)
    details.push(
      `${formatNames("container", namesOf(notDroppingAll))} must set securityContext.capabilities.drop=["ALL"]`,
    );
  const forbiddenAdditions = describeForbiddenCapabilities(containers, ["NET_BIND_SERVICE"]);
  if (forbiddenAdditions) details.push(forbiddenAdditions);
  return details.length > 0 ? { reason: "unrestricted capabilities", detail: details.join("; ") } : undefined;
};
