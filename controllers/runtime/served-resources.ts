import type { ResourceRef } from "../../client/client.js";

/** A resource that generic controllers, such as the garbage collector, watch in a single version. */
export interface ServedResource extends ResourceRef {
  readonly kind: string;
  readonly namespaced: boolean;
}

/** Names a resource without its version. */
export const groupResourceKey = ({ group, resource }: ResourceRef): string => `${group}/${resource}`;

/** Whether two resources can share a watch. */
const isSameResource = (a: ServedResource, b: ServedResource | undefined): boolean =>
  b !== undefined &&
  a.group === b.group &&
  a.resource === b.resource &&
  a.version === b.version &&
  a.kind === b.kind &&
  a.namespaced === b.namespaced;

/** The served resources. The list changes with custom resource definitions. */
export interface ServedResources {
  list(): readonly ServedResource[];
  /** Whether a kind is served in this version. If this method is omitted, every version counts as served. */
  serves?(apiVersion: string, kind: string): boolean;
  /** Calls `listener` whenever the list changes. Returns a function that unsubscribes it. */
  onChange?(listener: () => void): () => void;
}

/** A running watch of a resource. */
export interface WatchedResource {
  readonly resource: ServedResource;
  stop(): void;
}

/**
 * Stops and removes the watches of resources that are no longer wanted. Returns the wanted resources that have no watch
 * yet.
 */
export function syncWatchedResources(
  watches: Map<string, WatchedResource>,
  wanted: readonly ServedResource[],
): ServedResource[] {
  const byId = new Map(wanted.map((resource) => [groupResourceKey(resource), resource]));
  for (const [id, { resource, stop }] of watches) {
    if (isSameResource(resource, byId.get(id))) continue;
    stop();
    watches.delete(id);
  }
  return [...byId].flatMap(([id, resource]) => (watches.has(id) ? [] : [resource]));
}
