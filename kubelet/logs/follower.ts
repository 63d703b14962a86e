/** Notifies a reader at the end of a log of new output, including output that arrived before it began to wait. */
export class LogFollower {
  private hasData = false;
  private hasEnded = false;
  private wake: (() => void) | undefined;
  /** The segment that the reader is at. */
  segment = 0;

  readonly notify = (): void => {
    this.hasData = true;
    this.wake?.();
  };

  /** Stops following, because the log has ended or the reader has disconnected. */
  readonly end = (): void => {
    this.hasEnded = true;
    this.wake?.();
  };

  readonly setSegment = (segment: number): void => {
    this.segment = segment;
  };

  /** Resolves to false when no more output will come. */
  readonly waitForOutput = async (): Promise<boolean> => {
    if (!this.hasData && !this.hasEnded)
      await new Promise<void>((resolve) => {
        this.wake = resolve;
      });
    this.wake = undefined;
    const { hasData } = this;
    this.hasData = false;
    return hasData;
  };
}
