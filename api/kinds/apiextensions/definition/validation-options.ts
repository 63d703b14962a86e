/**
 * Selects the checks for a CRD. An update skips checks that the stored CRD already fails. Source:
 * apiextensions-apiserver pkg/apis/apiextensions/validation ValidateCustomResourceDefinitionUpdate.
 */

import { knownReviewVersion } from "../../reviews.js";
import type { JSONSchemaProps } from "../../schema/api/apiextensions.v1.js";
import { semanticEqual } from "../../validation/equality.js";
import { toStructural } from "../structural.js";
import { validateCABundle } from "./conversion.js";
import { hasNonAtomicSet, validateMergeKeys } from "./merging.js";
import { MAX_SELECTABLE } from "./paths.js";
import { KNOWN_TYPES, type SchemaStrictness } from "./schema.js";
import { hasUnprunedDefaults } from "./schema-defaults.js";
import { type DefinitionSpec, isSame, schemaOf, schemasOf } from "./spec.js";
import { findUnsupportedField, structuralErrors } from "./structure.js";
import { someSchema } from "./walk.js";

export interface DefinitionValidationOptions extends SchemaStrictness {
  /** Every version needs a schema. */
  readonly schemas: boolean;
  readonly structural: boolean;
  /** Defaults may contain only fields of the schema. */
  readonly prunedDefaults: boolean;
  readonly requireKnownReviewVersion: boolean;
  readonly requireValidCABundle: boolean;
  /** Scope and kind cannot change. */
  readonly requireImmutableNames: boolean;
  /** Versions whose schema has not changed. */
  readonly unchanged: ReadonlySet<string>;
  /** Versions that already have too many selectable fields. "" stands for the top-level list. */
  readonly tooManySelectable: ReadonlySet<string>;
  /** See `RuleOptions.boundedNames`. */
  readonly boundedNames?: boolean;
}

export const CREATE_OPTIONS: DefinitionValidationOptions = {
  types: true,
  atomicSets: true,
  mergeKeys: true,
  schemas: true,
  structural: true,
  prunedDefaults: true,
  requireKnownReviewVersion: true,
  requireValidCABundle: false,
  requireImmutableNames: false,
  unchanged: new Set(),
  tooManySelectable: new Set(),
};

const isStructural = (schema: JSONSchemaProps): boolean =>
  findUnsupportedField(schema) === undefined && structuralErrors(schema, "").length === 0;

export function optionsForUpdate(
  spec: DefinitionSpec,
  old: DefinitionSpec,
  established: boolean,
): DefinitionValidationOptions {
  const schemas = schemasOf(old);
  const someOldSchema = (test: (schema: JSONSchemaProps) => boolean): boolean => someSchema(schemas, test);
  const oldReviewVersions = old.conversion?.webhook?.conversionReviewVersions ?? [];
  const oldCABundle = old.conversion?.webhook?.clientConfig?.caBundle;
  const versionPairs = [
    { name: "", now: spec.shared, before: old.shared },
    ...spec.versions.map((now) => ({
      name: now.name,
      now,
      before: old.versions.find(({ name }) => name === now.name),
    })),
  ];
  const isUnchanged = (name: string): boolean =>
    old.versions.some((version) => version.name === name) && isSame(schemaOf(spec, name), schemaOf(old, name));
  return {
    types: !someOldSchema(({ type }) => Boolean(type) && !KNOWN_TYPES.includes(type as string)),
    atomicSets: !someOldSchema(hasNonAtomicSet),
    mergeKeys: !someOldSchema((schema) => validateMergeKeys(schema, "").length > 0),
    schemas:
      Boolean(old.shared.schema?.openAPIV3Schema) || old.versions.every((version) => version.schema?.openAPIV3Schema),
    structural: schemas.every(isStructural),
    prunedDefaults: !schemas.some((schema) => isStructural(schema) && hasUnprunedDefaults(toStructural(schema))),
    requireKnownReviewVersion: oldReviewVersions.length === 0 || knownReviewVersion(oldReviewVersions) !== undefined,
    requireValidCABundle: established && (!oldCABundle || validateCABundle(oldCABundle) === undefined),
    requireImmutableNames: established,
    unchanged: new Set(spec.versions.map(({ name }) => name).filter(isUnchanged)),
    tooManySelectable: new Set(
      versionPairs
        .filter(
          ({ now, before }) =>
            (before?.selectableFields?.length ?? 0) > MAX_SELECTABLE &&
            semanticEqual(now.selectableFields, before?.selectableFields),
        )
        .map(({ name }) => name),
    ),
  };
}
