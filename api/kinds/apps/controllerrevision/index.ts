/**
 * ControllerRevision. Sources: pkg/registry/apps/controllerrevision, pkg/apis/apps/validation
 * ValidateControllerRevisionCreate.
 */

import { isRawObject } from "../../../machinery/exact.js";
import { type FieldError, invalid, PrintedValue, required } from "../../../machinery/field.js";
import { goJson } from "../../../machinery/go-json.js";
import { nameIsDNSSubdomain } from "../../../machinery/names.js";
import { builtInKind } from "../../builtin.js";
import { groupOf, type Kind } from "../../kind.js";
import { AGE_COLUMN, column, objectPrinter } from "../../printing.js";
import type { ControllerRevision } from "../../schema/api/apps.v1.js";
import {
  FIELD_IS_IMMUTABLE,
  validateKubeObjectMeta,
  validateKubeObjectMetaUpdate,
  validateNonnegative,
} from "../../validation/metadata.js";

const validateRevision = (object: ControllerRevision): FieldError[] =>
  validateNonnegative(object.revision ?? 0, "revision");

function validateData(object: ControllerRevision): FieldError[] {
  const { data } = object;
  if (data === undefined || data === null) return [required("data", "data is mandatory")];
  return isRawObject(data) ? [] : [required("data", "data must be a valid JSON object")];
}

function validateDataUnchanged(object: ControllerRevision, old: ControllerRevision): FieldError[] {
  // `data` is arbitrary JSON, so it is compared and printed in serialized form.
  if (goJson(object.data) === goJson(old.data)) return [];
  return [invalid("data", new PrintedValue(goJson(object.data ?? null)), FIELD_IS_IMMUTABLE)];
}

/** Formats the owner as kubectl does, such as `statefulset.apps/web`. */
function controllerName(object: ControllerRevision): string {
  const owner = object.metadata.ownerReferences?.find((ref) => ref.controller);
  if (!owner) return "<none>";
  const group = groupOf(owner.apiVersion);
  const kind = owner.kind.toLowerCase();
  return kind === "" ? owner.name : `${kind}${group ? `.${group}` : ""}/${owner.name}`;
}

export const controllerRevision: Kind<ControllerRevision> = {
  ...builtInKind("apps/v1", "ControllerRevision"),
  namespaced: true,
  validate: (object) => [...validateRevision(object), ...validateData(object)],
  validateUpdate: (object, old) => [
    ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
    ...validateKubeObjectMeta(object.metadata, true, nameIsDNSSubdomain),
    ...validateRevision(object),
    ...validateDataUnchanged(object, old),
  ],
  generation: "none",
  printer: objectPrinter(
    [
      column("Controller", "string", "Controller of the object"),
      column("Revision", "string", "Revision indicates the revision of the state represented by Data."),
      AGE_COLUMN,
    ],
    (object) => [controllerName(object), object.revision ?? 0],
  ),
};
