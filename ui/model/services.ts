/** Finds the endpoints of Services, and the DNS names that they give to pods. Pure. */
import { matchesValidSelector } from "../../api/kinds/labels.js";
import type { ClusterSnapshot } from "../history/history.js";
import { type EndpointsSummary, keyOf, type PodSummary, type ServiceSummary } from "../history/summary.js";
import { addTo } from "./lists.js";

/**
 * A Service's health. `noMatch` means that its selector matches no pod. `noEndpoints` means that it has neither a
 * selector nor endpoints.
 */
type ServiceCondition = "serving" | "notReady" | "noMatch" | "noEndpoints";

interface EndpointModel {
  /** The key of the endpoint's pod, or "" for a plain address. */
  readonly key: string;
  readonly name: string;
  readonly ready: boolean;
  /** The fully qualified name that resolves to this endpoint. */
  readonly dnsName: string | undefined;
}

export interface ServiceModel {
  readonly key: string;
  readonly service: ServiceSummary;
  readonly condition: ServiceCondition;
  /** Includes the unready pods that the Service selects, even if they have no IP address yet. */
  readonly endpoints: readonly EndpointModel[];
  /** The number of all endpoints, if a filter has left some out. */
  readonly unfilteredCount?: number | undefined;
}

type SliceEndpointSummary = EndpointsSummary["answers"][number];

export const isHeadless = ({ ip, type }: ServiceSummary): boolean => !ip && type !== "ExternalName";

/**
 * Returns a ready endpoint's DNS name, which starts with its hostname or else its IP address written with dashes. The
 * pod's subdomain and `publishNotReadyAddresses` need no check here, because the EndpointSlice already reflects them.
 * Source: CoreDNS plugin/kubernetes endpointHostname.
 */
function dnsNameOf(service: ServiceSummary, { address, hostname, ready }: SliceEndpointSummary): string | undefined {
  if (!ready || !service.dnsName || service.type === "ExternalName") return undefined;
  // Omit IP-based names unless the Service is headless, because they are rarely used.
  if (!hostname && !isHeadless(service)) return undefined;
  // A DNS label cannot end in a dash, so an IPv6 address that ends in "::" gets a trailing 0.
  const label = hostname ?? address.replaceAll(/[.:]/g, "-").replace(/-$/, "-0");
  return `${label}.${service.dnsName}`;
}

function conditionOf(
  { type, selector }: ServiceSummary,
  endpoints: readonly SliceEndpointSummary[],
  pods: readonly PodSummary[],
): ServiceCondition {
  if (type === "ExternalName" || endpoints.some(({ ready }) => ready)) return "serving";
  if (endpoints.length > 0) return "notReady";
  if (!selector) return "noEndpoints";
  // A pod can match the selector without being an endpoint, if it has no IP address yet.
  return pods.some(({ labels }) => matchesValidSelector({ matchLabels: selector }, labels)) ? "notReady" : "noMatch";
}

const buildEndpointModel = (service: ServiceSummary, endpoint: SliceEndpointSummary): EndpointModel => ({
  key: endpoint.pod ? keyOf("Pod", service.namespace, endpoint.pod) : "",
  name: endpoint.pod ?? endpoint.address,
  ready: endpoint.ready,
  dnsName: dnsNameOf(service, endpoint),
});

/** Finds the selected pods that are in no EndpointSlice yet, such as those that cannot be scheduled. */
function findFutureEndpoints(
  { type, selector }: ServiceSummary,
  listed: readonly SliceEndpointSummary[],
  unreadyPods: readonly PodSummary[] = [],
): SliceEndpointSummary[] {
  if (!selector || type === "ExternalName" || unreadyPods.length === 0) return [];
  const listedPods = new Set(listed.map(({ pod }) => pod));
  return unreadyPods
    .filter(({ name, labels }) => !listedPods.has(name) && matchesValidSelector({ matchLabels: selector }, labels))
    .map(({ name }) => ({ address: "", pod: name, ready: false }));
}

const mayBecomeReady = ({ ready, ended, deleting }: PodSummary): boolean => !ready && !ended && !deleting;

