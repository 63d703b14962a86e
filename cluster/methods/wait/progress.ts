/** Tracks how close the objects that a test waits for are to their goal. */
import type { ApiObject } from "../../../api/kinds/object.js";
import type { WaitVerdict } from "../../../diagnosis/context.js";

/** An object as it was when it was last checked, and the result. */
export interface CheckedObject {
  readonly object: ApiObject;
  readonly verdict: WaitVerdict;
}

export interface WaitProgress {
  /** Records an object's current state. Returns a promise while an async predicate checks it. */
  observe(object: ApiObject): void | Promise<void>;
  /** Records that an object was deleted. */
  forget(object: ApiObject): void;
  /** "failed" if the goal can no longer be reached, and undefined while the wait is pending. */
  readonly outcome: "reached" | "failed" | undefined;
  /** The currently selected objects. */
  readonly objects: readonly CheckedObject[];
}

export type AsyncWaitCheck = (object: ApiObject) => WaitVerdict | Promise<WaitVerdict>;

export const isPromise = <T>(value: T | Promise<T>): value is Promise<T> =>
  typeof (value as Promise<T> | undefined)?.then === "function";

/** The verdict of an object whose first asynchronous check is still running. */
const UNCHECKED: WaitVerdict = { because: "" };

/**
 * Tracks whether all selected objects pass the check. There must be exactly `count` of them, or at least one by
 * default.
 */
export function trackState(
  selects: (object: ApiObject) => boolean,
  check: AsyncWaitCheck,
  count?: number,
): WaitProgress {
  /** The latest check of each object, by name. `sequence` is needed because async checks can finish out of order. */
  const checked = new Map<string, CheckedObject & { readonly sequence: number }>();
  const unsatisfied = new Set<string>();
  let lastSequence = 0;
  let hasFailed = false;

  const record = (name: string, object: ApiObject, verdict: WaitVerdict, sequence: number): void => {
    checked.set(name, { object, verdict, sequence });
    if (verdict === true) {
      unsatisfied.delete(name);
      return;
    }
    unsatisfied.add(name);
    // `isUnreachable` means that the object can no longer reach the goal.
    if (verdict.isUnreachable === true) hasFailed = true;
  };
  const forget = ({ metadata: { name = "" } }: ApiObject): void => {
    checked.delete(name);
    unsatisfied.delete(name);
  };

  return {
    observe(object) {
      if (!selects(object)) return forget(object);
      const { name = "" } = object.metadata;
      const sequence = ++lastSequence;
      const verdict = check(object);
      if (!isPromise(verdict)) return record(name, object, verdict, sequence);

      if (!checked.has(name)) record(name, object, UNCHECKED, sequence);
      return verdict.then((resolvedVerdict) => {
        // Discard the result if the object has been forgotten, or if a newer check has been recorded.
        const recorded = checked.get(name);
        if (recorded && recorded.sequence <= sequence) record(name, object, resolvedVerdict, sequence);
      });
    },
    forget,
    get outcome() {
      if (hasFailed) return "failed";
      const isComplete = count === undefined ? checked.size > 0 : checked.size === count;
      return isComplete && unsatisfied.size === 0 ? "reached" : undefined;
    },
    get objects() {
      return [...checked.values()];
    },
  };
}

/** Tracks objects until each is deleted or replaced by a new object with the same name. */
export function trackDeletion(objects: readonly ApiObject[]): WaitProgress {
  const remaining = new Map(objects.map((object) => [object.metadata.name, object]));
  return {
    observe(object) {
      const { name, uid } = object.metadata;
      if (remaining.get(name)?.metadata.uid === uid) remaining.set(name, object);
      else remaining.delete(name);
    },
    forget: ({ metadata }) => void remaining.delete(metadata.name),
    get outcome() {
      return remaining.size === 0 ? "reached" : undefined;
    },
    get objects() {
      return [...remaining.values()].map((object) => ({ object, verdict: { because: "it still exists" } }));
    },
  };
}
