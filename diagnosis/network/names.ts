/**
 * Explains a name that DNS did not find. The name may be part of a Secret, so only the names of existing objects are
 * printed. Source: the Kubernetes DNS-Based Service Discovery specification.
 */

import { matchesLabelSet } from "../../api/kinds/labels.js";
import type { Service } from "../../api/kinds/schema/api/core.v1.js";
import { NAMESPACES, PODS, type Pod, SERVICES, STATEFUL_SETS, type StatefulSet } from "../../client/api.js";
import { kubectlDelete } from "../../client/explanations/commands.js";
import { refOf } from "../../client/explanations/journal.js";
import { advise, type Fix, type Phrase, say } from "../../client/explanations/phrase.js";
import { controllerOf } from "../../client/helpers/pod-template.js";
import { isPodReady } from "../../client/helpers/pod-util.js";
import type { NetworkRefusal } from "../../containers/contract/index.js";
import { isOrdinalInRange, ordinalOf, parentAndOrdinal, replicasOf } from "../../controllers/statefulset/identity.js";
import { podResolverConfig } from "../../dns/explain/search.js";
import { explainMissingBuiltIn } from "../built-ins/objects.js";
import type { CheckContext } from "../context.js";
import { objectRef } from "../findings/advice.js";
import { formatList } from "../findings/finding.js";
import { createHeadlessService, setServiceName } from "../fixes/governing-service.js";
import { setPodField } from "../fixes/pod-patch.js";
import { describeAliasedAddress, selectedPods, selectorOf } from "../objects/services.js";
import { isVariantOf } from "../objects/similar-names.js";
import { subjectOf } from "../objects/workloads.js";
import { describeCreator } from "../references/creators.js";
import { explainCorefile } from "./corefile.js";
import {
  blame,
  explainEndpoints,
  explainSelector,
  explainUnready,
  type Inquiry,
  isPublished,
  type NetworkCause,
  nameFor,
  OVER,
} from "./endpoints.js";
import { describeOutsideServer, usesNodeResolver } from "./name-servers.js";
import { explainOrderedCreation } from "./ordered-creation.js";
import { findSimilarServices } from "./similar-services.js";
import { describeNamedPorts, lacksSrvPort, parseSrvLabels, type SrvQuery } from "./srv.js";

function describeSimilar({ secretLabel }: Inquiry, name: string): Phrase {
  const masked = name.replace(/^[^.]*/, (label) => (label === secretLabel ? "***" : label));
  return say`a similar name exists: ${masked}`;
}

const withSimilar = (inquiry: Inquiry, because: Phrase, name: string): NetworkCause => ({
  because,
  facts: [describeSimilar(inquiry, name)],
});

/** Describes the pods of a Service that may have been meant by a host name that none has. */
function describeOtherHosts(inquiry: Inquiry, service: Service, host: string, suffix: string): Phrase[] {
  const { namespace, name } = service.metadata;
  const selector = selectorOf(service);
  const pods = selectedPods(inquiry.informers, namespace, selector);
  const facts: Phrase[] = [];

  const peers = pods.filter(
    ({ metadata, spec }) => spec.subdomain === name && metadata.uid !== inquiry.pod.metadata.uid,
  );
  const similar = peers.flatMap(({ spec }) => spec.hostname ?? []).find((other) => isVariantOf(host, other));
  if (similar) facts.push(describeSimilar(inquiry, `${similar}.${name}${suffix}`));

  const unnamed = selector && pods.find(({ spec }) => spec.subdomain !== name);
  if (unnamed)
    facts.push(
      say`service ${nameFor(inquiry, service)} selects ${nameFor(inquiry, unnamed)}, which does not have that subdomain`,
    );
  return facts;
}

function explainMissingReplica(inquiry: Inquiry, service: Service, set: StatefulSet, ordinal: number): NetworkCause {
  const ref = refOf("StatefulSet", set);
  if (!isOrdinalInRange(set, ordinal))
    return { because: say`statefulset ${nameFor(inquiry, set)} has no such pod (replicas: ${replicasOf(set)})` };
  const because = say`statefulset ${nameFor(inquiry, set)} has not created this pod`;
  const cause = blame(inquiry, { ref, object: set }, because);
  if (cause.causedBy || set.spec.podManagementPolicy === "Parallel" || ordinal < ordinalOf(inquiry.pod)) return cause;
  // A pod that is Ready does not hold the others up.
  return isPodReady(inquiry.pod) ? cause : explainOrderedCreation(inquiry, service, set);
}

