/** Services that do not select the pods that they are meant for. */

import { isKind } from "../../../api/kinds/conventions.js";
import { selectorFromSet } from "../../../api/kinds/labels.js";
import { correctTypo } from "../../../api/kinds/nearest.js";
import type { DaemonSet, Deployment, StatefulSet } from "../../../api/kinds/schema/api/apps.v1.js";
import type { PodSpec, PodTemplateSpec, Service } from "../../../api/kinds/schema/api/core.v1.js";
import { DAEMON_SETS, DEPLOYMENTS, PODS, type Pod, SERVICES, STATEFUL_SETS } from "../../../client/api.js";
import { type Phrase, say } from "../../../client/component/phrase.js";
import { isPodActive } from "../../../client/helpers/pod-util.js";
import type { Informers } from "../../../client/index.js";
import { listByLabels } from "../../../controllers/runtime/label-index.js";
import type { CheckRule } from "../context.js";
import { formatList, type RawFinding } from "../finding.js";
import { podsOf, templateOf } from "../workloads.js";

type Labels = Readonly<Record<string, string>>;

/** Returns a Service's selector, or undefined if Kubernetes does not manage its endpoints. */
export const selectorOf = ({ spec }: Service): Labels | undefined =>
  spec.type !== "ExternalName" && Object.keys(spec.selector ?? {}).length > 0 ? spec.selector : undefined;

/** Finds the active pods with these labels, falling back to the pod templates of workloads. */
function selectPods(informers: Informers, namespace = "", labels: Labels = {}): PodTemplateSpec[] {
  const selector = selectorFromSet(labels);
  const matches = ({ metadata }: PodTemplateSpec): boolean => selector.matches(metadata?.labels);
  const pods = listByLabels(informers.informer<Pod>(PODS), namespace, labels, matches).filter(isPodActive);
  if (pods.length > 0) return pods;
  return [DEPLOYMENTS, STATEFUL_SETS, DAEMON_SETS]
    .flatMap((resource) => informers.informer<Deployment | StatefulSet | DaemonSet>(resource).list(namespace))
    .map(({ spec }) => spec.template)
    .filter(matches);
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
export function nearestService(informers: Informers, namespace: string, wanted: string): string | undefined {
  let nearest: string | undefined;
  let bestScore = 0;
  for (const {
    metadata: { name = "" },
  } of informers.informer(SERVICES).list(namespace)) {
    const shared = sharedEnds(name, wanted);
    const score = shared / (name.length + wanted.length);
    if (2 * shared >= Math.min(name.length, wanted.length) && score > bestScore) [nearest, bestScore] = [name, score];
  }
  return nearest;
}

/**
 * Returns the selector's key if it is the only one that does not match, and its value looks like a typo of the label.
 */
function findMisspeltKey(selector: Labels, labels: Labels): string | undefined {
  const [key, ...otherMismatches] = Object.keys(selector).filter((name) => labels[name] !== selector[name]);
  if (otherMismatches.length > 0 || !Object.hasOwn(labels, key)) return undefined;
  return isMisspelling(selector[key], labels[key]) ? key : undefined;
}

/**
 * Warns if a Service selects no pod and one value of its selector looks like a typo of a pod's label. Other Services
 * without pods are not reported, because an operator that mockube did not run might create or label their pods.
 */
export const checkServiceSelector: CheckRule<Service> = ({ informers }, service) => {
  const selector = selectorOf(service.object);
  if (!selector || selectedPodSpecs(informers, service.object).length > 0) return [];

  const allPods = selectPods(informers, service.ref.namespace);
  for (const { metadata } of allPods) {
    const { labels = {} } = metadata ?? {};
    const key = findMisspeltKey(selector, labels);
    if (key === undefined) continue;
    return [
      {
        severity: "warning",
        code: "MisspeltSelector",
        object: service.ref,
        field: "spec.selector",
        message: say`no pod matches its selector: ${`${key}=${selector[key]}`}`,
        fix: say`use the label of the pods: ${key}=${labels[key]}`,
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
    return labels !== undefined && pods.some((pod) => selectorFromSet(labels).matches(pod?.metadata?.labels));
  };
  const warning = (cause: Phrase, fix: Phrase): RawFinding[] => [
    {
      severity: "warning",
      code: "NoPodDNSNames",
      object: ref,
      field: "spec.serviceName",
      message: say`its pods get no DNS names: ${cause}`,
      fix,
    },
  ];

  const services = informers.informer(SERVICES);
  const service = services.get(ref.namespace ?? "", name);
  if (service) {
    // A Service without a selector is deliberate: a program manages its endpoints.
    const hasManualEndpoints = service.spec.type !== "ExternalName" && !selectorOf(service);
    if (hasManualEndpoints || selectsPods(service)) return [];
    return warning(
      say`Service ${name} does not select them`,
      say`set the selector of that Service to the labels of the pods`,
    );
  }

  const candidates = services
    .list(ref.namespace)
    .filter((candidate) => candidate.spec.clusterIP === "None" && selectsPods(candidate))
    .map(({ metadata }) => metadata.name ?? "");
  return warning(
    name ? say`Service ${name} does not exist` : say`it names no Service`,
    candidates.length > 0
      ? say`use one of: ${formatList(candidates)}`
      : say`create a headless Service that selects the pods, and name it here`,
  );
};
