import { cloneJson, setOwnProperty } from "../../../machinery/exact.js";
import { memoizePerSchema, type Structural } from "../../schema/schema.js";
import { hasDefault } from "./prune.js";
import { hasDefinedKey, isMap, type JsonMap } from "./values.js";

/** A cached summary of the defaults in a schema node. */
interface DefaultingPlan {
  /** The name and schema of each of this node's properties that has a default. */
  readonly propertyDefaults: readonly (readonly [string, Structural])[];
  /** Whether a node below has defaults. */
  readonly hasNestedDefaults: boolean;
}

const planOf = memoizePerSchema(({ properties, additional, items }: Structural): DefaultingPlan => {
  const children = [
    ...properties.values(),
    ...(typeof additional === "object" ? [additional] : []),
    ...(items ? [items] : []),
  ];
  return {
    propertyDefaults: [...properties].filter(([, property]) => hasDefault(property)),
    hasNestedDefaults: children.some((child) => hasDefault(child) || planOf(child).hasNestedDefaults),
  };
});

const isNonNullableNull = (value: unknown, schema: Structural): boolean => value === null && !schema.props.nullable;

/**
 * Adds the schema's defaults, in place: for missing fields, and for nulls that are not allowed. Runs on writes and on
 * reads.
 * Source: apiextensions-apiserver pkg/apiserver/schema/defaulting/algorithm.go.
 */
export function applyDefaults(value: unknown, schema: Structural | undefined): void {
  if (!schema || typeof value !== "object" || value === null) return;
  const plan = planOf(schema);
  if (!plan.hasNestedDefaults) return;
  const { properties, additional, items } = schema;

  if (Array.isArray(value)) {
    if (!items) return;
    defaultListItems(value, items);
    for (const item of value) applyDefaults(item, items);
    return;
  }

  if (!isMap(value)) return;
  const additionalSchema = typeof additional === "object" ? additional : undefined;
  defaultProperties(value, plan);
  defaultAdditionalProperties(value, schema);
  for (const key in value) applyDefaults(value[key], properties.get(key) ?? additionalSchema);
}

function defaultListItems(list: unknown[], itemSchema: Structural): void {
  for (let i = 0; i < list.length; i++) {
    if (isNonNullableNull(list[i], itemSchema)) list[i] = defaultOf(itemSchema);
  }
}

function defaultProperties(value: JsonMap, plan: DefaultingPlan): void {
  for (const [name, property] of plan.propertyDefaults) {
    if (!hasDefinedKey(value, name) || isNonNullableNull(value[name], property))
      setOwnProperty(value, name, defaultOf(property));
  }
}

function defaultAdditionalProperties(value: JsonMap, { properties, additional }: Structural): void {
  if (typeof additional !== "object") return;
  for (const key in value) {
    if (isNonNullableNull(value[key], additional) && !properties.has(key))
      setOwnProperty(value, key, defaultOf(additional));
  }
}

const defaultOf = (schema: Structural): unknown => cloneJson(schema.props.default ?? null);
