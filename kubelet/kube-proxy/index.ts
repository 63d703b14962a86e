/**
 * Routes connections to services, as kube-proxy does on every node. Source: pkg/proxy/iptables/proxier.go, the default
 * mode.
 */

import { ZONE_LABEL } from "../../api/kinds/core/node/labels.js";
import type { ServicePort } from "../../api/kinds/schema/api/core.v1.js";
import { isInCIDR } from "../../api/machinery/ip.js";
import { shuffled } from "../../api/machinery/lists.js";
import { NODES, PODS } from "../../client/api.js";
import type { Informers } from "../../client/client.js";
import type { NetworkAddress, ServiceRoute, TransportProtocol } from "../../containers/contract/index.js";
import { hostPorts } from "../allocation/node-capacity.js";
import { type AddressIndex, internalAddress, nodeIPs } from "../network/address-owners.js";
import { isProxied, type StoredService, serviceInformer, slicesByService } from "../network/endpoints.js";
import { createSessionAffinity } from "./affinity.js";
import { createHostPorts } from "./host-ports.js";
import { type ServiceEndpoint, selectEndpoints, type TrafficOrigin } from "./topology.js";

const DEFAULT_AFFINITY_SECONDS = 3 * 60 * 60;
const BY_ADDRESS = "proxy/address";
const BY_NODE_PORT = "proxy/nodeport";

interface ProxyOptions {
  readonly informers: Informers;
  readonly addresses: AddressIndex;
  readonly random: () => number;
  now(): number;
}

/** All the endpoints that a connection may get, before one is chosen. */
export interface RoutePlan extends ServiceRoute {
  /** Set for session affinity. A client has one session for each `key`. */
  readonly affinity?: { readonly key: string; readonly seconds: number };
}

/** An address and port that may be translated: one of a Service, a node port or a host port. */
export interface Frontend extends NetworkAddress {
  readonly protocol: TransportProtocol;
  /** Unless this is set, all clients on one node have the same plan. */
  readonly filtersClients?: boolean;
}

/** Returns the external IPs and load balancer IPs for which nodes route connections to the Service. */
const externalAddresses = ({ spec, status }: StoredService): readonly string[] => [
  ...(spec.externalIPs ?? []),
  ...(status?.loadBalancer?.ingress ?? []).flatMap(({ ip, ipMode = "VIP" }) =>
    ip !== undefined && ipMode === "VIP" ? [ip] : [],
  ),
];

const addressesOf = (service: StoredService) => [...(service.spec?.clusterIPs ?? []), ...externalAddresses(service)];

/** Lists the Services that have an IP address. */
export function servicesAt(informers: Informers, address: string): readonly StoredService[] {
  const services = serviceInformer(informers);
  services.addIndex(BY_ADDRESS, addressesOf);
  return services.byIndex(BY_ADDRESS, address);
}

const protocolOf = ({ protocol = "TCP" }: ServicePort): string => protocol;

type ProxyNode = ReturnType<AddressIndex["nodeHostingIP"]>;

const locationOf = (node: ProxyNode): Omit<TrafficOrigin, "isLocal"> => ({
  node: node?.metadata.name,
  zone: node?.metadata.labels?.[ZONE_LABEL],
});

function nodePortKeys(service: StoredService): string[] {
  if (!isProxied(service)) return [];
  return (service.spec?.ports ?? []).flatMap((port) => (port.nodePort ? [`${protocolOf(port)} ${port.nodePort}`] : []));
}

/** Whether `loadBalancerSourceRanges` blocks a client. The ranges do not apply to external IPs. */
function isSourceBlocked(service: StoredService, to: NetworkAddress, from: string): boolean {
  const ranges = service.spec.loadBalancerSourceRanges ?? [];
  const isLoadBalancerIP = !service.spec.externalIPs?.includes(to.address);
  return isLoadBalancerIP && ranges.length > 0 && !ranges.some((range) => isInCIDR(range, from));
}

