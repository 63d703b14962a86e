/**
 * Routes connections to services, as kube-proxy does on every node. Source: pkg/proxy/iptables/proxier.go, the default
 * mode.
 */

import { ZONE } from "../api/kinds/core/node/labels.js";
import type { ServicePort } from "../api/kinds/schema/api/core.v1.js";
import type { Informers } from "../client/client.js";
import type { Place, Protocol, Route } from "../containers/container.js";
import { type Addresses, internalAddress, isInCIDR } from "./addresses.js";
import { createAffinity } from "./affinity.js";
import { isProxied, type StoredService, serviceInformer, slicesByService } from "./endpoints.js";
import { createHostPorts } from "./host-ports.js";
import { type ServiceEndpoint, selectEndpoints, type TrafficOrigin } from "./topology.js";

const DEFAULT_AFFINITY_SECONDS = 3 * 60 * 60;
const BY_ADDRESS = "proxy/address";
const BY_NODE_PORT = "proxy/nodeport";

interface ProxyOptions {
  readonly informers: Informers;
  readonly addresses: Addresses;
  readonly random: () => number;
  now(): number;
}

/**
 * Routes a connection to a Service, or returns undefined if no Service has the address. `lost` means that the packets
 * are dropped or sent to a nonexistent address.
 */
export type ServiceProxy = (to: Place, from: string, protocol: Protocol) => Route | "lost" | undefined;

/** Returns the external IPs and load balancer IPs for which nodes route connections to the Service. */
const externalAddresses = ({ spec, status }: StoredService): readonly string[] => [
  ...(spec.externalIPs ?? []),
  ...(status?.loadBalancer?.ingress ?? []).flatMap(({ ip, ipMode = "VIP" }) =>
    ip !== undefined && ipMode === "VIP" ? [ip] : [],
  ),
];

const protocolOf = ({ protocol = "TCP" }: ServicePort): string => protocol;

function shuffled<T>(items: readonly T[], random: () => number): T[] {
  const mixed = [...items];
  for (let i = mixed.length - 1; i > 0; i--) {
    const j = Math.floor(random() * (i + 1));
    [mixed[i], mixed[j]] = [mixed[j] as T, mixed[i] as T];
  }
  return mixed;
}

export function createProxy({ informers, addresses, random, now }: ProxyOptions): ServiceProxy {
  const services = serviceInformer(informers);
  const slicesOf = slicesByService(informers);
  services.addIndex(BY_ADDRESS, (service) => [...(service.spec?.clusterIPs ?? []), ...externalAddresses(service)]);
  services.addIndex(BY_NODE_PORT, (service) =>
    (isProxied(service) ? (service.spec?.ports ?? []) : []).flatMap((port) =>
      port.nodePort ? [`${protocolOf(port)} ${port.nodePort}`] : [],
    ),
  );
  const applySessionAffinity = createAffinity(now);
  const findHostPortTarget = createHostPorts(informers);

  const listEndpoints = (
    service: StoredService,
    { name: portName = "" }: ServicePort,
    isIPv6: boolean,
  ): readonly ServiceEndpoint[] =>
    slicesOf(service)
      .filter(({ addressType }) => (addressType === "IPv6") === isIPv6)
      .flatMap(({ endpoints, ports }) => {
        const port = ports?.find(({ name = "" }) => name === portName)?.port;
        return port === undefined
          ? []
          : (endpoints ?? []).map((endpoint) => ({
              ...endpoint,
              place: { address: endpoint.addresses?.[0] ?? "", port },
            }));
      });

  /** Routes to the endpoints that `origin` may use. `snatAddress` is the source address after SNAT. */
  const route = (
    service: StoredService,
    port: ServicePort,
    origin: TrafficOrigin,
    from: string,
    snatAddress?: string,
  ): Route | "lost" => {
    const selected = selectEndpoints(listEndpoints(service, port, from.includes(":")), origin);
    // A Local traffic policy drops the packets if all endpoints are on other nodes.
    if (selected === "elsewhere") return "lost";
    const places = shuffled(
      selected.map(({ place }) => place),
      random,
    );
    const { sessionAffinity, sessionAffinityConfig } = service.spec;
    if (sessionAffinity !== "ClientIP") return { places, as: snatAddress };
    const seconds = sessionAffinityConfig?.clientIP?.timeoutSeconds ?? DEFAULT_AFFINITY_SECONDS;
    return {
      places: applySessionAffinity(
        `${service.metadata.uid} ${protocolOf(port)} ${port.port}`,
        from,
        places,
        seconds * 1000,
      ),
      as: snatAddress,
    };
  };

  return (to, from, protocol) => {
    const clientNode = addresses.nodeOf(from);
    const clientLocation = { node: clientNode?.metadata.name, zone: clientNode?.metadata.labels?.[ZONE] };
    // First try the destination as a Service's cluster IP, external IP or load balancer IP.
    for (const service of services.byIndex(BY_ADDRESS, to.address)) {
      if (!isProxied(service)) return "lost";
      const port = service.spec.ports?.find(
        (candidate) => candidate.port === to.port && protocolOf(candidate) === protocol,
      );
      const isClusterIP = service.spec.clusterIPs?.includes(to.address);
      if (!port) {
        // The Service has no such port. The packets are lost, unless the address also belongs to a node.
        if (isClusterIP || !addresses.node(to.address)) return "lost";
        continue;
      }
      if (isClusterIP)
        return route(
          service,
          port,
          { ...clientLocation, isLocal: service.spec.internalTrafficPolicy === "Local" },
          from,
        );
      const ranges = service.spec.loadBalancerSourceRanges ?? [];
      const isLoadBalancerIP = !service.spec.externalIPs?.includes(to.address);
      if (isLoadBalancerIP && ranges.length > 0 && !ranges.some((range) => isInCIDR(range, from))) return "lost";
      // For an external or load balancer IP, any endpoint may be used, even with a Local traffic policy. In-cluster
      // clients are routed as for the cluster IP, and a load balancer sends external clients only to nodes that have
      // endpoints.
      const isMasqueraded = service.spec.externalTrafficPolicy !== "Local";
      return route(
        service,
        port,
        { ...clientLocation, isLocal: false },
        from,
        isMasqueraded ? internalAddress(clientNode) : undefined,
      );
    }
    // Otherwise try a node port or a `findHostPortTarget`. For a `hostNetwork` pod, loopback means its own node.
    const address = to.address.startsWith("127.") ? from : to.address;
    const node = addresses.node(address);
    if (!node) return undefined;
    const [service] = services.byIndex(BY_NODE_PORT, `${protocol} ${to.port}`);
    const port = service?.spec.ports?.find(
      (candidate) => candidate.nodePort === to.port && protocolOf(candidate) === protocol,
    );
    if (!service || !port) {
      const podEndpoint = findHostPortTarget(node.metadata.name ?? "", to.address, to.port, protocol);
      return podEndpoint && { places: [podEndpoint] };
    }
    const isLocal = service.spec.externalTrafficPolicy === "Local";
    const isSameNode = clientNode?.metadata.name === node.metadata.name;
    const nodeLocation = { node: node.metadata.name, zone: node.metadata.labels?.[ZONE] };
    return route(
      service,
      port,
      { ...nodeLocation, isLocal: isLocal && !isSameNode },
      from,
      isLocal ? undefined : address,
    );
  };
}
