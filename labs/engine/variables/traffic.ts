/**
 * Samples the traffic that NetworkPolicies allow to or from a set of pods. The sample includes hypothetical pods,
 * because existing pods alone might not reveal an overly broad rule.
 */
import type { ApiObject } from "../../../api/kinds/object.js";
import type { NetworkPolicyPeer } from "../../../api/kinds/schema/api/networking.v1.js";
import type { Pod } from "../../../client/api.js";
import { findBlockingPolicy, type NetworkPolicy, type PolicyPeer } from "../../../kubelet/policies/plan.js";
import { namedPort } from "./workloads.js";

/**
 * An allowed connection, described by its remote end. A peer outside the cluster has the namespace "" and no labels.
 */
export interface AllowedTraffic {
  readonly namespace: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly address: string;
  /** The destination port. */
  readonly port: number;
  readonly protocol: string;
}

interface TrafficCluster {
  readonly pods: readonly Pod[];
  readonly namespaces: readonly ApiObject[];
  readonly policies: readonly NetworkPolicy[];
}

/** A made-up namespace name and label value for hypothetical pods. */
const HYPOTHETICAL_NAME = "other";
/** Sample addresses from a range reserved for documentation, so that no real pod has them. */
const [OUTSIDE_ADDRESS, NEW_POD_ADDRESS] = ["203.0.113.1", "203.0.113.2"];
/** The ports to try: DNS, HTTP, and a high port that stands for any port not named in a rule. */
const BASE_PORTS = [53, 80, 64_999];
/**
 * The maximum number of pods, namespaces, label sets, addresses or ports to sample. It is small because every
 * combination is tried, possibly on the teacher's machine.
 */
const MAX_SAMPLES = 20;
const MAX_TARGET_PODS = 5;

/** Removes duplicates, and keeps at most `MAX_SAMPLES` values. */
const sample = <T>(values: readonly T[]): T[] =>
  [...new Map(values.map((value) => [JSON.stringify(value), value])).values()].slice(0, MAX_SAMPLES);

/** Returns the smallest sets of labels that a peer's pod selector matches. */
function labelsFor({ podSelector }: NetworkPolicyPeer): Record<string, string>[] {
  let sets = [{ ...podSelector?.matchLabels }];
  for (const { key, operator, values = [HYPOTHETICAL_NAME] } of podSelector?.matchExpressions ?? [])
    if (operator === "In" || operator === "Exists")
      sets = sample(sets.flatMap((labels) => values.map((value) => ({ [key]: value, ...labels }))));
  return sets;
}

/**
 * Tries every combination of candidate peer, port and protocol, and returns those that the policies allow for at least
 * one of `targetPods`.
 */
export function allowedTraffic(
  direction: "ingress" | "egress",
  targetPods: readonly Pod[],
  { pods, namespaces, policies }: TrafficCluster,
): AllowedTraffic[] {
  const labelsByNamespace = new Map(namespaces.map(({ metadata }) => [metadata.name ?? "", metadata.labels ?? {}]));
  const createPeer = (namespace: string, labels: Readonly<Record<string, string>>, pod?: Pod): PolicyPeer => ({
    address: pod?.status?.podIP ?? NEW_POD_ADDRESS,
    pod: {
      namespace,
      labels,
      name: pod?.metadata.name ?? "",
      nodeAddress: undefined,
      namespaceLabels: labelsByNamespace.get(namespace) ?? { "kubernetes.io/metadata.name": namespace },
      port: (name, protocol) => pod && namedPort(pod, name, protocol),
    },
  });
  const podToPeer = (pod: Pod): PolicyPeer => createPeer(pod.metadata.namespace ?? "", pod.metadata.labels ?? {}, pod);
  const isLiveWithIp = ({ metadata, status }: Pod): boolean => !metadata.deletionTimestamp && Boolean(status?.podIP);

  const rules = policies.flatMap(({ spec }) =>
    direction === "ingress"
      ? (spec?.ingress ?? []).map(({ from = [], ports = [] }) => ({ peers: from, ports }))
      : (spec?.egress ?? []).map(({ to = [], ports = [] }) => ({ peers: to, ports })),
  );
  const rulePeers = rules.flatMap(({ peers }) => peers);
  const labelSets = sample([{}, ...rulePeers.flatMap(labelsFor)]);
  const addresses = sample([OUTSIDE_ADDRESS, ...rulePeers.flatMap(({ ipBlock }) => ipBlock?.cidr.split("/")[0] ?? [])]);
  // The candidates are existing pods, a hypothetical pod for each namespace and label set, and plain IP addresses.
  const candidatePeers: PolicyPeer[] = [
    ...pods.filter(isLiveWithIp).slice(0, MAX_SAMPLES).map(podToPeer),
    ...sample([HYPOTHETICAL_NAME, ...labelsByNamespace.keys()]).flatMap((name) =>
      labelSets.map((labels) => createPeer(name, labels)),
    ),
    ...addresses.map((address) => ({ address })),
  ];
  const mentionedPorts = [
    ...rules.flatMap(({ ports }) => ports.flatMap(({ port, endPort }) => [port, endPort])),
    ...targetPods.flatMap(({ spec }) =>
      spec.containers.flatMap(({ ports = [] }) => ports.map((port) => port.containerPort)),
    ),
  ];
  const ports = sample([...BASE_PORTS, ...mentionedPorts.filter((port) => typeof port === "number")]);

  const targetPeers = targetPods.filter(isLiveWithIp).slice(0, MAX_TARGET_PODS).map(podToPeer);
  const isIngress = direction === "ingress";
  const policyType = isIngress ? "Ingress" : "Egress";
  // Evaluate only the rules for this direction. The rules for the opposite direction would restrict the peer, and a
  // future peer might not be subject to them.
  const relevantPolicies = policies
    .filter(({ spec }) => spec?.policyTypes?.includes(policyType))
    .map((policy) => ({ ...policy, spec: { ...policy.spec, policyTypes: [policyType] } }) as NetworkPolicy);
  const policiesIn = (name: string): NetworkPolicy[] =>
    relevantPolicies.filter(({ metadata }) => metadata.namespace === name);
  return candidatePeers.flatMap((peer) =>
    ports.flatMap((port) =>
      (["TCP", "UDP", "SCTP"] as const).flatMap((protocol) => {
        const isAllowed = (target: PolicyPeer): boolean =>
          target.address !== peer.address &&
          !findBlockingPolicy(
            { from: isIngress ? peer : target, to: isIngress ? target : peer, port, protocol },
            policiesIn,
          );
        const { namespace = "", labels = {} } = peer.pod ?? {};
        return targetPeers.some(isAllowed) ? [{ namespace, labels, address: peer.address, port, protocol }] : [];
      }),
    ),
  );
}
