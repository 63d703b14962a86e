/** A promise with its resolve function, which may be called more than once. */
export function createDeferred(): { readonly promise: Promise<void>; fulfill(): void } {
  let fulfill = (): void => {};
  const promise = new Promise<void>((resolve) => {
    fulfill = resolve;
  });
  return { promise, fulfill };
}
