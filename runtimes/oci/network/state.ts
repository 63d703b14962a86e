/** Reads what the router must know about a cluster, from the code that makes the same decisions for simulated pods. */

import { isIPv4 } from "node:net";
import { isDeepStrictEqual } from "node:util";
import {
  type Allowance,
  listAllowances,
  type NetworkPolicy,
} from "../../../api/kinds/networking/networkpolicy/connections.js";
import type { Container } from "../../../api/kinds/schema/api/core.v1.js";
import {
  type ApiObject,
  ENDPOINT_SLICES,
  NAMESPACES,
  NETWORK_POLICIES,
  NODES,
  PODS,
  type Pod,
  SERVICES,
} from "../../../client/api.js";
import { CHANGES_ONLY, type Informer, type Informers } from "../../../client/client.js";
import type { NetworkAddress, PathFaults } from "../../../containers/contract/index.js";
import type { Frontend, RoutePlan, ServiceProxy } from "../../../kubelet/kube-proxy/index.js";
import { createAddressIndex, nodeIPs, ownedPodIPs } from "../../../kubelet/network/address-owners.js";
import { type Policies, toPolicyPod } from "../../../kubelet/network/policies/index.js";
import { KUBELET_PORT } from "../../../kubelet/node/status.js";
import type { ContainersOptions } from "../../../simulation/runtime/index.js";
import { LOOPBACK_ADDRESS, toAlias } from "./node-ports.js";

export type ClusterRouting = Pick<ServiceProxy, "plan" | "listFrontends"> &
  Pick<Policies, "allows"> &
  Pick<ContainersOptions, "ask"> & { readonly faults: PathFaults };

export interface RoutedCluster {
  readonly informers: Informers;
  readonly routing: ClusterRouting;
  isReal(pod: Pod, container: Container): boolean;
}

/** A pod or node that has a link to the router. */
interface LinkedPod {
  readonly address: string;
  /** The pod's latest object. A pod that still runs after its deletion keeps its policies. Undefined for a node. */
  readonly pod: Pod | undefined;
}

export interface RoutedPod {
  readonly address: string;
  /**
   * The ports of the pod's real containers. Set only if the pod also has other containers, in which case only mockube
   * knows who serves its remaining ports.
   */
  readonly realPorts: readonly Frontend[] | undefined;
  /** Undefined if everything is allowed. */
  readonly egress: readonly Allowance[] | undefined;
  readonly ingress: readonly Allowance[] | undefined;
}

/** A plan whose endpoints are all real. Without `clients`, the route applies to every pod. */
export interface KernelRoute extends RoutePlan {
  readonly clients?: readonly string[];
}

export interface RoutedFrontend extends Frontend {
  readonly routes: readonly KernelRoute[];
}

export interface RouterState {
  readonly pods: readonly RoutedPod[];
  readonly frontends: readonly RoutedFrontend[];
  /** The addresses of all pods and nodes. */
  readonly hosts: readonly string[];
  /** For each real pod that a fault affects, the hosts that it cannot reach. */
  readonly unreachable?: ReadonlyMap<string, readonly string[]>;
  /** For each linked node, the ports at its own addresses that mockube serves. */
  readonly nodePorts?: ReadonlyMap<string, readonly Frontend[]>;
  /** The UDP ports of Services and containers. */
  readonly udpPorts: readonly NetworkAddress[];
}

export const frontendKey = ({ protocol, address, port }: Frontend): string => `${protocol} ${address} ${port}`;

const lastingContainers = ({ spec }: Pod): Container[] => [
  ...(spec.initContainers ?? []).filter(({ restartPolicy }) => restartPolicy === "Always"),
  ...spec.containers,
];

const declaredPorts = (address: string, containers: readonly Container[]): Frontend[] =>
  containers
    .flatMap(({ ports = [] }) => ports)
    .flatMap(({ containerPort: port, protocol = "TCP" }) =>
      protocol === "TCP" || protocol === "UDP" ? [{ address, port, protocol }] : [],
    );

function readPods(
  { informers, isReal }: RoutedCluster,
  linked: readonly LinkedPod[],
  nodes: readonly string[],
): RoutedPod[] {
  const addresses = createAddressIndex(informers, () => undefined);
  const namespaces = informers.informer(NAMESPACES);
  const policiesIn = (namespace: string) => informers.informer<NetworkPolicy>(NETWORK_POLICIES).list(namespace);
  const peers = linked.map(({ address, pod }) => ({ address, pod: pod && toPolicyPod(pod, namespaces, addresses) }));
  // After SNAT, a connection comes from a node.
  const sources = [
    ...peers,
    ...nodes.filter((node) => !linked.some(({ address }) => address === node)).map((address) => ({ address })),
  ];
  return linked.map(({ address, pod }, index) => {
    // No policy selects a node, and only mockube knows who serves its ports.
    if (!pod) return { address, realPorts: [], egress: undefined, ingress: undefined };
    const containers = lastingContainers(pod);
    const real = containers.filter((container) => isReal(pod, container));
    return {
      address,
      realPorts: real.length === containers.length ? undefined : declaredPorts(address, real),
      egress: listAllowances("Egress", peers[index], peers, policiesIn),
      ingress: listAllowances("Ingress", peers[index], sources, policiesIn),
    };
  });
}

