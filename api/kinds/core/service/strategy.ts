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
  const before = specOf(old);
  // If the update omits `clusterIPs` but leaves `clusterIP` unchanged, restore the stored list.
  if (before.clusterIPs?.length && !spec.clusterIPs?.length && (before.clusterIP ?? "") === (spec.clusterIP ?? ""))
    spec.clusterIPs = [...before.clusterIPs];
  if ((before.clusterIP ?? "") === (spec.clusterIP ?? "") || !sameStrings(before.clusterIPs, spec.clusterIPs)) return;
  // Only `clusterIP` has changed. Assume that the client is unaware of `clusterIPs`, and update that list to match.
  if (before.clusterIP && !spec.clusterIP) delete spec.clusterIPs;
  else spec.clusterIPs = [spec.clusterIP ?? ""];
}

/**
 * Copies the allocated cluster IPs and node ports from the stored Service if an update omits them. This is the first
 * step of an update.
 */
export function patchAllocatedValues(object: Service, old: Service): void {
  const spec = specOf(object);
  const before = specOf(old);
  if (needsClusterIP(before) && needsClusterIP(spec)) {
    if (!spec.clusterIP && before.clusterIP) spec.clusterIP = before.clusterIP;
    if (!spec.clusterIPs?.length && before.clusterIPs?.length) spec.clusterIPs = [...before.clusterIPs];
  }
  if (needsNodePort(before) && needsNodePort(spec)) {
    // If a port omits `nodePort`, reuse the number from the stored port with the same name, unless the update gives
    // that number to another port.
    const requestedNodePorts = new Set(portsOf(spec).map((port) => port.nodePort));
    const retainedNodePorts = new Set(
      portsOf(before).flatMap((port) =>
        port.nodePort && requestedNodePorts.has(port.nodePort) ? [port.nodePort] : [],
      ),
    );
    const oldNodePortsByName = new Map(portsOf(before).map((port) => [port.name ?? "", port.nodePort ?? 0]));
    for (const port of portsOf(spec)) {
      const previous = oldNodePortsByName.get(port.name ?? "");
      if (!port.nodePort && previous && !retainedNodePorts.has(previous)) port.nodePort = previous;
    }
  }
  if (
    needsHealthCheckNodePort(before) &&
    needsHealthCheckNodePort(spec) &&
    !spec.healthCheckNodePort &&
    before.healthCheckNodePort
  )
    spec.healthCheckNodePort = before.healthCheckNodePort;
}

const wantsNodePorts = (spec: PartialServiceSpec): boolean => spec.type === "NodePort" || spec.type === "LoadBalancer";

/**
 * Removes the fields that no longer apply after a change of the Service's type. If the same update also edits such a
 * field, the field is kept so that validation rejects it.
 */
export function dropTypeDependentFields(object: Service, old: Service): void {
  const spec = specOf(object);
  const before = specOf(old);
  if (needsClusterIP(before) && !needsClusterIP(spec)) {
    if (sameClusterIPs(before, spec)) {
      delete spec.clusterIP;
      delete spec.clusterIPs;
    }
    if (sameStrings(before.ipFamilies, spec.ipFamilies)) delete spec.ipFamilies;
    if ((before.ipFamilyPolicy ?? "") === (spec.ipFamilyPolicy ?? "")) delete spec.ipFamilyPolicy;
  }
  if (wantsNodePorts(before) && !wantsNodePorts(spec)) {
    const previous = new Set(portsOf(before).map((port) => port.nodePort));
    if (portsOf(spec).every((port) => !port.nodePort || previous.has(port.nodePort)))
      for (const port of portsOf(spec)) delete port.nodePort;
  }
  if (
    needsHealthCheckNodePort(before) &&
    !needsHealthCheckNodePort(spec) &&
    (before.healthCheckNodePort ?? 0) === (spec.healthCheckNodePort ?? 0)
  )
    delete spec.healthCheckNodePort;
  if (before.type === "LoadBalancer" && spec.type !== "LoadBalancer") {
    if (before.allocateLoadBalancerNodePorts === spec.allocateLoadBalancerNodePorts)
      delete spec.allocateLoadBalancerNodePorts;
    if (before.loadBalancerClass === spec.loadBalancerClass) delete spec.loadBalancerClass;
  }
  if (
    externallyAccessible(before) &&
    !externallyAccessible(spec) &&
    before.externalTrafficPolicy === spec.externalTrafficPolicy
  )
    delete spec.externalTrafficPolicy;
  if (spec.type !== "LoadBalancer") object.status = { ...object.status, loadBalancer: {} };
}
