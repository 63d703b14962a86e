/**
 * VolumeAttributesClass of storage.k8s.io/v1. Sources: pkg/registry/storage/volumeattributesclass, pkg/apis/storage.
 */
import { type FieldError, forbidden, required } from "../../../machinery/field.js";
import { nameIsDNSSubdomain } from "../../../machinery/names.js";
import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { AGE_COLUMN, column, objectPrinter } from "../../printing.js";
import type { VolumeAttributesClass } from "../../schema/api/storage.v1.js";
import { semanticEqual } from "../../validation/equality.js";
import { validateKubeObjectMeta, validateKubeObjectMetaUpdate } from "../../validation/metadata.js";
import { validateParameters, validateProvisioner } from "../storageclass/validate.js";

const parametersOf = (object: VolumeAttributesClass): Record<string, string> => object.parameters ?? {};

const validate = (object: VolumeAttributesClass): FieldError[] => [
  ...validateProvisioner(object.driverName ?? "", "driverName"),
  ...validateParameters(parametersOf(object)),
  ...(Object.keys(parametersOf(object)).length === 0
    ? [required("parameters", "must contain at least one key/value pair")]
    : []),
];

function validateImmutableFields(object: VolumeAttributesClass, old: VolumeAttributesClass): FieldError[] {
  const errors: FieldError[] = [];
  if ((object.driverName ?? "") !== (old.driverName ?? ""))
    errors.push(forbidden("driverName", "updates to driverName are forbidden."));
  if (!semanticEqual(parametersOf(object), parametersOf(old)))
    errors.push(forbidden("parameters", "updates to parameters are forbidden."));
  return errors;
}

const validateUpdate = (object: VolumeAttributesClass, old: VolumeAttributesClass): FieldError[] => [
  ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
  ...validateImmutableFields(object, old),
  ...validateKubeObjectMeta(object.metadata, false, nameIsDNSSubdomain),
  ...validate(object),
];

export const volumeAttributesClass: Kind<VolumeAttributesClass> = {
  ...builtInKind("storage.k8s.io/v1", "VolumeAttributesClass"),
  shortNames: ["vac"],
  namespaced: false,
  validate,
  validateUpdate,
  returnDeletedObject: true,
  printer: objectPrinter(
    [column("DriverName", "string", "Name of the CSI driver This field is immutable."), AGE_COLUMN],
    (volumeAttributesClass) => [volumeAttributesClass.driverName ?? ""],
  ),
};
