/** The fixes for a StatefulSet whose pods get no DNS names. */
import type { StatefulSet } from "../../client/api.js";
import { kubectlCreate } from "../../client/explanations/commands.js";
import { refOf } from "../../client/explanations/journal.js";
import { advise, type Fix } from "../../client/explanations/phrase.js";
import { formatObject } from "../findings/finding.js";
import { inSteps } from "../findings/fix-steps.js";
import { recreate } from "./spec-change.js";

/** Returns undefined if the set's selector has expressions, which that of a Service cannot have. */
export function createHeadlessService({ metadata, spec }: StatefulSet, name: string): Fix | undefined {
  const { matchLabels: selector, matchExpressions = [] } = spec.selector ?? {};
  if (matchExpressions.length > 0) return undefined;
  const service = {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name, namespace: metadata.namespace },
    spec: { clusterIP: "None", selector },
  };
  return advise`create the headless Service ${name}: ${kubectlCreate(service)}`;
}

/** The field is immutable, and a pod keeps the subdomain with which it was created. */
export function setServiceName(set: StatefulSet, name: string): Fix {
  const ref = refOf("StatefulSet", set);
  return inSteps([
    advise`for names below Service ${name}, set spec.serviceName to ${name} in the manifest of ${formatObject(ref)}`,
    recreate(ref),
  ]);
}
