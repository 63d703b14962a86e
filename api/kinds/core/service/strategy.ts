/**
 * Prepares a Service between decoding and validation. Cluster IPs, node ports and IP families are allocated after
 * `normalizeClusterIPs` and before `dropTypeDependentFields`. This matches upstream, which allocates them in its
 * storage's beginCreate and beginUpdate hooks. Sources: pkg/registry/core/service/strategy.go dropTypeDependentFields,
 * storage/storage.go normalizeClusterIPs, patchAllocatedValues.
 */

import type { Service } from "../../schema/api/core.v1.js";
import {
  externallyAccessible,
  needsClusterIP,
  needsHealthCheckNodePort,
  needsNodePort,
  type PartialServiceSpec,
  portsOf,
  sameClusterIPs,
  sameStrings,
} from "./types.js";

const specOf = (object: Service): PartialServiceSpec => object.spec ?? {};

/**
 * Keeps `clusterIPs` consistent with `clusterIP` if the client has set or changed only `clusterIP`. This is the first
 * step of a create. On an update, it runs after `patchAllocatedValues`.
 */
export function normalizeClusterIPs(object: Service, old?: Service): void {
  const spec = specOf(object);
  if (old) normalizeUpdatedClusterIPs(spec, specOf(old));
  else if (spec.clusterIP && !spec.clusterIPs?.length) spec.clusterIPs = [spec.clusterIP];
}

function restoreOmittedClusterIPs(spec: PartialServiceSpec, oldSpec: PartialServiceSpec): void {
  if (!spec.clusterIPs?.length && oldSpec.clusterIPs?.length) spec.clusterIPs = [...oldSpec.clusterIPs];
}

function normalizeUpdatedClusterIPs(spec: PartialServiceSpec, oldSpec: PartialServiceSpec): void {
  if ((oldSpec.clusterIP ?? "") === (spec.clusterIP ?? "")) {
    restoreOmittedClusterIPs(spec, oldSpec);
    return;
  }
  if (!sameStrings(oldSpec.clusterIPs, spec.clusterIPs)) return;

  // Only `clusterIP` has changed. Assume that the client is unaware of `clusterIPs`, and update that list to match.
  if (oldSpec.clusterIP && !spec.clusterIP) delete spec.clusterIPs;
  else spec.clusterIPs = [spec.clusterIP ?? ""];
}

/**
 * If a port omits `nodePort`, reuses the number from the stored port with the same name, unless the update gives that
 * number to another port.
 */
function restoreOmittedNodePorts(spec: PartialServiceSpec, oldSpec: PartialServiceSpec): void {
  const requestedNodePorts = new Set(portsOf(spec).map((port) => port.nodePort));
  const oldNodePortsByName = new Map(portsOf(oldSpec).map((port) => [port.name ?? "", port.nodePort ?? 0]));
  for (const port of portsOf(spec)) {
    const oldNodePort = oldNodePortsByName.get(port.name ?? "");
    if (!port.nodePort && oldNodePort && !requestedNodePorts.has(oldNodePort)) port.nodePort = oldNodePort;
  }
}

/**
 * Copies the allocated cluster IPs and node ports from the stored Service if an update omits them. This is the first
 * step of an update.
 */
export function patchAllocatedValues(object: Service, old: Service): void {
  const spec = specOf(object);
  const oldSpec = specOf(old);
  if (needsClusterIP(oldSpec) && needsClusterIP(spec)) {
    if (!spec.clusterIP && oldSpec.clusterIP) spec.clusterIP = oldSpec.clusterIP;
    restoreOmittedClusterIPs(spec, oldSpec);
  }
  if (needsNodePort(oldSpec) && needsNodePort(spec)) restoreOmittedNodePorts(spec, oldSpec);

  const keepsHealthCheck = needsHealthCheckNodePort(oldSpec) && needsHealthCheckNodePort(spec);
  if (keepsHealthCheck && oldSpec.healthCheckNodePort) spec.healthCheckNodePort ||= oldSpec.healthCheckNodePort;
}

const typeAllowsNodePorts = (spec: PartialServiceSpec): boolean =>
  spec.type === "NodePort" || spec.type === "LoadBalancer";

const isLoadBalancer = (spec: PartialServiceSpec): boolean => spec.type === "LoadBalancer";

function dropUnchangedClusterIPFields(spec: PartialServiceSpec, oldSpec: PartialServiceSpec): void {
  if (sameClusterIPs(oldSpec, spec)) {
    delete spec.clusterIP;
    delete spec.clusterIPs;
  }
  if (sameStrings(oldSpec.ipFamilies, spec.ipFamilies)) delete spec.ipFamilies;
  if ((oldSpec.ipFamilyPolicy ?? "") === (spec.ipFamilyPolicy ?? "")) delete spec.ipFamilyPolicy;
}

function dropUnchangedNodePorts(spec: PartialServiceSpec, oldSpec: PartialServiceSpec): void {
  const previous = new Set(portsOf(oldSpec).map((port) => port.nodePort));
  const hasNewNodePort = portsOf(spec).some((port) => port.nodePort && !previous.has(port.nodePort));
  if (hasNewNodePort) return;
  for (const port of portsOf(spec)) delete port.nodePort;
}

function dropUnchangedLoadBalancerFields(spec: PartialServiceSpec, oldSpec: PartialServiceSpec): void {
  if (oldSpec.allocateLoadBalancerNodePorts === spec.allocateLoadBalancerNodePorts)
    delete spec.allocateLoadBalancerNodePorts;
  if (oldSpec.loadBalancerClass === spec.loadBalancerClass) delete spec.loadBalancerClass;
}

/**
 * Removes the fields that no longer apply after a change of the Service's type. If the same update also edits such a
 * field, the field is kept so that validation rejects it.
 */
export function dropTypeDependentFields(object: Service, old: Service): void {
  const spec = specOf(object);
  const oldSpec = specOf(old);
  const noLonger = (holds: (candidate: PartialServiceSpec) => boolean): boolean => holds(oldSpec) && !holds(spec);

  if (noLonger(needsClusterIP)) dropUnchangedClusterIPFields(spec, oldSpec);
  if (noLonger(typeAllowsNodePorts)) dropUnchangedNodePorts(spec, oldSpec);
  if (noLonger(needsHealthCheckNodePort) && (oldSpec.healthCheckNodePort ?? 0) === (spec.healthCheckNodePort ?? 0))
    delete spec.healthCheckNodePort;
  if (noLonger(isLoadBalancer)) dropUnchangedLoadBalancerFields(spec, oldSpec);
  if (noLonger(externallyAccessible) && oldSpec.externalTrafficPolicy === spec.externalTrafficPolicy)
    delete spec.externalTrafficPolicy;
  if (!isLoadBalancer(spec)) object.status = { ...object.status, loadBalancer: {} };
}
