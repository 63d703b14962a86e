/**
 * CEL's two map representations: plain objects, which have string keys, and `CelMap`, which expressions build. Source:
 * cel-go common/types/map.go.
 */
import { type CelValue, Double, type PlainMap, SpecialValue, Uint } from "./values.js";

/** Normalizes a map key, so that equal integers of different types match. */
export function normalizeMapKey(key: CelValue): unknown {
  if (typeof key === "bigint") return key;
  if (key instanceof Uint) return Number.isSafeInteger(Number(key.value)) ? Number(key.value) : key.value;
  if (key instanceof Double) return key.value;
  return key;
}

/** A map with keys of any allowed type. */
export class CelMap extends SpecialValue {
  readonly type = "map";
  /** Maps each normalized key to the original key and its value. */
  private readonly values = new Map<unknown, readonly [key: CelValue, value: CelValue]>();

  constructor(entries: Iterable<readonly [CelValue, CelValue]> = []) {
    super();
    for (const [key, value] of entries) this.set(key, value);
  }
  /** Sets an entry. Call it only while building the map, which is immutable afterwards. */
  set(key: CelValue, value: CelValue): void {
    this.values.set(normalizeMapKey(key), [key, value]);
  }
  /** Deletes an entry. Call it only while building the map. */
  delete(key: CelValue): void {
    this.values.delete(normalizeMapKey(key));
  }
  override get size(): number {
    return this.values.size;
  }
  get(key: CelValue): CelValue | undefined {
    return this.values.get(normalizeMapKey(key))?.[1];
  }
  has(key: CelValue): boolean {
    return this.values.has(normalizeMapKey(key));
  }
  entries(): Iterable<readonly [CelValue, CelValue]> {
    return this.values.values();
  }
  /** Compares by identity. Map contents are compared by `equals` in equality.ts. */
  equals(other: CelMap): boolean {
    return this === other;
  }
}

export type AnyMap = PlainMap | CelMap;

/** Whether a value is a map, or a message (an object with fields). */
export function isMap(value: CelValue): value is AnyMap {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return false;
  if (value instanceof CelMap) return true;
  return !(value instanceof SpecialValue || value instanceof Uint8Array);
}

/** Looks up a key in either map representation. */
export function mapGet(map: AnyMap, key: CelValue): CelValue | undefined {
  if (map instanceof CelMap) return map.get(key);
  return typeof key === "string" && Object.hasOwn(map, key) ? map[key] : undefined;
}

export const mapHas = (map: AnyMap, key: CelValue): boolean =>
  map instanceof CelMap ? map.has(key) : mapGet(map, key) !== undefined;

export const mapSize = (map: AnyMap): number => (map instanceof CelMap ? map.size : Object.keys(map).length);

export const mapEntries = (map: AnyMap): Iterable<readonly [CelValue, CelValue]> =>
  map instanceof CelMap ? map.entries() : Object.entries(map);

export function mapKeys(map: AnyMap): readonly CelValue[] {
  return map instanceof CelMap ? Array.from(map.entries(), ([key]) => key) : Object.keys(map);
}
