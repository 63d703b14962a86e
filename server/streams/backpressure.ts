import type { StreamClock } from "../transport/stream-clock.js";

/** A client connection whose incoming data can be paused. */
interface PausableSource {
  pause(): void;
  resume(): void;
  /** Sends a message that fails when the client has disconnected. */
  ping(): void;
}

const PING_MS = 5000;

/**
 * Pauses a connection while any of its streams has a full buffer. A paused connection would not notice that the client
 * has disconnected, so the client is pinged during the pause.
 */
export class Backpressure {
  private readonly fullReaders = new Set<object>();
  private pingTimer: unknown;

  constructor(
    private readonly source: PausableSource,
    private readonly clock: StreamClock,
  ) {}

  pauseFor(reader: object): void {
    this.fullReaders.add(reader);
    if (this.fullReaders.size > 1 || this.pingTimer !== undefined) return;
    this.source.pause();
    this.schedulePing();
  }

  resumeFor(reader: object): void {
    if (!this.fullReaders.delete(reader) || this.fullReaders.size > 0) return;
    this.stop();
    this.source.resume();
  }

  /** Called when the connection has ended. */
  stop(): void {
    this.clock.clearTimeout(this.pingTimer);
    this.pingTimer = undefined;
  }

  private schedulePing(): void {
    this.pingTimer = this.clock.setTimeout(() => {
      this.source.ping();
      this.schedulePing();
    }, PING_MS);
  }
}
