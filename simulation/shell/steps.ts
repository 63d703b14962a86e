/**
 * A coroutine that yields a promise only when it has to wait. `async` functions allocate promises on every call, which
 * makes script loops ten times slower.
 */
// biome-ignore lint/suspicious/noExplicitAny: each yield has its own result type
export type Steps<T> = Generator<Promise<unknown>, T, any>;

/** A coroutine's equivalent of `await`, used as `yield* wait(value)`. */
export function* wait<T>(value: T | Promise<T>): Steps<T> {
  return value instanceof Promise ? yield value : value;
}

/** Runs a coroutine to completion. Returns its result directly if it never had to wait, and a promise otherwise. */
export function runCoroutine<T>(steps: Steps<T>): T | Promise<T> {
  const { done, value } = steps.next();
  return done ? value : resume(steps, value);
}

async function resume<T>(steps: Steps<T>, first: Promise<unknown>): Promise<T> {
  for (let promise = first; ;) {
    let next: IteratorResult<Promise<unknown>, T>;
    try {
      const result = await promise;
      next = steps.next(result);
    } catch (error) {
      // If the generator does not catch the error, `steps.throw` rethrows it.
      next = steps.throw(error);
    }
    if (next.done) return next.value;
    promise = next.value;
  }
}
