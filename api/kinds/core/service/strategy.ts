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
  if (!old) {
    if (spec.clusterIP && !spec.clusterIPs?.length) spec.clusterIPs = [spec.clusterIP];
    return;
  }
  const oldSpec = specOf(old);
  // If the update omits `clusterIPs` but leaves `clusterIP` unchanged, restore the stored list.
  if (oldSpec.clusterIPs?.length && !spec.clusterIPs?.length && (oldSpec.clusterIP ?? "") === (spec.clusterIP ?? ""))
    spec.clusterIPs = [...oldSpec.clusterIPs];
  if ((oldSpec.clusterIP ?? "") === (spec.clusterIP ?? "") || !sameStrings(oldSpec.clusterIPs, spec.clusterIPs)) return;
  // Only `clusterIP` has changed. Assume that the client is unaware of `clusterIPs`, and update that list to match.
  if (oldSpec.clusterIP && !spec.clusterIP) delete spec.clusterIPs;
  else spec.clusterIPs = [spec.clusterIP ?? ""];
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
    if (!spec.clusterIPs?.length && oldSpec.clusterIPs?.length) spec.clusterIPs = [...oldSpec.clusterIPs];
  }
  if (needsNodePort(oldSpec) && needsNodePort(spec)) {
    // If a port omits `nodePort`, reuse the number from the stored port with the same name, unless the update gives
    // that number to another port.
    const requestedNodePorts = new Set(portsOf(spec).map((port) => port.nodePort));
    const retainedNodePorts = new Set(
      portsOf(oldSpec).flatMap((port) =>
        port.nodePort && requestedNodePorts.has(port.nodePort) ? [port.nodePort] : [],
      ),
    );
    const oldNodePortsByName = new Map(portsOf(oldSpec).map((port) => [port.name ?? "", port.nodePort ?? 0]));
    for (const port of portsOf(spec)) {
      const oldNodePort = oldNodePortsByName.get(port.name ?? "");
      if (!port.nodePort && oldNodePort && !retainedNodePorts.has(oldNodePort)) port.nodePort = oldNodePort;
    }
  }
  if (
    needsHealthCheckNodePort(oldSpec) &&
    needsHealthCheckNodePort(spec) &&
    !spec.healthCheckNodePort &&
    oldSpec.healthCheckNodePort
  )
    spec.healthCheckNodePort = oldSpec.healthCheckNodePort;
}

const typeAllowsNodePorts = (spec: PartialServiceSpec): boolean =>
  spec.type === "NodePort" || spec.type === "LoadBalancer";

/**
 * Removes the fields that no longer apply after a change of the Service's type. If the same update also edits such a
 * field, the field is kept so that validation rejects it.
 */
export function dropTypeDependentFields(object: Service, old: Service): void {
  const spec = specOf(object);
  const oldSpec = specOf(old);
  if (needsClusterIP(oldSpec) && !needsClusterIP(spec)) {
    if (sameClusterIPs(oldSpec, spec)) {
      delete spec.clusterIP;
      delete spec.clusterIPs;
    }
    if (sameStrings(oldSpec.ipFamilies, spec.ipFamilies)) delete spec.ipFamilies;
    if ((oldSpec.ipFamilyPolicy ?? "") === (spec.ipFamilyPolicy ?? "")) delete spec.ipFamilyPolicy;
  }
  if (typeAllowsNodePorts(oldSpec) && !typeAllowsNodePorts(spec)) {
    const previous = new Set(portsOf(oldSpec).map((port) => port.nodePort));
    if (portsOf(spec).every((port) => !port.nodePort || previous.has(port.nodePort)))
      for (const port of portsOf(spec)) delete port.nodePort;
  }
  if (
    needsHealthCheckNodePort(oldSpec) &&
    !needsHealthCheckNodePort(spec) &&
    (oldSpec.healthCheckNodePort ?? 0) === (spec.healthCheckNodePort ?? 0)
  )
    delete spec.healthCheckNodePort;
  if (oldSpec.type === "LoadBalancer" && spec.type !== "LoadBalancer") {
    if (oldSpec.allocateLoadBalancerNodePorts === spec.allocateLoadBalancerNodePorts)
      delete spec.allocateLoadBalancerNodePorts;
    if (oldSpec.loadBalancerClass === spec.loadBalancerClass) delete spec.loadBalancerClass;
  }
  if (
    externallyAccessible(oldSpec) &&
    !externallyAccessible(spec) &&
    oldSpec.externalTrafficPolicy === spec.externalTrafficPolicy
  )
    delete spec.externalTrafficPolicy;
  if (spec.type !== "LoadBalancer") object.status = { ...object.status, loadBalancer: {} };
}
