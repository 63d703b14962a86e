/** Finds Endpoints that were written by hand, but whose Service has a selector. Their controller then overwrites them. */
import { formatLabels } from "../../api/kinds/printing.js";
import type { Service } from "../../api/kinds/schema/api/core.v1.js";
import { ENDPOINTS } from "../../client/api.js";
import { say } from "../../client/explanations/phrase.js";
import type { Informers } from "../../client/index.js";
import type { CheckRule } from "../context.js";
import { formatList, namesOf } from "../findings/finding.js";
import { releaseNameOf } from "../objects/helm-records.js";
import { selectedPods, selectorOf } from "../objects/services.js";

const LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";

/** The controller keeps the annotations with which kubectl and Helm mark what they have applied. */
export function hasReplacedEndpoints(informers: Informers, service: Service): boolean {
  const { namespace = "", name = "" } = service.metadata;
  const endpoints = selectorOf(service) && informers.informer(ENDPOINTS).get(namespace, name);
  if (!endpoints) return false;
  const applied = endpoints.metadata.annotations?.[LAST_APPLIED] ?? "";
  return applied.includes('"addresses":') || releaseNameOf(endpoints) !== undefined;
}

export const checkWrittenEndpoints: CheckRule<Service> = ({ informers }, { ref, object: service }) => {
  if (!hasReplacedEndpoints(informers, service)) return [];
  const selector = selectorOf(service);
  const pods = namesOf(selectedPods(informers, ref.namespace, selector));
  return [
    {
      severity: "warning",
      code: "ReplacedEndpoints",
      field: "spec.selector",
      isMismatch: true,
      message: say`it selects ${formatLabels(selector)}, so Kubernetes has replaced the addresses that were written into its Endpoints`,
      facts: pods.length > 0 ? [say`that selects ${formatList(pods)}`] : [],
    },
  ];
};
