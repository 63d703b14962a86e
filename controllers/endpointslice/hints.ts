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
  shares?(): ZoneShares | undefined;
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
    const forZones = endpoint.zone === undefined ? undefined : [{ name: endpoint.zone }];
    const forNodes =
      endpoint.nodeName !== undefined && distribution === "PreferSameNode" ? [{ name: endpoint.nodeName }] : undefined;
    const rest = withoutHints(endpoint);
    return forZones || forNodes
      ? { ...rest, hints: { ...(forZones && { forZones }), ...(forNodes && { forNodes }) } }
      : rest;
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

/** Adds hints to the planned slices. Also updates `state`, the Service's cached topology hints. */
export function withHints(
  input: HintInput,
  state: HintState,
): { readonly changes: SliceChanges; readonly event?: HintEvent } {
  const { service, type, changes, unchanged } = input;
  if (!wantsTopologyHints(service)) {
    const distribution: string | undefined = service.spec?.trafficDistribution;
    const event = state.isAnnounced
      ? ({
          type: "Warning",
          reason: "TopologyAwareHintsDisabled",
          message: "Topology Aware Hints has been disabled",
        } as const)
      : undefined;
    state.clearAllocation(type);
    return {
      event,
      changes: updateAllEndpoints(
        input,
        distribution && TRAFFIC_DISTRIBUTIONS.includes(distribution) ? hintByDistribution(distribution) : withoutHints,
      ),
    };
  }
  const topologyHints = hintsByTopology([...changes.create, ...changes.update], unchanged, input.shares?.());
  if ("message" in topologyHints) {
    state.clearAllocation(type);
    return {
      event: { type: "Warning", reason: "TopologyAwareHintsDisabled", message: topologyHints.message },
      changes: updateAllEndpoints(input, withoutHints),
    };
  }
  const event = state.isAnnounced
    ? undefined
    : ({
        type: "Normal",
        reason: "TopologyAwareHintsEnabled",
        message: "Topology Aware Hints has been enabled",
      } as const);
  state.setAllocation(type, topologyHints.perZone);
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
