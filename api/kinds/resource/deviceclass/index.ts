/** DeviceClass. Sources: pkg/registry/resource/deviceclass, pkg/apis/resource/validation. */

import { type FieldError, invalid } from "../../../machinery/field.js";
import { isLongName, type NameRule } from "../../../machinery/names.js";
import { builtInKind } from "../../builtin.js";
import { isExtendedResource } from "../../core/pod/resources.js";
import type { Kind } from "../../kind.js";
import { AGE_COLUMN, objectPrinter } from "../../printing.js";
import type { DeviceClass, DeviceClassSpec } from "../../schema/api/resource.v1.js";
import { semanticEqual } from "../../validation/equality.js";
import { validateKubeObjectMeta, validateKubeObjectMetaUpdate } from "../../validation/metadata.js";
import { MAX_CONFIGURATIONS } from "../claim-spec.js";
import { validateList } from "../lists.js";
import { validateConfiguration, validateSelectors } from "../selectors.js";

/** Only the final name is validated, not the generateName. */
const validateClassName: NameRule = (name, prefix) => (prefix ? [] : isLongName(name));

function validateSpec(spec: Partial<DeviceClassSpec>, old: Partial<DeviceClassSpec> | undefined): FieldError[] {
  const isConfigUnchanged = old !== undefined && semanticEqual(spec.config, old.config);
  const errors = [
    ...validateSelectors(spec.selectors, "spec.selectors"),
    ...validateList(spec.config, "spec.config", { max: MAX_CONFIGURATIONS }, (config, path) =>
      validateConfiguration(config, path, isConfigUnchanged),
    ),
  ];
  const name = spec.extendedResourceName;
  if (typeof name === "string" && !isExtendedResource(name))
    errors.push(invalid("spec.extendedResourceName", name, "must be a valid extended resource name"));
  return errors;
}

const validate = (object: DeviceClass, old?: DeviceClass): FieldError[] =>
  validateSpec(object.spec ?? {}, old && (old.spec ?? {}));

export const deviceClass: Kind<DeviceClass> = {
  ...builtInKind("resource.k8s.io/v1", "DeviceClass"),
  namespaced: false,
  generation: (object, old) => !semanticEqual(object.spec, old.spec),
  validateName: validateClassName,
  validate: (object) => validate(object),
  validateUpdate: (object, old) => [
    ...validateKubeObjectMeta(object.metadata, false, validateClassName),
    ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
    ...validate(object, old),
  ],
  returnDeletedObject: true,
  printer: objectPrinter([AGE_COLUMN], () => []),
};
