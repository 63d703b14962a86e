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

  private lastByIdentity(list: CelList): Map<unknown, CelValue> {
    return new Map(list.map((element) => [this.identity(element), element]));
  }

  /** Implements `+`: an element of `other` replaces the one with its identity, or else is appended. */
  merge(other: CelList): UnorderedList {
    const incoming = this.lastByIdentity(other);
    // Going backwards, the last of several elements with one identity claims the replacement.
    const updated = this.toReversed().map((element) => {
      const identity = this.identity(element);
      const replacement = incoming.get(identity);
      incoming.delete(identity);
      return replacement === undefined ? element : replacement;
    });
    return UnorderedList.make([...updated.reverse(), ...incoming.values()], this.identity);
  }

  hasSameElements(other: CelList, equals: (a: CelValue, b: CelValue) => boolean): boolean {
    if (this.length !== other.length) return false;
    const own = this.lastByIdentity(this);
    return other.every((element) => {
      const counterpart = own.get(this.identity(element));
      return counterpart !== undefined && equals(counterpart, element);
    });
  }
}