/** A pod of the set itself that is not ready may be waiting for these names. */
function withPeerFix({ pod }: Inquiry, set: StatefulSet, fix: Fix | undefined): Partial<NetworkCause> {
  const isOwn = controllerOf(pod)?.uid === set.metadata.uid;
  return { fix, isAboutPeers: isOwn, isBlocking: isOwn && !isPodReady(pod) };
}

/** Explains `host.service`. `suffix` is what the client must append to that. */
function explainPodName(inquiry: Inquiry, service: Service, host: string, suffix: string): NetworkCause {
  const { informers } = inquiry;
  const { namespace = "", name = "" } = service.metadata;
  const selector = selectorOf(service) ?? {};
  const members = selectedPods(informers, namespace, selector).filter(({ spec }) => spec.subdomain === name);
  const pod = members.find(({ spec }) => spec.hostname === host) ?? informers.informer<Pod>(PODS).get(namespace, host);
  const { parent, ordinal } = parentAndOrdinal(host);
  const set = informers.informer(STATEFUL_SETS).get(namespace, parent);
  if (set && set.spec.serviceName !== name) {
    const { serviceName = "" } = set.spec;
    const because = say`statefulset ${nameFor(inquiry, set)} has serviceName ${serviceName || '""'}, not ${name}`;
    const exists = informers.informer(SERVICES).get(namespace, serviceName);
    if (exists) return withSimilar(inquiry, because, `${host}.${serviceName}${suffix}`);
    const isSelected = selectorOf(service) && matchesLabelSet(selector, set.spec.template.metadata?.labels);
    return { because, ...(isSelected && withPeerFix(inquiry, set, setServiceName(set, name))) };
  }
  if (set && !pod) return explainMissingReplica(inquiry, service, set, ordinal);
  if (pod?.spec.hostname !== host || pod.spec.subdomain !== name) {
    const because = say`no pod has this hostname and the subdomain ${name}`;
    if (!set) return { because, facts: describeOtherHosts(inquiry, service, host, suffix) };
    const deletion = kubectlDelete("Pod", [objectRef("Pod", host, namespace)]);
    return { because, fix: advise`delete the pod, so that it is recreated from the current template: ${deletion}` };
  }
  if (!matchesLabelSet(selector, pod.metadata.labels)) return explainSelector(inquiry, service, pod);
  if (!selectorOf(service)) return explainEndpoints(inquiry, service) ?? OVER;
  return isPublished(service, pod) ? OVER : explainUnready(inquiry, service, pod);
}

function explainSrvName(inquiry: Inquiry, service: Service, query: SrvQuery): NetworkCause {
  if (!lacksSrvPort(service, query)) return explainEndpoints(inquiry, service) ?? OVER;
  const because = say`service ${nameFor(inquiry, service)} has no port with this name and protocol`;
  return { because, facts: [describeNamedPorts(service)] };
}

/** Reads a name as `host.name.namespace.svc.domain`. `suffixFor` completes another name in the same style. */
function parseName(
  { informers, clusterDomain, pod }: Pick<Inquiry, "informers" | "clusterDomain" | "pod">,
  text: string,
) {
  const { namespace: own = "" } = pod.metadata;
  const [, relative = "", svc, domain, dot] = /^(.*?)(\.svc(?:\.(.+?))?)?(\.)?$/s.exec(text.toLowerCase()) ?? [];
  const labels = relative.split(".");
  const isNamespace = (label: string): boolean => informers.informer(NAMESPACES).get("", label) !== undefined;
  const services = informers.informer(SERVICES);
  // Two labels can be `host.service` or `service.namespace`.
  const [first, second = ""] = labels;
  const isHost =
    services.get(own, second) || informers.informer(STATEFUL_SETS).get(own, parentAndOrdinal(first).parent);
  const hasNamespace = labels.length > 2 || (labels.length === 2 && (svc || isNamespace(second) || !isHost));
  const [namespace, name, ...hosts] = (hasNamespace ? labels : [...labels, own]).toReversed();
  const isInCluster = Boolean(svc || isNamespace(namespace) || services.get(own, name));
  const suffixFor = (target: string): string => {
    if (svc || dot) return `.${target}.svc.${clusterDomain}`;
    return hasNamespace || target !== own ? `.${target}` : "";
  };
  const srvQuery = parseSrvLabels(hosts);
  return {
    host: hosts.at(0),
    srvQuery,
    name,
    namespace,
    domain,
    isAbsolute: dot !== undefined,
    isInCluster,
    suffixFor,
  };
}

