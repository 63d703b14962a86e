/**
 * HorizontalPodAutoscaler in both of its versions; v2 is stored. Sources:
 * pkg/registry/autoscaling/horizontalpodautoscaler, pkg/kubeapiserver/default_storage_factory_builder.go (no override:
 * the preferred version is stored).
 */

import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import type { HorizontalPodAutoscaler } from "../../schema/api/autoscaling.v2.js";
import { servedVersion } from "../../served-version.js";
import { emptyStatus, keepStatus, statusView } from "../../status.js";
import { fromV1, ROUND_TRIP_ANNOTATIONS, toV1 } from "./convert.js";
import { defaultV1, defaultV2 } from "./defaults.js";
import { autoscalerPrinter } from "./printer.js";
import { validateAutoscaler, validateAutoscalerStatusUpdate, validateAutoscalerUpdate } from "./validate.js";

export const horizontalPodAutoscaler: Kind<HorizontalPodAutoscaler> = {
  ...builtInKind("autoscaling/v2", "HorizontalPodAutoscaler"),
  shortNames: ["hpa"],
  categories: ["all"],
  namespaced: true,
  defaults: defaultV2,
  prepareForCreate: emptyStatus,
  // Set explicitly, because the default hook would miss the parts of a v1 status that are in annotations.
  prepareForUpdate: keepStatus,
  validate: validateAutoscaler,
  validateUpdate: validateAutoscalerUpdate,
  status: statusView({ validateUpdate: validateAutoscalerStatusUpdate }),
  printer: autoscalerPrinter,
};

export const horizontalPodAutoscalerV1: Kind = servedVersion(
  {
    ...builtInKind("autoscaling/v1", "HorizontalPodAutoscaler"),
    defaults: defaultV1,
    hiddenAnnotations: ROUND_TRIP_ANNOTATIONS,
  },
  { kind: horizontalPodAutoscaler, toStored: fromV1, fromStored: toV1 },
);
