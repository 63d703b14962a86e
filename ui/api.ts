/** The HTTP client for the web UI's server. */
import { SOCKET_PROTOCOL } from "./terminal/protocol.js";

export interface PageApi {
  /** Sends a request and returns the response. Throws an Error with the server's message if the request is rejected. */
  request<T>(path: string, body?: object): Promise<T>;
  text(path: string, type: string): Promise<string>;
  /** Streams a response line by line, until it ends or the signal is aborted. */
  lines(path: string, signal?: AbortSignal): AsyncIterable<string>;
  socket(path: string): WebSocket;
}

export class PageRequestError extends Error {
  constructor(
    message: string,
    readonly code: number,
  ) {
    super(message);
  }
}

export function createPageApi(token: string, base: string): PageApi {
  const headers = { authorization: `Bearer ${token}` };
  async function fetchOrThrow(path: string, init: RequestInit): Promise<Response> {
    const response = await fetch(base + path, { ...init, headers: { ...headers, ...init.headers } });
    if (response.ok) return response;
    const text = await response.text();
    let message = text;
    try {
      message = (JSON.parse(text) as { message?: string }).message ?? text;
    } catch {
      // The response is not JSON, so use its body as the error message.
    }
    throw new PageRequestError(message, response.status);
  }
  return {
    request: async <T>(path: string, body?: object) =>
      (await fetchOrThrow(path, body ? { method: "POST", body: JSON.stringify(body) } : {})).json() as Promise<T>,
    text: async (path, accept) => (await fetchOrThrow(path, { headers: { accept } })).text(),
    async *lines(path, signal) {
      const response = await fetchOrThrow(path, { signal });
      const reader = (response.body as ReadableStream<Uint8Array>).getReader();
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
      } finally {
        // ends the request if the caller stops reading
        reader.cancel().catch(() => {});
      }
    },
    // Browsers cannot set WebSocket headers, so the token is sent as a subprotocol. It is encoded because a teacher's
    // token can contain a slash.
    socket: (path) =>
      new WebSocket(`${base.replace(/^http/, "ws")}${path}`, [SOCKET_PROTOCOL, encodeURIComponent(token)]),
  };
}
