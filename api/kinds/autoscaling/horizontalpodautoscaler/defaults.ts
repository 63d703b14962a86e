/** Sources: pkg/apis/autoscaling/v1/defaults.go, v2/defaults.go. */

import { emptyStruct } from "../../object.js";
import type { HorizontalPodAutoscaler, HPAScalingRules } from "../../schema/api/autoscaling.v2.js";
import { type AutoscalerV1, cpuUtilizationMetrics, dropRoundTripAnnotations, fromV1, toV1 } from "./convert.js";

const PERIOD_SECONDS = 15;
const defaultScaleUp = (): Partial<HPAScalingRules> => ({
  stabilizationWindowSeconds: 0,
  selectPolicy: "Max",
  policies: [
    { type: "Pods", value: 4, periodSeconds: PERIOD_SECONDS },
    { type: "Percent", value: 100, periodSeconds: PERIOD_SECONDS },
  ],
});
/** The scale-down rules have no default stabilization window, because that default is an option of the controller. */
const defaultScaleDown = (): Partial<HPAScalingRules> => ({
  selectPolicy: "Max",
  policies: [{ type: "Percent", value: 100, periodSeconds: PERIOD_SECONDS }],
});

function withDefaultRules(
  specified: Partial<HPAScalingRules> | null | undefined,
  defaults: Partial<HPAScalingRules>,
): Partial<HPAScalingRules> {
  const result = { ...defaults };
  for (const [field, value] of Object.entries(specified ?? {}))
    if (value !== undefined && value !== null) (result as Record<string, unknown>)[field] = value;
  return result;
}

/** Applies the defaults of a v2 autoscaler. The scaling rules get defaults only if `spec.behavior` is set. */
export function defaultV2(object: HorizontalPodAutoscaler): void {
  object.metadata = dropRoundTripAnnotations(object.metadata);
  object.spec ??= emptyStruct();
  const { spec } = object;
  spec.minReplicas ??= 1;
  if (!spec.metrics?.length) spec.metrics = cpuUtilizationMetrics();
  if (spec.behavior)
    spec.behavior = {
      scaleUp: withDefaultRules(spec.behavior.scaleUp, defaultScaleUp()),
      scaleDown: withDefaultRules(spec.behavior.scaleDown, defaultScaleDown()),
    };
}

/** Defaults a v1 autoscaler. A round trip through v2 adds the default metric and rewrites the annotations. */
export function defaultV1(object: AutoscalerV1): void {
  object.spec ??= emptyStruct();
  object.spec.minReplicas ??= 1;
  const { metadata, spec, status } = toV1(fromV1(object));
  Object.assign(object, { metadata, spec, status });
}
