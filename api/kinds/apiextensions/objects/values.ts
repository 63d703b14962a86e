/** JSON values of custom objects, as Go's `map[string]interface{}` holds them. */
import { isObject } from "../../go-fmt.js";

/** A JSON object. Excludes values that are nested so deeply that they remain unparsed. */
export type JsonMap = { [key: string]: unknown };

export const isMap: (value: unknown) => value is JsonMap = isObject;

/** Whether a key is present. An undefined value counts as absent, because the write path removes fields that way. */
export const hasDefinedKey = (map: object, key: string): boolean =>
  Object.hasOwn(map, key) && (map as JsonMap)[key] !== undefined;

/** Joins keys and indexes into a path such as `spec.items[0].name`. */
export function pathText(path: readonly (string | number)[]): string {
  let text = "";
  for (const part of path) {
    if (typeof part === "number") text += `[${part}]`;
    else text += text ? `.${part}` : part;
  }
  return text;
}
