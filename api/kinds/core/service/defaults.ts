/** Fills in the default values of a Service. Source: pkg/apis/core/v1 SetDefaults_Service. */

import type { Service, ServicePort, ServiceSpec } from "../../schema/api/core.v1.js";
import { externallyAccessible } from "./types.js";

/** Three hours, in seconds. */
const CLIENT_IP_TIMEOUT = 10800;

function defaultSessionAffinity(spec: ServiceSpec): void {
  spec.sessionAffinity ||= "None";
  if (spec.sessionAffinity === "None") delete spec.sessionAffinityConfig;
  const timeout = spec.sessionAffinityConfig?.clientIP?.timeoutSeconds;
  if (spec.sessionAffinity === "ClientIP" && (timeout === undefined || timeout === null))
    spec.sessionAffinityConfig = { clientIP: { timeoutSeconds: CLIENT_IP_TIMEOUT } };
}

function defaultPort(port: ServicePort): void {
  port.protocol ||= "TCP";
  port.targetPort ||= port.port ?? 0;
}

export function defaultService(object: Service): void {
  object.spec ??= {};
  const spec = object.spec;
  defaultSessionAffinity(spec);
  spec.type ||= "ClusterIP";
  for (const port of spec.ports ?? []) defaultPort(port);
  if (externallyAccessible(spec)) spec.externalTrafficPolicy ||= "Cluster";
  if (["NodePort", "LoadBalancer", "ClusterIP"].includes(spec.type)) spec.internalTrafficPolicy ??= "Cluster";

  if (spec.type !== "LoadBalancer") return;
  spec.allocateLoadBalancerNodePorts ??= true;
  for (const ingress of object.status?.loadBalancer?.ingress ?? []) {
    if (ingress.ip) ingress.ipMode ??= "VIP";
  }
}