function formatPorts(service: Service | undefined): string {
  const ports = service?.spec.ports?.map(({ port }) => `:${port}`);
  return ports ? ` (${formatList(ports)})` : "";
}

function explainMissingService(inquiry: Inquiry, parsed: ReturnType<typeof parseName>): NetworkCause {
  const { host, name, namespace, isInCluster, suffixFor } = parsed;
  if (!isInCluster) return { because: say`it is not a name in the cluster, and pods cannot reach the internet` };
  const because = say`there is no such Service`;
  const restoration = explainMissingBuiltIn(inquiry, { kind: "Service", namespace, name });
  if (restoration) return { because, ...restoration, isFixNeeded: true };
  const creator = describeCreator(inquiry, subjectOf("Pod", inquiry.pod), { kind: "Service", namespace, name });
  if (creator) return { because, ...creator };
  const set = host && inquiry.informers.informer(STATEFUL_SETS).get(namespace, parentAndOrdinal(host).parent);
  const governed =
    set && set.spec.serviceName === name ? withPeerFix(inquiry, set, createHeadlessService(set, name)) : {};
  const labels = host ? [namespace, name, host] : [namespace, name];
  const { similar } = findSimilarServices(inquiry, subjectOf("Pod", inquiry.pod), labels);
  const facts = similar.map(([scope, ...found]) => {
    const ports = formatPorts(inquiry.informers.informer(SERVICES).get(scope, found[0]));
    return describeSimilar(inquiry, found.toReversed().join(".") + suffixFor(scope) + ports);
  });
  return { because, facts, ...governed, isUncertain: !host && similar.length === 0 };
}

