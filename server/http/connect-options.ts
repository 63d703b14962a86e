import { fieldsOf, type TypeRef } from "../../api/kinds/schema/index.js";
import type { BuiltInSchema } from "../../api/kinds/schema/schema.js";
import { booleanParameter } from "../transport/query-parameters.js";

/** Reads a query parameter as the given type: a list of strings or numbers, a boolean, or else a string. */
function readParameter(query: URLSearchParams, name: string, type: TypeRef): unknown {
  if (type.k === "list") {
    const values = query.getAll(name);
    return type.of.k === "scalar" && type.of.name === "string" ? values : values.map(Number);
  }
  return type.k === "scalar" && type.name === "bool" ? booleanParameter(query, name) : query.get(name);
}

/**
 * Parses the options of a connect subresource, such as PodExecOptions. Each field comes from the query parameter of the
 * same name. The exception is `path`, which is the rest of the URL after the subresource. Source:
 * handlers.getRequestOptions.
 */
export function parseConnectOptions(
  { name }: BuiltInSchema,
  query: URLSearchParams,
  path: string,
): Record<string, unknown> {
  const options: Record<string, unknown> = {};
  for (const [field, { type }] of fieldsOf(name)) {
    if (field === "path") options[field] = path;
    else if (query.has(field)) options[field] = readParameter(query, field, type);
  }
  return options;
}
