import { cloneJson, setOwnProperty } from "../../../machinery/exact.js";
import { memoizePerSchema } from "../../schema/schema.js";
import type { Structural } from "../structural.js";
import { hasDefault } from "./prune.js";
import { has, isMap } from "./values.js";

/** A cached summary of the defaults in a schema node. */
interface DefaultingPlan {
  /** Defaults of this node's properties. */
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
    for (let i = 0; i < value.length; i++) {
      if (isNonNullableNull(value[i], items)) value[i] = defaultOf(items);
      applyDefaults(value[i], items);
    }
    return;
  }
  if (!isMap(value)) return;
  for (const [name, property] of plan.propertyDefaults)
    if (!has(value, name) || isNonNullableNull(value[name], property)) setOwnProperty(value, name, defaultOf(property));
  for (const key in value) {
    const property = properties.get(key);
    if (property) applyDefaults(value[key], property);
    else if (typeof additional === "object") {
      if (isNonNullableNull(value[key], additional)) setOwnProperty(value, key, defaultOf(additional));
      applyDefaults(value[key], additional);
    }
  }
}

const defaultOf = (schema: Structural): unknown => cloneJson(schema.props.default ?? null);
