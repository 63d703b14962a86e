import { type MessagePort, receiveMessageOnPort } from "node:worker_threads";
import {
  deserializeError,
  type ReplicaCall,
  type ReplicaOrigin,
  type ReplicaRequest,
  type ReplicaResponse,
  type ReplicaResult,
  type ReplicaSetup,
  serializeError,
  type WatchMessage,
} from "../replica-pool/messages.js";

type OriginMethod = keyof ReplicaOrigin;
type OriginArguments<N extends OriginMethod> = Parameters<ReplicaOrigin[N]>;
type OriginResult<N extends OriginMethod> = Awaited<ReturnType<ReplicaOrigin[N]>>;

/** The ID of a message that is not matched to a pending asynchronous call. The IDs of such calls start at 1. */
const NO_CALL_ID = 0;

interface PendingReplicaCall {
  resolve(value: unknown): void;
  reject(error: unknown): void;
}

/** A replica thread's connection to the main server. */
export class ReplicaChannel {
  readonly #port: MessagePort;
  readonly #syncPort: MessagePort;
  readonly #signal: Int32Array;
  readonly #pending = new Map<number, PendingReplicaCall>();
  #lastId = 0;

  constructor({ port, now, signal }: ReplicaSetup) {
    this.#port = port;
    this.#syncPort = now;
    this.#signal = signal;
  }

  /**
   * Calls the main server, and blocks this thread until the result arrives. The code that decides a write is
   * synchronous, so it cannot await a promise.
   */
  callSync<N extends OriginMethod>(name: N, ...args: OriginArguments<N>): OriginResult<N> {
    // Clear the shared flag, then sleep until it is set again. The main thread sets it after posting the result.
    Atomics.store(this.#signal, 0, 0);
    this.#port.postMessage({ id: NO_CALL_ID, name, args, isNow: true } satisfies ReplicaCall);
    // The main thread sets the flag and notifies in two steps, so a late notification for the previous call can end a
    // wait.
    while (Atomics.load(this.#signal, 0) === 0) Atomics.wait(this.#signal, 0, 0);
    const { value, error } = (receiveMessageOnPort(this.#syncPort) as { message: ReplicaResult }).message;
    if (error) throw deserializeError(error);
    return value as OriginResult<N>;
  }

  call<N extends OriginMethod>(name: N, ...args: OriginArguments<N>): Promise<OriginResult<N>> {
    const id = ++this.#lastId;
    return new Promise((resolve, reject) => {
      this.#pending.set(id, { resolve, reject });
      this.#port.postMessage({ id, name, args } satisfies ReplicaCall);
    });
  }

  /** Calls a function without waiting for a result. */
  notify<N extends OriginMethod>(name: N, ...args: OriginArguments<N>): void {
    this.#port.postMessage({ id: NO_CALL_ID, name, args } satisfies ReplicaCall);
  }

  /**
   * Starts handling messages from the main server: watch events, requests to serve, and the results of asynchronous
   * calls.
   */
  listen(
    onWatchMessage: (message: WatchMessage) => void,
    serve: (request: ReplicaRequest) => Promise<ReplicaResponse>,
  ): void {
    this.#port.on("message", (message: ReplicaResult | WatchMessage | ReplicaRequest) => {
      if ("watch" in message) return onWatchMessage(message);
      if ("method" in message) return void this.#respond(serve(message));
      const pending = this.#pending.get(message.id);
      this.#pending.delete(message.id);
      if (message.error) pending?.reject(deserializeError(message.error));
      else pending?.resolve(message.value);
    });
  }

  async #respond(response: Promise<ReplicaResponse>): Promise<void> {
    try {
      const value = await response;
      const { buffer, byteLength } = value.body;
      // Transfer the body instead of copying it, if it has its ArrayBuffer to itself. That is the case for large
      // responses.
      this.#port.postMessage(
        { id: NO_CALL_ID, value } satisfies ReplicaResult,
        buffer.byteLength === byteLength ? [buffer as ArrayBuffer] : [],
      );
    } catch (error) {
      this.#port.postMessage({ id: NO_CALL_ID, error: serializeError(error) } satisfies ReplicaResult);
    }
  }
}
