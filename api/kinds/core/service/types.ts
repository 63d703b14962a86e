/** Predicates on a Service's spec. Sources: pkg/api/service/util.go, pkg/registry/core/service. */

import type { ServicePort, ServiceSpec } from "../../schema/api/core.v1.js";

/** A decoded spec: every field may be absent. */
export type PartialServiceSpec = Partial<ServiceSpec>;

/** Whether clients outside the cluster can reach the Service, so that an external traffic policy is allowed. */
export const externallyAccessible = (spec: PartialServiceSpec): boolean =>
  spec.type === "LoadBalancer" ||
  spec.type === "NodePort" ||
  (spec.type === "ClusterIP" && (spec.externalIPs?.length ?? 0) > 0);

/** Whether the Service needs a health check node port. */
export const needsHealthCheckNodePort = (spec: PartialServiceSpec): boolean =>
  spec.type === "LoadBalancer" && spec.externalTrafficPolicy === "Local";
export const needsClusterIP = (spec: PartialServiceSpec): boolean => spec.type !== "ExternalName";
/** Whether the Service needs node ports: NodePort always, LoadBalancer unless it disables them. */
export const needsNodePort = (spec: PartialServiceSpec): boolean =>
  spec.type === "NodePort" || (spec.type === "LoadBalancer" && spec.allocateLoadBalancerNodePorts !== false);
/** Whether the Service is headless. Requires `clusterIPs` to have been filled in from `clusterIP`. */
export const isHeadless = (spec: PartialServiceSpec): boolean =>
  spec.clusterIPs?.length === 1 && spec.clusterIPs[0] === "None";

export const portsOf = (spec: PartialServiceSpec): ServicePort[] => spec.ports ?? [];
export const sameStrings = (a: readonly string[] | undefined, b: readonly string[] | undefined): boolean =>
  (a?.length ?? 0) === (b?.length ?? 0) && (a ?? []).every((s, i) => s === b?.[i]);
export const sameClusterIPs = (a: PartialServiceSpec, b: PartialServiceSpec): boolean =>
  (a.clusterIP ?? "") === (b.clusterIP ?? "") && sameStrings(a.clusterIPs, b.clusterIPs);

export const isLoadBalancer = (spec: PartialServiceSpec): boolean => spec.type === "LoadBalancer";
/** Whether the type allows node ports, even if the Service disables their allocation. */
export const allowsNodePorts = (spec: PartialServiceSpec): boolean => spec.type === "NodePort" || isLoadBalancer(spec);
/** Like `needsClusterIP`, but false for unknown types. */
export const hasProxiedType = (spec: PartialServiceSpec): boolean => spec.type === "ClusterIP" || allowsNodePorts(spec);
