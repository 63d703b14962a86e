/**
 * Merges the ApplyConfiguration (a partial object) of a MutatingAdmissionPolicy into the object being admitted. It uses
 * the merge rules of server-side apply, but does not track field ownership or report conflicts. Source: apiserver
 * pkg/admission/plugin/policy/mutating/patch/smd.go ApplyStructuredMergeDiff.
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
  // Kubernetes holds built-in objects in Go structs, whose JSON has zero values for missing required fields and lacks
  // empty `omitempty` fields. "Go normalization" reproduces that. It must not affect the configuration, in which
  // exactly the fields that the policy wrote count, so validation and merging use a type without it.
  const configurationType = withoutGoNormalization(type);
  const allowDuplicateListItems = false;
  const errors = validate(configurationType, configuration, allowDuplicateListItems);
  if (errors.length > 0)
    throw new ApplyConfigurationError(`failed to convert patch object to typed object: ${formatTypeErrors(errors)}`);
  const atomicPaths = findAtomicPaths(configurationType, configuration, "");
  if (atomicPaths.length > 0)
    throw new ApplyConfigurationError(
      `invalid ApplyConfiguration: may not mutate atomic arrays, maps or structs: ${atomicPaths.join(", ")}`,
    );
  try {
    // Unlike the configuration, a built-in object (`type.go`) is a Go struct in Kubernetes, so normalize it first.
    const normalizedObject = type.go ? normalizeAsGo(type, object) : object;
    return merge(configurationType, normalizedObject, configuration) as ApiObject;
  } catch (error) {
    throw error instanceof MergeError
      ? new ApplyConfigurationError(`failed to merge patch: ${formatTypeErrors(error.errors)}`)
      : error;
  }
}
