/** Keeps an informer in sync with the server, by list and watch. Source: client-go tools/cache/reflector.go. */
import type { IncomingMessage } from "node:http";
import type { ApiObject } from "../../api/kinds/object.js";
import { ApiError, isForbidden, type Status } from "../../server/errors.js";
import { resourcePath } from "../paths.js";
import type { ApiConnection, Sleep } from "./connection.js";
import { isServed } from "./discovery.js";
import { errorFromResponse, hasServerStatus } from "./errors.js";
import { isNewerResourceVersion, type RemoteInformer } from "./informer.js";
import { isExpired, type ListRequest, listAll, listQuery } from "./list.js";
import { readJson, readResponse, type SendRequest } from "./requests.js";

export interface ReflectorOptions {
  readonly server: ApiConnection;
  readonly send: SendRequest;
  readonly request: ListRequest & Required<Pick<ListRequest, "transform">>;
  readonly informer: RemoteInformer;
  /** Called with new and changed objects, which are added to the cache only after the promise resolves. */
  beforeCaching(objects: readonly ApiObject[]): Promise<unknown> | undefined;
  /** Called when a list or watch fails, before it is retried. */
  onError(error: Error): void;
  readonly sleep: Sleep;
  readonly random: () => number;
}

interface ReceivedEvent {
  readonly type: "ADDED" | "MODIFIED" | "DELETED" | "BOOKMARK" | "ERROR";
  readonly object: ApiObject;
}

/** Source: defaultBackoffInit, defaultBackoffMax, defaultBackoffReset. */
const BACKOFF_INITIAL_MS = 800;
const BACKOFF_MAX_MS = 30_000;
const BACKOFF_RESET_MS = 120_000;
/**
 * Each watch lasts between one and two times this long, chosen at random so that watches do not all end at once.
 * Source: defaultMinWatchTimeout.
 */
const MIN_WATCH_TIMEOUT_SECONDS = 300;
/** A watch that is silent for this long is assumed dead, because bookmarks arrive about once a minute. */
const WATCH_IDLE_TIMEOUT_MS = 180_000;
/** A watch that ends within this time without any events counts as a failure. */
const VERY_SHORT_WATCH_MS = 1000;
/** After these codes, a watch resumes without a relist: the server is busy, or the credentials need renewing. */
const TRANSIENT_STATUS_CODES: readonly number[] = [401, 403, 429, 503, 504];

export class Reflector {
  /**
   * Resolves after the initial list. Rejects if the server rejects that list, although the reflector keeps retrying.
   */
  readonly whenSynced: Promise<void>;
  /** Resolves or rejects `whenSynced`. */
  #settle!: { readonly resolve: () => void; readonly reject: (error: Error) => void };
  /** The resourceVersion to watch from. Undefined if a list is needed. */
  #resumeVersion: string | undefined;
  /** The last resourceVersion seen, kept even after it has expired. */
  #lastVersion = "";
  /** Set when the connection breaks. The server may then have been recreated, with resourceVersions that start over. */
  #mayHaveReset = false;
  #delay = BACKOFF_INITIAL_MS;
  #failedAt = Number.NEGATIVE_INFINITY;
  #isStopped = false;
  /** Aborts the current watch, or the pause before the next one. */
  #attemptAbort = new AbortController();

  constructor(private readonly options: ReflectorOptions) {
    this.whenSynced = new Promise((resolve, reject) => {
      this.#settle = { resolve, reject };
    });
    // Avoid an unhandled rejection if no caller awaits `whenSynced`.
    this.whenSynced.catch(() => {});
    void this.#run();
  }

  /** Whether the watch has yet to reach this version. */
  hasNotReached(version: string | undefined): boolean {
    return this.#resumeVersion !== undefined && isNewerResourceVersion(version, this.#resumeVersion);
  }

  /** Resumes the watch on a new connection, without waiting for the backoff. */
  reconnect(): void {
    this.#mayHaveReset = true;
    this.#attemptAbort.abort();
  }

  stop(): void {
    this.#isStopped = true;
    this.#attemptAbort.abort();
    this.#settle.resolve();
  }

  async #run(): Promise<void> {
    while (!this.#isStopped) {
      this.#attemptAbort = new AbortController();
      try {
        if (this.#mayHaveReset && this.#resumeVersion !== undefined) {
          const hasReset = await this.#hasServerReset();
          if (hasReset) this.#resumeVersion = undefined;
        }
        this.#mayHaveReset = false;
        this.#resumeVersion ??= await this.#list();

        const startTime = performance.now();
        const eventCount = await this.#watch(this.#resumeVersion);
        if (eventCount === 0 && performance.now() - startTime < VERY_SHORT_WATCH_MS) await this.#backOff();
      } catch (error) {
        if (!this.#attemptAbort.signal.aborted) await this.#handleFailure(error as Error);
      }
    }
  }

  /** Handles a failed list or watch. The cache is kept, unless discovery confirms that the resource is not served. */
  async #handleFailure(error: Error): Promise<void> {
    const { informer, request, onError } = this.options;
    // An error without a status means that the connection broke.
    if (!hasServerStatus(error)) this.#mayHaveReset = true;
    else if (!TRANSIENT_STATUS_CODES.includes(error.code)) this.#resumeVersion = undefined;

