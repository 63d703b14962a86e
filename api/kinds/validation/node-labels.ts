import { isValidLabelValue } from "../../machinery/names.js";
import { BETA_REGION_LABEL, BETA_ZONE_LABEL, REGION_LABEL, ZONE_LABEL } from "../core/node/labels.js";
import type { NodeSelectorTerm } from "../schema/api/core.v1.js";

/** Deprecated node labels. Source: pkg/api/node/util.go. */
const DEPRECATED: Readonly<Record<string, string>> = {
  "beta.kubernetes.io/arch": 'deprecated since v1.14; use "kubernetes.io/arch" instead',
  "beta.kubernetes.io/os": 'deprecated since v1.14; use "kubernetes.io/os" instead',
  [BETA_REGION_LABEL]: 'deprecated since v1.17; use "topology.kubernetes.io/region" instead',
  [BETA_ZONE_LABEL]: 'deprecated since v1.17; use "topology.kubernetes.io/zone" instead',
  "beta.kubernetes.io/instance-type": 'deprecated since v1.17; use "node.kubernetes.io/instance-type" instead',
  "app.kubernetes.io/created-by": "deprecated since v1.9",
  "scheduler.alpha.kubernetes.io/preferAvoidPods": "deprecated since v1.22; use Taints and Tolerations instead",
  "node-role.kubernetes.io/master": 'use "node-role.kubernetes.io/control-plane" instead',
};

/** Returns the warning for a label key, or undefined if there is none. */
export const deprecatedNodeLabel = (key: string): string | undefined =>
  Object.hasOwn(DEPRECATED, key) ? DEPRECATED[key] : undefined;

/** Maps beta labels to their GA replacements. Source: pkg/apis/core/validation betaToGALabel. */
export const BETA_TO_GA: Readonly<Record<string, string>> = {
  [BETA_ZONE_LABEL]: ZONE_LABEL,
  [BETA_REGION_LABEL]: REGION_LABEL,
  "beta.kubernetes.io/os": "kubernetes.io/os",
  "beta.kubernetes.io/arch": "kubernetes.io/arch",
  "beta.kubernetes.io/instance-type": "node.kubernetes.io/instance-type",
};

const invalidValueWarnings = (values: readonly string[], path: string): string[] =>
  values.flatMap((value, i) => isValidLabelValue(value).map((error) => `${path}[${i}]: ${value} is invalid, ${error}`));

/**
 * Returns the warnings for a node selector term. `checkValues` also warns about invalid label values, for fields whose
 * validation accepts them. Source: GetWarningsForNodeSelectorTerm.
 */
export const warningsForNodeSelectorTerm = (
  term: NodeSelectorTerm | undefined,
  path: string,
  checkValues = false,
): string[] =>
  (term?.matchExpressions ?? []).flatMap(({ key, values = [] }, i) => {
    const itemPath = `${path}.matchExpressions[${i}]`;
    const text = deprecatedNodeLabel(key);
    return [
      ...(text ? [`${itemPath}.key: ${key} is ${text}`] : []),
      ...(checkValues ? invalidValueWarnings(values, `${itemPath}.values`) : []),
    ];
  });
