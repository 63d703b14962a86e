/**
 * Places endpoints that have the same IP family and ports in slices. Every node watches the slices, so few writes
 * matter more than full slices. Source: k8s.io/endpointslice reconciler.go.
 */
import type { Endpoint, EndpointSlice } from "../../api/kinds/schema/api/discovery.v1.js";
import { endpointKey, endpointsOf, type SliceChanges, sameEndpoint } from "./slices.js";

interface SlicePlacementRules {
  /** The number of endpoints up to which a slice is filled. */
  readonly capacity: number;
  /** An empty slice, from which new ones are made. */
  readonly blank: EndpointSlice;
  hasOutdatedLabels(slice: EndpointSlice): boolean;
}

/** What an existing slice needs, before any endpoint is added. */
interface SliceReview {
  readonly slice: EndpointSlice;
  readonly needs: "nothing" | "update" | "deletion";
  readonly retained: readonly Endpoint[];
}

/** Reviews a slice, and takes the endpoints that it retains out of `unplaced`. */
function reviewSlice(slice: EndpointSlice, unplaced: Map<string, Endpoint>, rules: SlicePlacementRules): SliceReview {
  const present = endpointsOf(slice);
  const wanted = present.map(endpointKey).map((key) => {
    const endpoint = unplaced.get(key);
    unplaced.delete(key);
    return endpoint;
  });
  const isAccurate = wanted.every((endpoint, index) => endpoint && sameEndpoint(endpoint, present[index]));
  if (isAccurate) return { slice, needs: rules.hasOutdatedLabels(slice) ? "update" : "nothing", retained: present };
  const retained = wanted.filter((endpoint) => endpoint !== undefined);
  return { slice, needs: retained.length > 0 ? "update" : "deletion", retained };
}

const fullestFirst = (a: SliceReview, b: SliceReview): number => b.retained.length - a.retained.length;

function withAdded({ slice, retained }: SliceReview, added: readonly Endpoint[]): EndpointSlice {
  const endpoints = [...retained, ...added];
  return endpoints.length > 0 ? { ...slice, endpoints } : slice;
}

/** Plans the writes after which the slices hold each wanted endpoint once, and no others. */
export function placeEndpoints(
  wanted: readonly Endpoint[],
  slices: readonly EndpointSlice[],
  rules: SlicePlacementRules,
): SliceChanges {
  const { capacity, blank } = rules;
  const unplaced = new Map(wanted.map((endpoint) => [endpointKey(endpoint), endpoint]));
  const reviews = slices.map((slice) => reviewSlice(slice, unplaced, rules));
  const needing = (needs: SliceReview["needs"]): SliceReview[] => reviews.filter((review) => review.needs === needs);
  const roomIn = ({ retained }: SliceReview): number => Math.max(0, capacity - retained.length);
  const queue = [...unplaced.values()];

  // The room in a slice that is written anyway is free.
  const update = needing("update")
    .sort(fullestFirst)
    .map(
      (review): EndpointSlice => ({
        ...withAdded(review, queue.splice(0, roomIn(review))),
        metadata: { ...review.slice.metadata, labels: blank.metadata.labels },
      }),
    );

  // What does not fill a new slice costs one write wherever it goes, so it need not add a slice.
  const remainder = queue.length % capacity;
  const host = needing("nothing")
    .sort(fullestFirst)
    .find((review) => roomIn(review) >= remainder);
  if (host && remainder > 0) update.push(withAdded(host, queue.splice(-remainder)));

  const create = Array.from({ length: Math.ceil(queue.length / capacity) }, (_, index) => ({
    ...blank,
    endpoints: queue.slice(index * capacity, (index + 1) * capacity),
  }));
  return { create, update, delete: needing("deletion").map(({ slice }) => slice) };
}
