/** Lets a reader wait for new output at the end of a log. Output that arrives between two waits is not missed. */
export class LogFollower {
  private hasData = false;
  private hasEnded = false;
  private wake: (() => void) | undefined;
  /** The number of the log file that the reader is currently reading. */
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
