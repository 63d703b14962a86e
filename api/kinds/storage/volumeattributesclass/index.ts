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

const validateUpdate = (object: VolumeAttributesClass, old: VolumeAttributesClass): FieldError[] => [
  ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
  ...((object.driverName ?? "") === (old.driverName ?? "")
    ? []
    : [forbidden("driverName", "updates to driverName are forbidden.")]),
  ...(semanticEqual(parametersOf(object), parametersOf(old))
    ? []
    : [forbidden("parameters", "updates to parameters are forbidden.")]),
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
