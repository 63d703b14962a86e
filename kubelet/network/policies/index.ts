/** Applies NetworkPolicies to connections between pods, and remembers the blocked ones, for the diagnosis. */

import type { ApiObject } from "../../../api/kinds/object.js";
import { BoundedMap } from "../../../api/machinery/bounded-map.js";
import { NAMESPACES, NETWORK_POLICIES, type Pod } from "../../../client/api.js";
import type { Informer, Informers } from "../../../client/client.js";
import type { DecisionJournal } from "../../../client/explanations/journal.js";
import type { BlockedConnection } from "../../../client/explanations/refusals.js";
import type { OnDenied, Place } from "../../../simulation/container/index.js";
import { type AddressIndex, internalAddress } from "../address-owners.js";
import {
  type ConnectionAttempt,
  findBlockingPolicy,
  type NetworkPolicy,
  type PolicyPeer,
  type PolicyPod,
  type PolicyProtocol,
} from "./plan.js";

export interface Policies {
  /**
   * Whether the policies allow a connection. Also remembers a blocked connection. `snatAddress` is the source address
   * after SNAT, if it differs.
   */
  allows(from: string, to: Place, protocol: PolicyProtocol, snatAddress?: string, onDenied?: OnDenied): boolean;
  stop(): void;
}

interface PoliciesOptions {
  readonly informers: Informers;
  readonly addresses: AddressIndex;
  readonly journal: DecisionJournal;
  now(): number;
}

/**
 * The IP address and port of the cluster's DNS server. mockube runs no DNS pods, so NetworkPolicies treat this address
 * as a pod with CoreDNS's labels.
 */
export const NAME_SERVER: Place = { address: "10.244.0.1", port: 53 };
export const DNS_LABELS = { "k8s-app": "kube-dns" };

/** Stands for the address of the Ingress proxy. Policies see the host's address, and a pod of ingress-nginx's chart. */
export const INGRESS_CONTROLLER = "ingress-nginx-controller";
const INGRESS_CONTROLLER_LABELS = {
  "app.kubernetes.io/name": "ingress-nginx",
  "app.kubernetes.io/instance": "ingress-nginx",
  "app.kubernetes.io/part-of": "ingress-nginx",
  "app.kubernetes.io/component": "controller",
};
/** Likewise for the proxy of all Gateways. */
export const GATEWAY_PROXY = "mockube-gateway";

/** The pod that each built-in proxy counts as. */
export const PROXY_PODS: ReadonlyMap<string, Pick<PolicyPod, "namespace" | "labels">> = new Map([
  [INGRESS_CONTROLLER, { namespace: "ingress-nginx", labels: INGRESS_CONTROLLER_LABELS }],
  [GATEWAY_PROXY, { namespace: GATEWAY_PROXY, labels: { "app.kubernetes.io/name": GATEWAY_PROXY } }],
]);

const BY_NAMESPACE = "policies/namespace";
const MAX_TRACKED_CONNECTIONS = 100;

function findNamedPort({ spec }: Pod, name: string, protocol: PolicyProtocol): number | undefined {
  const ports = [...(spec.initContainers ?? []), ...spec.containers].flatMap((container) => container.ports ?? []);
  return ports.find((port) => port.name === name && (port.protocol ?? "TCP") === protocol)?.containerPort;
}

function findNameServerPort(name: string, protocol: PolicyProtocol): number | undefined {
  const isDnsPort = (name === "dns" && protocol === "UDP") || (name === "dns-tcp" && protocol === "TCP");
  return isDnsPort ? NAME_SERVER.port : undefined;
}

export const toPolicyPod = (pod: Pod, namespaces: Informer<ApiObject>, addresses: AddressIndex): PolicyPod => ({
  namespace: pod.metadata.namespace ?? "",
  name: pod.metadata.name ?? "",
  labels: pod.metadata.labels ?? {},
  namespaceLabels: namespaces.get("", pod.metadata.namespace ?? "")?.metadata.labels ?? {},
  nodeAddress: internalAddress(addresses.nodeNamed(pod.spec.nodeName)),
  findNamedPort: (name, protocol) => findNamedPort(pod, name, protocol),
});

/** Describes a built-in server as the pod that it would be in a real cluster. Its namespace need not exist. */
const builtInPod = (namespaces: Informer<ApiObject>, namespace: string, name: string, labels: PolicyPod["labels"]) => {
  const namespaceLabels = namespaces.get("", namespace)?.metadata.labels ?? {
    "kubernetes.io/metadata.name": namespace,
  };
  return { namespace, name, labels, namespaceLabels, nodeAddress: undefined, findNamedPort: findNameServerPort };
};

/** Describes a connection as the policies would see it now. `client` is for a pod that may have terminated. */
export function attemptOf(
  informers: Informers,
  addresses: AddressIndex,
  { from, to, protocol, snatAddress }: BlockedConnection,
  client?: Pod,
): ConnectionAttempt {
  const namespaces = informers.informer(NAMESPACES);
  const peerAt = (address: string, pod = addresses.podByIP(address)): PolicyPeer => {
    if (address === NAME_SERVER.address)
      return { address, pod: builtInPod(namespaces, "kube-system", "coredns", DNS_LABELS) };
    return { address, pod: pod && !pod.spec.hostNetwork ? toPolicyPod(pod, namespaces, addresses) : undefined };
  };
  const proxy = PROXY_PODS.get(from);
  if (proxy) {
    const pod = builtInPod(namespaces, proxy.namespace, from, proxy.labels);
    return { from: { address: snatAddress ?? from, pod }, to: peerAt(to.address), port: to.port, protocol };
  }
  const snatSource = snatAddress === undefined ? undefined : peerAt(snatAddress);
  return { from: peerAt(from, client), to: peerAt(to.address), port: to.port, protocol, snatSource };
}

export function createPolicies({ informers, addresses, journal, now }: PoliciesOptions): Policies {
  const policies = informers.informer<NetworkPolicy>(NETWORK_POLICIES);
  policies.addIndex(BY_NAMESPACE, ({ metadata }) => [metadata.namespace ?? ""]);
  let policyCount = 0;
  const blockedConnections = new BoundedMap<string, BlockedConnection>(MAX_TRACKED_CONNECTIONS);
  journal.refusals.connections = () => [...blockedConnections.values()];

  const policiesIn = (namespace: string): readonly NetworkPolicy[] => policies.byIndex(BY_NAMESPACE, namespace);

  return {
    allows(from, to, protocol, snatAddress, onDenied) {
      if (policyCount === 0) return true;
      const connection = { from, to, protocol, snatAddress };
      const denial = findBlockingPolicy(attemptOf(informers, addresses, connection), policiesIn);
      const key = `${protocol} ${from} ${to.address}:${to.port}`;
      if (!denial) blockedConnections.delete(key);
      else if (!blockedConnections.has(key)) blockedConnections.set(key, { ...connection, since: now() });
      if (!denial) return true;
      const { direction, policies: names } = denial;
      onDenied?.({ reason: "policy", direction, policies: names, endpoint: to, as: snatAddress });
      return false;
    },
    stop: policies.handle({ add: () => void policyCount++, delete: () => void policyCount-- }),
  };
}
