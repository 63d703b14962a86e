/** Source: pkg/apis/apps/v1 SetDefaults_DaemonSet, and conversion.go for the annotation. */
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
  // In the internal type both fields are plain values: when the block is there, both are set.
  if (strategy.rollingUpdate) {
    strategy.rollingUpdate.maxUnavailable ??= 0;
    strategy.rollingUpdate.maxSurge ??= 0;
  }
  spec.revisionHistoryLimit ??= 10;
  spec.template ??= emptyStruct();
  defaultPodTemplate(spec.template);
  defaultTemplateGeneration(object);
}
