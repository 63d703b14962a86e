import https from "node:https";
import tls from "node:tls";
import type { KubeObject } from "../../api/kinds/object.js";
import { WAIT_MS } from "./wait-for.js";

/** A JSON document from the API server. */
// biome-ignore lint/suspicious/noExplicitAny: documents of the wire are looked into, not typed
export type Json = any;

export interface HttpResponse {
  readonly code: number;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  readonly text: string;
  /** The parsed text; undefined if it is not JSON. */
  readonly body: Json;
}

export interface WatchEvent {
  readonly type: string;
  readonly object: KubeObject & Json;
}

export interface RequestOptions {
  readonly body?: unknown;
  readonly type?: string;
  readonly headers?: Readonly<Record<string, string>>;
}

const contexts = new Map<string, tls.SecureContext>();
/**
 * The TLS context of clients of a test's own server. Its curve is the one that Go's clients offer first. All
 * connections share it, because to make one takes as long as a request.
 */
export function secureContextFor(ca: string): tls.SecureContext {
  const context = contexts.get(ca) ?? tls.createSecureContext({ ca, ecdhCurve: "X25519" });
  contexts.set(ca, context);
  return context;
}

/** An agent that keeps connections open. */
export const keepAliveAgent = (ca: string): https.Agent =>
  new https.Agent({ keepAlive: true, secureContext: secureContextFor(ca) });

/**
 * An HTTP client without knowledge of Kubernetes: one keep-alive pool, JSON in both directions. To be closed at the
 * end.
 */
export class HttpClient {
  readonly #agent: https.Agent;
  readonly #token: string;
  constructor(
    readonly url: string,
    credentials: { readonly ca: string; readonly token: string },
  ) {
    this.#agent = keepAliveAgent(credentials.ca);
    this.#token = credentials.token;
  }

  #options(method: string, headers: Readonly<Record<string, string>> = {}): https.RequestOptions {
    return { method, agent: this.#agent, headers: { authorization: `Bearer ${this.#token}`, ...headers } };
  }

  /** Rejects if the connection breaks before the answer is complete. */
  request(
    method: string,
    path: string,
    { body, type = "application/json", headers }: RequestOptions = {},
  ): Promise<HttpResponse> {
    const payload =
      body === undefined ? undefined : Buffer.isBuffer(body) || typeof body === "string" ? body : JSON.stringify(body);
    const allHeaders =
      payload === undefined
        ? headers
        : { "content-type": type, "content-length": String(Buffer.byteLength(payload)), ...headers };
    return new Promise((resolve, reject) => {
      const request = https.request(this.url + path, this.#options(method, allHeaders), (response) => {
        const chunks: Buffer[] = [];
        response.on("data", (chunk: Buffer) => chunks.push(chunk));
        response.on("error", reject);
        response.on("end", () => {
          const text = Buffer.concat(chunks).toString();
          resolve({ code: response.statusCode ?? 0, headers: response.headers, text, body: tryParseJson(text) });
        });
      });
      request.on("error", reject);
      request.end(payload);
    });
  }

  get(path: string, headers?: Readonly<Record<string, string>>): Promise<HttpResponse> {
    return this.request("GET", path, { headers });
  }

  /**
   * Reads a watch until `isComplete` returns true for the events so far, or the connection ends. Rejects after `timeoutMs`
   * milliseconds with the events that arrived.
   */
  watch(
    path: string,
    isComplete: (events: readonly WatchEvent[]) => boolean,
    timeoutMs = WAIT_MS,
    headers?: Readonly<Record<string, string>>,
  ): Promise<WatchEvent[]> {
    return new Promise((resolve, reject) => {
      const events: WatchEvent[] = [];
      let hasResponse = false;
      const done = (error?: Error): void => {
        clearTimeout(limit);
        request.destroy();
        if (error) reject(error);
        else resolve(events);
      };
      const limit = setTimeout(
        () =>
          done(new Error(`the watch ${path} did not bring what was awaited: ${JSON.stringify(events.map(summarize))}`)),
        timeoutMs,
      );
      const request = https.request(this.url + path, this.#options("GET", headers), (response) => {
        hasResponse = true;
        let rest = "";
        response.setEncoding("utf8").on("data", (chunk: string) => {
          const [end, ...next] = chunk.split("\n");
          rest += end;
          if (next.length === 0) return;
          const lines = [rest, ...next];
          rest = lines.pop() ?? "";
          for (const line of lines) events.push(JSON.parse(line) as WatchEvent);
          if (response.statusCode === 200 && isComplete(events)) done();
        });
        // the connection ended or was reset
        response.on("close", () => done());
        response.on("error", () => {});
      });
      // whether a reset during the response is also reported here depends on timing and on the Node version
      request.on("error", (error: NodeJS.ErrnoException) =>
        done(hasResponse && error.code === "ECONNRESET" ? undefined : error),
      );
      request.end();
    });
  }

  close(): void {
    this.#agent.destroy();
  }
}

function tryParseJson(text: string): Json {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

const summarize = ({ type, object }: WatchEvent): string => `${type} ${object.metadata?.name ?? object.message ?? ""}`;
