/**
 * Explains a name that DNS did not find. The name may be part of a Secret, so only the names of existing objects are
 * printed. Source: the Kubernetes DNS-Based Service Discovery specification.
 */

import { matchesLabelSet } from "../../api/kinds/labels.js";
import { findClosestWord } from "../../api/kinds/nearest.js";
import type { Service } from "../../api/kinds/schema/api/core.v1.js";
import { NAMESPACES, PODS, type Pod, SERVICES, STATEFUL_SETS, type StatefulSet } from "../../client/api.js";
import { kubectl } from "../../client/component/commands.js";
import { refOf } from "../../client/component/journal.js";
import { type Phrase, say } from "../../client/component/phrase.js";
import { isOrdinalInRange, ordinalOf, parentAndOrdinal, replicasOf } from "../../controllers/statefulset/identity.js";
import { objectRef } from "../causes/advice.js";
import { findNearestName } from "../rules/service-names.js";
import { selectedPods, selectorOf } from "../rules/services.js";
import {
  blame,
  explainEndpoints,
  explainSelector,
  explainUnready,
  type Inquiry,
  isPublished,
  type NetworkCause,
  OVER,
  publishUnready,
} from "./endpoints.js";

function suggest({ secretLabel }: Inquiry, because: Phrase, name: string): NetworkCause {
  const nearest = name.replace(/^[^.]*/, (label) => (label === secretLabel ? "***" : label));
  return { because, fix: say`use the nearest name that exists: ${nearest}`, isInClient: true };
}

const recreate = (set: StatefulSet, setting: string): Phrase =>
  say`run ${kubectl("delete", refOf("StatefulSet", set), "--cascade=orphan")}, and create the StatefulSet again with ${setting}`;

function explainMissingReplica(inquiry: Inquiry, service: Service, set: StatefulSet, ordinal: number): NetworkCause {
  const ref = refOf("StatefulSet", set);
  if (!isOrdinalInRange(set, ordinal)) {
    const because = say`statefulset ${ref.name} has no such pod (replicas: ${replicasOf(set)})`;
    return { because, fix: say`correct the name, or scale the StatefulSet up`, isInClient: true };
  }
  const because = say`statefulset ${ref.name} has not created this pod`;
  const cause = blame(inquiry, { ref, object: set }, because);
  if (cause.causedBy || set.spec.podManagementPolicy === "Parallel" || ordinal < ordinalOf(inquiry.pod)) return cause;
  const fix = recreate(set, "podManagementPolicy: Parallel");
  return {
    because: say`statefulset ${ref.name} creates no further pod until this one is Ready`,
    fix: service.spec.publishNotReadyAddresses ? fix : say`${publishUnready(service)}; then ${fix}`,
  };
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
    const because = say`statefulset ${parent} has serviceName ${serviceName || '""'}, not ${name}`;
    if (informers.informer(SERVICES).get(namespace, serviceName))
      return suggest(inquiry, because, `${host}.${serviceName}${suffix}`);
    return { because, fix: say`${recreate(set, `serviceName: ${name}`)}; then delete its pods` };
  }
  if (set && !pod) return explainMissingReplica(inquiry, service, set, ordinal);
  if (pod?.spec.hostname !== host || pod.spec.subdomain !== name) {
    const because = say`no pod has this hostname and the subdomain ${name}`;
    if (set)
      return {
        because,
        fix: say`delete the pod, so that it is recreated from the current template: ${kubectl("delete", objectRef("Pod", host, namespace))}`,
      };
    const hosts = members.flatMap(({ spec }) => spec.hostname ?? []);
    return suggest(
      inquiry,
      because,
      [findClosestWord(host, hosts) ?? hosts[0], name + suffix].filter(Boolean).join("."),
    );
  }
  if (!matchesLabelSet(selector, pod.metadata.labels)) return explainSelector(service, selector, pod);
  if (!selectorOf(service)) return explainEndpoints(inquiry, service) ?? OVER;
  return isPublished(service, pod) ? OVER : explainUnready(inquiry, service, pod);
}

/** Reads a name as `host.name.namespace.svc.domain`. `suffixFor` completes another name in the same style. */
function parseName({ informers, clusterDomain, pod }: Inquiry, text: string) {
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
  return { host: hosts.at(0), name, namespace, domain, isAbsolute: dot !== undefined, isInCluster, suffixFor };
}

function explainMissingService(inquiry: Inquiry, parsed: ReturnType<typeof parseName>): NetworkCause {
  const { host, name, namespace, isInCluster, suffixFor } = parsed;
  if (!isInCluster) return { because: say`it is not a name in the cluster, and pods cannot reach the internet` };
  const because = say`there is no such Service`;
  const create = host ? say`create a headless Service with this name` : say`create a Service with this name`;
  const labels = host ? [namespace, name, host] : [namespace, name];
  const { nearest } = findNearestName(inquiry, inquiry.pod.metadata.namespace ?? "", labels);
  if (!nearest) return { because, fix: say`${create}, or correct the name`, isInClient: true, isUncertain: !host };
  const cause = suggest(inquiry, because, nearest.slice(1).reverse().join(".") + suffixFor(nearest[0]));
  return { ...cause, fix: say`${create}, or ${cause.fix}` };
}

export function explainName(inquiry: Inquiry, text: string): NetworkCause {
  const { informers, clusterDomain } = inquiry;
  const parsed = parseName(inquiry, text);
  const { host, name, namespace, domain, isAbsolute } = parsed;
  const service = informers.informer(SERVICES).get(namespace, name);
  if (!service) return explainMissingService(inquiry, parsed);

  const { dnsPolicy = "ClusterFirst", hostNetwork } = inquiry.pod.spec;
  const clusterPolicy = hostNetwork ? "ClusterFirstWithHostNet" : "ClusterFirst";
  if (!domain && !dnsPolicy.startsWith(clusterPolicy)) {
    const because = say`with dnsPolicy ${dnsPolicy}, the pod does not search the cluster's domain`;
    return { because, fix: say`set dnsPolicy to ${clusterPolicy}`, isInClient: true };
  }
  const suffix = parsed.suffixFor(namespace);
  const qualified = [host, name + suffix].filter(Boolean).join(".");
  if (domain && domain !== clusterDomain)
    return suggest(inquiry, say`the cluster domain is ${clusterDomain}`, qualified);
  if (isAbsolute && !domain) return suggest(inquiry, say`the program did not apply the search path`, qualified);
  if (host) return explainPodName(inquiry, service, host, suffix);
  const { clusterIP, externalName } = service.spec;
  if (externalName) return { because: say`it is an alias for ${externalName}` };
  if (clusterIP === "None") return explainEndpoints(inquiry, service) ?? OVER;
  return { because: say`DNS did not have this Service at that time`, isOver: true };
}
