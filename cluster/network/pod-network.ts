/** The cluster's network as pods see it: services, policies, the API server and DNS. */

import type { Duplex } from "node:stream";
import { API_ADDRESS, NAME_SERVER, PROXY_PODS } from "../../api/kinds/networking/networkpolicy/built-in-pods.js";
import { PODS } from "../../client/api.js";
import type { Informers } from "../../client/client.js";
import type { DecisionJournal } from "../../client/explanations/journal.js";
import { isAddon } from "../../client/helpers/addons.js";
import type { PathFaults } from "../../containers/contract/index.js";
import { denyClusterName, isOutsideCluster } from "../../dns/outside-servers.js";
import { ServiceProxy, servicesAt } from "../../kubelet/kube-proxy/index.js";
import { createProxyPorts, isProxyPort } from "../../kubelet/kube-proxy/server.js";
import { type AddressIndex, createAddressIndex } from "../../kubelet/network/address-owners.js";
import { createPolicies, type Policies } from "../../kubelet/network/policies/index.js";
import type { ClusterRouting } from "../../runtimes/oci/network/state.js";
import type { InProcessConnection } from "../../server/http/tls-terminator.js";
import type { ContainersOptions } from "../../simulation/runtime/index.js";
import { serveProxyPorts } from "./proxy-servers.js";

/** A server that accepts in-process connections from pods. */
export interface InProcessListener {
  /** The same port as for external clients. */
  readonly port: number;
  /** The addresses in the endpoints of default/kubernetes. Default: API_ADDRESS. */
  addresses?(): readonly string[];
  accept(connection: InProcessConnection): void;
}

interface NetworkOptions {
  readonly faults: PathFaults;
  informers(): Informers;
  readonly journal: DecisionJournal;
  /** The random source for choosing a Service endpoint. */
  readonly random: () => number;
  now(): number;
  apiListener(): InProcessListener | undefined;
  /** Finds the pod with this IP address, even if the pod's status does not show the address yet. */
  podAtAddress(address: string): { readonly namespace: string; readonly name: string } | undefined;
  /** The cluster DNS address for pods. */
  readonly dnsAddress: string;
  readonly clusterDomain: string;
  queryDns(message: Uint8Array): Promise<Uint8Array | undefined>;
}

interface ClusterNetwork {
  /**
   * The network hooks for the container runtime. `ask` sends a DNS query. `route` resolves a Service address to its
   * endpoints (`endpoints`). `isAllowedByPolicy` checks NetworkPolicies. `findBuiltInTcpServer` finds the built-in TCP
   * server at an address, and `findBuiltInUdpServer` finds the built-in UDP server.
   */
  readonly runtimeHooks: Required<
    Pick<
      ContainersOptions,
      "ask" | "faults" | "route" | "findBuiltInTcpServer" | "isAllowedByPolicy" | "findBuiltInUdpServer"
    >
  >;
  /** The same decisions, for the router of real pods. */
  readonly routing: ClusterRouting;
  stop(): void;
}

interface PodNetworkComponents {
  readonly proxy: ServiceProxy;
  readonly policies: Policies;
  readonly servers: ReturnType<typeof serveProxyPorts>;
}

const LENGTH_PREFIX_BYTES = 2;

/** Serves DNS over TCP, where each message has a two-byte length prefix. Source: RFC 1035, 4.2.2. */
export function serveDnsOverTcp(connection: Duplex, queryDns: NetworkOptions["queryDns"]): void {
  let buffered = Buffer.alloc(0);
  connection.on("error", () => connection.destroy());
  connection.on("end", () => connection.end());
  connection.on("data", async (bytes: Buffer) => {
    buffered = Buffer.concat([buffered, bytes]);
    while (buffered.length >= LENGTH_PREFIX_BYTES) {
      const end = LENGTH_PREFIX_BYTES + buffered.readUInt16BE();
      if (buffered.length < end) break;
      const message = buffered.subarray(LENGTH_PREFIX_BYTES, end);
      buffered = buffered.subarray(end);

      const response = await queryDns(message);
      if (!response || connection.writableEnded) continue;
      const length = Buffer.alloc(LENGTH_PREFIX_BYTES);
      length.writeUInt16BE(response.length);
      connection.write(Buffer.concat([length, response]));
    }
  });
}

