/**
 * ReplicaSet. Sources: pkg/registry/apps/replicaset, pkg/apis/apps/validation ValidateReplicaSet, pkg/apis/apps/v1
 * SetDefaults_ReplicaSet.
 */

import type { FieldError } from "../../../machinery/field.js";
import { builtInKind } from "../../builtin.js";
import { defaultPodTemplate } from "../../core/pod/defaults.js";
import { createSpecChangedHook } from "../../core/pod/internal.js";
import { podTemplateWarnings } from "../../core/pod/warnings.js";
import {
  templateValidationOptions,
  validateImmutableSelector,
  validateReplicaCounters,
  validateReplicaTemplate,
  workloadStrategy,
  workloadWarnings,
} from "../../core/podtemplate/workload.js";
import type { Kind } from "../../kind.js";
import type { Release } from "../../releases/types.js";
import type { ReplicaSet } from "../../schema/api/apps.v1.js";
import { statusView } from "../../status.js";
import { validateKubeObjectMetaUpdate, validateNonnegative } from "../../validation/metadata.js";
import { validateCounters } from "../../validation/numbers.js";
import { validateReplicaSelector } from "../deployment/validate.js";
import { workloadScale } from "../scale.js";
import { replicaSetPrinter } from "./printer.js";

function defaults(object: ReplicaSet): void {
  object.spec ??= {};
  object.spec.replicas ??= 1;
  object.spec.template ??= {};
  defaultPodTemplate(object.spec.template);
}

function validate(object: ReplicaSet, release: Release, old?: ReplicaSet): FieldError[] {
  const { spec } = object;
  const [selectorErrors, selector] = validateReplicaSelector(spec.selector, "spec.selector");
  return [
    ...validateNonnegative(spec.replicas ?? 0, "spec.replicas"),
    ...validateNonnegative(spec.minReadySeconds ?? 0, "spec.minReadySeconds"),
    ...selectorErrors,
    ...(selector
      ? validateReplicaTemplate(
          spec.template ?? {},
          selector,
          "spec.template",
          templateValidationOptions(release, old?.spec?.template),
        )
      : []),
  ];
}

export const replicaSet: Kind<ReplicaSet> = {
  ...builtInKind("apps/v1", "ReplicaSet"),
  shortNames: ["rs"],
  categories: ["all"],
  namespaced: true,
  defaults,
  ...workloadStrategy({ replicas: 0 }),
  generation: createSpecChangedHook("ReplicaSetSpec"),
  validate: (object, release) => validate(object, release),
  validateUpdate: (object, old, release) => [
    ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
    ...validate(object, release, old),
    ...validateImmutableSelector(object, old),
  ],
  warnings: (object, old) =>
    workloadWarnings(object, old, () => podTemplateWarnings(object.spec?.template, "spec.template")),
  status: statusView({
    validateUpdate: (object, old) => [
      ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
      ...validateCounters(object.status ?? {}, [
        "replicas",
        "fullyLabeledReplicas",
        "readyReplicas",
        "availableReplicas",
        "observedGeneration",
        "terminatingReplicas",
      ]),
      ...validateReplicaCounters(object.status ?? {}, ["fullyLabeledReplicas", "readyReplicas", "availableReplicas"]),
    ],
  }),
  scale: workloadScale,
  printer: replicaSetPrinter,
};
