import type { ServerAccess } from "../../client/kubeconfig/server-access.js";
import { BenchConnection, type BenchReply } from "./connection.js";

/** A JSON document from the API server. */
// biome-ignore lint/suspicious/noExplicitAny: documents of the wire are looked into, not typed
export type BenchDocument = any;

export const bytesOf = (body: unknown): Buffer => (Buffer.isBuffer(body) ? body : Buffer.from(JSON.stringify(body)));

/** Splits the chunks of a watch into lines. */
export function byLine(onLine: (line: string) => void): (chunk: Buffer) => void {
  let rest = "";
  return (chunk) => {
    const lines = (rest + chunk.toString()).split("\n");
    rest = lines.pop() ?? "";
    for (const line of lines) onLine(line);
  };
}

/** A client for an API server with a few kept-alive connections. To be closed at the end. */
export class BenchApi {
  readonly #idle: BenchConnection[] = [];
  readonly #streams = new Set<BenchConnection>();
  constructor(readonly access: ServerAccess) {}

  /** Returns the response, whatever its status. Rejects if the connection breaks. */
  async request(method: string, path: string, body?: unknown, type?: string): Promise<BenchReply> {
    let connection = this.#idle.pop();
    while (connection?.isClosed) connection = this.#idle.pop();
    connection ??= await BenchConnection.open(this.access);
    const reply = await connection.request(method, path, body === undefined ? undefined : bytesOf(body), type);
    this.#idle.push(connection);
    return reply;
  }

  /** Returns the parsed response body. Throws unless the status is 2xx. */
  async json(method: string, path: string, body?: unknown, type?: string): Promise<BenchDocument> {
    return JSON.parse((await this.requestOk(method, path, body, type)).toString());
  }

  /** Returns the raw response body. Throws unless the status is 2xx. */
  async requestOk(method: string, path: string, body?: unknown, type?: string): Promise<Buffer> {
    const reply = await this.request(method, path, body, type);
    if (reply.code < 200 || reply.code > 299)
      throw new Error(`${method} ${path}: ${reply.code} ${reply.body.toString().slice(0, 400)}`);
    return reply.body;
  }

  /**
   * Reads a stream on its own connection until the returned function is called. Resolves when the request has been
   * sent.
   */
  async stream(path: string, onData: (chunk: Buffer) => void): Promise<() => void> {
    const connection = await BenchConnection.open(this.access);
    this.#streams.add(connection);
    // the error comes from stopping it
    connection.request("GET", path, undefined, undefined, onData).catch(() => {});
    return () => {
      this.#streams.delete(connection);
      connection.close();
    };
  }

  /**
   * Watches one object until `predicate` returns true for it; resolves to performance.now() at that event. Rejects
   * after `timeoutMs`. `collection` is the path of its resource, `version` the resourceVersion to start from.
   */
  until(
    collection: string,
    name: string,
    version: string,
    predicate: (object: BenchDocument) => boolean,
    timeoutMs = 120_000,
  ): Promise<number> {
    const path = `${collection}?watch=1&fieldSelector=metadata.name%3D${name}&resourceVersion=${version}`;
    return new Promise((resolve, reject) => {
      let last = "";
      let stop: (() => void) | undefined;
      const end = (settle: () => void): void => {
        clearTimeout(timer);
        stop?.();
        settle();
      };
      const timer = setTimeout(
        () =>
          end(() =>
            reject(
              new Error(`${collection}/${name} did not get there in ${timeoutMs / 1000} s; last: ${last.slice(-400)}`),
            ),
          ),
        timeoutMs,
      );
      const onLine = (line: string): void => {
        last = line;
        if (!predicate(JSON.parse(line).object)) return;
        const at = performance.now();
        end(() => resolve(at));
      };
      this.stream(path, byLine(onLine)).then((s) => {
        stop = s;
      }, reject);
    });
  }

  close(): void {
    for (const connection of this.#idle.splice(0)) connection.close();
    for (const connection of this.#streams) connection.close();
    this.#streams.clear();
  }
}
