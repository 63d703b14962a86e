/**
 * Builds the settings with which a container's program starts. Source: kubelet_pods.go GenerateRunContainerOptions,
 * kuberuntime_container.go generateContainerConfig.
 */

import type { Container, PodSecurityContext, Sysctl } from "../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../client/api.js";
import { LOWEST_PORT_SYSCTL } from "../../containers/contract/index.js";
import { containerGPUs } from "../devices/claimed.js";
import { computePodHostname, kernelHostname } from "../network/hostname.js";
import { resolveImage } from "../pod/identity.js";
import type { ContainerRecord } from "../pod/records.js";
import type { StartSnapshot } from "../pod/start-inputs.js";
import { buildEnvironment } from "./environment.js";
import { expandReferences } from "./expand.js";
import { computeLimits } from "./limits.js";
import { buildMounts } from "./mounts.js";
import type { LaunchConfig, PodEnvironment } from "./pod-environment.js";
import { securitySettings } from "./security.js";
import type { ContainerStart } from "./start.js";

/** Resolves a container's user and groups. Unset values default to the image's settings. */
function resolveUser(
  { securityContext: containerContext = {} }: Container,
  podContext: PodSecurityContext = {},
): Pick<LaunchConfig, "uid" | "gid" | "groups"> {
  const uid = containerContext.runAsUser ?? podContext.runAsUser;
  const gid = containerContext.runAsGroup ?? podContext.runAsGroup;
  const groups = [
    ...(podContext.fsGroup === undefined ? [] : [podContext.fsGroup]),
    ...(podContext.supplementalGroups ?? []),
  ];
  return {
    ...(uid === undefined ? {} : { uid }),
    ...(gid === undefined ? {} : { gid }),
    ...(groups.length > 0 ? { groups } : {}),
  };
}

/**
 * containerd opens the ports below 1024 to all users, but only in a pod's own network namespace. An init container can
 * do the same for the node. Source: internal/cri/server/podsandbox/sandbox_run_linux.go.
 */
function sysctlsOf({ spec: { securityContext, hostNetwork, initContainers = [] } }: Pod): readonly Sysctl[] {
  const sysctls = securityContext?.sysctls ?? [];
  if (!hostNetwork || JSON.stringify(initContainers).includes("ip_unprivileged_port_start")) return sysctls;
  return [...sysctls, { name: LOWEST_PORT_SYSCTL, value: "1024" }];
}

export function buildBaseConfig(start: ContainerStart): LaunchConfig {
  const { podEnv, container } = start;
  const pod = podEnv.pod();
  const env = buildEnvironment(start);
  const podHostname = computePodHostname(pod, podEnv.dns.domain);
  const expandVariables = (words: readonly string[] = []): readonly string[] =>
    words.map((word) => expandReferences(word, (name) => env.get(name)));
  const gpus = containerGPUs(pod, container, podEnv.node(), podEnv.deviceClaim);
  const sysctls = sysctlsOf(pod);
  const { command, args, workingDir, stdin, stdinOnce, tty, terminationMessagePath, ports } = container;
  return {
    image: resolveImage(container.image).reference,
    ...(command?.length ? { command: expandVariables(command) } : {}),
    ...(args?.length ? { args: expandVariables(args) } : {}),
    env,
    ...(workingDir ? { workingDir } : {}),
    ...resolveUser(container, pod.spec.securityContext),
    hostname: kernelHostname(pod, podHostname),
    address: pod.status?.podIP ?? "",
    ...(pod.spec.hostNetwork ? { ports: (ports ?? []).map(({ containerPort }) => containerPort) } : {}),
    mounts: buildMounts(start, env, podHostname),
    ...securitySettings(container, pod.spec.securityContext),
    ...(sysctls.length > 0
      ? { sysctls: new Map(sysctls.map(({ name, value }) => [name.replaceAll("/", "."), value])) }
      : {}),
    ...(gpus.length > 0 ? { gpus } : {}),
    ...(stdin ? { stdin } : {}),
    ...(stdinOnce ? { stdinOnce } : {}),
    ...(tty ? { tty } : {}),
    ...(terminationMessagePath ? { terminationMessagePath } : {}),
  };
}

/**
 * Chooses the container's PID namespace: the pod's shared one, that of an ephemeral container's target, or its own.
 * Source: kuberuntime_container_linux.go, pkg/kubelet/util PidNamespaceForPod.
 */
function resolvePidNamespace(
  { metadata, spec, status }: Pod,
  { id = "", role, spec: container }: ContainerRecord,
): LaunchConfig["pidNamespace"] {
  if (spec.shareProcessNamespace) return { name: metadata.uid ?? "", hasPauseProcess: true };
  const targetName = role === "ephemeral" ? container.targetContainerName : undefined;
  const target = status?.containerStatuses?.find(({ name }) => name === targetName);
  return { name: target?.containerID ?? id, hasPauseProcess: false };
}

/**
 * Builds a container's launch config. Programs start lazily, so this may be called long after the container was
 * reported as started. `container` and `snapshot` hold the spec and the inputs from that earlier time.
 */
export function buildLaunchConfig(
  containerRecord: ContainerRecord,
  container: Container,
  snapshot: StartSnapshot,
  podEnv: PodEnvironment,
): LaunchConfig {
  return {
    ...buildBaseConfig({ ...snapshot, podEnv, container }),
    pidNamespace: resolvePidNamespace(podEnv.pod(), containerRecord),
    // A resize can change the limits while the container runs.
    limits: () => computeLimits(podEnv.pod(), containerRecord.spec, podEnv.node()),
  };
}