const toFrontends = (addresses: readonly string[], port: number | undefined, protocol = "TCP"): Frontend[] =>
  port && (protocol === "TCP" || protocol === "UDP") ? addresses.map((address) => ({ address, port, protocol })) : [];

export class ServiceProxy {
  private readonly services: ReturnType<typeof serviceInformer>;
  private readonly slicesOf: ReturnType<typeof slicesByService>;
  private readonly applySessionAffinity: ReturnType<typeof createSessionAffinity>;
  private readonly findHostPortTarget: ReturnType<typeof createHostPorts>;

  constructor(private readonly options: ProxyOptions) {
    const { informers, now } = options;
    this.services = serviceInformer(informers);
    this.slicesOf = slicesByService(informers);
    this.services.addIndex(BY_ADDRESS, addressesOf);
    this.services.addIndex(BY_NODE_PORT, nodePortKeys);
    this.applySessionAffinity = createSessionAffinity(now);
    this.findHostPortTarget = createHostPorts(informers);
  }

  /** Lists every destination that `plan` may have endpoints for. */
  listFrontends(): Frontend[] {
    const { informers, addresses } = this.options;
    const nodeAddresses = informers.informer(NODES).list().flatMap(nodeIPs);
    const ofServices = this.services.list().flatMap((service) => {
      const filtersClients = Boolean(service.spec.loadBalancerSourceRanges?.length);
      return (service.spec.ports ?? []).flatMap(({ port, nodePort, protocol }) => [
        ...toFrontends(addressesOf(service), port, protocol).map((frontend) => ({ ...frontend, filtersClients })),
        ...toFrontends(nodeAddresses, nodePort, protocol),
      ]);
    });
    const ofPods = informers
      .informer(PODS)
      .list()
      .flatMap((pod) =>
        hostPorts(pod).flatMap(({ port, protocol }) => {
          const node = addresses.nodeNamed(pod.spec.nodeName);
          return node ? toFrontends(nodeIPs(node), port, protocol) : [];
        }),
      );
    return [...ofServices, ...ofPods];
  }

  /** Puts the endpoints in the order in which one connection tries them. */
  choose({ endpoints, affinity, ...path }: RoutePlan, from: string): ServiceRoute {
    const mixed = shuffled(endpoints, this.options.random);
    if (!affinity) return { endpoints: mixed, ...path };
    return { endpoints: this.applySessionAffinity(affinity.key, from, mixed, affinity.seconds * 1000), ...path };
  }

  /**
   * Finds where a connection may go, without side effects. Returns undefined if no Service has the address. `lost` means
   * that the packets are dropped or sent to a nonexistent address.
   */
  plan(to: NetworkAddress, from: string, protocol: TransportProtocol): RoutePlan | "lost" | undefined {
    const plan = this.route(to, from, protocol);
    const isThroughNode = typeof plan === "object" && this.options.addresses.nodeByIP(to.address);
    return isThroughNode ? { ...plan, via: to.address } : plan;
  }

  private route(to: NetworkAddress, from: string, protocol: TransportProtocol): RoutePlan | "lost" | undefined {
    const { addresses } = this.options;
    const clientNode = addresses.nodeHostingIP(from);
    for (const service of this.services.byIndex(BY_ADDRESS, to.address)) {
      if (!isProxied(service)) return "lost";
      const port = service.spec.ports?.find(
        (candidate) => candidate.port === to.port && protocolOf(candidate) === protocol,
      );
      if (port) return this.routeServiceAddress(service, port, to, from, clientNode);
      // The Service has no such port. The packets are lost, unless the address also belongs to a node.
      const isClusterIP = service.spec.clusterIPs?.includes(to.address);
      if (isClusterIP || !addresses.nodeByIP(to.address)) return "lost";
    }
    return this.routeNodeAddress(to, from, protocol, clientNode);
  }

