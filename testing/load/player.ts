import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";
import type { RestTransport } from "../../client/remote/transport.js";
import type { LoadReport } from "./report.js";
import type { LoadRequest } from "./request.js";

/** Below the limit of kube-apiserver for writes, which other clients share. */
const AT_ONCE = 50;
/** Slightly longer than kube-apiserver's own limit of a minute. */
const PATIENCE_MS = 70_000;
/** Requests that are skipped do no I/O, so the loop yields to signal handlers after this many. */
const REQUESTS_PER_TURN = 1000;

interface Playing {
  readonly server: RestTransport;
  readonly report: LoadReport;
  /** Stops the run. Requests in flight still complete. */
  readonly signal: AbortSignal;
  /** Runs before a request is sent. */
  readonly prepare?: (request: LoadRequest) => Promise<void> | undefined;
  /** Receives the answer to each request that has created an object. */
  readonly created?: (request: LoadRequest, answer: string) => void;
}

/** Sends each request at its scheduled time, with at most 50 in flight. */
export async function play(
  requests: Iterable<LoadRequest> | AsyncIterable<LoadRequest>,
  playing: Playing,
): Promise<void> {
  const { signal } = playing;
  const began = performance.now();
  const open = new Set<Promise<void>>();
  // called when a request has its answer
  let answered = (): void => {};
  // the last in-flight request for each object
  const last = new Map<string, Promise<void>>();
  // objects that this run could not create
  const refused = new Set<string>();
  let count = 0;
  for await (const request of requests) {
    if (++count % REQUESTS_PER_TURN === 0) await nextTurn();
    const early = request.at - (performance.now() - began);
    // timers have a resolution of 1 ms
    if (early > 1) await sleep(early, undefined, { signal }).catch(() => {});
    if (!signal.aborted && open.size >= AT_ONCE)
      await new Promise<void>((resolve) => {
        answered = resolve;
      });
    if (signal.aborted) break;
    await playing.prepare?.(request);
    const { object, namespace } = request;
    const before = last.get(object) ?? last.get(`/api/v1/namespaces/${namespace}`);
    const sent: Promise<void> = (
      before ? before.then(() => send(request, playing, refused)) : send(request, playing, refused)
    ).finally(() => {
      open.delete(sent);
      answered();
      if (last.get(object) === sent) last.delete(object);
    });
    open.add(sent);
    last.set(object, sent);
  }
  await Promise.all(open);
}

async function send(request: LoadRequest, { server, report, created }: Playing, refused: Set<string>): Promise<void> {
  const { method, path, type, body, creates, object } = request;
  if (request.follows && refused.has(object)) {
    // no request follows a deletion
    if (method === "DELETE") refused.delete(object);
    return;
  }
  const isFollowed = creates && request.follows !== undefined;
  const began = performance.now();
  try {
    const headers = { accept: "application/json", "user-agent": "mockube-load", ...(type && { "content-type": type }) };
    const response = await server.request(method, path, { headers, body, timeoutMs: PATIENCE_MS });
    const code = response.statusCode ?? 0;
    const isNeeded = code >= 300 || (code === 201 && creates && created !== undefined);
    const chunks: Buffer[] = [];
    for await (const chunk of response) if (isNeeded) chunks.push(chunk);
    const took = performance.now() - began;
    const text = Buffer.concat(chunks).toString();
    report.answered(request, took, code >= 300 ? refusalIn(code, text) : undefined);
    for (const warning of warningsIn(response.headers.warning)) report.warned(request, warning);
    if (code >= 300 && isFollowed) refused.add(object);
    if (code === 201 && creates) created?.(request, text);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (isFollowed) refused.add(object);
    report.answered(request, performance.now() - began, [code ?? "no answer", message]);
  }
}

/** The texts in `Warning` headers, which Node joins with commas: `299 - "one", 299 - "two"`. Their bytes are UTF-8. */
const warningsIn = (header = ""): string[] =>
  [...header.matchAll(/299 \S+ "((?:[^"\\]|\\.)*)"/g)].map(([, text]) =>
    Buffer.from(text.replace(/\\(.)/g, "$1"), "latin1").toString(),
  );

function refusalIn(code: number, text: string): readonly [reason: string, message: string] {
  try {
    const { reason = "", message = "" } = JSON.parse(text);
    return [`${code} ${reason}`.trim(), message];
  } catch {
    return [String(code), text.trim().slice(0, 200)];
  }
}
