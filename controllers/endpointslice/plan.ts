/**
 * Plans the EndpointSlices of a Service. For each IP family, the pods are grouped by their resolved ports, because all
 * endpoints of a slice share one port list. Each group is then distributed over existing and new slices.
 */

import type { Node, Pod, Service } from "../../api/kinds/schema/api/core.v1.js";
import type { Endpoint, EndpointSlice } from "../../api/kinds/schema/api/discovery.v1.js";
import type { SlicePort } from "../runtime/endpoints/hash.js";
import { endpointHostname, isReady, podIPs, resolvePorts, shouldPodBeInEndpoints } from "../runtime/endpoints/pods.js";
import { withHints } from "./hints.js";
import { placeEndpoints } from "./placement.js";
import {
  type AddressType,
  endpointsOf,
  isOwnedBy,
  joinChanges,
  newSlice,
  portsKey,
  reuseDeletedSlices,
  type SliceChanges,
  sliceLabels,
  sortPorts,
} from "./slices.js";
import { type HintEvent, HintState, type ZoneShares, zoneOf } from "./topology.js";

export const CONTROLLER_NAME = "endpointslice-controller.k8s.io";
const MAX_ENDPOINTS = 100;

interface SlicePlanInput {
  readonly service: Service;
  /** Pods that the service selects, in the order in which they are put into slices. */
  readonly pods: readonly Pod[];
  node(name: string): Node | undefined;
  /** The Service's slices that this controller manages, excluding terminating ones. */
  readonly existing: readonly EndpointSlice[];
  /** The maximum number of endpoints in one slice. Defaults to 100. */
  readonly maxEndpoints?: number;
  /** Returns each zone's fraction of the cluster's CPUs, for topology hints, or undefined if it cannot be computed. */
  zoneShares?(): ZoneShares | undefined;
  /** The Service's current topology hints. */
  readonly hints?: HintState;
}

export interface SlicePlan extends SliceChanges {
  /** Errors in upstream's wording. Any error causes the Service to be retried. */
  readonly errors: readonly string[];
  readonly hints: HintState;
  readonly events: readonly HintEvent[];
}

/**
 * Builds the endpoint for a pod. Its address list is empty if the pod has no IP of this family. Source: podToEndpoint.
 */
export function podEndpoint(pod: Pod, node: Node | undefined, service: Service, addressType: AddressType): Endpoint {
  const serving = isReady(pod);
  const terminating = pod.metadata.deletionTimestamp !== undefined;
  const zone = node && zoneOf(node);
  const hostname = endpointHostname(pod, service);
  return {
    addresses: podIPs(pod).filter((ip) => ip.includes(":") === (addressType === "IPv6")),
    // A terminating pod is never ready, unless the service publishes unready pods.
    conditions: {
      ready: service.spec?.publishNotReadyAddresses === true || (serving && !terminating),
      serving,
      terminating,
    },
    ...(hostname ? { hostname } : {}),
    targetRef: { kind: "Pod", namespace: pod.metadata.namespace, name: pod.metadata.name, uid: pod.metadata.uid },
    ...(pod.spec?.nodeName ? { nodeName: pod.spec.nodeName } : {}),
    ...(zone ? { zone } : {}),
  };
}

/** The ports of a pod in a slice, where a port without a name has an empty one. */
export const podPorts = (service: Service, pod: Pod): SlicePort[] =>
  sortPorts(resolvePorts(service, pod).map((port) => ({ name: "", ...port })));

/** The IP families for which the Service needs slices. Source: getAddressTypesForService. */
function addressTypes(service: Service): AddressType[] {
  const families = (service.spec?.ipFamilies ?? []).filter((f): f is AddressType => f === "IPv4" || f === "IPv6");
  if (families.length > 0) return families;
  if (service.spec?.clusterIP && service.spec.clusterIP !== "None")
    return [service.spec.clusterIP.includes(":") ? "IPv6" : "IPv4"];
  return ["IPv4", "IPv6"];
}

/** A pod that belongs in the Service's slices, whatever their IP family. */
interface SliceMember {
  readonly pod: Pod;
  readonly node: Node | undefined;
  readonly ports: readonly SlicePort[];
  /** Why the pod gets no endpoint for now. */
  readonly error?: string;
}

