/**
 * Warns about Service fields that are deprecated or ignored, and about questionable IP addresses. Source:
 * pkg/api/service/warnings.go.
 */

import { warningsForCIDR, warningsForIP } from "../../../machinery/ip.js";
import type { Service } from "../../schema/api/core.v1.js";
import type { PartialServiceSpec } from "./types.js";

const TOPOLOGY_HINTS = "service.kubernetes.io/topology-aware-hints";

export function serviceWarnings(object: Service): string[] {
  const spec: PartialServiceSpec = object.spec ?? {};
  const result: string[] = [];
  if (object.metadata.annotations?.[TOPOLOGY_HINTS] !== undefined)
    result.push(`annotation ${TOPOLOGY_HINTS} is deprecated, please use service.kubernetes.io/topology-mode instead`);
  if (spec.clusterIP && spec.clusterIP !== "None")
    result.push(...(spec.clusterIPs ?? []).flatMap((ip, i) => warningsForIP(`spec.clusterIPs[${i}]`, ip)));
  const headless = spec.type === "ClusterIP" && spec.clusterIP === "None";
  const external = spec.externalIPs ?? [];
  if (headless) {
    if (spec.loadBalancerIP) result.push("spec.loadBalancerIP is ignored for headless services");
    if (external.length > 0) result.push("spec.externalIPs is ignored for headless services");
    if (spec.sessionAffinity !== "None") result.push("spec.SessionAffinity is ignored for headless services");
  }
  result.push(...external.flatMap((ip, i) => warningsForIP(`spec.externalIPs[${i}]`, ip)));
  if (external.length > 0 && !headless && spec.type !== "ExternalName")
    result.push("spec.externalIPs is deprecated and may no longer be implemented in some clusters");
  if (spec.loadBalancerIP) result.push(...warningsForIP("spec.loadBalancerIP", spec.loadBalancerIP));
  result.push(
    ...(spec.loadBalancerSourceRanges ?? []).flatMap((cidr, i) =>
      warningsForCIDR(`spec.loadBalancerSourceRanges[${i}]`, cidr),
    ),
  );
  if (spec.type === "ExternalName" && external.length > 0)
    result.push('spec.externalIPs is ignored when spec.type is "ExternalName"');
  if (spec.type !== "ExternalName" && spec.externalName)
    result.push('spec.externalName is ignored when spec.type is not "ExternalName"');
  if (spec.trafficDistribution === "PreferClose")
    result.push('spec.trafficDistribution: "PreferClose" is deprecated; use "PreferSameZone"');
  return result;
}
