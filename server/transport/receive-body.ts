/** Reads raw request bodies. Fastify's parsers are bypassed, because decoding depends on the verb and kind. */
import type { IncomingMessage } from "node:http";
import type { FastifyReply, FastifyRequest } from "fastify";
import { type ApiError, badRequest, customError } from "../errors.js";
import { closeGracefully } from "./connection.js";
import { stripQuery } from "./request-info.js";

/** kube-apiserver's MaxRequestBodyBytes. */
const BODY_LIMIT = 3 * 1024 * 1024;
const METHODS_WITH_BODY: ReadonlySet<string> = new Set(["POST", "PUT", "PATCH", "DELETE", "OPTIONS"]);

/** Whether the headers indicate a request body. Source: RFC 9112, section 6.3. */
export const hasBodyHeaders = ({ headers }: Pick<IncomingMessage, "headers">): boolean =>
  headers["transfer-encoding"] !== undefined || Number(headers["content-length"] ?? 0) > 0;

export const hasBody = (request: FastifyRequest): boolean =>
  METHODS_WITH_BODY.has(request.method) && hasBodyHeaders(request);

/**
 * Buffers the request body. If it is too large, rejects with a 413 and closes the connection, because the client may
 * keep sending.
 */
export function receiveBody(
  request: IncomingMessage,
  reply: FastifyReply,
  manifestsLimit = BODY_LIMIT,
): Promise<Buffer> {
  const limit = stripQuery(request.url ?? "") === "/mockube/load" ? manifestsLimit : BODY_LIMIT;
  return new Promise((resolve, reject) => {
    const fail = (error: ApiError): void => {
      request.off("data", onData).off("end", onEnd);
      // Some clients, such as Python's, read no response until they have sent everything. For so much data, that takes
      // longer than the graceful close below.
      if (limit > BODY_LIMIT) return void request.resume().once("close", () => reject(error));
      reply.header("connection", "close");
      closeGracefully(request.socket);
      reject(error);
    };
    const chunks: Buffer[] = [];
    let length = 0;
    const onData = (chunk: Buffer): void => {
      length += chunk.length;
      if (length > limit) fail(tooLarge(limit));
      else chunks.push(chunk);
    };
    const onEnd = (): void => resolve(chunks.length === 1 ? chunks[0] : Buffer.concat(chunks, length));
    if (Number(request.headers["content-length"]) > limit) return fail(tooLarge(limit));
    request
      .on("data", onData)
      .on("end", onEnd)
      .on("error", (error) => reject(badRequest(error.message)));
  });
}

const tooLarge = (limit: number): ApiError =>
  customError(413, "RequestEntityTooLarge", `Request entity too large: limit is ${limit}`);
