/** Thrown by `cluster.wait` when an object does not reach the desired state. The message explains why. */
export class WaitError extends Error {
  override readonly name = "WaitError";
}
