import { type DnsAddress, parseAddress } from "../../../api/dns-wire/address.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import type { Pod, Service } from "../../../api/kinds/schema/api/core.v1.js";
import type { Endpoint, EndpointSlice } from "../../../api/kinds/schema/api/discovery.v1.js";

/**
 * A port of a service or a slice. `name` and `protocol` are in lower case; `port` -1 means that none is declared, as in
 * CoreDNS.
 */
export interface ZonePort {
  readonly name: string;
  readonly protocol: string;
  readonly port: number;
}

export interface ZoneService {
  readonly namespace: string;
  readonly name: string;
  readonly kind: "ClusterIP" | "Headless" | "ExternalName";
  /** The CNAME target of an ExternalName Service. */
  readonly externalName: string;
  /** Cluster IPs; none for a headless service. */
  readonly addresses: readonly DnsAddress[];
  readonly ports: readonly ZonePort[];
  readonly labels: ZoneLabels;
}

export type ZoneLabels = Readonly<Record<string, string>>;

/** A ready endpoint of a Service: an IP `address` or, in slices of type FQDN, a domain name (`alias`). */
export type ZoneEndpoint = EndpointName &
  (
    | { readonly address: DnsAddress; readonly alias?: undefined }
    | { readonly address?: undefined; readonly alias: string }
  );

interface EndpointName {
  /** The endpoint's DNS label: its hostname, or else its dashed IP address. */
  readonly host: string;
  /**
   * The endpoint's DNS label with `endpoint_pod_names`: its hostname, else its pod name, else its dashed IP address.
   */
  readonly podHost: string;
  readonly ports: readonly ZonePort[];
  /** The labels of the slice. */
  readonly labels: ZoneLabels;
}

/** A live, read-only view of the cluster's DNS data. Namespaces and names are lower case. */
export interface ZoneView {
  hasNamespace(name: string): boolean;
  service(namespace: string, name: string): ZoneService | undefined;
  /** The ready endpoints of a service, optionally only those with the given lower-case hostname. */
  endpoints(namespace: string, service: string, host?: string): readonly ZoneEndpoint[];
  /** Services with this cluster IP (in canonical form), in no particular order. */
  servicesAt(address: string): readonly ZoneService[];
  /** Ready endpoints with this address, each with its namespace and service. */
  endpointsAt(address: string): readonly EndpointWithService[];
  /** Whether an unfinished pod in the namespace has this IP address. */
  hasPod(namespace: string, address: string): boolean;
  /** False until all initial objects are known. */
  readonly synced: boolean;
  /** The time of the last visible change in Unix seconds, for the SOA's serial. */
  readonly serial: number;
}

/** An endpoint with its namespace and Service. */
export interface EndpointWithService {
  readonly namespace: string;
  readonly service: string;
  readonly host: string;
  readonly labels: ZoneLabels;
}

interface Slice {
  readonly namespace: string;
  readonly service: string;
  readonly labels: ZoneLabels;
  readonly endpoints: readonly ZoneEndpoint[];
  /** The serialized ports and addresses. Slices with equal fingerprints give equal answers. */
  readonly fingerprint: string;
}

const SERVICE_NAME = "kubernetes.io/service-name";
const NO_PORT: readonly ZonePort[] = [{ name: "", protocol: "", port: -1 }];
const NO_ENDPOINTS: readonly ZoneEndpoint[] = [];
const FINISHED_PHASES = new Set(["Succeeded", "Failed", "Unknown"]);
const MAX_DNS_LABEL_LENGTH = 63;
/** The DNS label under which all endpoints of a Service are indexed. */
const ALL_HOSTS = "";

const sameLabels = (a: ZoneLabels, b: ZoneLabels): boolean => a === b || JSON.stringify(a) === JSON.stringify(b);

const keyOf = (object: ApiObject): string => `${object.metadata.namespace}/${object.metadata.name}`;

