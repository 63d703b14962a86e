/**
 * A pool of API server replicas in worker threads, which share the main server's store. They decode and validate
 * expensive requests, one at a time per thread. Threads start on demand and exit when idle.
 */
import type { FastifyReply, FastifyRequest } from "fastify";
import type { ApiObject } from "../../api/kinds/object.js";
import type { KeyValue } from "../../storage/store.js";
import type { UserInfo } from "../auth/user.js";
import { ApiError } from "../errors.js";
import type { OffloadedWrite, PipelineReplicas } from "../pipeline/contracts/types.js";
import { getRequestDeadline } from "../pipeline/options/deadline.js";
import { hasManyValues, isLargeEntry } from "./cost.js";
import type { ReplicaRequest, ReplicaResponse } from "./messages.js";
import { ReplicaThread, type ReplicaThreadOptions } from "./thread.js";

/** An Accept header that asks for only the metadata of the written object. */
const ACCEPT_METADATA_ONLY = "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1, application/json";

const MAX_THREADS = 4;
const IDLE_MS = 30_000;
/**
 * A thread takes about 50 MB, and its start takes longer than most large writes. So another one starts only when all
 * have been at their requests for this long.
 */
const STALLED_MS = 1000;

/** Connection and authentication headers, which the main server has already handled. */
const STRIPPED_HEADERS = new Set([
  "authorization",
  "connection",
  "content-length",
  "cookie",
  "expect",
  "keep-alive",
  "transfer-encoding",
  "upgrade",
]);

export class ReplicaPool implements PipelineReplicas {
  readonly #threads = new Set<ReplicaThread>();
  readonly #free: ReplicaThread[] = [];
  /** Requests that wait for a thread. */
  readonly #waiting: ((thread: ReplicaThread) => void)[] = [];
  /** For each free thread, the timer that ends it after IDLE_MS. */
  readonly #idle = new Map<ReplicaThread, NodeJS.Timeout>();
  /** Runs while requests wait, and starts again whenever one of them gets a thread. */
  #stallTimer: NodeJS.Timeout | undefined;

  constructor(
    private readonly options: ReplicaThreadOptions,
    private readonly startThread = (): ReplicaThread => new ReplicaThread(options),
  ) {}

  /** Serves an authorized request in a replica. */
  async serve(request: FastifyRequest, reply: FastifyReply, user: UserInfo, query: URLSearchParams): Promise<void> {
    const { audit, method, url, body } = request;
    const headers = Object.fromEntries(
      Object.entries(request.headers).filter(
        ([name]) => !STRIPPED_HEADERS.has(name) && !name.startsWith("impersonate-"),
      ),
    );
    const response = await this.#send(
      { method, url, headers, body: body as Buffer | undefined, user, audit: audit?.level },
      query,
    );

    // Replay the audit calls that the replica recorded.
    for (const message of response.auditMessages) {
      if (message.type === "annotate") audit?.annotate(...message.args);
      else if (message.type === "logRequestObject") audit?.logRequestObject(message.metadata, () => message.text);
      else audit?.logResponseObject(message.status, () => message.text ?? "");
    }

    reply.code(response.code);
    for (const [name, value] of Object.entries(response.headers)) if (value !== undefined) reply.header(name, value);
    const { buffer, byteOffset, byteLength } = response.body;
    reply.send(Buffer.from(buffer, byteOffset, byteLength));
  }

  isLargeEntry(entry: KeyValue): boolean {
    return !this.options.services.writeInterceptors?.size && isLargeEntry(entry);
  }

  isLargeObject(object: unknown): boolean {
    return !this.options.services.writeInterceptors?.size && hasManyValues(object);
  }

  /** Runs a write of one of the cluster's own components in a replica. Throws an ApiError if it fails. */
  async write({
    method,
    url,
    contentType,
    body,
    needsFullResponse,
    user,
    userAgent,
    annotate,
  }: OffloadedWrite): Promise<ApiObject> {
    const headers = {
      accept: needsFullResponse ? "application/json" : ACCEPT_METADATA_ONLY,
      "content-type": contentType,
      "user-agent": userAgent,
    };
    const request: ReplicaRequest = {
      method,
      url,
      headers,
      body: Buffer.from(body),
      user,
      trusted: true,
      audit: annotate && "Metadata",
    };
    const { code, body: text, auditMessages } = await this.#send(request, new URLSearchParams());

    for (const message of auditMessages) {
      if (message.type === "annotate") annotate?.(...(message.args as Parameters<typeof annotate>));
    }

    const response = JSON.parse(Buffer.from(text.buffer, text.byteOffset, text.byteLength).toString("utf8"));
    if (code >= 400) throw new ApiError(response);
    return response;
  }

  async close(): Promise<void> {
    clearTimeout(this.#stallTimer);
    for (const timer of this.#idle.values()) clearTimeout(timer);
    await Promise.all([...this.#threads].map((thread) => thread.end()));
  }

  /**
   * Sends a request to a replica thread. Terminates the thread at the request's deadline, because some requests would
   * run for a very long time.
   */
  async #send(request: ReplicaRequest, query: URLSearchParams): Promise<ReplicaResponse> {
    const { expiresAt, timeoutError } = getRequestDeadline(query);
    const thread = await this.#acquire();
    let timer: NodeJS.Timeout | undefined;
    const timedOut = new Promise<never>((_, reject) => {
      timer = setTimeout(() => {
        reject(timeoutError());
        void thread.end();
      }, expiresAt - performance.now());
    });
    try {
      return await Promise.race([thread.send(request), timedOut]);
    } finally {
      clearTimeout(timer);
      this.#release(thread);
    }
  }

  /** Takes a free thread or starts the first one. If all threads are busy, waits for one. */
  #acquire(): ReplicaThread | Promise<ReplicaThread> {
    for (let free = this.#free.pop(); free; free = this.#free.pop()) {
      clearTimeout(this.#idle.get(free));
      this.#idle.delete(free);
      if (!free.hasEnded) return free;
      this.#threads.delete(free);
    }
    if (this.#threads.size === 0) return this.#spawn();
    const { promise, resolve } = Promise.withResolvers<ReplicaThread>();
    this.#waiting.push(resolve);
    if (this.#waiting.length === 1) this.#restartStallTimer();
    return promise;
  }

  #restartStallTimer(): void {
    clearTimeout(this.#stallTimer);
    if (this.#waiting.length === 0) return;
    this.#stallTimer = setTimeout(() => {
      if (this.#threads.size < MAX_THREADS) this.#release(this.#spawn());
    }, STALLED_MS).unref();
  }

  #spawn(): ReplicaThread {
    const thread = this.startThread();
    this.#threads.add(thread);
    return thread;
  }

  #release(thread: ReplicaThread): void {
    if (thread.hasEnded) this.#threads.delete(thread);
    const nextWaiter = this.#waiting.shift();
    this.#restartStallTimer();
    if (nextWaiter) nextWaiter(thread.hasEnded ? this.#spawn() : thread);
    else if (!thread.hasEnded) {
      this.#free.push(thread);
      const idleTimer = setTimeout(() => void this.#endIdleThread(thread), IDLE_MS).unref();
      this.#idle.set(thread, idleTimer);
    }
  }

  async #endIdleThread(thread: ReplicaThread): Promise<void> {
    this.#free.splice(this.#free.indexOf(thread), 1);
    this.#threads.delete(thread);
    this.#idle.delete(thread);
    await thread.end();
  }
}
