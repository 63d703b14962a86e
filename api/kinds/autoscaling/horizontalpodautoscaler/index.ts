/**
 * HorizontalPodAutoscaler in both of its versions; v2 is stored. Sources:
 * pkg/registry/autoscaling/horizontalpodautoscaler, pkg/kubeapiserver/default_storage_factory_builder.go (no override:
 * the preferred version is stored).
 */

import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { withoutUnknownFields } from "../../releases/rules.js";
import type { HorizontalPodAutoscaler } from "../../schema/api/autoscaling.v2.js";
import { deriveServedKind } from "../../served-version.js";
import { clearStatus, keepStatus, statusView } from "../../status.js";
import { isUnchanged } from "../../validation/declarative/values.js";
import { fromV1, ROUND_TRIP_ANNOTATIONS, toV1 } from "./convert.js";
import { defaultV1, defaultV2 } from "./defaults.js";
import { autoscalerPrinter } from "./printer.js";
import { validateAutoscaler, validateAutoscalerStatusUpdate, validateAutoscalerUpdate } from "./validate.js";

const SPEC_FIELD = { type: { k: "struct", name: "io.k8s.api.autoscaling.v2.HorizontalPodAutoscalerSpec" } } as const;

export const horizontalPodAutoscaler: Kind<HorizontalPodAutoscaler> = {
  ...builtInKind("autoscaling/v2", "HorizontalPodAutoscaler"),
  shortNames: ["hpa"],
  categories: ["all"],
  namespaced: true,
  defaults: defaultV2,
  prepareForCreate(object, { release }) {
    clearStatus(object);
    if (release.features.HPAGeneration) object.metadata.generation = 1;
  },
  prepareForUpdate(object, old, { release }) {
    keepStatus(object, old);
    if (release.features.HPAGeneration && !isUnchanged(SPEC_FIELD, object.spec, old.spec))
      object.metadata.generation = (old.metadata.generation ?? 0) + 1;
  },
  validate: validateAutoscaler,
  validateUpdate: validateAutoscalerUpdate,
  status: statusView({
    prepareForUpdate(object, _old, { release }) {
      // Conversion from v1 annotations can produce status fields that this Kubernetes version lacks. Drop them.
      object.status = withoutUnknownFields(release, horizontalPodAutoscaler.schema, object).status;
    },
    validateUpdate: validateAutoscalerStatusUpdate,
  }),
  printer: autoscalerPrinter,
};

export const horizontalPodAutoscalerV1: Kind = deriveServedKind(
  {
    ...builtInKind("autoscaling/v1", "HorizontalPodAutoscaler"),
    defaults: defaultV1,
    hiddenAnnotations: ROUND_TRIP_ANNOTATIONS,
  },
  { kind: horizontalPodAutoscaler, toStored: fromV1, fromStored: toV1 },
);
