/** Makes objects of their keys and values. */
import { define } from "../../api/machinery/exact.js";

/** Of a key that stands twice, the last value counts, as for JSON.parse. */
export function objectFromKeys(keys: readonly string[], values: readonly unknown[]): object {
  const object: Record<string, unknown> = {};
  for (let i = 0; i < keys.length; i++) define(object, keys[i], values[i]);
  return object;
}

export type ObjectFactory = (values: readonly unknown[]) => object;

/** Only names such as those of fields and labels stand in code. `__proto__` is none of them. */
const PLAIN_NAME = /^[a-zA-Z][\w.:/-]{0,127}$/;
const MOST_KEYS = 64;
const MOST_MAKERS = 1024;

const factories = new Map<string, ObjectFactory>();

/**
 * A function for objects with these keys; undefined if there can be none. V8 makes the object of a literal several times faster than one that gets its keys one
 * by one, and smaller. It also learns that such objects live long, and no longer copies them twice.
 */
export function compileObjectFactory(keys: readonly string[]): ObjectFactory | undefined {
  if (keys.length > MOST_KEYS || !keys.every((key) => PLAIN_NAME.test(key))) return undefined;
  const literal = `{${keys.map((key, i) => `"${key}":values[${i}]`).join()}}`;
  if (!factories.has(literal) && factories.size < MOST_MAKERS) factories.set(literal, new Function("values", `return ${literal}`) as ObjectFactory);
  return factories.get(literal);
}
