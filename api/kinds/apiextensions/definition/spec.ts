/**
 * A CRD's spec in upstream's internal form: fields that are equal in all versions move to the top level, and errors use
 * that path. Source: apiextensions-apiserver pkg/apis/apiextensions/v1/conversion.go.
 */

import { isObject } from "../../go-fmt.js";
import type {
  CustomResourceColumnDefinition,
  CustomResourceDefinitionSpec,
  CustomResourceDefinitionVersion,
  CustomResourceSubresources,
  CustomResourceValidation,
  JSONSchemaProps,
  SelectableField,
} from "../../schema/api/apiextensions.v1.js";
import { reflectEqual, semanticEqual } from "../../validation/equality.js";

/** Schema fields that hold maps. When they are compared, an empty map equals a missing one. */
const MAP_FIELDS = new Set(["properties", "patternProperties", "definitions", "dependencies"]);
/** Schema fields that hold arbitrary JSON, which is compared exactly. */
const JSON_VALUE_FIELDS = new Set(["default", "example"]);

/** Compares parts of a spec semantically. `isMap` is true if the keys are user-defined rather than struct fields. */
export function specPartsEqual(a: unknown, b: unknown, isMap = false): boolean {
  if (Array.isArray(a) && Array.isArray(b))
    return a.length === b.length && a.every((item, i) => specPartsEqual(item, b[i]));
  if (!isObject(a) || !isObject(b)) return semanticEqual(a, b);

  const isSameAt = (key: string): boolean => {
    if (isMap) return specPartsEqual(a[key], b[key]);
    if (JSON_VALUE_FIELDS.has(key)) return reflectEqual(a[key], b[key]);
    const holdsMap = MAP_FIELDS.has(key);
    return holdsMap ? specPartsEqual(a[key] ?? {}, b[key] ?? {}, holdsMap) : specPartsEqual(a[key], b[key]);
  };
  for (const key in a) if (!isSameAt(key)) return false;
  for (const key in b) if (!(key in a) && !isSameAt(key)) return false;
  return true;
}

/** Fields that are set either at the top level or per version. */
export interface PerVersionFields {
  readonly schema?: CustomResourceValidation;
  readonly subresources?: CustomResourceSubresources;
  readonly additionalPrinterColumns?: readonly CustomResourceColumnDefinition[];
  readonly selectableFields?: readonly SelectableField[];
}

const PER_VERSION = ["schema", "subresources", "additionalPrinterColumns", "selectableFields"] as const;

export type DefinitionVersion = Omit<CustomResourceDefinitionVersion, keyof PerVersionFields> & PerVersionFields;

export interface DefinitionSpec extends Pick<CustomResourceDefinitionSpec, "group" | "names" | "scope" | "conversion"> {
  readonly preserveUnknownFields: boolean;
  /** The fields that are equal in all versions. */
  readonly shared: PerVersionFields;
  readonly versions: readonly DefinitionVersion[];
  /** Whether `spec.versions` is present. Error messages distinguish a missing list from an empty one. */
  readonly hasVersions: boolean;
}

/** Returns the names of the per-version fields that are equal in all versions. */
function findSharedFields([first, ...otherVersions]: readonly CustomResourceDefinitionVersion[]): readonly string[] {
  if (!first) return [];
  return PER_VERSION.filter((field) => otherVersions.every((version) => specPartsEqual(version[field], first[field])));
}

export function normalizeSpec(spec: Partial<CustomResourceDefinitionSpec> | undefined): DefinitionSpec {
  const { group = "", names, scope = "", conversion, preserveUnknownFields = false } = spec ?? {};
  const versions = spec?.versions ?? [];
  const sharedFields = findSharedFields(versions);
  const onlyShared = (version: PerVersionFields): PerVersionFields =>
    Object.fromEntries(Object.entries(version).filter(([key]) => sharedFields.includes(key)));
  const withoutShared = (version: CustomResourceDefinitionVersion): DefinitionVersion =>
    Object.fromEntries(
      Object.entries(version).filter(([key]) => !sharedFields.includes(key)),
    ) as unknown as DefinitionVersion;

  return {
    group,
    names: names ?? { plural: "", kind: "" },
    scope,
    ...(conversion ? { conversion } : {}),
    preserveUnknownFields,
    shared: versions[0] ? onlyShared(versions[0]) : {},
    versions: versions.map(withoutShared),
    hasVersions: Boolean(spec?.versions),
  };
}

/** Returns a CRD's top-level and per-version schemas. */
export const schemasOf = ({ shared, versions }: DefinitionSpec): JSONSchemaProps[] =>
  [shared, ...versions].flatMap(({ schema }) => (schema?.openAPIV3Schema ? [schema.openAPIV3Schema] : []));

/** Returns the schema that applies to the named version. Source: GetSchemaForVersion. */
export const schemaOf = ({ shared, versions }: DefinitionSpec, name: string): CustomResourceValidation | undefined =>
  versions.some((version) => version.schema)
    ? versions.find((version) => version.name === name)?.schema
    : shared.schema;
