/** Types for JSON that JavaScript's own values cannot represent exactly, and the functions that write it. */

import { byEntryKey } from "./compare.js";

/**
 * Preserves the source text of a number with a fraction, an exponent or more digits than a double holds. Only lossless
 * parsing creates it.
 */
export class NumberText {
  constructor(readonly text: string) {}
  get value(): number {
    return Number(this.text);
  }
  /**
   * The value as an integer, or undefined if the text is not an integer of at most 20 digits. Go's integers are no
   * longer than that, and parsing a million digits would take seconds.
   */
  get integer(): bigint | undefined {
    return /^-?\d{1,20}$/.test(this.text) ? BigInt(this.text) : undefined;
  }
  toJSON(): unknown {
    if (isStringifying) throw INEXACT;
    return this.value;
  }
}

/**
 * The ordered entries of a JSON object that a JavaScript object cannot preserve, because of duplicate or integer-like
 * keys.
 */
export class ExactEntries<V = unknown> {
  constructor(readonly list: readonly (readonly [string, V])[]) {}
  toJSON(): unknown {
    if (isStringifying) throw INEXACT;
    return Object.fromEntries(this.list);
  }
}

/**
 * Unparsed JSON, for values that are nested too deeply or that parsing would alter. Object traversals treat it as a
 * leaf.
 */
export class RawJson {
  constructor(readonly text: string) {}
  get isArray(): boolean {
    return this.text.startsWith("[");
  }
  /**
   * If called during `serializeJson`, throws so that it switches to lossless serialization. Any other caller of
   * JSON.stringify gets the parsed value, which may lose information.
   */
  toJSON(): unknown {
    if (isStringifying) throw INEXACT;
    return JSON.parse(this.text);
  }
}

/** Whether a value is an object other than null or an array. Instances of the classes above count too. */
export const isRecord = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** Whether the content of a free-form field is a JSON object. */
export const isRawObject = (value: unknown): boolean =>
  value instanceof RawJson ? value.text.startsWith("{") : isRecord(value);

/** Thrown to abort JSON.stringify when a value needs lossless serialization. */
const INEXACT = new Error("must be written exactly");
/** True while `serializeJson` runs JSON.stringify. */
let isStringifying = false;

const isIntegerLike = (key: string): boolean => /^(0|[1-9]\d*)$/.test(key);

/** Serializes a value losslessly, with map keys in Go's order. */
export const stringifyLossless = (value: unknown): string => serializeJson(value ?? null).text;

/** Is many times slower than JSON.stringify. Recursion is safe, because deeply nested values are `RawJson`. */
function stringifyByHand(value: unknown): string {
  if (typeof value === "bigint") return String(value);
  if (value === null || typeof value !== "object") return JSON.stringify(value) ?? "null";
  if (value instanceof RawJson || value instanceof NumberText) return value.text;
  if (Array.isArray(value)) return `[${value.map(stringifyByHand).join(",")}]`;

  const allEntries = value instanceof ExactEntries ? value.list : Object.entries(value);
  const entries = allEntries.filter(([, item]) => item !== undefined);
  // JavaScript moves integer-like keys to the front. Such keys occur only in maps, so restore Go's sorted order.
  if (!(value instanceof ExactEntries) && entries.some(([key]) => isIntegerLike(key))) entries.sort(byEntryKey);
  return `{${entries.map(([key, item]) => `${JSON.stringify(key)}:${stringifyByHand(item)}`).join(",")}}`;
}

/**
 * Serializes a value, and reports whether JSON.parse would lose information. Tries JSON.stringify first, and falls back
 * to `stringifyByHand` if it meets a bigint or an instance of the classes above.
 */
export function serializeJson(value: unknown): { readonly text: string; readonly lossy: boolean } {
  const wasStringifying = isStringifying;
  isStringifying = true;
  let text: string;
  try {
    text = JSON.stringify(value);
  } catch (error) {
    // JSON.stringify throws a TypeError for a bigint.
    if (error !== INEXACT && !(error instanceof TypeError)) throw error;
    return { text: stringifyByHand(value), lossy: true };
  } finally {
    isStringifying = wasStringifying;
  }
  // JavaScript has reordered any integer-like keys, so serialize again in Go's order.
  return { text: /"\d+":/.test(text) ? stringifyByHand(value) : text, lossy: false };
}

/** Removes the whitespace between JSON tokens. */
export function compactJson(text: string): string {
  if (!/\s/.test(text)) return text;
  // Match string literals too, so that the whitespace inside them is kept.
  return text.replace(/("(?:[^"\\]|\\.)*")|\s+/g, (_, string: string | undefined) => string ?? "");
}

/** Sets a key as an own property, even `__proto__`. */
export function setOwnProperty(target: Record<string, unknown>, key: string, value: unknown): void {
  if (key === "__proto__")
    Object.defineProperty(target, key, { value, enumerable: true, configurable: true, writable: true });
  else target[key] = value;
}

/** Deep-copies a JSON value, several times faster than structuredClone. */
export function cloneJson<T>(value: T): T {
  if (Array.isArray(value)) return value.map(cloneJson) as T;
  if (typeof value !== "object" || value === null || value instanceof RawJson || value instanceof NumberText)
    return value;
  const result: Record<string, unknown> = {};
  for (const key in value) setOwnProperty(result, key, cloneJson(value[key]));
  return result as T;
}
