/**
 * Validates new and updated StorageClasses, and warns about deprecated topology labels. Source:
 * pkg/apis/storage/validation ValidateStorageClass(Update), pkg/api/storage.
 */

import { byEntryKey } from "../../../machinery/compare.js";
import { duplicate, type FieldError, invalid, notSupported, required, tooLong } from "../../../machinery/field.js";
import { flagDuplicates } from "../../../machinery/lists.js";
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

function validateTopologyTerm(term: TopologySelectorTerm, path: string): FieldError[] {
  const errors: FieldError[] = [];
  const seenKeys = new Set<string>();
  for (const [i, requirement] of (term.matchLabelExpressions ?? []).entries()) {
    const itemPath = `${path}[${i}]`;
    const values = requirement.values ?? [];
    if (values.length === 0) errors.push(required(`${itemPath}.values`));
    const isRepeatedValue = flagDuplicates(values);
    for (const [j, value] of values.entries()) {
      if (isRepeatedValue[j]) errors.push(duplicate(`${itemPath}.values[${j}]`, value));
    }

    errors.push(...validateQualifiedName(requirement.key ?? "", `${itemPath}.key`));
    if (seenKeys.has(requirement.key)) errors.push(duplicate(`${itemPath}.key`, requirement.key));
    seenKeys.add(requirement.key);
  }
  return errors;
}

/** Returns a string that is equal for terms with the same keys and values, in any order. */
function canonicalTerm(term: TopologySelectorTerm): string {
  const valuesByKey = new Map<string, string[]>();
  for (const { key, values } of term.matchLabelExpressions ?? []) valuesByKey.set(key, [...new Set(values)].sort());
  return JSON.stringify([...valuesByKey].sort(byEntryKey));
}

function validateTopologies(terms: readonly TopologySelectorTerm[]): FieldError[] {
  const earlierTerms: string[] = [];
  return terms.flatMap((term, i) => {
    const path = `allowedTopologies[${i}].matchLabelExpressions`;
    const errors = validateTopologyTerm(term, path);

    // Report one error for each equal earlier term.
    const canonical = canonicalTerm(term);
    let duplicateCount = earlierTerms.filter((other) => other === canonical).length;
    // An empty term gets `terms.length` more errors, because upstream's list of earlier terms starts with that many
    // empty entries.
    if (!term.matchLabelExpressions?.length) duplicateCount += terms.length;
    for (let n = 0; n < duplicateCount; n++) errors.push(duplicate(path, ""));
    earlierTerms.push(canonical);
    return errors;
  });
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