/** Builds the view models of Services. `only` restricts the result to the Service with that name. */
export function buildServiceModels(
  snapshot: ClusterSnapshot,
  isShown: (namespace: string) => boolean,
  only?: string,
): readonly ServiceModel[] {
  const isWanted = (serviceName: string): boolean => only === undefined || only === serviceName;
  const endpointsByService = new Map<string, SliceEndpointSummary[]>();
  const pods = new Map<string, PodSummary[]>();
  const services: [string, ServiceSummary][] = [];
  for (const [key, object] of snapshot) {
    if (!isShown(object.namespace)) continue;
    if (object.kind === "Service" && isWanted(object.name)) {
      services.push([key, object]);
    } else if (object.kind === "Pod") {
      addTo(pods, object.namespace, object);
    } else if (object.kind === "EndpointSlice" && isWanted(object.service)) {
      const serviceKey = keyOf("Service", object.namespace, object.service);
      for (const endpoint of object.answers) addTo(endpointsByService, serviceKey, endpoint);
    }
  }

  const unreadyPods = new Map([...pods].map(([namespace, all]) => [namespace, all.filter(mayBecomeReady)]));
  return services
    .map(([key, service]): ServiceModel => {
      const serviceEndpoints = endpointsByService.get(key) ?? [];
      const future = findFutureEndpoints(service, serviceEndpoints, unreadyPods.get(service.namespace));
      const endpoints = [...serviceEndpoints, ...future].map((endpoint) => buildEndpointModel(service, endpoint));
      return {
        key,
        service,
        condition: conditionOf(service, serviceEndpoints, pods.get(service.namespace) ?? []),
        endpoints: endpoints.sort((a, b) => (a.name < b.name ? -1 : 1)),
      };
    })
    .sort((a, b) => (a.key < b.key ? -1 : 1));
}

/** Returns the DNS names of pods, by the keys of the pods. */
export function collectDnsNames(services: readonly ServiceModel[]): ReadonlyMap<string, readonly string[]> {
  const names = new Map<string, string[]>();
  for (const { key, dnsName } of services.flatMap(({ endpoints }) => endpoints)) {
    if (!key || !dnsName) continue;
    // Deduplicate names, because a dual-stack pod appears in two EndpointSlices.
    if (!names.get(key)?.includes(dnsName)) addTo(names, key, dnsName);
  }
  return names;
}

/** Shortens a DNS name to the form that resolves within its namespace, such as `web-0.nginx`. */
export const shortDnsName = (name: string): string => name.split(".", 2).join(".");

/** Returns the reason why a pod with a subdomain has no DNS record, or undefined if it has one. */
export function hostnameProblem(
  { name, subdomain, labels }: PodSummary,
  /** The Services of the pod's namespace. */
  services: readonly ServiceModel[],
): "noService" | "notSelected" | "notReady" | undefined {
  if (!subdomain) return undefined;
  const subdomainService = services.find(({ service }) => service.name === subdomain);
  if (!subdomainService) return "noService";
  if (subdomainService.endpoints.some((endpoint) => endpoint.name === name && endpoint.dnsName)) return undefined;
  const { selector } = subdomainService.service;
  return selector && matchesValidSelector({ matchLabels: selector }, labels) ? "notReady" : "notSelected";
}

export interface LabelMatch {
  /** The pod's label. If the selector wants another value, that follows, as in `app=nginx (≠ web)`. */
  readonly text: string;
  readonly isMatch: boolean;
}

export const selectorOf = ({ selector = {} }: ServiceSummary): readonly string[] =>
  Object.entries(selector).map(([name, value]) => `${name}=${value}`);

/**
 * Compares a pod's labels with a Service's selector, to explain why the pod is not an endpoint. Returns an empty list
 * unless the pod nearly matches, which means that at least one label matches. If the Service selects no pods at all, a
 * matching label key is enough.
 */
export function compareLabels({ service, condition }: ServiceModel, pod: PodSummary): readonly LabelMatch[] {
  if (pod.namespace !== service.namespace) return [];
  const { labels = {} } = pod;
  const selectorLabels = Object.entries(service.selector ?? {});
  const nearlyMatches = selectorLabels.some(
    ([name, value]) => labels[name] === value || (condition === "noMatch" && Object.hasOwn(labels, name)),
  );
  if (!nearlyMatches) return [];
  return selectorLabels.map(([name, value]) => ({
    text: `${name}=${Object.hasOwn(labels, name) ? labels[name] : "<none>"}${labels[name] === value ? "" : ` (≠ ${value})`}`,
    isMatch: labels[name] === value,
  }));
}

/** Returns the key of the pod that has the given IP address, ignoring pods that have finished. */
export function podAt(snapshot: ClusterSnapshot, address: string): string | undefined {
  for (const [key, object] of snapshot) if (object.kind === "Pod" && object.ip === address && !object.ended) return key;
  return undefined;
}

/** Says how a Service is reached: at ports of the cluster's machine, by a type other than ClusterIP, or at its IP. */
export function describeAccess({ hostPorts, type, ip }: ServiceSummary): string {
  if (hostPorts) return `localhost:${hostPorts.join(", ")}`;
  return type === "ClusterIP" ? (ip ?? type) : type;
}