  /** Routes a connection to a Service's cluster IP, external IP or load balancer IP. */
  private routeServiceAddress(
    service: StoredService,
    port: ServicePort,
    to: NetworkAddress,
    from: string,
    clientNode: ProxyNode,
  ): RoutePlan | "lost" {
    if (service.spec.clusterIPs?.includes(to.address)) {
      const isLocal = service.spec.internalTrafficPolicy === "Local";
      return this.routeToEndpoints(service, port, { ...locationOf(clientNode), isLocal }, from);
    }

    if (isSourceBlocked(service, to, from)) return "lost";
    // For an external or load balancer IP, any endpoint may be used, even with a Local traffic policy. In-cluster
    // clients are routed as for the cluster IP, and a load balancer sends external clients only to nodes that have
    // endpoints.
    const origin = { ...locationOf(clientNode), isLocal: false };
    const isMasqueraded = service.spec.externalTrafficPolicy !== "Local";
    return this.routeToEndpoints(service, port, origin, from, isMasqueraded ? internalAddress(clientNode) : undefined);
  }

  /** Routes a connection to a Service's node port or a pod's host port. */
  private routeNodeAddress(
    to: NetworkAddress,
    from: string,
    protocol: TransportProtocol,
    clientNode: ProxyNode,
  ): RoutePlan | "lost" | undefined {
    // For a `hostNetwork` pod, loopback means its own node.
    const address = to.address.startsWith("127.") ? from : to.address;
    const node = this.options.addresses.nodeByIP(address);
    if (!node) return undefined;

    const [service] = this.services.byIndex(BY_NODE_PORT, `${protocol} ${to.port}`);
    const port = service?.spec.ports?.find(
      (candidate) => candidate.nodePort === to.port && protocolOf(candidate) === protocol,
    );
    if (!service || !port) {
      const podEndpoint = this.findHostPortTarget(node.metadata.name ?? "", to.address, to.port, protocol);
      return podEndpoint && { endpoints: [podEndpoint] };
    }

    const isLocal = service.spec.externalTrafficPolicy === "Local";
    const isSameNode = clientNode?.metadata.name === node.metadata.name;
    const origin = { ...locationOf(node), isLocal: isLocal && !isSameNode };
    return this.routeToEndpoints(service, port, origin, from, isLocal ? undefined : address);
  }

  /** Routes to the endpoints that `origin` may use. `snatAddress` is the source address after SNAT. */
  private routeToEndpoints(
    service: StoredService,
    port: ServicePort,
    origin: TrafficOrigin,
    from: string,
    snatAddress?: string,
  ): RoutePlan | "lost" {
    const isIPv6 = from.includes(":");
    const selected = selectEndpoints(this.listEndpoints(service, port, isIPv6), origin);
    // A Local traffic policy drops the packets if all endpoints are on other nodes.
    if (selected === "elsewhere") return "lost";
    const endpoints = selected.map(({ place }) => place);

    const { sessionAffinity, sessionAffinityConfig } = service.spec;
    if (sessionAffinity !== "ClientIP") return { endpoints, as: snatAddress };
    const seconds = sessionAffinityConfig?.clientIP?.timeoutSeconds ?? DEFAULT_AFFINITY_SECONDS;
    const key = `${service.metadata.uid} ${protocolOf(port)} ${port.port}`;
    return { endpoints, as: snatAddress, affinity: { key, seconds } };
  }

  private listEndpoints(
    service: StoredService,
    { name: portName = "" }: ServicePort,
    isIPv6: boolean,
  ): readonly ServiceEndpoint[] {
    return this.slicesOf(service)
      .filter(({ addressType }) => (addressType === "IPv6") === isIPv6)
      .flatMap(({ endpoints, ports }) => {
        const port = ports?.find(({ name = "" }) => name === portName)?.port;
        if (port === undefined) return [];
        return (endpoints ?? []).map((endpoint) => ({
          ...endpoint,
          place: { address: endpoint.addresses?.[0] ?? "", port },
        }));
      });
  }
}
