/**
 * The autoscaling/v1 Scale kind. It is the body of every `/scale` subresource, and is not a resource itself. Source:
 * pkg/printers/internalversion printScale.
 */

import type { FieldError } from "../../../machinery/field.js";
import { nameIsDNSSubdomain } from "../../../machinery/names.js";
import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { AGE_COLUMN, age, column, NAME_COLUMN, printer } from "../../printing.js";
import type { Release } from "../../releases/types.js";
import type { Scale } from "../../schema/api/autoscaling.v1.js";
import { validateKubeObjectMeta, validateManagedFields, validateNonnegative } from "../../validation/metadata.js";

// Unlike the Name column of other kinds, this one has no `format`.
const { format: _, ...NAME } = NAME_COLUMN;

/** Source: pkg/apis/autoscaling/validation ValidateScale. */
export const validateScale = ({ metadata, spec }: Scale, { features }: Release): FieldError[] => [
  ...(features.RelaxedScaleValidation
    ? validateManagedFields(metadata.managedFields, "metadata.managedFields")
    : validateKubeObjectMeta(metadata, true, nameIsDNSSubdomain)),
  ...validateNonnegative(spec?.replicas ?? 0, "spec.replicas"),
];

export const scale: Kind<Scale> = {
  ...builtInKind("autoscaling/v1", "Scale"),
  namespaced: true,
  printer: printer(
    [
      NAME,
      column("Desired", "integer", "replicas is the desired number of instances for the scaled object."),
      column("Available", "integer", "replicas is the actual number of observed instances of the scaled object."),
      AGE_COLUMN,
    ],
    (scale, ctx) => [
      scale.metadata.name ?? "",
      scale.spec?.replicas ?? 0,
      scale.status?.replicas ?? 0,
      age(scale, ctx),
    ],
  ),
};
