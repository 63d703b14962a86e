/**
 * The messages between the main thread and a cluster in a worker thread. Objects are sent as JSON text, so that parsing
 * them creates objects of the receiver's own JavaScript realm.
 */
import type { MessagePort } from "node:worker_threads";
import { ApiError } from "../../client/index.js";
import { WaitError } from "../time/wait-timeout.js";

/** The `workerData` of the worker thread. */
export interface ThreadPorts {
  readonly port: MessagePort;
  /** Carries the replies to synchronous calls, while the main thread is blocked. */
  readonly now: MessagePort;
  /** Two shared flags: whether a synchronous reply is ready, and whether the worker thread has ended. */
  readonly signal: Int32Array;
}
// The indexes of the flags in `ThreadPorts.signal`.
export const REPLY_READY = 0;
export const ENDED = 1;

/** A call to the worker thread. `cluster` is the ID of the target cluster. */
export interface ThreadCall {
  readonly id: number;
  readonly cluster: number;
  readonly operation: string;
  /** The arguments, as values that can be cloned; a function is replaced by a `CallbackHandle`. */
  readonly args: readonly unknown[];
  /** A synchronous call: the main thread blocks until the reply arrives. */
  readonly now?: true;
}

/** A reference to a predicate function in the main thread. */
export interface CallbackHandle {
  readonly callbackId: number;
}
export const isCallbackHandle = (value: unknown): value is CallbackHandle =>
  typeof value === "object" && value !== null && "callbackId" in value;

export interface ThreadReply {
  readonly id: number;
  /** JSON text; absent for undefined. */
  readonly value?: string;
  readonly error?: ThreadError;
}

/** Asks the main thread to call a predicate with an object. */
export interface CallbackRequest extends CallbackHandle {
  readonly invocationId: number;
  readonly object: string;
}

/** The main thread's reply to a `CallbackRequest`. */
export interface CallbackResult {
  readonly invocationId: number;
  readonly satisfied?: boolean;
  /** Set if the predicate threw. The error itself stays in the main thread, which rejects the original call with it. */
  readonly threw?: true;
}

/** An error in a form that can be sent between threads. */
interface ThreadError {
  readonly name: string;
  readonly message: string;
  /** The Status object, if the error is an ApiError. */
  readonly status?: ApiError["status"];
  readonly headers?: ApiError["headers"];
  /** Further properties, such as `code` and `port` of a system error. */
  readonly more?: Readonly<Record<string, unknown>>;
}

const isPrimitive = (value: unknown): boolean =>
  value === null || ["string", "number", "boolean"].includes(typeof value);

export function serializeError(error: unknown): ThreadError {
  if (error instanceof ApiError)
    return { name: error.name, message: error.message, status: error.status, headers: error.headers };
  if (!(error instanceof Error)) return { name: "Error", message: String(error) };
  return {
    name: error.name,
    message: error.message,
    more: Object.fromEntries(Object.entries(error).filter(([, value]) => isPrimitive(value))),
  };
}

const ERRORS: Readonly<Record<string, new (message: string) => Error>> = { WaitError, TypeError, RangeError };

/** Recreates an error with its original class. It gets the stack of `caller`, the call site in the main thread. */
export function deserializeError({ name, message, status, headers, more }: ThreadError, caller: Error): Error {
  const ErrorClass = ERRORS[name] ?? Error;
  const error = status ? new ApiError(status, headers) : Object.assign(new ErrorClass(message), more);
  if (error.name !== name) error.name = name;
  const callerFrames = caller.stack?.split("\n").filter((line) => /^ +at /.test(line)) ?? [];
  error.stack = [`${name}: ${message}`, ...callerFrames].join("\n");
  return error;
}
