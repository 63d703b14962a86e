/** The reason why a step or a fault has no result. */
export class UnexploredError extends Error {
  constructor(
    reason: string,
    readonly log = "",
  ) {
    super(reason);
  }
}