/** Returns the pods' addresses in groups that get the same plan. A deleted pod is on no node any more. */
function groupByNode({ informers }: RoutedCluster, linked: readonly LinkedPod[]): string[][] {
  const addresses = createAddressIndex(informers, () => undefined);
  const groups = new Map<string, string[]>();
  for (const { address } of linked) {
    const key = addresses.podByIP(address)?.spec.nodeName ?? address;
    groups.set(key, [...(groups.get(key) ?? []), address]);
  }
  return [...groups.values()];
}

function readRoutes(
  routing: ClusterRouting,
  frontend: Frontend,
  groups: readonly string[][],
  pods: ReadonlyMap<string, RoutedPod>,
): KernelRoute[] {
  const { protocol } = frontend;
  const isReal = ({ address, port }: NetworkAddress): boolean =>
    pods.get(address)?.realPorts?.some((real) => real.port === port && real.protocol === protocol) ?? pods.has(address);
  const routes: { plan: RoutePlan; clients: string[] }[] = [];
  for (const clients of groups) {
    const plan = routing.plan(frontend, clients[0], protocol);
    if (typeof plan !== "object" || plan.endpoints.length === 0 || !plan.endpoints.every(isReal)) continue;
    if (plan.as !== undefined && !isIPv4(plan.as)) continue;
    const same = routes.find((route) => isDeepStrictEqual(route.plan, plan));
    if (same) same.clients.push(...clients);
    else routes.push({ plan, clients: [...clients] });
  }
  return routes.map(({ plan, clients }) => ({
    ...plan,
    // As between simulated pods, datagrams keep their source.
    as: protocol === "TCP" ? plan.as : undefined,
    clients: clients.length === pods.size ? undefined : clients,
  }));
}

function readUnreachable(
  faults: PathFaults,
  linked: readonly LinkedPod[],
  hosts: readonly string[],
): RouterState["unreachable"] {
  if (faults.isEmpty) return undefined;
  const entries = linked.map(({ address }) => [address, hosts.filter((host) => faults.drops(address, host))] as const);
  return new Map(entries.filter(([, dropped]) => dropped.length > 0));
}

function readNodePorts(routing: ClusterRouting, node: string, frontends: readonly Frontend[]): Frontend[] {
  const translated = frontends
    .filter(({ address }) => address === node)
    .flatMap((frontend) => [frontend, { ...frontend, address: LOOPBACK_ADDRESS }])
    .filter((frontend) => routing.plan(frontend, node, frontend.protocol) !== undefined);
  return [...translated, { address: node, port: KUBELET_PORT, protocol: "TCP" }];
}

export function readRouterState(cluster: RoutedCluster, linked: readonly LinkedPod[]): RouterState {
  const { informers, routing } = cluster;
  const nodes = informers.informer(NODES).list().flatMap(nodeIPs).filter(isIPv4);
  const pods = readPods(cluster, linked, nodes);
  const podsByAddress = new Map(pods.map((pod) => [pod.address, pod]));
  const byNode = groupByNode(cluster, linked);
  const singly = linked.map(({ address }) => [address]);

  // Several Services can claim one external IP.
  const frontends = new Map<string, Frontend>();
  for (const frontend of routing.listFrontends()) {
    const key = frontendKey(frontend);
    if (isIPv4(frontend.address) && !frontends.get(key)?.filtersClients) frontends.set(key, frontend);
  }
  const routed = [...frontends.values()].map((frontend) => ({
    ...frontend,
    routes: readRoutes(routing, frontend, frontend.filtersClients ? singly : byNode, podsByAddress),
  }));

  const allPods = informers
    .informer(PODS)
    .list()
    .flatMap((pod) =>
      ownedPodIPs(pod)
        .filter(isIPv4)
        .map((address) => ({ address, pod })),
    );
  const containerPorts = allPods.flatMap(({ address, pod }) => declaredPorts(address, lastingContainers(pod)));
  const hosts = [...nodes, ...[...linked, ...allPods].map(({ address }) => address)];
  const nodePorts = new Map(
    linked
      .filter(({ pod }) => !pod)
      .map(({ address }) => [address, readNodePorts(routing, address, [...frontends.values()])]),
  );
  const aliases = [...nodePorts].flatMap(([node, ports]) =>
    ports.map((port) => ({ ...port, address: toAlias(port.address, node) })),
  );
  return {
    pods,
    nodePorts,
    frontends: routed.filter(({ routes }) => routes.length > 0),
    hosts,
    unreachable: readUnreachable(routing.faults, linked, hosts),
    udpPorts: [...frontends.values(), ...aliases, ...containerPorts].filter(({ protocol }) => protocol === "UDP"),
  };
}

/** Calls `onChange` whenever the state may have changed. Returns a function that stops watching. */
export function watchRouterState(informers: Informers, onChange: () => void): () => void {
  function watch<T extends ApiObject>(informer: Informer<T>, relevant = (object: T): unknown => object): () => void {
    const update = (object: T, old: T): void => {
      if (!isDeepStrictEqual(relevant(object), relevant(old))) onChange();
    };
    return informer.handle({ add: onChange, update, delete: onChange }, CHANGES_ONLY);
  }
  const stops = [
    watch(informers.informer(PODS), (pod) => [pod.metadata.labels, ownedPodIPs(pod), pod.spec]),
    watch(informers.informer(NODES), (node) => [node.metadata.labels, nodeIPs(node)]),
    watch(informers.informer(NAMESPACES)),
    watch(informers.informer(SERVICES)),
    watch(informers.informer(ENDPOINT_SLICES)),
    watch(informers.informer(NETWORK_POLICIES)),
  ];
  return () => {
    for (const stop of stops) stop();
  };
}
