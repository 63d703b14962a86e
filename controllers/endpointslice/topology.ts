/**
 * Distributes a Service's endpoints among zones in proportion to their CPUs, for `service.kubernetes.io/topology-mode:
 * Auto`. A hint names the zone whose clients should use an endpoint. Each endpoint starts with its own zone, and zones
 * with a surplus then give endpoints to zones with a deficit. Source: k8s.io/endpointslice topologycache.
 */

import { ZONE_LABEL } from "../../api/kinds/core/node/labels.js";
import type { ApiObject } from "../../api/kinds/object.js";
import type { Node } from "../../api/kinds/schema/api/core.v1.js";
import type { Endpoint, EndpointSlice } from "../../api/kinds/schema/api/discovery.v1.js";
import { quantityMilliValue } from "../../api/machinery/quantity.js";
import { isNodeReady } from "../../client/helpers/nodes.js";
import { type AddressType, endpointsOf } from "./slices.js";

/** Each zone's fraction of the cluster's CPUs. There are at least two zones. */
export type ZoneShares = ReadonlyMap<string, number>;
type CountsByZone = Map<string, number>;

export interface HintEvent {
  readonly type: "Normal" | "Warning";
  readonly reason: "TopologyAwareHintsEnabled" | "TopologyAwareHintsDisabled";
  readonly message: string;
}

/** An endpoint may receive at most 20% more traffic than it would with an even distribution. */
const MAX_OVERLOAD = 0.2;
export const zoneOf = ({ metadata }: ApiObject): string | undefined => metadata.labels?.[ZONE_LABEL];
const CONTROL_PLANE_LABELS = ["node-role.kubernetes.io/control-plane", "node-role.kubernetes.io/master"];

const addToZone = (counts: CountsByZone, zone: string, amount: number): void => {
  counts.set(zone, (counts.get(zone) ?? 0) + amount);
};

const sumOverZones = (counts: ReadonlyMap<string, number>): number => [...counts.values()].reduce((a, b) => a + b, 0);

/**
 * Returns the minimum number of endpoints for a zone that ideally has `desired`. With fewer, their extra traffic would
 * exceed MAX_OVERLOAD.
 */
const minEndpointsFor = (desired: number): number => Math.ceil(desired * (1 / (1 + MAX_OVERLOAD)));

/** The cached topology hints of a Service. */
export class HintState {
  constructor(
    /** Whether an Event has reported that hints are enabled. */
    public isAnnounced = false,
    /** The number of endpoints allocated to each zone, by IP family. */
    private readonly zones = new Map<AddressType, ReadonlyMap<string, number>>(),
  ) {}

  copy(): HintState {
    return new HintState(this.isAnnounced, new Map(this.zones));
  }

  setAllocation(type: AddressType, perZone: ReadonlyMap<string, number>): void {
    this.zones.set(type, perZone);
    this.isAnnounced = true;
  }

  clearAllocation(type: AddressType): void {
    this.zones.delete(type);
    this.isAnnounced = false;
  }

  get isEmpty(): boolean {
    return !this.isAnnounced && this.zones.size === 0;
  }

  /** Whether a zone has too few endpoints for its current share of the CPUs. Source: serviceOverloaded. */
  isOverloaded(shares: ZoneShares | undefined): boolean {
    return [...this.zones.values()].some((perZone) => {
      if (perZone.size === 0) return false;
      if (!shares) return true;
      const total = sumOverZones(perZone);
      return [...shares].some(([zone, share]) => {
        const allocated = perZone.get(zone);
        return allocated === undefined || allocated < minEndpointsFor(total * share);
      });
    });
  }
}

/**
 * Computes each zone's share of the CPUs. Returns undefined if a node lacks a zone label or allocatable CPU, or if
 * there are fewer than two zones. Source: SetNodes.
 */
export function zoneShares(nodes: readonly Node[]): ZoneShares | undefined {
  const perZone: CountsByZone = new Map();
  for (const node of nodes) {
    const zone = zoneOf(node);
    const labels = node.metadata.labels ?? {};
    if (CONTROL_PLANE_LABELS.some((label) => labels[label] !== undefined) || !isNodeReady(node)) continue;
    const cpu = quantityMilliValue(node.status?.allocatable?.cpu ?? 0);
    if (!zone || cpu === 0) return undefined;
    addToZone(perZone, zone, cpu);
  }
  if (perZone.size < 2) return undefined;
  const total = sumOverZones(perZone);
  return new Map([...perZone].map(([zone, cpu]) => [zone, cpu / total]));
}

interface ZoneAllocation {
  /** The zone's ideal number of endpoints, which can be fractional. */
  readonly desired: number;
  /** The most endpoints that the zone can have while all other zones keep their minimum. */
  readonly maximum: number;
}

/**
 * Divides `count` endpoints among the zones, or returns a message that says why that is impossible. Source:
 * getAllocations.
 */
function allocate(count: number, shares: ZoneShares | undefined): ReadonlyMap<string, ZoneAllocation> | string {
  if (!shares) return "Insufficient Node information: allocatable CPU or zone not specified on one or more nodes";
  const countsText = `(${count} endpoints, ${shares.size} zones)`;
  if (shares.size > count) return `Insufficient number of endpoints ${countsText}`;

  const minimums = new Map([...shares].map(([zone, share]) => [zone, minEndpointsFor(share * count)]));
  const spare = count - sumOverZones(minimums);
  if (spare < 0)
    return `Unable to allocate minimum required endpoints to each zone without exceeding overload threshold ${countsText}`;

  const allocations = new Map<string, ZoneAllocation>();
  for (const [zone, share] of shares) {
    const minimum = minimums.get(zone) ?? 0;
    allocations.set(zone, { desired: Math.max(share * count, minimum), maximum: minimum + spare });
  }
  return allocations;
}

