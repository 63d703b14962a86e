/** Applies NetworkPolicies to connections between pods, and remembers the blocked ones, for the diagnosis. */

import {
  type BuiltInPod,
  DNS_POD,
  NAME_SERVER,
  PROXY_PODS,
} from "../../../api/kinds/networking/networkpolicy/built-in-pods.js";
import {
  type ConnectionAttempt,
  describePod,
  findBlockingPolicy,
  type NetworkPolicy,
  type PolicyPeer,
  type PolicyPod,
  type PolicyProtocol,
} from "../../../api/kinds/networking/networkpolicy/connections.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import { BoundedMap } from "../../../api/machinery/bounded-map.js";
import { NAMESPACES, NETWORK_POLICIES, type Pod } from "../../../client/api.js";
import type { Informer, Informers } from "../../../client/client.js";
import type { DecisionJournal } from "../../../client/explanations/journal.js";
import type { BlockedConnection } from "../../../client/explanations/refusals.js";
import type { NetworkAddress, OnDenied } from "../../../containers/contract/index.js";
import { type AddressIndex, internalAddress } from "../address-owners.js";

export interface Policies {
  /**
   * Whether the policies allow a connection. Also remembers a blocked connection. `snatAddress` is the source address
   * after SNAT, if it differs.
   */
  allows(
    from: string,
    to: NetworkAddress,
    protocol: PolicyProtocol,
    snatAddress?: string,
    onDenied?: OnDenied,
  ): boolean;
  stop(): void;
}

interface PoliciesOptions {
  readonly informers: Informers;
  readonly addresses: AddressIndex;
  readonly journal: DecisionJournal;
  now(): number;
}

const BY_NAMESPACE = "policies/namespace";
const MAX_TRACKED_CONNECTIONS = 100;

export function toPolicyPod(
  { metadata: { namespace = "", name = "", labels }, spec }: Pod,
  namespaces: Informer<ApiObject>,
  addresses: AddressIndex,
): PolicyPod {
  const ports = [...(spec.initContainers ?? []), ...spec.containers].flatMap((container) => container.ports ?? []);
  const nodeAddress = internalAddress(addresses.nodeNamed(spec.nodeName));
  return describePod({ namespace, name, labels, ports, nodeAddress }, namespaces.get("", namespace)?.metadata.labels);
}

/** Describes a connection as the policies would see it now. `client` is for a pod that may have terminated. */
export function attemptOf(
  informers: Informers,
  addresses: AddressIndex,
  { from, to, protocol, snatAddress }: BlockedConnection,
  client?: Pod,
): ConnectionAttempt {
  const namespaces = informers.informer(NAMESPACES);
  const describeBuiltIn = (pod: BuiltInPod) => describePod(pod, namespaces.get("", pod.namespace)?.metadata.labels);
  const peerAt = (address: string, pod = addresses.podByIP(address)): PolicyPeer => {
    if (address === NAME_SERVER.address) return { address, pod: describeBuiltIn(DNS_POD) };
    return { address, pod: pod && !pod.spec.hostNetwork ? toPolicyPod(pod, namespaces, addresses) : undefined };
  };
  const proxy = PROXY_PODS.get(from);
  if (proxy) {
    const pod = describeBuiltIn(proxy);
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
