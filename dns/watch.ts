import type { KubeObject } from "../api/kinds/object.js";
import type { Informers, ResourceRef } from "../client/client.js";
import type { ClusterZone } from "./plugins/kubernetes/zone.js";

const core = (resource: string): ResourceRef => ({ group: "", version: "v1", resource });
const SLICES: ResourceRef = { group: "discovery.k8s.io", version: "v1", resource: "endpointslices" };
const COREFILE = { namespace: "kube-system", name: "coredns", key: "Corefile" };

/** The informer subscriptions that keep a zone up to date. */
interface ZoneFeed {
  /** Starts watching. Later calls have no effect. */
  begin(): void;
  /** Also follows pods from now on. */
  pods(): void;
  stop(): void;
}

/**
 * Updates the zone when the cluster changes, from `begin` on. Informers call this in the turn of the commit, so a
 * client that has awaited a write gets answers from the new state.
 */
export function watchCluster(zone: ClusterZone, informers: Informers): ZoneFeed {
  const stops: (() => void)[] = [];
  const feed = (ref: ResourceRef, kind: "Namespace" | "Service" | "EndpointSlice" | "Pod"): void => {
    const put = (object: KubeObject): void => zone[`put${kind}`](object);
    stops.push(
      informers.informer(ref).handle({ add: put, update: put, delete: (object) => zone[`remove${kind}`](object) }),
    );
  };
  let pods = false;
  let isStopped = false;
  return {
    begin() {
      if (zone.synced || isStopped) return;
      feed(core("namespaces"), "Namespace");
      feed(core("services"), "Service");
      feed(SLICES, "EndpointSlice");
      zone.synced = true;
    },
    pods() {
      if (pods) return;
      pods = true;
      feed(core("pods"), "Pod");
    },
    stop() {
      isStopped = true;
      for (const stop of stops) stop();
    },
  };
}

/** The Corefile of the `coredns` ConfigMap in kube-system. */
interface CorefileMap {
  readonly text: string | undefined;
  stop(): void;
}

/** Watches the ConfigMap, and calls `onChange` with each new Corefile. Deleting the ConfigMap has no effect. */
export function watchCorefile(informers: Informers, onChange: (text: string) => void): CorefileMap {
  let text: string | undefined;
  let isInitialized = false;
  const onConfigMap = (object: KubeObject): void => {
    if (object.metadata.namespace !== COREFILE.namespace || object.metadata.name !== COREFILE.name) return;
    const latest = (object.data as Readonly<Record<string, string>> | undefined)?.[COREFILE.key];
    if (latest === undefined || latest === text) return;
    text = latest;
    if (isInitialized) onChange(latest);
  };
  const stop = informers.informer(core("configmaps")).handle({ add: onConfigMap, update: onConfigMap }, [COREFILE.key]);
  isInitialized = true;
  return { text, stop };
}
