import { MessageChannel, type MessagePort, Worker } from "node:worker_threads";
import {
  deserializeError,
  type ReplicaCall,
  type ReplicaOrigin,
  type ReplicaRequest,
  type ReplicaResponse,
  type ReplicaResult,
  type ReplicaSettings,
  type ReplicaSetup,
  serializeError,
} from "./messages.js";
import { createOrigin, type OriginOptions } from "./origin.js";

export interface ReplicaThreadOptions extends OriginOptions {
  /** The thread's script. */
  readonly script: string;
  readonly settings: ReplicaSettings;
}

interface PendingReplicaRequest {
  resolve(response: ReplicaResponse): void;
  reject(error: unknown): void;
}

/** V8's default would add 45 MB to the process after a few large writes. */
const YOUNG_GENERATION_MB = 12;

/** A worker thread that runs an API server replica. It handles one request at a time. */
export class ReplicaThread {
  readonly #worker: Worker;
  readonly #port: MessagePort;
  /** Carries the results of the replica's blocking calls. */
  readonly #syncPort: MessagePort;
  /** The replica waits on this flag during a blocking call. It is set to 1 when the result is ready. */
  readonly #signal = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  /** The operations that the replica can call in the main thread. */
  readonly #origin: ReturnType<typeof createOrigin>;
  #pending: PendingReplicaRequest | undefined;
  hasEnded = false;

  constructor(options: ReplicaThreadOptions) {
    const main = new MessageChannel();
    const syncChannel = new MessageChannel();
    this.#port = main.port1;
    this.#syncPort = syncChannel.port1;
    this.#worker = new Worker(options.script, {
      workerData: {
        port: main.port2,
        now: syncChannel.port2,
        signal: this.#signal,
        settings: options.settings,
      } satisfies ReplicaSetup,
      transferList: [main.port2, syncChannel.port2],
      // Do not inherit Node's options, so that modules preloaded into the process are not loaded into this thread too.
      execArgv: [],
      resourceLimits: { maxYoungGenerationSizeMb: YOUNG_GENERATION_MB },
      env: { ...process.env, NODE_OPTIONS: "" },
    });

    this.#origin = createOrigin(options, (message) => this.#port.postMessage(message));
    this.#port.on("message", (message: ReplicaCall | ReplicaResult) => {
      if ("name" in message) void this.#answerCall(message);
      else this.#settle(message);
    });
    this.#worker.once("error", (error) => this.#fail(error));
    this.#worker.once("exit", () => this.#fail(new Error("the thread that served this request has ended")));
    // Do not let the thread keep the process alive. While a request is pending, the client's open connection does that.
    for (const handle of [this.#worker, this.#port, this.#syncPort]) handle.unref();
  }

  send(request: ReplicaRequest): Promise<ReplicaResponse> {
    return new Promise((resolve, reject) => {
      this.#pending = { resolve, reject };
      this.#port.postMessage(request);
    });
  }

  async end(): Promise<void> {
    this.#fail(new Error("the server has stopped"));
    await this.#worker.terminate();
    this.#port.close();
  }

  #settle({ value, error }: ReplicaResult): void {
    const pending = this.#pending;
    this.#pending = undefined;
    if (error) pending?.reject(deserializeError(error));
    else pending?.resolve(value as ReplicaResponse);
  }

  #fail(error: unknown): void {
    this.hasEnded = true;
    this.#origin.stop();
    this.#pending?.reject(error);
    this.#pending = undefined;
  }

  async #answerCall({ id, name, args, isNow: isBlocking }: ReplicaCall): Promise<void> {
    const result = await perform(this.#origin, name, args).then(
      (value): ReplicaResult => ({ id, value }),
      (error): ReplicaResult => ({ id, error: serializeError(error) }),
    );
    if (isBlocking) {
      // Post the result, and then wake the thread.
      this.#syncPort.postMessage(result);
      Atomics.store(this.#signal, 0, 1);
      Atomics.notify(this.#signal, 0);
      return;
    }
    // An `id` of 0 means that no result is expected.
    if (id) this.#port.postMessage(result);
  }
}

const perform = async (origin: ReplicaOrigin, name: keyof ReplicaOrigin, args: readonly unknown[]): Promise<unknown> =>
  // biome-ignore lint/suspicious/noExplicitAny: ReplicaChannel has already type-checked the arguments
  (origin[name] as any)(...args);
