/** An object did not reach the wanted state in time. The message says why. */
export class WaitError extends Error {
  override readonly name = "WaitError";
}
