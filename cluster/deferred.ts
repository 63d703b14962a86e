/** A moment of a start that other parts wait for. It may be given more than once. */
export function createDeferred(): { readonly promise: Promise<void>; fulfill(): void } {
  let fulfill = (): void => {};
  const promise = new Promise<void>((resolve) => {
    fulfill = resolve;
  });
  return { promise, fulfill };
}
