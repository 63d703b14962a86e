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
} from "./messages.js";

type OriginMethod = keyof ReplicaOrigin;
type OriginArguments<N extends OriginMethod> = Parameters<ReplicaOrigin[N]>;
type OriginResult<N extends OriginMethod> = Awaited<ReturnType<ReplicaOrigin[N]>>;

interface PendingReplicaCall {
  resolve(value: unknown): void;
  reject(error: unknown): void;
}

/** The thread's connection to the first server. */
export class ReplicaChannel {
  readonly #port: MessagePort;
  readonly #now: MessagePort;
  readonly #signal: Int32Array;
  readonly #open = new Map<number, PendingReplicaCall>();
  #last = 0;

  constructor({ port, now, signal }: ReplicaSetup) {
    this.#port = port;
    this.#now = now;
    this.#signal = signal;
  }

  /** Calls a function and blocks the thread until the result arrives, because a decision is synchronous. */
  now<N extends OriginMethod>(name: N, ...args: OriginArguments<N>): OriginResult<N> {
    Atomics.store(this.#signal, 0, 0);
    this.#port.postMessage({ id: 0, name, args, isNow: true } satisfies ReplicaCall);
    Atomics.wait(this.#signal, 0, 0);
    const { value, error } = (receiveMessageOnPort(this.#now) as { message: ReplicaResult }).message;
    if (error) throw deserializeError(error);
    return value as OriginResult<N>;
  }

  ask<N extends OriginMethod>(name: N, ...args: OriginArguments<N>): Promise<OriginResult<N>> {
    const id = ++this.#last;
    return new Promise((resolve, reject) => {
      this.#open.set(id, { resolve: resolve, reject });
      this.#port.postMessage({ id, name, args } satisfies ReplicaCall);
    });
  }

  /** Calls a function without waiting for a result. */
  tell<N extends OriginMethod>(name: N, ...args: OriginArguments<N>): void {
    this.#port.postMessage({ id: 0, name, args } satisfies ReplicaCall);
  }

  /** Begins to receive the store's events, and requests. */
  listen(hear: (heard: WatchMessage) => void, serve: (asked: ReplicaRequest) => Promise<ReplicaResponse>): void {
    this.#port.on("message", (message: ReplicaResult | WatchMessage | ReplicaRequest) => {
      if ("watch" in message) return hear(message);
      if ("method" in message) return void this.#answer(serve(message));
      const open = this.#open.get(message.id);
      this.#open.delete(message.id);
      if (message.error) open?.reject(deserializeError(message.error));
      else open?.resolve(message.value);
    });
  }

  async #answer(answered: Promise<ReplicaResponse>): Promise<void> {
    try {
      const value = await answered;
      const { buffer, byteLength } = value.body;
      // the buffer of a long answer is transferred, not copied
      this.#port.postMessage(
        { id: 0, value } satisfies ReplicaResult,
        buffer.byteLength === byteLength ? [buffer as ArrayBuffer] : [],
      );
    } catch (error) {
      this.#port.postMessage({ id: 0, error: serializeError(error) } satisfies ReplicaResult);
    }
  }
}
