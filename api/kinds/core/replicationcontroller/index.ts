/**
 * ReplicationController. Sources: pkg/registry/core/replicationcontroller, pkg/apis/core/validation
 * ValidateReplicationController.
 */

import { byEntryKey } from "../../../machinery/compare.js";
import { type FieldError, invalid, notFound, required } from "../../../machinery/field.js";
import { nameIsDNSSubdomain } from "../../../machinery/names.js";
import { workloadScale } from "../../apps/scale.js";
import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { selectorFromSet } from "../../labels.js";
import {
  AGE_COLUMN,
  CONTAINERS_COLUMN,
  column,
  containerCells,
  formatLabels,
  IMAGES_COLUMN,
  objectPrinter,
} from "../../printing.js";
import type { Release } from "../../releases/types.js";
import type { ReplicationController } from "../../schema/api/core.v1.js";
import { statusView } from "../../status.js";
import { withErrorDetail } from "../../validation/field-report.js";
import { validateKubeObjectMetaUpdate, validateNonnegative } from "../../validation/metadata.js";
import { validateCounters } from "../../validation/numbers.js";
import { defaultPodTemplate } from "../pod/defaults.js";
import { createSpecChangedHook, internalEqual, STRING_MAP } from "../pod/internal.js";
import { validatePodTemplateSpec } from "../pod/spec.js";
import { podTemplateWarnings } from "../pod/warnings.js";
import {
  templateValidationOptions,
  validateLongRunningTemplate,
  validateReplicaCounters,
  validateTemplateLabels,
  workloadStrategy,
  workloadWarnings,
} from "../podtemplate/workload.js";

const COLUMNS = [
  column(
    "Desired",
    "integer",
    "Replicas is the number of desired replicas. This is a pointer to distinguish between explicit zero and unspecified. Defaults to 1. More info: https://kubernetes.io/docs/concepts/workloads/controllers/replicationcontroller#what-is-a-replicationcontroller",
  ),
  column(
    "Current",
    "integer",
    "Replicas is the most recently observed number of replicas. More info: https://kubernetes.io/docs/concepts/workloads/controllers/replicationcontroller#what-is-a-replicationcontroller",
  ),
  column("Ready", "integer", "The number of ready replicas for this replication controller."),
  AGE_COLUMN,
  CONTAINERS_COLUMN,
  IMAGES_COLUMN,
  column(
    "Selector",
    "string",
    "Selector is a label query over pods that should match the Replicas count. If Selector is empty, it is defaulted to the labels present on the Pod template. Label keys and values that must match in order to be controlled by this replication controller, if empty defaulted to labels on Pod template. More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/labels/#label-selectors",
    true,
  ),
];

const COUNTERS = [
  "replicas",
  "fullyLabeledReplicas",
  "readyReplicas",
  "availableReplicas",
  "observedGeneration",
] as const;

/** Copies the template's labels to the ReplicationController if it has none of its own. */
function defaultLabels({ metadata, spec }: ReplicationController): void {
  const labels: Record<string, string> | undefined = spec.template?.metadata?.labels;
  if (labels && Object.keys(metadata.labels ?? {}).length === 0) metadata.labels = { ...labels };
}

function defaults(object: ReplicationController): void {
  object.spec ??= {};
  const { spec } = object;
  const labels: Record<string, string> | undefined = spec.template?.metadata?.labels;
  if (labels && Object.keys(spec.selector ?? {}).length === 0) spec.selector = { ...labels };
  defaultLabels(object);
  spec.replicas ??= 1;
  if (spec.template) defaultPodTemplate(spec.template);
}

function validate(object: ReplicationController, release: Release, old?: ReplicationController): FieldError[] {
  const spec = object.spec ?? {};
  const selector = selectorFromSet(spec.selector);
  const errors = [
    ...validateNonnegative(spec.minReadySeconds ?? 0, "spec.minReadySeconds"),
    ...(selector.isEmpty ? [required("spec.selector")] : []),
    ...validateNonnegative(spec.replicas ?? 0, "spec.replicas"),
  ];
  if (!spec.template) return [...errors, required("spec.template")];
  return [
    ...errors,
    ...validateTemplateLabels(spec.template, selector, "spec.template"),
    ...validatePodTemplateSpec(spec.template, "spec.template", templateValidationOptions(release, old?.spec?.template)),
    ...validateLongRunningTemplate(spec.template, "ReplicationController", "spec.template"),
  ];
}

const NON_CONVERTIBLE_KEY = /^non-convertible\.kubernetes\.io[^/]*\/([^/]*)$/;

/** Protects the fields that the stored object's annotations mark as lost in conversion. Only selectors are known. */
function validateNonConvertible(object: ReplicationController, old: ReplicationController): FieldError[] {
  const selector = object.spec?.selector;
  const annotations = Object.entries(old.metadata.annotations ?? {}).sort(byEntryKey);
  return annotations.flatMap(([key, value]) => {
    const field = NON_CONVERTIBLE_KEY.exec(key)?.[1];
    if (field === undefined) return [];
    if (!field.includes("selector")) return withErrorDetail(notFound(field, value), "unknown non-convertible field");
    if (internalEqual(STRING_MAP, selector, old.spec?.selector)) return [];
    return invalid("spec.selector", selector, "cannot update non-convertible selector");
  });
}

export const replicationController: Kind<ReplicationController> = {
  ...builtInKind("v1", "ReplicationController"),
  shortNames: ["rc"],
  categories: ["all"],
  namespaced: true,
  storagePath: "controllers",
  defaults,
  // Upstream's declarative rule for the name ignores generateName, so any prefix is accepted.
  validateName: (name, prefix) => (prefix ? [] : nameIsDNSSubdomain(name, false)),
  ...workloadStrategy({ replicas: 0 }),
  generation: createSpecChangedHook("ReplicationControllerSpec"),
  validate: (object, release) => validate(object, release),
  validateUpdate: (object, old, release) => [
    ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
    ...validate(object, release, old),
    ...validateNonConvertible(object, old),
  ],
  // Upstream passes the two templates in the wrong order, so it warns about the old one.
  warnings: (object, old) =>
    workloadWarnings(object, old, () => podTemplateWarnings((old ?? object).spec?.template, "spec.template")),
  defaultPropagation: "orphan",
  selectable: { "status.replicas": (object) => String(object.status?.replicas ?? 0) },
  status: statusView({
    // Reapply the label defaults from the stored template, as upstream does when it reads the object from storage.
    prepareForUpdate: defaultLabels,
    validateUpdate: (object, old) => [
      ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
      ...validateCounters(object.status ?? {}, COUNTERS),
      ...validateReplicaCounters(object.status ?? {}, ["fullyLabeledReplicas", "readyReplicas", "availableReplicas"]),
    ],
  }),
  scale: {
    ...workloadScale,
    getSelector: (object) => selectorFromSet(object.spec?.selector).toString(),
  },
  printer: objectPrinter(COLUMNS, (controller) => [
    controller.spec?.replicas ?? 0,
    controller.status?.replicas ?? 0,
    controller.status?.readyReplicas ?? 0,
    ...containerCells(controller.spec?.template?.spec),
    formatLabels(controller.spec?.selector),
  ]),
};
