import type { ApiObject } from "../api/kinds/object.js";
import type { TypedResource } from "../api/kinds/resources.js";
import { CONFIG_MAPS, ENDPOINT_SLICES, NAMESPACES, PODS, SERVICES } from "../api/kinds/resources.js";
import type { ConfigMap } from "../api/kinds/schema/api/core.v1.js";
import type { Endpoint, EndpointSlice } from "../api/kinds/schema/api/discovery.v1.js";
import type { Informers } from "../client/client.js";
import type { ClusterZone } from "./plugins/kubernetes/zone.js";

const COREFILE = { namespace: "kube-system", name: "coredns", key: "Corefile" };

/** The informer subscriptions that keep a zone up to date. */
interface ZoneFeed {
  /** Starts watching. Later calls have no effect. */
  begin(): void;
  /** Starts watching pods in addition to Services and their endpoints. */
  watchPods(): void;
  stop(): void;
}

/**
 * The pods that are unready only because a fork or a restore starts their processes again. They keep their names, which a
 * member of a replica set resolves before it is ready.
 */
export interface ReturningPods {
  has(uid: string): boolean;
  /** Resolves when all are back or given up. */
  whenBack(): Promise<void>;
}

/** Returns undefined if the slice has no such pod. */
function withReturningPods(slice: EndpointSlice, returning: ReturningPods): EndpointSlice | undefined {
  const isReturning = ({ conditions, targetRef }: Endpoint): boolean =>
    conditions?.ready === false && !conditions.terminating && returning.has(targetRef?.uid ?? "");
  if (!slice.endpoints?.some(isReturning)) return undefined;
  const asReady = (endpoint: Endpoint): Endpoint => ({ ...endpoint, conditions: { ready: true } });
  return { ...slice, endpoints: slice.endpoints.map((each) => (isReturning(each) ? asReady(each) : each)) };
}

/**
 * Keeps the DNS zone in sync with the cluster after `begin` is called. Updates are synchronous with the commit, so a
 * query that follows a write sees the new state.
 */
export function watchCluster(zone: ClusterZone, informers: Informers, returning?: ReturningPods): ZoneFeed {
  const cleanups: (() => void)[] = [];
  const mirrorIntoZone = <T extends ApiObject>(
    resource: TypedResource<T>,
    put: (object: T) => void,
    remove: (object: T) => void,
  ): void => {
    const add = put.bind(zone);
    cleanups.push(informers.informer(resource).handle({ add, update: add, delete: remove.bind(zone) }));
  };
  let isWatchingPods = false;
  let isStopped = false;
  const putSlice = (slice: EndpointSlice): void => {
    const shown = returning && withReturningPods(slice, returning);
    zone.putEndpointSlice(shown ?? slice);
    if (!shown) return;
    const { namespace = "", name = "" } = slice.metadata;
    void returning.whenBack().then(() => {
      // A later version has a turn of its own.
      if (!isStopped && informers.informer(ENDPOINT_SLICES).get(namespace, name) === slice)
        zone.putEndpointSlice(slice);
    });
  };
  return {
    begin() {
      if (zone.synced || isStopped) return;
      mirrorIntoZone(NAMESPACES, zone.putNamespace, zone.removeNamespace);
      mirrorIntoZone(SERVICES, zone.putService, zone.removeService);
      mirrorIntoZone(ENDPOINT_SLICES, putSlice, zone.removeEndpointSlice);
      zone.synced = true;
    },
    watchPods() {
      if (isWatchingPods) return;
      isWatchingPods = true;
      mirrorIntoZone(PODS, zone.putPod, zone.removePod);
    },
    stop() {
      isStopped = true;
      for (const stop of cleanups) stop();
    },
  };
}

/** The Corefile of the `coredns` ConfigMap in kube-system. */
interface CorefileMap {
  /** The Corefile at the time when the watch started. */
  readonly text: string | undefined;
  stop(): void;
}

/** Watches the ConfigMap, and calls `onChange` with each new Corefile, or with undefined if it is removed. */
export function watchCorefile(informers: Informers, onChange: (text: string | undefined) => void): CorefileMap {
  let text: string | undefined;
  let isInitialized = false;
  const onConfigMap = (object: ConfigMap, isDeleted: boolean): void => {
    if (object.metadata.namespace !== COREFILE.namespace || object.metadata.name !== COREFILE.name) return;
    const latest = isDeleted
      ? undefined
      : (object.data as Readonly<Record<string, string>> | undefined)?.[COREFILE.key];
    if (latest === text) return;
    text = latest;
    if (isInitialized) onChange(latest);
  };
  const put = (object: ConfigMap): void => onConfigMap(object, false);
  const handlers = { add: put, update: put, delete: (object: ConfigMap) => onConfigMap(object, true) };
  // `handle` reports the existing ConfigMaps before it returns. That initial Corefile is not a change.
  const stop = informers.informer(CONFIG_MAPS).handle(handlers, [COREFILE.key]);
  isInitialized = true;
  return { text, stop };
}
