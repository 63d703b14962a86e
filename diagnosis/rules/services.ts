/** Services that do not select the pods that they are meant for. */

import { isKind } from "../../api/kinds/conventions.js";
import { isSidecar } from "../../api/kinds/core/pod/visit.js";
import { matchesLabelSet } from "../../api/kinds/labels.js";
import { correctTypo } from "../../api/kinds/nearest.js";
import type { DaemonSet, Deployment, StatefulSet } from "../../api/kinds/schema/api/apps.v1.js";
import type { ContainerPort, PodSpec, PodTemplateSpec, Service } from "../../api/kinds/schema/api/core.v1.js";
import { DAEMON_SETS, DEPLOYMENTS, PODS, type Pod, SERVICES, STATEFUL_SETS } from "../../client/api.js";
import { kubectl } from "../../client/component/commands.js";
import { type Phrase, say } from "../../client/component/phrase.js";
import { isPodActive } from "../../client/helpers/pod-util.js";
import type { Informers } from "../../client/index.js";
import { byName, indexBySelector, listByLabels } from "../../controllers/runtime/label-index.js";
import type { CheckContext, CheckRule } from "../context.js";
import { formatList, type RawFinding } from "../finding.js";
import { findSimilarNames } from "../similar-names.js";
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

/** Counts the characters that two names share at their start and at their end. */
function sharedEnds(a: string, b: string): number {
  const limit = Math.min(a.length, b.length);
  let start = 0;
  while (start < limit && a[start] === b[start]) start++;
  let end = 0;
  while (start + end < limit && a.at(-1 - end) === b.at(-1 - end)) end++;
  return start + end;
}

/**
 * Returns the most similar name of a Service in the namespace, if any is similar. Edit distance would not do, because
 * wrong names often have a whole word too many or too few.
 */
export function nearestService(context: CheckContext, namespace: string, wanted: string): string | undefined {
  const services = context.informers.informer(SERVICES);
  const listNames = (): string[] => services.list(namespace).map(({ metadata }) => metadata.name ?? "");
  let nearest: string | undefined;
  let bestScore = 0;
  for (const name of findSimilarNames(context, `services/${namespace}`, listNames, wanted)) {
    const shared = sharedEnds(name, wanted);
    const score = shared / (name.length + wanted.length);
    if (2 * shared >= Math.min(name.length, wanted.length) && score > bestScore) [nearest, bestScore] = [name, score];
  }
  return nearest;
}

/** Returns a value of a pod's label that the selector seems to misspell, and with which it would select that pod. */
function findIntendedValue(
  context: CheckContext,
  namespace: string,
  selector: LabelValues,
  key: string,
): string | undefined {
  const { informers } = context;
  const listValues = (): string[] =>
    selectPods(informers, namespace).flatMap(({ metadata }) => {
      const labels = metadata?.labels ?? {};
      return Object.hasOwn(labels, key) ? [labels[key]] : [];
    });
  return findSimilarNames(context, `labels/${namespace}/${key}`, listValues, selector[key]).find(
    (value) =>
      isMisspelling(selector[key], value) && selectPods(informers, namespace, { ...selector, [key]: value }).length > 0,
  );
}

/**
 * Warns if a Service selects no pod and one value of its selector looks like a typo of a pod's label. Other Services
 * without pods are not reported, because an operator that mockube did not run might create or label their pods.
 */
export const checkServiceSelector: CheckRule<Service> = (context, service) => {
  const selector = selectorOf(service.object);
  if (!selector || selectedPodSpecs(context.informers, service.object).length > 0) return [];

  for (const key of Object.keys(selector)) {
    const intended = findIntendedValue(context, service.ref.namespace ?? "", selector, key);
    if (intended === undefined) continue;
    return [
      {
        severity: "warning",
        code: "MisspeltSelector",
        object: service.ref,
        field: "spec.selector",
        message: say`no pod matches its selector: ${`${key}=${selector[key]}`}`,
        fix: say`use the label of the pods: ${key}=${intended}`,
      },
    ];
  }
  return [];
};

/**
 * Whether `wanted` looks like a typo of `actual`. Values that differ only in digits, such as `db-0` and `db-1`, do not
 * count.
 */
export const isMisspelling = (wanted: string, actual: string): boolean =>
  wanted.replace(/\d+/g, "") !== actual.replace(/\d+/g, "") && correctTypo(actual, [wanted]) !== undefined;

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
  const finding = (cause: Phrase, fix: Phrase): RawFinding[] => [
    {
      severity,
      code: "NoPodDNSNames",
      object: ref,
      field: "spec.serviceName",
      message: say`its pods get no DNS names: ${cause}`,
      fix,
    },
  ];
  if (service)
    return finding(
      say`Service ${name} does not select them`,
      say`set the selector of that Service to the labels of the pods`,
    );

  // Orphaning keeps the claims, whatever their retention policy. A pod gets its subdomain only when it is created.
  const recreate = say`serviceName is immutable, so run ${kubectl("delete", ref, "--cascade=orphan")}, create the StatefulSet again, and delete its pods`;
  const choose =
    candidates.length > 0
      ? say`use one of: ${formatList(candidates)}`
      : say`create a headless Service that selects the pods, and name it here`;
  const rename = say`${choose}; ${recreate}`;
  if (!name) return finding(say`it names no Service`, rename);
  const create = say`create a headless Service named ${name} that selects the pods`;
  return finding(say`Service ${name} does not exist`, candidates.length > 0 ? say`${create}. Or ${rename}` : create);
};
