/**
 * Source: pkg/apis/apps/v1 SetDefaults_Deployment, and conversion.go for the annotation, which is a number or absent in
 * the internal type.
 */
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
  // Normalize the rollback annotation: remove it if it is empty, and rewrite a valid integer in canonical form.
  const { [ROLLBACK_TO]: rollback, ...annotations } = object.metadata.annotations ?? {};
  if (rollback !== undefined && validateInt64(rollback || "0") === undefined)
    object.metadata.annotations =
      rollback === "" ? annotations : { ...annotations, [ROLLBACK_TO]: String(BigInt(rollback.replace(/^\+/, ""))) };
}
