/** The fixes for a StatefulSet whose pods get no DNS names. */
import type { StatefulSet } from "../../client/api.js";
import { kubectlCreate } from "../../client/explanations/commands.js";
import { refOf } from "../../client/explanations/journal.js";
import { advise, creating, type Fix } from "../../client/explanations/phrase.js";
import { formatObject } from "../findings/finding.js";
import { inSteps } from "../findings/fix-steps.js";
import { recreate } from "./spec-change.js";

/** Returns undefined if the set's selector has expressions, which that of a Service cannot have. */
export function createHeadlessService(set: StatefulSet, name: string): Fix | undefined {
  const { metadata, spec } = set;
  const { matchLabels: selector, matchExpressions = [] } = spec.selector ?? {};
  if (matchExpressions.length > 0) return undefined;
  const service = {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name, namespace: metadata.namespace },
    spec: { clusterIP: "None", selector },
  };
  const line = creating(refOf("Service", service), refOf("StatefulSet", set), kubectlCreate(service));
  return advise`create the headless Service ${name}: ${line}`;
}

/** The field is immutable, and a pod keeps the subdomain with which it was created. */
export function setServiceName(set: StatefulSet, name: string): Fix {
  const ref = refOf("StatefulSet", set);
  return inSteps([
    advise`for names below Service ${name}, set spec.serviceName to ${name} in the manifest of ${formatObject(ref)}`,
    recreate(ref),
  ]);
}
