/** ResourceClaimTemplate. Sources: pkg/registry/resource/resourceclaimtemplate, pkg/apis/resource/validation. */

import { type FieldError, invalid } from "../../../machinery/field.js";
import { nameIsDNSSubdomain } from "../../../machinery/names.js";
import { builtInKind } from "../../builtin.js";
import { internalEqual, showInternal } from "../../core/pod/internal.js";
import type { Kind } from "../../kind.js";
import { AGE_COLUMN, objectPrinter } from "../../printing.js";
import type { ResourceClaimTemplate } from "../../schema/api/resource.v1.js";
import {
  FIELD_IS_IMMUTABLE,
  validateKubeObjectMeta,
  validateKubeObjectMetaUpdate,
  validateTemplateObjectMeta,
} from "../../validation/metadata.js";
import { defaultClaimSpec, validateClaimSpec } from "../claim-spec.js";

const SPEC_TYPE = "ResourceClaimTemplateSpec";

const validate = (object: ResourceClaimTemplate): FieldError[] => [
  ...validateTemplateObjectMeta(object.spec?.metadata, "spec.metadata"),
  ...validateClaimSpec(object.spec?.spec, "spec.spec"),
];

export const resourceClaimTemplate: Kind<ResourceClaimTemplate> = {
  ...builtInKind("resource.k8s.io/v1", "ResourceClaimTemplate"),
  namespaced: true,
  defaults: (object) => defaultClaimSpec(object.spec?.spec),
  validate,
  validateUpdate: (object, old, release) => [
    ...validateKubeObjectMeta(object.metadata, true, nameIsDNSSubdomain),
    ...validate(object),
    ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
    ...(internalEqual(SPEC_TYPE, object.spec, old.spec)
      ? []
      : [invalid("spec", showInternal(SPEC_TYPE, object.spec ?? {}, release), FIELD_IS_IMMUTABLE)]),
  ],
  returnDeletedObject: true,
  printer: objectPrinter([AGE_COLUMN], () => []),
};
