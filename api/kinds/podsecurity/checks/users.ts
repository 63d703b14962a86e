/**
 * Checks for the user that containers run as. Sources: pod-security-admission policy/check_{runAsNonRoot,runAsUser}.go.
 */
import { describeContextOwners, formatNames, namesOf, type PodSecurityCheck } from "../pod.js";

export const runAsNonRoot: PodSecurityCheck = ({ containers, securityContexts, spec }) => {
  const reason = "runAsNonRoot != true";
  const violating = securityContexts.filter(({ context }) => context.runAsNonRoot === false);
  if (violating.length > 0)
    return { reason, detail: `${describeContextOwners(violating)} must not set securityContext.runAsNonRoot=false` };

  // Containers inherit the pod's setting. Without it, each container needs its own.
  if (spec.securityContext?.runAsNonRoot) return undefined;
  const unset = containers.filter(({ securityContext }) => securityContext?.runAsNonRoot === undefined);
  if (unset.length === 0) return undefined;
  return {
    reason,
    detail: `pod or ${formatNames("container", namesOf(unset))} must set securityContext.runAsNonRoot=true`,
  };
};

export const runAsRoot: PodSecurityCheck = ({ securityContexts }) => {
  const violating = securityContexts.filter(({ context }) => context.runAsUser === 0);
  return violating.length > 0
    ? { reason: "runAsUser=0", detail: `${describeContextOwners(violating)} must not set runAsUser=0` }
    : undefined;
};
