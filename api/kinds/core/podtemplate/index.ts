/** PodTemplate. Sources: pkg/registry/core/podtemplate, pkg/apis/core/validation ValidatePodTemplate. */
import type { FieldError } from "../../../machinery/field.js";
import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { column, containerCells, formatLabels, objectPrinter } from "../../printing.js";
import type { Release } from "../../releases/types.js";
import type { PodTemplate } from "../../schema/api/core.v1.js";
import { validateKubeObjectMetaUpdate } from "../../validation/metadata.js";
import { defaultPodTemplate } from "../pod/defaults.js";
import { validatePodTemplateSpec } from "../pod/spec.js";
import { podTemplateWarnings } from "../pod/warnings.js";
import { templateEqual, templateValidationOptions } from "./workload.js";

const validate = (object: PodTemplate, release: Release, old?: PodTemplate): FieldError[] =>
  validatePodTemplateSpec(object.template ?? {}, "template", templateValidationOptions(release, old?.template));

export const podTemplate: Kind<PodTemplate> = {
  ...builtInKind("v1", "PodTemplate"),
  namespaced: true,
  defaults(object) {
    object.template ??= {};
    defaultPodTemplate(object.template);
  },
  generation: (object, old) => !templateEqual(object.template, old.template),
  validate: (object, release) => validate(object, release),
  validateUpdate: (object, old, release) => [
    ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
    ...validate(object, release, old),
  ],
  warnings: (object, old) =>
    old && object.metadata.generation === old.metadata.generation
      ? []
      : podTemplateWarnings(object.template, "template"),
  returnDeletedObject: true,
  printer: objectPrinter(
    [
      column("Containers", "string", "Names of each container in the template."),
      column("Images", "string", "Images referenced by each container in the template."),
      column("Pod Labels", "string", "The labels for the pod template."),
    ],
    (object) => [...containerCells(object.template?.spec), formatLabels(object.template?.metadata?.labels)],
  ),
};
