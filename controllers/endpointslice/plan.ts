/**
 * Plans the EndpointSlices of a Service. For each IP family, the pods are grouped by their resolved ports, because all
 * endpoints of a slice share one port list. Each group is then distributed over existing and new slices.
 */
import type { Node, Pod, Service } from "../../api/kinds/schema/api/core.v1.js";
import type { Endpoint, EndpointSlice } from "../../api/kinds/schema/api/discovery.v1.js";
import type { SlicePort } from "../runtime/endpoints/hash.js";
import { endpointHostname, findPort, isReady, podIPs, shouldPodBeInEndpoints } from "../runtime/endpoints/pods.js";
import { withHints } from "./hints.js";
import {
  type AddressType,
  endpointKey,
  endpointsOf,
  isOwnedBy,
  newSlice,
  portsKey,
  reuseDeletedSlices,
  type SliceChanges,
  sameEndpoint,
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

/** The endpoints that share a port list, and can therefore share a slice. */
interface SlicePortGroup {
  readonly ports: SlicePort[];
  /** Keyed by `endpointKey`. */
  readonly endpoints: Map<string, Endpoint>;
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

/**
 * Resolves the Service's target ports for one pod, omitting named ports that the pod lacks. Source: getEndpointPorts.
 */
export function podPorts(service: Service, pod: Pod): SlicePort[] {
  const ports: SlicePort[] = [];
  for (const servicePort of service.spec?.ports ?? []) {
    const port = findPort(pod, servicePort);
    if (port === undefined) continue;
    ports.push({
      name: servicePort.name ?? "",
      port,
      protocol: servicePort.protocol ?? "TCP",
      ...(servicePort.appProtocol !== undefined ? { appProtocol: servicePort.appProtocol } : {}),
    });
  }
  return sortPorts(ports);
}

/** The IP families for which the Service needs slices. Source: getAddressTypesForService. */
function addressTypes(service: Service): AddressType[] {
  const families = (service.spec?.ipFamilies ?? []).filter((f): f is AddressType => f === "IPv4" || f === "IPv6");
  if (families.length > 0) return families;
  if (service.spec?.clusterIP && service.spec.clusterIP !== "None")
    return [service.spec.clusterIP.includes(":") ? "IPv6" : "IPv4"];
  return ["IPv4", "IPv6"];
}

/**
 * Plans the writes that make the slices match the Service's pods, using as few writes as possible. Source:
 * k8s.io/endpointslice Reconciler.Reconcile.
 */
export function planSlices(input: SlicePlanInput): SlicePlan {
  const types = addressTypes(input.service);
  const errors: string[] = [];
  const events: HintEvent[] = [];
  const hints = input.hints?.copy() ?? new HintState();
  const allChanges: SliceChanges = { create: [], update: [], delete: [] };
  const unsupportedSlices = input.existing.filter((slice) => !(types as string[]).includes(slice.addressType));
  for (const { addressType } of unsupportedSlices) hints.clearAllocation(addressType as AddressType);
  for (const type of types) {
    const { changes, event } = planAddressType(input, type, errors, hints);
    if (event) events.push({ ...event, message: `${event.message}, addressType: ${type}` });
    allChanges.create.push(...changes.create);
    allChanges.update.push(...changes.update);
    allChanges.delete.push(...changes.delete);
  }
  allChanges.delete.push(...unsupportedSlices);
  return { ...allChanges, errors, hints, events };
}

/** Plans the slices of one IP family. Appends to `errors` and updates `hints` in place. */
function planAddressType(
  input: SlicePlanInput,
  type: AddressType,
  errors: string[],
  hints: HintState,
): ReturnType<typeof withHints> {
  const { service } = input;
  const max = input.maxEndpoints ?? MAX_ENDPOINTS;
  const existing = input.existing.filter((slice) => slice.addressType === type);
  const changes: SliceChanges = { create: [], update: [], delete: [] };
  const existingByPorts = new Map<string, EndpointSlice[]>();
  for (const slice of existing) {
    if (!isOwnedBy(slice, service)) changes.delete.push(slice);
    else existingByPorts.set(portsKey(slice.ports), [...(existingByPorts.get(portsKey(slice.ports)) ?? []), slice]);
  }

  const desiredByPorts = groupEndpointsByPorts(input, type, errors);
  for (const [key, group] of desiredByPorts) {
    distributeEndpoints({ service, type, max }, existingByPorts.get(key) ?? [], group, changes);
  }
  for (const [key, slices] of existingByPorts) {
    if (!desiredByPorts.has(key)) changes.delete.push(...slices);
  }
  const leavesNoSlice = existing.length === changes.delete.length && changes.create.length === 0;
  if (leavesNoSlice) ensureEmptySlice(service, type, changes);

  const changedNames = new Set([...changes.update, ...changes.delete].map((slice) => slice.metadata.name));
  const unchanged = existing.filter((slice) => !changedNames.has(slice.metadata.name));
  const hinted = withHints({ service, type, changes, unchanged, zoneShares: input.zoneShares }, hints);
  return { ...hinted, changes: reuseDeletedSlices(hinted.changes, (slice) => isOwnedBy(slice, service)) };
}

/**
 * Builds the pods' endpoints, grouped by `portsKey`. Appends to `errors` for each pod that is skipped because its node
 * is missing.
 */
function groupEndpointsByPorts(
  input: SlicePlanInput,
  type: AddressType,
  errors: string[],
): Map<string, SlicePortGroup> {
  const { service } = input;
  const includeTerminating = true;
  const groups = new Map<string, SlicePortGroup>();
  for (const pod of input.pods) {
    if (!shouldPodBeInEndpoints(pod, includeTerminating)) continue;
    const ports = podPorts(service, pod);
    const key = portsKey(ports);
    let group = groups.get(key);
    if (!group) {
      group = { ports, endpoints: new Map() };
      groups.set(key, group);
    }

    const node = pod.spec?.nodeName ? input.node(pod.spec.nodeName) : undefined;
    if (!node && !service.spec?.publishNotReadyAddresses) {
      const { namespace, name } = service.metadata;
      errors.push(
        `skipping Pod ${pod.metadata.name} for Service ${namespace}/${name}: Node ${pod.spec?.nodeName ?? ""} Not Found`,
      );
      continue;
    }
    const endpoint = podEndpoint(pod, node, service, type);
    if (endpoint.addresses?.length) group.endpoints.set(endpointKey(endpoint), endpoint);
  }
  return groups;
}

/** Amends changes that would leave no slice. A Service always has a slice, even if the slice is empty. */
function ensureEmptySlice(service: Service, type: AddressType, changes: SliceChanges): void {
  const emptySlice = newSlice(service, [], type, CONTROLLER_NAME);
  // If the only slice is already empty, cancel its deletion instead of creating an identical one.
  if (changes.delete.length === 1 && matchesEmptySlice(changes.delete[0], emptySlice)) changes.delete.length = 0;
  else changes.create.push(emptySlice);
}

/**
 * Removes the endpoints that the slice already holds from `unplacedByKey`, and returns them in their wanted state.
 * `hasChanged` tells whether they differ from the slice's current endpoints.
 */
function takeEndpointsOf(
  slice: EndpointSlice,
  unplacedByKey: Map<string, Endpoint>,
): { kept: Endpoint[]; hasChanged: boolean } {
  const kept: Endpoint[] = [];
  let hasChangedEndpoint = false;
  for (const endpoint of endpointsOf(slice)) {
    const key = endpointKey(endpoint);
    const wanted = unplacedByKey.get(key);
    if (!wanted) continue;
    if (!sameEndpoint(wanted, endpoint)) hasChangedEndpoint = true;
    kept.push(wanted);
    unplacedByKey.delete(key);
  }
  return { kept, hasChanged: hasChangedEndpoint || kept.length !== endpointsOf(slice).length };
}

/** Distributes the endpoints of one set of ports over its slices. Source: reconcileByPortMapping. */
function distributeEndpoints(
  { service, type, max }: { readonly service: Service; readonly type: AddressType; readonly max: number },
  existing: readonly EndpointSlice[],
  group: SlicePortGroup,
  changes: SliceChanges,
): void {
  // First keep the wanted endpoints in the slices that already hold them.
  const unplacedByKey = new Map(group.endpoints);
  const updated: EndpointSlice[] = [];
  let unchanged: EndpointSlice[] = [];
  for (const slice of existing) {
    const { kept, hasChanged } = takeEndpointsOf(slice, unplacedByKey);
    const { labels, isOutdated: hasOutdatedLabels } = sliceLabels(slice, service, CONTROLLER_NAME);
    if (hasChanged && kept.length === 0) changes.delete.push(slice);
    else if (hasChanged) updated.push({ ...slice, metadata: { ...slice.metadata, labels }, endpoints: kept });
    else if (hasOutdatedLabels) updated.push({ ...slice, metadata: { ...slice.metadata, labels } });
    else unchanged.push(slice);
  }

  const unplaced = [...unplacedByKey.values()];
  /** Moves as many endpoints as fit from `unplaced` into a copy of the slice. */
  const fillSlice = (slice: EndpointSlice): EndpointSlice => {
    const capacity = max - endpointsOf(slice).length;
    if (capacity <= 0 || unplaced.length === 0) return slice;
    const added = unplaced.splice(0, capacity);
    return { ...slice, endpoints: [...endpointsOf(slice), ...added] };
  };

  // Put the remaining endpoints into the slices that need an update anyway, starting with the fullest.
  updated.sort((a, b) => endpointsOf(b).length - endpointsOf(a).length);
  changes.update.push(...updated.map(fillSlice));

  // Put the rest into an unchanged slice if they all fit in it, and into new slices otherwise.
  while (unplaced.length > 0) {
    const target = unplaced.length < max ? bestFit(unchanged, unplaced.length, max) : undefined;
    if (target) {
      unchanged = unchanged.filter((slice) => slice !== target);
      changes.update.push(fillSlice(target));
    } else changes.create.push(fillSlice(newSlice(service, group.ports, type, CONTROLLER_NAME)));
  }
}

/**
 * Finds the slice that would have the least room left after adding `addedCount` endpoints. Returns undefined if they
 * fit in no slice. Source: getSliceToFill.
 */
function bestFit(slices: readonly EndpointSlice[], addedCount: number, max: number): EndpointSlice | undefined {
  let best: EndpointSlice | undefined;
  let minSpareCapacity = max;
  for (const slice of slices) {
    const spareCapacity = max - (addedCount + endpointsOf(slice).length);
    if (spareCapacity >= 0 && spareCapacity < minSpareCapacity) {
      best = slice;
      minSpareCapacity = spareCapacity;
    }
  }
  return best;
}

/** Whether `slice` has no endpoints, no ports, and the same labels as `emptySlice`. */
function matchesEmptySlice(slice: EndpointSlice, emptySlice: EndpointSlice): boolean {
  const a = slice.metadata.labels ?? {};
  const b = emptySlice.metadata.labels ?? {};
  const sameLabels = Object.keys({ ...a, ...b }).every((k) => (a[k] ?? "") === (b[k] ?? ""));
  return sameLabels && endpointsOf(slice).length === 0 && (slice.ports ?? []).length === 0;
}
