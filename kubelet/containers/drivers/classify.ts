/** Decides whether a container's program can be deferred without a difference that a user could see. */
import type { PodSpec } from "../../../api/kinds/schema/api/core.v1.js";
import type { CommandContext, Containers, IdleProgram, ProgramActivity } from "../../../containers/contract/index.js";
import type { LaunchConfig } from "../../launch-config/pod-environment.js";
import { resolveImage } from "../../pod/identity.js";
import type { ContainerSpec } from "../../pod/spec.js";

type Classifier = Pick<Containers, "classifyCommand">;

/** The security settings that can prevent the container from writing files; undefined for most containers. */
function findWriteRestriction(
  pod: Pick<PodSpec, "securityContext" | "volumes">,
  { securityContext, volumeMounts = [] }: ContainerSpec,
): CommandContext["writeRestriction"] {
  const uid = securityContext?.runAsUser ?? pod.securityContext?.runAsUser;
  const isRootReadOnly = securityContext?.readOnlyRootFilesystem === true;
  const dropsCapabilities = (securityContext?.capabilities?.drop?.length ?? 0) > 0;
  if (!uid && !isRootReadOnly && !dropsCapabilities) return undefined;
  const isWritableByAll = (name: string): boolean =>
    pod.volumes?.some((volume) => volume.name === name && volume.emptyDir && volume.emptyDir.mode === undefined) ===
    true;
  const writableMounts = volumeMounts.filter(({ name, readOnly }) => !readOnly && isWritableByAll(name));
  return { uid, isRootReadOnly, dropsCapabilities, writablePaths: writableMounts.map(({ mountPath }) => mountPath) };
}

/** Classifies one container of a pod. `launchConfig` is called only if the spec does not say enough. */
export function classifyContainer(
  containers: Classifier,
  spec: ContainerSpec,
  pod: Pick<PodSpec, "securityContext" | "volumes" | "shareProcessNamespace">,
  launchConfig?: () => LaunchConfig,
): ProgramActivity {
  const hasReferences = [...(spec.command ?? []), ...(spec.args ?? [])].some((word) => word.includes("$("));
  const needsConfig = hasReferences || (spec.envFrom?.length ?? 0) > 0;
  const config = needsConfig ? launchConfig?.() : undefined;
  const { command, args } = config ?? spec;
  const activity = containers.classifyCommand(resolveImage(spec.image).reference, command, args, {
    volumeMounts: spec.volumeMounts,
    variables: config ? [...config.env.keys()] : spec.env?.map(({ name }) => name),
    writeRestriction: findWriteRestriction(pod, spec),
  });
  if (typeof activity === "string") return activity;
  // In a shared process namespace, other containers see the process, and it is not PID 1. A working directory may be
  // created in a volume, or be forbidden.
  const isVisible = pod.shareProcessNamespace || spec.workingDir || (needsConfig && !config);
  return isVisible ? "acts" : activity;
}

/**
 * Whether a server is certain to get its ports. If another program in its network namespace could take one, the order
 * of their starts decides, so the server must not be deferred.
 */
export function ownsItsPorts(
  containers: Classifier,
  spec: ContainerSpec,
  pod: PodSpec,
  { ports }: IdleProgram,
): boolean {
  if (ports.length === 0) return true;
  // A sysctl may reserve the port for root.
  if (pod.hostNetwork || pod.securityContext?.sysctls?.length) return false;
  const sidecars = pod.initContainers?.filter(({ restartPolicy }) => restartPolicy === "Always") ?? [];
  return [...sidecars, ...pod.containers].every((other) => {
    if (other.name === spec.name) return true;
    const activity = classifyContainer(containers, other, pod);
    return activity === "none" || (activity !== "acts" && !activity.ports.some((port) => ports.includes(port)));
  });
}
