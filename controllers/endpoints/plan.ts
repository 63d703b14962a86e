/** Builds the Endpoints object of a Service from its pods. Source: pkg/controller/endpoint. */

import type {
  EndpointAddress,
  EndpointPort,
  EndpointSubset,
  Endpoints,
  Pod,
  Service,
} from "../../api/kinds/schema/api/core.v1.js";
import { ration } from "../runtime/collections.js";
import {
  endpointHostname,
  HEADLESS_SERVICE_LABEL,
  isHeadless,
  isReady,
  LAST_CHANGE_TRIGGER_TIME,
  podIPs,
  resolvePorts,
  shouldPodBeInEndpoints,
} from "../runtime/endpoints/pods.js";
import { buildSubset, repackSubsets } from "../runtime/endpoints/repack.js";

const MANAGED_BY = "endpoints.kubernetes.io/managed-by";
const CONTROLLER_NAME = "endpoint-controller";
const OVER_CAPACITY = "endpoints.kubernetes.io/over-capacity";
/** The maximum number of addresses one Endpoints object may hold. */
const MAX_ADDRESSES = 1000;

/** Returns undefined if the pod has no IP of the Service's primary IP family. */
function buildAddress(service: Service, pod: Pod): EndpointAddress | undefined {
  const family: string =
    service.spec?.ipFamilies?.[0] ?? (String(service.spec?.clusterIP ?? "").includes(":") ? "IPv6" : "IPv4");
  const wantsIPv6 = family === "IPv6";
  const ip = podIPs(pod).find((podIP) => podIP.includes(":") === wantsIPv6);
  if (!ip) return undefined;
  const hostname = endpointHostname(pod, service);
  const { namespace, name, uid } = pod.metadata;
  return {
    ip,
    ...(hostname ? { hostname } : {}),
    nodeName: pod.spec?.nodeName ?? "",
    targetRef: { kind: "Pod", namespace, name, uid },
  };
}

/** Builds the endpoint subsets from the Service's pods. Source: pkg/controller/endpoint syncService. */
export function subsetsFor(service: Service, pods: readonly Pod[]): EndpointSubset[] {
  const publishNotReady = service.spec?.publishNotReadyAddresses === true;
  // Only a headless Service may have no ports.
  const isHeadlessWithoutPorts = (service.spec?.ports ?? []).length === 0 && service.spec?.clusterIP === "None";

  // Start with one subset for each pod and port. `repackSubsets` merges them.
  const subsets: EndpointSubset[] = [];
  for (const pod of pods) {
    if (!shouldPodBeInEndpoints(pod, publishNotReady)) continue;
    const address = buildAddress(service, pod);
    if (!address) continue;
    const addSubset = (ports: EndpointPort[]): void => {
      subsets.push(
        publishNotReady || isReady(pod) ? { addresses: [address], ports } : { notReadyAddresses: [address], ports },
      );
    };
    if (isHeadlessWithoutPorts) addSubset([]);
    for (const port of resolvePorts(service, pod)) addSubset([port]);
  }
  return repackSubsets(subsets);
}

const countAddresses = (subsets: readonly EndpointSubset[], field: "addresses" | "notReadyAddresses"): number =>
  subsets.reduce((n, subset) => n + (subset[field]?.length ?? 0), 0);

/** Shortens one address list of every subset in proportion, so that together they fit in `places`. */
function fitAddresses(
  subsets: readonly EndpointSubset[],
  field: "addresses" | "notReadyAddresses",
  places: number,
): EndpointAddress[][] {
  const lists = subsets.map((subset) => subset[field] ?? []);
  const total = countAddresses(subsets, field);
  if (total <= places) return lists;
  const shares = lists.map((list) => Math.ceil((list.length / total) * places));
  return ration(places, shares).map((count, index) => lists[index].slice(0, count));
}

/**
 * Reduces the subsets to `max` addresses in total, shrinking each in proportion to its size. Addresses that are not
 * ready are dropped first. Returns `subsets` itself if it is within the limit. Source: truncateEndpoints.
 */
export function truncate(subsets: EndpointSubset[], max = MAX_ADDRESSES): EndpointSubset[] {
  const placesForUnready = max - countAddresses(subsets, "addresses");
  if (countAddresses(subsets, "notReadyAddresses") <= placesForUnready) return subsets;
  const ready = fitAddresses(subsets, "addresses", max);
  const unready = fitAddresses(subsets, "notReadyAddresses", Math.max(0, placesForUnready));
  return subsets.map(({ ports }, index) => buildSubset(ready[index], unready[index], ports));
}

