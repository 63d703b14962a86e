/**
 * What the programs of a container may do. Sources: pkg/kubelet/kuberuntime/security_context.go, helpers.go
 * getSeccompProfile.
 */
import type { Container, PodSecurityContext } from "../../../api/kinds/schema/api/core.v1.js";
import type { Recipe } from "../types.js";

type ContainerRights = Pick<Recipe, "isRootReadOnly" | "isBound" | "isPrivileged" | "isFiltered" | "capabilities">;

export function rightsOf({ securityContext: own = {} }: Container, whole: PodSecurityContext = {}): ContainerRights {
  const { privileged, capabilities } = own;
  // without a profile the container is unconfined, as mockube's nodes do not set seccompDefault
  const { type = "Unconfined" } = own.seccompProfile ?? whole.seccompProfile ?? {};
  return {
    ...(own.readOnlyRootFilesystem ? { isRootReadOnly: true } : {}),
    ...(own.allowPrivilegeEscalation === false ? { isBound: true } : {}),
    ...(privileged ? { isPrivileged: true } : {}),
    // containerd ignores the profile of a privileged container
    ...(type !== "Unconfined" && !privileged ? { isFiltered: true } : {}),
    ...(capabilities ? { capabilities } : {}),
  };
}
