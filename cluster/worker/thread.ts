/**
 * The main thread's RPC client for a worker thread that hosts clusters. Asynchronous calls are messages. Synchronous
 * calls block in `Atomics.wait`, and read the reply from a second port. Function arguments stay in this thread, and the
 * worker calls them by ID.
 */
import { fileURLToPath } from "node:url";
import { MessageChannel, type MessagePort, receiveMessageOnPort, Worker } from "node:worker_threads";
import { createTemporaryFolder, removeTemporaryFolder } from "../../host/temporary/index.js";
import { clusterStoppedError } from "../lifecycle/lifecycle.js";
import {
  type CallbackHandle,
  type CallbackRequest,
  type CallbackResult,
  deserializeError,
  ENDED,
  REPLY_READY,
  type ThreadCall,
  type ThreadPorts,
  type ThreadReply,
} from "./messages.js";
import { requireThreadScript } from "./script.js";

/** The worker script's path, relative to this module in the `dist` bundle. */
const WORKER_SCRIPT = "../cluster/thread.js";
/**
 * The timeout of a synchronous call. It should be reached only if the worker thread has died without signalling its
 * exit.
 */
const SYNC_CALL_TIMEOUT_MS = 30_000;

interface OutstandingCall {
  /** Holds the stack trace of the code that made the call. */
  readonly caller: Error;
  readonly callbacks: readonly RegisteredCallback[];
  resolve(value: unknown): void;
  reject(error: unknown): void;
}

interface RegisteredCallback extends CallbackHandle {
  readonly callback: (object: unknown) => unknown;
  /** Set if the callback has thrown. If the call then fails, it rejects with this original error. */
  threw?: { readonly error: unknown };
}

const parseReplyValue = (json: string | undefined): unknown => (json === undefined ? undefined : JSON.parse(json));

