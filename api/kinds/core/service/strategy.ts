/**
 * Prepares a Service between decoding and validation. Cluster IPs, node ports and IP families are allocated after
 * `normalizeClusterIPs` and before `dropTypeDependentFields`. This matches upstream, which allocates them in its
 * storage's beginCreate and beginUpdate hooks. Sources: pkg/registry/core/service/strategy.go dropTypeDependentFields,
 * storage/storage.go normalizeClusterIPs, patchAllocatedValues.
 */

import type { Service } from "../../schema/api/core.v1.js";
import { setOrDelete } from "../optional-fields.js";
import {
  allowsNodePorts,
  externallyAccessible,
  isLoadBalancer,
  needsClusterIP,
  needsHealthCheckNodePort,
  needsNodePort,
  type PartialServiceSpec,
  portsOf,
  sameClusterIPs,
  sameStrings,
} from "./types.js";

/** Derives `clusterIPs` for clients that know only `clusterIP`. A create counts as an update of an empty spec. */
export function normalizeClusterIPs(object: Service, old?: Service): void {
  const { spec } = object;
  const stored = old?.spec ?? {};
  if ((spec.clusterIP ?? "") === (stored.clusterIP ?? "")) inheritClusterIPs(spec, stored);
  else if (sameStrings(spec.clusterIPs, stored.clusterIPs))
    setOrDelete(spec, "clusterIPs", spec.clusterIP ? [spec.clusterIP] : undefined);
}

function inheritClusterIPs(spec: PartialServiceSpec, old: PartialServiceSpec): void {
  if (!spec.clusterIPs?.length && old.clusterIPs?.length) spec.clusterIPs = [...old.clusterIPs];
}

const nodePortsOf = (spec: PartialServiceSpec): Set<number> =>
  new Set(portsOf(spec).flatMap(({ nodePort }) => nodePort || []));

function inheritNodePorts(spec: PartialServiceSpec, old: PartialServiceSpec): void {
  const requested = nodePortsOf(spec);
  const allocated = new Map(portsOf(old).map(({ name, nodePort }) => [name ?? "", nodePort]));
  for (const port of portsOf(spec)) {
    const nodePort = allocated.get(port.name ?? "");
    if (nodePort && !requested.has(nodePort)) port.nodePort ||= nodePort;
  }
}

/** Keeps the allocations that an update omits but still needs, so that the original manifest can be sent again. */
export function patchAllocatedValues(object: Service, old: Service): void {
  const { spec } = object;
  const stored = old.spec;
  const both = [spec, stored];
  if (both.every(needsClusterIP)) {
    if (stored.clusterIP) spec.clusterIP ||= stored.clusterIP;
    inheritClusterIPs(spec, stored);
  }
  if (both.every(needsHealthCheckNodePort) && stored.healthCheckNodePort)
    spec.healthCheckNodePort ||= stored.healthCheckNodePort;
  if (both.every(needsNodePort)) inheritNodePorts(spec, stored);
}

interface TypeDependentFields {
  readonly fields: readonly (keyof PartialServiceSpec)[];
  readonly appliesTo: (spec: PartialServiceSpec) => boolean;
  /** Default: strict equality of the fields. */
  readonly isUnchanged?: (spec: PartialServiceSpec, old: PartialServiceSpec) => boolean;
}

const TYPE_DEPENDENT: readonly TypeDependentFields[] = [
  { fields: ["clusterIP", "clusterIPs"], appliesTo: needsClusterIP, isUnchanged: sameClusterIPs },
  { fields: ["ipFamilies"], appliesTo: needsClusterIP, isUnchanged: (a, b) => sameStrings(a.ipFamilies, b.ipFamilies) },
  {
    fields: ["ipFamilyPolicy"],
    appliesTo: needsClusterIP,
    isUnchanged: (a, b) => (a.ipFamilyPolicy ?? "") === (b.ipFamilyPolicy ?? ""),
  },
  {
    fields: ["healthCheckNodePort"],
    appliesTo: needsHealthCheckNodePort,
    isUnchanged: (a, b) => (a.healthCheckNodePort ?? 0) === (b.healthCheckNodePort ?? 0),
  },
  { fields: ["allocateLoadBalancerNodePorts"], appliesTo: isLoadBalancer },
  { fields: ["loadBalancerClass"], appliesTo: isLoadBalancer },
  { fields: ["externalTrafficPolicy"], appliesTo: externallyAccessible },
];

function dropUnchangedNodePorts(spec: PartialServiceSpec, old: PartialServiceSpec): void {
  const allocated = nodePortsOf(old);
  if (portsOf(spec).some(({ nodePort }) => nodePort && !allocated.has(nodePort))) return;
  for (const port of portsOf(spec)) delete port.nodePort;
}

/** Drops the fields that no longer apply after an update. One that the client changed stays, to be rejected. */
export function dropTypeDependentFields(object: Service, old: Service): void {
  const { spec } = object;
  const stored = old.spec;
  const leftovers = TYPE_DEPENDENT.filter(({ fields, appliesTo, isUnchanged }) => {
    if (appliesTo(spec) || !appliesTo(stored)) return false;
    return isUnchanged ? isUnchanged(spec, stored) : fields.every((field) => spec[field] === stored[field]);
  });
  for (const field of leftovers.flatMap(({ fields }) => fields)) delete spec[field];
  if (allowsNodePorts(stored) && !allowsNodePorts(spec)) dropUnchangedNodePorts(spec, stored);
  if (!isLoadBalancer(spec)) object.status = { ...object.status, loadBalancer: {} };
}
