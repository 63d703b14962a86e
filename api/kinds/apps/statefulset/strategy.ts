/** Source: pkg/registry/apps/statefulset strategy.go. */

import { claimSpecWarnings, podTemplateWarnings } from "../../core/pod/warnings.js";
import type { StatefulSet } from "../../schema/api/apps.v1.js";

export function prepareForCreate(object: StatefulSet): void {
  object.metadata.generation = 1;
  object.status = { replicas: 0, availableReplicas: 0 };
}

/** Returns the warnings for a create, or for an update if `old` is given. */
export function warnings(object: StatefulSet, old?: StatefulSet): string[] {
  const isSpecUnchanged = old && object.metadata.generation === old.metadata.generation;
  const result = isSpecUnchanged ? [] : podTemplateWarnings(object.spec?.template, "spec.template");

  // Claim templates are checked even if the spec is unchanged. As upstream, their path ends in `.Spec` on an update.
  const pathSuffix = old ? ".Spec" : "";
  for (const [i, claim] of (object.spec?.volumeClaimTemplates ?? []).entries())
    result.push(...claimSpecWarnings(claim.spec, `spec.volumeClaimTemplates[${i}]${pathSuffix}`));

  if ((object.spec?.revisionHistoryLimit ?? 0) < 0)
    result.push(
      "spec.revisionHistoryLimit: a negative value retains all historical revisions; a value >= 0 is recommended",
    );
  return result;
}
