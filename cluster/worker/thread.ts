/** A worker thread with clusters, as the main thread sees it. */
import { fileURLToPath } from "node:url";
import { MessageChannel, type MessagePort, receiveMessageOnPort, Worker } from "node:worker_threads";
import { removeFolder, temporaryFolder } from "../state/temporary/index.js";
import {
  ANSWERED,
  type ThreadReply,
  type CallbackRequest,
  ENDED,
  deserializeError,
  type CallbackHandle,
  type CallbackResult,
  type ThreadCall,
  type ThreadPorts,
} from "./messages.js";

/** In the bundle, this module and the thread's script are in neighbouring folders of dist. */
const MAIN = "../cluster/thread.js";
/** How long a blocking call waits. The worker thread never takes this long, unless it has ended without notice. */
const SYNC_CALL_TIMEOUT_MS = 30_000;

interface OutstandingCall {
  readonly caller: Error;
  readonly functions: readonly RegisteredCallback[];
  resolve(value: unknown): void;
  reject(error: unknown): void;
}

interface RegisteredCallback extends CallbackHandle {
  readonly holds: (object: unknown) => unknown;
  threw?: { readonly error: unknown };
}

export class WorkerThread {
  readonly #folder = temporaryFolder();
  readonly #signal = new Int32Array(new SharedArrayBuffer(8));
  readonly #worker: Worker;
  readonly #port: MessagePort;
  readonly #now: MessagePort;
  readonly #asked = new Map<number, OutstandingCall>();
  readonly #judging = new Map<number, RegisteredCallback>();
  readonly #ended: Promise<void>;
  #last = 0;
  #why: string | undefined;
  /** The number of clusters in the thread. */
  #clusters = 0;

  constructor() {
    const [main, now] = [new MessageChannel(), new MessageChannel()];
    this.#port = main.port1;
    this.#now = now.port1;
    const surroundings: ThreadPorts = { port: main.port2, now: now.port2, signal: this.#signal };
    this.#worker = new Worker(fileURLToPath(new URL(MAIN, import.meta.url)), {
      workerData: surroundings,
      transferList: [main.port2, now.port2],
      // modules that the user preloads are not meant for this thread
      execArgv: [],
      // a worker thread is not told when its process ends, so its temporary folders are inside one that the main thread removes
      env: { ...process.env, NODE_OPTIONS: "", TMPDIR: this.#folder, TEMP: this.#folder, TMP: this.#folder },
    });
    this.#port.on("message", (message: ThreadReply | CallbackRequest) => ("case" in message ? void this.#judge(message) : this.#settle(message)));
    this.#worker.on("error", (error) => {
      this.#why = error instanceof Error ? error.message : String(error);
    });
    this.#ended = new Promise((resolve) => {
      this.#worker.once("exit", () => {
        Atomics.store(this.#signal, ENDED, 1);
        for (const id of [...this.#asked.keys()]) this.#settle({ id, error: { name: "Error", message: this.#obituary() } });
        void removeFolder(this.#folder).then(resolve, resolve);
      });
    });
    // it keeps the process alive only while a caller waits for an answer
    this.#worker.unref();
    this.#port.unref();
  }

  get hasEnded(): boolean {
    return this.#signal[ENDED] !== 0;
  }

  #obituary(): string {
    return `the thread of this cluster has ended${this.#why ? `: ${this.#why}` : ""}`;
  }

  #question(cluster: number, operation: string, given: readonly unknown[], functions: RegisteredCallback[]): ThreadCall {
    const clones = given.map((one) => {
      if (typeof one !== "function") return one;
      const judging: RegisteredCallback = { judge: ++this.#last, holds: one as RegisteredCallback["holds"] };
      functions.push(judging);
      this.#judging.set(judging.judge, judging);
      return { judge: judging.judge } satisfies CallbackHandle;
    });
    return { id: ++this.#last, cluster, operation, given: clones };
  }

  /** Sends a question, and resolves to the answer. `caller`: has the stack for errors. */
  call<T>(caller: Error, cluster: number, operation: string, ...given: readonly unknown[]): Promise<T> {
    return new Promise<unknown>((resolve, reject) => {
      if (this.hasEnded) throw deserializeError({ name: "Error", message: this.#obituary() }, caller);
      const functions: RegisteredCallback[] = [];
      const question = this.#question(cluster, operation, given, functions);
      this.#port.postMessage(question);
      this.#asked.set(question.id, { caller, functions, resolve, reject });
      this.#port.ref();
    }) as Promise<T>;
  }

  /** Sends a question, and blocks until the answer is there. */
  callSync<T>(caller: Error, cluster: number, operation: string, ...given: readonly unknown[]): T {
    const question = this.#question(cluster, operation, given, []);
    Atomics.store(this.#signal, ANSWERED, 0);
    if (!this.hasEnded) {
      this.#port.postMessage({ ...question, now: true } satisfies ThreadCall);
      Atomics.wait(this.#signal, ANSWERED, 0, SYNC_CALL_TIMEOUT_MS);
    }
    for (let got = receiveMessageOnPort(this.#now); got; got = receiveMessageOnPort(this.#now)) {
      const { id, value, error } = got.message as ThreadReply;
      if (id !== question.id) continue;
      if (error) throw deserializeError(error, caller);
      return (value === undefined ? undefined : JSON.parse(value)) as T;
    }
    throw deserializeError({ name: "Error", message: this.hasEnded ? this.#obituary() : "the thread of this cluster does not answer" }, caller);
  }

  #settle({ id, value, error }: ThreadReply): void {
    const asked = this.#asked.get(id);
    this.#asked.delete(id);
    if (this.#asked.size === 0) this.#port.unref();
    if (!asked) return;
    const { caller, functions, resolve, reject } = asked;
    for (const { judge } of functions) this.#judging.delete(judge);
    const threw = functions.find((one) => one.threw)?.threw;
    if (!error) resolve(value === undefined ? undefined : JSON.parse(value));
    else reject(threw ? threw.error : deserializeError(error, caller));
  }

  async #judge({ judge, case: id, object }: CallbackRequest): Promise<void> {
    const judging = this.#judging.get(judge);
    let judgement: CallbackResult = { case: id };
    try {
      judgement = { case: id, holds: Boolean(await judging?.holds(JSON.parse(object))) };
    } catch (error) {
      judgement = { case: id, threw: true };
      if (judging) judging.threw = { error };
    }
    this.#port.postMessage(judgement);
  }

  retain(): void {
    this.#clusters++;
  }

  /** Ends the thread when its last cluster has stopped. */
  async release(): Promise<void> {
    if (--this.#clusters > 0) return;
    await this.end();
  }

  async end(): Promise<void> {
    Atomics.store(this.#signal, ENDED, 1);
    this.#worker.ref();
    await this.#worker.terminate();
    await this.#ended;
  }
}
