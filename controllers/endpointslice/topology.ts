/**
 * Distributes a Service's endpoints among zones in proportion to their CPUs, for `service.kubernetes.io/topology-mode:
 * Auto`. A hint names the zone whose clients should use an endpoint. Each endpoint starts with its own zone, and zones
 * with a surplus then give endpoints to zones with a deficit. Source: k8s.io/endpointslice topologycache.
 */

import { ZONE_LABEL } from "../../api/kinds/core/node/labels.js";
import type { ApiObject } from "../../api/kinds/object.js";
import type { Node } from "../../api/kinds/schema/api/core.v1.js";
import type { Endpoint, EndpointSlice } from "../../api/kinds/schema/api/discovery.v1.js";
import { compareValues } from "../../api/machinery/compare.js";
import { quantityMilliValue } from "../../api/machinery/quantity.js";
import { isNodeReady } from "../../client/helpers/nodes.js";
import { sumBy } from "../runtime/collections.js";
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

const mapZones = (values: ReadonlyMap<string, number>, change: (value: number, zone: string) => number): CountsByZone =>
  new Map([...values].map(([zone, value]) => [zone, change(value, zone)]));

const sumOverZones = (counts: ReadonlyMap<string, number>): number => [...counts.values()].reduce((a, b) => a + b, 0);

/**
 * Returns the minimum number of endpoints for a zone that ideally has `desired`. With fewer, their extra traffic would
 * exceed MAX_OVERLOAD.
 */
const minEndpointsFor = (desired: number): number => Math.ceil(desired * (1 / (1 + MAX_OVERLOAD)));

const zoneMinimums = (shares: ZoneShares, total: number): CountsByZone =>
  mapZones(shares, (share) => minEndpointsFor(share * total));

/** Whether every zone has its minimum. A zone without an entry falls short even of 0. */
const covers = (counts: ReadonlyMap<string, number>, minimums: CountsByZone): boolean =>
  [...minimums].every(([zone, minimum]) => (counts.get(zone) ?? -Infinity) >= minimum);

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
    const allocations = [...this.zones.values()].filter(({ size }) => size > 0);
    return !allocations.every((counts) => shares && covers(counts, zoneMinimums(shares, sumOverZones(counts))));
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

const readyEndpoints = (slice: EndpointSlice): readonly Endpoint[] =>
  endpointsOf(slice).filter(({ conditions }) => conditions?.ready);

interface TopologyHints {
  /**
   * The slices to write: those that already needed a write, in order, followed by the unchanged slices whose hints are
   * outdated.
   */
  readonly slices: EndpointSlice[];
  /** The number of endpoints whose hint names each zone. */
  readonly endpointsPerZone: ReadonlyMap<string, number>;
}

function tally(zones: readonly string[]): CountsByZone {
  const counts: CountsByZone = new Map();
  for (const zone of zones) addToZone(counts, zone, 1);
  return counts;
}

/**
 * Separates the slices that need new hints from those whose hints are complete and fit under the zones' `ceilings`.
 * `kept` counts the hints of the latter.
 */
function reviewHints(
  slices: readonly EndpointSlice[],
  ceilings: CountsByZone,
): { outdated: EndpointSlice[]; kept: CountsByZone } {
  const outdated: EndpointSlice[] = [];
  const kept: CountsByZone = new Map();
  const fits = ([zone, count]: [string, number]): boolean => (kept.get(zone) ?? 0) + count <= (ceilings.get(zone) ?? 0);
  for (const slice of slices) {
    const hints = readyEndpoints(slice).map((endpoint) => endpoint.hints?.forZones ?? []);
    const counts = [...tally(hints.flat().map(({ name }) => name))];
    if (hints.every((zones) => zones.length > 0) && counts.every(fits)) {
      for (const [zone, count] of counts) addToZone(kept, zone, count);
    } else {
      outdated.push(slice);
    }
  }
  return { outdated, kept };
}

/** One endpoint that a zone could lend or borrow, and how far the zone is from its target just before that. */
interface ZoneBid {
  readonly zone: string;
  readonly gap: number;
}

