/** Compares a dropped connection with the rules of the NetworkPolicies that apply to it. */

import { formatLabelSelector, matchesLabelSet } from "../../api/kinds/labels.js";
import { DNS_LABELS, NAME_SERVER } from "../../api/kinds/networking/networkpolicy/built-in-pods.js";
import {
  allows,
  appliesTo,
  findBlockingPolicy,
  formatPolicyPort,
  type NetworkPolicy,
  remotePeerOf,
  rulesOf,
} from "../../api/kinds/networking/networkpolicy/connections.js";
import { formatLabels } from "../../api/kinds/printing.js";
import type { LabelSelector } from "../../api/kinds/schema/api/meta.v1.js";
import type { NetworkPolicyPeer } from "../../api/kinds/schema/api/networking.v1.js";
import { NETWORK_POLICIES, type Pod } from "../../client/api.js";
import { kubectlCreate } from "../../client/explanations/commands.js";
import { type DecisionStatement, isSameObject, podRef, refOf } from "../../client/explanations/journal.js";
import {
  advise,
  type Fix,
  joinPhrases,
  type NamedObject,
  type Phrase,
  say,
  verbatim,
} from "../../client/explanations/phrase.js";
import type { BlockedConnection } from "../../client/explanations/refusals.js";
import { isPodReady } from "../../client/helpers/pod-util.js";
import type { PolicyRefusal, TransportProtocol } from "../../containers/contract/index.js";
import { createAddressIndex } from "../../kubelet/network/address-owners.js";
import { attemptOf } from "../../kubelet/network/policies/index.js";
import type { CheckContext } from "../context.js";
import { nameFrom } from "../findings/cause-id.js";
import { formatList } from "../findings/finding.js";
import { podAt } from "../objects/services.js";
import type { SearchContext } from "../objects/similar-names.js";
import { subjectOf } from "../objects/workloads.js";
import { resolveSelector } from "../references/selectors.js";
import { referencesOf } from "../references/table.js";
import { type NetworkCause, pickLabels, type ServiceInquiry } from "./endpoints.js";

const MAX_SHOWN = 3;

export const keysOf = ({ matchLabels = {}, matchExpressions = [] }: LabelSelector = {}): string[] => [
  ...Object.keys(matchLabels),
  ...matchExpressions.map(({ key }) => key),
];

function describePeer({ ipBlock, podSelector, namespaceSelector }: NetworkPolicyPeer): Phrase {
  if (ipBlock)
    return ipBlock.except ? say`${ipBlock.cidr} except ${formatList(ipBlock.except)}` : verbatim(ipBlock.cidr);
  const pods = keysOf(podSelector).length > 0 ? verbatim(formatLabelSelector(podSelector)) : say`all pods`;
  if (!namespaceSelector) return keysOf(podSelector).length > 0 ? pods : say`all pods in its own namespace`;
  return keysOf(namespaceSelector).length > 0
    ? say`${pods} in namespaces with ${formatLabelSelector(namespaceSelector)}`
    : say`${pods} in any namespace`;
}

const joinSome = (phrases: readonly Phrase[]): Phrase =>
  joinPhrases(phrases.length > MAX_SHOWN ? [...phrases.slice(0, MAX_SHOWN), verbatim("…")] : phrases);

function describePolicy(policy: NetworkPolicy, direction: PolicyRefusal["direction"], home?: string): Phrase {
  const rules = rulesOf(policy, direction).map(({ peers = [], ports = [] }) => {
    const who = peers.length > 0 ? joinSome(peers.map(describePeer)) : say`any address`;
    return ports.length > 0 ? say`[${say`${who} on ${formatList(ports.map(formatPolicyPort))}`}]` : say`[${who}]`;
  });
  const name = nameFrom(home, policy.metadata);
  return rules.length > 0
    ? say`networkpolicy ${name} allows only ${joinSome(rules)}`
    : say`networkpolicy ${name} allows nothing`;
}

/** Policies add up. One with the same selector isolates no further pod, and outlasts the next apply of the other. */
function allowDns({ metadata: { namespace, name }, spec }: NetworkPolicy, existing: readonly NetworkPolicy[]): Fix {
  let freeName = `${name}-dns`;
  while (existing.some(({ metadata }) => metadata.name === freeName)) freeName += "-2";
  const namespaceSelector = { matchLabels: { "kubernetes.io/metadata.name": "kube-system" } };
  const to = [{ namespaceSelector, podSelector: { matchLabels: DNS_LABELS } }];
  const ports = ["UDP", "TCP"].map((protocol) => ({ port: 53, protocol }));
  const policy = {
    apiVersion: "networking.k8s.io/v1",
    kind: "NetworkPolicy",
    metadata: { name: freeName, namespace },
    spec: { podSelector: spec?.podSelector ?? {}, policyTypes: ["Egress"], egress: [{ to, ports }] },
  };
  return advise`allow the pods of networkpolicy ${name} to reach DNS: ${kubectlCreate(policy)}`;
}

