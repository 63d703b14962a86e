import { Readable } from "node:stream";
import type { Process } from "../kernel/program.js";
import { dialHost } from "../lib/net/connection.js";
import { sendRequest } from "../lib/net/http-client.js";
import type { ProgramContext } from "./types.js";

/** For these statuses, `Response` allows no body. */
const NULL_BODY_STATUSES = new Set([101, 204, 205, 304]);

/** Creates the context of a user's program. Its `connect` and `fetch` use the pod's simulated network. */
export const createProgramContext = (process: Process, signal: AbortSignal): ProgramContext => ({
  process,
  signal,
  connect: async (host, port) => (await dialHost(process, host, port)).stream,
  async fetch(url, init) {
    // Node requires the `duplex` option if the body is a stream.
    const request = new Request(url, { ...init, ...(init?.body ? { duplex: "half" } : {}) } as RequestInit);
    const target = new URL(request.url);
    const body = new Uint8Array(await process.until(request.arrayBuffer()));
    const defaultHeaders = [
      ["Host", target.host],
      ["Connection", "close"],
      ...(body.length > 0 ? [["Content-Length", String(body.length)]] : []),
    ] as const;
    const headers = [...defaultHeaders, ...request.headers] as readonly (readonly [string, string])[];
    const reply = await sendRequest(process, {
      method: request.method,
      url: target,
      headers,
      body,
      headerEncoding: "latin1",
    });

    const responseHeaders = reply.headers.map(([name, value]): [string, string] => [name, value]);
    const content = NULL_BODY_STATUSES.has(reply.status)
      ? null
      : (Readable.toWeb(Readable.from(reply.body)) as unknown as ReadableStream);
    return new Response(content, { status: reply.status, statusText: reply.reason, headers: responseHeaders });
  },
});
