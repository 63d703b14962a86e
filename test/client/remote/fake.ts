/** A server that answers what a test tells it, also wrongly. */
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import type { KubeObject } from "../../../api/kinds/object.js";

interface FakeRequest {
  readonly method: string;
  readonly path: string;
  readonly query: URLSearchParams;
  readonly headers: IncomingMessage["headers"];
  // biome-ignore lint/suspicious/noExplicitAny: bodies are looked into, not typed
  readonly body: any;
}

export type FakeAnswer = (request: FakeRequest, response: ServerResponse) => void;

export interface FakeServer {
  readonly url: string;
  /** All requests so far. */
  readonly asked: FakeRequest[];
  /** Answers the next requests, one each. Without one, a request waits. */
  next(...answers: FakeAnswer[]): void;
  stop(): Promise<void>;
}

export async function fakeServer(): Promise<FakeServer> {
  const asked: FakeRequest[] = [];
  const answers: FakeAnswer[] = [];
  const waiting: ((answer: FakeAnswer) => void)[] = [];
  const server = createServer(async (incoming, response) => {
    let text = "";
    for await (const part of incoming.setEncoding("utf8")) text += part;
    const { pathname, searchParams } = new URL(incoming.url ?? "", "http://fake");
    const request = {
      method: incoming.method ?? "",
      path: pathname,
      query: searchParams,
      headers: incoming.headers,
      body: text ? JSON.parse(text) : undefined,
    };
    asked.push(request);
    const answer = answers.shift();
    if (answer) answer(request, response);
    else waiting.push((later) => later(request, response));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    asked,
    next(...more) {
      for (const answer of more) {
        const first = waiting.shift();
        if (first) first(answer);
        else answers.push(answer);
      }
    },
    async stop() {
      server.closeAllConnections();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

export const json =
  (value: unknown, code = 200, headers: Readonly<Record<string, string>> = {}): FakeAnswer =>
  (_, response) =>
    response.writeHead(code, { "content-type": "application/json", ...headers }).end(JSON.stringify(value));

export const status = (code: number, reason: string, headers?: Readonly<Record<string, string>>): FakeAnswer =>
  json(
    { kind: "Status", apiVersion: "v1", metadata: {}, status: "Failure", message: `it is ${reason}`, reason, code },
    code,
    headers,
  );

export const text =
  (content: string, code = 200): FakeAnswer =>
  (_, response) =>
    response.writeHead(code, { "content-type": "text/plain" }).end(content);

/** Closes the connection without an answer. */
export const cut: FakeAnswer = (_, response) => response.destroy();

/** A ConfigMap at a version. */
export const map = (name: string, resourceVersion: number, more: Partial<KubeObject> = {}): KubeObject => ({
  metadata: { name, namespace: "default", uid: `uid-${name}`, resourceVersion: String(resourceVersion) },
  ...more,
});

export const list = (resourceVersion: number, items: readonly KubeObject[], next = ""): FakeAnswer =>
  json({
    kind: "ConfigMapList",
    apiVersion: "v1",
    metadata: { resourceVersion: String(resourceVersion), continue: next },
    items,
  });

/** A watch that stays open. What is sent before a client has asked for it follows when it has. */
export class FakeWatch {
  #open: (response: ServerResponse) => void = () => {};
  readonly #response = new Promise<ServerResponse>((resolve) => {
    this.#open = resolve;
  });
  readonly answer: FakeAnswer = (_, response) => {
    response.writeHead(200, { "content-type": "application/json" }).flushHeaders();
    this.#open(response);
  };
  /** Sends events, or text as it is. */
  send(...events: readonly (readonly [type: string, object: object] | string)[]): void {
    const text = events
      .map((event) => (typeof event === "string" ? event : `${JSON.stringify({ type: event[0], object: event[1] })}\n`))
      .join("");
    void this.#response.then((response) => response.write(text));
  }
  /** The server ends the watch, as it does after some minutes. */
  end(): void {
    void this.#response.then((response) => response.end());
  }
  /** The connection breaks. */
  cut(): void {
    void this.#response.then((response) => response.destroy());
  }
}
