import type { ApiObject } from "../../object.js";
import type { Structural } from "../../schema/schema.js";
import { hasDefinedKey, isMap, type JsonMap, pathText } from "./values.js";

/** Fields that every resource has, embedded ones too. Schemas need not name them. */
const RESOURCE_FIELDS: ReadonlySet<string> = new Set(["apiVersion", "kind", "metadata"]);

/** The state of a pruning pass: the path of the current value, and the paths of the unknown fields removed so far. */
interface PruneWalk {
  readonly path: (string | number)[];
  readonly unknownPaths: string[];
  /** Whether to keep nulls in non-nullable fields. */
  readonly keepsNulls?: boolean;
}

const isEmbeddedResource = (schema: Structural | undefined): boolean =>
  schema?.props["x-kubernetes-embedded-resource"] === true;
const preservesUnknownFields = (schema: Structural | undefined): boolean =>
  schema?.props["x-kubernetes-preserve-unknown-fields"] === true;

/**
 * Removes unknown fields and disallowed nulls in place. Returns the paths of the unknown fields, for strict field
 * validation. Source: apiextensions-apiserver pkg/apiserver/schema/pruning, PruneNonNullableNullsWithoutDefaults of
 * schema/defaulting.
 */
export function prune(object: ApiObject, schema: Structural | undefined): string[] {
  const walk: PruneWalk = { path: [], unknownPaths: [] };
  pruneResource(object, schema, walk);
  return walk.unknownPaths.sort();
}

/** Drops unknown fields in place. Unlike `prune`, it keeps nulls. */
export function dropUnknown(object: ApiObject, schema: Structural): void {
  pruneResource(object, schema, { path: [], unknownPaths: [], keepsNulls: true });
}

/** Returns the paths of a value's unknown fields. Prunes the value as a side effect. */
export function pruneUnknownFields(value: unknown, schema: Structural): string[] {
  const walk: PruneWalk = { path: [], unknownPaths: [] };
  pruneValue(value, schema, isEmbeddedResource(schema), preservesUnknownFields(schema), walk);
  return walk.unknownPaths;
}

function pruneResource(object: ApiObject, schema: Structural | undefined, walk: PruneWalk): void {
  pruneValue(object, schema, /* isResource */ true, preservesUnknownFields(schema), walk);
}

/**
 * Prunes a value. With `preservesUnknown`, unknown fields are preserved here and in nested lists, until a schema
 * declares properties again.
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
    const itemsPreserveUnknown = preservesUnknown || preservesUnknownFields(items);
    for (let i = 0; i < value.length; i++) {
      path.push(i);
      pruneValue(value[i], items, isEmbeddedResource(items), itemsPreserveUnknown, walk);
      path.pop();
    }
  } else if (isMap(value)) {
    pruneFields(value, schema, isResource, preservesUnknown, walk);
  }
}

function pruneFields(
  object: JsonMap,
  schema: Structural | undefined,
  isResource: boolean,
  preservesUnknown: boolean,
  walk: PruneWalk,
): void {
  const { path } = walk;
  for (const key in object) {
    const value = object[key];
    if (value === undefined) continue;

    const fieldSchema = findFieldSchema(schema, key);
    if (!walk.keepsNulls && isDisallowedNull(value, fieldSchema)) {
      delete object[key];
      continue;
    }
    if (isResource && RESOURCE_FIELDS.has(key)) continue;

    if (fieldSchema || keepsUndeclaredKeys(schema)) {
      if (typeof value !== "object") continue;
      path.push(key);
      pruneValue(value, fieldSchema, isEmbeddedResource(fieldSchema), preservesUnknownFields(fieldSchema), walk);
      path.pop();
    } else if (!preservesUnknown) {
      walk.unknownPaths.push(pathText([...path, key]));
      delete object[key];
    }
  }
}

/** Returns a field's schema, from `properties` or else from `additionalProperties`. */
function findFieldSchema(schema: Structural | undefined, key: string): Structural | undefined {
  const fieldSchema = schema?.properties.get(key) ?? schema?.additional;
  return typeof fieldSchema === "object" ? fieldSchema : undefined;
}

/**
 * Whether an object keeps keys that have no schema. With `additionalProperties: true`, the key is kept, but its value's
 * own fields are still pruned. With `false`, the key is kept too, so that validation can reject it.
 */
const keepsUndeclaredKeys = (schema: Structural | undefined): boolean =>
  schema?.additional === true || schema?.props.additionalProperties === false;

const isDisallowedNull = (value: unknown, schema: Structural | undefined): boolean =>
  value === null && schema !== undefined && !schema.props.nullable && !hasDefault(schema);

export const hasDefault = ({ props }: Structural): boolean =>
  hasDefinedKey(props, "default") && props.default !== undefined && props.default !== null;
