import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";
import type { RestTransport } from "../../client/remote/transport.js";
import type { LoadReport } from "./report.js";
import type { LoadRequest } from "./request.js";

/** The concurrency limit. It stays below kube-apiserver's limit on concurrent writes, which other clients share. */
const MAX_IN_FLIGHT = 50;
/** Slightly longer than kube-apiserver's own limit of a minute. */
const REQUEST_TIMEOUT_MS = 70_000;
/**
 * The send loop yields to the event loop after this many requests. Skipped requests do no I/O, so a long run of them
 * would otherwise block signal handlers.
 */
const REQUESTS_PER_TURN = 1000;

interface LoadPlayerOptions {
  readonly server: RestTransport;
  readonly report: LoadReport;
  /** Stops the run. Requests in flight still complete. */
  readonly signal: AbortSignal;
  /** Runs before a request is sent. */
  readonly beforeRequest?: (request: LoadRequest) => Promise<void> | undefined;
  /** Receives the response to each request that has created an object. */
  readonly onCreated?: (request: LoadRequest, responseBody: string) => void;
}

/** Tracks the requests in flight, and keeps the requests for one object in order. */
class InFlightLoadRequests {
  private readonly completions = new Set<Promise<void>>();
  /** The completion of the last request in flight for each object. */
  private readonly lastByObject = new Map<string, Promise<void>>();
  private onSlotFree = (): void => {};

  get isFull(): boolean {
    return this.completions.size >= MAX_IN_FLIGHT;
  }

  /** Calls `sendRequest` after the request in flight for the same object, or else the one for its Namespace. */
  add({ objectPath, namespace }: LoadRequest, sendRequest: () => Promise<void>): void {
    const predecessor = this.lastByObject.get(objectPath) ?? this.lastByObject.get(`/api/v1/namespaces/${namespace}`);
    const sent = predecessor ? predecessor.then(sendRequest) : sendRequest();
    const completion: Promise<void> = sent.finally(() => {
      this.completions.delete(completion);
      this.onSlotFree();
      if (this.lastByObject.get(objectPath) === completion) this.lastByObject.delete(objectPath);
    });
    this.completions.add(completion);
    this.lastByObject.set(objectPath, completion);
  }

  untilSlotFree(): Promise<void> {
    return new Promise((resolve) => {
      this.onSlotFree = resolve;
    });
  }

  untilAllComplete(): Promise<unknown> {
    return Promise.all(this.completions);
  }
}

/** Sends each request at its scheduled time, with at most 50 in flight. */
export async function play(
  requests: Iterable<LoadRequest> | AsyncIterable<LoadRequest>,
  options: LoadPlayerOptions,
): Promise<void> {
  const { signal } = options;
  const startedAt = performance.now();
  const inFlight = new InFlightLoadRequests();
  /** The objects that this run could not create. */
  const failedCreates = new Set<string>();
  let count = 0;
  for await (const request of requests) {
    count++;
    if (count % REQUESTS_PER_TURN === 0) await nextTurn();
    const delayMs = request.sendAtMs - (performance.now() - startedAt);
    // Do not sleep for less than the timer resolution of 1 ms.
    if (delayMs > 1) await sleep(delayMs, undefined, { signal }).catch(() => {});
    if (!signal.aborted && inFlight.isFull) await inFlight.untilSlotFree();
    if (signal.aborted) break;

    await options.beforeRequest?.(request);
    inFlight.add(request, () => sendUnlessCancelled(request, options, failedCreates));
  }
  await inFlight.untilAllComplete();
}

/**
 * A failed create cancels the object's later requests, except in an audit log replay, where `requiresOwnObject` is
 * undefined.
 */
async function sendUnlessCancelled(
  request: LoadRequest,
  options: LoadPlayerOptions,
  failedCreates: Set<string>,
): Promise<void> {
  const { method, creates, objectPath } = request;
  if (request.requiresOwnObject && failedCreates.has(objectPath)) {
    // A deletion is an object's last request, so the entry can be dropped.
    if (method === "DELETE") failedCreates.delete(objectPath);
    return;
  }

  const hasDependentRequests = creates && request.requiresOwnObject !== undefined;
  const succeeded = await send(request, options);
  if (!succeeded && hasDependentRequests) failedCreates.add(objectPath);
}

/** Sends a request and records its outcome in the report. Returns whether the request succeeded. */
async function send(request: LoadRequest, { server, report, onCreated }: LoadPlayerOptions): Promise<boolean> {
  const { method, path, contentType, body, creates } = request;
  const startedAt = performance.now();
  try {
    const headers = {
      accept: "application/json",
      "user-agent": "mockube-load",
      ...(contentType && { "content-type": contentType }),
    };
    const response = await server.request(method, path, { headers, body, timeoutMs: REQUEST_TIMEOUT_MS });
    const code = response.statusCode ?? 0;
    const isFailure = code >= 300;
    const hasCreatedObject = code === 201 && creates;

    const needsBody = isFailure || (hasCreatedObject && onCreated !== undefined);
    const chunks: Buffer[] = [];
    for await (const chunk of response) {
      if (needsBody) chunks.push(chunk);
    }
    const durationMs = performance.now() - startedAt;
    const text = Buffer.concat(chunks).toString();

    report.recordResponse(request, durationMs, isFailure ? parseFailure(code, text) : undefined);
    for (const warning of parseWarnings(response.headers.warning)) report.recordWarning(request, warning);
    if (hasCreatedObject) onCreated?.(request, text);
    return !isFailure;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    report.recordResponse(request, performance.now() - startedAt, [code ?? "no answer", message]);
    return false;
  }
}

/** Extracts the UTF-8 messages from comma-joined `Warning` headers, such as `299 - "one", 299 - "two"`. */
const parseWarnings = (header = ""): string[] =>
  [...header.matchAll(/299 \S+ "((?:[^"\\]|\\.)*)"/g)].map(([, text]) =>
    Buffer.from(text.replace(/\\(.)/g, "$1"), "latin1").toString(),
  );

function parseFailure(code: number, text: string): readonly [reason: string, message: string] {
  try {
    const { reason = "", message = "" } = JSON.parse(text);
    return [`${code} ${reason}`.trim(), message];
  } catch {
    return [String(code), text.trim().slice(0, 200)];
  }
}