interface PortObject {
  readonly name?: string;
  readonly protocol?: string;
  readonly port?: number;
}

function toZonePorts(list: readonly PortObject[] | null | undefined): readonly ZonePort[] {
  if (!list?.length) return NO_PORT;
  return list.map((port) => ({
    name: (port.name ?? "").toLowerCase(),
    protocol: (port.protocol ?? "").toLowerCase(),
    port: port.port ?? -1,
  }));
}

/**
 * Converts an IP address to the DNS label of an endpoint without a hostname. Appends 0 if the label would end in a
 * dash, which is not allowed. Source: CoreDNS plugin/kubernetes endpointHostname (no label may end in a dash).
 */
function addressToLabel(address: string): string {
  const label = address.replaceAll(/[.:]/g, "-");
  return label.endsWith("-") ? `${label}0` : label;
}

function toZoneService(object: Service): ZoneService {
  const { type, clusterIP, clusterIPs, externalName, ports } = object.spec ?? {};
  const addresses: readonly string[] = clusterIPs?.length ? clusterIPs : [clusterIP ?? ""];
  const kindByAddress = addresses[0] === "None" ? "Headless" : "ClusterIP";
  return {
    namespace: object.metadata.namespace ?? "",
    name: object.metadata.name ?? "",
    kind: type === "ExternalName" ? "ExternalName" : kindByAddress,
    externalName: externalName ?? "",
    addresses: addresses.map(parseAddress).filter((address) => address !== undefined),
    ports: toZonePorts(ports),
    labels: object.metadata.labels ?? {},
  };
}

/** The name of the endpoint's pod, or "" if it has none or the name is too long for a DNS label. */
const podLabel = ({ targetRef }: Endpoint): string =>
  targetRef?.name && targetRef.name.length <= MAX_DNS_LABEL_LENGTH ? targetRef.name : "";

function toSlice(object: EndpointSlice): Slice {
  const ports = toZonePorts(object.ports);
  const labels: ZoneLabels = object.metadata.labels ?? {};
  const endpoints: ZoneEndpoint[] = [];
  for (const endpoint of object.endpoints ?? []) {
    // An endpoint without a `ready` condition counts as ready.
    if (endpoint.conditions?.ready === false) continue;
    for (const text of endpoint.addresses ?? []) {
      const address = parseAddress(text);
      const host = endpoint.hostname || addressToLabel(text);
      const podHost = endpoint.hostname || podLabel(endpoint) || host;
      endpoints.push(
        address ? { host, podHost, ports, labels, address } : { host, podHost, ports, labels, alias: text },
      );
    }
  }
  return {
    namespace: object.metadata.namespace ?? "",
    service: labels[SERVICE_NAME] ?? "",
    labels,
    endpoints,
    fingerprint: JSON.stringify([
      ports,
      endpoints.map((endpoint) => [endpoint.alias ?? endpoint.address.text, endpoint.host, endpoint.podHost]),
    ]),
  };
}

interface ZonePod {
  /** The pod's index keys, formatted as `namespace/address`. */
  readonly addresses: readonly string[];
  readonly labels: ZoneLabels;
}

/** A map with a secondary index, in which an object can belong to several groups. */
class GroupedObjects<T> {
  readonly #objects = new Map<string, T>();
  readonly #groups = new Map<string, Set<string>>();

  constructor(private readonly groupsOf: (object: T) => readonly string[]) {}

  get(key: string): T | undefined {
    return this.#objects.get(key);
  }