export class WorkerThread {
  readonly #script = requireThreadScript(
    "a cluster in a thread",
    fileURLToPath(new URL(WORKER_SCRIPT, import.meta.url)),
  );
  readonly #folder = createTemporaryFolder();
  /** The flags REPLY_READY and ENDED, shared with the worker. */
  readonly #signal = new Int32Array(new SharedArrayBuffer(2 * Int32Array.BYTES_PER_ELEMENT));
  readonly #worker: Worker;
  readonly #port: MessagePort;
  readonly #syncPort: MessagePort;
  readonly #pendingCalls = new Map<number, OutstandingCall>();
  readonly #callbacks = new Map<number, RegisteredCallback>();
  readonly #ended: Promise<void>;
  #lastId = 0;
  #exitReason: string | undefined;
  /** The thread was ended on purpose, because its last cluster has stopped. */
  #wasStopped = false;
  /** The number of clusters in the thread. */
  #clusters = 0;

  constructor() {
    const main = new MessageChannel();
    const sync = new MessageChannel();
    this.#port = main.port1;
    this.#syncPort = sync.port1;
    const ports: ThreadPorts = { port: main.port2, now: sync.port2, signal: this.#signal };
    this.#worker = new Worker(this.#script, {
      workerData: ports,
      transferList: [main.port2, sync.port2],
      // Drop `execArgv` and NODE_OPTIONS, because modules that the user preloads are not meant for this thread.
      execArgv: [],
      // A worker gets no exit event when the process ends, so put its temporary files in a folder that the main thread
      // removes.
      env: { ...process.env, NODE_OPTIONS: "", TMPDIR: this.#folder, TEMP: this.#folder, TMP: this.#folder },
    });

    this.#port.on("message", (message: ThreadReply | CallbackRequest) => {
      if ("invocationId" in message) void this.#runCallback(message);
      else this.#settle(message);
    });
    this.#worker.on("error", (error) => {
      this.#exitReason = error instanceof Error ? error.message : String(error);
    });
    this.#ended = new Promise((resolve) => {
      this.#worker.once("exit", () => {
        Atomics.store(this.#signal, ENDED, 1);
        for (const id of [...this.#pendingCalls.keys()])
          this.#settle({ id, error: { name: "Error", message: this.#exitMessage() } });
        void removeTemporaryFolder(this.#folder).then(resolve, resolve);
      });
    });

    // The worker keeps the process alive only while a call is pending.
    this.#worker.unref();
    this.#port.unref();
  }

  get hasEnded(): boolean {
    return this.#signal[ENDED] !== 0;
  }

  #exitMessage(): string {
    if (this.#wasStopped) return clusterStoppedError().message;
    return `the cluster's thread has exited${this.#exitReason ? `: ${this.#exitReason}` : ""}`;
  }

  /** Builds the message for a call. Each function among the arguments is registered, and replaced with its ID. */
  #createCall(
    clusterId: number,
    operation: string,
    args: readonly unknown[],
  ): { request: ThreadCall; callbacks: RegisteredCallback[] } {
    const callbacks: RegisteredCallback[] = [];
    const clones = args.map((arg) => {
      if (typeof arg !== "function") return arg;
      const registered: RegisteredCallback = {
        callbackId: ++this.#lastId,
        callback: arg as RegisteredCallback["callback"],
      };
      callbacks.push(registered);
      this.#callbacks.set(registered.callbackId, registered);
      return { callbackId: registered.callbackId } satisfies CallbackHandle;
    });
    return { request: { id: ++this.#lastId, cluster: clusterId, operation, args: clones }, callbacks };
  }

  /** Sends a call to the thread and resolves to its result. Errors get the stack trace of `caller`. */
  call<T>(caller: Error, clusterId: number, operation: string, ...args: readonly unknown[]): Promise<T> {
    return new Promise<unknown>((resolve, reject) => {
      if (this.hasEnded) throw deserializeError({ name: "Error", message: this.#exitMessage() }, caller);
      const { request, callbacks } = this.#createCall(clusterId, operation, args);
      this.#port.postMessage(request);
      this.#pendingCalls.set(request.id, { caller, callbacks, resolve, reject });
      this.#port.ref();
    }) as Promise<T>;
  }

  /** Sends a call to the thread and blocks until the result arrives. */
  callSync<T>(caller: Error, clusterId: number, operation: string, ...args: readonly unknown[]): T {
    const { request } = this.#createCall(clusterId, operation, args);
    Atomics.store(this.#signal, REPLY_READY, 0);
    if (!this.hasEnded) {
      // `now` tells the worker to reply on the synchronous port.
      this.#port.postMessage({ ...request, now: true } satisfies ThreadCall);
      Atomics.wait(this.#signal, REPLY_READY, 0, SYNC_CALL_TIMEOUT_MS);
    }

    const reply = this.#takeSyncReply(request.id);
    if (!reply) {
      const message = this.hasEnded ? this.#exitMessage() : "the cluster's thread is not responding";
      throw deserializeError({ name: "Error", message }, caller);
    }
    if (reply.error) throw deserializeError(reply.error, caller);
    return parseReplyValue(reply.value) as T;
  }

  /**
   * Reads the reply to a synchronous call, if it has arrived. Discards late replies to earlier calls that timed out.
   */
  #takeSyncReply(callId: number): ThreadReply | undefined {
    for (;;) {
      const received = receiveMessageOnPort(this.#syncPort);
      if (!received) return undefined;
      const reply = received.message as ThreadReply;
      if (reply.id === callId) return reply;
    }
  }

  #settle({ id, value, error }: ThreadReply): void {
    const pending = this.#pendingCalls.get(id);
    this.#pendingCalls.delete(id);
    if (this.#pendingCalls.size === 0) this.#port.unref();
    if (!pending) return;

    const { caller, callbacks, resolve, reject } = pending;
    for (const { callbackId } of callbacks) this.#callbacks.delete(callbackId);
    const threw = callbacks.find((registered) => registered.threw)?.threw;
    if (!error) resolve(parseReplyValue(value));
    else reject(threw ? threw.error : deserializeError(error, caller));
  }

  async #runCallback({ callbackId, invocationId: id, object }: CallbackRequest): Promise<void> {
    const registered = this.#callbacks.get(callbackId);
    let result: CallbackResult = { invocationId: id };
    try {
      result = { invocationId: id, satisfied: Boolean(await registered?.callback(JSON.parse(object))) };
    } catch (error) {
      result = { invocationId: id, threw: true };
      if (registered) registered.threw = { error };
    }
    this.#port.postMessage(result);
  }

  /** Records that the thread hosts one more cluster. */
  retain(): void {
    this.#clusters++;
  }

  /** Records that one cluster has stopped, and ends the thread if that was the last one. */
  async release(): Promise<void> {
    this.#clusters--;
    if (this.#clusters > 0) return;
    this.#wasStopped = !this.hasEnded;
    await this.end();
  }

  async end(): Promise<void> {
    Atomics.store(this.#signal, ENDED, 1);
    this.#worker.ref();
    await this.#worker.terminate();
    await this.#ended;
  }
}
