/**
 * The ports of all Services and their endpoints. A process with its pod's network can connect only to ports on which
 * `mockube run` listens.
 */

import type { Service } from "../../api/kinds/schema/api/core.v1.js";
import type { EndpointSlice } from "../../api/kinds/schema/api/discovery.v1.js";
import { type ApiObject, ENDPOINT_SLICES, SERVICES } from "../../client/api.js";
import type { Informers, ResourceRef } from "../../client/index.js";

export interface ClusterPorts {
  /** In rising order. It is the same array until the ports change. */
  list(): readonly number[];
  stop(): void;
}

type Ports = readonly { readonly port?: number }[] | null | undefined;

/** Follows the changes, because the ports are asked for with each DNS question of the process. */
export function watchClusterPorts(informers: Informers): ClusterPorts {
  /** The ports of each object by its UID, and how often each port is among them. */
  const named = new Map<string, readonly number[]>();
  const uses = new Map<number, number>();
  let sorted: readonly number[] | undefined;

  function count(port: number, change: 1 | -1): void {
    const now = (uses.get(port) ?? 0) + change;
    if (now === 0 || !uses.has(port)) sorted = undefined;
    if (now === 0) uses.delete(port);
    else uses.set(port, now);
  }

  function set({ metadata: { uid = "" } }: ApiObject, given: Ports): void {
    const ports = (given ?? []).flatMap(({ port }) => port ?? []);
    for (const port of ports) count(port, 1);
    for (const port of named.get(uid) ?? []) count(port, -1);
    if (ports.length > 0) named.set(uid, ports);
    else named.delete(uid);
  }

  function follow<T extends ApiObject>(resource: ResourceRef, portsOf: (object: T) => Ports): () => void {
    const changed = (object: T): void => set(object, portsOf(object));
    return informers
      .informer<T>(resource)
      .handle({ add: changed, update: changed, delete: (object) => set(object, []) });
  }

  const stops = [
    follow<Service>(SERVICES, ({ spec }) => spec?.ports),
    follow<EndpointSlice>(ENDPOINT_SLICES, ({ ports }) => ports),
  ];
  return {
    list() {
      sorted ??= [...uses.keys()].sort((a, b) => a - b);
      return sorted;
    },
    stop() {
      for (const stop of stops) stop();
    },
  };
}
