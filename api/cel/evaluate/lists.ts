/**
 * Custom resource lists with list type `set` or `map`, whose element order is ignored. Source: apiserver
 * pkg/cel/common/valuesunstructured.go.
 */
import type { CelList, CelValue } from "./values.js";

/** Returns an element's identity: its value in a set, or its key fields in a map list. */
type ElementIdentity = (element: CelValue) => unknown;

/** A list with set or map semantics. These apply only when the list is the left operand of `+` or `==`. */
export class UnorderedList extends Array<CelValue> {
  private identity: ElementIdentity = (element) => element;

  /** Makes methods such as `map` return plain arrays. */
  static override get [Symbol.species](): ArrayConstructor {
    return Array;
  }

  static make(elements: Iterable<CelValue>, identity: ElementIdentity): UnorderedList {
    const list = new UnorderedList();
    for (const element of elements) list.push(element);
    list.identity = identity;
    return list;
  }

  /** Returns the indexes of the elements by identity. */
  private indexByIdentity(): Map<unknown, number> {
    return new Map(this.map((element, i) => [this.identity(element), i]));
  }

  /**
   * Returns this list with the new elements of `other` appended. An element of `other` replaces an existing element
   * with the same identity.
   */
  merge(other: CelList): UnorderedList {
    const merged = UnorderedList.make(this, this.identity);
    const indexes = this.indexByIdentity();
    for (const element of other) {
      const key = this.identity(element);
      const index = indexes.get(key);
      if (index !== undefined) merged[index] = element;
      else {
        indexes.set(key, merged.length);
        merged.push(element);
      }
    }
    return merged;
  }

  /** Whether the other list has the same elements in any order. */
  hasSameElements(other: CelList, equals: (a: CelValue, b: CelValue) => boolean): boolean {
    if (this.length !== other.length) return false;
    const indexes = this.indexByIdentity();
    return other.every((element) => {
      const index = indexes.get(this.identity(element));
      return index !== undefined && equals(this[index], element);
    });
  }
}
