/**
 * Tracks the ports of all Services, endpoints, containers and local processes. A launcher needs this list, because a
 * process that uses its pod's network can connect only to ports on which the launcher listens.
 */

import { matchesLabelSelector } from "../../api/kinds/labels.js";
import type { Service } from "../../api/kinds/schema/api/core.v1.js";
import type { EndpointSlice } from "../../api/kinds/schema/api/discovery.v1.js";
import { type ApiObject, ENDPOINT_SLICES, PODS, type Pod, SERVICES } from "../../client/api.js";
import type { Informers, ResourceRef } from "../../client/index.js";

/** Lists the numeric target ports of the Services that select a pod. */
export const serviceTargetPorts = (informers: Informers, { metadata }: Pod): number[] =>
  informers
    .informer<Service>(SERVICES)
    .list(metadata.namespace)
    .filter(({ spec }) => spec?.selector && matchesLabelSelector({ matchLabels: spec.selector }, metadata.labels))
    .flatMap(({ spec }) => spec?.ports ?? [])
    .flatMap(({ targetPort }) => (typeof targetPort === "number" ? [targetPort] : []));

export interface ClusterPorts {
  /** Returns the ports in ascending order. The same array is returned until the ports change. */
  list(): readonly number[];
  /** Replaces the ports on which local processes listen, which might not be declared in any object. */
  setListening(ports: readonly number[]): void;
  stop(): void;
}

type Ports = readonly { readonly port?: number }[] | null | undefined;

/** Maintains the list incrementally, because it is read on every DNS query from the process. */
export function watchClusterPorts(informers: Informers): ClusterPorts {
  /** The ports of each object by UID, and a reference count for each port. */
  const portsByUid = new Map<string, readonly number[]>();
  const refCounts = new Map<number, number>();
  let sorted: readonly number[] | undefined;

  function adjustRefCount(port: number, change: 1 | -1): void {
    const refCount = (refCounts.get(port) ?? 0) + change;
    const changesPortList = refCount === 0 || !refCounts.has(port);
    if (changesPortList) sorted = undefined;
    if (refCount === 0) refCounts.delete(port);
    else refCounts.set(port, refCount);
  }

  function setObjectPorts(uid: string, entries: Ports): void {
    const ports = (entries ?? []).flatMap(({ port }) => port ?? []);
    for (const port of ports) adjustRefCount(port, 1);
    for (const port of portsByUid.get(uid) ?? []) adjustRefCount(port, -1);
    if (ports.length > 0) portsByUid.set(uid, ports);
    else portsByUid.delete(uid);
  }

  function watch<T extends ApiObject>(resource: ResourceRef, portsOf: (object: T) => Ports): () => void {
    const changed = (object: T): void => setObjectPorts(object.metadata.uid ?? "", portsOf(object));
    return informers
      .informer<T>(resource)
      .handle({ add: changed, update: changed, delete: ({ metadata }) => setObjectPorts(metadata.uid ?? "", []) });
  }

  const cleanups = [
    watch<Service>(SERVICES, ({ spec }) => spec?.ports),
    watch<EndpointSlice>(ENDPOINT_SLICES, ({ ports }) => ports),
    watch<Pod>(PODS, ({ spec }) =>
      spec.containers.flatMap(({ ports = [] }) => ports.map(({ containerPort }) => ({ port: containerPort }))),
    ),
  ];
  return {
    list() {
      sorted ??= [...refCounts.keys()].sort((a, b) => a - b);
      return sorted;
    },
    setListening: (ports) =>
      setObjectPorts(
        "local processes",
        ports.map((port) => ({ port })),
      ),
    stop() {
      for (const stop of cleanups) stop();
    },
  };
}
