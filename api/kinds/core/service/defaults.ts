/** Fills in the default values of a Service. Source: pkg/apis/core/v1 SetDefaults_Service. */

import type { Service, ServiceSpec } from "../../schema/api/core.v1.js";
import { externallyAccessible, hasProxiedType, isLoadBalancer, portsOf } from "./types.js";

const AFFINITY_TIMEOUT_SECONDS = 3 * 60 * 60;

function defaultSessionAffinity(spec: ServiceSpec): void {
  spec.sessionAffinity ||= "None";
  if (spec.sessionAffinity === "None") delete spec.sessionAffinityConfig;
  if (spec.sessionAffinity !== "ClientIP") return;
  const timeoutSeconds = spec.sessionAffinityConfig?.clientIP?.timeoutSeconds ?? AFFINITY_TIMEOUT_SECONDS;
  spec.sessionAffinityConfig = { clientIP: { timeoutSeconds } };
}

function defaultLoadBalancer({ spec, status }: Service): void {
  spec.allocateLoadBalancerNodePorts ??= true;
  for (const ingress of status?.loadBalancer?.ingress ?? []) {
    if (ingress.ip) ingress.ipMode ??= "VIP";
  }
}

export function defaultService(object: Service): void {
  object.spec ??= {};
  const { spec } = object;
  spec.type ||= "ClusterIP";
  defaultSessionAffinity(spec);
  for (const port of portsOf(spec)) {
    port.protocol ||= "TCP";
    port.targetPort ||= port.port ?? 0;
  }
  if (externallyAccessible(spec)) spec.externalTrafficPolicy ||= "Cluster";
  if (hasProxiedType(spec)) spec.internalTrafficPolicy ??= "Cluster";
  if (isLoadBalancer(spec)) defaultLoadBalancer(object);
}
