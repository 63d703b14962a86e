/**
 * Warns about Service fields that are deprecated or ignored, and about questionable IP addresses. Source:
 * pkg/api/service/warnings.go.
 */

import { warningsForCIDR, warningsForIP } from "../../../machinery/ip.js";
import type { Service } from "../../schema/api/core.v1.js";
import type { PartialServiceSpec } from "./types.js";

const TOPOLOGY_HINTS = "service.kubernetes.io/topology-aware-hints";

const isHeadlessClusterIP = (spec: PartialServiceSpec): boolean =>
  spec.type === "ClusterIP" && spec.clusterIP === "None";

function clusterIPWarnings(spec: PartialServiceSpec): string[] {
  if (!spec.clusterIP || spec.clusterIP === "None") return [];
  return (spec.clusterIPs ?? []).flatMap((ip, i) => warningsForIP(`spec.clusterIPs[${i}]`, ip));
}

function headlessWarnings(spec: PartialServiceSpec): string[] {
  if (!isHeadlessClusterIP(spec)) return [];
  const result: string[] = [];
  if (spec.loadBalancerIP) result.push("spec.loadBalancerIP is ignored for headless services");
  if (spec.externalIPs?.length) result.push("spec.externalIPs is ignored for headless services");
  if (spec.sessionAffinity !== "None") result.push("spec.SessionAffinity is ignored for headless services");
  return result;
}

function externalIPWarnings(spec: PartialServiceSpec): string[] {
  if (!spec.externalIPs?.length) return [];
  const result = spec.externalIPs.flatMap((ip, i) => warningsForIP(`spec.externalIPs[${i}]`, ip));
  if (!isHeadlessClusterIP(spec) && spec.type !== "ExternalName")
    result.push("spec.externalIPs is deprecated and may no longer be implemented in some clusters");
  return result;
}

const loadBalancerWarnings = (spec: PartialServiceSpec): string[] => [
  ...(spec.loadBalancerIP ? warningsForIP("spec.loadBalancerIP", spec.loadBalancerIP) : []),
  ...(spec.loadBalancerSourceRanges ?? []).flatMap((cidr, i) =>
    warningsForCIDR(`spec.loadBalancerSourceRanges[${i}]`, cidr),
  ),
];

function annotationWarnings({ metadata }: Service): string[] {
  if (metadata.annotations?.[TOPOLOGY_HINTS] === undefined) return [];
  return [`annotation ${TOPOLOGY_HINTS} is deprecated, please use service.kubernetes.io/topology-mode instead`];
}

export function serviceWarnings(object: Service): string[] {
  const spec: PartialServiceSpec = object.spec ?? {};
  const result = [
    ...annotationWarnings(object),
    ...clusterIPWarnings(spec),
    ...headlessWarnings(spec),
    ...externalIPWarnings(spec),
    ...loadBalancerWarnings(spec),
  ];
  if (spec.type === "ExternalName" && spec.externalIPs?.length)
    result.push('spec.externalIPs is ignored when spec.type is "ExternalName"');
  if (spec.type !== "ExternalName" && spec.externalName)
    result.push('spec.externalName is ignored when spec.type is not "ExternalName"');
  if (spec.trafficDistribution === "PreferClose")
    result.push('spec.trafficDistribution: "PreferClose" is deprecated; use "PreferSameZone"');
  return result;
}