/** Explains why the current policies would drop a pod's traffic. Returns undefined if they allow it. */
export function explainPolicies(
  context: SearchContext,
  connection: BlockedConnection,
  client?: Pod,
  home = client?.metadata.namespace,
): (NetworkCause & { readonly policies: readonly NetworkPolicy[] }) | undefined {
  const { informers } = context;
  const attempt = attemptOf(
    informers,
    createAddressIndex(informers, () => undefined),
    connection,
    client,
  );
  const policiesIn = (namespace: string) => informers.informer<NetworkPolicy>(NETWORK_POLICIES).list(namespace);
  const denial = findBlockingPolicy(attempt, policiesIn);
  if (!denial) return undefined;
  const { direction, pod } = denial;
  const policies = policiesIn(pod.namespace).filter(({ spec = {} }) => appliesTo(spec, direction));
  const selecting = policies.filter(({ metadata }) => denial.policies.includes(metadata.name ?? ""));

  const { address, pod: remote } = remotePeerOf(attempt, direction);
  const peers = selecting.flatMap((policy) => rulesOf(policy, direction)).flatMap((rule) => rule.peers ?? []);
  const labels = formatLabels(
    pickLabels(
      remote?.labels,
      peers.flatMap(({ podSelector }) => keysOf(podSelector)),
    ),
  );
  const peer =
    remote && remote.namespace !== pod.namespace
      ? say`${labels} in namespace ${remote.namespace}`
      : verbatim(remote ? labels : address);
  const port = `${attempt.port}/${attempt.protocol}`;
  const traffic = direction === "Egress" ? say`egress to ${peer} on ${port}` : say`ingress from ${peer} on ${port}`;
  const because = say`no NetworkPolicy allows ${traffic}`;

  // A policy that would allow the traffic, but selects no pod at all, may have been meant for this one.
  const suspects = [...selecting, ...policies.filter((policy) => allows(policy, direction, attempt))];
  const unmatched = suspects.slice(0, 2 * MAX_SHOWN).flatMap((policy) =>
    referencesOf(subjectOf("NetworkPolicy", policy)).flatMap((reference) => {
      const field = selecting.includes(policy) ? `spec.${direction.toLowerCase()}` : "spec.podSelector";
      const dangling = reference.field.startsWith(field) && resolveSelector(context, pod.namespace, reference);
      return dangling
        ? [[say`networkpolicy ${nameFrom(home, policy.metadata)}: ${dangling.message}`, ...dangling.facts]]
        : [];
    }),
  );
  const facts = [
    ...selecting.slice(0, MAX_SHOWN).map((policy) => describePolicy(policy, direction, home)),
    ...unmatched.slice(0, MAX_SHOWN).flat(),
  ];
  const isDns = direction === "Egress" && attempt.port === 53 && matchesLabelSet(DNS_LABELS, remote?.labels);
  return {
    because,
    facts,
    policies: selecting,
    ...(isDns && { fix: allowDns(selecting[0], policiesIn(pod.namespace)), isBlocking: true, isDnsBlocked: true }),
  };
}

export function explainDenial(
  inquiry: ServiceInquiry,
  refusal: PolicyRefusal,
  protocol: TransportProtocol,
  from = inquiry.pod?.status?.podIP ?? "",
): NetworkCause {
  const { pod } = inquiry;
  const { endpoint: to, as: snatAddress, direction, policies } = refusal;
  const because = say`at that time, NetworkPolicy ${formatList(policies)} dropped it (${direction})`;
  return explainPolicies(inquiry, { from, to, protocol, snatAddress }, pod) ?? { because, isOver: true };
}

function nameAt({ informers }: CheckContext, address: string, home: string | undefined): string {
  if (address === NAME_SERVER.address) return "coredns";
  return nameFrom(home, podAt(informers, address)?.metadata ?? { name: address });
}

/**
 * Explains those of a Ready pod's remembered connections that the current policies still block, such as one of
 * `kubectl exec`. Any other pod is explained by the evidence of its own containers.
 */
export function explainBlockedConnections(context: CheckContext, pod: Pod): DecisionStatement[] {
  if (!isPodReady(pod) || pod.spec.hostNetwork) return [];
  // What a container has tried itself is reported from its own record.
  const recorded = pod.spec.containers
    .flatMap(({ name }) => context.refusals(pod.metadata.uid ?? "", name))
    .flatMap((entry) => (!entry.kind && entry.refusal.reason === "policy" ? entry.refusal.endpoint : []));
  return (context.journal.refusals.connections?.() ?? []).flatMap((connection) => {
    const { from, to, since } = connection;
    const isCaller = from === pod.status?.podIP;
    if (isCaller && recorded.some(({ address, port }) => address === to.address && port === to.port)) return [];
    const cause =
      (isCaller || to.address === pod.status?.podIP) &&
      explainPolicies(context, connection, undefined, pod.metadata.namespace);
    if (!cause) return [];
    const peer = nameAt(context, isCaller ? to.address : from, pod.metadata.namespace);
    const state = isCaller ? say`cannot reach ${peer}` : say`cannot be reached by ${peer}`;
    return { about: podRef(pod), state, ...cause, isFailure: true, rule: "NetworkPolicy", since };
  });
}

/** Lists the remembered connections that a policy still drops, which may well be its purpose. */
export const explainDroppedConnections = (context: CheckContext, about: NamedObject): DecisionStatement[] =>
  (context.journal.refusals.connections?.() ?? []).flatMap((connection) => {
    const ends = [connection.from, connection.to.address];
    // Without its pod, an address matches no rule that the pod may match by now.
    if (ends.some((end) => context.formerAddresses.has(end) && !podAt(context.informers, end))) return [];
    const cause = explainPolicies(context, connection, undefined, about.namespace);
    if (!cause?.policies.some((policy) => isSameObject(refOf("NetworkPolicy", policy), about))) return [];
    const [client, server] = ends.map((end) => nameAt(context, end, about.namespace));
    return { about, state: say`has dropped a connection from ${client} to ${server}`, ...cause, isFailure: true };
  });
