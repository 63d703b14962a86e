import type { KubernetesOptions } from "./options.js";
import type { ClusterZone, EndpointWithService, ZoneEndpoint, ZoneService, ZoneView } from "./zone.js";

/**
 * Returns a view of the zone that applies a `kubernetes` directive's options. Its namespace and label filters hide the
 * objects that CoreDNS would not watch (plugin/kubernetes/controller.go). PTR lookups obey the `namespaces` option, but
 * do not check that the namespace exists.
 */
export function createZoneView(zone: ClusterZone, options: KubernetesOptions): ZoneView {
  const { usesEndpointPodNames, namespaces, labels, namespaceLabels, noEndpoints, ignoresEmptyServices } = options;
  const unfiltered =
    !usesEndpointPodNames &&
    namespaces.size === 0 &&
    !labels &&
    !namespaceLabels &&
    !noEndpoints &&
    !ignoresEmptyServices;
  return unfiltered ? zone : new FilteredZoneView(zone, options);
}

class FilteredZoneView implements ZoneView {
  readonly #hostField: "host" | "podHost";

  constructor(
    private readonly zone: ClusterZone,
    private readonly options: KubernetesOptions,
  ) {
    this.#hostField = options.usesEndpointPodNames ? "podHost" : "host";
  }

  get serial(): number {
    return this.zone.serial;
  }

  get synced(): boolean {
    return this.zone.synced;
  }

  #filterByLabels<T extends Pick<ZoneEndpoint, "labels">>(list: readonly T[]): readonly T[] {
    const { labels } = this.options;
    return labels ? list.filter((item) => labels(item.labels)) : list;
  }

  #exposesNamespace(namespace: string): boolean {
    const { namespaces } = this.options;
    return namespaces.size === 0 || namespaces.has(namespace);
  }

  hasNamespace(name: string): boolean {
    if (!this.#exposesNamespace(name)) return false;
    const labels = this.zone.namespaceLabels(name);
    if (labels === undefined) return false;
    return this.options.namespaceLabels?.(labels) ?? true;
  }

  service(namespace: string, name: string): ZoneService | undefined {
    const service = this.zone.service(namespace, name);
    if (!service) return undefined;
    const { labels: matchesLabels, ignoresEmptyServices } = this.options;
    if (matchesLabels && !matchesLabels(service.labels)) return undefined;
    if (ignoresEmptyServices && service.kind === "ClusterIP" && this.endpoints(namespace, name).length === 0)
      return undefined;
    return service;
  }

  endpoints(namespace: string, service: string, host?: string): readonly ZoneEndpoint[] {
    if (this.options.noEndpoints) return [];
    const endpoints = this.#filterByLabels(this.zone.endpoints(namespace, service, host, this.#hostField));
    return this.options.usesEndpointPodNames
      ? endpoints.map((endpoint) => ({ ...endpoint, host: endpoint.podHost }))
      : endpoints;
  }

  servicesAt(address: string): readonly ZoneService[] {
    return this.#filterByLabels(this.zone.servicesAt(address)).filter((service) =>
      this.#exposesNamespace(service.namespace),
    );
  }

  endpointsAt(address: string): readonly EndpointWithService[] {
    if (this.options.noEndpoints) return [];
    return this.#filterByLabels(this.zone.endpointsAt(address, this.#hostField)).filter((endpoint) =>
      this.#exposesNamespace(endpoint.namespace),
    );
  }

  hasPod(namespace: string, address: string): boolean {
    const { labels } = this.options;
    return this.zone.podLabelsAt(namespace, address).some((podLabels) => labels?.(podLabels) ?? true);
  }
}