const isDnsAddress = (address: string, port: number): boolean =>
  address === NAME_SERVER.address && port === NAME_SERVER.port;

const listensAt = (listener: InProcessListener, address: string, port: number): boolean =>
  port === listener.port && (listener.addresses?.() ?? [API_ADDRESS]).includes(address);

export function createNetwork({
  informers,
  dnsAddress,
  clusterDomain,
  queryDns,
  apiListener: api,
  podAtAddress,
  faults,
  ...rest
}: NetworkOptions): ClusterNetwork {
  let components: PodNetworkComponents | undefined;
  /** Creates the network components on first use, because many clusters never need them. */
  const getComponents = (): PodNetworkComponents => {
    if (components) return components;
    const addresses: AddressIndex = createAddressIndex(informers(), podAtAddress);
    const shared = { ...rest, informers: informers(), addresses };
    components = {
      proxy: new ServiceProxy(shared),
      policies: createPolicies(shared),
      servers: serveProxyPorts(createProxyPorts(shared)),
    };
    return components;
  };
  const isUserPod = (address: string): boolean => {
    const key = podAtAddress(address);
    const pod = key && informers().informer(PODS).get(key.namespace, key.name);
    return pod !== undefined && !isAddon(pod);
  };
  const planRoute: ServiceProxy["plan"] = (to, from, protocol) => {
    const plan = getComponents().proxy.plan(to, from, protocol);
    const isClusterDns = to.address === dnsAddress && to.port === NAME_SERVER.port;
    if (!isClusterDns) return plan;

    // Route the cluster DNS address to the built-in DNS server, unless the user has put their own pods behind the
    // DNS Service.
    const hasUserEndpoint = typeof plan === "object" && plan.endpoints.some(({ address }) => isUserPod(address));
    return hasUserEndpoint ? plan : { endpoints: [NAME_SERVER] };
  };
  /** Any private server that the cluster lacks is assumed to pass queries on to the cluster's DNS, as a cache does. */
  const ask: ContainersOptions["ask"] = async (message, from, onDenied, server) => {
    // Such a Service has no port for DNS.
    if (server !== undefined && servicesAt(informers(), server).length > 0) return undefined;
    const isOutside = server !== undefined && isOutsideCluster(server);
    const to = isOutside ? { address: server, port: NAME_SERVER.port } : NAME_SERVER;
    if (faults.drops(from, to.address) || !getComponents().policies.allows(from, to, "UDP", undefined, onDenied))
      return undefined;
    return (isOutside && denyClusterName(message, clusterDomain)) || queryDns(message);
  };
  const allows: Policies["allows"] = (...args) => getComponents().policies.allows(...args);
  return {
    routing: {
      faults,
      ask,
      allows,
      plan: planRoute,
      listFrontends: () => [
        ...getComponents().proxy.listFrontends(),
        { address: dnsAddress, port: NAME_SERVER.port, protocol: "UDP" },
      ],
    },
    runtimeHooks: {
      faults,
      ask,
      route(to, from, protocol) {
        const { proxy } = getComponents();
        if (PROXY_PODS.has(from)) {
          const plan = proxy.plan(to, API_ADDRESS, protocol) ?? { endpoints: [to] };
          return plan === "lost" ? plan : { ...proxy.choose(plan, API_ADDRESS), as: plan.as ?? API_ADDRESS };
        }
        const plan = planRoute(to, from, protocol);
        return typeof plan === "object" ? proxy.choose(plan, from) : plan;
      },
      findBuiltInUdpServer: ({ address, port }) => (isDnsAddress(address, port) ? queryDns : undefined),
      isAllowedByPolicy: allows,
      findBuiltInTcpServer(address, port, from) {
        if (isDnsAddress(address, port)) return (connection) => serveDnsOverTcp(connection, queryDns);
        const apiListener = api();
        if (apiListener && listensAt(apiListener, address, port)) return (connection) => apiListener.accept(connection);
        return isProxyPort(port) ? getComponents().servers(address, port, from) : undefined;
      },
    },
    stop: () => components?.policies.stop(),
  };
}
