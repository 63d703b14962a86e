/** Finds the pods and the ports behind a Service. */
import { isIPv4 } from "node:net";
import { isSidecar } from "../../api/kinds/core/pod/visit.js";
import { matchesLabelSet } from "../../api/kinds/labels.js";
import type { DaemonSet, Deployment, StatefulSet } from "../../api/kinds/schema/api/apps.v1.js";
import type { ContainerPort, PodSpec, PodTemplateSpec, Service } from "../../api/kinds/schema/api/core.v1.js";
import { DAEMON_SETS, DEPLOYMENTS, PODS, type Pod, STATEFUL_SETS } from "../../client/api.js";
import { type Phrase, say } from "../../client/explanations/phrase.js";
import { isPodActive } from "../../client/helpers/pod-util.js";
import type { Informers } from "../../client/index.js";
import { byName, listByLabels } from "../../controllers/runtime/label-index.js";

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

/** Source: "type: ExternalName" in the documentation of Services. */
export const describeAliasedAddress = (externalName: string): Phrase | undefined =>
  isIPv4(externalName.replace(/\.$/, ""))
    ? say`it is an alias for ${externalName}, which DNS treats as a name and not as an address, so it does not resolve`
    : undefined;
