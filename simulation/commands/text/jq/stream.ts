/**
 * A filter's results are computed on demand, and may be endless. `undefined` among them asks for a pause, so every loop
 * over them must pass it on. These functions do, and add pauses of their own.
 */
import { isYieldDue, type Pausable } from "../../../../api/machinery/work.js";

export type JqStream<T> = Iterable<T | undefined>;

export function* flatMap<T, R>(items: JqStream<T>, expand: (item: T) => JqStream<R>): JqStream<R> {
  for (const item of items) {
    if (item === undefined || isYieldDue()) yield;
    if (item !== undefined) yield* expand(item);
  }
}

export function* map<T, R>(items: JqStream<T>, convert: (item: T) => R): JqStream<R> {
  for (const item of items) {
    if (item === undefined || isYieldDue()) yield;
    if (item !== undefined) yield convert(item);
  }
}

export function* forEach<T>(items: JqStream<T>, visit: (item: T) => unknown): Pausable<void> {
  for (const item of items) {
    if (item === undefined || isYieldDue()) yield;
    if (item !== undefined) visit(item);
  }
}

/** Later items are not computed. */
export function* firstOf<T>(items: JqStream<T>): Pausable<T | undefined> {
  for (const item of items) {
    if (item !== undefined) return item;
    yield;
  }
  return undefined;
}

/** Runs a computation that can pause for each item. */
export const runEach = <T>(items: JqStream<T>, visit: (item: T) => Pausable<unknown>): Iterable<undefined> =>
  flatMap<T, never>(items, visit);

export const keepWhere = <T>(items: JqStream<T>, accepts: (item: T) => boolean): JqStream<T> =>
  flatMap(items, (item) => (accepts(item) ? [item] : []));