/** Whether the Endpoints have the managed-by label and exactly the Service's labels, ignoring the headless label. */
function labelsAreCorrect(
  labels: Readonly<Record<string, string>>,
  serviceLabels: Readonly<Record<string, string>>,
): boolean {
  if (labels[MANAGED_BY] !== CONTROLLER_NAME) return false;
  const copiedKeys = Object.keys(labels).filter((k) => k !== HEADLESS_SERVICE_LABEL && k !== MANAGED_BY);
  return (
    copiedKeys.length === Object.keys(serviceLabels).length &&
    copiedKeys.every((key) => labels[key] === serviceLabels[key])
  );
}

/** Serializes subsets for comparison, ignoring each target's resourceVersion. */
const serializeSubsets = (subsets: readonly EndpointSubset[]): string => {
  const addressKey = (address: EndpointAddress): unknown => {
    const reference = address.targetRef;
    return [
      address.ip,
      address.hostname ?? "",
      address.nodeName ?? null,
      reference
        ? [
            reference.kind ?? "",
            reference.namespace ?? "",
            reference.name ?? "",
            reference.uid ?? "",
            reference.fieldPath ?? "",
            reference.apiVersion ?? "",
          ]
        : null,
    ];
  };
  const portKey = (port: EndpointPort): unknown => [
    port.name ?? "",
    port.port,
    port.protocol ?? "",
    port.appProtocol ?? null,
  ];
  return JSON.stringify(
    subsets.map((subset) => [
      (subset.addresses ?? []).map(addressKey),
      (subset.notReadyAddresses ?? []).map(addressKey),
      (subset.ports ?? []).map(portKey),
    ]),
  );
};

function isUpToDate(current: Endpoints, service: Service, wantedSubsets: readonly EndpointSubset[]): boolean {
  const subsets = current.subsets ?? [];
  const wanted = serializeSubsets(wantedSubsets);
  const hasWantedSubsets = serializeSubsets(subsets) === wanted || serializeSubsets(repackSubsets(subsets)) === wanted;
  const addressCount = countAddresses(subsets, "addresses") + countAddresses(subsets, "notReadyAddresses");
  return (
    hasWantedSubsets &&
    labelsAreCorrect(current.metadata.labels ?? {}, service.metadata.labels ?? {}) &&
    addressCount <= MAX_ADDRESSES &&
    current.metadata.annotations?.[OVER_CAPACITY] === undefined
  );
}

/**
 * Builds the desired Endpoints object, or returns undefined if `current` is up to date. `triggerTime` is in RFC 3339.
 * Source: syncService.
 */
export function planEndpoints(
  service: Service,
  pods: readonly Pod[],
  current: Endpoints | undefined,
  triggerTime: string | undefined,
): Endpoints | undefined {
  const subsets = subsetsFor(service, pods);
  if (current && isUpToDate(current, service, subsets)) return undefined;

  const truncated = truncate(subsets);
  // `truncate` returns its argument if it drops nothing.
  const isOverCapacity = truncated !== subsets;
  const {
    [LAST_CHANGE_TRIGGER_TIME]: _,
    [OVER_CAPACITY]: _overCapacity,
    ...otherAnnotations
  } = current?.metadata.annotations ?? {};
  const annotations = {
    ...otherAnnotations,
    ...(isOverCapacity ? { [OVER_CAPACITY]: "truncated" } : {}),
    ...(triggerTime ? { [LAST_CHANGE_TRIGGER_TIME]: triggerTime } : {}),
  };

  const { [HEADLESS_SERVICE_LABEL]: _headless, ...labels } = service.metadata.labels ?? {};
  const { annotations: _oldAnnotations, ...metadata } = current?.metadata ?? {
    name: service.metadata.name,
    namespace: service.metadata.namespace,
  };
  return {
    apiVersion: "v1",
    kind: "Endpoints",
    metadata: {
      ...metadata,
      labels: {
        ...labels,
        ...(isHeadless(service) ? { [HEADLESS_SERVICE_LABEL]: "" } : {}),
        [MANAGED_BY]: CONTROLLER_NAME,
      },
      ...(Object.keys(annotations).length > 0 ? { annotations } : {}),
    },
    ...(truncated.length > 0 ? { subsets: truncated } : {}),
  };
}