    if (await this.#meansNotServed(error)) {
      this.#resumeVersion = undefined;
      // A resource that is not served has no objects, so empty the cache and count it as synced.
      informer.clear(request.namespace);
      this.#settle.resolve();
    } else if (!isExpired(error) && !this.#attemptAbort.signal.aborted) {
      onError(error);
      if (hasServerStatus(error) && error.code !== 404) this.#settle.reject(error);
    }
    await this.#backOff();
  }

  async #meansNotServed(error: Error): Promise<boolean> {
    if (!(error instanceof ApiError) || error.code !== 404) return false;
    const { send, request } = this.options;
    // Ask discovery whether the resource is served. If that request is forbidden, the responses do come from the API
    // server, so trust the 404.
    return isServed(send, request.ref, { userAgent: request.userAgent, signal: this.#attemptAbort.signal }).then(
      (served) => !served,
      isForbidden,
    );
  }

  async #backOff(): Promise<void> {
    if (this.#attemptAbort.signal.aborted) return;
    const now = performance.now();
    if (now - this.#failedAt > BACKOFF_RESET_MS) this.#delay = BACKOFF_INITIAL_MS;
    this.#failedAt = now;
    const delay = this.#delay * (1 + this.options.random());
    this.#delay = Math.min(this.#delay * 2, BACKOFF_MAX_MS);
    await this.options.sleep(delay, this.#attemptAbort.signal);
  }

  /** Whether the server's resourceVersion is older than the last one seen. A resumed watch would then get no events. */
  async #hasServerReset(): Promise<boolean> {
    const { send, request } = this.options;
    const { ref, namespace, userAgent } = request;
    const path = `${resourcePath(ref, namespace)}?limit=1`;
    const { metadata } = await send<ApiObject>({
      method: "GET",
      path,
      ref,
      userAgent,
      signal: this.#attemptAbort.signal,
    });
    return isNewerResourceVersion(this.#lastVersion, metadata.resourceVersion);
  }

  /** Lists all objects into the informer, and returns the list's resourceVersion. */
  async #list(): Promise<string> {
    const { send, request, informer } = this.options;
    const { items, resourceVersion } = await listAll(send, request);
    await this.options.beforeCaching(items);
    if (this.#isStopped) return resourceVersion;
    const hasServerReset = isNewerResourceVersion(this.#lastVersion, resourceVersion);
    runHandlers(() => informer.replace(request.namespace, items, resourceVersion, hasServerReset));
    this.#lastVersion = resourceVersion;
    this.#settle.resolve();
    return resourceVersion;
  }

  /** Watches from a resourceVersion until the watch ends, and returns the number of events. */
  async #watch(resourceVersion: string): Promise<number> {
    const { server, request, random } = this.options;
    const { ref, namespace, userAgent } = request;
    const timeoutSeconds = String(Math.round(MIN_WATCH_TIMEOUT_SECONDS * (1 + random())));
    const query = listQuery(request, { watch: "true", allowWatchBookmarks: "true", resourceVersion, timeoutSeconds });
    const headers = { accept: "application/json", ...(userAgent && { "user-agent": userAgent }) };
    const response = await server.request("GET", `${resourcePath(ref, namespace)}?${query}`, {
      headers,
      timeoutMs: WATCH_IDLE_TIMEOUT_MS,
      signal: this.#attemptAbort.signal,
    });
    if (response.statusCode !== 200) throw errorFromResponse(await readResponse(response), { method: "GET", ref });

    let eventCount = 0;
    try {
      for await (const lines of readLineBatches(response)) {
        await this.#handleEvents(lines.map(parseEvent));
        eventCount += lines.length;
      }
    } catch (error) {
      if (error instanceof ApiError) throw error;
      // The connection broke, or delivered something other than watch events.
      this.#mayHaveReset = true;
    } finally {
      response.destroy();
    }
    return eventCount;
  }

  async #handleEvents(receivedEvents: readonly ReceivedEvent[]): Promise<void> {
    const { informer, beforeCaching, request } = this.options;
    const events = receivedEvents.map(({ type, object }) => ({
      type,
      object: type === "ERROR" || type === "BOOKMARK" ? object : request.transform(object),
    }));
    const addedOrModified = events.filter(({ type }) => type === "ADDED" || type === "MODIFIED");
    await beforeCaching(addedOrModified.map(({ object }) => object));

    for (const { type, object } of events) {
      if (this.#isStopped) return;
      if (type === "ERROR") throw new ApiError(object as unknown as Status);
      if (type === "DELETED") runHandlers(() => informer.remove(object));
      else if (type !== "BOOKMARK") runHandlers(() => informer.put(object));
      this.#resumeVersion = object.metadata.resourceVersion;
      this.#lastVersion = this.#resumeVersion ?? this.#lastVersion;
    }
  }
}

/** Parses a watch event. Throws for other JSON, such as a gateway's error. */
function parseEvent(line: string): ReceivedEvent {
  const event = readJson(line) as ReceivedEvent;
  if (event.type !== "ERROR" && !event.object?.metadata?.resourceVersion) throw new Error("not a watch event");
  return event;
}

/**
 * Applies a cache change, which runs the informer's handlers. If a handler throws, the error becomes an uncaught
 * exception, because it is a bug that a relist cannot fix.
 */
function runHandlers(change: () => void): void {
  try {
    change();
  } catch (error) {
    queueMicrotask(() => {
      throw error;
    });
  }
}

/** Yields the complete lines of a response in batches, as they arrive. */
async function* readLineBatches(response: IncomingMessage): AsyncGenerator<readonly string[]> {
  let buffered: string[] = [];
  for await (const chunk of response.setEncoding("utf8") as AsyncIterable<string>) {
    const lastNewline = chunk.lastIndexOf("\n");
    if (lastNewline < 0) {
      buffered.push(chunk);
      continue;
    }
    buffered.push(chunk.slice(0, lastNewline));
    yield buffered.join("").split("\n").filter(Boolean);
    buffered = [chunk.slice(lastNewline + 1)];
  }
}
