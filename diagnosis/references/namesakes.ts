/** Finds the workload that a Service without pods is named after, however much their labels differ. */
import { isKind } from "../../api/kinds/conventions.js";
import { matchesLabelSet } from "../../api/kinds/labels.js";
import { formatLabels } from "../../api/kinds/printing.js";
import type { Service } from "../../api/kinds/schema/api/core.v1.js";
import { SERVICES } from "../../client/api.js";
import { type Phrase, say } from "../../client/explanations/phrase.js";
import { indexBySelector } from "../../controllers/runtime/label-index.js";
import { replicasOf } from "../../controllers/statefulset/identity.js";
import { formatObject } from "../findings/finding.js";
import { declaredPorts, selectorOf } from "../objects/services.js";
import type { SearchContext } from "../objects/similar-names.js";
import { type CheckSubject, findWorkload, templateOf } from "../objects/workloads.js";
import { RUNTIME_LABEL } from "./selectors.js";

const isHeadless = ({ spec }: Service): boolean => spec.clusterIP === "None";

/** Whether the Service would work for the workload, and no other Service does that job. */
function lacksService({ informers }: SearchContext, service: Service, workload: CheckSubject): boolean {
  const { metadata: { labels = {} } = {}, spec = { containers: [] } } = templateOf(workload) ?? {};
  const unmatched = Object.entries(selectorOf(service) ?? {}).filter(([key, value]) => labels[key] !== value);
  if (unmatched.every((label) => RUNTIME_LABEL.test(label.join("=")))) return false;
  const declared = declaredPorts(spec).flatMap(({ name, containerPort }) => [name, containerPort]);
  // Without such a port, the workload may be the operator that creates the Service's pods.
  if (!service.spec.ports?.some(({ targetPort }) => declared.includes(targetPort))) return false;
  // `NoPodDNSNames` is a warning about the same selector.
  const { ref, object: set } = workload;
  if (isKind(set, "StatefulSet", ref.kind) && set.spec.serviceName === service.metadata.name && replicasOf(set) > 1)
    return false;
  const servicesNear = indexBySelector(informers.informer(SERVICES), (other) => other.spec?.selector);
  return !servicesNear({ metadata: { namespace: ref.namespace, labels } }).some(
    (other) =>
      selectorOf(other) && matchesLabelSet(other.spec.selector, labels) && isHeadless(other) === isHeadless(service),
  );
}

export function describeNamesake(context: SearchContext, service: Service): Phrase | undefined {
  const { namespace, name: own = "" } = service.metadata;
  const stem = own.replace(/-(svc|service|headless)$/, "");
  const namesake = ["Deployment", "StatefulSet", "DaemonSet", "Pod"]
    .flatMap((kind) => [own, stem, `${stem}-${kind.toLowerCase()}`].map((name) => ({ kind, namespace, name })))
    .flatMap((ref) => findWorkload(context.informers, ref) ?? [])
    .find((workload) => lacksService(context, service, workload));
  if (!namesake) return undefined;
  const labels = formatLabels(templateOf(namesake)?.metadata?.labels);
  return say`it is named after ${formatObject(namesake.ref)}, whose pod labels are ${labels}`;
}
