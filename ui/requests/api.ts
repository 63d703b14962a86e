/** The HTTP client for the web UI's server. */
import { SOCKET_PROTOCOL } from "../protocol/terminal.js";

export interface PageApi {
  /**
   * Sends a GET request, or a POST if there is a body, and returns the JSON response. Throws a PageRequestError with
   * the server's message if the request is rejected. A Blob is sent as it is, and any other body as JSON.
   */
  request<T>(path: string, body?: object): Promise<T>;
  /** Fetches a response as text. `accept` is the media type to ask for. */
  fetchText(path: string, accept: string): Promise<string>;
  /** Streams a response line by line, until it ends or the signal is aborted. */
  streamLines(path: string, signal?: AbortSignal): AsyncIterable<string>;
  openSocket(path: string): WebSocket;
}

export class PageRequestError extends Error {
  constructor(
    message: string,
    readonly code: number,
  ) {
    super(message);
  }
}

/** The body of a slow response that has failed after its status was sent. */
export interface LateFailure {
  readonly lateFailure?: { readonly code: number; readonly message: string };
}

function parseErrorMessage(body: string): string {
  try {
    return (JSON.parse(body) as { message?: string }).message ?? body;
  } catch {
    // The response is not JSON, so use its body as the error message.
    return body;
  }
}

async function* readLines(response: Response): AsyncGenerator<string> {
  // The log of a pod that has no node is a response without a body.
  if (!response.body) return;
  const reader = response.body.getReader();
  const decoder = new TextDecoder();
  // The pieces of the current line, which are joined only when it is complete. A large cluster's first line arrives
  // in about a hundred pieces.
  let chunks: string[] = [];
  try {
    for (;;) {
      const { done, value } = await reader.read();
      if (done) break;
      // The text before the first newline continues the current line. The text after the last one starts the next.
      const [continuation = "", ...laterLines] = decoder.decode(value, { stream: true }).split("\n");
      chunks.push(continuation);
      if (laterLines.length === 0) continue;
      yield chunks.join("");
      chunks = [laterLines.pop() ?? ""];
      yield* laterLines;
    }
    const lastLine = chunks.join("") + decoder.decode();
    if (lastLine !== "") yield lastLine;
  } finally {
    // End the request, in case the caller stopped reading early.
    reader.cancel().catch(() => {});
  }
}

export function createPageApi(token: string, base: string): PageApi {
  const headers = { authorization: `Bearer ${token}` };
  async function fetchOrThrow(path: string, init: RequestInit): Promise<Response> {
    const response = await fetch(base + path, { ...init, headers: { ...headers, ...init.headers } });
    if (response.ok) return response;
    const { status, statusText } = response;
    const body = await response.text();
    const isProxyErrorPage = body.trimStart().startsWith("<");
    throw new PageRequestError(isProxyErrorPage ? `HTTP ${status} ${statusText}` : parseErrorMessage(body), status);
  }

  return {
    async request<T>(path: string, body?: object) {
      const content = body instanceof Blob ? body : JSON.stringify(body);
      const response = await fetchOrThrow(path, body ? { method: "POST", body: content } : {});
      const result = (await response.json()) as T & LateFailure;
      if (result.lateFailure) throw new PageRequestError(result.lateFailure.message, result.lateFailure.code);
      return result;
    },
    fetchText: async (path, accept) => (await fetchOrThrow(path, { headers: { accept } })).text(),
    async *streamLines(path, signal) {
      yield* readLines(await fetchOrThrow(path, { signal }));
    },
    // Browsers cannot set WebSocket headers, so the token is sent as a subprotocol. It is encoded because a teacher's
    // token can contain a slash.
    openSocket: (path) =>
      new WebSocket(`${base.replace(/^http/, "ws")}${path}`, [SOCKET_PROTOCOL, encodeURIComponent(token)]),
  };
}
