/** The pods of a Service, and the Service that gives a StatefulSet's pods their names. */

import { isIPv4 } from "node:net";
import { isKind } from "../../api/kinds/conventions.js";
import { isSidecar } from "../../api/kinds/core/pod/visit.js";
import { matchesLabelSet } from "../../api/kinds/labels.js";
import { formatLabels } from "../../api/kinds/printing.js";
import type { DaemonSet, Deployment, StatefulSet } from "../../api/kinds/schema/api/apps.v1.js";
import type { ContainerPort, PodSpec, PodTemplateSpec, Service } from "../../api/kinds/schema/api/core.v1.js";
import { DAEMON_SETS, DEPLOYMENTS, PODS, type Pod, SERVICES, STATEFUL_SETS } from "../../client/api.js";
import { type Fix, type Phrase, say } from "../../client/explanations/phrase.js";
import { isPodActive } from "../../client/helpers/pod-util.js";
import type { Informers } from "../../client/index.js";
import { byName, indexBySelector, listByLabels } from "../../controllers/runtime/label-index.js";
import type { CheckRule } from "../context.js";
import { formatList } from "../finding.js";
import { inSteps } from "../fix-steps.js";
import { createHeadlessService, setServiceName } from "../network/governing-service.js";
import { podsOf, templateOf } from "../workloads.js";

export type LabelValues = Readonly<Record<string, string>>;

/** Returns a Service's selector, or undefined if Kubernetes does not manage its endpoints. */
export const selectorOf = ({ spec }: Service): LabelValues | undefined =>
  spec.type !== "ExternalName" && Object.keys(spec.selector ?? {}).length > 0 ? spec.selector : undefined;

/**
 * Lists the ports declared by all containers of a pod, because they share one network namespace. Source:
 * pkg/api/v1/pod/util.go FindPort.
 */
export const declaredPorts = ({ containers, initContainers = [] }: PodSpec): ContainerPort[] =>
  [...containers, ...initContainers.filter(isSidecar)].flatMap(({ ports = [] }) => ports);

/** Lists the pod templates of workloads that have the label with the fewest matches, or all if there is no label. */
function listTemplates(informers: Informers, namespace: string, labels: LabelValues): PodTemplateSpec[] {
  return [DEPLOYMENTS, STATEFUL_SETS, DAEMON_SETS].flatMap((resource) => {
    const informer = informers.informer<Deployment | StatefulSet | DaemonSet>(resource);
    informer.addIndex("template-label", ({ metadata, spec }) =>
      Object.entries(spec.template.metadata?.labels ?? {}).map((label) => `${metadata.namespace}/${label.join("=")}`),
    );
    const [fewest = informer.list(namespace)] = Object.entries(labels)
      .map((label) => informer.byIndex("template-label", `${namespace}/${label.join("=")}`))
      .sort((a, b) => a.length - b.length);
    return fewest.toSorted(byName).map(({ spec }) => spec.template);
  });
}

export function selectedPods(informers: Informers, namespace = "", labels: LabelValues = {}): Pod[] {
  const isSelected = (pod: Pod): boolean => isPodActive(pod) && matchesLabelSet(labels, pod.metadata.labels);
  return listByLabels(informers.informer<Pod>(PODS), namespace, labels, isSelected);
}

/** Finds the active pods with these labels, falling back to the pod templates of workloads. */
function selectPods(informers: Informers, namespace = "", labels: LabelValues = {}): PodTemplateSpec[] {
  const pods = selectedPods(informers, namespace, labels);
  if (pods.length > 0) return pods;
  return listTemplates(informers, namespace, labels).filter(({ metadata }) =>
    matchesLabelSet(labels, metadata?.labels),
  );
}

export function selectedPodSpecs(informers: Informers, service: Service): PodSpec[] {
  const labels = selectorOf(service);
  return labels ? selectPods(informers, service.metadata.namespace, labels).flatMap(({ spec }) => spec ?? []) : [];
}