function toMember(input: SlicePlanInput, pod: Pod): SliceMember {
  const { service } = input;
  const nodeName = pod.spec?.nodeName ?? "";
  const member = { pod, node: nodeName ? input.node(nodeName) : undefined, ports: podPorts(service, pod) };
  if (member.node || service.spec?.publishNotReadyAddresses) return member;
  const { namespace, name } = service.metadata;
  return {
    ...member,
    error: `skipping Pod ${pod.metadata.name} for Service ${namespace}/${name}: Node ${nodeName} Not Found`,
  };
}

/** Plans the slices of one IP family, without hints. `groups` holds the pods by `portsKey`. */
function planFamily(
  { service, maxEndpoints = MAX_ENDPOINTS }: SlicePlanInput,
  type: AddressType,
  groups: ReadonlyMap<string, readonly SliceMember[]>,
  existing: readonly EndpointSlice[],
): SliceChanges {
  const foreign = existing.filter((slice) => !isOwnedBy(slice, service));
  const owned = existing.filter((slice) => isOwnedBy(slice, service));
  const ownedByPorts = Map.groupBy(owned, (slice) => portsKey(slice.ports));
  const obsolete = [...ownedByPorts].flatMap(([key, slices]) => (groups.has(key) ? [] : slices));
  const placements = [...groups].map(([key, members]) => {
    const endpoints = members
      .filter(({ error }) => !error)
      .map(({ pod, node }) => podEndpoint(pod, node, service, type))
      .filter(({ addresses }) => addresses?.length);
    return placeEndpoints(endpoints, ownedByPorts.get(key) ?? [], {
      capacity: maxEndpoints,
      blank: newSlice(service, members[0].ports, type, CONTROLLER_NAME),
      hasOutdatedLabels: (slice) => sliceLabels(slice, service, CONTROLLER_NAME).isOutdated,
    });
  });
  const changes = joinChanges([{ delete: foreign }, ...placements, { delete: obsolete }]);
  const slicesLeft = existing.length + changes.create.length - changes.delete.length;
  if (slicesLeft > 0) return changes;

  // An empty slice tells consumers that the Service has been processed, and has no endpoints.
  const emptySlice = newSlice(service, [], type, CONTROLLER_NAME);
  const isInPlace = existing.length === 1 && servesAsEmptySlice(existing[0], emptySlice);
  return isInPlace ? { ...changes, delete: [] } : { ...changes, create: [emptySlice] };
}

function servesAsEmptySlice(slice: EndpointSlice, emptySlice: EndpointSlice): boolean {
  const labels = slice.metadata.labels ?? {};
  const wanted = emptySlice.metadata.labels ?? {};
  const hasLabels = Object.keys({ ...labels, ...wanted }).every((key) => (labels[key] ?? "") === (wanted[key] ?? ""));
  return hasLabels && endpointsOf(slice).length === 0 && !slice.ports?.length;
}

/**
 * Plans the writes that make the slices match the Service's pods, using as few writes as possible. Source:
 * k8s.io/endpointslice Reconciler.Reconcile.
 */
export function planSlices(input: SlicePlanInput): SlicePlan {
  const { service, zoneShares } = input;
  const types = addressTypes(service);
  const members = input.pods.filter((pod) => shouldPodBeInEndpoints(pod, true)).map((pod) => toMember(input, pod));
  const groups = Map.groupBy(members, ({ ports }) => portsKey(ports));
  const errors = members.map(({ error }) => error).filter((error) => error !== undefined);

  const hints = input.hints?.copy() ?? new HintState();
  const ofOtherTypes = input.existing.filter((slice) => !types.some((type) => type === slice.addressType));
  for (const slice of ofOtherTypes) hints.clearAllocation(slice.addressType as AddressType);

  const families = types.map((type) => {
    const existing = input.existing.filter((slice) => slice.addressType === type);
    const planned = planFamily(input, type, groups, existing);
    const written = new Set([...planned.update, ...planned.delete].map((slice) => slice.metadata.name));
    const unchanged = existing.filter((slice) => !written.has(slice.metadata.name));
    const { changes, event } = withHints({ service, type, changes: planned, unchanged, zoneShares }, hints);
    return {
      ...reuseDeletedSlices(changes, (slice) => isOwnedBy(slice, service)),
      events: event ? [{ ...event, message: `${event.message}, addressType: ${type}` }] : [],
    };
  });
  return {
    ...joinChanges([...families, { delete: ofOtherTypes }]),
    // Kubernetes reports a skipped pod once for each family.
    errors: types.flatMap(() => errors),
    hints,
    events: families.flatMap(({ events }) => events),
  };
}
