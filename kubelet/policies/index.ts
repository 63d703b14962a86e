/** Applies NetworkPolicies to connections between pods, and remembers the blocked ones, so that it can explain them. */

import type { ApiObject } from "../../api/kinds/object.js";
import type { Pod } from "../../client/api.js";
import { NAMESPACES, NETWORK_POLICIES, PODS } from "../../client/api.js";
import type { Informer, Informers } from "../../client/client.js";
import type { DecisionJournal, DecisionStatement, NamedObject } from "../../client/component/journal.js";
import { type Phrase, say, verbatim } from "../../client/component/phrase.js";
import { isPodReady } from "../../client/helpers/pod-util.js";
import type { OnDenied, Place } from "../../containers/container.js";
import { type AddressIndex, createAddressIndex, internalAddress } from "../addresses.js";
import {
  type ConnectionAttempt,
  findBlockingPolicy,
  type NetworkPolicy,
  type PolicyDenial,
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
const DNS_LABELS = { "k8s-app": "kube-dns" };

const BY_NAMESPACE = "policies/namespace";
const MAX_TRACKED_CONNECTIONS = 100;

interface TrackedConnection {
  readonly from: string;
  readonly to: Place;
  readonly protocol: PolicyProtocol;
  readonly snatAddress: string | undefined;
  readonly since: number;
}

function findNamedPort({ spec }: Pod, name: string, protocol: PolicyProtocol): number | undefined {
  const ports = [...(spec.initContainers ?? []), ...spec.containers].flatMap((container) => container.ports ?? []);
  return ports.find((port) => port.name === name && (port.protocol ?? "TCP") === protocol)?.containerPort;
}

function findNameServerPort(name: string, protocol: PolicyProtocol): number | undefined {
  const isDnsPort = (name === "dns" && protocol === "UDP") || (name === "dns-tcp" && protocol === "TCP");
  return isDnsPort ? NAME_SERVER.port : undefined;
}

const toPolicyPod = (pod: Pod, namespaces: Informer<ApiObject>, addresses: AddressIndex): PolicyPod => ({
  namespace: pod.metadata.namespace ?? "",
  name: pod.metadata.name ?? "",
  labels: pod.metadata.labels ?? {},
  namespaceLabels: namespaces.get("", pod.metadata.namespace ?? "")?.metadata.labels ?? {},
  nodeAddress: internalAddress(addresses.nodeNamed(pod.spec.nodeName)),
  findNamedPort: (name, protocol) => findNamedPort(pod, name, protocol),
});

const nameServerPod = (namespaces: Informer<ApiObject>): PolicyPod => ({
  namespace: "kube-system",
  name: "coredns",
  labels: DNS_LABELS,
  namespaceLabels: namespaces.get("", "kube-system")?.metadata.labels ?? {
    "kubernetes.io/metadata.name": "kube-system",
  },
  nodeAddress: undefined,
  findNamedPort: findNameServerPort,
});

const isSamePod = ({ pod }: PolicyPeer, about: NamedObject): boolean =>
  pod?.name === about.name && pod.namespace === about.namespace;

const formatNames = (names: readonly string[]): Phrase =>
  names.length < 2 ? verbatim(names.join()) : say`${names.slice(0, -1).join(", ")} and ${names.at(-1)}`;

/** Explains a blocked connection for one of its two pods. */
function explainBlockedConnection(
  { direction, pod, policies }: PolicyDenial,
  { from, to }: { from: PolicyPeer; to: PolicyPeer },
  { to: destination, protocol, since }: TrackedConnection,
  about: NamedObject,
): DecisionStatement {
  const peerName = ({ address, pod: peerPod }: PolicyPeer): Phrase => {
    if (!peerPod) return verbatim(address);
    return peerPod.namespace === about.namespace
      ? verbatim(peerPod.name)
      : say`${peerPod.name} in namespace ${peerPod.namespace}`;
  };
  const port = say`port ${destination.port}${protocol === "TCP" ? "" : ` (${protocol})`}`;
  const isCaller = isSamePod(from, about);
  const traffic = direction === "Egress" ? say`traffic from ${pod.name}` : say`traffic to ${pod.name}`;
  return {
    about,
    state: isCaller
      ? say`cannot reach ${peerName(to)} on ${port}`
      : say`cannot be reached by ${peerName(from)} on ${port}`,
    because:
      policies.length > 1
        ? say`none of the policies ${formatNames(policies)} allows this ${traffic}`
        : say`the policy ${policies[0]} does not allow this ${traffic}`,
    rule: "NetworkPolicy",
    fix: say`allow this traffic with an ${direction.toLowerCase()} rule in a policy that selects ${pod.name}`,
    since,
  };
}

function findPeer(
  informers: Informers,
  addresses: AddressIndex,
  address: string,
  pod = addresses.podByIP(address),
): PolicyPeer {
  const namespaces = informers.informer(NAMESPACES);
  if (address === NAME_SERVER.address) return { address, pod: nameServerPod(namespaces) };
  return { address, pod: pod && !pod.spec.hostNetwork ? toPolicyPod(pod, namespaces, addresses) : undefined };
}

/** Describes a connection as the policies would see it now. The client may have terminated. */
export function attemptFrom(
  informers: Informers,
  client: Pod,
  to: Place,
  protocol: PolicyProtocol,
  snatAddress?: string,
): ConnectionAttempt {
  const addresses = createAddressIndex(informers, () => undefined);
  return {
    from: findPeer(informers, addresses, client.status?.podIP ?? "", client),
    to: findPeer(informers, addresses, to.address),
    port: to.port,
    protocol,
    snatSource: snatAddress === undefined ? undefined : findPeer(informers, addresses, snatAddress),
  };
}

export function createPolicies({ informers, addresses, journal, now }: PoliciesOptions): Policies {
  const policies = informers.informer<NetworkPolicy>(NETWORK_POLICIES);
  policies.addIndex(BY_NAMESPACE, ({ metadata }) => [metadata.namespace ?? ""]);
  let policyCount = 0;
  const blockedConnections = new Map<string, TrackedConnection>();

  const peerAt = (address: string): PolicyPeer => findPeer(informers, addresses, address);
  const policiesIn = (namespace: string): readonly NetworkPolicy[] => policies.byIndex(BY_NAMESPACE, namespace);
  const evaluate = ({ from, to, protocol, snatAddress }: Omit<TrackedConnection, "since">) => {
    const peers = { from: peerAt(from), to: peerAt(to.address) };
    const snatPeer = snatAddress === undefined ? undefined : peerAt(snatAddress);
    const denial = findBlockingPolicy({ ...peers, port: to.port, protocol, snatSource: snatPeer }, policiesIn);
    return { peers, denial };
  };

  /**
   * Explains those of a Ready pod's remembered connections that the current policies still block, such as one of
   * `kubectl exec`. Any other pod is explained by the evidence of its own containers.
   */
  const explain = (about: NamedObject): DecisionStatement[] => {
    if (about.kind !== "Pod" || blockedConnections.size === 0) return [];
    const pod = informers.informer(PODS).get(about.namespace ?? "", about.name);
    if (!pod || !isPodReady(pod)) return [];
    return [...blockedConnections.values()].flatMap((connection) => {
      const { peers, denial } = evaluate(connection);
      const isInvolved = isSamePod(peers.from, about) || isSamePod(peers.to, about);
      return denial && isInvolved ? [explainBlockedConnection(denial, peers, connection, about)] : [];
    });
  };

  const rememberBlocked = (key: string, connection: TrackedConnection): void => {
    if (blockedConnections.size === MAX_TRACKED_CONNECTIONS) {
      const [oldestKey] = blockedConnections.keys();
      blockedConnections.delete(oldestKey);
    }
    blockedConnections.set(key, connection);
  };

  const unsubscribers = [
    policies.handle({ add: () => void policyCount++, delete: () => void policyCount-- }),
    journal.registerSource("network", explain),
  ];
  return {
    allows(from, to, protocol, snatAddress, onDenied) {
      if (policyCount === 0) return true;
      const { denial } = evaluate({ from, to, protocol, snatAddress });
      const key = `${protocol} ${from} ${to.address}:${to.port}`;
      if (!denial) blockedConnections.delete(key);
      else if (!blockedConnections.has(key)) rememberBlocked(key, { from, to, protocol, snatAddress, since: now() });
      if (!denial) return true;
      const { direction, policies: names } = denial;
      onDenied?.({ reason: "policy", direction, policies: names, endpoint: to, as: snatAddress });
      return false;
    },
    stop() {
      for (const stop of unsubscribers) stop();
    },
  };
}
