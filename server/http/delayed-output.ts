/** Holds back a watch's events for injected faults, without changing their order. */

import type { StreamClock } from "../transport/stream-clock.js";
import type { WatchOutput } from "./watch-output.js";

export interface DelayedOutput extends WatchOutput {
  /** Sets how long after its arrival each event is sent, including those already held. Infinity sends nothing. */
  setDelay(ms: number): void;
  /** Drops the held events, and stops delaying. */
  discardHeld(): void;
}

interface HeldBatch {
  readonly arrivedAt: number;
  readonly events: readonly Buffer[];
  readonly bytes: number;
  readonly onSent: (() => void) | undefined;
}

/** Below this size, held events cause no backpressure, which would add a second delay to the events after them. */
const MAX_ACCEPTED_BYTES = 8 * 1024 * 1024;

/** Wraps an output. `onEvents` receives the number of events in each batch. */
export function createDelayedOutput(
  output: WatchOutput,
  clock: StreamClock,
  onEvents?: (events: number) => void,
): DelayedOutput {
  let held: HeldBatch[] = [];
  let heldBytes = 0;
  let delayMs = 0;
  let timer: unknown;

  const sendDue = (): void => {
    if (timer !== undefined) clock.clearTimeout(timer);
    timer = undefined;
    const now = clock.now();
    const firstPending = delayMs === 0 ? -1 : held.findIndex(({ arrivedAt }) => arrivedAt + delayMs > now);
    for (const { events, bytes, onSent } of held.splice(0, firstPending < 0 ? held.length : firstPending)) {
      heldBytes -= bytes;
      output.send(events, onSent);
    }
    if (held.length > 0 && Number.isFinite(delayMs))
      timer = clock.setTimeout(sendDue, held[0].arrivedAt + delayMs - now);
  };
  const setDelay = (ms: number): void => {
    delayMs = ms;
    sendDue();
  };

  return {
    begin: (mediaType) => output.begin(mediaType),
    send(events, onSent) {
      onEvents?.(events.length);
      if (delayMs === 0) return output.send(events, onSent);
      const bytes = events.reduce((sum, event) => sum + event.length, 0);
      heldBytes += bytes;
      const isAccepted = Number.isFinite(delayMs) && output.bufferedBytes + heldBytes < MAX_ACCEPTED_BYTES;
      held.push({ arrivedAt: clock.now(), events, bytes, onSent: isAccepted ? undefined : onSent });
      if (held.length === 1) sendDue();
      if (isAccepted) onSent?.();
    },
    get bufferedBytes() {
      return output.bufferedBytes + heldBytes;
    },
    end: () => output.end(),
    onClose: (run) => output.onClose(run),
    setDelay,
    discardHeld() {
      held = [];
      heldBytes = 0;
      setDelay(0);
    },
  };
}
