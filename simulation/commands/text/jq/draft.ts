import { isArray, isObject, type JqJson } from "./json.js";
import { type JqMemory, shallowSize } from "./memory.js";
import { calculate, MAX_VALUE_LENGTH } from "./operators.js";
import { getKey, getPath, type JqPath, setKey } from "./paths.js";

/** How many parts of a new value are searched for the draft's own containers. */
const MAX_SEARCHED_PARTS = 1000;
/** Smaller containers are always copied. */
const MIN_OWNED_BYTES = 128;
const BYTES_PER_CHANGE = 32;

/**
 * A value that is changed many times. Values are immutable, so the first change copies a container. Nothing else refers
 * to that copy, and later changes modify it in place.
 */
export class JqDraft {
  private owned: WeakSet<object> | undefined;

  constructor(
    private readonly memory: JqMemory,
    public value: JqJson,
  ) {}

  replace(value: JqJson): void {
    this.value = value;
    this.owned = undefined;
  }

  set(path: JqPath, value: JqJson): void {
    this.disownIfShared(value);
    this.value = this.setFrom(this.value, path, 0, value);
  }

  /** Applies `+=` at a path. */
  add(path: JqPath, term: JqJson): void {
    this.disownIfShared(term);
    const target = getPath(this.value, path);
    if (this.owns(target) && isObject(target) && isObject(term)) {
      for (const [key, value] of term) (target as Map<string, JqJson>).set(key, value);
    } else if (
      this.owns(target) &&
      isArray(target) &&
      isArray(term) &&
      target.length + term.length <= MAX_VALUE_LENGTH
    ) {
      for (const value of term) (target as JqJson[]).push(value);
    } else {
      const sum = calculate("+", target, term);
      const isCopy = typeof sum === "object" && sum !== target && sum !== term;
      this.value = this.setFrom(this.value, path, 0, isCopy ? this.adopt(sum) : sum);
    }
    this.memory.track(this.value, shallowSize(term));
  }

  private owns(value: JqJson): boolean {
    return this.owned?.has(value as object) === true;
  }

  private adopt(copy: JqJson): JqJson {
    if (shallowSize(copy) >= MIN_OWNED_BYTES) {
      this.owned ??= new WeakSet();
      this.owned.add(copy as object);
    }
    return this.memory.track(copy);
  }

  /** A value that was computed from the draft may contain its containers, which then must not change any more. */
  private disownIfShared(value: JqJson): void {
    if (this.owned && this.mayContainOwned(value)) this.owned = undefined;
  }

  private mayContainOwned(value: JqJson): boolean {
    const parts = [value];
    for (const part of parts) {
      if (!isArray(part) && !isObject(part)) continue;
      if (this.owns(part)) return true;
      for (const child of part.values()) if (parts.push(child) > MAX_SEARCHED_PARTS) return true;
    }
    return false;
  }

  private setFrom(container: JqJson, path: JqPath, depth: number, value: JqJson): JqJson {
    if (depth === path.length) return value;
    const key = path[depth];
    const child = this.setFrom(getKey(container, key), path, depth + 1, value);
    const changed = setKey(container, key, child, this.owns(container));
    return changed === container ? this.memory.track(changed, BYTES_PER_CHANGE) : this.adopt(changed);
  }
}
