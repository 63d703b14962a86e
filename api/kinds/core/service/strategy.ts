/**
 * Prepares a Service between decoding and validation. Allocation (cluster IPs, node ports, families) runs between
 * `normalizeClusterIPs` and the strategy, as upstream allocates in the storage's beginCreate and beginUpdate hooks.
 * Sources: pkg/registry/core/service/strategy.go dropTypeDependentFields, storage/storage.go normalizeClusterIPs,
 * patchAllocatedValues.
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
 * Synchronizes clusterIP and clusterIPs where the client's intent is clear. Runs first on a create, and after
 * `patchAllocatedValues` on an update.
 */
export function normalizeClusterIPs(object: Service, old?: Service): void {
  const spec = specOf(object);
  if (!old) {
    if (spec.clusterIP && !spec.clusterIPs?.length) spec.clusterIPs = [spec.clusterIP];
    return;
  }
  const before = specOf(old);
  if (before.clusterIPs?.length && !spec.clusterIPs?.length && (before.clusterIP ?? "") === (spec.clusterIP ?? ""))
    spec.clusterIPs = [...before.clusterIPs];
  if ((before.clusterIP ?? "") === (spec.clusterIP ?? "") || !sameStrings(before.clusterIPs, spec.clusterIPs)) return;
  // If only clusterIP changed, the client does not know clusterIPs.
  if (before.clusterIP && !spec.clusterIP) delete spec.clusterIPs;
  else spec.clusterIPs = [spec.clusterIP ?? ""];
}

/** Keeps allocated values that an update omits. First step of an update. */
export function patchAllocatedValues(object: Service, old: Service): void {
  const spec = specOf(object);
  const before = specOf(old);
  if (needsClusterIP(before) && needsClusterIP(spec)) {
    if (!spec.clusterIP && before.clusterIP) spec.clusterIP = before.clusterIP;
    if (!spec.clusterIPs?.length && before.clusterIPs?.length) spec.clusterIPs = [...before.clusterIPs];
  }
  if (needsNodePort(before) && needsNodePort(spec)) {
    // A port without a node port inherits that of the old port with the same name, unless another port now has it.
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
 * When the type changes, drops fields that the new type does not use. Fields that the client changed as well stay, and
 * validation reports them.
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
