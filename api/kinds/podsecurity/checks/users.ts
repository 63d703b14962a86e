/**
 * Checks for the user that containers run as. Sources: pod-security-admission policy/check_{runAsNonRoot,runAsUser}.go.
 */
import { describeSetters, formatNames, namesOf, type PodSecurityCheck } from "../pod.js";

export const runAsNonRoot: PodSecurityCheck = ({ containers, setters, spec }) => {
  const reason = "runAsNonRoot != true";
  const bad = setters.filter(({ context }) => context.runAsNonRoot === false);
  if (bad.length > 0)
    return { reason, detail: `${describeSetters(bad)} must not set securityContext.runAsNonRoot=false` };
  if (spec.securityContext?.runAsNonRoot) return undefined;
  const unset = containers.filter(({ securityContext }) => securityContext?.runAsNonRoot === undefined);
  return unset.length > 0
    ? {
        reason,
        detail: `pod or ${formatNames("container", namesOf(unset))} must set securityContext.runAsNonRoot=true`,
      }
    : undefined;
};

export const runAsRoot: PodSecurityCheck = ({ setters }) => {
  const bad = setters.filter(({ context }) => context.runAsUser === 0);
  return bad.length > 0
    ? { reason: "runAsUser=0", detail: `${describeSetters(bad)} must not set runAsUser=0` }
    : undefined;
};
