/** The defaults of a Deployment. Source: pkg/apis/apps/v1 SetDefaults_Deployment. */
import { defaultPodTemplate } from "../../core/pod/defaults.js";
import { emptyStruct } from "../../object.js";
import type { Deployment } from "../../schema/api/apps.v1.js";
import { validateInt64 } from "../../validation/numbers.js";
import { ROLLBACK_TO } from "./validate.js";

export function defaultDeployment(object: Deployment): void {
  object.spec ??= emptyStruct();
  const spec = object.spec;
  spec.replicas ??= 1;
  spec.strategy ??= {};
  const strategy = spec.strategy;
  strategy.type ||= "RollingUpdate";
  if (strategy.type === "RollingUpdate") {
    strategy.rollingUpdate ??= {};
    const rolling = strategy.rollingUpdate;
    rolling.maxUnavailable ??= "25%";
    rolling.maxSurge ??= "25%";
  }
  spec.revisionHistoryLimit ??= 10;
  spec.progressDeadlineSeconds ??= 600;
  spec.template ??= emptyStruct();
  defaultPodTemplate(spec.template);
  normalizeRollbackAnnotation(object);
}

/**
 * Removes the rollback annotation if it is empty, and rewrites a valid integer in canonical form. Upstream does this by
 * converting the annotation to an optional number in its internal type. Source: pkg/apis/apps/v1 conversion.go.
 */
function normalizeRollbackAnnotation({ metadata }: Deployment): void {
  const { [ROLLBACK_TO]: rollback, ...otherAnnotations } = metadata.annotations ?? {};
  if (rollback === undefined) return;
  if (rollback === "") {
    metadata.annotations = otherAnnotations;
    return;
  }
  const isValidInteger = validateInt64(rollback) === undefined;
  if (!isValidInteger) return;
  const revision = BigInt(rollback.replace(/^\+/, ""));
  metadata.annotations = { ...otherAnnotations, [ROLLBACK_TO]: String(revision) };
}
