/**
 * More API servers over the same store, each in its own thread: they decode and validate long requests, while the first
 * server handles all others. Real clusters also have several over one etcd. A thread handles one request at a time,
 * starts when none is free, and ends after some idle time.
 */
import type { FastifyReply, FastifyRequest } from "fastify";
import type { ApiObject } from "../../api/kinds/object.js";
import type { KeyValue } from "../../storage/store.js";
import { ApiError } from "../errors.js";
import { getRequestDeadline } from "../http/deadline.js";
import type { OffloadedWrite, PipelineReplicas, UserInfo } from "../pipeline/types.js";
import { hasManyValues, isLarge } from "./cost.js";
import type { ReplicaRequest, ReplicaResponse } from "./messages.js";
import { ReplicaThread, type ReplicaThreadOptions } from "./thread.js";

const METADATA = "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1, application/json";

const MOST = 4;
const IDLE_MS = 30_000;

/** Headers for the connection and for authentication, which the first server has handled. */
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
  readonly #idle = new Map<ReplicaThread, NodeJS.Timeout>();

  constructor(private readonly options: ReplicaThreadOptions) {}

  /** Answers an authorized request, as the first server would. */
  async serve(request: FastifyRequest, reply: FastifyReply, user: UserInfo, query: URLSearchParams): Promise<void> {
    const { audit, method, url, body } = request;
    const headers = Object.fromEntries(
      Object.entries(request.headers).filter(
        ([name]) => !STRIPPED_HEADERS.has(name) && !name.startsWith("impersonate-"),
      ),
    );
    const answered = await this.#ask(
      { method, url, headers, body: body as Buffer | undefined, user, audit: audit?.wants },
      query,
    );
    for (const one of answered.auditMessages) {
      if (one.type === "annotate") audit?.annotate(...one.args);
      else if (one.type === "logRequestObject") audit?.logRequestObject(one.metadata, () => one.text);
      else audit?.logResponseObject(one.status, () => one.text ?? "");
    }
    reply.code(answered.code);
    for (const [name, value] of Object.entries(answered.headers)) if (value !== undefined) reply.header(name, value);
    const { buffer, byteOffset, byteLength } = answered.body;
    reply.send(Buffer.from(buffer, byteOffset, byteLength));
  }

  isLarge(entry: KeyValue): boolean {
    return isLarge(entry);
  }

  isLargeObject(object: unknown): boolean {
    return hasManyValues(object);
  }

  async write({ method, url, type, body, isWhole, user, userAgent, annotate }: OffloadedWrite): Promise<ApiObject> {
    const headers = { accept: isWhole ? "application/json" : METADATA, "content-type": type, "user-agent": userAgent };
    const asked: ReplicaRequest = {
      method,
      url,
      headers,
      body: Buffer.from(body),
      user,
      trusted: true,
      audit: annotate && "Metadata",
    };
    const { code, body: text, auditMessages } = await this.#ask(asked, new URLSearchParams());
    for (const one of auditMessages)
      if (one.type === "annotate") annotate?.(...(one.args as Parameters<typeof annotate>));
    const answer = JSON.parse(Buffer.from(text.buffer, text.byteOffset, text.byteLength).toString("utf8"));
    if (code >= 400) throw new ApiError(answer);
    return answer;
  }

  async close(): Promise<void> {
    for (const timer of this.#idle.values()) clearTimeout(timer);
    await Promise.all([...this.#threads].map((thread) => thread.end()));
  }

  /** Ends when the client disconnects, because some requests would take very long, on a real server too. */
  async #ask(asked: ReplicaRequest, query: URLSearchParams): Promise<ReplicaResponse> {
    const { until, timeoutError: over } = getRequestDeadline(query);
    const thread = await this.#take();
    let timer: NodeJS.Timeout | undefined;
    const late = new Promise<never>((_, reject) => {
      timer = setTimeout(() => {
        reject(over());
        void thread.end();
      }, until - performance.now());
    });
    try {
      return await Promise.race([thread.ask(asked), late]);
    } finally {
      clearTimeout(timer);
      this.#leave(thread);
    }
  }

  #take(): ReplicaThread | Promise<ReplicaThread> {
    for (let free = this.#free.pop(); free; free = this.#free.pop()) {
      clearTimeout(this.#idle.get(free));
      this.#idle.delete(free);
      if (!free.hasEnded) return free;
      this.#threads.delete(free);
    }
    return this.#threads.size < MOST ? this.#begin() : new Promise((resolve) => this.#waiting.push(resolve));
  }

  #begin(): ReplicaThread {
    const thread = new ReplicaThread(this.options);
    this.#threads.add(thread);
    return thread;
  }

  #leave(thread: ReplicaThread): void {
    if (thread.hasEnded) this.#threads.delete(thread);
    const next = this.#waiting.shift();
    if (next) next(thread.hasEnded ? this.#begin() : thread);
    else if (!thread.hasEnded) {
      this.#free.push(thread);
      this.#idle.set(thread, setTimeout(() => void this.#end(thread), IDLE_MS).unref());
    }
  }

  async #end(thread: ReplicaThread): Promise<void> {
    this.#free.splice(this.#free.indexOf(thread), 1);
    this.#threads.delete(thread);
    this.#idle.delete(thread);
    await thread.end();
  }
}