  listGroup(group: string): readonly T[] {
    return Array.from(this.#groups.get(group) ?? [], (key) => this.#objects.get(key) as T);
  }

  put(key: string, object: T): void {
    this.delete(key);
    this.#objects.set(key, object);
    for (const group of this.groupsOf(object)) {
      const members = this.#groups.get(group) ?? new Set();
      members.add(key);
      this.#groups.set(group, members);
    }
  }

  /** Returns the removed object. */
  delete(key: string): T | undefined {
    const object = this.#objects.get(key);
    if (object === undefined) return undefined;
    this.#objects.delete(key);
    for (const group of this.groupsOf(object)) {
      const members = this.#groups.get(group);
      members?.delete(key);
      if (members?.size === 0) this.#groups.delete(group);
    }
    return object;
  }
}

const serviceKey = ({ namespace, service }: Slice): string => `${namespace}/${service}`;

type EndpointsByHost = Map<string, ZoneEndpoint[]>;

/**
 * An in-memory index of the cluster's DNS data, updated one object at a time. Putting an existing object replaces it,
 * and removing an unknown object does nothing.
 *
 * As in CoreDNS, the SOA serial changes when an object is added or removed, or when an update affects answers. Such
 * updates change a Service's ports or external name, a slice's ready endpoints or ports, or a pod's addresses. Source:
 * plugin/kubernetes controller.go detectChanges.
 */
export class ClusterZone implements ZoneView {
  #modified: number;
  /** Increases with every change that could affect an answer, which invalidates cached responses. */
  generation = 0;
  synced = false;
  readonly #namespaces = new Map<string, ZoneLabels>();
  /** Indexed by cluster IP. */
  readonly #services = new GroupedObjects<ZoneService>(({ addresses }) => addresses.map(({ text }) => text));
  /** Indexed by `namespace/service`, and by address. */
  readonly #slices = new GroupedObjects<Slice>((slice) => [
    serviceKey(slice),
    ...slice.endpoints.flatMap(({ address }) => address?.text ?? []),
  ]);
  /** Indexed by `namespace/address`. */
  readonly #pods = new GroupedObjects<ZonePod>(({ addresses }) => addresses);
  /** Caches each Service's endpoints by DNS label. Entries are rebuilt at the first query after a change. */
  readonly #hosts = { host: new Map<string, EndpointsByHost>(), podHost: new Map<string, EndpointsByHost>() };

  /** `now` returns milliseconds since the epoch. */
  constructor(private readonly now: () => number) {
    this.#modified = now();
  }

  get serial(): number {
    // A serial is an unsigned 32-bit number.
    return Math.floor(this.#modified / 1000) >>> 0;
  }

  /** Advances the SOA serial and invalidates cached responses. */
  #touch(): void {
    this.#modified = this.now();
    this.generation++;
  }

  putNamespace(object: ApiObject): void {
    this.#namespaces.set(object.metadata.name ?? "", object.metadata.labels ?? {});
    this.generation++;
  }

  removeNamespace(object: ApiObject): void {
    this.#namespaces.delete(object.metadata.name ?? "");
    this.generation++;
  }

  putService(object: Service): void {
    const key = keyOf(object);
    const service = toZoneService(object);
    const old = this.#services.get(key);
    this.#services.put(key, service);
    this.generation++;
    const keepsSerial =
      old?.externalName === service.externalName && JSON.stringify(old.ports) === JSON.stringify(service.ports);
    if (!keepsSerial) this.#touch();
  }

  removeService(object: ApiObject): void {
    if (this.#services.delete(keyOf(object))) this.#touch();
  }

  putEndpointSlice(object: EndpointSlice): void {
    const key = keyOf(object);
    const slice = toSlice(object);
    const old = this.#slices.get(key);
    const hasSameRecords = old?.service === slice.service && old.fingerprint === slice.fingerprint;
    if (hasSameRecords && sameLabels(old.labels, slice.labels)) return;
    this.#slices.put(key, slice);
    this.#invalidateHosts(old);
    this.#invalidateHosts(slice);
    // If only the labels changed, drop cached responses but keep the SOA serial.
    if (hasSameRecords) this.generation++;
    else this.#touch();
  }

  removeEndpointSlice(object: ApiObject): void {
    const old = this.#slices.delete(keyOf(object));
    this.#invalidateHosts(old);
    if (old) this.#touch();
  }

  /** Drops the computed endpoints of a slice's service. */
  #invalidateHosts(slice: Slice | undefined): void {
    if (!slice) return;
    this.#hosts.host.delete(serviceKey(slice));
    this.#hosts.podHost.delete(serviceKey(slice));
  }

  /** Indexes a pod's addresses, which only `pods verified` needs. */
  putPod(object: Pod): void {
    const key = keyOf(object);
    if (FINISHED_PHASES.has(object.status?.phase ?? "")) {
      this.removePod(object);
      return;
    }
    const ips = object.status?.podIPs ?? [];
    const addresses = ips.flatMap(({ ip }) => (ip ? [`${object.metadata.namespace}/${ip}`] : []));
    const labels: ZoneLabels = object.metadata.labels ?? {};
    const old = this.#pods.get(key);
    const hasSameRecords = old?.addresses.join() === addresses.join();
    if (hasSameRecords && sameLabels(old.labels, labels)) return;
    this.#pods.put(key, { addresses, labels });
    if (hasSameRecords) this.generation++;
    else this.#touch();
  }

  removePod(object: ApiObject): void {
    if (this.#pods.delete(keyOf(object))) this.#touch();
  }

  hasNamespace(name: string): boolean {
    return this.#namespaces.has(name);
  }

  namespaceLabels(name: string): ZoneLabels | undefined {
    return this.#namespaces.get(name);
  }

  service(namespace: string, name: string): ZoneService | undefined {
    return this.#services.get(`${namespace}/${name}`);
  }

  /** Returns a Service's endpoints. `hostField` selects which endpoint label is compared with `host`. */
  endpoints(
    namespace: string,
    service: string,
    host = ALL_HOSTS,
    hostField: "host" | "podHost" = "host",
  ): readonly ZoneEndpoint[] {
    const key = `${namespace}/${service}`;
    let hosts = this.#hosts[hostField].get(key);
    if (!hosts) {
      hosts = this.#indexHosts(key, hostField);
      // Cache only Services that have endpoints. Otherwise queries for made-up names could fill the memory.
      if (hosts.get(ALL_HOSTS)?.length) this.#hosts[hostField].set(key, hosts);
    }
    return hosts.get(host) ?? NO_ENDPOINTS;
  }

  #indexHosts(key: string, hostField: "host" | "podHost"): EndpointsByHost {
    const all: ZoneEndpoint[] = [];
    const hosts: EndpointsByHost = new Map([[ALL_HOSTS, all]]);
    for (const { endpoints } of this.#slices.listGroup(key)) {
      for (const endpoint of endpoints) {
        all.push(endpoint);
        const label = endpoint[hostField].toLowerCase();
        const list = hosts.get(label);
        if (list) list.push(endpoint);
        else hosts.set(label, [endpoint]);
      }
    }
    return hosts;
  }

  servicesAt(address: string): readonly ZoneService[] {
    return this.#services.listGroup(address);
  }

  endpointsAt(address: string, hostField: "host" | "podHost" = "host"): readonly EndpointWithService[] {
    const placed: EndpointWithService[] = [];
    for (const { namespace, service, labels, endpoints } of this.#slices.listGroup(address)) {
      // The endpoints of a slice that belongs to no Service have no DNS name.
      if (service === "") continue;
      for (const endpoint of endpoints) {
        if (endpoint.address?.text === address) placed.push({ namespace, service, host: endpoint[hostField], labels });
      }
    }
    return placed;
  }

  hasPod(namespace: string, address: string): boolean {
    return this.podLabelsAt(namespace, address).length > 0;
  }

  /** The labels of each pod with this address. */
  podLabelsAt(namespace: string, address: string): readonly ZoneLabels[] {
    return this.#pods.listGroup(`${namespace}/${address}`).map(({ labels }) => labels);
  }
}

export const PODS_MODES = ["insecure", "verified", "disabled"] as const;
export type PodsMode = (typeof PODS_MODES)[number];