const readyEndpoints = (slice: EndpointSlice): readonly Endpoint[] =>
  endpointsOf(slice).filter(({ conditions }) => conditions?.ready);

/**
 * Counts a slice's hints by zone. Returns undefined if a ready endpoint has no hint, or a hinted zone is unknown or
 * would exceed its maximum. Source: getHintsByZone.
 */
function countValidHints(
  slice: EndpointSlice,
  allocatedByZone: ReadonlyMap<string, number>,
  allocations: ReadonlyMap<string, ZoneAllocation>,
): CountsByZone | undefined {
  const counts: CountsByZone = new Map();
  for (const { hints } of readyEndpoints(slice)) {
    if (!hints?.forZones?.length) return undefined;
    for (const { name } of hints.forZones) addToZone(counts, name, 1);
  }
  for (const [zone, count] of counts) {
    const allocation = allocations.get(zone);
    const total = count + (allocatedByZone.get(zone) ?? 0);
    if (!allocation || total > allocation.maximum) return undefined;
  }
  return counts;
}

/** Finds the first zone with the largest count. The result's count is 0 if no zone has a positive one. */
function findLargest(zones: readonly string[], countOf: (zone: string) => number): { zone: string; count: number } {
  let largest = { zone: "", count: 0 };
  for (const zone of zones) {
    const count = countOf(zone);
    if (count > largest.count) largest = { zone, count };
  }
  return largest;
}

/** Computes how many endpoints each zone must give away or receive. Source: getGivingAndReceivingZones. */
function planTransfers(
  allocations: ReadonlyMap<string, ZoneAllocation>,
  allocatedByZone: ReadonlyMap<string, number>,
): { readonly toGive: CountsByZone; readonly toReceive: CountsByZone } {
  const surplus = new Map(
    [...allocations].map(([zone, { desired }]) => [zone, (allocatedByZone.get(zone) ?? 0) - desired]),
  );
  const surplusOf = (zone: string): number => surplus.get(zone) ?? 0;
  const deficitOf = (zone: string): number => -surplusOf(zone);
  const givers = [...surplus.keys()].filter((zone) => surplusOf(zone) > 0).sort();
  const receivers = [...surplus.keys()].filter((zone) => deficitOf(zone) > 0).sort();

  const toGive: CountsByZone = new Map();
  const toReceive: CountsByZone = new Map();
  for (;;) {
    const from = findLargest(givers, surplusOf);
    const to = findLargest(receivers, deficitOf);
    // Transfer an endpoint only if the surplus and the deficit are both at least 0.5, and one of them is at least 1.
    if ((from.count < 1 && to.count < 1) || from.count < 0.5 || to.count < 0.5) return { toGive, toReceive };
    addToZone(toGive, from.zone, 1);
    addToZone(toReceive, to.zone, 1);
    addToZone(surplus, from.zone, -1);
    addToZone(surplus, to.zone, 1);
  }
}

interface TopologyHints {
  /**
   * The slices to write: those that already needed a write, in order, followed by the unchanged slices whose hints are
   * outdated.
   */
  readonly slices: EndpointSlice[];
  /** The number of endpoints whose hint names each zone. */
  readonly endpointsPerZone: ReadonlyMap<string, number>;
}

/** Assigns zone hints to all ready endpoints, or returns the reason why that is impossible. Source: AddHints. */
export function hintsByTopology(
  slicesToWrite: readonly EndpointSlice[],
  unchanged: readonly EndpointSlice[],
  shares: ZoneShares | undefined,
): TopologyHints | { readonly message: string } {
  const readyCount = [...slicesToWrite, ...unchanged].reduce((sum, slice) => sum + readyEndpoints(slice).length, 0);
  const allocations = allocate(readyCount, shares);
  if (typeof allocations === "string") return { message: allocations };

  // An unchanged slice keeps its hints if they are still valid. Otherwise, it must be written too.
  const endpointsPerZone: CountsByZone = new Map();
  const slices = [...slicesToWrite];
  for (const slice of unchanged) {
    const hints = countValidHints(slice, endpointsPerZone, allocations);
    if (hints) {
      for (const [zone, count] of hints) addToZone(endpointsPerZone, zone, count);
    } else {
      slices.push(slice);
    }
  }

  // In the slices to write, each endpoint first counts for its own zone.
  for (const endpoint of slices.flatMap(readyEndpoints)) {
    if (!endpoint.zone) return { message: "One or more endpoints do not have a zone specified" };
    addToZone(endpointsPerZone, endpoint.zone, 1);
  }

  const { toGive, toReceive } = planTransfers(allocations, endpointsPerZone);
  /**
   * Sets the zone hint of a ready endpoint. The hint normally names the endpoint's own zone. If that zone must still
   * give endpoints away, the hint names a receiving zone instead, and the counts are updated.
   */
  const assignHint = (endpoint: Endpoint): Endpoint => {
    const from = endpoint.zone;
    if (!endpoint.conditions?.ready || !from) return endpoint;
    const to = toGive.get(from) ? [...toReceive.keys()].find((zone) => toReceive.get(zone)) : undefined;
    if (to !== undefined) {
      addToZone(toGive, from, -1);
      addToZone(endpointsPerZone, from, -1);
      addToZone(toReceive, to, -1);
      addToZone(endpointsPerZone, to, 1);
    }
    return { ...endpoint, hints: { forZones: [{ name: to ?? from }] } };
  };
  return {
    slices: slices.map((slice) => (slice.endpoints ? { ...slice, endpoints: slice.endpoints.map(assignHint) } : slice)),
    endpointsPerZone,
  };
}
