import { fieldsOf } from "../../api/kinds/schema/index.js";
import type { BuiltInSchema } from "../../api/kinds/schema/schema.js";
import { booleanParameter } from "./query.js";

/**
 * Parses the options of a connect subresource, such as PodExecOptions. Each field comes from the query parameter of the
 * same name. The exception is `path`, which is the rest of the URL after the subresource. Source:
 * handlers.getRequestOptions.
 */
export function connectOptions({ name }: BuiltInSchema, query: URLSearchParams, path: string): Record<string, unknown> {
  const options: Record<string, unknown> = {};
  for (const [field, { type }] of fieldsOf(name)) {
    if (field === "path") options[field] = path;
    if (field === "path" || !query.has(field)) continue;
    if (type.k === "list")
      options[field] =
        type.of.k === "scalar" && type.of.name === "string" ? query.getAll(field) : query.getAll(field).map(Number);
    else
      options[field] = type.k === "scalar" && type.name === "bool" ? booleanParameter(query, field) : query.get(field);
  }
  return options;
}