/** Lists the bids of the zones with a surplus (`sign` 1) or a deficit (-1), most urgent first. */
function rankBids(balances: CountsByZone, sign: 1 | -1): ZoneBid[] {
  const bids: ZoneBid[] = [];
  for (const [zone, balance] of balances) {
    // Below half an endpoint, a loan would take the zone further from its target.
    for (let gap = sign * balance; gap >= 0.5; gap--) bids.push({ zone, gap });
  }
  return bids.sort((a, b) => b.gap - a.gap || compareValues(a.zone, b.zone));
}

/**
 * Matches supply with demand, as long as one side is a whole endpoint from its target. Returns how many endpoints each
 * zone lends, and the borrower of each lent endpoint.
 */
function planLoans(balances: CountsByZone): { toLend: CountsByZone; borrowers: string[] } {
  const demand = rankBids(balances, -1);
  const supply = rankBids(balances, 1)
    .slice(0, demand.length)
    .filter(({ gap }, rank) => gap >= 1 || demand[rank].gap >= 1);
  const borrowed = tally(demand.slice(0, supply.length).map(({ zone }) => zone));
  return {
    toLend: tally(supply.map(({ zone }) => zone)),
    borrowers: [...borrowed].flatMap(([zone, count]) => new Array<string>(count).fill(zone)),
  };
}

/** Hints every ready endpoint of `slices`, so that with the `kept` hints each zone comes close to its target. */
function assignHints(slices: readonly EndpointSlice[], kept: CountsByZone, targets: CountsByZone): TopologyHints {
  const endpointsPerZone = new Map(kept);
  for (const { zone = "" } of slices.flatMap(readyEndpoints)) addToZone(endpointsPerZone, zone, 1);
  const { toLend, borrowers } = planLoans(
    mapZones(targets, (target, zone) => (endpointsPerZone.get(zone) ?? 0) - target),
  );

  let lentCount = 0;
  const destinationOf = (home: string): string => {
    if (!toLend.get(home)) return home;
    const borrower = borrowers[lentCount++];
    addToZone(toLend, home, -1);
    addToZone(endpointsPerZone, home, -1);
    addToZone(endpointsPerZone, borrower, 1);
    return borrower;
  };
  const withHint = (endpoint: Endpoint): Endpoint =>
    endpoint.conditions?.ready
      ? { ...endpoint, hints: { forZones: [{ name: destinationOf(endpoint.zone ?? "") }] } }
      : endpoint;
  return {
    slices: slices.map((slice) => (slice.endpoints ? { ...slice, endpoints: slice.endpoints.map(withHint) } : slice)),
    endpointsPerZone,
  };
}

/** Assigns zone hints to all ready endpoints, or returns the reason why that is impossible. Source: AddHints. */
export function hintsByTopology(
  slicesToWrite: readonly EndpointSlice[],
  unchanged: readonly EndpointSlice[],
  shares: ZoneShares | undefined,
): TopologyHints | { readonly message: string } {
  if (!shares)
    return { message: "Insufficient Node information: allocatable CPU or zone not specified on one or more nodes" };
  const total = sumBy([...slicesToWrite, ...unchanged], (slice) => readyEndpoints(slice).length);
  const figures = `(${total} endpoints, ${shares.size} zones)`;
  if (shares.size > total) return { message: `Insufficient number of endpoints ${figures}` };

  const minimums = zoneMinimums(shares, total);
  const spare = total - sumOverZones(minimums);
  if (spare < 0)
    return {
      message: `Unable to allocate minimum required endpoints to each zone without exceeding overload threshold ${figures}`,
    };

  const ceilings = mapZones(minimums, (minimum) => minimum + spare);
  const { outdated, kept } = reviewHints(unchanged, ceilings);
  const slices = [...slicesToWrite, ...outdated];
  if (slices.some((slice) => readyEndpoints(slice).some(({ zone }) => !zone)))
    return { message: "One or more endpoints do not have a zone specified" };
  const targets = mapZones(shares, (share, zone) => Math.max(share * total, minimums.get(zone) ?? 0));
  return assignHints(slices, kept, targets);
}
