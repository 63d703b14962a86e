/**
 * The defaults of a DaemonSet. Sources: pkg/apis/apps/v1 SetDefaults_DaemonSet, and conversion.go for the template
 * generation annotation.
 */
import { defaultPodTemplate } from "../../core/pod/defaults.js";
import { emptyStruct } from "../../object.js";
import type { DaemonSet } from "../../schema/api/apps.v1.js";
import { defaultTemplateGeneration } from "./strategy.js";

export function defaultDaemonSet(object: DaemonSet): void {
  object.spec ??= emptyStruct();
  const spec = object.spec;
  spec.updateStrategy ??= {};
  const strategy = spec.updateStrategy;
  strategy.type ||= "RollingUpdate";
  if (strategy.type === "RollingUpdate") {
    strategy.rollingUpdate ??= {};
    strategy.rollingUpdate.maxUnavailable ??= 1;
  }
  // These fields are not pointers in upstream's internal type, so missing values become 0.
  if (strategy.rollingUpdate) {
    strategy.rollingUpdate.maxUnavailable ??= 0;
    strategy.rollingUpdate.maxSurge ??= 0;
  }
  spec.revisionHistoryLimit ??= 10;
  spec.template ??= emptyStruct();
  defaultPodTemplate(spec.template);
  defaultTemplateGeneration(object);
}
