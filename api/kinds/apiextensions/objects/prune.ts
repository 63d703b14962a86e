import type { ApiObject } from "../../object.js";
import type { Structural } from "../structural.js";
import { has, isMap, pathText } from "./values.js";

/** Fields that every resource has, embedded ones too. Schemas need not name them. */
const RESOURCE_FIELDS: ReadonlySet<string> = new Set(["apiVersion", "kind", "metadata"]);

/** The state of a pruning pass: the path of the current value, and the paths of the unknown fields removed so far. */
interface PruneWalk {
  readonly path: (string | number)[];
  readonly unknownPaths: string[];
  /** Whether to keep nulls in non-nullable fields. */
  readonly keepsNulls?: boolean;
}

/**
 * Removes unknown fields and disallowed nulls in place. Returns the paths of the unknown fields, for strict field
 * validation. Source: apiextensions-apiserver pkg/apiserver/schema/pruning, PruneNonNullableNullsWithoutDefaults of
 * schema/defaulting.
 */
export function prune(object: ApiObject, schema: Structural | undefined): string[] {
  const walk: PruneWalk = { path: [], unknownPaths: [] };
  pruneValue(object, schema, true, schema?.props["x-kubernetes-preserve-unknown-fields"] === true, walk);
  return walk.unknownPaths.sort();
}

/** Drops unknown fields in place. Unlike `prune`, it keeps nulls. */
export function dropUnknown(object: ApiObject, schema: Structural): void {
  pruneValue(object, schema, true, schema.props["x-kubernetes-preserve-unknown-fields"] === true, {
    path: [],
    unknownPaths: [],
    keepsNulls: true,
  });
}

/** Returns the paths of a value's unknown fields. Prunes the value as a side effect. */
export function unknownFields(value: unknown, schema: Structural): string[] {
  const walk: PruneWalk = { path: [], unknownPaths: [] };
  const { props } = schema;
  pruneValue(
    value,
    schema,
    props["x-kubernetes-embedded-resource"] === true,
    props["x-kubernetes-preserve-unknown-fields"] === true,
    walk,
  );
  return walk.unknownPaths;
}

/**
 * Prunes a value. With `preservesUnknown`, unknown fields are preserved here and in nested lists, until a schema declares
 * properties again.
 */
function pruneValue(
  value: unknown,
  schema: Structural | undefined,
  isResource: boolean,
  preservesUnknown: boolean,
  walk: PruneWalk,
): void {
  if (typeof value !== "object" || value === null) return;
  const { path } = walk;
  if (Array.isArray(value)) {
    const { items } = schema ?? {};
    if (preservesUnknown && !items) return;
    const itemsPreserveUnknown = preservesUnknown || items?.props["x-kubernetes-preserve-unknown-fields"] === true;
    for (let i = 0; i < value.length; i++) {
      path.push(i);
      pruneValue(value[i], items, items?.props["x-kubernetes-embedded-resource"] === true, itemsPreserveUnknown, walk);
      path.pop();
    }
    return;
  }
  if (!isMap(value)) return;
  for (const key in value) {
    // `childSchema` is the field's schema, or `true` if the field has none but must be kept. A field that
    // `additionalProperties: false` forbids is kept too, so that validation can reject it.
    const childSchema =
      schema?.properties.get(key) ?? (schema?.props.additionalProperties === false || schema?.additional);
    const item = value[key];
    if (item === undefined) continue;
    const isDisallowedNull =
      item === null && typeof childSchema === "object" && !childSchema.props.nullable && !hasDefault(childSchema);
    if (isDisallowedNull && !walk.keepsNulls) delete value[key];
    else if (isResource && RESOURCE_FIELDS.has(key)) continue;
    else if (childSchema) {
      if (typeof item !== "object" || item === null) continue;
      // `additionalProperties: true` keeps the key, but the value's own fields are still pruned.
      const valueSchema = childSchema === true ? undefined : childSchema;
      path.push(key);
      pruneValue(
        item,
        valueSchema,
        valueSchema?.props["x-kubernetes-embedded-resource"] === true,
        valueSchema?.props["x-kubernetes-preserve-unknown-fields"] === true,
        walk,
      );
      path.pop();
    } else if (!preservesUnknown) {
      walk.unknownPaths.push(pathText([...path, key]));
      delete value[key];
    }
  }
}

export const hasDefault = ({ props }: Structural): boolean =>
  has(props, "default") && props.default !== undefined && props.default !== null;
