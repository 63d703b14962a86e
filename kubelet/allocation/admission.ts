/**
 * Decides whether a node accepts a pod that is bound to it. Pure. Sources: pkg/kubelet/lifecycle/predicate.go,
 * pkg/scheduler/eventhandlers.go AdmissionCheck, noderesources/fit.go.
 */

import { safeSysctls } from "../../api/kinds/podsecurity/checks/kernel.js";
import type { Features } from "../../api/kinds/releases/types.js";
import { quote } from "../../api/machinery/field.js";
import type { Node, Pod } from "../../client/api.js";
import { fitsNodeAffinity, untoleratedTaint } from "../../client/helpers/nodes.js";
import { allocatableOf } from "../node/status.js";
import type { NodeCapacity, PodDemand } from "./node-capacity.js";

export interface PodRejection {
  readonly reason: string;
  readonly message: string;
}

const predicateFailure = (reason: string, cause: string): PodRejection => ({
  reason,
  message: `Predicate ${reason} failed: ${cause}`,
});

const OS_LABEL = "kubernetes.io/os";
const NATIVE_RESOURCES = ["cpu", "memory", "ephemeral-storage"];

/** Rejects a pod whose operating system differs from the node's. */
function checkOs({ metadata, spec }: Pod, node: Node): PodRejection | undefined {
  const os = node.metadata.labels?.[OS_LABEL] ?? "linux";
  if ((metadata.labels?.[OS_LABEL] ?? os) !== os)
    return {
      reason: "PodOSSelectorNodeLabelDoesNotMatch",
      message: "Failed to admit pod as the `kubernetes.io/os` label doesn't match node label",
    };
  if ((spec?.os?.name ?? os) !== os)
    return { reason: "PodOSNotSupported", message: "Failed to admit pod as the OS field doesn't match node OS" };
  return undefined;
}

/**
 * Lists the resources that the pod requests, with the native ones first. Omits those that a ResourceClaim provides.
 * Source: removeMissingExtendedResources.
 */
function resourcesToCheck({ status }: Pod, demand: PodDemand): string[] {
  const claimed = new Set(
    status?.extendedResourceClaimStatus?.requestMappings?.map(({ resourceName }) => resourceName),
  );
  const names = Object.keys(demand.requests).filter((name) => demand.requests[name] > 0 && !claimed.has(name));
  return [
    ...NATIVE_RESOURCES.filter((name) => names.includes(name)),
    ...names.filter((name) => !NATIVE_RESOURCES.includes(name)),
  ];
}

/**
 * Returns a rejection for the first resource of which the node has too little. A resource is not checked if the node
 * does not list it.
 */
function checkResources(pod: Pod, demand: PodDemand, node: Node, capacity: NodeCapacity): PodRejection | undefined {
  const { uid = "" } = pod.metadata;
  const allocatable = capacity.parseCapacity(allocatableOf(node));
  const checkResource = (name: string, requested: number, used: number): PodRejection | undefined =>
    allocatable[name] === undefined || requested <= allocatable[name] - used
      ? undefined
      : {
          reason: `OutOf${name}`,
          message: `Node didn't have enough resource: ${name}, requested: ${requested}, used: ${used}, capacity: ${allocatable[name]}`,
        };

  const tooManyPods = checkResource("pods", 1, capacity.countOtherPods(uid));
  if (tooManyPods) return tooManyPods;
  for (const name of resourcesToCheck(pod, demand)) {
    const rejection = checkResource(name, demand.requests[name], capacity.usedByOtherPods(uid, name));
    if (rejection) return rejection;
  }
  return undefined;
}

/** Sysctls that are safe because they affect only the pod. Source: pkg/kubelet/sysctl/safe_sysctls.go. */
const SAFE_SYSCTLS = new Set(safeSysctls(32));

const TCP_LATENCY_SYSCTLS = ["net.ipv4.tcp_slow_start_after_idle", "net.ipv4.tcp_notsent_lowat"];

/**
 * Returns a rejection if the pod sets a sysctl that is not on the safe list. Source: pkg/kubelet/sysctl/allowlist.go.
 */
function checkSysctls({ spec }: Pod, features: Features): PodRejection | undefined {
  const names = (spec?.securityContext?.sysctls ?? []).map(({ name }) => name.replaceAll("/", "."));
  const isSafe = (name: string): boolean =>
    SAFE_SYSCTLS.has(name) || (features.SafeTCPLatencySysctls && TCP_LATENCY_SYSCTLS.includes(name));
  const unsafe = names.find((name) => !isSafe(name));
  return unsafe === undefined
    ? undefined
    : { reason: "SysctlForbidden", message: `forbidden sysctl: ${quote(unsafe)} not allowlisted` };
}

/** Returns the first reason why the node rejects the pod, if any. */
export function findRejection(
  pod: Pod,
  demand: PodDemand,
  node: Node,
  capacity: NodeCapacity,
  features: Features,
): PodRejection | undefined {
  const rejection = checkSysctls(pod, features) ?? checkOs(pod, node) ?? checkResources(pod, demand, node, capacity);
  if (rejection) return rejection;
  if (!fitsNodeAffinity(pod.spec, { name: node.metadata.name ?? "", labels: node.metadata.labels ?? {} }))
    return predicateFailure("NodeAffinity", "node(s) didn't match Pod's node affinity/selector");
  if (!capacity.arePortsFree(pod.metadata.uid ?? "", demand.ports))
    return predicateFailure("NodePorts", "node(s) didn't have free ports for the requested pod ports");
  if (untoleratedTaint(pod.spec?.tolerations, node.spec?.taints, ["NoExecute"]))
    return predicateFailure("TaintToleration", "node(s) had taints that the pod didn't tolerate");
  return undefined;
}
