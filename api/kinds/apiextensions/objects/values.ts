/** JSON values of custom objects, as Go's `map[string]interface{}` holds them. */
import { isObject } from "../../go-fmt.js";

/** A JSON object. A value that is nested too deep stays text, and has no fields here. */
export type JsonMap = { [key: string]: unknown };

export const isMap: (value: unknown) => value is JsonMap = isObject;

/** Whether a key is present. An undefined value counts as absent, because the write path removes fields that way. */
export const has = (map: object, key: string): boolean =>
  Object.hasOwn(map, key) && (map as JsonMap)[key] !== undefined;

/** A path as `spec.items[0].name`, from its keys and indexes. */
export function pathText(path: readonly (string | number)[]): string {
  let text = "";
  for (const part of path) text += typeof part === "number" ? `[${part}]` : text ? `.${part}` : part;
  return text;
}
