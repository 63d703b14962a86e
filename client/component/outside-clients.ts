/**
 * How long a cluster waits for clients and servers outside of it, in real milliseconds. Their work cannot be counted.
 * None of these limits runs out on simulated work that can still go on.
 */
export const OUTSIDE_CLIENT_WAIT_MS = {
  /** A call waits this long for a component whose request is held by a webhook or a fault. */
  response: 2000,
  /** The same, while a cluster starts. */
  responseAtStart: 10_000,
  /** The same, between two timers of a skipping clock. A slow webhook must not block all other timers. */
  responseBetweenTimers: 100,
  /** A watching client has this long to react to a change before time skips. */
  reaction: 20,
} as const;