/** `candidates` are the headless Services that select the set's pods. */
function fixServiceName(informers: Informers, set: StatefulSet, candidates: readonly string[]): Fix | undefined {
  const { namespace = "", name = "" } = set.metadata;
  if (candidates.length > 0) return candidates.length === 1 ? setServiceName(set, candidates[0]) : undefined;
  if (set.spec.serviceName) return createHeadlessService(set, set.spec.serviceName);
  const serviceName = informers.informer(SERVICES).get(namespace, name) ? `${name}-headless` : name;
  const creation = createHeadlessService(set, serviceName);
  return creation && inSteps([creation, setServiceName(set, serviceName)]);
}

/**
 * Warns if a StatefulSet's governing Service is missing or does not select its pods. The Service need not be headless,
 * because CoreDNS has a record for every endpoint with a host name.
 */
export const checkGoverningService: CheckRule = ({ informers }, subject) => {
  const { ref, object } = subject;
  if (!isKind(object, "StatefulSet", ref.kind) || object.spec.replicas === 0) return [];

  const name: string = object.spec.serviceName ?? "";
  const pods = [templateOf(subject), ...podsOf(informers, subject)];
  const selectsPods = (service: Service): boolean => {
    const labels = selectorOf(service);
    return labels !== undefined && pods.some((pod) => matchesLabelSet(labels, pod?.metadata?.labels));
  };
  const services = informers.informer(SERVICES);
  const service = services.get(ref.namespace ?? "", name);
  // A Service without a selector is deliberate: a program manages its endpoints.
  if (service && ((service.spec.type !== "ExternalName" && !selectorOf(service)) || selectsPods(service))) return [];

  const servicesNear = indexBySelector(services, (candidate) => candidate.spec?.selector);
  const { namespace } = ref;
  const nearby = pods.flatMap((pod) => servicesNear({ metadata: { namespace, labels: pod?.metadata?.labels } }));
  const candidates = [...new Set(nearby)]
    .sort(byName)
    .filter((candidate) => candidate.spec.clusterIP === "None" && selectsPods(candidate))
    .map(({ metadata }) => metadata.name ?? "");
  // A single pod has no peers to find. But another headless Service shows that it was meant to have a name.
  const severity = (object.spec.replicas ?? 1) === 1 && candidates.length === 0 ? "note" : "warning";
  const missing = name ? say`Service ${name} does not exist` : say`it names no Service`;
  const message = say`its pods get no DNS names: ${service ? say`Service ${name} does not select them` : missing}`;
  const labels = formatLabels(pods[0]?.metadata?.labels);
  const facts = [
    ...(service ? [say`it selects ${formatLabels(selectorOf(service))}, and the pods have ${labels}`] : []),
    ...(candidates.length > 0 ? [say`these headless Services select the pods: ${formatList(candidates)}`] : []),
  ];
  // If the Service exists, the facts compare its selector with the pods' labels.
  const field = service ? "" : "spec.serviceName";
  const isMismatch = name !== "" && nearby.some(selectsPods);
  const fix = service || severity === "note" ? undefined : fixServiceName(informers, object, candidates);
  return [{ severity, code: "NoPodDNSNames", object: ref, field, isMismatch, message, facts, fix }];
};

/** Source: "type: ExternalName" in the documentation of Services. */
export const describeAliasedAddress = (externalName: string): Phrase | undefined =>
  isIPv4(externalName.replace(/\.$/, ""))
    ? say`it is an alias for ${externalName}, which DNS treats as a name and not as an address, so it does not resolve`
    : undefined;

export const checkAlias: CheckRule<Service> = (_context, { ref, object: { spec } }) => {
  const message = spec.type === "ExternalName" && describeAliasedAddress(spec.externalName ?? "");
  return message
    ? [{ severity: "warning", code: "AliasForAddress", object: ref, field: "spec.externalName", message }]
    : [];
};
