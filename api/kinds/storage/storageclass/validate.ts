/**
 * Validates new and updated StorageClasses, and warns about deprecated topology labels. Source:
 * pkg/apis/storage/validation ValidateStorageClass(Update), pkg/api/storage.
 */
import { duplicate, type FieldError, invalid, notSupported, required, tooLong } from "../../../machinery/field.js";
import { repeats } from "../../../machinery/lists.js";
import { byteLength, nameIsDNSSubdomain } from "../../../machinery/names.js";
import { internalEqual, STRING_MAP } from "../../core/pod/internal.js";
import type { TopologySelectorTerm } from "../../schema/api/core.v1.js";
import type { StorageClass } from "../../schema/api/storage.v1.js";
import { validateQualifiedName } from "../../validation/core.js";
import { sortedMap } from "../../validation/equality.js";
import {
  FIELD_IS_IMMUTABLE,
  validateImmutableField,
  validateImmutableType,
  validateKubeObjectMeta,
  validateKubeObjectMetaUpdate,
  validateLabelName,
} from "../../validation/metadata.js";
import { deprecatedNodeLabel } from "../../validation/node-labels.js";

const MAX_PARAMETERS = 512;
const MAX_PARAMETER_BYTES = 256 * 1024;
const RECLAIM_POLICIES = ["Delete", "Retain"];
const BINDING_MODES = ["Immediate", "WaitForFirstConsumer"];

export function validateParameters(parameters: Record<string, string>): FieldError[] {
  const entries = Object.entries(parameters);
  if (entries.length > MAX_PARAMETERS) return [tooLong("parameters", MAX_PARAMETERS)];
  const errors = entries.filter(([key]) => key === "").map(() => invalid("parameters", "", "field can not be empty."));
  const size = entries.reduce((sum, [key, value]) => sum + byteLength(key) + byteLength(value), 0);
  return size > MAX_PARAMETER_BYTES ? [...errors, tooLong("parameters", MAX_PARAMETER_BYTES)] : errors;
}

function validateTopologies(terms: readonly TopologySelectorTerm[]): FieldError[] {
  const errors: FieldError[] = [];
  const seenTermKeys: string[] = [];
  for (const [i, term] of terms.entries()) {
    const path = `allowedTopologies[${i}].matchLabelExpressions`;
    const valuesByKey = new Map<string, string[]>();
    for (const [j, requirement] of (term.matchLabelExpressions ?? []).entries()) {
      const values = requirement.values ?? [];
      if (values.length === 0) errors.push(required(`${path}[${j}].values`));
      const isRepeatedValue = repeats(values);
      for (const [k, value] of values.entries())
        if (isRepeatedValue[k]) errors.push(duplicate(`${path}[${j}].values[${k}]`, value));
      errors.push(...validateLabelName(requirement.key ?? "", `${path}[${j}].key`));
      if (valuesByKey.has(requirement.key)) errors.push(duplicate(`${path}[${j}].key`, requirement.key));
      valuesByKey.set(requirement.key, [...new Set(values)].sort());
    }
    // Report one error for each earlier term with the same keys and values, in any order. An empty term gets
    // `terms.length` more errors, because upstream's list of earlier terms starts with that many empty entries.
    const termKey = JSON.stringify([...valuesByKey].sort(([a], [b]) => (a < b ? -1 : 1)));
    const duplicateCount =
      seenTermKeys.filter((other) => other === termKey).length + (valuesByKey.size === 0 ? terms.length : 0);
    for (let n = 0; n < duplicateCount; n++) errors.push(duplicate(path, ""));
    seenTermKeys.push(termKey);
  }
  return errors;
}

/** Validates a provisioner name, which is a case-insensitive qualified name. */
export const validateProvisioner = (name: string, field: string): FieldError[] =>
  name ? validateQualifiedName(name.toLowerCase(), field) : [required(field)];

export function validateStorageClass(object: StorageClass): FieldError[] {
  const errors = [
    ...validateProvisioner(object.provisioner ?? "", "provisioner"),
    ...validateParameters(object.parameters ?? {}),
  ];
  if (object.reclaimPolicy && !RECLAIM_POLICIES.includes(object.reclaimPolicy))
    errors.push(notSupported("reclaimPolicy", object.reclaimPolicy, RECLAIM_POLICIES));
  const mode = object.volumeBindingMode ?? null;
  if (mode === null) errors.push(required("volumeBindingMode"));
  else if (!BINDING_MODES.includes(mode)) errors.push(notSupported("volumeBindingMode", mode, BINDING_MODES));
  return [...errors, ...validateTopologies(object.allowedTopologies ?? [])];
}

export function validateStorageClassUpdate(object: StorageClass, old: StorageClass): FieldError[] {
  return [
    ...validateKubeObjectMeta(object.metadata, false, nameIsDNSSubdomain),
    ...validateStorageClass(object),
    ...validateKubeObjectMetaUpdate(object.metadata, old.metadata),
    ...(internalEqual(STRING_MAP, object.parameters, old.parameters)
      ? []
      : [invalid("parameters", sortedMap(object.parameters), FIELD_IS_IMMUTABLE)]),
    ...validateImmutableField(object.provisioner ?? "", old.provisioner ?? "", "provisioner"),
    ...validateImmutableType(object.reclaimPolicy, old.reclaimPolicy, "reclaimPolicy"),
    ...validateImmutableType(object.volumeBindingMode, old.volumeBindingMode, "volumeBindingMode"),
  ];
}

export function storageClassWarnings(object: StorageClass): string[] {
  const terms: TopologySelectorTerm[] = object.allowedTopologies ?? [];
  return terms.flatMap((term, i) =>
    (term.matchLabelExpressions ?? []).flatMap((requirement, j) => {
      const text = deprecatedNodeLabel(requirement.key);
      return text ? [`allowedTopologies[${i}].matchLabelExpressions[${j}].key: ${text}`] : [];
    }),
  );
}
