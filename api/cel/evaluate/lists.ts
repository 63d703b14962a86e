/**
 * Lists of custom objects that are sets or maps: the order of their elements does not count. Source: apiserver
 * pkg/cel/common/valuesunstructured.go.
 */
import type { CelList, CelValue } from "./values.js";

/** What identifies an element: its value in a set, its keys in a map list. */
type ElementIdentity = (element: CelValue) => unknown;

/** An array that behaves differently only as the left side of `+` and `==`. */
export class ListOf extends Array<CelValue> {
  private identity: ElementIdentity = (element) => element;

  static override get [Symbol.species](): ArrayConstructor {
    return Array;
  }

  static make(elements: Iterable<CelValue>, identity: ElementIdentity): ListOf {
    const list = new ListOf();
    for (const element of elements) list.push(element);
    list.identity = identity;
    return list;
  }

  /** The indexes of the elements by identity. */
  private places(): Map<unknown, number> {
    return new Map(this.map((element, i) => [this.identity(element), i]));
  }

  /**
   * Adds the new elements of the other list at the end; in a map list, elements of the other list replace those with
   * the same keys.
   */
  plus(other: CelList): ListOf {
    const sum = ListOf.make(this, this.identity);
    const places = this.places();
    for (const element of other) {
      const key = this.identity(element);
      const place = places.get(key);
      if (place !== undefined) sum[place] = element;
      else places.set(key, sum.push(element) - 1);
    }
    return sum;
  }

  /** Whether the other list has the same elements in any order. */
  isSame(other: CelList, equals: (a: CelValue, b: CelValue) => boolean): boolean {
    if (this.length !== other.length) return false;
    const places = this.places();
    return other.every((element) => {
      const place = places.get(this.identity(element));
      return place !== undefined && equals(this[place], element);
    });
  }
}
