/**
 * Sends requests and responses that contain users' values. Node checks a head only when it writes the first bytes, which
 * for a piped body happens in an event handler. These functions write the head at once, so that their caller gets the
 * error.
 */
import {
  type ClientRequest,
  type IncomingMessage,
  type OutgoingMessage,
  type RequestOptions,
  request,
  type ServerResponse,
} from "node:http";
import { type Duplex, Readable } from "node:stream";
import { describeRefusedValue } from "../machinery/engine-errors.js";
import { percentEncode } from "../machinery/url.js";
import { describeInvalidHeader, type HeaderEntries, UnsendableError } from "./headers.js";

interface HttpRequestOptions extends Omit<RequestOptions, "headers" | "createConnection"> {
  /** An open connection, in place of `agent`. It is closed if the request fails. */
  readonly connection?: Duplex;
  /** They must include Host. A header without values suppresses Node's default. */
  readonly headers: HeaderEntries;
  readonly body?: Readable | Buffer;
  /** Whether the caller takes over the connection after a switch of protocols. Otherwise, it is closed. */
  readonly allowsUpgrade?: boolean;
}

export interface HttpExchange {
  readonly request: ClientRequest;
  /** After an allowed switch of protocols, `upgradeHead` has the bytes that followed the headers. */
  readonly reply: Promise<{ readonly response: IncomingMessage; readonly upgradeHead?: Buffer }>;
}

/** Escapes all but visible ASCII characters in a request target, because Node's servers refuse the others. */
export const escapeNonAscii = (target: string): string => target.replace(/[^!-~]+/g, percentEncode);

/** Sends the head. `flushHeaders` and a body of text would encode its bytes as UTF-8 once more. */
export const flushHead = (message: OutgoingMessage): void => void message.write(Buffer.alloc(0));

function toValidEntries(headers: HeaderEntries): HeaderEntries {
  const entries = [...headers];
  const problem = describeInvalidHeader(entries);
  if (problem) throw new UnsendableError(problem);
  return entries;
}

function addHeaders(message: OutgoingMessage, headers: HeaderEntries): void {
  for (const [name, values] of headers) {
    if (typeof values === "string") message.appendHeader(name, values);
    else if (values.length === 0) message.removeHeader(name);
    else for (const value of values) message.appendHeader(name, value);
  }
  // Node decodes the bytes of a Content-Disposition that follows Content-Length.
  const length = message.hasHeader("content-disposition") && message.getHeader("content-length");
  if (!length) return;
  message.removeHeader("content-length");
  message.setHeader("Content-Length", length);
}

function awaitReply(outgoing: ClientRequest, allowsUpgrade = false): HttpExchange["reply"] {
  return new Promise((resolve, reject) => {
    const onUpgrade = (response: IncomingMessage, socket: Duplex, upgradeHead: Buffer): void => {
      if (!allowsUpgrade) socket.destroy();
      resolve(allowsUpgrade ? { response, upgradeHead } : { response });
    };
    const onClose = (): void => reject(Object.assign(new Error("EOF"), { code: "ECONNRESET" }));
    outgoing.on("upgrade", onUpgrade).on("error", reject).on("close", onClose);
    outgoing.on("response", (response) => {
      outgoing.off("close", onClose);
      resolve({ response });
    });
  });
}

const ignoreError = (): void => {};

/** Throws UnsendableError. Any later error rejects `reply`, or ends the response's body. */
export function sendHttpRequest({
  connection,
  headers,
  body,
  allowsUpgrade,
  ...options
}: HttpRequestOptions): HttpExchange {
  let outgoing: ClientRequest | undefined;
  // With an Expect header, Node writes the head in the connection's default encoding.
  connection?.on("error", ignoreError).setDefaultEncoding("latin1");
  try {
    const entries = toValidEntries(headers);
    outgoing = request({ ...options, setHost: false, createConnection: connection && (() => connection) });
    addHeaders(outgoing, entries);
    if (body instanceof Readable) {
      flushHead(outgoing);
      body.on("error", () => outgoing?.destroy()).pipe(outgoing);
    } else {
      outgoing.end(body);
    }
    return { request: outgoing, reply: awaitReply(outgoing, allowsUpgrade) };
  } catch (error) {
    outgoing?.on("error", ignoreError).destroy();
    connection?.destroy();
    throw new UnsendableError(describeRefusedValue(error));
  }
}

/** Adds `headers` to those that are set. Throws UnsendableError, after which another response can be sent. */
export function writeResponseHead(response: ServerResponse, status: number, headers: HeaderEntries): void {
  try {
    addHeaders(response, toValidEntries(headers));
    response.writeHead(status);
  } catch (error) {
    for (const name of response.getHeaderNames()) response.removeHeader(name);
    response.statusMessage = "";
    // Node may have already decided how the body ends, so only the end of the connection is reliable.
    response.shouldKeepAlive = false;
    throw new UnsendableError(describeRefusedValue(error));
  }
}
