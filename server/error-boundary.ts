/**
 * Gives uncaught errors an owner, in a process that has several clusters. Timers, promises and servers belong to the
 * boundary in which they were created, because Node's asynchronous context follows them. A queue that several clusters
 * share must use `bindToBoundary`, or its tasks would belong to whichever cluster woke it.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { subscribe } from "node:diagnostics_channel";
import type { EventEmitter } from "node:events";

/** Receives the uncaught errors of everything that was started in it. It must not throw. */
export type ErrorBoundary = (error: unknown) => void;

/** Node tracks no context until the first `run`, so a process without boundaries pays nothing. */
const boundaries = new AsyncLocalStorage<ErrorBoundary>();

/** Runs `work` in a boundary. What `work` itself throws or returns goes to the caller. */
export const runInBoundary = <T>(boundary: ErrorBoundary, work: () => T): T => boundaries.run(boundary, work);

/** Passes an error to the current boundary, and returns false if there is none. Works in `uncaughtException`. */
export function reportToBoundary(error: unknown): boolean {
  const boundary = boundaries.getStore();
  boundary?.(error);
  return boundary !== undefined;
}

/** Returns a callback that runs in the current boundary, and throws to it, whoever calls it. */
export function bindToBoundary<Args extends unknown[], Result>(
  callback: (...args: Args) => Result,
): (...args: Args) => Result | undefined {
  const boundary = boundaries.getStore();
  if (!boundary) return callback;
  return (...args) => {
    try {
      return boundaries.run(boundary, callback, ...args);
    } catch (error) {
      boundary(error);
      return undefined;
    }
  };
}

/** Moves the listeners of a connection that was opened elsewhere into the current boundary. */
export function adoptConnection(connection: EventEmitter): void {
  if (!boundaries.getStore()) return;
  const emit = bindToBoundary(connection.emit.bind(connection));
  connection.emit = (event, ...args) => emit(event, ...args) ?? true;
}

/**
 * Makes each accepted connection belong to the boundary of its server, because Node gives it no context. This applies to
 * the whole process, so only commands call it.
 */
export function adoptAcceptedConnections(): void {
  subscribe("net.server.socket", (message) => adoptConnection((message as { socket: EventEmitter }).socket));
}
