/**
 * Sets the hints of a Service's endpoints from its topology annotation or its trafficDistribution. Source:
 * k8s.io/endpointslice.
 */

import type { Service } from "../../api/kinds/schema/api/core.v1.js";
import type { Endpoint, EndpointSlice } from "../../api/kinds/schema/api/discovery.v1.js";
import { type AddressType, endpointsOf, type SliceChanges } from "./slices.js";
import { type HintEvent, type HintState, hintsByTopology, type ZoneShares } from "./topology.js";

const TRAFFIC_DISTRIBUTIONS: readonly string[] = ["PreferClose", "PreferSameZone", "PreferSameNode"];
const TOPOLOGY_ANNOTATIONS = ["service.kubernetes.io/topology-aware-hints", "service.kubernetes.io/topology-mode"];

/** Whether the Service's annotations turn on topology-aware hints. Source: utils.go hintsEnabled. */
const wantsTopologyHints = ({ metadata: { annotations } }: Service): boolean => {
  const value = TOPOLOGY_ANNOTATIONS.map((name) => annotations?.[name]).find((annotation) => annotation !== undefined);
  return value === "Auto" || value === "auto";
};

export const hasHintsByTopology = (service: Service, slices: readonly EndpointSlice[]): boolean =>
  wantsTopologyHints(service) && slices.some((slice) => endpointsOf(slice).some(({ hints }) => hints));

interface HintInput {
  readonly service: Service;
  readonly type: AddressType;
  readonly changes: SliceChanges;
  /** Slices that need no other update. */
  readonly unchanged: readonly EndpointSlice[];
  /** Returns each zone's share of the cluster's CPU, which topology-aware hints follow. */
  zoneShares?(): ZoneShares | undefined;
}

const mapEndpoints = (slice: EndpointSlice, change: (endpoint: Endpoint) => Endpoint): EndpointSlice =>
  slice.endpoints ? { ...slice, endpoints: slice.endpoints.map(change) } : slice;

function withoutHints(endpoint: Endpoint): Endpoint {
  if (!endpoint.hints) return endpoint;
  const { hints: _, ...rest } = endpoint;
  return rest;
}

/**
 * Sets an endpoint's hints for `trafficDistribution`. Endpoints that are not ready keep their hints. Source:
 * trafficdist preferCloseHeuristic.
 */
const hintByDistribution =
  (distribution: string) =>
  (endpoint: Endpoint): Endpoint => {
    if (!endpoint.conditions?.ready) return endpoint;
    const { zone, nodeName } = endpoint;
    const hints: Endpoint["hints"] = {};
    if (zone !== undefined) hints.forZones = [{ name: zone }];
    if (nodeName !== undefined && distribution === "PreferSameNode") hints.forNodes = [{ name: nodeName }];
    const rest = withoutHints(endpoint);
    return hints.forZones || hints.forNodes ? { ...rest, hints } : rest;
  };

const sameHints = (a: EndpointSlice, b: EndpointSlice): boolean =>
  JSON.stringify(endpointsOf(a).map(({ hints }) => hints)) === JSON.stringify(endpointsOf(b).map(({ hints }) => hints));

/** Applies `change` to every endpoint. An otherwise unchanged slice is added to the updates if its hints change. */
function updateAllEndpoints({ changes, unchanged }: HintInput, change: (endpoint: Endpoint) => Endpoint): SliceChanges {
  const withUpdatedHints = (slice: EndpointSlice): EndpointSlice => mapEndpoints(slice, change);
  const stale = unchanged.filter((slice) => !sameHints(withUpdatedHints(slice), slice));
  return {
    create: changes.create.map(withUpdatedHints),
    update: [...changes.update, ...stale].map(withUpdatedHints),
    delete: changes.delete,
  };
}

interface HintedSliceChanges {
  readonly changes: SliceChanges;
  /** The Event to record if topology-aware hints were turned on or off. */
  readonly event?: HintEvent;
}

const HINTS_ENABLED_EVENT: HintEvent = {
  type: "Normal",
  reason: "TopologyAwareHintsEnabled",
  message: "Topology Aware Hints has been enabled",
};
const hintsDisabledEvent = (message: string): HintEvent => ({
  type: "Warning",
  reason: "TopologyAwareHintsDisabled",
  message,
});

/** Adds hints to the planned slices. Also updates `state`, the Service's cached topology hints. */
export function withHints(input: HintInput, state: HintState): HintedSliceChanges {
  return wantsTopologyHints(input.service) ? withTopologyHints(input, state) : withDistributionHints(input, state);
}

function withDistributionHints(input: HintInput, state: HintState): HintedSliceChanges {
  const event = state.isAnnounced ? hintsDisabledEvent("Topology Aware Hints has been disabled") : undefined;
  state.clearAllocation(input.type);

  const distribution = input.service.spec?.trafficDistribution ?? "";
  const updateHints = TRAFFIC_DISTRIBUTIONS.includes(distribution) ? hintByDistribution(distribution) : withoutHints;
  return { event, changes: updateAllEndpoints(input, updateHints) };
}

function withTopologyHints(input: HintInput, state: HintState): HintedSliceChanges {
  const { type, changes, unchanged } = input;
  const topologyHints = hintsByTopology([...changes.create, ...changes.update], unchanged, input.zoneShares?.());
  if ("message" in topologyHints) {
    // Hints cannot be assigned, and the message says why.
    state.clearAllocation(type);
    return {
      event: hintsDisabledEvent(topologyHints.message),
      changes: updateAllEndpoints(input, withoutHints),
    };
  }

  const event = state.isAnnounced ? undefined : HINTS_ENABLED_EVENT;
  state.setAllocation(type, topologyHints.endpointsPerZone);
  const createCount = changes.create.length;
  return {
    event,
    changes: {
      create: topologyHints.slices.slice(0, createCount),
      update: topologyHints.slices.slice(createCount),
      delete: changes.delete,
    },
  };
}
