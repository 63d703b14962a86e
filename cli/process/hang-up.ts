/** Lets a command stop its cluster after its terminal has been closed. */

const listeners = new Set<() => void>();
let isListening = false;
let hasHungUp = false;

function hangUp(): void {
  // Both the kernel and the shell may send the signal, so a second one means nothing.
  if (hasHungUp) return;
  hasHungUp = true;
  for (const listener of listeners) listener();
}

function listen(): void {
  isListening = true;
  process.on("SIGHUP", hangUp);
}

/**
 * Calls `listener` at the first SIGHUP, and returns a function that removes it. The signal no longer ends the process,
 * even after that, because the cluster is then stopping.
 */
export function onHangUp(listener: () => void): () => void {
  if (!isListening) listen();
  listeners.add(listener);
  return () => void listeners.delete(listener);
}

/**
 * Returns whether a failed write belongs to a hang-up, and so must not end the process. A write can notice the closed
 * terminal before the signal arrives, and the reader of a pipe, such as `tee`, dies of the same signal.
 */
export function absorbWriteFailure({ isTerminalClosed }: { readonly isTerminalClosed: boolean }): boolean {
  if (isListening && isTerminalClosed) hangUp();
  return hasHungUp;
}
