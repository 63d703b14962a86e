import type { WireClock } from "./call.js";

/** The source of a client's data. */
interface PausableSource {
  pause(): void;
  resume(): void;
  /** Sends a message that fails when the client has disconnected. */
  ping(): void;
}

const PING_MS = 5000;

/**
 * Pauses a connection while any of its streams has a full buffer. A paused connection does not report a disconnect, so
 * it is pinged meanwhile.
 */
export class Backpressure {
  private readonly full = new Set<object>();
  private timer: unknown;

  constructor(
    private readonly source: PausableSource,
    private readonly clock: WireClock,
  ) {}

  pauseFor(reader: object): void {
    this.full.add(reader);
    if (this.full.size > 1 || this.timer !== undefined) return;
    this.source.pause();
    this.schedulePing();
  }

  resumeFor(reader: object): void {
    if (!this.full.delete(reader) || this.full.size > 0) return;
    this.stop();
    this.source.resume();
  }

  /** Called when the connection has ended. */
  stop(): void {
    this.clock.clearTimeout(this.timer);
    this.timer = undefined;
  }

  private schedulePing(): void {
    this.timer = this.clock.setTimeout(() => {
      this.source.ping();
      this.schedulePing();
    }, PING_MS);
  }
}