/** Explains a text that has more than a host name, whichever Services exist. */
function explainMalformedName(text: string): Phrase | undefined {
  if (text.includes("://")) return say`it is a URL, but the program has used all of it as a host name`;
  if (/^[\w.-]+(?::\d|\/)/.test(text))
    return say`it has a port or path, but the program has used all of it as a host name`;
  return /[\s"',]/.test(text) ? say`a host name cannot have white space, quotes or commas` : undefined;
}

function explainAlias(inquiry: Inquiry, externalName: string, isAliased: boolean): NetworkCause {
  const address = describeAliasedAddress(externalName);
  if (address) return { because: address };
  const because = say`it is an alias for ${externalName}`;
  if (isAliased) return { because };
  const target = explainFromObjects(inquiry, externalName.replace(/\.?$/, "."), true);
  return { ...target, because, facts: [say`${externalName}: ${target.because}`, ...(target.facts ?? [])] };
}

const qualifiedName = ({ clusterDomain }: Inquiry, { host, name, namespace }: ReturnType<typeof parseName>): string =>
  [host, name, namespace, "svc", clusterDomain].filter(Boolean).join(".");

/** musl tries a name with at least `ndots` dots only as it is written. */
function explainUnsearched(inquiry: Inquiry, text: string, fullName: string): NetworkCause {
  const { metadata, spec } = inquiry.pod;
  const { ndots } = podResolverConfig(metadata.namespace ?? "", inquiry.clusterDomain, spec);
  const because =
    text.split(".").length > ndots
      ? say`the pod has ndots ${ndots}, and its resolver does not apply the search path to a name with that many dots`
      : say`the program did not apply the search path`;
  return withSimilar(inquiry, because, fullName);
}

/** If the objects define the name now, the next lookup works only if the Corefile serves them. */
export function explainName(inquiry: Inquiry, text: string): NetworkCause {
  const cause = explainFromObjects(inquiry, text, false);
  return (cause.isOver ? explainCorefile(inquiry) : undefined) ?? cause;
}

/** Explains a lookup in which the name server has not said whether the name exists. A wrong name is only a further fact. */
export function explainOutage(inquiry: Inquiry, text: string, refusal: NetworkRefusal): NetworkCause {
  const because =
    refusal.reason === "dnsError"
      ? say`the name server answered ${refusal.rcode}`
      : say`the name server did not answer`;
  const name = explainFromObjects(inquiry, text, false);
  if (!name.isOver) return { because, facts: [say`apart from that, ${name.because}`, ...(name.facts ?? [])] };
  const corefile = explainCorefile(inquiry);
  return corefile && !corefile.isUncertain ? { ...corefile, facts: [because, ...(corefile.facts ?? [])] } : { because };
}

/** Whether the name belongs to a Service, which the pod cannot find because it asks a name server outside the cluster. */
export function isServiceOutOfReach(context: CheckContext, pod: Pod, text: string): boolean {
  if (!describeOutsideServer(context, pod)) return false;
  const { informers, clusterDomain } = context;
  const { namespace, name } = parseName({ informers, clusterDomain, pod }, text);
  return informers.informer(SERVICES).get(namespace, name) !== undefined;
}

/** Returns undefined if the pod's settings let it find a Service by such a name. */
function explainDnsPolicy(inquiry: Inquiry, isFullName: boolean): NetworkCause | undefined {
  const { pod } = inquiry;
  const { dnsPolicy = "ClusterFirst", hostNetwork } = pod.spec;
  const clusterPolicy = hostNetwork ? "ClusterFirstWithHostNet" : "ClusterFirst";
  const outside = describeOutsideServer(inquiry, pod);
  // The pod's own name server may be meant for other names, which the cluster's DNS would not have.
  if (outside && !usesNodeResolver(pod)) return { because: outside, field: "dnsConfig.nameservers" };
  if (!outside && (isFullName || dnsPolicy.startsWith(clusterPolicy))) return undefined;
  const because = outside ?? say`with dnsPolicy ${dnsPolicy}, the pod does not search the cluster's domain`;
  const facts = hostNetwork ? [say`the pod has hostNetwork: true`] : [];
  return { because, facts, field: "dnsPolicy", fix: setPodField(inquiry, pod, "dnsPolicy", clusterPolicy) };
}

/** `isAliased` is set for the target of an ExternalName Service. Only one alias is followed, as they can form a loop. */
function explainFromObjects(inquiry: Inquiry, text: string, isAliased: boolean): NetworkCause {
  const { informers, clusterDomain } = inquiry;
  const malformed = explainMalformedName(text);
  if (malformed) return { because: malformed };
  const parsed = parseName(inquiry, text);
  const { host, name, namespace, domain, isAbsolute } = parsed;
  const service = informers.informer(SERVICES).get(namespace, name);
  if (!service) return explainMissingService(inquiry, parsed);

  const unasked = isAliased ? undefined : explainDnsPolicy(inquiry, domain !== undefined);
  if (unasked) return unasked;
  const suffix = parsed.suffixFor(namespace);
  const qualified = [host, name + suffix].filter(Boolean).join(".");
  if (domain && domain !== clusterDomain)
    return withSimilar(inquiry, say`the cluster domain is ${clusterDomain}`, qualified);
  if (isAliased && !domain) return withSimilar(inquiry, say`the search path does not apply to an alias`, qualified);
  if (isAbsolute && !domain) return withSimilar(inquiry, say`the program did not apply the search path`, qualified);
  if (inquiry.isUnsearched && !domain) return explainUnsearched(inquiry, text, qualifiedName(inquiry, parsed));
  if (parsed.srvQuery) return explainSrvName(inquiry, service, parsed.srvQuery);
  if (host) return explainPodName(inquiry, service, host, suffix);
  const { clusterIP, externalName } = service.spec;
  if (externalName) return explainAlias(inquiry, externalName, isAliased);
  if (clusterIP === "None") return explainEndpoints(inquiry, service) ?? OVER;
  return { because: say`DNS did not have this Service at that time`, isOver: true };
}
