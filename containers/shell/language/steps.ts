/**
 * Work that seldom waits, as a generator that yields a promise only when it has to. With `async` functions, each call
 * would make promises, and loops of a script would take ten times as long.
 */
// biome-ignore lint/suspicious/noExplicitAny: what a promise comes to is known where it is given away
export type Steps<T> = Generator<Promise<unknown>, T, any>;

export function* wait<T>(value: T | Promise<T>): Steps<T> {
  return value instanceof Promise ? yield value : value;
}

/** Runs the steps to their end, and returns a promise only when they wait. */
export function drive<T>(steps: Steps<T>): T | Promise<T> {
  const { done, value } = steps.next();
  return done ? value : goOn(steps, value);
}

async function goOn<T>(steps: Steps<T>, first: Promise<unknown>): Promise<T> {
  for (let promise = first; ; ) {
    let next: IteratorResult<Promise<unknown>, T>;
    try {
      const result = await promise;
      next = steps.next(result);
    } catch (error) {
      // an error of the steps themselves ends them, and is thrown here
      next = steps.throw(error);
    }
    if (next.done) return next.value;
    promise = next.value;
  }
}
