/**
 * Applies configurations without field ownership. Source: apiserver pkg/admission/plugin/policy/mutating/patch/smd.go
 * ApplyStructuredMergeDiff.
 */
import { isObject } from "../../../../api/kinds/go-fmt.js";
import type { ApiObject } from "../../../../api/kinds/object.js";
import type { KindSchema } from "../../../../api/kinds/schema/schema.js";
import { getMergeType } from "./from-schema.js";
import { MergeError, merge } from "./merge.js";
import { type MergeType, withoutGoNormalization } from "./types.js";
import { normalizeAsGo } from "./values.js";
import { formatTypeErrors, validate } from "./walks.js";

/**
 * Thrown if a configuration does not fit the schema, or sets an atomic list, map or struct, which would overwrite all
 * of its content.
 */
export class ApplyConfigurationError extends Error {}

/** Finds the paths of atomic lists, maps and structs, which are replaced as a whole. */
function findAtomicPaths(type: MergeType | undefined, value: unknown, path: string): string[] {
  const { list, map } = type ?? {};
  if (Array.isArray(value) && list) {
    const nestedPaths = value.flatMap((item, i) => findAtomicPaths(list.elementType, item, `${path}[${i}]`));
    return list.atomic ? [path, ...nestedPaths] : nestedPaths;
  }
  if (!isObject(value) || !map) return [];
  const nestedPaths = Object.entries(value).flatMap(([name, item]) =>
    findAtomicPaths(map.fields.get(name)?.type, item, `${path}.${name}`),
  );
  return map.atomic ? [path, ...nestedPaths] : nestedPaths;
}

/** Merges a configuration into an object. Throws ApplyConfigurationError. */
export function mergeConfiguration(
  schema: KindSchema,
  object: ApiObject,
  configuration: Readonly<Record<string, unknown>>,
): ApiObject {
  const type = getMergeType(schema);
  const baseType = withoutGoNormalization(type);
  const errors = validate(baseType, configuration, false);
  if (errors.length > 0)
    throw new ApplyConfigurationError(`failed to convert patch object to typed object: ${formatTypeErrors(errors)}`);
  const atomicPaths = findAtomicPaths(baseType, configuration, "");
  if (atomicPaths.length > 0)
    throw new ApplyConfigurationError(
      `invalid ApplyConfiguration: may not mutate atomic arrays, maps or structs: ${atomicPaths.join(", ")}`,
    );
  try {
    return merge(baseType, type.go ? normalizeAsGo(type, object) : object, configuration) as ApiObject;
  } catch (error) {
    throw error instanceof MergeError
      ? new ApplyConfigurationError(`failed to merge patch: ${formatTypeErrors(error.errors)}`)
      : error;
  }
}
